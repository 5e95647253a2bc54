# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The faults of life.test beside those of chaos_faults.bash, and what each may cost.  They have the
# same three functions and the same variables.  KIND_fits says whether the round can still bear the
# fault, takes its cost from `spare`, and may narrow `dice`.
#
# A fatal fault calls doom().  It lasts until the cluster has fenced its victims.  No other fault
# may cost a node its life.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

harmless_kinds=(loss link limit mtu blink hiccup patience full stuck replica_crash replica_stop
    bridge reboot arbiter)
fatal_kinds=(power wipe crash hang freeze partition cable cut sick)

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
has_two_links() { has ring1_addr && [ "$step" != link ]; }

# --- fatal faults ---------------------------------------------------------------------------------

power_fits() { nodes_take "$a"; }
power_begin() { doom silence "$a"; machine_off "$a" power; }
power_end() { :; }

# The machine returns with a new disk for the daemon, so no record says why it was silent.
wipe_fits() { nodes_take "$a"; }
wipe_begin() { doom undecided "$a"; machine_off "$a" power; }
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
	echo 1 > "$cgroup/n$a/cgroup.freeze"
	[ "$fencing" = sbd ] || return 0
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
cable_begin() { doom_side partition "$a"; cable_pulled; }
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

# Outages add up unless messages are delivered between them.
outage()		# MS BEGIN END
{
	sleep 2
	promptly eval "$2; sleep ${1}e-3; $3"
	sleep 2
}

# An outage of a node that is cut off in one direction also cuts the other one.
cuts_complete()
{
	local blow
	for blow in "${active[@]}"; do
		[[ ${causes[blow]-} == one-way && ${sides[blow]} == *$a* ]] || continue
		causes[blow]='one-way|partition'
	done
}

blink_fits() { :; }
blink_begin()
{
	local first="ip link set sw$a" second="ip link set sw$a-1"
	cuts_complete
	outage $((silence_least_ms / 3)) "in_switch sh -c '$first nomaster; $second nomaster'" \
	    "in_switch sh -c '$first master br0; $second master br1'"
}
blink_shows() { machine_on "$a"; }
blink_end() { :; }

machine_pause()		# MS
{
	outage "$1" "echo 1 > $cgroup/n$a/cgroup.freeze" "echo 0 > $cgroup/n$a/cgroup.freeze"
}

hiccup_fits() { is_untouched "$a"; }
hiccup_begin() { machine_pause $((silence_least_ms / 3)); }
hiccup_shows() { :; }
hiccup_end() { :; }

# The pause exceeds the usual silence, and follows only if the request has succeeded.
patience_fits() { ((with_patience)) && is_untouched "$a"; }
patience_begin()
{
	was_patient=
	on "$a" corosync-cfgtool --patience 10 &>> "$work/schedule" || return 0
	machine_pause $((silence_least_ms * 4 / 3))
	was_patient=yes
}
patience_shows() { [ -n "$was_patient" ]; }
patience_end() { :; }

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

# The nodes have quorum without the arbiter only if none is absent.
arbiter_fits()
{
	has 'model: net\|witness_id' && ((absent_count + ${#taken[@]} == 0)) &&
		[[ $step != @(add|device|witness) ]] && spare=0
}
arbiter_begin()
{
	if has witness_id; then fsfreeze -f "$work/storage"; else machine_off 6 power; fi
}
arbiter_shows() { :; }
arbiter_end() { fsfreeze -u "$work/storage" 2> /dev/null || machine_boot 6; }
