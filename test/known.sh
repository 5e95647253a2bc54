#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# usage: known.sh [LIST]
#
# Runs the known failures, in the build directory.  Each must still fail, and in the listed way.
# test/summary repeats the last line, which has their number.
set -u
export srcdir=${srcdir:-..}
list=${1:-$srcdir/test/KNOWN-FAILURES.md}
# shellcheck disable=SC2016 # The backquotes are those of Markdown.
row_pattern='^\| `([^`]+)` \| `([^`]+)` \| [^|]*[^ |] \|$'
count=0 wrong=0

complain()		# TEXT
{
	echo "not ok - $1"
	wrong=$((wrong + 1))
}

failure_run()		# COMMAND TEXT
{
	local output status=0
	output=$(bash -c "$1" 2>&1 < /dev/null) || status=$?
	if [ "$status" = 0 ]; then
		complain "This passes now, so move it from the list to the regressions: $1"
	elif [ "$status" = 1 ] && [[ $output == *"$2"* ]]; then
		echo "ok - This still fails: $1"
	else
		tail -n 5 <<< "$output"
		complain "This ends with status $status, and should end with 1 and \"$2\": $1"
	fi
}

[ -r "$list" ] || { echo "The list $list cannot be read."; exit 2; }
# The first two rows are the head of the table.
while IFS= read -r row; do
	count=$((count + 1))
	if [[ $row =~ $row_pattern ]]; then
		failure_run "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
	else
		complain "This row needs a command, a text and a sentence: $row"
	fi
done < <(tr -d '\r' < "$list" | sed -n 's/ *$//; /^|/p' | tail -n +3)
seeds=$(dirname "$list")/sim/known/bounds.seeds
if [ -e "$seeds" ]; then
	while read -r seed text; do
		count=$((count + 1))
		failure_run "test/sim/bounds $seed 1" "$text"
	done < <(grep '^[0-9]' "$seeds")
fi
for script in "$(dirname "$list")"/sim/known/*; do
	[ ! -e "$script" ] || grep -q -F "known/${script##*/}" "$list" ||
		complain "The list does not name $script."
done
echo "Known failures: $count"
[ "$wrong" = 0 ]
