# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# For tests of quorum: files with chosen nodes, and what programs are told.
[ -n "${here-}" ] || . "$(dirname "${BASH_SOURCE[0]}")/../lib.bash"

timing=$'\tsilence_timeout: 300\n'
on() { local i=$1; shift; (client_exec "$i" "$@"); }
quorumtool() { local i=$1; shift; on "$i" "$(program corosync-quorumtool)" "$@"; }
reload() { on "$1" "$cfgtool" -R > /dev/null; }

# files_write "NODES" "LISTED NODES" [CONFIG_VERSION [LINES OF THE SECTION quorum]]
files_write()
{
	local i listed=$2 totem_extra=$timing conf_extra
	[ -z "${3-}" ] || totem_extra+="	config_version: $3"$'\n'
	conf_extra=$'quorum {\n\tprovider: corosync_votequorum\n'"${4-}"$'\n}'
	for i in $1; do
		conf_write "$i"
	done
}

start() { local i; for i; do daemon_start "$i"; done; }
stop()			# SIGNAL NODE...
{
	local i
	for i in "${@:2}"; do
		[ -n "${daemon[i]-}" ] || continue
		is_ours "${daemon[i]}" || continue
		kill "-$1" "${daemon[i]}"
		until_true 5 process_gone "${daemon[i]}"
	done
}

# Stops all daemons, and removes all that they have stored.
cluster_reset()
{
	stop TERM $(seq "$node_count")
	heal
	rm -rf "$work"/n*/state-* "$work"/n*/daemon.log
}

# ring_is Yes|No COUNT NODE...: each of the nodes is in a ring of so many, with or without quorum.
ring_is()
{
	local i text
	for i in "${@:3}"; do
		text=$(quorumtool "$i" -s 2> /dev/null)
		grep -q "^Quorate: *$1" <<< "$text" && grep -q "^Nodes: *$2$" <<< "$text" ||
			return 1
	done
}
becomes() { until_true 10 ring_is "$@"; }
expects() { quorumtool "$1" -s | grep -q "^Expected votes: *$2$"; }

# Starts the program `quorumclient MODE` on a node.  It writes to $work/nI/MODE.log.
observe()		# I MODE
{
	: > "$work/n$1/$2.log"
	client_exec "$1" "$(program test/cluster/quorumclient)" "$2" > "$work/n$1/$2.log" 2>&1 &
	pids+=($!)
	disown $!
	until_true 10 test -s "$work/n$1/$2.log"
}

# The same for a node that will lose quorum.  A program that reads an answer late would report an
# overlap that did not exist.
loser_observe() { observe "$1" ask && hasten $!; }

# cut_off_for SECONDS GROUP...: a partition that heals after this time.
cut_off_for()
(
	hasten "$BASHPID"
	partition "${@:2}"
	sleep "$1"
	heal
)

# Prints when a program of node I was first told of a ring of COUNT nodes with quorum after T0.
quorum_time()		# I T0 COUNT
{
	awk -v t0="$2" -v count="$3" '
		$2 == "nodes" { n = 0; for (k = 4; k <= NF; k++) n += $k !~ /^[-+]/ }
		$2 == "quorum" && $4 == 1 && n == count && $1 + 0 >= t0 + 0 {
			print $1; found = 1; exit
		}
		END { exit !found }' "$work/n$1/listen.log"
}

# Have the programs of these nodes been told of no loss of quorum since T0?
quorum_kept()		# T0 NODE...
{
	local i
	for i in "${@:2}"; do
		! awk -v t0="$1" '$1 + 0 >= t0 && $2 == "quorum" && $4 == 0' \
		    "$work/n$i/listen.log" | grep . || return
	done
}

# Runs the command with test/cluster/LIBRARY.so in the processes that it starts.
preloaded()		# LIBRARY COMMAND...
{
	ASAN_OPTIONS=${ASAN_OPTIONS-}:verify_asan_link_order=0 \
	    LD_PRELOAD=$(program "test/cluster/$1.so") "${@:2}"
}

# Prints when node I last answered "quorate", if it has given another answer since.
last_yes() { tail -n 1 "$work/n$1/ask.log" | awk '$3 == 0 { print $4 } END { exit $3 != 0 }'; }

# Prints by how many ms the last "quorate" of the losers came after the winner's new ring.  The
# number is negative when they knew first.
overlap()		# T0 WINNER COUNT LOSER...
{
	local won i
	until_true "${patience:-10}" quorum_time "$2" "$1" "$3" > "$work/won" || return
	won=$(cat "$work/won")
	for i in "${@:4}"; do
		until_true "${patience:-10}" last_yes "$i" || echo 1e12
	done | sort -g | tail -n 1 | { read -r i; minus "$i" "$won"; }
}
