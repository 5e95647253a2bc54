#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Backups of a replica that writes and compacts all the time, while their tools stand still.  Run it
# in the build tree.
#
# Environment: BACKUP_MIB (16), the size of the state
# shellcheck disable=SC2317
# shellcheck source=test/support/daemon.sh
. "$(dirname "$0")/../../../support/daemon.sh"
built test/replica/worker
mib=${BACKUP_MIB:-16}
daemon_start "system {
	client_backlog: $((mib << 20))
}
quorum {
	provider: corosync_votequorum
	expected_votes: 1
}"
test/replica/worker -c 1 -m "$mib" -w 1 -p 20000 -b 20000 -d "$dir/data" > "$dir/worker" 2>&1 &
worker=$!
processes="$processes $worker"
text_wait worker ' progress [1-9]'
failure_shows=$dir/out

# Sets $tool, and stops it in the middle of its file.  A quick one may have ended before.
stalled_start()		# NAME
{
	./corosync-replicatool backup test "$dir/$1" >> "$dir/out" 2>&1 &
	tool=$!
	processes="$processes $tool"
	for _ in $(seq 6000); do
		for file in "$dir/$1".* "$dir/$1"; do
			[ -s "$file" ] && break 2
		done
		sleep 0.01
	done
	kill -STOP "$tool" 2> /dev/null
}

tool_run() { ./corosync-replicatool "$@" >> "$dir/out" 2>&1; }
tool_ends() { kill -CONT "$1" 2> /dev/null; wait "$1"; }
has_no_snapshot() { ! grep -q 'replica snapshot' "/proc/$worker/maps"; }

stalled_start slow
sleep 2.5
ok "a backup outlasts a pause of its tool" tool_ends "$tool"

stalled_start first
first=$tool
ok "a second backup passes one that stands still" tool_run backup test "$dir/second"
ok "and so does a third one" tool_run backup test "$dir/third"
ok "the first one succeeds, although their pieces have filled its backlog" tool_ends "$first"

stalled_start killed
kill -KILL "$tool" 2> /dev/null
ok "a killed tool holds no snapshot" wait_for has_no_snapshot
for name in slow first; do
	ok "the program accepts the backup \"$name\"" tool_run restore test "$dir/$name" --force
done
checks_end
