# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Clusters in which members fall sick, and what the programs on each node see of that.  A script
# sources scenes.bash and sick.bash before this file, and says in `seconds` how long a fault lasts.
#
# shellcheck shell=bash disable=SC2034,SC2154

observer_start()	# I FILE [BYTES]
{
	: > "$work/n$1/$2"
	client_exec "$1" "$(program test/twin/observer)" "${@:3}" >> "$work/n$1/$2" &
	pids+=($!)
	disown $!
}

node_start() { daemon_start "$1"; observer_start "$1" seen; client_start "$1" --rate 1; }

# sees I NODE...: the latest event on node I has quorum and at least these members.
sees()
{
	local IFS=, nodes
	nodes=${*:2}
	grep view "$work/n$1/seen" | tail -n 1 | grep -q "view [0-9]* 1 .*${nodes//,/.*}"
}

# The kernel may share the processors between sessions, and then a nice value counts only within
# one.  So the scene starts again in a session of its own.
priority_raise()
{
	[ -n "${SICK_SESSION-}" ] || SICK_SESSION=1 exec setsid -w "$BASH" "$0" "${script_args[@]}"
	{ renice -n -10 -p $$; echo -10 > /proc/self/autogroup; } > /dev/null 2>&1
}

# The variable quorum_extra can hold more lines for the quorum.
sick_begin()		# NODES BYPASS [TOTEM_LINE...]
{
	local i
	priority_raise
	cluster_begin "$1"
	lines_prepare || bail "The lines cannot be prepared."
	(umask 077 && head -c 256 /dev/urandom > "$work/key")
	printf -v totem_extra '\t%s\n' "crypto_cipher: aes256" "crypto_hash: sha256" \
	    "keyfile: $work/key" "bypass: $2" "${@:3}"
	system_extra=$'\tsched_rr: no\n'
	conf_extra=$'quorum {\n\tprovider: corosync_votequorum\n'${quorum_extra-}'}'
	for i in $(seq "$1"); do
		node_start "$i"
	done
	must "the nodes form one ring" eventually all_members_are "$1"
	for i in $(seq "$1"); do
		eventually grep -q delivered "$work/n$i/seen" || bail "Node $i does not send."
	done
	sleep 2
	# This is 1.5 times the default tolerated silence, and a second.
	bound_ms=$(((3000 + 650 * ($1 - 2)) * 9 / 4 + 1000))
	began=$(now) faults='' end=$((SECONDS + seconds))
}

fault_begins() { faults+=" $(now)"; "$@" > /dev/null || bail "The fault $* has failed."; }
fault_lasts() { sleep $((end > SECONDS ? end - SECONDS : 0)); ended=$(now); }

# Prints a figure in ms about the waits of these nodes for their own messages, unfinished ones too:
#
#	longest		the longest one
#	since_fault	the same, but the beginning of each fault starts the clock again
#	sum		the highest sum that one node has of waits above a second
waits()			# FIGURE NODE...
{
	local i
	for i in "${@:2}"; do
		awk -v figure="$1" -v began="$began" -v faults="$faults" -v ended="$ended" '
		function raise(name, ms) { if (ms > got[name]) got[name] = ms }
		function wait_end(at, k) {
			raise("longest", at - sent)
			if (at - sent > 1000) got["sum"] += at - sent
			for (k = 1; k <= count; k++)
				if (sent < fault[k] && fault[k] < at) {
					raise("since_fault", fault[k] - sent)
					sent = fault[k]
				}
			raise("since_fault", at - sent)
			sent = 0
		}
		BEGIN { count = split(faults, fault); sent = began }
		$1 * 1000 < began || $1 * 1000 > ended { next }
		($2 == "send" || $2 == "end") && (!sent || !lines++) { sent = $1 * 1000 }
		$2 == "delivered" { lines++; wait_end($1 * 1000) }
		END { if (sent) wait_end(ended); printf "%d\n", got[figure] }' "$work/n$i/seen"
	done | largest 1
}

# has_kept I NODE...: node I has had quorum and these members all the time.
has_kept()
{
	awk -v began="$began" -v nodes="${*:2}" '
		BEGIN { gsub(/ /, ".*", nodes) }
		$1 * 1000 < began { next }
		/ end|answer 0/ || (/view/ && $0 !~ "view [0-9]+ 1 .*" nodes) {
			printf "# after %.1f s: %s\n", $1 - began / 1000, $0
			exit 1
		}' "$work/n$1/seen"
}

all_kept() { local i; for i; do has_kept "$i" "$@" || return; done; }

stay()			# NODE...
{
	local i
	ok "nodes $* keep each other and quorum" all_kept "$@"
	for i; do
		ok "node $i loses no message" client_well "$i"
	done
}

go_on()			# NODE...
{
	note "Nodes $* wait at most $(waits longest "$@") ms, and $(waits sum "$@") ms in all."
	at_most "the longest wait after a fault" "$(waits since_fault "$@")" "$bound_ms"
}

# outage_with_stop I OUT IN SECONDS J: node J stops in order while node I is cut off.
outage_with_stop()
{
	hasten $$
	fault_begins line_loss "${@:1:3}"
	sleep 0.1
	fault_begins fault_signal TERM "$5"
	sleep "$4"
	line_loss "$1" 0 0
	chrt --other --pid 0 $$
	must "node $5 has stopped" eventually process_gone "${daemon[$5]}"
	end=$((SECONDS + bound_ms / 1000 + 1))
	fault_lasts
}
