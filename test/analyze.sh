#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs GCC's -fanalyzer over all that is shipped.  Run it in the build tree: make analyze.
# Each finding must be in analyze.known with its reason, and an entry without a finding is an error
# as well.  FILE FLAG is one entry, however often it is found.
top=$(cd "$(dirname "$0")/.." && pwd) || exit 99
build=$(pwd)
log=$build/analyze
cc=${CC:-gcc}
mkdir -p "$log" || exit 99
if $cc -dM -E -x c /dev/null | grep -q __clang__; then
	echo "1..0 # SKIP Only GCC has this analyzer; scripts/lint runs that of Clang."
	exit 0
fi

MAKEFLAGS='' make -s lint-options | grep -v '^-W' > "$log/options" || exit 99
set --
while read -r option; do
	set -- "$@" "$option"
done < "$log/options"

cd "$top" || exit 99
for file in exec/*/*.c exec/*/*/*.c lib/*/*.c lib/*/*/*.c tools/*/*.c examples/*/*.c; do
	$cc -fanalyzer -O1 -Wall "$@" -I. -Iinclude -I"$build" -c -o /dev/null "$file" ||
		echo "$file:0: error: does not compile [compile]"
done > "$log/gcc.log" 2>&1
sed -n -E 's/^([^ :]*):[0-9:]+ (warning|error):.* \[([^][]*)\]$/\1 \3/p' "$log/gcc.log" |
	sort -u > "$log/found"
grep -v '^#' test/analyze.known | cut -d' ' -f1,2 | sort -u > "$log/known"
if ! diff "$log/known" "$log/found" > "$log/diff"; then
	sed -n 's/^> /new: /p; s/^< /gone: /p' "$log/diff"
	echo "FAIL: see $log/gcc.log"
	exit 1
fi
echo "ok: $(wc -l < "$log/known") findings are known, and there are no others"
