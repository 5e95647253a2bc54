#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Snapshots and digests beside commands, a close and SAM.  Run it in the build tree.
# shellcheck source=test/support/daemon.sh
. "$(dirname "$0")/../../../support/daemon.sh"
built test/replica/pinning
daemon_start "quorum {
	provider: corosync_votequorum
	expected_votes: 1
}"

case_run() { test/replica/pinning "$1" "$dir/$1.data" > "$dir/out" 2>&1; }

case_run plain || fail "a close drops a snapshot that is written"
case_run pinned || fail "commands or the close do not work beside the thread of a snapshot"
case_run digest || fail "commands or the close do not work beside the thread of a digest"
case_run supervised || fail "SAM ends a program in snapshot(), restore() or digest()"
checks_end
