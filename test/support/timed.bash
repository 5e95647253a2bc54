# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Times the steps that come before the tests, for test/summary.
# shellcheck shell=bash

# Runs the command, and appends its times to the file TIMED_STEPS.
timed()			# NAME COMMAND...
{
	local TIMEFORMAT='%0R %0U %0S' start=$EPOCHSECONDS status
	{ time "${@:2}" 2>&3 3>&-; } 3>&2 2> "$TIMED_STEPS.last"
	status=$?
	awk -v name="$1" -v start="$start" '
		{ printf "%s:times: prepares %d %d %d\n", name, start, start + $1, $2 + $3 }
		' "$TIMED_STEPS.last" >> "$TIMED_STEPS"
	return $status
}
