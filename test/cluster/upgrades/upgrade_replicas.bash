# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases of the upgrade test for replicas.
#
# ok() calls functions, which shellcheck does not see.  The variables are those of upgrade.bash.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

# --- groups of both versions ----------------------------------------------------------------------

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

case_by_nodes()
{
	local judge
	note "two replicas on one node"
	rm -f "$work/history"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start old new new
	shared_start 1 1 old
	shared_start 2 2 old
	shared_start 3 3 new
	need "both versions work" workers_work 1 2 3
	shared_start 4 1 new
	shared_start 5 1 old
	need "a node gets three of five replicas" workers_work 1 2 3 4 5
	ok_soon "they count by nodes" counts_nodes true
	ok_soon "the old tool shows that" \
	    says '"by_nodes": true' 3 old corosync-replicatool status test --json
	partition 1 "2 3"
	ok_soon "those three wait when they are cut off" workers_are 'No majority' 1 4 5
	ok "the other two continue" workers_work 2 3
	heal
	ok "all work after the partition" workers_work 1 2 3 4 5
	workers_end 1 2 3 4 5
	worker_pid=()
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

# --- directories and backups ----------------------------------------------------------------------

stored_start() { replica_start "$1" "$2" "$2" -d "$work/store$1" -m 1 -g "${@:3}"; }

# Kills all replicas, and starts these versions on their directories.
stored_restart()	# "VERSION VERSION VERSION" [OPTION...]
{
	local i=0 version
	workers_end "${!worker_pid[@]}"
	for version in $1; do
		stored_start $((++i)) "$version" "${@:2}"
	done
}

states_are() { [ "$(progress 1 4) $(progress 2 4) $(progress 3 4)" = "$1 $1 $1" ]; }
replicatool() { run 1 "$1" corosync-replicatool "$2" test "${@:3}"; }	# VERSION COMMAND...
all_ready() { until_true 10 replicatool "$1" wait --all; }

# Sets `state` to the hash of replicas without load.  A backup waits for all earlier commands.
state_save()		# VERSION
{
	local w
	all_ready "$1" && replicatool "$1" backup "$work/backup.$1" --force || return 1
	for w in 1 2 3; do
		: > "$work/w$w"
		until_true 5 progress_above "$w" 3 0 || return 1
	done
	state=$(progress 1 4)
	states_are "$state"
}

directories_check()	# WRITER READER
{
	local state
	rm -rf "$work"/store? "$work/history"
	stored_restart "$1 $1 $1"
	need "$1 replicas write their directories" workers_work 1 2 3
	workers_end 3
	rm -r "$work/store3"
	stored_start 3 "$1"
	need "one of them begins with a snapshot" workers_work 1 2 3
	stored_restart "$2 $2 $2"
	need "$2 replicas go on from there after a crash of all" workers_work 1 2 3
	ok "none has found damage" test -z "$(find "$work"/store? -name replica.damaged)"
	stored_restart "$1 $2 $1"
	need "both versions go on together" workers_work 1 2 3
	workers_end 1 2 3
	ok "nothing acknowledged was lost" history_holds

	stored_restart "$1 $1 $1" -w 0
	ok_soon "the $1 tool saves a backup" state_save "$1"
	ok "the replicas close" workers_close 1 2 3
	stored_restart "$2 $2 $2" -w 0
	ok_soon "$2 replicas open the same state" states_are "$state"
	workers_end 1 2 3
	rm -r "$work"/store?
	stored_restart "$2 $2 $2" -w 0
	if [ "$2" = new ]; then
		ok_soon "they wait without their directories" workers_are 'waiting.*LOST' 1 2 3
	else
		ok_said "the $1 tool sees them begin without their directories" all_ready "$1"
	fi
	ok "they lack the state" test "$(progress 1 4)" != "$state"
	ok_said "the $2 tool restores the backup" replicatool "$2" restore "$work/backup.$1" --force
	ok_soon "all have its state" states_are "$state"
	workers_end 1 2 3
	worker_pid=()
}

case_directories()
{
	local judge
	note "directories and backups of replicas"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start old new new
	directories_check old new
	name_forget test
	directories_check new old
	node_stop KILL 1 2 3
}

rolling_start() { stored_start "$1" "$2" -l 3000 -p 5000; }	# I VERSION
leader_note() { leader=$(leader_find 1 2 3); }

roles_find()
{
	need "a replica leads" until_true 10 leader_note
	mapfile -t voters < <(seq 3 | grep -vx "$leader")
}

versions_roll()		# VERSION I...
{
	local i
	for i in "${@:2}"; do
		need "replica $i closes" workers_close "$i"
		rolling_start "$i" "$1"
		need "the $1 version goes on from its directory" workers_work "$i"
		need "the group has a leader" until_true 10 leader_note
	done
}

# Only the directories know the promises to the killed leader, and the other version reads them.
promises_pass()		# VERSION
{
	local i
	roles_find
	workers_end "$leader" "${voters[@]}"
	for i in "${voters[@]}"; do
		rolling_start "$i" "$1"
	done
	need "two $1 replicas get a leader after a crash" until_true 10 one_leads "${voters[@]}"
	rolling_start "$leader" "$1"
	need "all work" workers_work 1 2 3
}

case_rolling()
{
	local i judge leader voters version
	note "rolling upgrades and downgrades of replicas with directories"
	rm -rf "$work"/store? "$work/history"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start old new new
	for i in 1 2 3; do
		rolling_start "$i" old
	done
	need "old replicas work" workers_work 1 2 3
	for version in new old; do
		roles_find
		versions_roll "$version" "${voters[@]}" "$leader"
	done
	for version in new old; do
		roles_find
		versions_roll "$version" "$leader" "${voters[@]}"
	done
	promises_pass new
	promises_pass old
	history_ends
	node_stop KILL 1 2 3
}

# The tool records a history as a replica does.  The next daemon can know it only from the file.
origin_check()		# WRITER READER
{
	cluster_new 1
	node_start 1 "$1" "$2"
	ok_said "the $1 daemon takes the history of a replica" \
	    run 1 "$2" corosync-cmapctl -s replica.begun.test u32 305419896
	ok_soon "it has stored that" key_is 1 "$2" replica.begun.test 1
	node_stop KILL 1
	node_start 1 "$2" "$1"
	ok_soon "its $2 successor reads it" key_is 1 "$1" replica.origin.test 305419896
	node_stop KILL 1
}

case_origins()
{
	note "the histories of replicas"
	origin_check old new
	origin_check new old
}

memory_start()		# VERSION
{
	local i
	for i in 1 2 3; do
		replica_start "$i" "$1" "$1" -h /dev/null
	done
}

daemon_replace()	# I VERSION
{
	node_stop TERM "$1"
	node_start "$1" "$2" "$2"
}

# Old replicas record no end when they close, and old daemons take none.
case_ends()
{
	local i
	note "replicas in memory that close"
	cluster_new 3
	nodes_start old old old
	memory_start old
	need "old replicas work" workers_work 1 2 3
	need "they close" workers_close 1 2 3
	daemon_replace 2 new
	daemon_replace 3 new
	memory_start new
	ok_soon "new replicas wait for the marks of the old ones" workers_are 'waiting.*LOST' 1 2 3
	ok_said "the old tool begins them empty" replicatool old restart --force
	need "they work" workers_work 1 2 3
	for i in 1 2 3; do
		need "replica $i closes" workers_close "$i"
		replica_start "$i" old old -h /dev/null
		need "an old one takes its place" workers_work 1 2 3
	done
	for i in 1 2 3; do
		need "old replica $i closes" workers_close "$i"
		replica_start "$i" new new -h /dev/null
		need "a rolling deployment does not wait" workers_work 1 2 3
	done
	for i in 1 2 3; do
		need "new replica $i closes for good" workers_close "$i"
	done
	memory_start new
	ok_soon "the mark of the old daemon still counts" workers_are 'waiting.*LOST' 1 2 3
	daemon_replace 1 new
	ok_soon "its successor learns of the end" workers_are 'ready.*start 1' 1 2 3
	workers_end 1 2 3
	worker_pid=()
	node_stop KILL 1 2 3
}

# --- commands that crash or hang ------------------------------------------------------------------

# A replica crashes only when it knows that the command is committed, and that needs a majority.  So
# the programs that have crashed are restarted, as a service manager would do.
all_have_crashed()	# VERSION [OPTION...]
{
	local i
	[ "$(find "$work"/store? -name replica.crash -size +0 | wc -l)" != 3 ] || return 0
	for i in 1 2 3; do
		! process_gone "${worker_pid[i]}" || stored_start "$i" "$1" -k abort "${@:2}"
	done
	return 1
}

skips_record()		# VERSION_THAT_RECORDS VERSION_THAT_NAMES_THE_COMMAND
{
	local i position
	ok_soon "the $2 tool names it" says '^Command:  bad' 1 "$2" corosync-replicatool failed \
	    "$work/store1"
	position=$(sed -n 's/^Position: //p' "$work/said")
	for i in 1 2 3; do
		ok_soon "the $1 tool records the skip in directory $i" \
		    run "$i" "$1" corosync-replicatool skip "$work/store$i" "$position" --force
	done
}

skip_check()		# WRITER READER CRASH
{
	workers_end 1 2 3
	skips_record "$1" "$2"
	stored_restart "$2 $2 $1" -k "$3"
	need "both versions skip the command" workers_work 1 2 3
	stored_restart "$1 $1 $2" -k "$3"
	need "each version opens the directories of the other one" workers_work 1 2 3
	history_ends
}

crash_check()		# WRITER READER
{
	rm -rf "$work"/store? "$work/history"
	stored_restart "$1 $1 $1" -k abort -u bad
	need "$1 replicas work" workers_work 1 2 3
	kill -USR2 "${worker_pid[1]}"
	need "a command crashes their programs" until_true 30 all_have_crashed "$1"
	skip_check "$1" "$2" abort
}

case_crash()
{
	local judge
	note "a command that crashes the program"
	judge=$(program_of new test/replica/judge)
	ulimit -c 0
	cluster_new 3
	nodes_start old new new
	crash_check old new
	crash_check new old
	node_stop KILL 1 2 3
}

all_are_under_way()	# VERSION
{
	local i
	for i in 1 2 3; do
		says '^This command was under way' "$i" "$1" corosync-replicatool failed \
		    "$work/store$i" || return
	done
}

unfinished_check()	# WRITER READER
{
	rm -rf "$work"/store? "$work/history"
	stored_restart "$1 $1 $1" -k hang -u bad
	need "$1 replicas work" workers_work 1 2 3
	kill -USR2 "${worker_pid[1]}"
	need "the $2 tool sees that a command hangs" until_true 30 all_are_under_way "$2"
	skip_check "$1" "$2" hang
}

case_unfinished()
{
	local judge
	note "a command that hangs"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start old new new
	unfinished_check old new
	unfinished_check new old
	node_stop KILL 1 2 3
}
