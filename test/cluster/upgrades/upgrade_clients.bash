# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases of the upgrade test for libraries, tools and engines.
#
# ok() calls functions, which shellcheck does not see.  The variables are those of upgrade.bash.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

# --- messages -------------------------------------------------------------------------------------

tool_lists_members()	# I VERSION
{
	run "$1" "$2" corosync-cfgtool -s &&
		[ "$(grep -c -E 'nodeid: *[123]:.(connected|localhost)$' "$work/said")" -eq 3 ]
}

# A client on each node sends messages of all sizes for a second.
totals_check()		# TEXT
{
	local i pid=()
	for i in 1 2 3; do
		spawn "$work/total$i" "$i" "${client_version[i]}" test/cluster/cpgload \
		    --events --group totals --members 3 --seconds 1 --sizes 24-1048576
		pid+=("$spawned")
	done
	for i in "${pid[@]}"; do
		until_true 30 process_gone "$i"
	done
	deliveries_check "$1" "$work"/total[123]
}

# Starts the released daemon on nodes 1 and 3, and the new one on node 2.
ring_start()
{
	# The messages have up to 1 MiB, and half of them are small.
	local load=(--sizes 24-1048576 --rate 50)
	node_start 1 old new
	node_start 2 new old
	node_start 3 old old
	ok "old and new daemons form one ring" until_true 20 all_members_are 3 || finish
	totals_check "old and new clients"
	ok "the old corosync-cfgtool shows all members at the new daemon" tool_lists_members 2 old
	ok "the new corosync-cfgtool shows all members at an old daemon" tool_lists_members 1 new
}

# Continues ring_start().  At the end node 1 is new, node 2 is old, and node 3 is mixed.
ring_upgrade()
{
	local load=(--sizes 24-1048576 --rate 50)
	partition "1 2" "3"
	ok "an old and a new node continue together after a partition" \
	    until_true 10 all_members_are 2 1 2
	ok "the other old node continues alone" until_true 10 all_members_are 1 3
	heal
	ok "the two rings merge after the partition" until_true 10 all_members_are 3
	clients_well "during partition and merge"

	node_stop KILL 3
	ok "an old and a new node continue after a daemon was killed" \
	    until_true 10 all_members_are 2 1 2
	node_start 3 mixed new
	ok "the upgraded node joins with released engines" until_true 10 all_members_are 3
	node_stop KILL 1
	ok "two new nodes continue after a daemon was killed" until_true 10 all_members_are 2 2 3
	node_start 1 new old
	ok "the last node joins after its upgrade" until_true 10 all_members_are 3
	totals_check "released engines on one node"
	node_stop KILL 2
	node_start 2 old new
	ok "a node joins after its return to the released version" until_true 10 all_members_are 3
	clients_well "during kills and restarts"
}

# --- libraries and engines ------------------------------------------------------------------------

# The tool may not be tracking yet, so the caller repeats this.
key_change_seen()	# I VERSION
{
	run "$1" "$2" corosync-cmapctl -s ask.me u32 "$RANDOM" && grep -q ask.me "$work/tracked"
}

store_check()		# I VERSION_OF_CLIENTS
{
	local who="the $2 libcmap"
	run "$1" "$2" corosync-cmapctl -s upgrade.key str cmap
	ok_soon "$who writes and reads a key" key_is "$1" "$2" upgrade.key cmap
	ok_soon "$who lists statistics" \
	    says 'mcast_tx \(u64\) = [1-9]' "$1" "$2" corosync-cmapctl -m stats stats.srp.
	spawn "$work/tracked" "$1" "$2" corosync-cmapctl -T ask.
	ok_soon "$who reports a change" key_change_seen "$1" "$2"
	kill "$spawned"
	ok_soon "the $2 libconfdb reads a key" \
	    says '^upgrade.key=cmap$' "$1" "$2" corosync-objctl upgrade
	run "$1" "$2" corosync-objctl -w upgrade.key=confdb
	ok_soon "the $2 libconfdb writes a key" key_is "$1" "$2" upgrade.key confdb
}

# The policy 26 starts the program only with quorum, and reports it to the daemon.
sam_check()		# I VERSION_OF_CLIENTS
{
	spawn "$work/sam" "$1" "$2" test/cluster/samproc 2000 26
	ok_soon "the $2 libsam starts a program" grep -q '^started' "$work/sam" || return
	kill -KILL "$(awk '$1 == "started" { print $2 }' "$work/sam")"
	ok_soon "the $2 libsam reports a restart to the daemon" \
	    key_is "$1" "$2" "resources.process.$spawned.restarts" 1
	kill "$spawned"
}

# The example `counter` is an engine of edition 1, and `toy` uses each part of the release's.
engines_check()		# I VERSION_OF_CLIENTS
{
	counted=$((${counted:-0} + 1))
	ok_said "the $2 libcorosync_client adds to the counter of all nodes" \
	    says "^$counted\$" "$1" "$2" test/cluster/counter 1
	ok_soon "the released engine toy knows the versions of its peers" \
	    key_is "$1" "$2" toy.peers 3
	ok_soon "its timer expires, and it computes a key" key_is "$1" "$2" toy.computed.doubled 6
	ok_soon "it hears of changed keys" says toy.ask.me "$1" "$2" corosync-cmapctl toy.ask.
}

clients_check()		# I VERSION_OF_DAEMON VERSION_OF_CLIENTS
{
	note "$3 clients of the $2 daemon on node $1"
	ok_soon "the $3 libcpg lists the groups" says cpgload "$1" "$3" corosync-cpgtool
	tool_version=$3 ok_soon "the $3 libquorum and libvotequorum show the votes" \
	    votes_are Yes 3 3 "$1"
	store_check "$1" "$3"
	sam_check "$1" "$3"
	engines_check "$1" "$3"
}

# The released program tries all calls, and prints each unexpected result.  It expects that a device
# is refused without a section in the file, which is no promise.  device_check() covers these calls.
# The flags 0 and the callbacks after a change of the expected votes now follow Corosync 3.
votequorum_calls_work()	# I
{
	run "$1" old test/cluster/quorumclient calls
	[ $? -le 1 ] && ! grep -v -e '^votequorum_qdevice_' -e '^strcmp(order, "qe")' \
	    -e '^votequorum_trackstart(handle, 1, 0): success' "$work/said"
}

case_engines()
{
	note "libraries and engines"
	cluster_new 3
	ring_start
	clients_check 1 old new
	clients_check 2 new old
	ok "all calls of the old libvotequorum work at the new daemon" votequorum_calls_work 2
	ring_upgrade
	clients_check 3 mixed new
	partition "1 2" 3
	ok_soon "the released votequorum engine loses quorum in a new daemon" votes_are No 1 3 3
	partition 1 "2 3"
	ok_soon "it has quorum with an old node" votes_are Yes 2 3 2 3
	node_stop KILL 1 2 3
	heal
}

case_departed()
{
	note "an old and a new node get the last messages of a sender that dies"
	cluster_new 3
	nodes_start new new old
	sender_dies
	node_stop KILL 2 3
}

# --- flight records -------------------------------------------------------------------------------

# events_of VERSION ARGUMENT...: prints the kind and the sentence of each event in a flight record.
events_of()
{
	local -x COROSYNC_MAIN_CONFIG_FILE=$work/n1/corosync.conf
	run 1 "$1" corosync-fplay --json "${@:2}" &&
		grep -o -E '"(event|text)":"([^"\]|\\.)*"' "$work/said"
}

# events_are_released PID ARGUMENT...: the new tool reads what the released one has read.
events_are_released()
{
	events_of new "${@:2}" > "$work/events" && said "\"pid\":$1," &&
		grep -q '"event":"configuration"' "$work/events" &&
		cmp -s "$work/events" "$work/events.old"
}

case_record()
{
	local pid record=$work/n1/run/flight.record
	note "flight records"
	cluster_new 1
	node_start 1 old old
	pid=${daemon[1]}
	node_stop KILL 1
	events_of old "$record" > "$work/events.old"
	ok "the new corosync-fplay reads the record of the old daemon" \
	    events_are_released "$pid" "$record"
	node_start 1 new new
	ok "the new daemon keeps that record" until_true 10 events_are_released "$pid" --previous 1
	events_of new --explain > /dev/null
	ok "the new corosync-fplay explains its end" said '"cause":"crash".*killed abruptly'
	node_stop KILL 1
}
