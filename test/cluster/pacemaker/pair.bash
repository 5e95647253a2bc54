# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Scenes in which a pair with Pacemaker loses one node again and again.
#
# The variables are shared with the file below.
# shellcheck shell=bash disable=SC2034,SC2154 source=test/cluster/pacemaker/pacemaker_scenes.bash
. "$(dirname "${BASH_SOURCE[0]}")/pacemaker_scenes.bash"

# The file keeps two_node, as it does after `corosync-setup witness`.
witness_begin()		# COUNT
{
	local id
	pacemaker_begin "$1"
	id=$("$(program corosync-witness)" create "$work/witness" 1,2) ||
		bail "No witness can be made in $work."
	quorum_lines "two_node: 1" "witness: $work/witness" "witness_id: $id" "witness_preferred: 1"
}

is_protected() { [ "$(key_of "$1" runtime.votequorum.witness.protects)" = 1 ]; }

pair_start()		# NODE...
{
	members_start "$@"
	[ ! -e "$work/witness" ] ||
		must "each node could go on" eventually eval 'is_protected 1 && is_protected 2'
	[ -z "${arbiter-}" ] ||
		must "both devices vote" eventually eval 'device_votes 1 && device_votes 2'
	pacemaker_settle
}
