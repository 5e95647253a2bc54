# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Supervised programs on node 1 of a pair, which has quorum only together with node 2.  Each program
# has a name, and writes to the file of that name in $work.
# shellcheck shell=bash disable=SC2034,SC2154
declare -A supervisor
restart=2 restart_cmap=18 quorum_quit=9 quorum_restart=10 quorum_restart_cmap=26

pair_prepare()
{
	cluster_begin 2
	ulimit -c 0
	sammoment=$(program test/cluster/sam/sammoment) || exit 1
	cmapctl=$(program corosync-cmapctl) || exit 1
	quorumtool=$(program corosync-quorumtool) || exit 1
	conf_extra=$'quorum {\n\tprovider: corosync_votequorum\n}'
}

pair_begin()
{
	pair_prepare
	daemon_start 1
	daemon_start 2
	ok "the pair has quorum" until_true 20 quorum_is Yes || finish
}

tool() { (client_exec 1 timeout 60 "$@" 2> /dev/null); }
quorum_is() { tool "$quorumtool" -s | grep -q "^Quorate: *$1"; }
daemon_stop() { kill "${daemon[$1]}" && until_true 5 process_gone "${daemon[$1]}"; }
daemon_kill() { fault_signal KILL "$1" > /dev/null; }

program_start()		# NAME COMMAND...
{
	: > "$work/$1"
	client_exec 1 "${@:2}" >> "$work/$1" 2>&1 &
	supervisor[$1]=$!
	pids+=($!)
}

count() { grep -c "^$2" "$work/$1"; }				# NAME WORD
has() { grep -q "^$2" "$work/$1"; }				# NAME WORD
last_pid() { awk -v word="$2" '$1 == word { pid = $2 } END { print pid }' "$work/$1"; }
has_ended() { process_gone "${supervisor[$1]}"; }
lives() { ! process_gone "$1"; }

ends_with()		# NAME STATUS-PATTERN
{
	until_true 5 has_ended "$1" || return 1
	wait "${supervisor[$1]}"
	# shellcheck disable=SC2053  # This is a pattern.
	[[ $? == $2 ]]
}

key_is()		# NAME KEY VALUE
{
	local key=resources.process.${supervisor[$1]}.$2
	[ "$(tool "$cmapctl" -g "$key" | sed 's/.* = //')" = "$3" ]
}
waits() { key_is "$1" state "waiting for quorum"; }
