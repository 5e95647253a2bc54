# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases that hold for each release from f4ec21d5 on.
#
# shellcheck shell=bash source-path=SCRIPTDIR
. "$(dirname "$0")/upgrade_checks.bash"
. "$here/replica.bash"
. "$here/prefix.bash"
. "$here/bypass.bash"

# nodes_start VERSION...: starts the nodes from 1 on, each with programs of the other version.
nodes_start()
{
	local i
	for ((i = 1; i <= $#; i++)); do
		watched_start "$i" "${!i}"
	done
	ok_soon "$* nodes have quorum" told_last 1 $# $(seq $#) || finish
}

# --- quorum ---------------------------------------------------------------------------------------

case_stored()
{
	rolling_check
	downscale_check
	record_check
}

case_mixed()
{
	mixed_check old
	mixed_check new
}

# Node 1 is cut off.  The others crash, and return in the other version while its lease lasts.  The
# two versions make different times of the same `token`.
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
	[ "$1" = new ] || ok "the stored promises were read" log_lacks 2 'no record of the leases'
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

expected_set()		# I VOTES
{
	ok_said "corosync-quorumtool on node $1 expects $2 votes" \
	    run "$1" "${client_version[$1]}" corosync-quorumtool -e "$2"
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

case_device()
{
	local i t0
	device_check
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

# --- links and keys -------------------------------------------------------------------------------

key_renew() { rm -f "$work/key" && run 1 "$1" corosync-keygen -k "$work/key"; }	# VERSION

keys_changed()		# COUNT
{
	[ "$(cat "$work"/n[123]/daemon.log | grep -c 'new key now')" = $((3 * $1)) ]
}

case_links()
{
	local link_prefix=(10.77.0. 10.77.1.) totem_extra=$quorum_silence
	note "two links, and changes of the key"
	totem_extra+=$'\tcrypto_cipher: aes256\n\tcrypto_hash: sha256\n\tkeyfile: '$work/key$'\n'
	key_renew old
	networks_make 2
	links_start
	ok_soon "all are connected over both links" links_are_connected 0 1
	key_renew new
	ok_said "the old node reloads a key" run 1 new corosync-cfgtool -R
	ok_soon "all use it" keys_changed 1
	link_cut 1 0 both
	ok_soon "link 1 takes over to the old node" path_has 2 1 1 in_use 1
	ok_soon "and from it" path_has 1 2 1 in_use 1
	key_renew old
	ok_said "a new node reloads a key" run 2 old corosync-cfgtool -R
	ok_soon "all use that one" keys_changed 2
	load_check "links and keys"
	node_stop KILL 1 2 3
	links_heal
}

# --- programs and engines -------------------------------------------------------------------------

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

replica_start()		# I VERSION [VERSION_OF_LIBRARIES [OPTION...]]
{
	worker=$(program_of "$2" test/replica/worker) LD_LIBRARY_PATH=${tree[${3:-$2}]}/.libs \
	    worker_start "$1" "$1" -w 4 -p 1000 -t 300 -l 300 -h "$work/history" "${@:4}"
}

case_replicas()
{
	local i judge
	note "replicas"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start old new new
	for i in 1 2 3; do
		replica_start "$i" old
	done
	ok "old replicas work at both daemons" workers_work 1 2 3
	for i in 1 2 3; do
		workers_end "$i"
		replica_start "$i" new
		ok "replica $i is upgraded, and gets the state" workers_work 1 2 3
	done
	workers_end 2
	replica_start 2 old
	ok "an old replica gets the state from new ones" workers_work 1 2 3
	workers_close 1
	replica_start 1 old new
	ok "an old program works with the new library" workers_work 1 2 3
	for i in moves returns; do
		workers_close 3
		replica_start 3 new new -d "$work/replica3" -v 2 -g
		ok "a replica $i to its directory beside them" workers_work 1 2 3
	done
	ok "the old library takes nobody for a stranger" workers_are 'stranger 0:' 2
	partition 1 "2 3"
	ok_soon "a node is cut off" told_last 1 2 2 3
	ok "an old and a new replica go on" workers_work 2 3
	workers_end 1 2 3
	ok "their history is linearizable" history_holds
	node_stop KILL 1 2 3
	heal
}

shared_start()		# W NODE VERSION [OPTION...]
{
	worker=$(program_of "$3" test/replica/worker) LD_LIBRARY_PATH=${tree[$3]}/.libs \
	    worker_start "$1" "$2" -w 4 -p 3000 -t 1000 -m 1 -h "$work/history" "${@:4}"
}

counts_nodes() { says "\"by_nodes\": $1" 2 new corosync-replicatool status test --json; }

# Libraries up to 0.4.0 give each replica a vote.
case_doubled()
{
	local i judge
	note "two replicas on one node"
	rm -f "$work/history"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start old new new
	for i in 1 2 3; do
		shared_start "$i" "$i" new
	done
	ok "new replicas work at both daemons" workers_work 1 2 3
	shared_start 4 1 new
	ok "a node gets a second one" workers_work 1 2 3 4
	ok_soon "they count by nodes" counts_nodes true
	shared_start 5 2 old
	ok "an old replica joins them" workers_work 1 2 3 4 5
	ok_soon "then they count replicas" counts_nodes false
	ok "the old library takes nobody for a stranger" workers_are 'stranger 0:' 5
	workers_end 5
	ok_soon "without it they count by nodes again" counts_nodes true
	ok "all have adopted that" workers_work 1 2 3 4
	partition 1 "2 3"
	ok_soon "the node with two waits when it is cut off" workers_are 'No majority' 1 4
	shared_start 5 1 old
	ok_soon "also with an old replica as the third" workers_are 'No majority' 1 4 5
	ok "the other nodes continue" workers_work 2 3
	heal
	ok "all work after the partition" workers_work 1 2 3 4 5
	workers_end 1 2 3 4 5
	ok "their history is linearizable" history_holds
	rm "$work/history"
	node_stop KILL 1 2 3
}

# A directory that was written while a node had two replicas goes back to the old library.
case_doubled_disk()
{
	local i judge
	note "two replicas with directories on one node"
	rm -f "$work/history"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start new new new
	for i in 1 2 3 4; do
		shared_start "$i" $(((i - 1) % 3 + 1)) new -d "$work/shared$i"
	done
	ok "four new replicas work" workers_work 1 2 3 4
	for i in 2 1; do
		workers_end "$i"
		shared_start "$i" "$i" old -d "$work/shared$i"
		ok "the old library opens directory $i" workers_work 1 2 3 4
	done
	workers_end 1 2 3 4
	ok "their history is linearizable" history_holds
	rm "$work/history"
	node_stop KILL 1 2 3
}

# python_start I PACKAGE_DIRECTORY VERSION_OF_LIBRARIES KIND: adds 10 words, and then reads all.
python_start()
{
	PYTHONPATH=$2 PYTHONDONTWRITEBYTECODE=1 LD_LIBRARY_PATH=${tree[$3]}/.libs \
	    client_exec "$1" "${PYTHON:-python3}" -u "$2/tests/node.py" "$4" < <(
		echo "add n$1 10 30"
		for _ in {1..300}; do
			echo "read 20" || break
			sleep 0.2
		done
	) > "$work/words$1" 2>&1 &
	pids+=($!)
	disown $!
}

words_agree()
{
	tail -q -n 1 "$work"/words[123] > "$work/said"
	[ "$(uniq -c "$work/said" | grep -c '^ *3 30 words')" = 1 ]
}

case_python()
{
	local text="the old and the new Python package share a state"
	"${PYTHON:-python3}" -c 'import ctypes, sys; sys.exit(sys.version_info < (3, 11))' ||
		{ skip "$text" "No recent Python with ctypes is installed."; return; }
	cluster_new 3
	nodes_start old new new
	python_start 1 "$top/python" new threads
	python_start 2 "${tree[old]}/python" old threads
	python_start 3 "${tree[old]}/python" new asyncio
	ok_said "$text" until_true 30 words_agree
	ok "both report quorum" test -z "$(grep -L '^quorate 1 2 3' "$work"/words[123])"
	kill "${pids[@]: -3}"
	node_stop KILL 1 2 3
}

# Runs these cases, or those of the command line.
upgrade_cases_run()	# CASE...
{
	local version name
	for version in old new mixed; do
		engines_add $version "${tree[old]}"/test/cluster/{counter.so,.libs/toy.so}
	done
	[ ${#script_args[@]} -eq 0 ] || set -- "${script_args[@]}"
	for name; do
		"case_$name"
	done
	upgrade_finish
}
