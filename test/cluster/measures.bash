# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Measures the repair times of faults.  Each function expects a running cluster whose clients are
# all members.  It causes one fault at node `victim`, and sets `repair_ms` to the time until the
# client at node `witness` gets the configuration change, or to nothing if the change does not come.
# Then it restores the cluster.  The tests use each function once, and `measure` uses it many times.
victim=3
witness=1

# Waits until all clients are members again.
settle()
{
	local i
	if ! until_true $((2 * ${patience:-10})) all_members_are "$node_count"; then
		log_show
		for ((i = 1; i <= node_count; i++)); do
			client_well "$i"
		done
		bail "the cluster does not form one ring again"
	fi
	sleep 0.3
}

# Starts the daemon and the client of a killed node again.  `start_ms` is the time from the start of
# the daemon until the witness has it in its ring.
come_back()
{
	until_true 5 process_gone "${client[victim]}"
	kill -KILL "${client[victim]}" 2> /dev/null
	until_true 10 process_gone "${daemon[victim]}"
	daemon_start "$victim"
	until_true 10 test -s "$work/n$victim/started"
	client_start "$victim" ${load-}
	settle
	# The kernel sends at most one answer a second about a closed port to each node, and a few
	# more after a pause.  Nodes that look for the killed daemon use up these answers.
	sleep "${rest:-0}"
	start_ms=$(ring_time "$witness" "$(cat "$work/n$victim/started")" "$node_count") &&
		start_ms=$(minus "$start_ms" "$(cat "$work/n$victim/started")")
}

# repaired MEASUREMENT CAUSE: the witness learns of the fault, and the log has this cause.
repaired()
{
	logs_clear
	"measure_$1"
	note "the repair took ${repair_ms:-too many} ms"
	[ -n "$repair_ms" ] && departed "$victim" "$2" && return
	grep -h -m 4 TOTEM "$work"/n*/daemon.log | sed 's/^/# /'
	false
}

measure_signal()	# SIGNAL
{
	local t0
	t0=$(fault_signal "$1" "$victim")
	repair_ms=$(repair_time "$witness" "$t0" $((node_count - 1)))
	come_back
}

measure_kill() { measure_signal KILL; }

# Prints the pid of the process that reports the death of this daemon.
watcher_of() { pgrep -x -P "$1" lastword; }

# Kills the daemon together with its watcher, as when a service manager kills the whole service.
# The daemon is stopped first, because otherwise it would start a new watcher.
both_kill()
{
	local watcher
	watcher=$(watcher_of "${daemon[victim]}") || return
	hasten "$watcher"
	chrt --all-tasks --rr --pid 1 "${daemon[victim]}" 2> /dev/null
	kill -STOP "${daemon[victim]}"
	kill -KILL "$watcher"
	fault_signal KILL "$victim"
}

# A firewall can report a closed port too, so the others wait for the failure timeout.
measure_kill_both()
{
	local t0
	repair_ms=
	sleep $((3 - ${rest:-0}))	# see come_back() about the kernel's answers
	t0=$(promptly both_kill) || return
	repair_ms=$(repair_time "$witness" "$t0" $((node_count - 1)))
	come_back
}

measure_leave() { measure_signal TERM; }

measure_kill_filtered()
{
	icmp_filter 1
	measure_kill
	icmp_filter ""
}

# `back_ms` is the time from SIGCONT until all clients are members again at the witness.
measure_freeze()
{
	local t0
	t0=$(fault_signal STOP "$victim")
	repair_ms=$(repair_time "$witness" "$t0" $((node_count - 1)))
	sleep 0.5
	t0=$(fault_signal CONT "$victim")
	back_ms=$(repair_time "$witness" "$t0" "$node_count")
	settle
}

# `back_ms` is the time from the return of the link.
measure_cut()
{
	local t0
	t0=$(in_switch "$fault" run ip link set "sw$victim" down)
	repair_ms=$(repair_time "$witness" "$t0" $((node_count - 1)))
	sleep 0.5
	t0=$(in_switch "$fault" run ip link set "sw$victim" up)
	back_ms=$(repair_time "$witness" "$t0" "$node_count")
	settle
}

measure_partition()
{
	local t0 others
	others=$(seq "$node_count" | grep -vx "$victim" | tr '\n' ' ')
	t0=$(now)
	partition "$others" "$victim"
	repair_ms=$(repair_time "$witness" "$t0" $((node_count - 1)))
	sleep 0.5
	t0=$(now)
	heal
	back_ms=$(repair_time "$witness" "$t0" "$node_count")
	settle
}
