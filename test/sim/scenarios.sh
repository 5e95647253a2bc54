#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Plays the recorded scenarios.  Those in scenarios/ are runs of the ring that once failed, or that
# fail with a mutant.  groups/ has the same for process groups, quorum/ for quorum alone, and
# progress/ has everyday histories.  No property may be violated.  SIM_DRAWS=N also plays each of
# them with N other draws of the network, except those that test/known.sh plays.
# Those in trace/ are the typical events in the life of a ring.  Their summary must be the same as
# in NAME.ok.  SIM_UPDATE=yes writes these files again.
set -u
vs=${SIM_VS:-test/sim/vs} vc=${SIM_VC:-test/sim/vc}
here=${srcdir:-.}/test/sim
failed=0 count=0
told=$(mktemp) || exit 2
trap 'rm -f "$told"' EXIT

play()				# PROGRAM SCENARIO
{
	count=$((count + 1))
	for draw in $(seq 0 "${SIM_DRAWS:-0}"); do
		grep -qF "${2#"$here"} --draw $draw\`" "$here/../KNOWN-FAILURES.md" && continue
		"$1" --scenario "$2" --draw "$draw" --quiet && continue
		echo "$2 failed; to see each event: $1 --scenario $2 --draw $draw --trace"
		failed=$((failed + 1))
		return
	done
}

for scenario in "$here"/scenarios/*.scenario; do
	play "$vs" "$scenario"
done
for kind in groups quorum progress; do
	for scenario in "$here/scenarios/$kind"/*.scenario; do
		play "$vc" "$scenario"
	done
done
for scenario in "$here"/trace/*.scenario; do
	count=$((count + 1))
	golden=${scenario%.scenario}.ok
	if ! "$vs" --scenario "$scenario" --tell --quiet >"$told"; then
		cat "$told"
		failed=$((failed + 1))
	elif [ -n "${SIM_UPDATE-}" ]; then
		cp "$told" "$golden"
	elif ! diff -u "$golden" "$told"; then
		echo "$scenario: the summary has changed; if it is right, run: make update-traces"
		failed=$((failed + 1))
	fi
done
echo "$count scenarios, $failed failed"
[ "$failed" -eq 0 ]
