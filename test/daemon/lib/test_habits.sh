#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests signal handlers that call the libraries, and programs without standard descriptors.
# habits.c describes the runs.  Run it in the build tree.
#
# Environment:	HABITS_SEED	the first seed, default 1
#		HABITS_RUNS	runs of each combination, default 3
. "$(dirname "$0")/../../support/daemon.sh"
built test/daemon/lib/habits
daemon_start 'quorum {
	provider: corosync_votequorum
}'

habits()		# RUNS [ACTIVITY [HANDLER [TRIGGER]]]
{
	test/daemon/lib/habits "$dir" "${HABITS_SEED:-1}" "$@"
}

ok "a sender whose handler leaves, finalizes and exits always ends" habits 200 cpg-send exit timer
ok "each handler works wherever it interrupts a library" habits "${HABITS_RUNS:-3}"
checks_end
