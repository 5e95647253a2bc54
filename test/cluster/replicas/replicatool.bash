# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
# shellcheck shell=bash disable=SC2034,SC2154
#
# corosync-replicatool with python/tests/store.py, which runs as sI on each of three nodes.
# shellcheck source=test/cluster/python/python.bash
. "$here/python/python.bash"

cluster_begin 3
conf_extra="quorum {
	provider: corosync_votequorum
}"
replicatool=$(program corosync-replicatool)
group='störe "a\b"'
version=1 on_disk='' as=() store_options=()

tool() { (client_exec "${at-1}" "${as[@]}" "$replicatool" "$@") > "$work/out" 2>&1; }
output_show() { sed 's/^/# /' "$work/out" && false; }
succeeds() { ends_with 0 "$@" || output_show; }
shows() { tool "${@:2}" && grep -Eq -e "$1" "$work/out"; }
soon_shows() { until_true "${patience:-10}" shows "$@" || output_show; }
refuses() { { ends_with 1 "${@:2}" && grep -Eq -e "$1" "$work/out"; } || output_show; }
all_ready() { succeeds wait "$group" --all --timeout 120; }
all_say() { says s1 "$@" && says s2 "$@" && says s3 "$@"; }
position() { sed -n 's/^Position: //p' "$work/out"; }

# On a busy machine a replica may be late.  The tool then refuses before it has given any order.
too_late='All replicas must take part|No replica of .* answers|No replica is READY, so'
too_late+='|It is not known yet|.*its situation has changed'
tool_decides()		# ARGUMENT...
{
	tool "$@"
	tool_status=$?
	! grep -Eq "^corosync-replicatool: ($too_late)" "$work/out"
}

ends_with() { until_true 10 tool_decides "${@:2}" && [ "$tool_status" = "$1" ]; }

stores_start()		# NODE...
{
	local i
	for i in "$@"; do
		start "s$i" "$here/../../python/tests/store.py" "$group" "$version" \
		    ${on_disk:+"$work/n$i/store"} "${store_options[@]}"
	done
}

stores_end()		# SIGNAL NODE...
{
	local i ending=()
	for i in "${@:2}"; do
		ending+=("${process[s$i]}")
	done
	kill "-$1" "${ending[@]}"
	for i in "${ending[@]}"; do
		until_true 30 process_gone "$i"
	done
}

# --- replicas with directories, one case after the other ---

store_of() { echo "$work/n$1/store"; }
stores_restart() { stores_end "$@" && stores_start "${@:2}"; }
times_out() { says "s$1" "try set colour none" "(NotApplied|OutcomeUnknown)Error.*"; }

stores_kill()
{
	local i
	for i in 1 2 3; do
		process_gone "${process[s$i]}" || stores_end KILL "$i"
	done
}

# Starts a group with a name of its own, whose colour is blue.
group_begin()		# OPTION...
{
	group=$case version=1 on_disk=yes store_options=(no_digest "$@")
	note "$case"
	rm -rf "$work"/n?/store*
	stores_start 1 2 3
	{ all_ready && says s1 "set colour blue" "done" && all_say "get colour" blue; } ||
		bail "The replicas do not start."
}

cases_run()		# CASE...
{
	local i
	for i in 1 2 3; do
		daemon_start "$i"
	done
	for case; do
		"case_$case"
		stores_kill
	done
	finish
}
