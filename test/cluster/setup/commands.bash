# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The steps and the checks that commands.test and test/qualify share.  A step draws a command of
# corosync-setup, and gives it to the caller's order().  The caller also sets these variables:
#	state		each machine is up, stopped, off, or out of the cluster; index 0 is unused
#	at		the machine on which commands are typed
#	device_host	the name of the machine with corosync-qnetd
#	second_network	the first three numbers of the addresses for link 1
#	wanted_well	if it is not empty, steps may meet a past or change a file by hand
# shellcheck shell=bash disable=SC2034,SC2154

draw() { local words=("$@"); drawn=${words[RANDOM % $#]}; }

nodes_in()		# PATTERN
{
	local i
	for ((i = 1; i < ${#state[@]}; i++)); do
		[[ ! ${state[i]} =~ $1 ]] || echo "$i"
	done
}

# shellcheck disable=SC2046 # These are numbers.
node_draw() { [ -n "$(nodes_in "$1")" ] && draw $(nodes_in "$1"); }
has() { grep -q "$1" "$(file "$at")"; }
or_wait() { "$@" || ! sleep 1; }

is_plain_pair()
{
	[ "$(grep -c 'nodeid:' "$(file "$at")")" = 2 ] &&
		! has 'two_node: 1\|model: net\|witness_id'
}

# A pair that needs both its votes must get exactly that warning.
status_is_ok()
{
	in_machine "$at" corosync-setup status --wait 60 &> "$work/status"
	local result=$?
	is_plain_pair || return $result
	[[ $(sed -n '/^  /p' "$work/status") =~ ^\ \ If\ n.\ or\ n.\ fails[^$'\n']*$ ]]
}

place_only_moved()
{
	awk '$3 == "start" && $2 == left { print "# " $0; bad = 1 }
	    $3 != "off" { left = $3 == "stop" ? $2 : "" } END { exit bad }' "$work/events"
}

is_settled() { online_are "$at" "$(nodes_in up | sed 's/^/n/' | paste -s -d ' ')" && place_runs; }

# Only the status of a quorate node counts.  A node that is cut off becomes its own DC, and then
# shows a lost node as stopped while the others have yet to fence it.
is_fenced()		# I
{
	local i
	for i in $(nodes_in up); do
		status_has "$i" node "name=n$1" online=false unclean=false || continue
		! quorum_is "$i" with || return 0
	done
	return 1
}

cib_directory() { echo "$work/n$1/disk/var/lib/pacemaker/cib"; }
is_cleared()		# I
{
	[ -z "$(ls -A "$(cib_directory "$1")")" ] && [ ! -e "$(file "$1")" ] &&
		[ ! -e "$(file "$1" authkey)" ] &&
		[ ! -e "$work/n$1/disk/var/lib/corosync/votequorum" ]
}

# --- steps ---

pacemaker_start() { in_machine "$1" systemctl --quiet --no-block enable --now pacemaker; }

step_set()
{
	draw totem.token={2000,3000,} logging.debug={off,}
	bearable=(write reload wait)
	order set "$drawn"
}

step_key() { bearable=(write reload); order key; }
step_sync() { bearable=(reload wait); order sync; }

port_now() { sed -n 's/.*mcastport: //p' "$(file "$at")" | grep . || echo 5405; }
port_draw() { needed_port=$((5500 + ($(port_now) + 1 + RANDOM % 2) % 5500 % 3)); }

# An administrator may also write the port into one file, and let sync bring it to the others.
step_port()
{
	local key=totem.interface.0.mcastport old
	old=$(port_now)
	port_draw
	bearable=(write reload wait)
	if [ -n "$wanted_well" ] && has mcastport && ((RANDOM % 2)); then
		sed -i "s/mcastport: .*/mcastport: $needed_port/" "$(file "$at")"
		order sync --from "n$at"
	else
		opposite=(set "$key=$old")
		order set "$key=$needed_port"
	fi
}

step_link()
{
	bearable=(write reload wait)
	if has ring1_addr; then
		opposite=(link add "$second_network.0/24")
		order link remove 1
	else
		needed_port=5406
		# shellcheck disable=SC2046 # These are several words.
		order link add "$second_network.0/24" \
		    $(nodes_in off | sed "s/.*/n&=$second_network.&/")
	fi
}

# After the reload of these commands, the cluster may need each node until the new votes count.
step_device()
{
	bearable=(write reload)
	if has "model: net"; then order device remove; else order device add "$device_host"; fi
}

step_add()
{
	local i
	node_draw out && i=$drawn || return
	[ -z "$wanted_well" ] || past_draw "$i" add "n$i"
	needed_port=$(port_now) closed_at=$i bearable=(write reload)
	order add "n$i" || return
	state[i]=up
	# The command starts Pacemaker only if sbd is in use.
	pacemaker_start "$i"
}

step_remove()
{
	local i
	[ "$(nodes_in up | wc -l)" -gt 1 ] && node_draw 'up|stopped' && i=$drawn || return
	bearable=(write reload)
	[ "$i" != "$at" ] && [ "$(nodes_in 'up|stopped|off' | wc -l)" -gt 2 ] &&
		order remove "n$i" || return
	state[i]=out
	checked "a removed machine is cleared"
	must "n$i is cleared" is_cleared "$i"
}
