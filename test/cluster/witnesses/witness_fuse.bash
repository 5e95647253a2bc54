# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# FUSE for witness.test: storage that is slow, or that hangs so that the child cannot be killed.
#
# The variables are those of lib.bash and witness.test.
# shellcheck shell=bash disable=SC2034,SC2154
[ -w /dev/fuse ] || skip_all "FUSE is not permitted."
mounts_own

delay_set() { echo "$1" > "$work/delay"; }	# SECONDS
stuck_begin() { delay_set inf; }
stuck_end() { delay_set 0; }
is_stuck() { grep -q '^State:.D' "/proc/$1/status"; }

fuse_attach()		# I
{
	delay_set 0
	mkdir "$work/n$1/shared" || return
	python3 "$here/witnesses/witness_fuse.py" "$work/export" "$work/n$1/shared" "$work/delay" &
	pids+=($!)
	disown $!
	mounts+=("$work/n$1/shared")
	until_true 10 mountpoint -q "$work/n$1/shared"
}

stuck_check()		# SIGNAL
{
	local child
	stuck_begin
	ok "$1: node 1 notices that the storage hangs" reports 1 state hangs
	ok "$1: a reload works" reload 1
	child=$(child_of 1)
	down "$1" 1
	ok "$1: the daemon ends" process_gone "${daemon[1]}"
	ok "$1: its child cannot" until_true 5 is_stuck "$child"
	up 1
	ok "$1: a new daemon joins the other node" becomes Yes 2 1 2
	stuck_end
	ok "$1: the old child ends when the storage answers" until_true 5 process_gone "$child"
	rejoin
}

fuse_check()
{
	delay_set 0.3
	split_check "slow storage, and the network splits" 1 2 partition 1 2
	rejoin
	die 1
	goes_on "slow storage, and node 1 dies" 2
	rejoin 1
	witness_write 'witness_timeout: 1000'
	ok "a reload shortens witness_timeout" reload 1
	stuck_check TERM
	stuck_check KILL
}
