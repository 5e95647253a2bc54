# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases of the upgrade test for quorum, votes and the witness.
#
# ok() calls functions, which shellcheck does not see.  The variables are those of upgrade.bash.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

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

# Node 2 has two of four votes.
prediction_check()	# VERSION OF NODE 1
{
	local new=1 old=2 tool=(new corosync-quorumtool --predict)
	[ "$1" = new ] || new=2 old=1
	ok_said "a new daemon predicts quorum" says '"yes", "votes": 3' "$new" "${tool[@]}" leave=3
	ok_said "it knows the vital node" says '"vital": \[ 2 \]' "$new" "${tool[@]}" ''
	ok_said "an old daemon predicts the same" \
	    says '"yes", "votes": 3' "$old" "${tool[@]}" leave=3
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

case_mixed()
{
	mixed_check old
	mixed_check new
}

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

case_forced()
{
	note "an upgrade of a node whose quorum was forced"
	released_start
	node_stop TERM 2 3
	ok_soon "an old node is left alone" votes_are No 1 3 1
	run 1 old corosync-quorumtool -e 1
	ok_soon "its quorum is forced" votes_are Yes 1 1 1
	node_stop TERM 1
	node_start 1 new old
	ok_soon "after its upgrade it has none" votes_are No 1 3 1
	node_stop TERM 1
}

case_stored()
{
	rolling_check
	downscale_check
}

# --- leases, commands and devices -----------------------------------------------------------------

# Node 1 is cut off.  The others crash, and return in the other version while its lease lasts.
promises_check()	# VERSION
{
	local totem_extra=$'\ttoken: 2000\n'
	note "promises of $1 daemons"
	cluster_new 3
	nodes_start "$1" "$1" "$1"
	spawn "$work/n1/answers" 1 new test/cluster/told
	ok_soon "a program asks for quorum" last_answer_is 1 1
	partition 1 "2 3"
	node_stop KILL 2 3
	: > "$work/n2/$(other "$1").log"
	watched_start 2 "$(other "$1")"
	watched_start 3 "$(other "$1")"
	ok_soon "their successors get quorum" told_last 1 2 2 3
	ok_soon "the node that is cut off loses it" told_last 0 1 1
	ok "it has lost it first" loser_was_first 1 2
	ok "the stored promises were read" log_lacks 2 'no record of the leases'
	heal
	ok_soon "all have quorum after the merge" told_last 1 3 1 2 3
	ok_soon "the program knows that" last_answer_is 1 1
	partition_check 1 ok "it has lost quorum before the others went on" loser_was_first 1 2
	node_stop KILL 1 2 3
}

last_answer_is() { grep answer "$work/n$1/answers" | tail -n 1 | grep -q "answer $2"; }	# I 0|1

# Compares the last "quorate" before a loss of quorum with the last quorum of two nodes.
loser_was_first()	# LOSER WINNER
{
	until_true 5 last_answer_is "$1" 0 && awk '
		NR == FNR { if ($2 == "answer") yes = $4; next }
		$2 == "nodes" { line = $0; count = gsub(/ [0-9]+/, "", line) - 1 }
		$2 == "quorum" && $4 && count == 2 { won = $1 }
		END { exit !(yes && won && yes <= won) }' "$work/n$1/answers" "$work/n$2/events"
}

case_promises()
{
	promises_check old
	promises_check new
}

case_commands()
{
	local i t0
	note "expected votes"
	cluster_new 3
	nodes_start old new new
	t0=$(now)
	for i in 1 2; do
		expected_set "$i" 5
		ok_soon "all expect them" votes_are Yes 3 5 1 2 3
		expected_set $((3 - i)) 3
		ok_soon "all expect three again" votes_are Yes 3 3 1 2 3
	done
	ok "no node lost quorum" quorum_kept "$t0" 1 2 3
	node_stop KILL 1 2 3
	for i in 1 2; do
		cluster_new 4
		node_start 1 old new
		node_start 2 new old
		ok_soon "an old and a new node of four have no quorum" votes_are No 2 4 1 2
		expected_set "$i" 2
		ok_soon "that forces quorum on both" votes_are Yes 2 2 1 2
		node_stop KILL 1 2
	done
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

# Only the new nodes have the extra information of a device.  The old one logs that it ignores the
# message, which has 11 bytes and the text.  These lines are deleted, because they are expected.
extra_check()
{
	local t0 ignored='Ignored a message of 15 bytes from node 2'
	note "the extra information of a quorum device"
	cluster_new 3
	watched_start 1 old
	watched_start 2 new
	ok_soon "two nodes have quorum" told_last 1 2 1 2
	t0=$(now)
	spawn "$work/device2" 2 new test/cluster/quorumclient device witness 0
	ok_soon "a new node sets it" run 2 new corosync-quorumtool -X key
	watched_start 3 new
	ok_soon "another new node gets it" says 'n2 \[key\]$' 3 new corosync-quorumtool -l
	ok_soon "all have quorum beside that message" told_last 1 3 1 2 3
	ok "the old node lists the members without it" says ' n2$' 1 new corosync-quorumtool -l
	ok "and has ignored the message" log_gets 1 "$ignored"
	ok "no node lost quorum because of it" quorum_kept "$t0" 1 2
	node_stop KILL 1 2 3
	sed -i "/$ignored/d" "$work/n1/old.log"
}

case_device()
{
	local i t0
	device_check
	extra_check
	note "commands beside a quorum device"
	cluster_new 2 "device {" "model: net" "votes: 1" "}"
	nodes_start old new
	spawn "$work/device1" 1 new test/cluster/quorumclient device witness 50
	spawn "$work/device2" 2 old test/cluster/quorumclient device witness 50
	ok_soon "both count the device" votes_are Yes 3 3 1 2
	t0=$(now)
	for i in 1 2; do
		votes_set "$i" "${client_version[i]}" "$i" 2
		ok_soon "both count it and the device" votes_are Yes $((3 + i)) $((3 + i)) 1 2
	done
	for i in 1 2; do
		expected_set "$i" $((5 + i))
		ok_soon "both expect them, and count the device" votes_are Yes 5 $((5 + i)) 1 2
	done
	ok "no node lost quorum" quorum_kept "$t0" 1 2
	node_stop KILL 1 2
}

case_versions()
{
	local version usual=$totem_extra
	for version in old new; do
		note "the $version node 3 has a higher config_version than the others"
		totem_extra=$usual$'\tconfig_version: 1\n' cluster_new 3
		nodes_start "$(other "$version")" "$(other "$version")"
		totem_extra=$usual$'\tconfig_version: 2\n' conf_write 3
		watched_start 3 "$version"
		ok_soon "it joins" told_last 1 3 1 2 3
		partition 1 2 3
		ok_soon "all are cut" told_last 0 1 1 2 3
		heal
		ok_soon "all meet again" told_last 1 3 1 2 3
		node_stop KILL 1 2 3
	done
}

# --- outdated nodes and probation -----------------------------------------------------------------

version_start()		# I VERSION CONFIG_VERSION
{
	totem_extra=$totem_extra$'\t'"config_version: $3"$'\n' conf_write "$1"
	watched_start "$1" "$2"
}

# Node 1 refuses node 3 and fails.  Node 2 learns only from node 3 that its vote does not count.
outdated_check()	# VERSION_OF_NODE_3
{
	cluster_new 3
	version_start 1 "$(other "$1")" 3
	version_start 2 "$(other "$1")" 3
	ok_soon "two nodes have quorum" told_last 1 2 1 2
	# Only one node may be left to refuse, because a survivor without quorum would admit node 3.
	node_stop TERM 2
	ok_soon "node 1 is left alone" told_last 0 1 1
	expected_set 1 1
	version_start 3 "$1" 1
	ok_soon "it refuses the $1 node 3" key_is 3 new runtime.config.refused_by_version 3
	node_stop KILL 1
	version_start 2 "$(other "$1")" 1
	ok_in_time "it makes no majority with another node that has its file" told_last 0 2 2 3
	ok "that node knows why" log_gets 2 "A member does not count"
	node_stop TERM 2
	version_start 2 "$(other "$1")" 4
	ok_in_time "it counts with a node that has a newer file" told_last 1 2 2 3
	node_stop KILL 2 3
}

case_outdated()
{
	note "an outdated node"
	outdated_check old
	outdated_check new
}

probations() { cat "$work"/n[12]/daemon.log | grep -c 'Node 3.* is flapping'; }
probation_has_begun() { [ "$(probations)" -gt "$1" ]; }	# EARLIER_COUNT

# Probation begins only when all members announce it, so both versions must do that.
case_probation()
{
	local t0 earlier totem_extra=$'\tsilence_timeout: 2000\n'
	note "probation"
	cluster_new 3
	nodes_start old new old
	t0=$(now)
	partition "1 2" 3
	ok_soon "node 3 is excluded" told_last 1 2 1 2
	heal
	ok_in_time "it rejoins after its first outage" told_last 1 3 1 2 3
	sleep 6
	earlier=$(probations)
	partition "1 2" 3
	ok_soon "it is excluded again" told_last 1 2 1 2
	heal
	ok_soon "it is put on probation" probation_has_begun "$earlier"
	ok "both versions keep it out" eval '! try_for 2 told_last 1 3 1'
	node_stop TERM 1
	ok_soon "it joins when it is needed" told_last 1 2 2 3
	ok "the remaining node has kept quorum" quorum_kept "$t0" 2
	node_stop KILL 2 3
}

# --- a witness ------------------------------------------------------------------------------------

witness_has() { key_is "$1" new "runtime.votequorum.witness.$2" "$3"; }	# I KEY VALUE
both_have() { witness_has 1 "$@" && witness_has 2 "$@"; }
pair_is_whole() { told_last 1 2 1 2 && both_have heirs "1 2" && both_have able "1 2"; }
stays_without_quorum() { ! try_for 17 told_last 1 1 "$1" && told_last 0 1 "$1"; }

# A busy disk must not end the wait for the witness.
pair_configure()	# ID
{
	cluster_new 2 "witness: $work/witness" "witness_id: $1" "witness_timeout: 20000"
}

# Skips the case and returns 1 if the file system cannot hold a witness.
pair_new()		# VERSION_OF_TOOL
{
	rm -f "$work/witness"
	if ! run 1 "$1" corosync-witness create "$work/witness" 1,2; then
		said O_DIRECT || bail "The witness cannot be made: $(cat "$work/said")"
		skip "a witness" "The file system has no direct input and output."
		return 1
	fi
	pair_configure "$(cat "$work/said")"
}

# The node goes on alone with the vote of the witness, and the other one returns in this version.
survivor_check()	# SURVIVOR VERSION
{
	local t0 lost=$((3 - $1))
	t0=$(now)
	node_stop KILL "$lost"
	ok_in_time "node $1 has quorum alone" told_last 1 1 "$1"
	watched_start "$lost" "$2"
	ok_in_time "node $lost returns as $2 node, and both are heirs" pair_is_whole || finish
	ok "node $1 never lost quorum" quorum_kept "$t0" "$1"
}

one_side_wins() { told_last 1 1 "$1" && told_last 0 1 "$2"; }	# WINNER LOSER
either_side_wins() { one_side_wins 1 2 || one_side_wins 2 1; }

# Node 2 misses the last state.  Its successor can learn that only from the released blocks, and the
# successor of node 1 must accept them together with its released state file.
heir_check()		# WRITER READER
{
	node_stop KILL 2
	ok_in_time "the $1 node 1 has quorum alone" told_last 1 1 1
	ok_in_time "it is the only heir" witness_has 1 heirs 1
	node_stop KILL 1
	watched_start 2 "$2"
	ok_in_time "the $2 node 2 reads that from the witness" witness_has 2 heirs 1
	ok "it gets no quorum alone" stays_without_quorum 2
	node_stop KILL 2
	watched_start 1 "$2"
	ok_in_time "the $2 node 1 gets quorum alone" told_last 1 1 1
	watched_start 2 "$2"
	ok_in_time "both are heirs again" pair_is_whole || finish
}

case_witness()
{
	note "a witness"
	pair_new old || return 0
	nodes_start old old
	ok_in_time "two old nodes are heirs" pair_is_whole || finish
	survivor_check 1 new
	partition 1 2
	ok_in_time "exactly one of an old and a new node goes on after a split" either_side_wins
	heal
	ok_in_time "both are heirs after the merge" pair_is_whole || finish
	survivor_check 2 old
	heir_check old new
	heir_check new old
	ok_said "the new tool reads the blocks" says . 1 new corosync-witness show "$work/witness"
	node_stop KILL 1 2
}
