#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Checks that a recorded run is the same when it is played again.  Also checks that a run that fails
# can be shrunk, and then still fails in the same way.  It does so for the ring alone (vs) and for
# process groups, quorum and everyday histories (vc).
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

# The lines that tell how the seed has chosen the network and the faults are left out.
events() { grep -Ev ' -  +(delay [0-9]+ us|frames of|ambush:)'; }

same_as_seed()			# SEED NODES VARIABLE=VALUE...
{
	first=$1 nodes=$2
	shift 2
	env "$@" "$vc" --seed "$first" --nodes "$nodes" --seconds 10 --trace | events >"$dir/run"
	env "$@" "$vc" --seed "$first" --nodes "$nodes" --seconds 10 --write "$dir/kept" --quiet &&
	    "$vc" --scenario "$dir/kept" --trace | events | cmp - "$dir/run"
}

# STATUS TEXT LINE [OPTION...]: plays a short everyday history with one more line.
says()
{
	wanted=$1 text=$2
	printf '%s\n' 'nodes 2' 'mode SIM_QUORUM=progress' '1 start 1,2 missing' "$3" >"$dir/short"
	shift 3
	"$vc" --scenario "$dir/short" "$@" >"$dir/said" 2>&1
	[ $? -eq "$wanted" ] && grep -q "$text" "$dir/said"
}

other_draw()
{
	says 0 passed '' --trace && mv "$dir/said" "$dir/run" &&
	    says 0 passed '' --trace --draw 1 && ! cmp -s "$dir/run" "$dir/said"
}

# This history fails, because no node gets the new file.
history_made_small()
{
	printf '%s\n' 'nodes 3' 'mode SIM_QUORUM=progress' 'mode SIM_TIE=yes' '1 start 1 missing' \
	    '100 pause 1' '200 resume 1' '300 write-file 0' '400 list-done' >"$dir/large"
	"$vc" --shrink --scenario "$dir/large" --write "$dir/small" --quiet >"$dir/shrunk"
	"$vc" --scenario "$dir/small" | grep -q 'do not take the new node list' &&
	    [ "$(acts "$dir/small")" -eq 2 ] && ! grep -q SIM_TIE "$dir/small"
}

acts() { grep -c '^[0-9]' "$1"; }

# PROGRAM MUTANT ACTS: shrinks the first seed that fails.  At most ACTS acts may be left, and fewer
# than before.
made_small()
{
	seed=0 status=0
	while [ "$status" -eq 0 ] && [ "$seed" -lt 20 ]; do
		seed=$((seed + 1))
		"$1" --seed "$seed" --mutant "$2" --write "$dir/large" --quiet >"$dir/run"
		status=$?
	done
	[ "$status" -eq 1 ] || return 1
	"$1" --shrink --seed "$seed" --mutant "$2" --limit $((40 * patience)) \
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
SIM_LINKS=yes SIM_LISTS=yes SIM_NAMES=yes SIM_LARGE=yes \
    "$vs" --seed 4 --nodes 3 --seconds 5 --trace --write "$dir/kept" >"$dir/run"
"$vs" --scenario "$dir/kept" --trace >"$dir/played"
check "a recorded run keeps its modes" cmp "$dir/run" "$dir/played"
check "an everyday history is that of its seed" same_as_seed 1 3 SIM_QUORUM=progress \
    SIM_PATIENCE=yes SIM_HICCUPS=yes SIM_BYPASS=no
check "a run about quorum is that of its seed" same_as_seed 3 4 SIM_QUORUM=only SIM_WITNESS=yes \
    SIM_PATIENCE=yes
check "a scenario reaches a line of its trace" says 0 passed 'reaches quorum with the hosts 3'
check "a scenario fails if it does not" says 1 'does not reach: pause 2' 'reaches pause 2'
check "with another draw it need not" says 0 passed 'reaches pause 2' --draw 1
check "a line may end as on Windows" says 0 passed "$(printf 'two_node 1\r')"
check "another draw is another run" other_draw
check "an act may wait for a state" says 0 'pause 2' '2 when 1 COMMIT 0 pause 2' --trace
check "a wrong host is refused" says 2 'short:4: there is no such host' '5 pause 1,3'
check "a wrong act is refused" says 2 'short:4: this kind of run has no such act' '5 crash 1'
check "a wrong value is refused" says 2 'short:4: a number from 0 to 1' 'two_node 2'
check "contradicting lines are refused" says 2 'only a deleted node' '5 add-node 2'
check "an everyday history is shrunk" history_made_small
export SIM_MODES=plain
check "a run of the ring is shrunk" made_small "$vs" swap 25
check "a run of process groups is shrunk" made_small "$vc" lose 25
checks_end
