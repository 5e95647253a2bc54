# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Checks and skips for all test scripts.  A script ends with checks_end, and may set:
#
#	failure_shows	files that are printed when a check fails
#	failure_mark	a file that each failure creates, so that those of subshells also count
#
# With LAST_CHECK=TEXT in the environment, the script ends after the `ok` with that text.
# shellcheck shell=sh
test_count=0
test_failed=0
test_failures=
# A client in a network namespace of a test must not find an installed daemon.
export COROSYNC_SOCKET_DIR=

note() { echo "# $*"; }

fail()			# TEXT [FILE...]
{
	test_count=$((test_count + 1))
	test_failed=$((test_failed + 1))
	test_failures="$test_failures# not ok $test_count - $1
"
	printf 'not ok %s - %s\n' "$test_count" "$1"
	[ -z "${failure_mark-}" ] || : > "$failure_mark"
	shift
	# shellcheck disable=SC2086 # This is a list of words.
	[ $# -gt 0 ] || set -- ${failure_shows-}
	[ $# -eq 0 ] || cat "$@" 2> /dev/null | awk '{ print "# > " $0 }'
}

# The text stays an argument, because the command may change any variable.
without_text() { shift; "$@"; }

check_run()		# TEXT COMMAND...
{
	if without_text "$@"; then
		test_count=$((test_count + 1))
		return 0
	fi
	fail "$1"
	shift
	note "failed: $*"
	return 1
}

# Both take TEXT COMMAND...  `check` prints only a failure, and `ok` prints each result.
check() { check_run "$@"; }
ok()
{
	check_run "$@" && printf 'ok %s - %s\n' "$test_count" "$1"
	set -- "$1" $?
	[ -z "${LAST_CHECK-}" ] || [ "$1" != "$LAST_CHECK" ] || checks_end
	return "$2"
}

# Repeats the failures, and exits.
checks_end()
{
	printf '%s' "$test_failures"
	[ "$test_failed" -eq 0 ] && [ ! -e "${failure_mark-}" ] && exit 0
	exit 1
}

# A reason is a fixed sentence without paths or numbers, because continuous integration compares it
# with a list.
skip()			# TEXT REASON [DETAIL]
{
	[ -z "${3-}" ] || note "$3"
	test_count=$((test_count + 1))
	echo "ok $test_count - $1 # SKIP $2"
}

skip_all()		# REASON [DETAIL]
{
	[ -z "${2-}" ] || note "$2"
	echo "1..0 # SKIP $1"
	exit 77
}

# Returns whether the program is installed, and otherwise skips the case.
case_needs()		# PROGRAM TEXT
{
	command -v "$1" > /dev/null && return
	skip "$2" "$1 is not installed."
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

# Copies the installation that the tests share.  Its messages are in installation.cache/output.
installation_copy()	# NEW-DIRECTORY
{
	MAKEFLAGS='' flock "${BUILD:-.}/Makefile" make -s -C "${BUILD:-.}" \
	    installation.cache/output &&
		cp -a --no-preserve=ownership "${BUILD:-.}/installation.cache/root" "$1"
}
