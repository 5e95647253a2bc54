# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases that hold for each release with the bypass, which are those from 331babee on.
#
# ok() calls functions, which shellcheck does not see.
# shellcheck shell=bash source-path=SCRIPTDIR disable=SC2317
. "$(dirname "$0")/upgrade_cases.bash"

# --- the ring -------------------------------------------------------------------------------------

# Node 3 has the other version.  Nobody may see a change or miss a message during the command.
undisturbed()		# VERSION COMMAND
{
	local totem_extra=$long_silence load=(--members 3 --sizes 64-8192 "${bypass_load[@]}")
	cluster_new 3
	nodes_start "$1" "$1" "$(other "$1")"
	ok_soon "their clients meet" all_members_are 3
	load_since=$(now)
	"$2"
	load_check "two $1 nodes"
	node_stop KILL 1 2 3
}

ring_says() { says "$2" "$1" new corosync-cmapctl -m stats stats.srp.; }	# I PATTERN
is_bypassed() { flows && until_true 5 ring_says 1 "bypass_node .* = $1\$"; }

bypass_check()
{
	ok "a member is bypassed by two of the other version" while_frozen 3 is_bypassed 3
	ok "another one by an old and a new member" while_frozen 2 is_bypassed 2
}

# Only node 3 knows that this group forbids the bypass.
proxmox_check()
{
	spawn "$work/pmxcfs" 1 new test/cluster/cpgload --group pve_dcdb_v1 --nul --listen
	ok_soon "the group of Proxmox gets a member on an old node" grep -q ready "$work/pmxcfs"
	ok "the new node is not bypassed" while_frozen 3 stalls
	ok "nor is an old one" while_frozen 2 stalls
}

case_bypass()
{
	note "the bypass"
	undisturbed old bypass_check
	undisturbed new bypass_check
	undisturbed old proxmox_check
}

bridge_is() { path_has 1 "$1" 0 bridge "$2" && path_has "$1" 1 0 bridge "$2"; }	# END BRIDGE

bridge_check()
{
	local end
	for end in 2 3; do
		one_way 1 "$end"
		one_way "$end" 1
		ok_soon "the third node connects nodes 1 and $end" bridge_is "$end" $((5 - end))
		ok "SAFE messages pass" own_message_returns "$end"
		heal
		ok_soon "the direct path is used again" bridge_is "$end" 0
	done
}

case_bridge()
{
	note "bridges"
	undisturbed old bridge_check
	undisturbed new bridge_check
}

# The versions alternate, so that each has the lowest id once while the ring is large.
case_large()
{
	local i totem_extra=$long_silence load=(--rate 2) versions=(new old)
	note "a large ring"
	for i in {5..18}; do
		node_new "$i"
	done
	cluster_new 18
	for i in {1..18}; do
		node_start "$i" "${versions[i % 2]}" new
	done
	ok_soon "18 nodes form a ring" all_members_are 18
	node_stop KILL 1
	ok_soon "they go on after a crash" all_members_are 17 {2..18}
	node_stop TERM 2
	ok_soon "and after a stop" all_members_are 16 {3..18}
	ok_soon "both versions count the votes" votes_are Yes 16 18 3 4
	node_stop KILL {3..18}
}

# --- replicas -------------------------------------------------------------------------------------

stored_start() { replica_start "$1" "$2" "$2" -d "$work/store$1" -m 1 -g "${@:3}"; }

# Kills all replicas, and starts these versions on their directories.
stored_restart()	# "VERSION VERSION VERSION" [OPTION...]
{
	local i=0 version
	workers_end "${!worker_pid[@]}"
	for version in $1; do
		stored_start $((++i)) "$version" "${@:2}"
	done
}

states_are() { [ "$(progress 1 4) $(progress 2 4) $(progress 3 4)" = "$1 $1 $1" ]; }
replicatool() { run 1 "$1" corosync-replicatool "$2" test "${@:3}"; }	# VERSION COMMAND...
all_ready() { until_true 10 replicatool "$1" wait --all; }

# Sets `state` to the hash of replicas without load.  A backup waits for all earlier commands.
state_save()		# VERSION
{
	local w
	all_ready "$1" && replicatool "$1" backup "$work/backup.$1" --force || return 1
	for w in 1 2 3; do
		: > "$work/w$w"
		until_true 5 progress_above "$w" 3 0 || return 1
	done
	state=$(progress 1 4)
	states_are "$state"
}

directories_check()	# WRITER READER
{
	local state
	rm -rf "$work"/store? "$work/history"
	stored_restart "$1 $1 $1"
	need "$1 replicas write their directories" workers_work 1 2 3
	workers_end 3
	rm -r "$work/store3"
	stored_start 3 "$1"
	need "one of them begins with a snapshot" workers_work 1 2 3
	stored_restart "$2 $2 $2"
	need "$2 replicas go on from there after a crash of all" workers_work 1 2 3
	ok "none has found damage" test -z "$(find "$work"/store? -name replica.damaged)"
	stored_restart "$1 $2 $1"
	need "both versions go on together" workers_work 1 2 3
	workers_end 1 2 3
	ok "nothing acknowledged was lost" history_holds

	stored_restart "$1 $1 $1" -w 0
	ok_soon "the $1 tool saves a backup" state_save "$1"
	ok "the replicas close" workers_close 1 2 3
	stored_restart "$2 $2 $2" -w 0
	ok_soon "$2 replicas open the same state" states_are "$state"
	workers_end 1 2 3
	rm -r "$work"/store?
	stored_restart "$2 $2 $2" -w 0
	ok_said "the $1 tool sees them begin without their directories" all_ready "$1"
	ok "they lack the state" test "$(progress 1 4)" != "$state"
	ok_said "the $2 tool restores the backup" replicatool "$2" restore "$work/backup.$1" --force
	ok_soon "all have its state" states_are "$state"
	workers_end 1 2 3
	worker_pid=()
}

case_directories()
{
	local judge
	note "directories and backups of replicas"
	judge=$(program_of new test/replica/judge)
	cluster_new 3
	nodes_start old new new
	directories_check old new
	directories_check new old
	node_stop KILL 1 2 3
}
