# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases that hold for each release that can skip a command, which are those from 8eabeb20 on.
#
# ok() calls functions, which shellcheck does not see.
# shellcheck shell=bash source-path=SCRIPTDIR disable=SC2317
. "$(dirname "$0")/upgrade_witness.bash"

# A replica crashes only when it knows that the command is committed, and that needs a majority.  So
# the programs that have crashed are restarted, as a service manager would do.
all_have_crashed()	# VERSION
{
	local i
	[ "$(find "$work"/store? -name replica.crash -size +0 | wc -l)" != 3 ] || return 0
	for i in 1 2 3; do
		! process_gone "${worker_pid[i]}" || stored_start "$i" "$1" -k abort
	done
	return 1
}

skip_check()		# WRITER READER CRASH
{
	local i position
	workers_end 1 2 3
	ok_soon "the $2 tool names it" says '^Command:  bad' 1 "$2" corosync-replicatool failed \
	    "$work/store1"
	position=$(sed -n 's/^Position: //p' "$work/said")
	for i in 1 2 3; do
		ok_soon "the $1 tool records the skip in directory $i" \
		    run "$i" "$1" corosync-replicatool skip "$work/store$i" "$position" --force
	done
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
