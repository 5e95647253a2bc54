# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Scenes in which a pair with Pacemaker loses one node again and again.
#
# The variables are shared with the files below.
# shellcheck shell=bash disable=SC2034,SC2154
here=$(cd "$(dirname "${BASH_SOURCE[0]}")/../cluster" && pwd)
# shellcheck source=test/cluster/pacemaker.bash
. "$here/pacemaker.bash"
# shellcheck source=test/cluster/scenes.bash
. "$here/scenes.bash"

patience=120

must() { ok "$@" || { pacemaker_logs; finish; }; }

# The file keeps two_node, as it does after `corosync-setup witness`.
witness_begin()		# COUNT
{
	local id
	pacemaker_begin "$1"
	id=$("$(program corosync-witness)" create "$work/witness" 1,2) ||
		bail "No witness can be made in $work."
	quorum_lines "two_node: 1" "witness: $work/witness" "witness_id: $id" "witness_preferred: 1"
}

key_of() { in_machine "$1" corosync-cmapctl -g "$2" 2> /dev/null | sed 's/.* = //'; }
is_protected() { [ "$(key_of "$1" runtime.votequorum.witness.protects)" = 1 ]; }

# Pacemaker fences a node that is missing at its start, so it waits for the ring.
pair_start()		# NODE...
{
	local i
	start "$@"
	must "both nodes have quorum" eventually shows "1 2" Nodes=2 Quorate=Yes
	for i; do
		cib_install "$i"
		[ "${fencing-}" != sbd ] ||
			service_start "$i" sbd sbd -w /dev/null -T -R -p /run/sbd.pid watch
		service_start "$i" pacemaker pacemakerd
	done
	must "both nodes are online" eventually eval 'online_are 1 "n1 n2" && online_are 2 "n1 n2"'
	# A controller exits if it is elected before its attribute manager has started.
	for i; do
		must "n$i has its attribute manager" \
		    eventually in_machine "$i" attrd_updater --private --name ready --update 1
	done
	must "the resource runs" eventually place_runs
	[ ! -e "$work/witness" ] ||
		must "each node could go on" eventually eval 'is_protected 1 && is_protected 2'
	[ -z "${arbiter-}" ] ||
		must "both devices vote" eventually eval 'device_votes 1 && device_votes 2'
	in_machine 1 crm_resource --wait --timeout 30
}
