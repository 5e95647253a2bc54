# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The checks of life.test.  What may happen follows from the faults that the test has injected, and
# never from what the cluster says about them.  After a failed check the life goes on if it can.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

tally_declare checked "the victims are fenced" "the repair is in time" "no needless fence" \
    "a fence is true" "the true cause" "one copy of the resource" "no needless stop" \
    "order and quorum" "the history of commands" "replicas acknowledge" "no crash" \
    "commands end" "the same command repairs" "status is content" "bounded processes" \
    "flat processes" "bounded files" "a removed machine is cleared" "no needless exclusion"
tally_declare excused "a command fails during faults" "both halves of two_node have quorum" \
    "a replica is started after its disk was full" "a fault gets more time to show" \
    "a victim could not write its record" "Pacemaker takes a victim for stopped" \
    "a crashed or lossy node may stay" "a victim was stopped during its fault" \
    "the leave of a stopped daemon is lost"
declare -A reported

ledger() { echo "$*" >> "${QUALIFY_LEDGER:-/dev/null}"; }
ms() { local time; time=$(now); echo "${time%.*}"; }
node_id() { awk -v name="n$1" '$1 == "name:" { found = $2 == name } $1 == "nodeid:" { id = $2 }
	$1 == "}" && found { print id; exit }' "$work/conf"; }

evidence_keep()
{
	local i directory=$work/evidence.$round
	mkdir -p "$directory"
	for i in $(nodes_in up); do
		grep -q -s -x 0 "$cgroup/n$i/cgroup.freeze" || continue
		on "$i" 'set +e; timeout 20 crm_mon -1rf; timeout 20 corosync-quorumtool -s
			timeout 20 corosync-replicatool; timeout 20 corosync-fplay --explain
			systemctl list-jobs; cat /etc/corosync/corosync.conf
			timeout 20 corosync-fplay --time --since -5m --event log' \
		    &> "$directory/n$i"
		on "$i" "timeout 20 corosync-fplay --report=/srv/records.tar.gz" &> /dev/null &&
			mv "$work/share/records.tar.gz" "$directory/n$i.tar.gz"
	done
}

grave()			# TEXT
{
	fail "round $round: $1"
	ledger "grave round $round: $1"
	sed -n "/ round $round:/,\$s/^/# /p" "$work/schedule"
	[ -e "$work/evidence.$round" ] || evidence_keep
}

violation() { grave "$1"; ledger "seconds $SECONDS"; finish; }

# The command prints a line for each violation since the life began.
holds()			# CHECK COMMAND...
{
	local found
	checked "$1"
	found=$("${@:2}")
	[ "$found" != "${reported[$1]-}" ] || return 0
	grave "$1: $(tail -n 1 <<< "$found" | cut -c -200)"
	reported[$1]=$found
}

# --- fences ---------------------------------------------------------------------------------------

# The present fault costs the nodes of one of these sides their lives, for one of these causes.
doom()			# CAUSES SIDE...
{
	last_blow_ms=$(ms)
	doomed_ms[id]=$last_blow_ms causes[id]=$1 sides[id]=$(printf '%s\n' "${@:2}")
	[ "$#" -gt 2 ] && has "two_node: 1" && ! has witness_id && two_sides_allowed=yes
}

# Sets `losers`.
side_is_off()
{
	local i
	while read -r -a losers; do
		for i in "${losers[@]}"; do
			! machine_on "$i" || continue 2
		done
		return 0
	done <<< "${sides[id]}"
	return 1
}

# The command of this round has stopped Pacemaker there.  Until the node has joined again, it runs
# no resource and needs no fence.  The journals and the events have the same clock.
was_stopped()		# I
{
	[[ $step == @(restart|upgrade|remove) ]] &&
		grep "Stopped pacemaker.service" "$work/n$1/daemon.log" |
		awk -F '[][]' -v since="$round_ms" '1000 * $2 >= since + 0 { found = 1 }
			END { exit !found }'
}

# Only the DC learns that a fenced node has joined again.  If both are lost together, the next DC of
# Pacemaker 2.1.5 takes that node for stopped, and fences it only if it had a resource.
may_be_forgotten()	# I
{
	((round_losses > 1)) && [ -n "${was_fenced[$1]-}" ]
}

needs_no_fence() { was_stopped "$1" || may_be_forgotten "$1"; }

# A crashed daemon may be back before Pacemaker has ordered the fence, but not beside sbd.  A lossy
# one stays as long as the others need not wait for it.
may_stay() { [[ ${choices[$1]%% *}:$fencing == @(crash:switch|sick:*) ]]; }		# FAULT

has_stayed()
{
	may_stay "$id" && (($(ms) > last_blow_ms + 60000)) &&
		status_has "$(others_than "${taken[@]}" | cut -d ' ' -f 1)" node "name=n$a" \
		    online=true unclean=false
}

is_decided() { side_is_gone || has_stayed; }

# After a minute, the operator switches off the victims that have needed no fence.
side_is_gone()
{
	local i
	! side_is_off || return 0
	(($(ms) > last_blow_ms + 60000)) || return 1
	for i in ${sides[id]}; do
		! needs_no_fence "$i" || ! is_fenced "$i" || machine_off "$i" power
	done
	side_is_off
}

# Prints the times at which Pacemaker has reported the node as fenced since that fault began.
fences_ms()		# I FAULT
{
	grep -h "Operation .* targeting n$1 .*: OK" "$work"/n?/daemon.log |
		awk -F '[][]' -v since="${doomed_ms[$2]}" \
		    '1000 * $2 >= since + 0 { printf "%.0f\n", 1000 * $2 }'
}

# Prints the time at which a node first had quorum in a ring without that one.
repaired_ms()		# I
{
	find "$work/share/seen" -type f -mmin -10 -exec cat {} + |
		awk -v node="$(node_id "$1")" -v since="${doomed_ms[id]}" '
			$1 != "quorate" || $3 / 1000 < since { next }
			{ for (i = 5; i <= NF; i++) if ($i == node) next }
			first == "" || $3 < first { first = $3 }
			END { if (first != "") printf "%.0f\n", first / 1000 }'
}

# Prints how long the luckiest client has waited for a message with quorum since the last blow.
longest_wait_ms()
{
	local file
	find "$work/share/seen" -type f -mmin -10 | while read -r file; do
		awk -v last="$last_blow_ms" -v now="$(ms)" '
			function wait_until(time) { if (time - last > most) most = time - last }
			$1 == "message" { has_message = 1 }
			$1 == "quorate" && has_message && $3 / 1000 > last {
				wait_until($3 / 1000); last = $3 / 1000 }
			$1 == "quorate" { has_message = 0 }
			END { wait_until(now); printf "%.0f\n", most }' "$file"
	done | sort -n | head -n 1
}

# docs/failure-detection.md allows 1.5 times the silence and a second, and then the wait for the
# arbiter.  The long silence covers patience.  The client asks on a busy machine, so it gets 2 s.
repair_limit_ms()
{
	local silence_ms=$(((3000 + 650 * (size - 1)) * 3 / 2)) arbiter_ms=0
	! grep -q witness_id "$work/conf" || arbiter_ms=$((3000 + 2 * silence_ms + 2000))
	! grep -q "model: net" "$work/conf" || arbiter_ms=30000
	echo $((silence_ms * 3 / 2 + 1000 + arbiter_ms + 2000))
}

was_off_first()		# I
{
	local off_ms
	off_ms=$(awk -v name="n$1" '$2 == name && $3 == "off" { at = $1 } END { print at }' \
	    "$work/events")
	fences_ms "$1" "$id" | awk -v off="$off_ms" '$1 < off + 0 { exit 1 }'
}

# Beside a node that may stay, the bound is for each wait and not for its exclusion.
repair_check()		# I
{
	local repaired took
	checked "the repair is in time"
	if may_stay "$id"; then
		took=$(longest_wait_ms)
		repaired=$((last_blow_ms + took))
	else
		repaired=$(repaired_ms "$1")
		took=$((${repaired:-0} - doomed_ms[id]))
	fi
	((${repaired:-1 << 60} <= last_blow_ms + $(repair_limit_ms))) ||
		grave "the others go on without waiting for n$1 in time"
	ledger "repair $kind $took"
}

# The fault is still in effect, and so are others.
fence_await()
{
	local i losers
	checked "the victims are fenced"
	await "the victim of fault $id is switched off" or_wait is_decided
	if ! side_is_off; then
		victims[a]=$id
		repair_check "$a"
		return
	fi
	for i in "${losers[@]}"; do
		state[i]=off
		victims[i]=$id
	done
	for i in "${losers[@]}"; do
		await "Pacemaker knows that n$i is off" or_wait is_fenced "$i"
		checked "a fence is true"
		was_off_first "$i" || grave "n$i is off before Pacemaker takes it for off"
		repair_check "$i"
	done
	await "the resource runs without the victims" or_wait place_runs
}

fences_check()
{
	local time name why i blow
	checked "no needless fence"
	while read -r time name _ why; do
		i=${name#n}
		[[ $why != @(power|reboot) ]] || continue
		blow=${victims[i]-}
		[ -n "$blow" ] && ((${time%.*} >= doomed_ms[blow])) && continue
		grave "$name was switched off by $why without need"
	done < <(awk -v since="$round_ms" '$3 == "off" && $1 >= since' "$work/events")
}

round_log()		# FILE...
{
	awk -F '[][]' -v since="$round_ms" '1000 * $2 >= since + 0' "$@"
}

# Pacemaker may not fence a node that is back at once, so a round of harmless faults must not
# exclude one either.
exclusions_check()
{
	local name
	((${last_blow_ms:-0} < round_ms)) || return 0
	checked "no needless exclusion"
	for name in $(round_log "$work"/n?/daemon.log |
		grep -a -o -P 'Node \d+ \(\Kn\d(?=\) is gone)' | sort -u); do
		if round_log "$work/$name/daemon.log" | grep -a -q "Stopping corosync.service"; then
			excused "the leave of a stopped daemon is lost"
		else
			grave "$name was excluded without need"
		fi
	done
}

is_excused()		# I FAULT
{
	[ -z "$(fences_ms "$@")" ] || return 1
	if needs_no_fence "$1"; then
		excused "Pacemaker takes a victim for stopped"
	else
		may_stay "$2" && excused "a crashed or lossy node may stay"
	fi
}

# The command has stopped the daemon before its exclusion, and the text must still name the network.
is_stop_in_cut()	# I FAULT
{
	[[ ${causes[$2]} == *@(partition|one-way)* ]] && was_stopped "$1" &&
		grep -q "leave did not reach.*n$1 was fenced" "$work/explained.$round"
}

causes_check()
{
	local i blow cause
	[ ${#victims[@]} -gt 0 ] || return 0
	checked "the true cause"
	on "$at" corosync-fplay --cluster --explain --json --since "@$round_date" \
	    &> "$work/explained.$round"
	for i in "${!victims[@]}"; do
		blow=${victims[i]}
		! is_excused "$i" "$blow" || continue
		was_fenced[i]=yes
		cause=$(grep -F "n$i was fenced" "$work/explained.$round" |
			cut -d '"' -f 4 | xargs)
		ledger "fence ${choices[blow]%% *} ${cause:-nothing}"
		if [[ $cause == @(silence|undecided) && $i == "$unwritable" ]]; then
			excused "a victim could not write its record"
			continue
		fi
		if [ "$cause" = stop ] && is_stop_in_cut "$i" "$blow"; then
			excused "a victim was stopped during its fault"
			continue
		fi
		[[ $cause =~ ^(${causes[blow]})$ ]] ||
			grave "the fence of n$i has the cause ${causes[blow]}, and not '$cause'"
	done
}

# --- programs -------------------------------------------------------------------------------------

crashes_print()
{
	grep -h -E 'Traceback|code=dumped|status=(4|6|7|11)/[A-Z]|was ended by signal' \
	    "$work"/n?/daemon.log "$work/commands"
	grep -H 'worker.service: Failed' "$work"/n?/daemon.log | grep -v -F -f "$work/starved"
}

# Each replica has had three commands acknowledged since the mark.
replicas_acknowledge()
{
	local i
	for i in $(nodes_in up); do
		awk '$2 == "progress" { if (!n++ || $5 < first) first = $5; last = $5 }
			END { exit last < first + 3 }' "$work/share/n$i.progress" || return 1
	done
}

clients_check()
{
	local i verdict since=0
	for i in $(nodes_in up); do
		grep -a -v ' progress ' "$work/share/n$i.progress" >> "$work/n$i/worker.log"
		: > "$work/share/n$i.progress"
	done
	checked "replicas acknowledge"
	await "each replica gets acknowledgements" or_wait replicas_acknowledge
	if [ -n "$two_sides_allowed" ]; then
		excused "both halves of two_node have quorum"
		since=$(ms)
	fi
	checked "order and quorum"
	echo "$since" >&"${checker[1]}"
	read -r -t 600 verdict <&"${checker[0]}"
	[[ ${verdict-} == ok* ]] || violation "${verdict:-the checker answers}"
	checked "the history of commands"
	"$judge" < "$work/share/history" > "$work/judged" || violation "$(cut -c 3- "$work/judged")"
	note "round $round, $SECONDS s: ${verdict#ok }; $(cut -c 3- "$work/judged")"
}

# --- memory, descriptors and files ----------------------------------------------------------------

# Prints the directories of the node that have more than so many files or KiB.
# shellcheck disable=SC2016 # The machine expands these.
files_excess()		# I
{
	on "$1" 'while read -r directory count_max kib_max; do
		count=$(find "$directory" | wc -l) kib=$(du -s -k "$directory" | cut -f 1)
		echo "$directory $count $kib" >&2
		((count <= count_max && kib <= kib_max)) ||
			echo "$directory: $count files, $kib KiB"
	done <<- END
		/etc/corosync 40 1024
		/run/corosync 40 65536
		/var/lib/corosync 60 65536
		/var/lib/worker 20 131072
	END' 2>> "$work/n$1/files"
}

usages_note()
{
	local i name pid excess
	checked "bounded files"
	for i in $(nodes_in up); do
		for name in corosync witness worker; do
			for pid in $(processes_of "$i" "$name"); do
				usage_note "$name-n$i-$pid" "$pid" 2> /dev/null &
				echo $!
			done
		done > "$work/measuring"
		# shellcheck disable=SC2046 # These are numbers.
		wait $(cat "$work/measuring")
		excess=$(files_excess "$i")
		[ -z "$excess" ] || grave "n$i has too much in $excess"
	done
}

# Buffers fill in the first minutes, so only a process with a long life must be flat.  A link, a
# witness or a quorum device adds some descriptors, and its client some shared memory.
usages_check()
{
	local file name seconds
	for file in "$work"/usage-*; do
		name=${file##*/usage-}
		seconds=$(awk 'NR == 1 { first = $1 } END { print $1 - first }' "$file")
		checked "bounded processes"
		awk '$2 > 262144 || $3 > 100 { exit 1 }' "$file" ||
			grave "$name stays below 256 MiB and 100 descriptors"
		((seconds >= 2400)) || continue
		checked "flat processes"
		ledger "process ${name%%-*} $seconds $(growth "$name" 2) $(growth "$name" 3)"
		(($(growth "$name" 2) <= 8192)) || grave "$name grows by at most 8 MiB"
		(($(growth "$name" 3) <= 8)) || grave "$name gains at most 8 descriptors"
	done
}
