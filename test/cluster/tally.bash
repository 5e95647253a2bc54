# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Counts the runs that reach each check, and those that use each exemption, as test/support/tally.h
# does.  A run is a round or a step of a test.  Nothing may be counted in a subshell.
declare -A tally_counts tally_last_run
tally_runs=0

tally_declare()		# checked|excused NAME...
{
	local name
	for name in "${@:2}"; do
		tally_counts[$1:$name]=0
	done
}

tally_count()		# checked|excused NAME
{
	local key=$1:$2
	[ -n "${tally_counts[$key]-}" ] || bail "The counter $key is not declared."
	[ "${tally_last_run[$key]-}" != "$tally_runs" ] || return 0
	tally_last_run[$key]=$tally_runs
	tally_counts[$key]=$((${tally_counts[$key]} + 1))
}

tally_run_begin() { tally_runs=$((tally_runs + 1)); }
checked() { tally_count checked "$1"; }
excused() { tally_count excused "$1"; }

tally_print()
{
	local key
	for key in "${!tally_counts[@]}"; do
		printf '# %s in %6d of %d runs: %s\n' "${key%%:*}" "${tally_counts[$key]}" \
		    "$tally_runs" "${key#*:}"
	done | sort -k 2,2 -k 8
}
