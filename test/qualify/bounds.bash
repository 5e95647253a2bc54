# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# What docs/failure-detection.md and section 1 of exec/totem/PROTOCOL.md promise for one round of
# life.test.  All follows from corosync.conf, the command and the injected faults, and nothing from
# what a daemon reports.  $work/conf is the file from the start of the round.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

crash_bound_ms=1000
# The client polls for quorum, and shares the processors with all machines.
client_delay_ms=500
# Each client sends four messages a second, and only some are large enough for a size limit.
large_message_ms=2000

conf_value()		# KEY DEFAULT
{
	awk -v key="$1:" -v value="$2" '$1 == key { value = $2 } END { print value }' "$work/conf"
}

round_has_device() { [ "$step" = device ] || grep -q "model: net" "$work/conf"; }
round_has_witness() { [ "$step" = witness ] || grep -q witness_id "$work/conf"; }

# Prints the size of the smallest ring that may be quorate with one of these files.  An arbiter
# must not choose less than half of the nodes, because the schedule keeps a larger side running.
quorum_size()		# FILE...
{
	local file
	for file; do
		awk '$1 == "nodeid:" { nodes++ }
			/two_node: 1|model: net|witness_id/ { has_arbiter = 1 }
			END { print int((nodes + 2 - has_arbiter) / 2) }' "$file"
	done | sort -n | head -n 1
}

# --- timeouts -------------------------------------------------------------------------------------

token_timeout_ms() { echo $((($1 + 650 * ($2 - 2)) * 3 / 2)); }		# TOKEN NODES

# The command may change the failure timeout at any moment of the round, so this sets a range.
timeouts_set()		# [ARGUMENT...]
{
	local token nodes=$size before after
	token=$(conf_value token 3000)
	before=$(token_timeout_ms "$token" "$nodes")
	case $* in
	*" totem.token="*) token=${2#*=} ;;
	"add "*) nodes=$((size + 1)) ;;
	"remove "*) nodes=$((size - 1)) ;;
	esac
	after=$(token_timeout_ms "${token:-3000}" "$nodes")
	extended_timeout_ms=$((before > after ? before : after))
	timeout_min_ms=$(conf_value silence_timeout $((before < after ? before : after)))
	timeout_max_ms=$(conf_value silence_timeout "$extended_timeout_ms")
}

# Patience cannot end while a member is silent, so the first fatal fault decides for the round.
round_timeout_ms()
{
	local fault
	for fault in "${!doomed_ms[@]}"; do
		((doomed_ms[fault] < patient_until_ms)) || continue
		echo "$extended_timeout_ms"
		return
	done
	echo "$timeout_max_ms"
}

# A majority never waits for a witness.
arbiter_wait_ms()	# TIMEOUT
{
	if round_has_device; then
		conf_value sync_timeout 30000
	elif round_has_witness && ((2 * round_losses >= size)); then
		echo $(($(conf_value witness_timeout 3000) + 2 * $1 + 2000))
	else
		echo 0
	fi
}

# Call this when all faults of the round have ended.
bounds_set()
{
	local timeout_ms
	timeout_ms=$(round_timeout_ms)
	stall_bound_ms=$((timeout_ms * 3 / 2 + 1000))
	arbiter_bound_ms=$(arbiter_wait_ms "$timeout_ms")
	stalls=$(stalls_print | sort -n)
}

# --- deadlines ------------------------------------------------------------------------------------

kind_is() { [[ ${choices[$1]%% *} =~ ^($2)$ ]]; }			# FAULT PATTERN
was_active() { ((begun_ms[$1] <= $3 && ended_ms[$1] >= $2)); }		# FAULT FROM UNTIL

# The short bound needs the announcement of the crash to arrive, and the survivors to be healthy.
is_clean_crash()	# FAULT
{
	local other until=$((injected_ms[$1] + crash_bound_ms))
	kind_is "$1" crash || return 1
	for other in "${!choices[@]}"; do
		kind_is "$other" 'loss|sick|link|limit|mtu|bridge|(large|multicast)_lasting' ||
			continue
		! was_active "$other" "${begun_ms[$1]}" "$until" || return 1
	done
}

# A member that misses frames stays for up to 4 s even with a short failure timeout, and half as
# long again if its own frames are lost.
wait_bound_ms()		# FAULT
{
	local dice=${choices[$1]##* } fixed_ms=0
	! kind_is "$1" '(large|multicast)_lasting' || fixed_ms=$((dice % 3 == 0 ? 4000 : 6000))
	echo $((fixed_ms + 1000 > stall_bound_ms ? fixed_ms + 1000 : stall_bound_ms))
}

stall_end_ms()		# FAULT
{
	if is_clean_crash "$1"; then
		echo $((injected_ms[$1] + crash_bound_ms))
	elif kind_is "$1" '.*_needed'; then
		echo "${ended_ms[$1]}"
	elif kind_is "$1" large_lasting; then
		echo $((injected_ms[$1] + large_message_ms + $(wait_bound_ms "$1")))
	else
		echo $((injected_ms[$1] + $(wait_bound_ms "$1")))
	fi
}

# Prints FROM UNTIL for each time in which a fault may stall the ring.  A victim that is a member
# when it is fenced stalls the ring once more.
stalls_print()
{
	local fault i
	for fault in "${!injected_ms[@]}"; do
		echo "${doomed_ms[fault]-${injected_ms[fault]}} $(stall_end_ms "$fault")"
	done
	for i in "${!victims[@]}"; do
		may_stay "${victims[i]}" || continue
		awk -v name="n$i" -v since="$round_ms" -v bound="$stall_bound_ms" '
			$2 == name && $3 == "off" && $1 >= since + 0 {
				printf "%.0f %.0f\n", $1, $1 + bound }' "$work/events"
	done
}

# Prints by when the clients must see the end of a stall that alone would be over at UNTIL.  The
# bound starts again with each node that fails meanwhile, and the wait for the arbiter follows.
deadline_ms()		# UNTIL
{
	local end=$1 from until
	while read -r from until; do
		((from <= end + arbiter_bound_ms)) || break
		((until <= end)) || end=$until
	done <<< "$stalls"
	echo $((end + arbiter_bound_ms + client_delay_ms))
}
