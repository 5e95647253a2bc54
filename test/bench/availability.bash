# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The command `availability` of bench.  Three nodes have two links and votequorum.  Each fault meets
# new daemons, and the flavours run side by side.  The flavours `stalling` and `quick` are our
# daemon with one more line in the file.  served.c defines what service is.
#
# shellcheck shell=bash disable=SC2034,SC2154

# NAME, its seconds, the nodes that it must exclude, and how often a cluster meets it in a year.  A
# long fault outlasts the slowest detection.  Three of our nodes survive 5.5 s.
fault_table="crash 13 1 4
stop 13 1 36
host 13 1 3
hang 13 1 1
partition 13 1 1
one_way 13 0 0.5
link 13 0 6
link_one_way 13 0 1
short_pause 0.1 0 365
pause 1 0 52
long_pause 3 0 12
outage 2 0 4"

# --- faults of the node `victim` ---

# The ports of the switch stop, so the node's own interfaces stay up.
ports_set()		# STATE
{
	printf "link set dev %s state $1\n" "sw$victim" "sw$victim-1" | in_switch bridge -batch -
}

node_return()
{
	chrt --other --pid 0 "$BASHPID"		# The daemon must not inherit the shell's priority.
	until_true 10 process_gone "${daemon[victim]}"
	kill -KILL "${client[victim]}" 2> /dev/null
	daemon_start "$victim"
	served_start "$victim"
}

fault_begin()		# NAME
{
	local n
	case $1 in
	crash) kill -KILL "${daemon[victim]}" ;;
	stop) kill -TERM "${daemon[victim]}" ;;
	host) ports_set 0 && kill -KILL "${daemon[victim]}" ;;
	hang | *pause) kill -STOP "${daemon[victim]}" ;;
	partition | outage) ports_set 0 ;;
	one_way)	# The victim no longer hears the node that passes the token to it.
		for n in 0 1; do
			link_rule "$victim" $n "ip saddr 10.77.$n.$(((victim + 1) % 3 + 1)) drop"
		done ;;
	link) link_cut "$victim" 0 both ;;
	link_one_way) link_cut "$victim" 0 in ;;
	esac
}

fault_end()		# NAME
{
	case $1 in
	crash | stop) node_return ;;
	host) ports_set 3 && node_return ;;
	hang | *pause) kill -CONT "${daemon[victim]}" ;;
	partition | outage) ports_set 3 ;;
	*) links_heal ;;
	esac
}

# --- one fault ---

# With real-time priority the clients show the daemons' times, and not those of the scheduler.
served_start()		# I
{
	client_exec "$1" chrt --fifo 1 "$(program test/bench/served)" >> "$work/n$1/client" \
	    2>> "$work/n$1/client.err" &
	client[$1]=$!
	pids+=("$!")
	disown "$!"
}

# Prints the sum of the gaps in the service that have a change of members or last more than 50 ms.
# Other gaps are mostly noise of the machine.  If there are only these, it prints the longest.
service_missed()	# FROM TO
{
	sort -n "$work"/n[123]/client | awk -v last="$1" -v end="$2" '
		function gap_end(at) {
			if (changed || at - last > 50) sum += at - last
			if (at - last > longest) longest = at - last
			last = at
			changed = 0
		}
		$1 <= last + 0 || $1 >= end + 0 { next }
		$2 == "served" { gap_end($1); next }
		{ changed = 1 }
		END { gap_end(end); printf "%.1f\n", (sum > 0 ? sum : longest) }'
}

# Prints how many nodes were excluded at the same time, for the other node that was best off.
excluded_count()	# SINCE
{
	local i
	for i in 1 2 3; do
		[ $i = "$victim" ] || awk -v since="$1" '
			$2 == "ring" && $1 > since + 0 && 3 - $3 > most { most = 3 - $3 }
			END { print most + 0 }' "$work/n$i/client"
	done | sort -n | head -n 1
}

service_here()		# COLUMN NAME SECONDS EXPECTED
{
	local i since end excluded
	for i in 1 2 3; do
		served_start $i
	done
	until_true 60 all_members_are 3 || bail "no ring before the fault $2"
	# The distribution's daemon needs several answers before it uses a link.
	sleep "3.$((RANDOM % 10))"
	# A pause must not grow because this shell waits for a processor.
	chrt --fifo --pid 2 "$BASHPID"
	since=$(now)
	fault_begin "$2" || bail "the fault $2 could not be made"
	sleep "$3"
	fault_end "$2"
	chrt --other --pid 0 "$BASHPID"
	sleep 2
	until_true 60 all_members_are 3 || bail "no ring after the fault $2"
	sleep 2
	end=$(now)
	excluded=$(excluded_count "$since")
	((excluded >= $4)) || bail "the fault $2 has excluded no node"
	column=$1 record_all service 0 "$2" <<- END
		down_ms $(service_missed "$since" "$end")
		mistakes $((excluded > $4 ? excluded - $4 : 0))
	END
}

service_measure()	# COLUMN NAME SECONDS EXPECTED
{
	[ "$1" != quick ] || local totem_extra=$'\tsilence_timeout: 200\n'
	[ "$1" != stalling ] || local totem_extra=$'\tbypass: no\n'
	local kind=${1/quick/ours}
	with_cluster "${kind/stalling/ours}" 3 service_here "$@" ||
		record service "$1" 3 0 "$2" failed 1
}

availability_measure()
{
	local round name length expected column victim link_mode=passive transport=knet
	local conf_extra=$'quorum {\n\tprovider: corosync_votequorum\n}' columns=${flavours/udpu/}
	# After some faults the distribution's daemons spin.  With real-time priority they would
	# take all processors of the machine, from their own peers and clients too.
	conf_extra+=$'\nsystem {\n\tsched_rr: no\n}'
	link_prefix=(10.77.0. 10.77.1.)
	for ((round = 0; round < rounds; round++)); do
		victim=$((3 - round % 3))
		while read -r -u 5 name length expected _; do
			[[ -z $faults || " $faults " = *" $name "* ]] || continue
			for column in ${columns/ours/ours stalling quick}; do
				service_measure "$column" "$name" "$length" "$expected" &
			done
			wait
		done 5<<< "$fault_table"
	done
}

# --- the report ---

availability_check()	# checks the options
{
	local word
	for word in $faults $rates; do
		cut -d ' ' -f 1 <<< "$fault_table" | grep -qxF -e "${word%%=*}" ||
			die "there is no fault ${word%%=*}, see bench help"
	done
	for word in $rates "--mistake-seconds=$mistake_seconds"; do
		[[ ${word#*=} =~ ^[0-9]+(\.[0-9]+)?$ ]] || die "$word needs a number, such as 0.5"
	done
}

availability_print()	# table|plot
{
	awk -v rates="$(awk '{ printf "%s=%s ", $1, $4 }' <<< "$fault_table") $rates" \
	    -v mistake_s="$mistake_seconds" -v what="$1" -v machine="$(machine)" \
	    -f "$bench_dir/median.awk" -f "$bench_dir/availability.awk" "$data"
}
