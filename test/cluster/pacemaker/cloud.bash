# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Three nodes with Pacemaker and the `token: 30000` that guides for clouds ask for.
#
# The variables are shared with the file below.
# shellcheck shell=bash disable=SC2034,SC2154 source=test/cluster/pacemaker/pacemaker_scenes.bash
. "$(dirname "${BASH_SOURCE[0]}")/pacemaker_scenes.bash"

cloud_start()		# [SILENCE_TIMEOUT]
{
	totem_extra=$'\ttoken: 30000\n'${1:+$'\t'"silence_timeout: $1"$'\n'}
	scene_begin 3 pacemaker_begin
	members_start 1 2 3
	pacemaker_settle
}

# Prints the number of Pacemaker's designated controller, or of a node that is not that.
node_with_role()	# dc|other
{
	local dc
	dc=$(status_find 1 current_dc present=true | sed 's/.* name="n\([0-9]\)".*/\1/')
	[ -n "$dc" ] || bail "Pacemaker has no designated controller."
	if [ "$1" = dc ]; then echo "$dc"; else echo $((dc % 3 + 1)); fi
}

place_move()		# I
{
	place_is "n$1" || in_machine 1 crm_resource --resource place --move --node "n$1" --quiet
	must "the resource runs on n$1" eventually place_is "n$1"
	in_machine 1 crm_resource --resource place --clear > /dev/null
	pacemaker_settle
}

# The host that runs the resource dies, and comes back after the failover.  Sets `failover_ms`.
failover()		# I
{
	local t0
	t0=$(now)
	host_die "$1"
	must "the resource leaves n$1" eventually moved "$t0" "n$1"
	failover_ms=$(moved_ms "$t0" "n$1")
	cable_plug "$1"
	members_start "$1"
	pacemaker_settle
}
