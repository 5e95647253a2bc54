#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Checks that a recorded run is the same when it is played again.  Also checks that a run that fails
# can be shrunk, and then still fails in the same way.  It does so for the ring alone (vs) and for
# process groups (vc).
. "$(dirname "$0")/../support/check.sh"
set -u
vs=${SIM_VS:-test/sim/vs} vc=${SIM_VC:-test/sim/vc}
export SIM_SICK=no SIM_LINKS=no	# Some runs in these modes cannot be recorded.
patience=${CK_TIMEOUT_MULTIPLIER:-1}
dir=$(mktemp -d) || exit 2
trap 'rm -rf "$dir"' EXIT

same_again()			# PROGRAM SEED
{
	"$1" --seed "$2" --seconds 10 --trace --write "$dir/kept" >"$dir/run" &&
	    "$1" --scenario "$dir/kept" --trace >"$dir/played" && cmp "$dir/run" "$dir/played"
}

acts() { grep -c '^[0-9]' "$1"; }

# PROGRAM MUTANT ACTS: shrinks the first seed that fails.  At most ACTS acts may be left, and fewer
# than before.
made_small()
{
	seed=0 status=0
	while [ $status -eq 0 ] && [ $seed -lt 20 ]; do
		seed=$((seed + 1))
		"$1" --seed $seed --mutant "$2" --write "$dir/large" --quiet >"$dir/run"
		status=$?
	done
	[ $status -eq 1 ] || return 1
	"$1" --shrink --seed $seed --mutant "$2" --limit $((40 * patience)) \
	    --write "$dir/small" --quiet >"$dir/shrunk"
	[ $? -eq 1 ] || return 1
	"$1" --scenario "$dir/small" --mutant "$2" --quiet >"$dir/played"
	[ $? -eq 1 ] || return 1
	echo "$1, $2, seed $seed: $(acts "$dir/large") acts, then $(acts "$dir/small")"
	property=$(sed -n 's/.*VIOLATED \([^:]*\):.*/\1/p' "$dir/run")
	[ -n "$property" ] && grep -q "VIOLATED $property:" "$dir/played" &&
	    [ "$(acts "$dir/small")" -le "$3" ] &&
	    [ "$(acts "$dir/small")" -lt "$(acts "$dir/large")" ] &&
	    "$1" --scenario "$dir/small" --quiet
}

for seed in 1 2 3; do
	check "vs, seed $seed: the recorded run is the same" same_again "$vs" $seed
	check "vc, seed $seed: the recorded run is the same" same_again "$vc" $seed
done
SIM_LINKS=yes SIM_LISTS=yes SIM_NAMES=yes SIM_LARGE=yes SIM_OLD=yes \
    "$vs" --seed 4 --nodes 3 --seconds 5 --trace --write "$dir/kept" >"$dir/run"
"$vs" --scenario "$dir/kept" --trace >"$dir/played"
check "a recorded run keeps its modes" cmp "$dir/run" "$dir/played"
export SIM_MODES=plain
check "a run of the ring is shrunk" made_small "$vs" swap 25
check "a run of process groups is shrunk" made_small "$vc" lose 25
checks_end
