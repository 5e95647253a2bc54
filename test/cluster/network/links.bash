# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Three nodes with several networks, their faults, and a load that notices each disturbance.  A
# script sources lib.bash before this file.
#
# Network N is the bridge brN, with the interface ethN and the addresses 10.77.N.I and fd77:N::I on
# node I.  Which link uses which network is a matter of link_prefix (lib.bash).
#
# shellcheck shell=bash disable=SC2034,SC2154
# shellcheck source=test/cluster/deliveries.bash
. "$here/deliveries.bash"

network_count=1
link_load=(--sizes 64-8192 --rate 300)	# options of each node's cpgload

# --- networks -------------------------------------------------------------------------------------

networks_make()		# COUNT
{
	local i n
	for ((n = network_count; n < $1; n++)); do
		echo "link add br$n up type bridge forward_delay 0 stp_state 0 mcast_snooping 0"
		for i in "${!ns[@]}"; do
			echo "link add sw$i-$n type veth peer name eth$n netns ${ns[i]}"
			echo "link set sw$i-$n master br$n up"
		done
	done | in_switch ip -batch - || bail "no further networks"
	for i in "${!ns[@]}"; do
		for ((n = network_count; n < $1; n++)); do
			echo "address add 10.77.$n.$i/24 dev eth$n"
			echo "address add fd77:$n::$i/64 dev eth$n nodad"
			echo "link set eth$n up"
		done | in_node "$i" ip -batch - || bail "no further addresses"
		in_node "$i" tee /proc/sys/net/ipv6/conf/all/keep_addr_on_down <<< 1
	done > /dev/null
	network_count=$1
}

# A virtual cable carries a train of segments as one packet.  After this, each packet travels alone,
# as on a real cable, so that a rule can see its size.
trains_split()
{
	local i n
	for i in "${!ns[@]}"; do
		for ((n = 0; n < network_count; n++)); do
			echo "link set eth$n gso_max_segs 1"
		done | in_node "$i" ip -batch - || bail "trains cannot be split"
	done
}

# link_rule I N RULE: node I applies this rule of nftables to what arrives from network N.
link_rule()
{
	in_node "$1" nft -f - <<- END || bail "nftables rules refused"
		add table inet links
		add chain inet links receive { type filter hook input priority 0; }
		add rule inet links receive iifname eth$2 $3
	END
}

# Prints the packets that the first rule with a counter has seen on node I.
link_counted()		# I
{
	in_node "$1" nft list table inet links | sed -n '/counter/{s/.*packets \([0-9]*\).*/\1/p;q}'
}

links_heal()
{
	local i
	for i in 1 2 3; do
		in_node "$i" nft 'add table inet links; delete table inet links'
	done
}

# link_cut I N in|out|both: on network N, node I hears nobody, is heard by nobody, or both.
link_cut()
{
	local i
	[ "$3" = out ] || link_rule "$1" "$2" drop
	for i in 1 2 3; do
		[ "$3" = in ] || [ "$i" = "$1" ] || link_rule "$i" "$2" "ip saddr 10.77.$2.$1 drop
		    add rule inet links receive ip6 saddr fd77:$2::$1 drop"
	done
}

# Prints the bytes that node I has sent into each network, by the count of the kernel.
networks_sent()		# I
{
	awk '$1 ~ /^eth/ { print substr($1, 4, 1), $10 }' "/proc/${ns[$1]}/net/dev"
}

# data_takes "N..." I...: each of these nodes sends its load into exactly these networks.  A network
# that has only probes gets much less than a quarter of the busiest one.
data_takes()
{
	local i used before=()
	for i in "${@:2}"; do
		before[i]=$(networks_sent "$i")
	done
	sleep 0.2
	for i in "${@:2}"; do
		used=$({ echo "${before[i]}"; networks_sent "$i"; } | awk '
			!($1 in sent) { sent[$1] = $2; next }
			{ if ((sent[$1] = $2 - sent[$1]) > most) most = sent[$1] }
			END {
				for (n = 0; n < 8 && most > 20000; n++)
					if (sent[n] > most / 4) print n
			}')
		[ "${used//$'\n'/ }" = "$1" ] || return 1
	done
}

# --- daemons and their load -----------------------------------------------------------------------

totem_lines() { printf -v totem_extra '\t%s\n' "$@"; }

# Makes a key, and sets `sealed` to the lines of the section totem that use it.
key_make()
{
	head -c 128 /dev/urandom > "$work/key" && chmod 400 "$work/key"
	sealed=("crypto_cipher: aes256" "crypto_hash: sha256" "keyfile: $work/key")
}

files_write() { conf_write 1; conf_write 2; conf_write 3; }

# Starts the clients, and waits until their group is complete.  The time of that is in load_since.
load_begin()
{
	local i
	for i in 1 2 3; do
		: > "$work/n$i/client"
		client_start "$i" --members 3 --progress 1 "${link_load[@]}"
	done
	until_true "${patience:-20}" all_members_are 3 1 2 3 || return 1
	load_since=$(now)
}

# Lets each client send its last message, and waits until all have received these.
load_end()
{
	local i
	kill -USR1 "${client[@]:1:3}" 2> /dev/null
	for i in 1 2 3; do
		until_true "${patience:-10}" process_gone "${client[i]}" ||
			kill -TERM "${client[i]}"
	done
}

# Prints the most changes that a client has seen between load_begin() and the last message.  The
# first event of each kind is no change.
load_changes()
{
	awk -v t0="$load_since" '
		FNR == 1 { rings = changes = 0 }
		$2 == "ring" && rings++ && $1 + 0 >= t0 + 0 { changes++ }
		$1 == "total" && $9 - 1 > changes { changes = $9 - 1 }
		changes > most { most = changes }
		END { print most + 0 }' "$work"/n[123]/client
}

# Prints how many messages the clients have missed together.  It fails if one has found a gap in the
# numbers, if nothing was sent, or if clients that missed nothing had different orders.
load_lost()
{
	awk '$1 == "total" { n++; sent += $3; received += $5; orders += !hash[$NF]++ }
		END {
			if (n != 3 || sent == 0 || (3 * sent == received && orders != 1))
				exit 1
			print 3 * sent - received
		}' "$work"/n[123]/client
}

# Ends the load and checks it.  A new ring of the same members fails, unless rings_allowed is set.
load_check()		# TEXT
{
	load_end
	deliveries_check "$1" "$work"/n[123]/client
	[ -n "${rings_allowed-}" ] || ok "$1: no new ring was formed" test "$(load_changes)" = 0
}

daemons_end()
{
	local i
	for i in 1 2 3; do
		! is_ours "${daemon[i]}" || kill -KILL "${daemon[i]}"
		! is_ours "${client[i]}" || kill -KILL "${client[i]}"
	done 2> /dev/null
	for i in 1 2 3; do
		until_true 5 process_gone "${daemon[i]}"
	done
}

# --- cases of a test ------------------------------------------------------------------------------

# Each case has new daemons, because a link that fails again soon must be sound for longer.
case_begin()		# NAME
{
	local i
	case_name=$1 failed_before=$test_failed
	[ -n "${files_kept-}" ] || files_write
	for i in 1 2 3; do
		: > "$work/n$i/daemon.log"
		daemon_start "$i"
	done
	load_begin || check "three nodes form a ring" false || finish
}

check() { ok "$case_name: $1" "${@:2}"; }
soon() { check "$1" until_true 10 "${@:2}"; }

case_end()
{
	load_check "$case_name"
	[ "$test_failed" = "$failed_before" ] || log_show
	daemons_end
	links_heal
}

# --- what the tools say ---------------------------------------------------------------------------

# tool I NAME ARGUMENT...: runs corosync-NAME on node I.  Its output is in $work/said.
tool()
{
	(client_exec "$1" timeout 20 "$(program "corosync-$2")" "${@:3}") > "$work/said" 2>&1
}

# path_has I NODE LINK KEY VALUE: node I has this statistic of its path to NODE.
path_has()
{
	tool "$1" cmapctl -m stats "stats.knet.node$2.link$3." &&
		grep -q -E "[.]$4 \(.*\) = $5\$" "$work/said"
}

# status_is I LINK NODE WORD: corosync-cfgtool -s on node I has this word for NODE on that link.
status_is()
{
	tool "$1" cfgtool -s
	awk -v link="$2" -v node="$3:" -v word="$4" '
		$1 == "LINK" { here = $3 == link }
		here && $1 == "nodeid:" && $2 == node && $3 ~ "^" word { found = 1 }
		END { exit !found }' "$work/said"
}

# links_are_connected LINK...: each node has exactly these links, and reaches both others on each.
links_are_connected()
{
	local i
	for i in 1 2 3; do
		tool "$i" cfgtool -s
		[ "$(awk '$1 == "LINK" { printf "%s ", $3 }' "$work/said")" = "$* " ] &&
			[ "$(grep -c -E ':\s+connected$' "$work/said")" = $((2 * $#)) ] || return 1
	done
}

# cases_run CASE...: calls the function case_CASE for each, or for those of the command line.
cases_run()
{
	local name
	[ ${#script_args[@]} -eq 0 ] || set -- "${script_args[@]}"
	for name; do
		"case_$name"
	done
	finish
}
