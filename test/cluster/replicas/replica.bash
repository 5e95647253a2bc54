# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs test/replica/worker on the nodes of lib.bash.  A worker has a number W of its own, so that a
# node can have several.
# The variables belong to lib.bash.
# shellcheck shell=bash disable=SC2034,SC2154
worker_pid=()

replica_cluster()	# NODES
{
	local i
	cluster_begin "$1"
	worker=$(program test/replica/worker) || exit 1
	judge=$(program test/replica/judge) || exit 1
	conf_extra="quorum {
	provider: corosync_votequorum
}"
	for i in ${listed-$(seq "$1")}; do
		daemon_start "$i"
	done
}

worker_start()		# W NODE [OPTION...]
{
	local w=$1 node=$2
	shift 2
	: > "$work/w$w"
	client_exec "$node" "$worker" "$@" >> "$work/w$w" 2>&1 &
	worker_pid[w]=$!
	pids+=("$!")
	disown "$!"
}

# Prints the time of the signal.
worker_signal() { "$fault" signal "$(kill -l "$1")" "${worker_pid[$2]}"; }

workers_end()		# W...
{
	local w
	for w in "$@"; do
		process_gone "${worker_pid[w]}" || kill -KILL "${worker_pid[w]}"
		until_true 10 process_gone "${worker_pid[w]}"
	done
}

# Whether the last status of each worker matches.
workers_are()		# PATTERN W...
{
	local pattern=$1 w
	shift
	for w in "$@"; do
		grep ' status ' "$work/w$w" | tail -n 1 | grep -Eq "$pattern" || return 1
	done
}

worker_said() { grep -Eq "$2" "$work/w$1"; }

# The fields of the last line of progress: 3 place, 4 hash, 5 acknowledged requests.
progress()		# W FIELD
{
	awk -v field="$2" '$2 == "progress" { last = $field } END { print last == "" ? 0 : last }' \
	    "$work/w$1"
}

progress_above() { [ "$(progress "$1" "$2")" -gt "$3" ]; }

# Waits until each worker has got further acknowledgements.
workers_work()		# W...
{
	local w before=()
	for w in "$@"; do
		before[w]=$(progress "$w" 5)
	done
	for w in "$@"; do
		until_true "${patience:-15}" progress_above "$w" 5 $((before[w] + 100)) || return 1
	done
}

# Prints the number of the worker that leads.
leader_find()		# W...
{
	local w
	for w in "$@"; do
		! workers_are ' leads ' "$w" || { echo "$w"; return; }
	done
	return 1
}

# Prints the longest wait in ms for an acknowledgement that the workers have reported since then.
longest_wait()		# TIME W...
{
	local since=$1 w
	shift
	for w in "$@"; do
		cat "$work/w$w"
	done | awk -v since="$since" '$2 == "progress" && $1 > since + 0 && $6 > longest + 0 {
		longest = $6 } END { print longest }'
}

history_holds() { "$judge" < "$work/history"; }
stops() { until_true 10 worker_said "$1" "$2" && until_true 10 process_gone "${worker_pid[$1]}"; }
one_leads() { leader_find "$@" > /dev/null; }
says_later() { until_true 10 workers_are "$@"; }

# An orderly stop of all these workers at once.  A worker takes signals when it has said something.
workers_close()		# W...
{
	local w
	for w in "$@"; do
		until_true 10 test -s "$work/w$w" && kill -TERM "${worker_pid[w]}" || return 1
	done
	for w in "$@"; do
		until_true 30 process_gone "${worker_pid[w]}" || return 1
	done
}

# Restarts the workers 1 to 3 with the test's function `start`, and never waits until one is ready.
workers_roll()		# ROUNDS
{
	local turn
	for ((turn = 0; turn < 3 * $1; turn++)); do
		workers_close $((turn % 3 + 1)) || return 1
		worker_said $((turn % 3 + 1)) 'closed kept' || return 1
		start $((turn % 3 + 1))
	done
}

# Starts idle workers in turn on the nodes.  Their numbers begin at 1.  `libraries` may name the
# directory with those of another build.
groups_start()		# GROUPS SIZE
{
	local w
	for ((w = 0; w < $1; w++)); do
		name_forget "group$w"
	done
	for ((w = 0; w < $1 * $2; w++)); do
		LD_LIBRARY_PATH=${libraries:-$LD_LIBRARY_PATH} \
		    worker_start $((w + 1)) $((w % node_count + 1)) -q -n "group$((w / $2))"
	done
}

# Whether all workers are ready and know a leader.
groups_are_up()		# GROUPS SIZE
{
	awk -v groups="$1" -v size="$2" '$2 == "status" { last[FILENAME] = $3 " " $4 } END {
		for (w in last) count[last[w]]++
		exit count["ready leads"] != groups || count["ready follows"] != groups * (size - 1)
	}' "$work"/w[0-9]*
}

groups_end()
{
	local pid
	kill -KILL "${worker_pid[@]}"
	for pid in "${worker_pid[@]}"; do
		until_true 10 process_gone "$pid"
	done
	worker_pid=()
	rm "$work"/w[0-9]*
}

# Like ok, but a failure shows what the workers have said, and ends the test.
need()			# TEXT COMMAND...
{
	local file
	ok "$@" && return
	for file in "$work"/w?; do
		grep -Ev ' (progress|outcome) ' "$file" | tail -n 5 | sed "s/^/# ${file##*/}: /"
	done
	finish
}

node_forgets()		# NODE NAME
{
	(client_exec "$1" "$(program corosync-replicatool)" forget "$2") > "$work/forgotten" 2>&1
}

# The next replicas of that name have a first start, although the last ones were killed.
name_forget()		# NAME
{
	local i
	for i in "${!daemon[@]}"; do
		process_gone "${daemon[i]}" || until_true 5 node_forgets "$i" "$1"
	done
}

# Ends all workers, and begins a new history.
history_ends()
{
	workers_end "${!worker_pid[@]}"
	worker_pid=()
	need "nothing acknowledged was lost, and one replica led at a time" history_holds
	rm "$work/history" "$work"/w?
	name_forget test
	[ -z "${name-}" ] || name_forget "$name"
}
