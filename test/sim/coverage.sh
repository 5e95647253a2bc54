#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Measures which branches of the ring the simulators reach.  It compiles the ring with counters,
# runs seeds and scenarios, and prints a table and all branches that were never taken.  Branches of
# assertions are left out, because one of them is never taken.  COVERAGE.md explains the others.
# The exit status is 0 if at least 90 % of the branches are reached.
#
#	coverage.sh TREE SOURCE...	in the build directory; SOURCE: sources of the ring
#
# COVERAGE_SEEDS and COVERAGE_LARGE are the numbers of seeds with small and with large clusters.
# make passes the other objects and libraries of each simulator in COVERAGE_PARTS_NAME.
set -eu
LC_ALL=C
export LC_ALL
sources=$(cd "${1:?}" && pwd)
shift
dir=$(pwd)/coverage-sim
seeds=${COVERAGE_SEEDS:-300} large=${COVERAGE_LARGE:-3}
here=$sources/test/sim
cc=$("$sources/test/support/compiler")
# Each compiler has its own reader for its counters.
case $cc in
*clang*) gcov="$($cc -print-prog-name=llvm-cov) gcov" ;;
*) gcov=gcov$(echo "$cc" | sed -n 's/^[^ ]*gcc\(-[0-9]*\) .*/\1/p') ;;
esac

rm -rf "$dir"
mkdir -p "$dir"
for file; do
	$cc -D_GNU_SOURCE -I"$sources" -I"$sources/include" -O0 --coverage -c \
	    -o "$dir/$(basename "$file" .c).o" "$sources/$file"
done
for program in vs vc scenario; do
	$cc --coverage -o "$dir/$program" "$dir"/*.o $(printenv "COVERAGE_PARTS_$program")
done

cd "$dir"
./vs --seeds 1 $((seeds * 7 / 3)) --quiet
./vs --seeds 1 "$large" --nodes-min 32 --nodes-max 32 --quiet
./vc --seeds 1 $((seeds / 6)) --quiet
for kind in only progress; do
	SIM_QUORUM=$kind ./vc --seeds 1 "$seeds" --nodes-min 2 --nodes-max 5 --quiet
done
SIM_VS=./vs SIM_VC=./vc srcdir=$sources "$here/scenarios.sh"
CK_TIMEOUT_MULTIPLIER=10 ./scenario
$gcov -b -c ./*.o >/dev/null
awk -f "$here/coverage.awk" ./*.c.gcov
