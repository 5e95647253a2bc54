#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Compiles each header of the tree by itself, so that no header depends on an earlier one, and
# requires that the compiler prints no warning.  The public headers are also compiled as strict C99,
# and as C++ if there is a compiler for it.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
. "$(dirname "$0")/../support/check.sh"
cc=${CC:-cc}
cxx=${CXX:-c++}
qb=$(${PKG_CONFIG:-pkg-config} --cflags libqb check 2>/dev/null)
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
count=0

# compile COMPILER FILE HEADER: compiles a FILE that includes only HEADER.
compile()
{
	count=$((count + 1))
	printf '#include "%s"\n' "$3" > "$work/$2"
	# The compiler's options may be several words.
	# shellcheck disable=SC2086
	if ! $1 -I"$top" -I"$top/include" -I"$top/examples/savings" $qb \
	    -fsyntax-only "$work/$2" 2> "$work/said" || [ -s "$work/said" ]; then
		fail "$3 ($2)" "$work/said"
	fi
}

cd "$top" || exit 99
for header in $(scripts/sources | grep -E '^(exec|lib|include|test|examples)/.*[.]h$'); do
	compile "$cc -D_GNU_SOURCE -std=gnu2x -Wall -Wextra -Wno-unused-function" header.c "$header"
done
# A gap in what a client shares with the daemon would have another size in a 32-bit client.
for header in include/corosync/ipc/*_wire.h; do
	compile "$cc -D_GNU_SOURCE -Wpadded" padded.c "$header"
done
public=$(cd include && find corosync -maxdepth 1 -name '*.h' | sort)
for header in $public; do
	compile "$cc -std=c99 -Wall -Wextra" strict.c "include/$header"
done
if case_needs "${cxx%% *}" "the headers in C++"; then
	for header in $public; do
		compile "$cxx -Wall -Wextra" header.cc "include/$header"
	done
fi
ok "$count headers were compiled" test $count -gt 0
checks_end
