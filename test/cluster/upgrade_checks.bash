# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Checks of libraries, engines, quorum and stored state, for the releases from 544c6014 on.
#
# shellcheck shell=bash source-path=SCRIPTDIR
. "$(dirname "$0")/upgrade.bash"

other() { if [ "$1" = old ]; then echo new; else echo old; fi; }

# --- libraries and engines ------------------------------------------------------------------------

key_is() { says " = $4\$" "$1" "$2" corosync-cmapctl -g "$3"; }	# I VERSION KEY VALUE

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
votequorum_calls_work()	# I
{
	run "$1" old test/cluster/quorumclient calls
	[ $? -le 1 ] && ! grep -v '^votequorum_qdevice_' "$work/said"
}

# --- events about quorum --------------------------------------------------------------------------

# Each node has a program that follows libquorum and libcpg.  It ends when a message of a new ring
# comes before the quorum event of that ring.
watcher=()
watched_start()		# I VERSION_OF_DAEMON
{
	node_start "$1" "$2" "$(other "$2")"
	spawn "$work/n$1/events" "$1" "$(other "$2")" test/cluster/quorumclient watch
	watcher[$1]=$spawned
}

# told_last 0|1 COUNT I...: the last events on these nodes have this quorum and so many members.
told_last()
{
	local i
	for i in "${@:3}"; do
		awk -v wanted="$1 $2" '
			$2 == "nodes" { ring = $3; count = gsub(/ [0-9]+/, "") - 1 }
			$2 == "quorum" && $3 == ring { told = $4 " " count }
			END { exit told != wanted }' "$work/n$i/events" || return 1
	done
}

# quorum_kept T0 I...: the programs on these nodes run, and got no event about lost quorum since T0.
quorum_kept()
{
	local i
	for i in "${@:2}"; do
		! process_gone "${watcher[i]}" && awk -v t0="$1" '
			$2 == "quorum" && $4 == 0 && $1 + 0 >= t0 + 0 { exit 1 }
			' "$work/n$i/events" && continue
		tail "$work/n$i/events" | sed "s/^/# n$i: /"
		return 1
	done
}

# --- a ring of both versions ----------------------------------------------------------------------

# restart_check I SIGNAL VERSION: restarts one of three nodes while the others keep quorum.
restart_check()
{
	local t0 rest=(1 2 3)
	unset "rest[$1 - 1]"
	t0=$(now)
	node_stop "$2" "$1"
	ok_soon "nodes ${rest[*]} have quorum after SIG$2 to node $1" told_last 1 2 "${rest[@]}"
	watched_start "$1" "$3"
	ok_soon "node $1 returns as $3 node, and all have quorum" told_last 1 3 1 2 3
	ok "nodes ${rest[*]} never lost quorum" quorum_kept "$t0" "${rest[@]}"
}

partition_check()	# I [COMMAND that runs before the merge...]
{
	local t0 rest=(1 2 3)
	unset "rest[$1 - 1]"
	t0=$(now)
	partition "$1" "${rest[*]}"
	ok_soon "node $1 loses quorum when it is cut off" told_last 0 1 "$1"
	ok_soon "nodes ${rest[*]} have quorum" told_last 1 2 "${rest[@]}"
	"${@:2}"
	heal
	ok_soon "all have quorum after the merge" told_last 1 3 1 2 3
	ok "nodes ${rest[*]} never lost quorum" quorum_kept "$t0" "${rest[@]}"
}

# reload_check I COUNT: node I reloads a list of the nodes 1 to COUNT.
reload_check()
{
	node_count=$2
	config_version=$((${config_version:-0} + 1))
	totem_extra=$totem_extra$'\t'"config_version: $config_version"$'\n' confs_write
	ok_said "the ${client_version[$1]} corosync-cfgtool on node $1 reloads a list of $2 nodes" \
	    run "$1" "${client_version[$1]}" corosync-cfgtool -R
}

# votes_set I VERSION NODE VOTES
votes_set()
{
	ok_said "the $2 corosync-quorumtool on node $1 sets the votes of node $3 to $4" \
	    run "$1" "$2" corosync-quorumtool -v "$4" -n "$3"
}

# Node 2 has two of four votes.  Releases up to 0.4.0 cannot be asked, and the tests of later ones
# set release_predicts.
prediction_check()	# VERSION OF NODE 1
{
	local new=1 old=2 tool=(new corosync-quorumtool --predict)
	[ "$1" = new ] || new=2 old=1
	ok_said "a new daemon predicts quorum" says '"yes", "votes": 3' "$new" "${tool[@]}" leave=3
	ok_said "it knows the vital node" says '"vital": \[2\]' "$new" "${tool[@]}" ''
	# This request is as long as that of a quorum device.
	run "$old" "${tool[@]}" "$(printf '%-271s' leave=3)"
	if [ -z "${release_predicts-}" ]; then
		ok_said "an old daemon refuses the question" said 'is too old'
		return
	fi
	ok_said "an old daemon predicts the same" said '"yes", "votes": 3'
	ok_said "the old tool gets that from a new daemon" \
	    says '"yes", "votes": 3' "$new" old "${tool[@]:1}" leave=3
}

# Nodes 1 and 3 have this version, and nodes 2 and 4 the other one.  The test runs this with both
# versions, so that each is the majority once, has the lowest id, and is added and removed.
mixed_check()		# VERSION
{
	local t0
	note "nodes 1 and 3 are $1, nodes 2 and 4 are $(other "$1")"
	cluster_new 3
	watched_start 1 "$1"
	watched_start 2 "$(other "$1")"
	watched_start 3 "$1"
	ok_soon "three nodes have quorum" told_last 1 3 1 2 3 || finish
	partition_check 2
	partition_check 3
	restart_check 1 KILL "$1"

	t0=$(now)
	reload_check 1 4
	ok_soon "all expect the vote of node 4" votes_are Yes 3 4 1 2 3
	watched_start 4 "$(other "$1")"
	ok_soon "node 4 joins and votes" votes_are Yes 4 4 1 2 3 4
	reload_check 2 3
	ok_soon "the daemon of node 4 ends" process_gone "${daemon[4]}" || node_stop KILL 4
	ok_soon "its vote is not expected any more" votes_are Yes 3 3 1 2 3
	votes_set 1 "${client_version[1]}" 2 2
	ok_soon "all count the additional vote" votes_are Yes 4 4 1 2 3
	prediction_check "$1"
	votes_set 2 "${client_version[2]}" 2 1
	ok_soon "all count one vote for each node again" votes_are Yes 3 3 1 2 3
	ok "no node lost quorum during these changes" quorum_kept "$t0" 1 2 3
	clients_well "during all this"
	node_stop KILL 1 2 3
}

# The devices vote 50 ms after each new ring.  Their libraries have the other version.
device_check()
{
	note "a quorum device"
	cluster_new 2 "device {" "model: net" "votes: 1" "}"
	node_start 1 old new
	node_start 2 new old
	spawn "$work/device1" 1 new test/cluster/quorumclient device witness 50
	spawn "$work/device2" 2 old test/cluster/quorumclient device witness 50
	ok_soon "an old and a new node count the vote of the device" votes_are Yes 3 3 1 2
	node_stop KILL 1
	ok_soon "the old libvotequorum gives the new node quorum, and reports that" \
	    device_told "$work/device2" '1:2 2:1'
	node_start 1 old new
	spawn "$work/device1" 1 new test/cluster/quorumclient device witness 50
	ok_soon "the old node returns" votes_are Yes 3 3 1 2
	node_stop KILL 2
	ok_soon "the new libvotequorum gives the old node quorum, and reports that" \
	    device_told "$work/device1" '1:1 2:2'
	node_stop KILL 1
}

device_told() { tail -n 1 "$1" | grep -q "quorum 1 $2"; }	# FILE NODE:STATE...

# --- what the released daemon has stored ----------------------------------------------------------

# released_start [LINE...]: a new cluster of three released nodes, with these settings of quorum.
released_start()
{
	cluster_new 3 "$@"
	watched_start 1 old
	watched_start 2 old
	watched_start 3 old
	ok_soon "three old nodes have quorum" told_last 1 3 1 2 3 || finish
}

# With 1, 2 and 2 votes any two nodes have quorum, and the sums differ from those of the file.
released_votes_store()
{
	released_start
	votes_set 1 old 2 2
	ok_soon "the old nodes count 4 votes" votes_are Yes 4 4 1 2 3
	votes_set 1 old 3 2
	ok_soon "the old nodes count 5 votes" votes_are Yes 5 5 1 2 3
}

# A node that starts alone can know the votes only from its own disk.
stored_votes_check()
{
	node_stop TERM 1 2 3
	node_start 3 new old
	ok_soon "a new node that starts alone uses the stored votes" votes_are No 2 5 3
	node_start 1 new old
	ok_soon "two new nodes use them" votes_are Yes 3 5 1 3
	node_start 2 new old
	ok_soon "all new nodes use them" votes_are Yes 5 5 1 2 3
	node_stop KILL 1 2 3
}

rolling_check()
{
	local i
	note "a rolling upgrade"
	released_votes_store
	for i in 3 1 2; do
		restart_check $i TERM new
		ok_soon "the changed votes still count" votes_are Yes 5 5 1 2 3
	done
	stored_votes_check

	note "an upgrade of all nodes at once"
	released_votes_store
	stored_votes_check
}

downscale_check()
{
	note "an upgrade after allow_downscale has removed a voter"
	released_start "allow_downscale: 1"
	node_stop TERM 3
	ok_soon "the old nodes expect two votes after node 3 has left" votes_are Yes 2 2 1 2
	# Node 1 goes first and without notice, so that the voters do not change again.
	node_stop KILL 1
	node_stop TERM 2
	node_start 2 new old
	ok_soon "a new node that starts alone expects two votes" votes_are No 1 2 2
	node_start 3 new old
	ok_soon "the node that had left joins it" all_members_are 2 2 3
	ok_soon "these two have no quorum" votes_are No 1 2 2 3
	node_stop KILL 3
	node_start 1 new old
	ok_soon "the two voters have quorum after their upgrade" votes_are Yes 2 2 1 2
	node_start 3 new old
	ok_soon "the third node votes again when it joins them" votes_are Yes 3 3 1 2 3
	node_stop KILL 1 2 3
}

forced_check()
{
	note "an upgrade of a node that has stored forced voters"
	released_start
	node_stop TERM 2 3
	ok_soon "an old node is left alone" votes_are No 1 3 1
	run 1 old corosync-quorumtool -e 1
	ok_soon "its quorum is forced" votes_are Yes 1 1 1
	node_stop TERM 1
	node_start 1 new old
	ok_soon "after its upgrade it has none" votes_are No 1 3 1
	node_stop TERM 1
	ok "and it has not kept the forced voters" log_gets 1 "they were forced"
}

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

record_check()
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
	ok "the new corosync-fplay explains its end" said '"cause":"crash".*killed without notice'
	node_stop KILL 1
}
