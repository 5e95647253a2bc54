# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Reports what a test leaves out.  A reason is a fixed sentence without paths or numbers, because
# continuous integration compares it with a list.
# shellcheck shell=sh
skipped=0

skip_case()		# TEXT REASON
{
	skipped=$((skipped + 1))
	echo "ok $skipped - $1 # SKIP $2"
}

skip_all()		# REASON
{
	echo "1..0 # SKIP $1"
	exit 77
}

# Returns whether the program is installed, and otherwise skips the case.
case_needs()		# PROGRAM TEXT
{
	command -v "$1" > /dev/null && return
	skip_case "$2" "$1 is not installed."
	return 1
}

test_needs()		# PROGRAM...
{
	for needed; do
		command -v "$needed" > /dev/null || skip_all "$needed is not installed."
	done
}

# A test that runs outside the build tree, or before the build, is a hard error and not a skip.
built()			# FILE...
{
	for needed; do
		[ -e "$needed" ] && continue
		echo "$needed is missing.  Run this test in the build tree, after \"make check\"."
		exit 99
	done
}
