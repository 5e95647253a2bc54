# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs and counts the cells of matrix.test.  Most cells mainly wait, so the test can start further
# copies of itself, each with its own machines.  All copies read the leader's list, and a cell is
# run by the first one that claims its cluster.  Only the leader prints results.
#
# The variables are shared with matrix.test, and a trap calls a function.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317
passed=${MATRIX_PASSED:-/dev/null}
workers=()
declare -A counts claims

is_leader() { [ -z "${MATRIX_LEADER-}" ]; }

jobs_begin()
{
	local i
	shared=${MATRIX_LEADER:-$work}
	is_leader || return 0
	mkdir "$shared"/{claims,results}
	trap jobs_end EXIT
	for ((i = 1; i < ${MATRIX_JOBS:-1}; i++)); do
		MATRIX_LEADER=$shared MATRIX_LOG=$shared/log.$i "$BASH" "$0" \
		    >> "$shared/log.$i" 2>&1 &
		workers+=($!)
	done
}

# Each worker switches its own machines off.
jobs_end()
{
	local status=$? worker
	for worker in "${workers[@]}"; do
		! is_ours "$worker" || kill -TERM "$worker"
	done
	((${#workers[@]} == 0)) || wait "${workers[@]}"
	(exit $status)
	systemd_end
}

claim()			# NAME
{
	if [ -z "${claims[$1]-}" ]; then
		claims[$1]=ours
		mkdir "$shared/claims/$1" 2> /dev/null || claims[$1]=theirs
	fi
	[ "${claims[$1]}" = ours ]
}

result_print()		# RESULT GROUP TEXT
{
	counts[$2: $1]=$((${counts[$2: $1]-0} + 1))
	result_count=$((${result_count-0} + 1))
	case $1 in
	passed) ok "$3" true ;;
	failed) fail "$3" ;;
	esac
}

# A worker's file has the arguments of result_print in its first line, and then the cell's notes.
results_collect()
{
	local file result group text
	for file in "$shared/results"/*; do
		[ -e "$file" ] || continue
		IFS=';' read -r result group text < "$file"
		tail -n +2 "$file"
		rm "$file"
		result_print "$result" "$group" "$text"
	done
}

cell_run()		# CELL GROUP TEXT COMMAND...
{
	local result=passed
	: > "$work/out"
	if grep -qsxF "$1" "$passed"; then
		result="passed earlier"
	elif "${@:4}"; then
		echo "$1" >> "$passed"
	else
		result=failed
		show
		log_show
	fi
	background_end
	if is_leader; then
		result_print "$result" "$2" "$1: $3"
		results_collect
	else
		echo "$result;$2;$1: $3" | cat - "$MATRIX_LOG" > "$work/result"
		: > "$MATRIX_LOG"
		mv "$work/result" "$shared/results/${1//\//.}"
	fi
}

# A worker that has ended early leaves cells without a result, and the reason in its log.
jobs_finish()		# CELL-COUNT
{
	local group
	is_leader || exit 0
	((${#workers[@]} == 0)) || wait "${workers[@]}"
	workers=()
	results_collect
	sed 's/^/# /' "$shared"/log.* 2> /dev/null
	ok "each of the $1 cells has a result" [ "${result_count-0}" -eq "$1" ]
	for group in "${!counts[@]}"; do
		note "$group ${counts[$group]}"
	done | sort
	finish
}
