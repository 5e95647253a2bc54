# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# For matrix.test: each function force_KIND meets one kind of refusal, overrides it by its name,
# injects the fault that it guards against, and succeeds if the harm occurs.
#
# The variables are shared with matrix.test, which calls these functions by computed names.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

# Prints the options that accept each check of the command except this one.
others_print()		# CHECK ARGUMENT...
{
	setup "${@:2}" --help
	sed -n '/^names for --accept/,$ s/^  \([a-z-]\+\).*/--accept=\1/p' "$work/out" |
		grep -v -x -F -e "--accept=$1"
}

is_refused() { ! setup "${@:2}" && refusal_matches "$1" && is_unchanged; }

# Adds the options that the refusals offer to `accepted`, because one harm can fail several checks.
# shellcheck disable=SC2086 # The options are a list of words.
offers_follow()		# ARGUMENT...
{
	local round
	for round in 1 2 3 4; do
		! setup "$@" --dry-run $accepted || return 0
		accepted+=" $(grep -o -e '--accept [a-z-]*' "$work/out" | xargs)"
	done
	! note "These options do not override it: $accepted"
}

# The forced command runs in the background, because it may take the harm back when it notices it.
# shellcheck disable=SC2086 # The options are lists of words.
override()		# CHECK PATTERN ARGUMENT...
{
	local others accepted="--accept $1"
	is_spoilt=yes
	machines_provide "${@:3}"
	others=$(others_print "$1" "${@:3}") || ! note "The help names no checks." || return
	before=$(state_print)
	is_refused "${@:2}" || return
	is_refused "${@:2}" $others && refusal_matches "$accepted" ||
		! note "The names of the other checks must leave this refusal." || return
	setup "${@:3}" --dry-run --force || ! note "--force does not override it." || return
	offers_follow "${@:3}" || return
	machine_exec 1 corosync-setup "${@:3}" $accepted > "$work/out" 2>&1 &
	forced=$!
	background+=("$forced")
}

override_wholly() { override "$@" && wait "$forced"; }
comes() { until_true 60 "$@" || ! note "This has not happened: $*"; }
has_two_quorums() { is_alone 2 && is_quorate 2 && is_quorate 1; }
is_cut_off() { is_alone 2 && is_inquorate 2; }
stays_cut_off() { comes is_cut_off && sleep 5 && ! is_quorate 2; }
returns() { in_machine 2 systemctl start corosync; }

force_leave_quorum()
{
	cluster_provide three stopped && override quorum quorum stop n3 && comes is_inquorate 1
}

force_changed_votes()
{
	cluster_provide three revoted && override quorum quorum stop n3 && comes is_inquorate 1
}

force_load_quorum()
{
	cluster_provide three stopped+votes@1 && quorum_watch 1 &&
		override quorum quorum sync --from n1 && comes quorum_was_lost
}

force_join_quorum()
{
	cluster_provide pair votes@all && quorum_watch 1 && override quorum quorum restart n2 &&
		comes quorum_was_lost
}

force_device_quorum()
{
	cluster_provide device stopped && override quorum quorum device remove &&
		comes is_inquorate 1
}

force_low_expected_votes()
{
	cluster_provide three none &&
		override_wholly expected-votes "two partitions" set quorum.expected_votes=1 &&
		disturb_stopped && disturb_blocked && returns && comes has_two_quorums
}

force_join_path()
{
	cluster_provide pair stopped+blocked && override paths reach start n2 &&
		comes has_two_quorums
}

force_join_port()
{
	cluster_provide three port@all && override not-loaded 'port|link' restart n2 &&
		stays_cut_off
}

force_join_names()
{
	cluster_provide three names && override host-names 'resolve|look for' restart n2 &&
		stays_cut_off
}

force_relay()
{
	cluster_provide three none && udp_drop 1 "ip saddr { 10.77.0.2, 10.78.0.2 }" &&
		udp_drop 2 "ip saddr { 10.77.0.1, 10.78.0.1 }" && comes slowly is_relayed &&
		override no-relay "relays the packets" stop n3 && comes is_inquorate 1
}
is_relayed() { [ "$(in_machine 1 corosync-cfgtool -s | grep -c disconnected)" = 2 ]; }

# The node with the old key takes quorum from the other when that loses the device.
force_missed_key()
{
	cluster_provide device absent && override_wholly absent-nodes "can get quorum" key &&
		returns && in_machine 1 systemctl stop corosync-qdevice && comes is_quorate 2 &&
		comes is_inquorate 1
}

force_missed_device_removal()
{
	cluster_provide device absent &&
		override_wholly second-quorum "second quorum" device remove --two-node &&
		disturb_blocked && returns && comes has_two_quorums
}

force_missed_removal()
{
	cluster_provide device absent && override_wholly second-quorum "second quorum" remove n2 &&
		returns && comes has_two_quorums
}

force_missed_dissolution()
{
	cluster_provide device absent &&
		override_wholly partial-dissolve "would keep" remove --dissolve && returns &&
		comes is_quorate 2
}

force_whole_cluster()
{
	cluster_provide pair managed && override whole-cluster "whole cluster" stop n1 n2 &&
		comes instances_are 0
}

force_last_pacemaker()
{
	cluster_provide pair managed && in_machine 2 systemctl stop pacemaker &&
		override no-place "No node is left" stop n1 && comes instances_are 0
}

force_unseen_node()
{
	cluster_provide three managed && on_nodes systemctl stop pacemaker && disturb_stopped &&
		override startup-fencing "would fence n2" start n1 &&
		comes grep -q "n2 off" "$work/events"
}

force_foreign_cib()
{
	cluster_provide pair managed && machine_provide 4 || return
	cib | sed 's/ epoch="1"/ epoch="900"/; s/id="place"/id="other"/' \
	    > "$work/n4/disk/var/lib/pacemaker/cib/cib.xml"
	in_machine 4 chown -R hacluster:haclient /var/lib/pacemaker &&
		override_wholly foreign-cib "Pacemaker configuration" add n4 &&
		in_machine 4 systemctl start pacemaker &&
		comes slowly status_has 1 resource id=other
}

force_last_instance()
{
	cluster_provide pair failing && in_machine 2 systemctl restart pacemaker &&
		comes slowly status_has 1 failure node=n2 &&
		override last-instance "would stop" stop n1 && comes instances_are 0
}

force_incomplete_copy()
{
	cluster_provide pair resyncing && override drbd-last-copy UpToDate stop n1 &&
		comes has_promoted_incomplete
}

force_damaged_witness()
{
	cluster_provide pair none && succeeds witness /usr/share/storage/witness &&
		dd if=/dev/urandom of="$work/storage/witness" bs=4096 count=8 conv=notrunc,fsync \
		    status=none &&
		override quorum witness stop n2 && comes is_alone 1 && sleep 10 &&
		comes is_inquorate 1
}

# --- replicas ---

replica_is_ready() { grep -s ' status ' "$work/n$1/replica" | tail -n 1 | grep -q 'status ready'; }
replica_waits() { ! replica_is_ready "$1"; }
replica_has_ended() { ! in_machine "$1" systemctl --quiet is-active replica; }

# Starts a group without data directories on the first nodes, as services that end with corosync.
replicas_start()	# COUNT
{
	local i
	rm -f "$work"/n?/replica
	for i in $(seq "$1"); do
		in_machine "$i" systemd-run --quiet --collect --unit replica \
		    -p PartOf=corosync.service -p "StandardOutput=file:$work/n$i/replica" \
		    "$(program test/replica/worker)" -q -E -c "$1" || return
	done
	for i in $(seq "$1"); do
		comes replica_is_ready "$i" || return
	done
}

force_replica_majority()
{
	cluster_provide three none && replicas_start 3 && in_machine 2 systemctl stop replica &&
		comes replica_is_ready 1 &&
		override_wholly replica-majority "lose its majority" stop n3 && sleep 5 &&
		comes replica_waits 1
}

force_replica_state()
{
	cluster_provide three none && replicas_start 1 &&
		override replica-state "replica.*state" stop n1 && comes replica_has_ended 1
}

# --- sbd ---

# With exactly two -Z, sbd only says that it would reset the machine.
was_reset() { log_matches "$1" "Would have fenced"; }
is_guarded() { on_nodes systemctl --quiet is-active sbd && ! was_reset 1; }

force_sbd_two_node()
{
	cluster_provide three guarded && is_guarded &&
		override_wholly sbd-two-node "With two_node, sbd" remove --two-node n3 &&
		machine_off 2 && comes slowly was_reset 1
}
