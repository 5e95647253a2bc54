# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The schedule and the measurements that chaos.test and test/qualify share.  The caller defines
# `patience` in seconds, the array `shown` and violation().
# shellcheck shell=bash disable=SC2154

say() { echo "$(now) $*" >> "$work/schedule"; }

# Waits for a condition.  It asks less often than until_true(), to keep the load light.
await()			# TEXT COMMAND...
{
	local end=$((SECONDS + patience))
	until "${@:2}"; do
		((SECONDS < end)) || violation "$1"
		sleep 0.15
	done
}

# No draw depends on what the cluster does, and none is made in a subshell.
wait_drawn()		# MOST_MS
{
	local ms=$((RANDOM % $1))
	((RANDOM % 4)) || ms=$((ms / 50))
	sleep "${ms}e-3"
}

shows_late()		# KIND
{
	[ -z "${shown[$1]-}" ] || return 1
	excused "a fault gets more time to show"
	try_for 3 "$1_shows"
}

# Shared memory counts with its whole size, because a ring buffer is touched only gradually.
usage_note()		# NAME PID
{
	local maps=$work/maps-$1.first
	[ ! -e "$maps" ] || maps=$work/maps-$1.last
	cat "/proc/$2/smaps" > "$maps"
	awk -v at=$SECONDS -v count="$(descriptors "$2")" '
		$1 == "Size:" { size = $2 }
		$1 == "Anonymous:" { sum += $2 }
		$1 == "VmFlags:" && / ms / { sum += size }
		END { print at, sum, count }' "$maps" >> "$work/usage-$1"
}

# Prints by how much the least of the last values exceeds the greatest of the first third.
growth()		# NAME COLUMN
{
	awk -v column="$2" '{ value[NR] = $column } END {
		for (i = 0; i < NR / 3; i++) {
			if (i == 0 || value[1 + i] > early) early = value[1 + i]
			if (i == 0 || i < 10 && value[NR - i] < late) late = value[NR - i]
		}
		if (NR > 1) print late - early }' "$work/usage-$1"
}
