# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The command `links` of bench.  Each cut has new daemons, because a link that has just failed
# would not be in use again for a while.
#
# shellcheck shell=bash disable=SC2034,SC2154

# Called before the daemons start, if link_mode is set.
links_prepare()
{
	networks_make 2
	totem_extra+=$'\t'"link_mode: $link_mode"$'\n'
}

links_wait()
{
	together --listen || return
	kill -KILL "${client[@]}"
	# The distribution's daemon needs several answers before it uses a link.
	[ "$flavour" = ours ] || { sleep 3; return; }
	until_true 10 links_are_connected "${!link_prefix[@]}"
}

# The pause is the longest time without a delivery at any client, from the cut until all have
# received messages again for half a second.
cut_here()		# NODE DIRECTION
{
	local i since before pause lost figures patience=60 link_load=(--sizes 1024)
	{ links_wait && load_begin; } || { record_failed cut 1024 all; return; }
	sleep "0.$((300 + RANDOM % 300))"
	since=$(now)
	if [ "$2" = none ]; then link_rule "$1" 0 counter; else link_cut "$1" 0 "$2"; fi
	for ((i = 0; i < 120; i++)); do
		sleep 0.5
		[ "$i" -gt 0 ] && all_received_since "$before" && break
		before=$(now)
	done
	sleep 0.5
	load_end
	pause=$(for i in 1 2 3; do pause_since "$i" "$since"; done | sort -n | tail -n 1)
	lost=$(load_lost) || { cat "$work"/n?/client.err >&2; record_failed cut 1024 all; return; }
	figures="gap_ms $pause
		changes_total $(load_changes)
		lost_total $lost"
	[ "$2" != none ] || { record_all uncut 1024 "$link_mode" <<< "$figures"; return; }
	record_all cut 1024 all <<< "$figures" 2> /dev/null
	record_all cut 1024 "$link_mode" <<< "$figures"
}

# A client with a broken link can still receive what was under way, so this asks for much.
all_received_since()	# TIME
{
	awk -v since="$1" '
		$2 != "progress" { next }
		$1 + 0 < since + 0 { old[FILENAME] = $3; next }
		$3 - old[FILENAME] > 1000 && !done[FILENAME]++ { n++ }
		END { exit n != 3 }' "$work"/n[123]/client
}

# Unlike delivery_gap() this ends with the last delivery, and so can run when the load is over.
pause_since()		# I SINCE
{
	awk -v last="$2" '
		$2 != "progress" || $3 == received { next }
		{ received = $3 }
		$1 - last > gap { gap = $1 - last }
		$1 > last + 0 { last = $1 }
		END { printf "%.1f\n", gap }' "$work/n$1/client"
}

# The distribution's udpu has only one link.
links_measure()
{
	local n flavour link_mode turn count=${#directions[@]}
	link_prefix=(10.77.0. 10.77.1.)
	for ((n = 0; n < cuts; n++)); do
		link_mode=${modes[n % ${#modes[@]}]} turn=$((n / ${#modes[@]}))
		for flavour in ${flavours/udpu/}; do
			[ "$flavour" != ours ] && [ "$n" -ge "$stock_cuts" ] && continue
			with_cluster "$flavour" 3 \
			    cut_here $((3 - turn / count % 3)) "${directions[turn % count]}"
		done
	done
}
