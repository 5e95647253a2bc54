# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Partial faults of node 3, which still answers probes.  A script sources lib.bash before this file.
# The switch drops the packets, so a fault begins and ends for all nodes at once.
#
#	to BYTES	Node 3 receives no larger IP packets.
#	from BYTES	Its larger packets reach no other node.
#	both BYTES	Both directions are affected.
#	multicast 3	Node 3 receives no multicast.
#	multicast all	No node receives multicast.
#
# shellcheck shell=bash disable=SC2034,SC2154 source=test/cluster/degraded/sick.bash
. "$here/degraded/sick.bash"

drop_rules()		# KIND ARGUMENT
{
	case $1.$2 in
	to.*) echo "oifname sw3 ip length > $2 counter drop;" ;;
	from.*) echo "iifname sw3 ip length > $2 counter drop;" ;;
	both.*) drop_rules to "$2" && drop_rules from "$2" ;;
	multicast.3) echo "oifname sw3 ip daddr 224.0.0.0/4 ip protocol udp counter drop;" ;;
	multicast.all) echo "ip daddr 224.0.0.0/4 ip protocol udp counter drop;" ;;
	*) return 1 ;;
	esac
}

drop_begin()		# KIND ARGUMENT
{
	local rules
	rules=$(drop_rules "$@") || bail "There is no fault \"$*\"."
	in_switch nft "table bridge partial {
		chain line { type filter hook forward priority 0; $rules }; }" ||
		bail "The fault \"$*\" cannot be made."
}

drop_end()
{
	in_switch nft list table bridge partial > "$work/dropped"
	in_switch nft delete table bridge partial
}

drop_for()		# SECONDS KIND ARGUMENT
(
	hasten "$BASHPID"
	drop_begin "${@:2}"
	sleep "$1"
	drop_end
)

has_dropped() { grep -q 'counter packets [1-9]' "$work/dropped"; }

# Prints the variables for a daemon whose syncs hang, or take MS each, while $work/slow exists.
slow_disk_environment()	# [MS]
{
	echo "LD_PRELOAD=$(program test/cluster/slow_disk.so) SLOW_DISK=$work/slow" \
	    "ASAN_OPTIONS=${ASAN_OPTIONS-}:verify_asan_link_order=0" ${1:+"SLOW_DISK_MS=$1"}
}

# Stops a daemon as soon as node I has started, and prints the time.
leave_after_start()	# PID I
{
	until_true 10 log_matches "$2" 'A new membership'
	"$fault" signal "$(kill -l TERM)" "$1"
}
