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
    "flat processes" "bounded files" "a removed machine is cleared" "no needless exclusion" \
    "a command fails only by a fault"
tally_declare excused "a command fails during faults" "both halves of two_node have quorum" \
    "a replica is started after its disk was full" "a fault gets more time to show" \
    "a victim could not write its record" "Pacemaker takes a victim for stopped" \
    "a victim that runs again may stay" "a victim was stopped during its fault" \
    "the leave of a stopped daemon is lost" "a survivor is stopped during a repair"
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
		grep "Stopped pacemaker.service" "$work/n$1/daemon.log" | has_line_of_round
}

has_line_of_round()
{
	awk -F '[][]' -v since="$round_ms" '1000 * $2 >= since + 0 { n++ } END { exit !n }'
}

# Only the DC knows that a node is expected to run.  If both are lost together, the next DC takes
# that node for stopped, and fences it only if it had a resource.
may_be_forgotten()	# I
{
	((round_losses > 1)) &&
		grep -a -h -E "Our (peer on the DC|DC node) [(]n[^$1][)]" "$work"/n?/daemon.log |
		has_line_of_round
}

needs_no_fence() { was_stopped "$1" || may_be_forgotten "$1"; }

# A node may be back from a crash, a pause or an outage before Pacemaker has ordered the fence.
# With sbd, a crashed daemon is not restarted.  A lossy node stays while nobody must wait for it.
may_stay() { [[ ${choices[$1]%% *}:$fencing == @(crash:switch|*_over:*|sick:*) ]]; } # FAULT

# The watchdog of systemd restarts a hung daemon whose node Pacemaker does not fence.
may_be_restarted() { [ "$fencing" = switch ] && kind_is "$id" hang && may_be_forgotten "$a"; }

has_stayed()
{
	may_stay "$id" || may_be_restarted || return 1
	(($(ms) > last_blow_ms + 60000)) &&
		status_has "$(others_than "${taken[@]}" | cut -d ' ' -f 1)" node "name=n$a" \
		    online=true unclean=false
}

# The command has stopped Pacemaker and sbd on the victim, which is no longer in Pacemaker's status.
was_removed() { [ "$step" = remove ] && was_stopped "$a" && [ ! -e "$(file "$a")" ]; }

is_decided() { side_is_gone || has_stayed || was_removed; }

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

# The status no longer lists a victim that the command has removed, so its fence is in the journal.
is_known_off()		# I
{
	is_fenced "$1" || { [ "$step" = remove ] && [ -n "$(fences_ms "$1" "$id")" ]; }
}

was_off_first()		# I
{
	local off_ms
	off_ms=$(awk -v name="n$1" '$2 == name && $3 == "off" { at = $1 } END { print at }' \
	    "$work/events")
	fences_ms "$1" "$id" | awk -v off="$off_ms" '$1 < off + 0 { exit 1 }'
}

# The fault is still in effect, and so are others.
fence_await()
{
	local i losers
	checked "the victims are fenced"
	await "the victim of fault $id is switched off" or_wait is_decided
	if ! side_is_off; then
		victims[a]=$id has_survivor=yes
		return
	fi
	for i in "${losers[@]}"; do
		state[i]=off
		victims[i]=$id
	done
	for i in "${losers[@]}"; do
		await "Pacemaker knows that n$i is off" or_wait is_known_off "$i"
		checked "a fence is true"
		was_off_first "$i" || grave "n$i is off before Pacemaker takes it for off"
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

is_excused()		# I FAULT
{
	[ -z "$(fences_ms "$@")" ] || return 1
	if needs_no_fence "$1"; then
		excused "Pacemaker takes a victim for stopped"
	else
		may_stay "$2" && excused "a victim that runs again may stay"
	fi
}

# The command has stopped the daemon before its exclusion, and the text must still name the network.
is_stop_in_cut()	# I FAULT
{
	[[ ${causes[$2]} == *@(partition|one-way)* ]] && was_stopped "$1" &&
		grep -q "stop did not reach.*n$1 was fenced" "$work/explained.$round"
}

# --cluster asks only the nodes of the list, so the operator fetches the record of a removed victim.
causes_check()
{
	local i blow cause records=()
	[ ${#victims[@]} -gt 0 ] || return 0
	checked "the true cause"
	for i in "${!victims[@]}"; do
		[ "${state[i]}" = out ] || continue
		records+=("/tmp/record.n$i")
		on "$i" corosync-fplay --export | on "$at" "cat > /tmp/record.n$i"
	done
	on "$at" corosync-fplay --cluster --explain --json --since "@$round_date" "${records[@]}" \
	    &> "$work/explained.$round"
	for i in "${!victims[@]}"; do
		blow=${victims[i]}
		! is_excused "$i" "$blow" || continue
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
		# A victim that rejoins before its fence hits drops out again.  Pacemaker then
		# orders a second fence, whose cause is the first one.
		[[ $cause =~ ^(${causes[blow]})( fence)?$ ]] ||
			grave "the fence of n$i has the cause ${causes[blow]}, and not '$cause'"
	done
}

# --- exclusions -----------------------------------------------------------------------------------

was_rebooted()		# I UNTIL
{
	local fault
	for fault in "${!choices[@]}"; do
		[[ ${choices[fault]} == "reboot $1 "* ]] || continue
		((begun_ms[fault] > $2)) || return 0
	done
	return 1
}

# Whether a fault of another node's disk has had this one stopped for a part of that time.
was_halted()		# I FROM UNTIL
{
	[ -n "${stopped_ms[$1]-}" ] && ((stopped_ms[$1] <= $3 && returned_ms[$1] >= $2))
}

# Prints when the command of this round last stopped that daemon, and fails if it has not.
daemon_stop_ms()	# I UNTIL
{
	[[ $step == @(restart|upgrade|remove|add) ]] || return 1
	grep -a -e "Stopping corosync.service" -e "which removed it from" "$work/n$1/daemon.log" |
		awk -F '[][]' -v since="$round_ms" -v until="$2" '
			1000 * $2 >= since + 0 && 1000 * $2 <= until + 0 { last = 1000 * $2 }
			END { if (last == "") exit 1; printf "%.0f\n", last }'
}

is_victim_at()		# I TIME
{
	local fault=${victims[$1]-}
	[ -n "$fault" ] || return 1
	(($2 >= doomed_ms[fault] && $2 <= $(deadline_ms $((ended_ms[fault] + stall_bound_ms)))))
}

# Prints TIME OBSERVER NODE for each exclusion that a daemon has logged in this round.
exclusions_print()
{
	local i
	for i in "${all[@]}"; do
		grep -a ' is gone' "$work/n$i/daemon.log" |
			awk -F '[][]' -v since="$round_ms" -v observer="$i" '
				{ time = 1000 * $2 }
				time < since + 0 { next }
				{ while (match($0, /\(n[0-9]\) is gone/)) {
					node = substr($0, RSTART + 2, 1)
					printf "%.0f %d %d\n", time, observer, node
					$0 = substr($0, RSTART + RLENGTH)
				} }'
	done
}

# Pacemaker may not fence a node that is back at once, so fences_check would miss its exclusion.
exclusions_check()
{
	local time observer i needless=()
	checked "no needless exclusion"
	while read -r time observer i; do
		! is_victim_at "$i" "$time" || continue
		# A victim that is cut off loses all others.
		! is_victim_at "$observer" "$time" || continue
		if was_rebooted "$i" "$time" || was_halted "$i" "$time" "$time" ||
		    daemon_stop_ms "$i" "$time" > /dev/null; then
			excused "the leave of a stopped daemon is lost"
		else
			needless[i]="by n$observer at $time"
		fi
	done < <(exclusions_print)
	for i in "${!needless[@]}"; do
		grave "n$i was excluded without need ${needless[i]}"
	done
}

# --- repair times ---------------------------------------------------------------------------------

# Prints the output of the node's clients that ran in this round, the oldest first.
client_lines()		# I
{
	find "$work/share/seen" -name "*-n$1" -newer "$work/conf" | sort | xargs -r -d '\n' cat
}

# Whether a fault or the command took the daemon away for a part of that time.
was_down()		# I FROM UNTIL
{
	local stop_ms
	! was_rebooted "$1" "$3" || return 0
	! was_halted "$@" || return 0
	stop_ms=$(daemon_stop_ms "$1" "$3") || return 1
	client_lines "$1" | awk -v stop="$stop_ms" -v from="$2" '
		$1 == "self" { is_new = 1 }
		$1 == "quorate" && is_new {
			is_back += $3 / 1000 > stop && $3 / 1000 < from
			is_new = 0
		}
		END { exit is_back > 0 }'
}

# Whether the node need not serve its clients in that time.
is_absent()		# I FROM UNTIL
{
	local fault=${victims[$1]-}
	[ -n "$fault" ] && ((doomed_ms[fault] <= $3)) && return 0
	was_down "$@" && excused "a survivor is stopped during a repair"
}

# Prints when the node first had quorum without the victim.  If a new daemon may have replaced the
# victim by then, any new ring counts.
repaired_ms()		# I VICTIM
{
	local fault=${victims[$2]} may_return=0
	! may_stay "$fault" || may_return=1
	client_lines "$1" | awk -v victim="$(node_id "$2")" -v since="${doomed_ms[fault]}" \
	    -v may_return=$may_return '
		function has_victim(i) { for (i = 5; i <= NF; i++) if ($i == victim) return 1 }
		$1 != "quorate" || found { next }
		$3 / 1000 < since { ring = $2; next }
		!has_victim() || may_return && $2 > ring { found = 1; printf "%.0f\n", $3 / 1000 }'
}

# Each survivor must have quorum in a new ring by the deadline.
new_ring_check()	# VICTIM
{
	local i repaired deadline fault=${victims[$1]} judged_count=0
	local since=${doomed_ms[fault]}
	deadline=$(deadline_ms "$(stall_end_ms "$fault")")
	for i in "${members[@]}"; do
		[ "${victims[i]-}" != "$fault" ] || continue
		repaired=$(repaired_ms "$i" "$1")
		if ((${repaired:-deadline + 1} > deadline)); then
			! is_absent "$i" "$since" "$deadline" || continue
			grave "n$i has quorum without n$1 at ${repaired:-no time}, not by $deadline"
		fi
		judged_count=$((judged_count + 1))
		[ -z "$repaired" ] || ledger "repair ${choices[fault]%% *} $((repaired - since))"
	done
	((judged_count > 0)) || grave "no node has quorum without n$1 by $deadline"
}

# Prints FROM UNTIL for each time of over a second in which the node delivered no message with
# quorum, if it began during the fault.  A message has no time, but lies within the next line about
# quorum.  Such a line covers half a second, or more if the question itself had to wait.
waits_print()		# I FAULT
{
	local since=${doomed_ms[$2]-${injected_ms[$2]}}
	client_lines "$1" | awk -v last="$since" -v end="${ended_ms[$2]}" -v now="$(ms)" '
		function wait_until(time) {
			if (last < end && time - last > 1000) printf "%.0f %.0f\n", last, time
		}
		$1 == "message" { has_message = 1 }
		$1 == "quorate" && has_message && $4 / 1000 > last {
			wait_until($4 - $3 > 500000 ? $4 / 1000 - 500 : $3 / 1000)
			last = $4 / 1000
		}
		$1 == "quorate" { has_message = 0 }
		END { wait_until(now) }'
}

# If the faulty node may stay a member or try to rejoin, the bound holds for every wait.
waits_check()		# FAULT
{
	local i from until deadline
	for i in "${members[@]}"; do
		while read -r from until; do
			deadline=$(deadline_ms $((from + $(wait_bound_ms "$1"))))
			! is_absent "$i" "$from" "$deadline" || continue
			ledger "repair ${choices[$1]%% *} $((until - from))"
			((until <= deadline)) ||
				grave "n$i waits for messages from $from to $until, past $deadline"
		done < <(waits_print "$i" "$1")
	done
}

repairs_check()
{
	local victim blow
	for victim in "${!victims[@]}"; do
		checked "the repair is in time"
		blow=${victims[victim]}
		kind_is "$blow" 'sick|.*_over' || new_ring_check "$victim"
		if may_stay "$blow" || kind_is "$blow" '.*_lasting'; then
			waits_check "$blow"
		fi
	done
	for blow in "${!injected_ms[@]}"; do
		! kind_is "$blow" disk_lasting || waits_check "$blow"
	done
}

# --- commands -------------------------------------------------------------------------------------

command_probes_ports() { [[ $step == @(add|link|port|hand_port) ]]; }
command_needs_state() { [[ $step == @(add|remove|restart|upgrade|device|witness) ]]; }
command_spares_replicas()
{
	[[ $step == @(remove|restart|upgrade) ]] && grep -q "would lose its majority" "$work/out"
}

# Each command logs in to all nodes over link 0.  The arbiter fails only during commands that do not
# use it.
hits_command()		# FAULT FROM UNTIL
{
	local kind dice
	read -r kind _ _ dice <<< "${choices[$1]}"
	# Such a host may be missing for the rest of the round.
	if is_fatal "$kind" || [ "$kind" = reboot ]; then
		((begun_ms[$1] <= $3))
		return
	fi
	was_active "$@" || return 1
	case $kind in
	blink | hiccup | patience | *_under | large_needed) ;;
	link | mtu) ((dice % 2 == 0)) || command_probes_ports ;;
	loss | limit | bridge | large_short | band_short) command_probes_ports ;;
	full | stuck) command_needs_state ;;
	replica_*) command_spares_replicas ;;
	*) return 1 ;;
	esac
}

# $work/failed has the times at which the command began and failed.
command_failure_check()	# ARGUMENT...
{
	local fault from until
	checked "a command fails only by a fault"
	read -r from until < "$work/failed"
	for fault in "${!choices[@]}"; do
		hits_command "$fault" "$from" "$until" || continue
		excused "a command fails during faults"
		return
	done
	grave "the command fails without a fault on its hosts or paths: $*"
	sed 's/^/# /' "$work/out"
}

# --- programs -------------------------------------------------------------------------------------

# Omits the exit of a daemon that the test holds with SIGSTOP, and that systemd therefore aborts.
hang_aborts_omit()	# LOG...
{
	awk 'FNR == 1 || /corosync.service: Sent signal SIGCONT/ { held = "" }
		/corosync.service: Sent signal SIGSTOP to main process/ { held = $(NF - 4) }
		index($0, "process " held " (corosync) with signal SIGABRT") { is_aborted = 1 }
		/corosync.service: Main process exited/ {
			is_expected = is_aborted && /status=6\/ABRT/
			is_aborted = 0
			held = ""
			if (is_expected)
				next
		}
		{ print }' "$@"
}

crashes_print()
{
	hang_aborts_omit "$work"/n?/daemon.log "$work/commands" |
		grep -E 'Traceback|code=dumped|status=(4|6|7|11)/[A-Z]|was (ended|killed) by signal'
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

# Sets `verdict`.
order_and_quorum_check()
{
	local since=0
	if [ -n "$two_sides_allowed" ]; then
		excused "both halves of two_node have quorum"
		since=$(ms)
	fi
	checked "order and quorum"
	echo "$since $(quorum_size "$work/conf" "$(file "$at")")" >&"${checker[1]}"
	read -r -t 600 verdict <&"${checker[0]}"
	[[ ${verdict-} == ok* ]] || violation "${verdict:-the checker answers}"
}

clients_check()
{
	local i verdict
	for i in $(nodes_in up); do
		grep -a -v ' progress ' "$work/share/n$i.progress" >> "$work/n$i/worker.log"
		: > "$work/share/n$i.progress"
	done
	checked "replicas acknowledge"
	await "each replica gets acknowledgements" or_wait replicas_acknowledge
	order_and_quorum_check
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
