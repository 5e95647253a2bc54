#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# usage: known.sh [LIST]
#
# Runs the known failures, in the build directory.  Each must still fail, and in the listed way.
# A history of test/sim/bounds must show exactly its lines of sim/known/bounds.violations.
# test/summary repeats the last line, which has their number.
set -u
export srcdir=${srcdir:-..}
list=${1:-$srcdir/test/KNOWN-FAILURES.md}
known=$(dirname "$list")/sim/known
violations=$known/bounds.violations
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

bounds_play()		# "seed N" | "SCRIPT, draw N"
{
	local script=$known/${1%%,*}
	[ -e "$script" ] || script=$srcdir/test/sim/scenarios/bounds/${1%%,*}
	case $1 in
	"seed "*) test/sim/bounds "${1#seed }" 1 ;;
	*) test/sim/bounds --play "$script" --draw "${1##* }" ;;
	esac
}

bounds_run()		# HISTORY
{
	local output listed shown status=0
	output=$(bounds_play "$1" 2>&1 < /dev/null) || status=$?
	listed=$(awk -F : -v history="$1" '$1 == history' "$violations")
	shown=$(sed -n "s/^.*: VIOLATED /$1: /p" <<< "$output" | sed 's/ (.*//')
	if [ "$status" = 0 ]; then
		complain "This passes now, so move it from the list to the regressions: bounds, $1"
	elif [ "$status" != 1 ]; then
		tail -n 5 <<< "$output"
		complain "This ends with status $status, and should end with 1: bounds, $1"
	elif diff <(echo "$listed") <(echo "$shown"); then
		echo "ok - This still fails: bounds, $1"
	else
		complain "The violations (>) differ from the listed ones (<): bounds, $1"
	fi
}

[ -r "$list" ] || { echo "The list $list cannot be read."; exit 2; }
# The table stands before the first section, and its first two rows are its head.
while IFS= read -r row; do
	count=$((count + 1))
	if [[ $row =~ $row_pattern ]]; then
		failure_run "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
	else
		complain "This row needs a command, a text and a sentence: $row"
	fi
done < <(tr -d '\r' < "$list" | sed -n '/^## /q; s/ *$//; /^|/p' | tail -n +3)
if [ -e "$violations" ]; then
	while IFS= read -r history; do
		count=$((count + 1))
		bounds_run "$history"
	done < <(awk -F : '/^[^#]/ && !seen[$1]++ { print $1 }' "$violations")
fi
for script in "$known"/*; do
	[ ! -e "$script" ] || grep -q -F "known/${script##*/}" "$list" ||
		grep -q -s "^${script##*/}, draw " "$violations" ||
		complain "The list does not name $script."
done
echo "Known failures: $count"
[ "$wrong" = 0 ]
