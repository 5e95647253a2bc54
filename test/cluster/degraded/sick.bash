# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Faults of one node's line.  A script sources lib.bash before this file.  OUT is about what the
# node sends, and IN about what it receives.
#
# shellcheck shell=bash disable=SC2034,SC2154

# As on a real network, packets are lost singly, and the kernel waits for hardware addresses.
lines_prepare()
{
	local i
	command -v tc > /dev/null || skip_all "The program tc is missing."
	line_loss 1 0 0 || skip_all "The kernel has no nftables for bridges."
	for ((i = 1; i <= node_count; i++)); do
		in_node "$i" ip link set eth0 gso_max_segs 1 || return
		in_node "$i" sh -c 'echo 1000 > /proc/sys/net/ipv4/neigh/eth0/retrans_time_ms'
	done
}

line_loss()		# I OUT IN, in percent
{
	local some="ether type ip numgen random mod 100 offset 1 <=" rules=
	[ "$2" = 0 ] || rules+="iifname sw$1 $some $2 drop;"
	[ "$3" = 0 ] || rules+="oifname sw$1 $some $3 drop;"
	in_switch nft "table bridge loss$1; delete table bridge loss$1; table bridge loss$1 {
		chain line { type filter hook forward priority 0; $rules }; }"
}

# The rates are in kbit/s, and 0 means no limit.  Queued packets survive a change.
line_rate()		# I OUT IN QUEUE_BYTES
{
	local shape=(root handle 1: tbf burst 32k limit "$4" rate)
	in_node "$1" tc qdisc replace dev eth0 "${shape[@]}" "$(($2 ? $2 : 10000000))kbit" &&
		in_switch tc qdisc replace dev "sw$1" "${shape[@]}" "$(($3 ? $3 : 10000000))kbit"
}

# One TCP stream fills the queue of a limited line.  Its pid is in `stream`.
line_fill()		# FROM TO SECONDS
{
	in_node_exec "$1" "$(program test/cluster/backup)" stream "$3" "/proc/${ns[$2]}/ns/net" \
	    "10.77.0.$2" > "$work/stream" &
	stream=$!
	pids+=("$stream")
	disown "$stream"
}

# Leads a cable through a line that can delay packets.  Its end takes over the name of the port.
line_detour()		# I OUT_MS IN_MS
{
	in_switch ip link set "sw$1" down && in_switch ip link set "sw$1" name "cable$1" || return
	"$(program test/cluster/slow_line)" "$2,$3" "$switch" "far$1" "$switch" "sw$1" \
	    > "$work/line$1" &
	detour[$1]=$!
	pids+=($!)
	disown $!
	until_true 5 test -s "$work/line$1" && line_delay_end "$1" || return
	in_switch ip -batch - <<- END
		link add br$1 up type bridge forward_delay 0 stp_state 0 mcast_snooping 0
		link set sw$1 master br0 up
		link set far$1 master br$1 up
		link set cable$1 master br$1 up
	END
}
line_delay() { kill -USR2 "${detour[$1]}"; }
line_delay_end() { kill -USR1 "${detour[$1]}"; }
