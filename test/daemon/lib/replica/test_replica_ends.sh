#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Replicas that end by an exception of C++, or beside others that fill all places.  Run it in the
# build tree.
# shellcheck disable=SC2317
# shellcheck source=test/support/daemon.sh
. "$(dirname "$0")/../../../support/daemon.sh"
built test/replica/worker
daemon_start "quorum {
	provider: corosync_votequorum
	expected_votes: 1
}"

# On a busy machine, a change of the status can wake the program before its command is committed.
# The case `close` then tests nothing, so it gets further attempts.
throw()			# ARGUMENT...
{
	for _ in 1 2 3; do
		LD_LIBRARY_PATH=.libs "$dir/throw" "$@" > "$dir/out" 2>&1
		status=$?
		[ "$status" = 3 ] || break
	done
	return "$status"
}

cxx=${CXX:-c++}
if case_needs "${cxx%% *}" "exceptions in callbacks"; then
	# shellcheck disable=SC2086 # These are words.
	$cxx ${CFLAGS-} -Wall -pthread -I"$top/include" -Iinclude -o "$dir/throw" \
	    "$top/test/daemon/lib/replica/throw.cc" -L.libs -Wl,-rpath-link,.libs \
	    -lcorosync_replica ||
		fail "throw.cc does not compile"
	for words in apply 'done' changed close "snapshot $dir/state.data" \
	    "apply $dir/state.data" "restore $dir/state.data"; do
		# shellcheck disable=SC2086 # These are words.
		throw $words || fail "a replica does not end well after an exception in $words"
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
are_ready() { ./corosync-replicatool | grep -q "$1 of $1 ready"; }

# With more voters than places, the newest one decides a tie.
worker_start old
for count in 1 2 2 3 3 1; do
	closers=
	for number in $(seq "$count"); do
		worker_start "new$number"
		closers="$closers $worker"
	done
	wait_for are_ready $((count + 1)) || fail "the further replicas do not vote"
	# shellcheck disable=SC2086 # These are numbers.
	kill $closers && wait $closers
	wait_for has_more old $(($(acknowledged old) + 20)) ||
		fail "the first replica stops working when $count others close"
done
checks_end
