# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Draws the faults of one round of life.test, and overlaps them with its command.  These arrays
# describe the faults of the round to the checks, by their numbers:
#	choices			the kind, the two nodes and the dice
#	begun_ms, ended_ms	times before the fault began and after it ended
#	injected_ms		for a fault that may stall the ring, when it was fully in effect
# A fault that stops other nodes notes the times in stopped_ms and returned_ms, by their numbers.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

faults_forget()
{
	choices=() begun_ms=() injected_ms=() ended_ms=() doomed_ms=() causes=() sides=()
	stopped_ms=() returned_ms=() has_survivor=''
	victims=() starved=() two_sides_allowed='' unwritable='' round_losses=0
}

is_fatal() { [[ " ${fatal_kinds[*]} " == *" $1 "* ]]; }

# Takes the first fault of the deck that fits.  Those that do not fit stay on top for later rounds.
# shellcheck disable=SC2046,SC2206 # These are numbers and words.
fault_draw()
{
	local i kinds
	kinds=(${QUALIFY_KINDS:-${harmless_kinds[@]} ${fatal_kinds[@]}})
	while [ ${#kinds[@]} -gt 0 ]; do
		i=$((RANDOM % ${#kinds[@]}))
		[[ " ${deck[*]} " == *" ${kinds[i]} "* ]] || deck+=("${kinds[i]}")
		kinds=("${kinds[@]:0:i}" "${kinds[@]:i+1}")
	done
	for i in "${!deck[@]}"; do
		kind=${deck[i]} dice=$RANDOM
		draw "${members[@]}"
		a=$drawn
		draw $(printf '%s\n' "${members[@]}" | grep -v -x "$a")
		b=$drawn
		! was_used "$kind" || continue
		"${kind}_fits" || continue
		deck=("${deck[@]:0:i}" "${deck[@]:i+1}")
		kinds_used+=("$kind")
		return 0
	done
	return 1
}

fault_begin()
{
	local kind a b dice
	fault_draw || return 0
	choices[++id]="$kind $a $b $dice"
	active+=("$id")
	say "begin $id ${choices[id]}"
	mark_set 2> /dev/null
	begun_ms[id]=$(ms)
	! declare -F "${kind}_doom" > /dev/null || "${kind}_doom"
	"${kind}_begin"
	! is_fatal "$kind" || injected_ms[id]=${injected_ms[id]-$(ms)}
}

fault_end()
{
	local place=$((RANDOM % ${#active[@]})) id kind a b dice effect=without
	id=${active[place]}
	active=("${active[@]:0:place}" "${active[@]:place+1}")
	read -r kind a b dice <<< "${choices[id]}"
	if is_fatal "$kind"; then
		fence_await
		effect=with
	elif "${kind}_shows" || shows_late "$kind"; then
		effect=with
	fi
	ledger "fault $kind $effect"
	say "end $id $kind"
	"${kind}_end"
	ended_ms[id]=${ended_ms[id]-$(ms)}
}

command_run()		# ARGUMENT...
{
	local from
	from=$(ms)
	setup "$@" || echo "$from $(ms)" > "$work/failed"
	say "the command has ended"
}

# Nobody types on a machine that has failed, or on the one that is to be removed.
command_begin()		# ARGUMENT...
{
	local i
	for i in "${members[@]}"; do
		is_untouched "$at" || [ "$*" = "remove n$i" ] || at=$i
	done
	say "command on n$at"
	: > "$work/out"
	command_run "$@" 2> /dev/null &
}

command_has_reached()	# STEP PID
{
	(($(grep -c '^Step' "$work/out") >= $1)) || process_gone "$2"
}

# The command begins before or between the faults, and the next one meets it at a drawn step.
storm()			# ARGUMENT...
{
	local left=$((2 + RANDOM % 4)) active=() taken=() kinds_used=() command='' command_turn
	command_turn=$((1 + RANDOM % left))
	say "round $((++round)): $size nodes, $spare to spare: $*"
	rm -f "$work/failed"
	timeouts_set "$@"
	while ((left + ${#active[@]} > 0)); do
		if ((left > 0 && RANDOM % 4 >= ${#active[@]} - 1)); then
			if ((left-- == command_turn && $# > 0)); then
				command_begin "$@"
				command=$!
				try_for 60 command_has_reached $((RANDOM % 7)) "$command"
			fi
			fault_begin
		else
			fault_end
		fi
		wait_drawn 3000
	done
	[ -z "$command" ] || wait "$command"
}
