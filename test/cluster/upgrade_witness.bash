# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases that hold for each release with the witness, which are those from 875ddae3 on.
#
# ok() calls functions, which shellcheck does not see.
# shellcheck shell=bash source-path=SCRIPTDIR disable=SC2317
. "$(dirname "$0")/upgrade_bypass.bash"

# --- a witness ------------------------------------------------------------------------------------

ok_in_time() { ok_said "$1" until_true 40 "${@:2}"; }
witness_has() { key_is "$1" new "runtime.votequorum.witness.$2" "$3"; }	# I KEY VALUE
both_have() { witness_has 1 "$@" && witness_has 2 "$@"; }
pair_is_whole() { told_last 1 2 1 2 && both_have heirs "1 2" && both_have able "1 2"; }
stays_without_quorum() { ! try_for 17 told_last 1 1 "$1" && told_last 0 1 "$1"; }

# A busy disk must not end the wait for the witness.
pair_configure()	# ID
{
	cluster_new 2 "witness: $work/witness" "witness_id: $1" "witness_timeout: 20000"
}

# Skips the case and returns 1 if the file system cannot hold a witness.
pair_new()		# VERSION_OF_TOOL
{
	rm -f "$work/witness"
	if ! run 1 "$1" corosync-witness create "$work/witness" 1,2; then
		said O_DIRECT || bail "The witness cannot be made: $(cat "$work/said")"
		skip "a witness" "The file system has no direct input and output."
		return 1
	fi
	pair_configure "$(cat "$work/said")"
}

# The node goes on alone with the vote of the witness, and the other one returns in this version.
survivor_check()	# SURVIVOR VERSION
{
	local t0 lost=$((3 - $1))
	t0=$(now)
	node_stop KILL "$lost"
	ok_in_time "node $1 has quorum alone" told_last 1 1 "$1"
	watched_start "$lost" "$2"
	ok_in_time "node $lost returns as $2 node, and both are heirs" pair_is_whole || finish
	ok "node $1 never lost quorum" quorum_kept "$t0" "$1"
}

one_side_wins() { told_last 1 1 "$1" && told_last 0 1 "$2"; }	# WINNER LOSER
either_side_wins() { one_side_wins 1 2 || one_side_wins 2 1; }

# Node 2 misses the last state.  Its successor can learn that only from the released blocks, and the
# successor of node 1 must accept them together with its released state file.
heir_check()		# WRITER READER
{
	node_stop KILL 2
	ok_in_time "the $1 node 1 has quorum alone" told_last 1 1 1
	ok_in_time "it is the only heir" witness_has 1 heirs 1
	node_stop KILL 1
	watched_start 2 "$2"
	ok_in_time "the $2 node 2 reads that from the witness" witness_has 2 heirs 1
	ok "it gets no quorum alone" stays_without_quorum 2
	node_stop KILL 2
	watched_start 1 "$2"
	ok_in_time "the $2 node 1 gets quorum alone" told_last 1 1 1
	watched_start 2 "$2"
	ok_in_time "both are heirs again" pair_is_whole || finish
}

case_witness()
{
	note "a witness"
	pair_new old || return 0
	nodes_start old old
	ok_in_time "two old nodes are heirs" pair_is_whole || finish
	survivor_check 1 new
	partition 1 2
	ok_in_time "exactly one of an old and a new node goes on after a split" either_side_wins
	heal
	ok_in_time "both are heirs after the merge" pair_is_whole || finish
	survivor_check 2 old
	heir_check old new
	heir_check new old
	ok_said "the new tool reads the blocks" says . 1 new corosync-witness show "$work/witness"
	node_stop KILL 1 2
}

# --- patience -------------------------------------------------------------------------------------

patience_ask() { run "$1" "${client_version[$1]}" corosync-cfgtool --patience "$2"; }	# I SECONDS
is_granted() { patience_ask "$@" && said '^Patience: a node may be silent for 12975 ms'; }

all_say_of_patience()	# PATTERN
{
	local i
	for i in 1 2 3; do
		says " = $1\$" "$i" new corosync-cmapctl -g runtime.patience.until || return
	done
}

pause_ends() { freeze "$1" && sleep 2 && thaw "$1" && own_message_returns "$1"; }
nobody_left() { ! grep -E ' nodes .* -[0-9]' "$work"/n[123]/events; }

# Node 3 has the other version.  The pauses are twice as long as the usual silence.
patience_check()	# VERSION
{
	local i totem_extra=$'\ttoken: 8000\n\tsilence_timeout: 1000\n'
	cluster_new 3
	nodes_start "$1" "$1" "$(other "$1")"
	ok_soon "the $1 node 1 gets patience" is_granted 1 600
	ok_soon "all nodes know its end" all_say_of_patience '[1-9][0-9]*'
	for i in 3 2; do
		ok "node $i pauses, and then sends again" pause_ends "$i"
	done
	ok "nobody was excluded" nobody_left
	ok_soon "node 3 ends patience" patience_ask 3 0
	ok_soon "it has ended on all nodes" all_say_of_patience 0
	node_stop KILL 1 2 3
}

case_patience()
{
	note "patience"
	patience_check old
	patience_check new
}

# --- the longest silences -------------------------------------------------------------------------

silence_is_kept()	# VERSION
{
	run 1 "$1" corosync-cmapctl -m stats stats.silences. && grep -q -x -F "$entry" "$work/said"
}

case_silences()
{
	local entry version totem_extra=$long_silence
	note "the record of the longest silences"
	cluster_new 2
	nodes_start old old
	ok "node 2 pauses, and then sends again" pause_ends 2
	ok_soon "an old node records a pause of another one" \
	    says 'survived node=2 length=[0-9]{4}' 1 old corosync-cmapctl -m stats stats.silences.
	entry=$(grep -E 'survived node=2 length=[0-9]{4}' "$work/said" | head -n 1)
	for version in new old; do
		node_stop TERM 1
		node_start 1 "$version" "$version"
		ok_soon "its $version successor has that entry" silence_is_kept "$version"
	done
	node_stop KILL 1 2
}
