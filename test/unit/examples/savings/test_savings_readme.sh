#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The program in docs/first-program.md compiles and links as it stands there, and stays short.
# A copy of examples/savings builds too.  Run by make check, in the build directory.
set -u
top=${srcdir:-.}
. "$top/test/support/check.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM

awk '/^```c$/ && !done { inside = 1; next } /^```$/ { if (inside) done = 1; inside = 0 } inside' \
    "$top/docs/first-program.md" > "$work/first.c"
lines=$(grep -c . "$work/first.c")
if [ "$lines" -lt 15 ] || [ "$lines" -gt 36 ]; then
	echo "docs/first-program.md: the program has $lines lines"
	exit 1
fi
# shellcheck disable=SC2086
${CC:-cc} -Wall -Werror -I "$top/include" "$work/first.c" -L .libs -Wl,-rpath-link,.libs -lcpg \
    -o "$work/first" || exit 1

# The configuration of the tutorial is valid.  It asks for encryption, so it needs a key.
export COROSYNC_TOTEM_AUTHKEY_FILE="$work/authkey"
./corosync-keygen -k "$COROSYNC_TOTEM_AUTHKEY_FILE" > /dev/null || exit 1
awk '/^    totem \{$/ { inside = 1 } /^[^ ]/ { inside = 0 } inside' "$top/docs/tutorial.md" \
    > "$work/corosync.conf"
grep -q nodelist "$work/corosync.conf" && ./corosync -t -c "$work/corosync.conf" || {
	echo "docs/tutorial.md: its corosync.conf is refused"
	exit 1
}

# Without a daemon it ends and says why: it never hangs.
COROSYNC_INSTANCE=readme-$$ LD_LIBRARY_PATH=.libs timeout 10 "$work/first" 2> "$work/said"
status=$?
if [ $status -ne 1 ]; then
	echo "docs/first-program.md: the program without a daemon: status $status instead of 1"
	exit 1
fi
grep -q "no daemon runs" "$work/said" || {
	echo "docs/first-program.md: the program does not say that there is no daemon:"
	cat "$work/said"
	exit 1
}

# A copy of examples/savings builds against an installation with the line in its README.
installation_copy "$work/root" || exit 1
cp -r "$top/examples/savings" "$work/copy" && cd "$work/copy" && rm -f savings || exit 1
found=$(find "$work/root" -name libcpg.pc)
export PKG_CONFIG_PATH="${found%/*}" PKG_CONFIG_SYSROOT_DIR="$work/root"
export LD_LIBRARY_PATH="${found%/*/*}"
sh -c "$(grep '^    cc ' README.md)" || {
	echo "examples/savings/README.md: its line does not build a copy"
	exit 1
}
COROSYNC_INSTANCE=readme-$$ timeout 10 ./savings balance
status=$?
if [ $status -ne 3 ]; then
	echo "examples/savings: the copy without a replica: status $status instead of 3"
	exit 1
fi
