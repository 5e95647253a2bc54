#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The program in sam_overview(3) compiles without a warning, and prints what the page says.
top=$(cd "$(dirname "$0")/../../../.." && pwd) || exit 99
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM

# block N: the Nth block of the page's example.
block()
{
	awk -v wanted="$1" '
		/^\.SH / { example = /EXAMPLE/ }
		/^\.RE/ { inside = 0 }
		example && inside && count == wanted
		/^\.RS/ && example { inside = 1; count++ }' "$top/man/sam_overview.3" |
		sed 's/\\e/\\/g; s/\\-/-/g'
}
block 1 > "$work/program.c"
block 2 > "$work/wanted"
# The compiler's options may be several words.
# shellcheck disable=SC2086
${CC:-cc} -Wall -Wextra -Werror -I"$top/include" -o "$work/program" "$work/program.c" \
    -L.libs -lsam -Wl,-rpath-link,.libs || exit 1
ulimit -c 0
COROSYNC_INSTANCE=none-$$ LD_LIBRARY_PATH=.libs "$work/program" > "$work/seen" || exit 1
[ -s "$work/wanted" ] && diff "$work/wanted" "$work/seen"
