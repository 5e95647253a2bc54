#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Replicas that end by an exception of C++, or beside others that fill all places.  Run it in the
# build tree.
# shellcheck disable=SC2317
# shellcheck source=test/support/daemon.sh
. "$(dirname "$0")/../support/daemon.sh"
built test/replica/worker
daemon_start "quorum {
	provider: corosync_votequorum
	expected_votes: 1
}"

cxx=${CXX:-c++}
if case_needs "${cxx%% *}" "exceptions in callbacks"; then
	# shellcheck disable=SC2086 # These are words.
	$cxx ${CFLAGS-} -Wall -pthread -I"$top/include" -Iinclude -o "$dir/throw" \
	    "$top/test/daemon/throw.cc" -L.libs -Wl,-rpath-link,.libs -lcorosync_replica ||
		fail "throw.cc does not compile"
	for words in apply 'done' changed close "snapshot $dir/state.data" \
	    "apply $dir/state.data" "restore $dir/state.data"; do
		# shellcheck disable=SC2086 # These are words.
		LD_LIBRARY_PATH=.libs "$dir/throw" $words > "$dir/out" 2>&1 ||
			fail "a replica does not end well after an exception in $words"
	done
fi

worker_start()		# NAME
{
	test/replica/worker -c 1 -w 1 -p 20000 -d "$dir/$1.data" > "$dir/$1" 2>&1 &
	worker=$!
	processes="$processes $worker"
	text_wait "$1" ' progress [1-9]'
}

acknowledged() { awk '$2 == "progress" { last = $5 } END { print last + 0 }' "$dir/$1"; }
has_more() { [ "$(acknowledged "$1")" -gt "$2" ]; }
both_are_ready() { ./corosync-replicatool | grep -q '2 of 2 ready'; }

# Of two voters with one place, the newer one decides a tie.
worker_start old
for turn in 1 2; do
	worker_start new
	wait_for both_are_ready || fail "the second replica does not vote"
	kill "$worker"
	wait "$worker"
	wait_for has_more old $(($(acknowledged old) + 20)) ||
		fail "the first replica stops working when the second one closes in turn $turn"
done
checks_end
