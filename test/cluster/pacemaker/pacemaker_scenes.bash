# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# What the scenes with Pacemaker share.
#
# The variables are shared with the files below.
# shellcheck shell=bash disable=SC2034,SC2154
here=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=test/cluster/pacemaker/pacemaker.bash
. "$here/pacemaker/pacemaker.bash"
# shellcheck source=test/cluster/scenes.bash
. "$here/scenes.bash"

patience=120

must() { ok "$@" || { pacemaker_logs; finish; }; }

key_of() { in_machine "$1" corosync-cmapctl -g "$2" 2> /dev/null | sed 's/.* = //'; }

all_online()
{
	local i
	for i in $members; do
		online_are "$i" "n${members// / n}" || return 1
	done
}

# Pacemaker fences a node that is missing at its start, so it waits for the ring.
members_start()		# NODE...
{
	local i
	start "$@"
	must "all nodes have quorum" eventually shows "$members" "Nodes=${members##* }" Quorate=Yes
	for i; do
		cib_install "$i"
		[ "${fencing-}" != sbd ] || sbd_start "$i"
		service_start "$i" pacemaker pacemakerd
	done
	must "all nodes are online" eventually all_online
	# A controller exits if it is elected before its attribute manager has started.
	for i; do
		must "n$i has its attribute manager" \
		    eventually in_machine "$i" attrd_updater --private --name ready --update 1
	done
	must "the resource runs" eventually place_runs
}

pacemaker_settle() { in_machine 1 crm_resource --wait --timeout 30; }
