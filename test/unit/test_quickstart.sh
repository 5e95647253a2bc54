#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests "./quickstart shell".  The second terminal that it offers must work without any environment
# variables.  The tools must work there, and a node that was killed can be started again.  Run it in
# the build tree.
top=$(cd "${srcdir:-$(dirname "$0")/../..}" && pwd) || exit 99
. "$top/test/support/check.sh"
built corosync-cpgtool
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM

# This text is typed into the second terminal.
cat > "$work/typed" << 'END'
cd "$work" || exit
wait_until() { local i; for ((i = 0; i < 400; i++)); do "$@" && return; sleep 0.05; done; false; }
members() { [ "$(corosync-cpgtool -d , | grep -c "^$tag,")" = "$1" ]; }
wait_until members 3 && echo "three members"
kill_node 3
wait_until members 2 && echo "two members"
start_node 3
wait_until members 3 && echo "three again"
on 3 corosync-cfgtool -s | grep "^Local node ID 3"
start_node 3
printf '#include <corosync/cpg.h>\nint main(void) { return cpg_finalize(0) == CS_OK; }\n' > "$tag.c"
cc -x c "$tag.c" -lcpg -o "./$tag.program" && "./$tag.program" && echo "compiled and run"
bank 3 deposit alice 5 > /dev/null && bank 1 balance alice
exit
END
cat > "$work/wanted" << 'END'
three members
two members
three again
Local node ID 3, transport udpu
node 3 runs
compiled and run
alice 5.00
END

# The first shell reads this line.  There BASH_ENV is the file for the second terminal.
printf 'env -i bash --rcfile "$BASH_ENV" -i < "%s" > "%s" 2> "%s"\n' "$work/typed" \
    "$work/seen" "$work/errors" > "$work/typed.first"
export QUICKSTART_BUILD=.
timeout 120 "$top/quickstart" shell < "$work/typed.first" > "$work/first" 2>&1 || {
	cat "$work/first"
	echo "not ok - quickstart shell failed"
	exit 1
}
grep -q "^The same in another terminal: bash --rcfile /" "$work/first" || {
	echo "not ok - quickstart does not offer the second terminal"
	exit 1
}
sed 's/  */ /g' "$work/seen" | diff "$work/wanted" - || {
	cat "$work/errors"
	echo "not ok - the second terminal printed other lines"
	exit 1
}
echo "ok - the second terminal works"
