#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Compiles each header of the tree by itself, so that no header depends on an earlier one, and
# requires that the compiler prints no warning.  The default compiler, whatever its version, and
# Clang also compile the public headers as strict C99 and as C++.
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
. "$(dirname "$0")/../../support/check.sh"
built Makefile
cc=$("$top/test/support/compiler")
qb=$(${PKG_CONFIG:-pkg-config} --cflags libqb check json-c 2>/dev/null)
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
	compile "$cc -D_GNU_SOURCE -Wall -Wextra -Wno-unused-function" header.c "$header"
done
# A gap in what a client shares with the daemon would have another size in a 32-bit client.
for header in include/corosync/ipc/*_wire.h; do
	compile "$cc -D_GNU_SOURCE -Wpadded" padded.c "$header"
done
public=$(find include/corosync -maxdepth 1 -name '*.h' | sort)
public_compile()	# COMPILER FILE
{
	for header in $public; do
		compile "$1 -Wall -Wextra -pedantic-errors" "$2" "$header"
	done
}
public_compile "${CC:-cc} -std=c99" strict.c
cxx=${CXX:-c++}
if case_needs "${cxx%% *}" "the headers in C++"; then
	public_compile "$cxx" header.cc
fi
if case_needs clang-22 "the headers with Clang"; then
	public_compile "clang-22 -std=c99" clang.c
	public_compile clang-22 clang.cc
fi
ok "$count headers were compiled" test $count -gt 0
checks_end
