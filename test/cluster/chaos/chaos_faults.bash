# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The faults of chaos.test.  Each KIND has the functions KIND_begin, KIND_shows and KIND_end.  The
# second tells whether the fault has had an effect.  They get their random choices in variables:
#	id	the number of the fault
#	a, b	two different nodes
#	mortal	a node that is not the one that runs all the time
#	dice	a number below 32768
# shellcheck shell=bash disable=SC2034,SC2154

# --- evidence -------------------------------------------------------------------------------------

# Notes the sizes of the logs and of the files of the witnesses.
mark_set() { stat -c '%s %n' "$work"/n?/daemon.log "${seen[@]}" > "$work/marks/$id"; }

since_mark()		# FILE...
{
	local file size
	for file; do
		size=$(grep -F " $file" "$work/marks/$id")
		size=${size%% *}
		tail -c "+$((size + 1))" "$file"
	done
}

logged() { since_mark "$work"/n?/daemon.log | grep -q -E "$1"; }
# Whether a witness has seen the one of this node leave.
was_missed() { since_mark "${seen[@]}" | grep -q -e "^group.* -$1:"; }

# --- the network ----------------------------------------------------------------------------------

# Each fault has its own table, so that faults overlap freely.
drop()			# I CONDITION
{
	in_node "$1" nft "add table inet f$id
	    add chain inet f$id receive { type filter hook input priority 0; }
	    add rule inet f$id receive meta l4proto udp $2 counter drop" ||
		bail "nftables rules refused"
	dropping[id]+=" $1"
}

deafen() { drop "$1" "ip saddr { 10.77.0.$2, 10.77.1.$2 }"; }	# I FROM

has_dropped()
{
	local i
	for i in ${dropping[id]}; do
		in_node "$i" nft list table inet "f$id" | grep -q 'packets [1-9]' && return
	done
	return 1
}

drops_end()
{
	local i
	for i in ${dropping[id]}; do
		in_node "$i" nft "add table inet f$id; delete table inet f$id"
	done
}

# The sides are a, b and the rest; or a and the rest; or a with b and the rest.
partition_begin()
{
	local i k side=(- 0 0 0 0 0) others
	side[a]=1 side[b]=$((dice % 3))
	for i in "${all[@]}"; do
		others=
		for k in "${all[@]}"; do
			[ "${side[i]}" = "${side[k]}" ] || others+="10.77.0.$k, 10.77.1.$k, "
		done
		drop "$i" "ip saddr { $others }"
	done
}
partition_shows() { has_dropped && was_missed "$a"; }
partition_end() { drops_end; }

# Node a does not hear b, or hears no node, or is heard by none.  The first is bridged.
cut_begin()
{
	local i
	for i in "${all[@]}"; do
		case $((dice % 3)):$i in
		*:"$a") ;;
		0:"$b" | 1:*) deafen "$a" "$i" ;;
		2:*) deafen "$i" "$a" ;;
		esac
	done
}
cut_shows() { has_dropped && { ((dice % 3 == 0)) || was_missed "[$a$b]"; }; }
cut_end() { drops_end; }

loss_begin()
{
	local i
	for i in "${all[@]}"; do
		((dice % 2 && i != a)) ||
			drop "$i" "numgen random mod 100 < $((1 + dice / 2 % 20))"
	done
}
loss_shows() { has_dropped; }
loss_end() { drops_end; }

# The cable of node a is pulled, or the switch of the link fails.
link_begin()
{
	local link=$((dice % 2)) port
	port=sw$a-$link
	((dice / 2 % 2)) || port=br$link
	pulled=${port%-0}
	in_switch ip link set "$pulled" down
}
link_shows() { logged "Link $((dice % 2)) from .* has failed"; }
link_end() { in_switch ip link set "$pulled" up; }

# A path drops larger packets without a word.
limit_begin()
{
	local links=(eth0 eth1 "{ eth0, eth1 }")
	drop "$a" "iifname ${links[dice % 3]} meta length > $((576 + dice / 3 % 850))"
}
limit_shows() { has_dropped && logged "to node $a .*carries packets of up to"; }
limit_end() { drops_end; }

# The interface of node a refuses larger packets, and its kernel says so.
mtu_begin() { in_node "$a" ip link set "eth$((dice % 2))" mtu $((576 + dice / 2 % 850)); }
mtu_shows() { logged "Link $((dice % 2)) from .* to node $a .*carries packets of up to"; }
mtu_end() { in_node "$a" ip link set "eth$((dice % 2))" mtu 1500; }

# --- processes and disks --------------------------------------------------------------------------

kill_begin() { node_down KILL "$mortal"; }
kill_shows() { was_missed "$mortal"; }
kill_end() { node_up "$mortal"; }

stop_begin() { node_down TERM "$mortal"; }
stop_shows() { kill_shows; }
stop_end() { kill_end; }

pause_begin() { [ -z "${up[a]}" ] || kill -STOP "${daemon[a]}"; }
pause_shows() { was_missed "$a"; }
pause_end() { [ -z "${up[a]}" ] || kill -CONT "${daemon[a]}"; }

replica_kill_begin() { workers_end "$mortal"; replica_up[mortal]=; }
replica_kill_shows() { process_gone "${worker_pid[mortal]}"; }
replica_kill_end() { replica_start "$mortal"; }

replica_pause_begin() { [ -z "${replica_up[a]}" ] || kill -STOP "${worker_pid[a]}"; }
replica_pause_shows() { grep -qs '^State:.*T' "/proc/${worker_pid[a]}/status"; }
replica_pause_end() { [ -z "${replica_up[a]}" ] || kill -CONT "${worker_pid[a]}"; }

# The nodes write to their disks when one of them starts.
disk_begin()
{
	# Without the spare files, the writes fail.
	rm -f "$work/n$a/disk"/state*/.spare.*
	cat /dev/zero > "$work/n$a/disk/filler" 2> /dev/null
	node_down KILL "$mortal"
	node_up "$mortal"
}
disk_shows() { logged 'STATE.*No space left'; }
disk_end() { rm "$work/n$a/disk/filler"; }

state_begin()
{
	node_down KILL "$mortal"
	compgen -G "$work/n$mortal/disk/state*/*" > "$work/lost"
	rm -rf "$work/n$mortal/disk"/state*
	node_up "$mortal"
}
state_shows() { [ -s "$work/lost" ] && was_missed "$mortal"; }
state_end() { :; }

# --- reloads --------------------------------------------------------------------------------------

# The other faults can make it fail.  The calm phase then repeats it.
reload_try()		# I
{
	client_exec "$1" timeout 20 "$cfgtool" -R >> "$work/reloads" 2>&1 &
	reloading+=($!)
	pids+=($!)
}

remove_begin()
{
	removed=$mortal
	files_renew "${all[@]/$mortal/}"
	reload_try "$((a == mortal ? b : a))"
}
remove_shows() { logged "Removed: $mortal" && was_missed "$mortal"; }
remove_end()
{
	files_renew "${all[@]}"
	daemons_tend
	node_up "$mortal"
	reload_try "$((a == mortal ? b : a))"
}

key_begin()
{
	head -c 128 /dev/urandom > "$work/key.new" && chmod 400 "$work/key.new" &&
		mv -f "$work/key.new" "$work/key"
	reload_try "$a"
}
key_shows() { logged 'All members use the new key'; }
key_end() { :; }
