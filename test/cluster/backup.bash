# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Other programs fill the line of one node.  A script sources lib.bash before this file.
#
# shellcheck shell=bash disable=SC2034,SC2154

# Node I sends at 50 Mbit/s, from the kernel's default queue.
line_share()		# I
{
	in_node "$1" ip link set eth0 gso_max_segs 1 &&
		in_node "$1" tc qdisc add dev eth0 root handle 1: tbf rate 50mbit burst 32k \
		    limit 1500k &&
		in_node "$1" tc qdisc add dev eth0 parent 1:1 pfifo_fast
}

backup_has_begun() { [ "$(wc -l < "$work/backup")" -ge 5 ]; }

# Answers to ARP requests wait behind the backup.  With the short timer of node_new(), the other
# kernels would give up after 0.3 s, and send nothing to that node.  So they get the default again.
arp_timers_restore()
{
	local i
	for ((i = 1; i <= node_count; i++)); do
		in_node "$i" sh -c 'echo 1000 > /proc/sys/net/ipv4/neigh/eth0/retrans_time_ms'
	done 2> /dev/null
}

# Returns when the queue has filled.
backup_start()		# tcp|udp FROM TO
{
	arp_timers_restore
	: > "$work/backup"
	in_node_exec "$2" "$(program test/cluster/backup)" "$1" 120 "/proc/${ns[$3]}/ns/net" \
	    "10.77.0.$3" >> "$work/backup" &
	backup=$!
	pids+=("$backup")
	disown "$backup"
	until_true 10 backup_has_begun || bail "the backup does not run"
}

backup_end() { kill -KILL "$backup"; }

# Prints the MB/s that the backup moves in the next seconds.
backup_rate()		# SECONDS
{
	{ tail -n 1 "$work/backup"; sleep "$1"; tail -n 1 "$work/backup"; } | xargs |
		awk '{ print ($3 > $1 ? ($4 - $2) / ($3 - $1) / 1000 : 0) }'
}
