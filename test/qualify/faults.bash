# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The faults of life.test beside those of chaos_faults.bash, and what each may cost.  They have the
# same three functions and the same variables.  KIND_fits says whether the round can still bear the
# fault, takes its cost from `spare`, and may narrow `dice`.
#
# A fatal fault calls doom().  Unless it is a timed pause or outage, it lasts until the cluster has
# fenced its victims.  No other fault may get a node excluded or fenced.  The kinds that end in
# _short, _lasting and _needed are in partial_faults.bash.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

harmless_kinds=(loss link limit mtu blink hiccup patience full stuck replica_crash replica_stop
    bridge reboot arbiter pause_under outage_under sbd_disk
    large_short large_needed band_short multicast_short disk_short disk_lasting)
fatal_kinds=(power wipe crash hang freeze partition cable cut sick pause_over outage_over
    large_lasting multicast_lasting)

# --- costs ----------------------------------------------------------------------------------------

# Each node is taken at most once in a round.
nodes_take()		# I...
{
	local i
	((spare >= $#)) || return 1
	for i; do
		[[ " ${taken[*]} " != *" $i "* ]] && ((i != anchor)) || return 1
	done
	spare=$((spare - $#))
	taken+=("$@")
	round_losses=$((${#taken[@]} + absent_count))
}

# No node or vote may be lost in this round.
all_stay()
{
	((absent_count + ${#taken[@]} == 0)) && [[ $step != @(add|device|witness) ]] && spare=0
}

others_than()		# I...
{
	nodes_in up | grep -v -x -F "$(printf '%s\n' "$@")" | xargs
}

# The nodes are cut off.  If they are a half, the other half may lose instead.
doom_side()		# CAUSES I...
{
	if ((2 * ($# - 1) == size)); then
		doom "$1" "${*:2}" "$(others_than "${@:2}")"
	else
		doom "$1" "${*:2}"
	fi
}

is_untouched() { [[ " ${taken[*]} " != *" $1 "* ]] && machine_on "$1"; }
was_used() { [[ " ${kinds_used[*]} " == *" $1 "* ]]; }
sbd_disk_lose() { [ "$fencing" != disk ] || on "$1" touch /run/no-disk; }
has_two_links() { has ring1_addr && [ "$step" != link ]; }

# --- fatal faults ---------------------------------------------------------------------------------

# The machine is silent long before its last process has ended.
power_cut()
{
	machine_freeze "$a"
	injected_ms[id]=$(ms)
	machine_off "$a" power
}

power_fits() { nodes_take "$a"; }
power_begin() { doom silence "$a"; power_cut; }
power_end() { :; }

# The machine returns with a new disk for the daemon, so no record says why it was silent.
wipe_fits() { nodes_take "$a"; }
wipe_begin() { doom undecided "$a"; power_cut; }
wipe_end() { find "$work/n$a/volume/corosync" -mindepth 1 -delete; }

daemon_signal() { on "$a" systemctl kill --kill-whom=main --signal="$1" corosync; }
daemon_runs() { on "$a" systemctl --quiet is-active corosync; }

# A signal would miss a daemon that a command is about to replace.
crash_fits() { [[ $step != @(restart|upgrade|remove) ]] && nodes_take "$a"; }
crash_begin() { doom crash "$a"; daemon_signal KILL; }
crash_end() { :; }

# The record of a pause that never ends does not reach the disk, so it may look like a silence.
hang_fits() { crash_fits; }
hang_begin() { doom 'pause|silence' "$a"; daemon_signal STOP; }
hang_end() { :; }

freeze_fits() { nodes_take "$a"; }
freeze_begin()
{
	doom 'pause|silence' "$a"
	machine_freeze "$a"
	[ "$fencing" != switch ] || return 0
	# Nobody feeds the watchdog.
	{ sleep "$sbd_seconds"; machine_off "$a" watchdog; } &
	disown $!
}
freeze_end() { :; }

# Only the datagrams of the daemons are lost, so that ssh and the quorum device reach both sides.
partition_fits()
{
	((dice % 3 == 0)) || ! nodes_take "$a" "$b" || return 0
	dice=0
	nodes_take "$a"
}
partition_doom()
{
	case $((dice % 3)) in
	0) doom_side partition "$a" ;;
	1) doom_side partition "$a" "$b" ;;
	2) doom partition "$a $b" ;;
	esac
}

# All packets from and to the machine are lost.
cable_pulled()
{
	local i
	traffic_stop "$a" "f$id"
	dropping[id]+=" $a"
	for i in "${all[@]}" 6; do
		((i != a)) || continue
		in_node "$i" nft "add table inet f$id
		    add chain inet f$id receive { type filter hook input priority 0; }
		    add rule inet f$id receive ip saddr { 10.77.0.$a, 10.77.1.$a } counter drop"
		dropping[id]+=" $i"
	done
}
cable_fits() { nodes_take "$a"; }

# The disk of sbd may be behind that cable too.  Only the watchdog can then reset the node.
cable_begin()
{
	((dice % 2 == 0 || size == 2)) || sbd_disk_lose "$a"
	doom_side partition "$a"
	cable_pulled
}
cable_end() { drops_end; }

cut_fits() { dice=$((1 + dice % 2)); nodes_take "$a"; }
cut_doom() { doom_side one-way "$a"; }

# Only nodes that have a majority without it exclude a member that still answers.
sick_fits() { ((2 * (size - ${#taken[@]} - absent_count - 1) > size)) && nodes_take "$a"; }
sick_begin()
{
	doom 'loss|sick|one-way|partition' "$a"
	drop "$a" "numgen random mod 100 < $((90 + dice % 9))"
}
sick_end() { drops_end; }

# --- faults of the network that must cost nothing -------------------------------------------------

loss_fits() { dice=$((dice % 10)); }	# at most 5 %

# The quorum device is on the network of link 0.
link_fits() { has_two_links && { ! has "model: net" || dice=$((dice | 1)); }; }

limit_fits() { has_two_links || dice=$((dice - dice % 3)); }
mtu_fits() { has_two_links || dice=$((dice & ~1)); }

# A third node bridges the path, so it cannot be spared.
bridge_fits() { ((size > 2)) && nodes_take "$a"; }
bridge_begin() { deafen "$a" "$b"; }
bridge_shows() { has_dropped; }
bridge_end() { drops_end; }

# --- pauses and outages ---------------------------------------------------------------------------

# The schedule gets the real length, which a stall of this machine can make longer than planned.
interruption_run()	# MS BEGIN END
{
	local from
	from=$(ms)
	eval "$2"
	ms
	sleep "${1}e-3"
	eval "$3"
	say "fault $id: $1 ms planned, at most $(($(ms) - from)) ms measured"
}

interruption() { injected_ms[id]=$(promptly interruption_run "$@"); }	# MS BEGIN END

# An outage of a node that is cut off in one direction also cuts the other one.
cuts_complete()
{
	local blow
	for blow in "${active[@]}"; do
		[[ ${causes[blow]-} == one-way && ${sides[blow]} == *$a* ]] || continue
		causes[blow]='one-way|partition'
	done
}

machine_unplug()	# MS
{
	local first="ip link set sw$a" second="ip link set sw$a-1"
	cuts_complete
	interruption "$1" "in_switch sh -c '$first nomaster; $second nomaster'" \
	    "in_switch sh -c '$first master br0; $second master br1'"
}

# The machine may be fenced meanwhile.
machine_pause()		# MS
{
	local freezer=$cgroup/n$a/cgroup.freeze
	interruption "$1" "echo 1 > $freezer" "echo 0 2> /dev/null > $freezer"
}

# Outages add up unless messages are delivered between them.
spaced()		# COMMAND...
{
	sleep 2
	"$@"
	sleep 2
	ended_ms[id]=$(ms)
}

short_ms() { echo $((timeout_min_ms < 3000 ? timeout_min_ms / 3 : 1000)); }

blink_fits() { :; }
blink_begin() { spaced machine_unplug "$(short_ms)"; }
blink_shows() { machine_on "$a"; }
blink_end() { :; }

hiccup_fits() { is_untouched "$a"; }
hiccup_begin() { spaced machine_pause "$(short_ms)"; }
hiccup_shows() { :; }
hiccup_end() { :; }

was_injected() { [ -n "${injected_ms[id]-}" ]; }

# The pause exceeds the failure timeout, and follows only if the request has succeeded.  A request
# that fails stays in effect too, and the long leases outlast it.
patience_fits() { ((with_patience)) && is_untouched "$a"; }
patience_begin()
{
	local status=0
	on "$a" corosync-cfgtool --patience 10 &>> "$work/schedule" || status=$?
	patient_until_ms=$(($(ms) + 10000 + extended_timeout_ms))
	((status != 0)) || spaced machine_pause $((timeout_min_ms * 4 / 3))
}
patience_shows() { was_injected; }
patience_end() { :; }

delivered_count() { client_lines "$a" | grep -c '^message'; }
has_delivered() { (($(delivered_count) >= $1)); }		# COUNT

# A few messages may still arrive after a stall has begun.
deliveries_await() { try_for 20 or_wait has_delivered $(($(delivered_count) + 2 * size)); }

# So close to the timeout, nothing may add to the fault.  It is left out if the ring does not run.
under_timeout()		# FUNCTION
{
	if deliveries_await; then
		"$1" $((timeout_min_ms - 150 - dice % 250))
		deliveries_await
	fi
	ended_ms[id]=$(ms)
}

# A quorum device has timeouts of its own, after which the node lacks its vote.
pause_under_fits() { if round_has_device; then nodes_take "$a"; else is_untouched "$a"; fi; }
pause_under_begin() { under_timeout machine_pause; }
pause_under_shows() { was_injected; }
pause_under_end() { :; }

outage_under_fits() { pause_under_fits; }
outage_under_begin() { under_timeout machine_unplug; }
outage_under_shows() { was_injected; }
outage_under_end() { :; }

# The node returns just before, during or just after its exclusion.
over_timeout() { "$1" $((timeout_max_ms + 100 + dice % 1000)); }	# FUNCTION

pause_over_fits() { crash_fits; }
pause_over_begin() { doom_side 'pause|silence' "$a"; over_timeout machine_pause; }
pause_over_end() { :; }

outage_over_fits() { pause_over_fits; }
outage_over_begin() { doom_side partition "$a"; over_timeout machine_unplug; }
outage_over_end() { :; }

# --- faults of disks and programs that must cost nothing ------------------------------------------

# The manual asks for a new start of a replica whose disk was full.
full_fits() { ! was_used stuck; }
full_begin() { cat /dev/zero > "$work/n$a/volume/filler" 2> /dev/null; }
full_shows() { [ -s "$work/n$a/volume/filler" ]; }
full_end() { rm "$work/n$a/volume/filler"; starved+=("$a"); }

stuck_fits() { ! was_used full && is_untouched "$a"; }
stuck_begin() { fsfreeze -f "$work/n$a/volume"; unwritable=$a; }
stuck_shows() { replica_find && grep -qs '^State:.D' "/proc/$replica"/task/*/status; }
stuck_end() { fsfreeze -u "$work/n$a/volume" 2> /dev/null; }

# The replica is the first child of SAM's process.
replica_find() { replica=$(processes_of "$a" worker | sed -n 2p); [ -n "$replica" ]; }

replica_crash_fits() { is_untouched "$a"; }
replica_crash_begin() { replica_find && kill -KILL "$replica" 2> /dev/null; crashed=$replica; }
replica_crash_shows() { [ -n "$crashed" ] && process_gone "$crashed"; }
replica_crash_end() { :; }

replica_stop_fits() { is_untouched "$a"; }
replica_stop_begin() { replica_find && kill -STOP "$replica" 2> /dev/null; stopped=$replica; }
replica_stop_shows() { grep -qs '^State:.T' "/proc/$stopped/status"; }
replica_stop_end() { [ -z "$stopped" ] || kill -CONT "$stopped" 2> /dev/null; }

reboot_fits() { nodes_take "$a"; }
reboot_begin()
{
	echo reboot >> "$work/n$a/why"
	on "$a" systemctl --no-block poweroff
}
reboot_shows() { :; }
reboot_end()
{
	stuck_end
	await "n$a shuts down" or_wait has_halted "$a"
	machine_off "$a" reboot
	machine_boot "$a"
}

# Healthy nodes survive without the disk of sbd, for longer than its watchdog timeout.
sbd_disk_fits() { [ "$fencing" = disk ] && all_stay; }
sbd_disk_begin() { local i; for i in "${members[@]}"; do sbd_disk_lose "$i"; done; }
sbd_disk_shows()
{
	sleep $((sbd_seconds + 5))
	on "$a" journalctl --since -2min --unit sbd | grep -q "Majority of devices lost"
}
sbd_disk_end()
{
	local i
	for i in "${members[@]}"; do
		on "$i" rm /run/no-disk
	done
	# sbd tries the disk again every 5 s.
	sleep 7
}

# The nodes have quorum without the arbiter only if none is absent.
arbiter_fits() { has 'model: net\|witness_id' && all_stay; }
arbiter_begin()
{
	if has witness_id; then fsfreeze -f "$work/storage"; else machine_off 6 power; fi
}
arbiter_shows() { :; }
arbiter_end() { fsfreeze -u "$work/storage" 2> /dev/null || machine_boot 6; }
