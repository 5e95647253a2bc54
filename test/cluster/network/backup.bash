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

# A full queue drops answers to ARP requests too.  After three of them, the other kernels would send
# nothing to node I.  So the hardware addresses to and from it are static.
neighbours_pin()	# I
{
	local i
	for ((i = 1; i <= node_count; i++)); do
		[ "$i" != "$1" ] || continue
		neighbour_pin "$i" "$1" && neighbour_pin "$1" "$i" || return
	done
}

neighbour_pin()		# I NEIGHBOUR
{
	in_node "$1" ip neighbour replace "10.77.0.$2" dev eth0 nud permanent \
	    lladdr "$(in_node "$2" ip -brief link show eth0 | awk '{ print $3 }')"
}

# Returns when the queue has filled.
backup_start()		# tcp|udp FROM TO
{
	neighbours_pin "$2" || bail "no static neighbours"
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
