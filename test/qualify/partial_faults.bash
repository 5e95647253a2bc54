# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The partial faults of life.test, in which node a answers probes but blocks the ring.  They have
# the functions that faults.bash describes, and come in three forms:
#	KIND_short	ends within the failure timeout, and must cost nothing
#	KIND_lasting	lasts until node a is fenced, because the others are quorate without it;
#			a hung disk only outlasts the deadline, because it excludes nobody
#	KIND_needed	outlasts the deadline while quorum needs node a, and must cost nothing
#
# Each begins while the ring runs, and no further fault begins until it has ended or node a is
# excluded.  docs/known-bugs.md lists the longer waits that such an overlap can cause.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

# --- when the rules hold --------------------------------------------------------------------------

# A machine that is added has the packages of the release until the calm phase.
may_have_released_member() { ((with_upgrade)) && [[ $step == @(upgrade|add) ]]; }

# A lossy node may still be a member, and would be a second degraded one.
partial_fits() { ! may_have_released_member && ! was_used sick && is_untouched "$a"; }

# A daemon that has been in quarantine in the last minute is excluded after a fixed time.
short_fits() { partial_fits && (($(ms) > quarantine_until_ms)); }

# Diskless sbd may reset all nodes if the ring blocks for its watchdog timeout.
needed_fits() { partial_fits && [ "$fencing" != sbd ]; }

# Tests whether the fault fits, and lowers `spare`, the number of nodes that later faults may take.
# The victim is excluded only while the others are a majority.  A pair may have this fault too, but
# has no node to spare, and either of its nodes may be fenced.
lasting_fits()
{
	local surplus=$((size - ${#taken[@]} - 1 - (size / 2 + 1)))
	((size > 2)) || surplus=0
	partial_fits && ((surplus >= 0)) && crash_fits || return 1
	spare=$((spare < surplus ? spare : surplus))
}

# Whether earlier faults have switched off so many nodes that quorum needs each running one.  That
# is never so in a cluster of even size with an arbiter, because half of its nodes can be quorate.
is_bare_majority()
{
	local i running_count=0
	[[ $step != @(add|remove|device|witness) ]] || return 1
	((size % 2)) || ! arbiter_stays || return 1
	for i in "${members[@]}"; do
		! machine_on "$i" || running_count=$((running_count + 1))
	done
	((running_count == size / 2 + 1 && running_count < size))
}

# The ring blocks for longer than a member that is not needed could stay.
past_deadline()		# FUNCTION
{
	if deliveries_await; then
		"$1" $((extended_timeout_ms * 3 / 2 + 2000 + dice % 2000))
		deliveries_await
	fi
	ended_ms[id]=$(ms)
}

# fence_await and repairs_check report an exclusion that is missing or late.
exclusion_await() { try_for 60 or_wait logged "[(]n${a}[)] is gone"; }

# --- lost packets ---------------------------------------------------------------------------------

# The dice choose whether the packets to node a, from it, or both are lost.
filter_rules()
{
	local ports="{ sw$a, sw$a-1 }" low=$((140 + dice / 3 % 100)) match
	case $kind in
	# Probes have less than 200 bytes, and the ring needs packets of 576.
	large_*) match="ip length > $((200 + dice / 3 % 300))" ;;
	# Encryption hides the type of a frame, but the types differ in size.
	band_*) match="ip length $low-$((low + 10 + dice / 300))" ;;
	multicast_*) match="ip daddr 224.0.0.0/4" ;;
	esac
	match+=" ip protocol udp counter name lost drop;"
	((dice % 3 == 1)) || echo "oifname $ports $match"
	((dice % 3 == 0)) || echo "iifname $ports $match"
}

# The switch drops the packets, so that the fault begins and ends for all nodes and links at once.
filter_begin()
{
	in_switch nft "table bridge f$id { counter lost { }
	    chain line { type filter hook forward priority 0; $(filter_rules) }; }"
}

filter_stop() { in_switch nft flush chain bridge "f$id" line; }
filter_for() { interruption "$1" filter_begin filter_stop; }	# MS
filter_end() { in_switch nft "add table bridge f$id; delete table bridge f$id"; }

filter_has_dropped()
{
	was_injected && in_switch nft list counter bridge "f$id" lost | grep -q 'packets [1-9]'
}

filter_until_fence()	# CAUSES
{
	await "n$a delivers messages before fault $id" deliveries_await
	doom_side "$1" "$a"
	filter_begin || bail "nftables rules refused"
	injected_ms[id]=$(ms)
	exclusion_await
}

large_short_fits() { short_fits; }
large_short_begin() { under_timeout filter_for; }
large_short_shows() { filter_has_dropped; }
large_short_end() { filter_end; }

large_lasting_fits() { lasting_fits; }
large_lasting_begin() { filter_until_fence 'size|frames'; }
large_lasting_end() { filter_end; }

large_needed_fits() { needed_fits && is_bare_majority; }
large_needed_begin() { past_deadline filter_for; }
large_needed_shows() { filter_has_dropped; }
large_needed_end() { filter_end; }

band_short_fits() { short_fits; }
band_short_begin() { under_timeout filter_for; }
band_short_shows() { filter_has_dropped; }
band_short_end() { filter_end; }

# A cluster of two sends its frames by unicast.
uses_multicast() { ((with_multicast && size > 2)); }

# There is no third form, because a node that loses JOIN frames is excluded even if it is needed.
multicast_short_fits() { uses_multicast && short_fits; }
multicast_short_begin() { under_timeout filter_for; }
multicast_short_shows() { filter_has_dropped; }
multicast_short_end() { filter_end; }

multicast_lasting_fits() { uses_multicast && lasting_fits; }
multicast_lasting_begin() { filter_until_fence frames; }
multicast_lasting_end() { filter_end; }

# --- a late disk ----------------------------------------------------------------------------------

# The start of node b makes the members store a new ring number.  The ring needs that number from
# node a as soon as a further node leaves.  This prints that node, if two can be spared.
leaver_print() { ((size < 5)) || others_than "$a" "$b" "$anchor" | cut -d ' ' -f 1; }

# The nodes are back before the command begins, so that none starts with an outdated file.
disk_fits()
{
	local leaver
	[ -z "$command" ] && ((size > 2 && ${#taken[@]} == 0)) || return 1
	! was_used full && ! was_used stuck || return 1
	leaver=$(leaver_print)
	nodes_take "$b" ${leaver:+"$leaver"}
}

# Pacemaker takes seconds to stop, so it stops before the disk hangs.
restarts_prepare()
{
	local i
	for i in "$b" $(leaver_print); do
		stopped_ms[i]=$(ms)
		must "Pacemaker stops on n$i" on "$i" timeout 200 systemctl stop pacemaker
	done
	daemon_halt "$b"
}

daemon_halt() { must "the daemon of n$1 stops" on "$1" timeout 200 systemctl stop corosync; }

has_new_daemon() { since_mark "$work/n$b/daemon.log" | grep -q 'A new membership'; }

is_online() { status_has "$1" node "name=n$1" online=true; }

restarts_complete()
{
	local i
	for i in "$b" $(leaver_print); do
		pacemaker_start "$i"
	done
	for i in "$b" $(leaver_print); do
		await "Pacemaker is back on n$i" or_wait is_online "$i"
		returned_ms[i]=$(ms)
	done
}

disk_freeze() { fsfreeze -f "$work/n$a/volume"; }
write_is_late() { since_mark "$work/n$a/daemon.log" | grep -q 'ring id .* slow or hangs'; }

restarts_overlap()
{
	local leaver
	leaver=$(leaver_print)
	mark_set
	on "$b" systemctl --no-block start corosync
	try_for 60 has_new_daemon
	[ -z "$leaver" ] || on "$leaver" systemctl --no-block stop corosync
	touch "$work/overlapped"
}

disk_slow_for()		# MS
{
	rm -f "$work/overlapped"
	interruption "$1" 'disk_freeze; restarts_overlap &> /dev/null &' stuck_end
	await "n$b starts" test -e "$work/overlapped"
}

disk_short_fits() { short_fits && disk_fits; }
disk_short_begin() { restarts_prepare; under_timeout disk_slow_for; restarts_complete; }
disk_short_shows() { write_is_late; }
disk_short_end() { :; }

# The daemon gives up the write after the failure timeout, so the hang must cost nothing either.
disk_lasting_fits() { partial_fits && disk_fits; }
disk_lasting_begin()
{
	restarts_prepare
	! deliveries_await || disk_slow_for $((2 * extended_timeout_ms + 5000 + dice % 2000))
	ended_ms[id]=$(ms)
	restarts_complete
}
disk_lasting_shows() { write_is_late; }
disk_lasting_end() { :; }
