# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The demonstration of ./quickstart: the bank on the nodes of cluster.bash survives faults.
# The variables are shared with other files, and lists of nodes and pids are words.
# shellcheck shell=bash disable=SC2034,SC2154,SC2086,SC2046
failed=0

head_line() { printf '\n%s=== %s%s\n' "${bold-}" "$*" "${plain-}"; }

# claim TEXT COMMAND...: what we say about the cluster is said only when COMMAND confirms it.
claim()
{
	local text=$1
	shift
	if "$@"; then
		say "    ok: $text"
	else
		say "    NOT TRUE: $text"
		failed=$((failed + 1))
	fi
}

micros() { printf '%s' "${1/[.,]/}"; }

# since T0 LINE: ms between T0 and the time the line begins with.
since()
{
	local us=$(($(micros "${2%% *}") - $(micros "$1")))
	printf '%d.%d' $((us / 1000)) $((us % 1000 / 100))
}

# The later of the times of that line at these nodes.
since_last()			# T0 PATTERN NODE...
{
	local t0=$1 pattern=$2 i ms worst=0
	shift 2
	for i; do
		ms=$(since "$t0" "$(said "$i" "$pattern")")
		awk -v a="$ms" -v b="$worst" 'BEGIN { exit !(a > b) }' && worst=$ms
	done
	printf '%s' "$worst"
}

repair()			# WHAT MS
{
	printf '    %-58s %8s ms\n' "$1" "$2" | tee -a "$work/repairs"
}

digest() { bank "$1" digest 2>&1; }

digests_equal()			# NODE...
{
	local first i one
	first=$(digest "$1") || return 1
	for i; do
		one=$(digest "$i") && [ "$one" = "$first" ] || return 1
	done
}

accounts() { bank "$1" balance | sed 's/ .*//'; }

histories()			# NODE
{
	local account
	for account in $(accounts "$1"); do
		bank "$1" history "$account" | sed "s/^/$account /" || return 1
	done
}

# The ids of the orders that were answered "done" so far, and those in a node's books.
done_ids() { cat "$work"/done.* 2> /dev/null | sed 's/.* id //' | sort; }
book_ids() { histories "$1" | awk '{ print $NF }' | sort; }

books_hold_each_once()		# NODE...
{
	local i
	done_ids > "$work/expected"
	[ -s "$work/expected" ] || return 1
	for i; do
		book_ids "$i" | cmp -s - "$work/expected" || return 1
	done
}

# --- the story ------------------------------------------------------------------------------------

# batch NODE COUNT: deposits and withdrawals; the replies go to files.
batch()
{
	local i account amount verb names=(alice bob carol dave)
	for ((i = 1; i <= $2; i++)); do
		account=${names[(i + $1) % 4]}
		amount=$((($1 * 37 + i * 13) % 90 + 1)).$((i % 10))0
		verb=deposit
		[ $((i % 3)) -ne 0 ] || verb=withdraw
		bank "$1" "$verb" "$account" "$amount" >> "$work/done.$1" 2>> "$work/not.$1" ||
			[ $? -eq 1 ] || echo "order failed at node $1" >> "$work/trouble"
	done
}

batches()			# COUNT NODE...
{
	local count=$1 i
	shift
	batch_pids=
	for i; do
		batch "$i" "$count" &
		batch_pids="$batch_pids $!"
	done
	wait $batch_pids
	batch_pids=
}

order()				# NODE VERB ACCOUNT AMOUNT
{
	local reply status
	reply=$(bank "$@" 2>&1)
	status=$?
	printf '    node %s: %-8s %-6s %8s   %s\n' "$1" "$2" "$3" "$4" "$reply"
	[ $status -ne 0 ] || printf '%s\n' "$reply" >> "$work/done.$1"
	return $status
}

refused() { ! order "$@"; }
done_count() { done_ids | wc -l; }
no_trouble() { [ ! -e "$work/trouble" ]; }

histories_equal()
{
	local i
	histories 1 > "$work/history"
	for i in 2 3; do
		histories "$i" | cmp -s - "$work/history" || return 1
	done
}

story_start()
{
	local t0 i
	head_line "1. Three nodes on this machine, a replica of the bank on each"
	t0=$EPOCHREALTIME
	for i in $nodes; do
		daemon_start "$i"
		savings_start "$i"
	done
	wait_for 20 "three replicas in one group" settled_with 3 1 2 3
	repair "start of three daemons -> one group of three, settled" \
	    "$(since_last "$t0" "view: 3 members" $nodes)"
	on 1 "$cfgtool" -s | sed 's/^/    /'
}

story_orders()
{
	head_line "2. Deposits and withdrawals from all nodes at once, in one order"
	batches 12 $nodes
	order 1 deposit alice 100
	claim "a withdrawal that the money is short for is refused" \
	    refused 2 withdraw alice 99999
	claim "no order got lost or failed" no_trouble
	claim "all orders that were answered \"done\" ($(done_count)) are in the books, once" \
	    books_hold_each_once $nodes
	claim "the three histories are the same, line for line" histories_equal
	say "    the end of alice's:"
	bank 3 history alice | tail -n 4 | sed 's/^/    /'
}

story_kill()
{
	local t0 i
	head_line "3. Node 3 loses power: its daemon and its replica are killed with SIGKILL"
	batch 1 25 &
	batch_pids=$!
	sleep 0.1
	marks_set
	t0=$EPOCHREALTIME
	node_signal KILL 3 daemon
	node_signal KILL 3 savings
	wait_for 20 "the survivors' new view" view_of 2 1 2
	for i in 1 2; do
		repair "SIGKILL -> configuration change at node $i's replica" \
		    "$(since "$t0" "$(said "$i" "view: 2 members")")"
	done
	wait $batch_pids
	batch_pids=
	claim "the orders that ran meanwhile continued, none got lost or failed" no_trouble
	order 2 deposit bob 50
	claim "the survivors' books are equal, each order once" books_hold_each_once 1 2

	head_line "4. Node 3 comes back with nothing and gets the books"
	marks_set
	t0=$EPOCHREALTIME
	daemon_start 3
	savings_start 3
	wait_for 20 "node 3 in the group" settled_with 3 $nodes
	repair "start of the daemon -> member, at node 1's replica" \
	    "$(since "$t0" "$(said 1 "view: 3 members")")"
	repair "start of the daemon -> all books transferred" \
	    "$(since_last "$t0" "settled:" $nodes)"
	say "    node 3's replica: $(said 3 "settled:" | sed 's/^[^ ]* //')"
	claim "node 3's books are those of the others" digests_equal $nodes
	claim "with each order once" books_hold_each_once $nodes
}

network_split()
{
	on 3 "$cfgtool" --ignore 1,2 > /dev/null &&
	on 1 "$cfgtool" --ignore 3 > /dev/null &&
	on 2 "$cfgtool" --ignore 3 > /dev/null
}

partition_seen()
{
	view_of 2 1 2 && view_of 1 3
}

balances_differ() { [ "$(bank "$1" balance "$3")" != "$(bank "$2" balance "$3")" ]; }

booked_nothing()
{
	order 2 deposit alice 1
	[ $? -eq 1 ]
}

story_daemon()
{
	local t0
	head_line "5. Only node 2's daemon is killed: its replica lives and keeps its books"
	marks_set
	t0=$EPOCHREALTIME
	node_signal KILL 2 daemon
	wait_for 20 "the others' new view" view_of 2 1 3
	repair "SIGKILL -> configuration change, at the others" \
	    "$(since_last "$t0" "view: 2 members" 1 3)"
	repair "SIGKILL -> error at its own replica" "$(since "$t0" "$(said 2 "executive: lost")")"
	claim "without a daemon node 2 takes no orders, and says so" booked_nothing
	order 3 deposit alice 25
	marks_set
	daemon_start 2
	wait_for 20 "node 2 in the group" settled_with 3 $nodes
	say "    node 2's replica: $(said 2 "settled:" | sed 's/^[^ ]* //')"
	claim "it got what it had missed, each order once" books_hold_each_once $nodes
}

replica_pid() { bank "$1" status | awk '$1 == "replica" { print $5 }'; }

story_replica()
{
	local t0 old
	head_line "6. Only node 1's replica crashes: its supervisor (libsam) starts the next one"
	old=$(replica_pid 1)
	marks_set
	t0=$EPOCHREALTIME
	kill -SEGV "$old"
	wait_for 20 "the next replica" said 1 "replica: started again"
	order 1 deposit bob 10
	wait_for 20 "the next replica in the group" settled_with 3 $nodes
	repair "SIGSEGV -> the next replica runs" \
	    "$(since "$t0" "$(said 1 "replica: started again")")"
	repair "SIGSEGV -> it has the books from the others" "$(since "$t0" "$(said 1 "settled:")")"
	claim "it is another process" [ "$(replica_pid 1)" != "$old" ]
	claim "it has all books, each order once" books_hold_each_once $nodes
}

story_partition()
{
	local t0
	head_line "7. The network splits: nodes 1 and 2 on one side, node 3 on the other"
	order 1 deposit erin 1000
	marks_set
	t0=$EPOCHREALTIME
	claim "corosync-cfgtool --ignore makes each side deaf to the other" network_split
	wait_for 30 "both sides on their own" partition_seen
	repair "cut -> configuration change, side of nodes 1 and 2" \
	    "$(since_last "$t0" "view: 2 members" 1 2)"
	repair "cut -> configuration change, side of node 3" \
	    "$(since "$t0" "$(said 3 "view: 1 members")")"
	say "    with --both-partitions, each side pays out what there is only once:"
	order 1 withdraw erin 800
	order 3 withdraw erin 700
	order 3 deposit frank 42
	batches 8 1 2 3
	claim "no order failed on either side" no_trouble
	claim "erin's balance differs between the sides" balances_differ 1 3 erin
	say "    node 1: $(bank 1 balance erin)"
	say "    node 3: $(bank 3 balance erin)"
}

heal()
{
	on 3 "$cfgtool" --hear-all > /dev/null && on 1 "$cfgtool" --hear-all > /dev/null || return 1
	healed=$EPOCHREALTIME
	on 2 "$cfgtool" --hear-all > /dev/null
}

story_merge()
{
	local i
	head_line "8. The network heals: the replicas find where their books differ"
	marks_set
	claim "corosync-cfgtool --hear-all takes it back" heal
	wait_for 30 "one ring and settled books" settled_with 3 $nodes
	for i in $nodes; do
		wait_for 10 "node $i's ring of three" said "$i" "ring: .* 3 nodes"
	done
	repair "heal -> one ring, at all replicas" \
	    "$(since_last "$healed" "ring: .* 3 nodes" $nodes)"
	repair "heal -> books equal on all nodes" "$(since_last "$healed" "settled:" $nodes)"
	for i in $nodes; do
		say "    node $i: $(said "$i" "settled:" | sed 's/^[^ ]* //')"
	done
	claim "the replicas found inconsistent accounts, erin's and frank's among them" \
	    inconsistent_found
	claim "the books are equal now" digests_equal $nodes
	claim "both sides' orders ($(done_count) in all) are in them, each once" \
	    books_hold_each_once $nodes
	claim "erin is overdrawn by what the sides paid out together, and marked so" \
	    erin_overdrawn
	claim "she gets no more money until that is paid back" refused 2 withdraw erin 1
}

inconsistent_found()
{
	local line
	line=$(said 1 "settled:")
	[[ $line == *" erin"* && $line == *" frank"* ]]
}

erin_overdrawn()
{
	[[ $(bank 2 balance erin) =~ ^erin\ +-500.00\ +overdrawn$ ]]
}

others_of() { printf '%s' "$nodes" | tr ' ' '\n' | grep -v "$1"; }

story_quorum()
{
	local i
	head_line "9. The same split with the bank's default: only the side with quorum pays out"
	savings_options=
	for i in $nodes; do	# one after the other, so that the books stay
		marks_set
		node_signal TERM "$i" savings
		wait_for 20 "two replicas" view_of 2 $(others_of "$i")
		savings_start "$i"
		wait_for 20 "three replicas again" settled_with 3 $nodes
	done
	marks_set
	claim "the network splits as before" network_split
	wait_for 30 "both sides on their own" partition_seen
	on 3 "$quorumtool" | grep -E '^Quor(ate|um):' | sed 's/^/    node 3: /'
	order 1 withdraw frank 30
	claim "node 3 is alone, so it pays nothing out" refused 3 withdraw frank 30
	order 3 deposit frank 5
	marks_set
	claim "the network heals" heal
	wait_for 30 "one ring and settled books" settled_with 3 $nodes
	claim "the books are equal, and nothing was paid twice" digests_equal $nodes
}

story_end()
{
	local i
	head_line "10. Where we are"
	for i in $nodes; do
		say "    node $i   digest $(digest "$i")"
		bank "$i" balance | sed 's/^/        /'
	done
	say "    Membership as the replicas saw it (seconds):"
	for i in $nodes; do
		awk -v node="$i" -v t0="$story_t0" '/ (view|executive): / {
			time = $1 - t0
			$1 = ""
			gsub("/[0-9]+", "")
			printf "    %7.3f  node %s %s\n", time, node, $0
		}' "$work/n$i/savings.log"
	done | sort -n
	say "    Times to repair:"
	cat "$work/repairs"
}

story()
{
	[ ! -t 1 ] || { bold=$'\e[1m'; plain=$'\e[0m'; }
	ulimit -c 0		# a replica is going to crash
	story_t0=$EPOCHREALTIME
	savings_options=--both-partitions
	story_start
	story_orders
	story_kill
	story_daemon
	story_replica
	story_partition
	story_merge
	story_quorum
	story_end
	say
	if [ $failed -ne 0 ]; then
		log_show
		say "$failed of the claims above did not hold."
		exit 1
	fi
	local us=$(($(micros "$EPOCHREALTIME") - $(micros "$story_t0")))
	say "All of it was verified, in $((us / 1000000)) s.  Now try: ./quickstart shell"
}
