# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The command `networks` of bench: throughput on networks as users have them, and the time that a
# small message of another program takes meanwhile.
#
# shellcheck shell=bash disable=SC2034,SC2154

offload_end()
{
	local i
	command -v ethtool > /dev/null || bail "the program ethtool is missing"
	for ((i = 1; i <= node_count; i++)); do
		in_node "$i" ethtool -K eth0 tx off gso off > /dev/null || return 1
	done
}

taps_exist() { in_switch ip link show far > /dev/null 2>&1; }

# The cable of the last node takes so long in each direction.
node_move()		# MILLISECONDS
{
	chrt -f 99 "$(program test/cluster/slow_line)" "$1" "$switch" near "$switch" far \
	    > /dev/null &
	line_pid=$!
	pids+=($!)
	disown $!
	until_true 5 taps_exist && in_switch ip -batch - <<- END
		link add br9 up type bridge forward_delay 0 stp_state 0 mcast_snooping 0
		link set near master br0 txqueuelen 10000 up
		link set far master br9 txqueuelen 10000 up
		link set sw$node_count master br9
	END
}

# The line to the far node drops what exceeds so many packets in a burst.
far_queue_set()		# PACKETS
{
	in_switch ip link set near txqueuelen "$1" && in_switch ip link set far txqueuelen "$1"
}

# Called before the daemons start.
network_prepare()
{
	local part
	for part in ${network//+/ }; do
		case $part in
		free | shared) ;;
		plain) offload_end ;;
		tcp | udp) line_share 1 ;;
		loss[1-9] | loss[1-9][0-9]) loss "${part#loss}0" ;;
		queue[1-9]*) far_queue_set "${part#queue}" ;;
		*bit) lines_limit "$part" ;;
		*ms) node_move "${part%ms}" ;;
		*) false ;;
		esac || bail "the network $network cannot be made"
	done
}

# One node has a second program, which sends 64 bytes to a group of its own.  It starts before the
# load, which could delay its start, and counts only what comes back during the load.
small_start()
{
	client_exec "$small_node" "$(program test/bench/cpgbench)" --mode cold --group small \
	    --every "${small_every:-3}" --warm 0.5 --seconds "$seconds" > "$work/small" &
}

# The backup begins.  All nodes send small messages, so that the token has to travel.
backup_here()
{
	backup_start "$network" 1 2
	if clients cold 64 "$node_count" "$seconds"; then
		tr ' =' '\n ' < "$work/n2/result" | grep -e p50_us -e p99_us |
			record_all "network=$network" 64 all
	else
		record_failed "network=$network" 64 all
	fi
}

# It is measured in the middle of the load.
backup_watch()
{
	sleep 0.7
	echo "backup_mb_s $(backup_rate "$(awk -v s="$seconds" 'BEGIN { print s / 2 }')")"
}

load_measure()		# SIZE SENDERS
{
	local small
	small_start
	small=$!
	{ [ -z "${backup-}" ] || backup_watch; } > "$work/watched" &
	if clients flood "$1" "$(sender_count "$2")" "$seconds" && wait $! "$small"; then
		{
			flood_summary | grep mb_s
			cat "$work/watched"
			tr ' =' '\n ' < "$work/small" | grep -E '(p..|max)_us'
		} | record_all "network=$network" "$1" "$2"
	else
		record_failed "network=$network" "$1" "$2"
	fi
}

network_here()
{
	local size who backup=
	together --listen || return
	kill -KILL "${client[@]}"
	[[ $network != @(tcp|udp) ]] || backup_here
	for size in $sizes; do
		for who in $senders; do
			load_measure "$size" "$who"
		done
	done
}

networks_measure()
{
	local network
	for network in $networks; do
		in_turn network_here
	done
}

# One sender, a pause, and then all.  The first load must not slow down the second one.  That shows
# most when the daemons and the line then share a processor, as the scheduler may choose by itself.
distant_here()
{
	local seconds=3 small_every=2 pid
	together --listen || return
	kill -KILL "${client[@]}"
	clients flood 8192 1 2 || return
	[[ $network != *+shared ]] || for pid in "${daemon[@]}" "$line_pid"; do
		taskset -a -p 1 "$pid" > /dev/null
	done
	sleep 1
	load_measure 8192 all
}

distant_measure()
{
	local network
	for network in plain+5ms plain+5ms+shared; do
		in_turn distant_here
	done
}
