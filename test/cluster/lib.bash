# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs real daemons in network namespaces of their own.  The *.test scripts source this file.
#
#	n1 ──┐
#	n2 ──┤ bridge in the namespace "switch"      10.77.0.I/24, fd77::I/64
#	n3 ──┘
#
# Each namespace exists as long as a sleeping process of the test.  Nothing is mounted or named, so
# nothing remains when the script is killed.  The tests run as root, and as any user who may make
# user namespaces.  Faults are signals, links of the bridge that are taken down, or nftables rules
# at the receivers.  A rule at the sender would give the sender an error.
#
# Times come from CLOCK_MONOTONIC, which is the same in all namespaces.  The program `fault` prints
# the time of the fault, and cpgload prints the time of each configuration change.
#
# `flavour` selects the daemon and the libcpg of its clients: `ours`, or the distribution's corosync
# with its default transport (`knet`) or with `udpu`.  The rest of the configuration is the same.
#
# The tests check outcomes and their causes, so that they hold on a busy machine.  Promised times
# are asserted in test/sim, and `measure` prints those of real daemons.
#
# Environment:	KEEP=1		keep the work directory
#		STOCK, STOCK_LIB  the distribution's daemon, and the directory of its libcpg.so.4
#		DAEMON_NICE	a nice value for our daemons in place of real-time priority, which
#				would starve other tests; test/queue sets it for the class `waits`
#		CONF_DEFAULTS=yes  for benchmarks: use the daemon's defaults for encryption, quorum
#				and the failure timeout, where the script sets nothing else
#		BUILD		top of the build tree (default: the working directory)
set -u
umask 022
export LC_ALL=C

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/../support/check.sh"
BUILD=$(cd "${BUILD:-.}" && pwd)

flavour=ours
STOCK=${STOCK:-/usr/sbin/corosync}
STOCK_LIB=${STOCK_LIB:-/usr/lib/$(uname -m)-linux-gnu}
# The namespaces of a killed test end after this time.  A running one must not reach it, although a
# busy machine can make it 50 times slower.
holder_seconds=${HOLDER_SECONDS:-20000}

pids=()			# the processes to kill at the end, in the order of their start

skip_long()		# TEXT
{
	skip "$1" "The case is too long for every run; the head of its test says how to run it."
}

# Skips a case whose daemons must carry a flood, unless they run as root.
may_flood()		# TEXT
{
	[ -z "${IN_USER_NAMESPACE-}" ] ||
		! skip "$1" "The case needs the socket buffers and the priority of root."
}

# Ends the test, because its further results would mean nothing.
bail()			# REASON
{
	echo "Bail out! $*"
	kill -TERM $$
	exit 1
}

# at_most TEXT VALUE LIMIT [UNIT]: checks that VALUE is a number and at most LIMIT.  An empty VALUE
# fails.
at_most()
{
	local text=$1 value=$2 limit=$3 unit=${4:-ms}
	ok "$text: ${value:-nothing} $unit, at most $limit" \
	    awk -v v="$value" -v l="$limit" 'BEGIN { exit !(v != "" && v + 0 <= l + 0) }'
}

finish()
{
	echo "1..$test_count"
	[ "$test_failed" -eq 0 ] || log_show
	checks_end
}

# --- programs ------------------------------------------------------------------------------------

# Prints the path of the program itself instead of libtool's wrapper, which starts more slowly.
program()		# PATH in the build tree
{
	local real
	real=$BUILD/$(dirname "$1")/.libs/$(basename "$1")
	[ -x "$real" ] || real=$BUILD/$1
	[ -x "$real" ] || real=$(command -v "$(basename "$1")")
	[ -n "$real" ] || { echo "Bail out! no program $1" >&2; exit 1; }
	echo "$real"
}

programs_find()
{
	corosync=$(program "${COROSYNC:-corosync}") || exit 1
	cpgload=$(program test/cluster/cpgload) || exit 1
	fault=$(program test/cluster/fault) || exit 1
	cfgtool=$(program corosync-cfgtool) || exit 1
	export LD_LIBRARY_PATH=$BUILD/.libs${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
	export COROSYNC_ENGINE_DIR=${COROSYNC_ENGINE_DIR:-$BUILD/.libs}
}

now() { "$fault" now; }

# Prints A - B with three decimals.
minus() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.3f\n", a - b }'; }

# --- namespaces -----------------------------------------------------------------------------------

# After the end of a process the kernel gives its pid to others, such as those of another test.  So
# all processes of this test have a variable in their environment.
export CLUSTER_TEST=$$
is_ours()		# PID
{
	local entry
	# A subshell shows the environment with which this script began.
	! grep -qs "^PPid:.$$\$" "/proc/$1/status" || return 0
	while read -r -d "" entry; do
		[ "$entry" != "CLUSTER_TEST=$$" ] || return 0
	done 2> /dev/null < "/proc/$1/environ"
	return 1
}

# Starts the test again in a mount namespace of its own, unless it has one.  further_namespaces can
# hold more options for unshare.
mounts_own()
{
	local options
	[ -z "${CLUSTER_MOUNTS-}" ] || return 0
	for options in --mount "--user --map-root-user --net --mount"; do
		options+=" ${further_namespaces-}"
		# shellcheck disable=SC2086  # These are several words.
		! unshare $options true 2> /dev/null ||
			CLUSTER_MOUNTS=1 exec unshare $options "$BASH" "$0" "${script_args[@]}"
	done
	skip_all "Mount namespaces are not permitted."
}

cluster_end()
{
	local i status=$?
	trap - EXIT HUP INT TERM
	for ((i = ${#pids[@]} - 1; i >= 0; i--)); do
		is_ours "${pids[i]}" && kill -KILL "${pids[i]}" 2> /dev/null
	done
	wait 2> /dev/null
	# Killed clients and daemons leave files of libqb, whose names contain their pids.
	for i in "${pids[@]}"; do
		[ -e "/proc/$i" ] && ! is_ours "$i" && continue
		rm -rf /dev/shm/qb-"$i"-* /dev/shm/qb-*-"$i"-*
	done
	# Where the work directory is on a disk, the flight records are elsewhere.
	[ -n "${KEEP-}" ] ||
		find "$work" -name 'flight*' -type l -exec readlink {} + | xargs -r rm -f
	if [ -n "${KEEP-}" ]; then
		note "left the files in $work"
	else
		rm -rf "$work"
	fi
	exit $status
}

# Starts a process that holds a new network namespace.  Its pid is in `holder`.
namespace_new()
{
	unshare --net sleep "$holder_seconds" &
	holder=$!
	pids+=("$holder")
	disown "$holder"
	local i
	for ((i = 0; i < 2000; i++)); do
		[ "$(readlink "/proc/$holder/ns/net")" != "$(readlink /proc/self/ns/net)" ] &&
			return 0
		sleep 0.01
	done
	return 1
}

in_switch() { nsenter --net="/proc/$switch/ns/net" -- "$@"; }
in_node() { local i=$1; shift; nsenter --net="/proc/${ns[i]}/ns/net" -- "$@"; }
# For background jobs: the subshell itself becomes the command, so $! is the pid of the command.
in_switch_exec() { exec nsenter --net="/proc/$switch/ns/net" -- "$@"; }
in_node_exec() { local i=$1; shift; exec nsenter --net="/proc/${ns[i]}/ns/net" -- "$@"; }

# cluster_begin N: makes N nodes on one bridge.  No program runs on them yet.
cluster_begin()
{
	local i reason
	node_count=$1
	PATH=$PATH:/usr/sbin:/sbin	# Debian gives these only to root.
	for i in unshare nsenter ip nft; do
		command -v $i > /dev/null || skip_all "The program $i is missing."
	done
	if ! reason=$(unshare --net true 2>&1); then
		[ -z "${IN_USER_NAMESPACE-}" ] &&
			unshare --user --map-root-user --net true 2> /dev/null ||
			skip_all "Network namespaces are not permitted." "$reason"
		export IN_USER_NAMESPACE=1
		exec unshare --user --map-root-user --net "$BASH" "$0" "${script_args[@]}"
	fi
	programs_find
	work=$(mktemp -d) || exit 1
	trap cluster_end EXIT
	trap 'exit 99' HUP INT TERM
	if [ -n "${CONF_DEFAULTS-}" ]; then
		export COROSYNC_TOTEM_AUTHKEY_FILE=$work/default.key
		(umask 277 && head -c 256 /dev/urandom > "$work/default.key")
	fi
	namespace_new || skip_all "Network namespaces are not permitted."
	switch=$holder
	in_switch ip link add br0 type bridge forward_delay 0 stp_state 0 mcast_snooping 0 \
	    2> "$work/reason" || skip_all "The kernel has no bridges." "$(cat "$work/reason")"
	in_switch ip link set br0 up
	ns=() daemon=() client=() gone=()
	loss_permille=0 icmp_filtered= frames_dropped=
	for ((i = 1; i <= node_count; i++)); do
		node_new "$i"
	done
	in_node 1 nft add table inet faults 2> "$work/reason" ||
		skip_all "The kernel has no nftables." "$(head -n 1 "$work/reason")"
}

node_new()		# I
{
	local i=$1
	namespace_new || skip_all "Network namespaces are not permitted."
	ns[i]=$holder
	gone[i]= rejects[i]= large_dropped[i]=
	in_switch ip link add "sw$i" type veth peer name eth0 netns "${ns[i]}" ||
		skip_all "The kernel has no veth devices."
	in_switch ip link set "sw$i" master br0 up
	in_node "$i" ip link set lo up
	in_node "$i" ip address add "10.77.0.$i/24" dev eth0
	in_node "$i" ip address add "fd77::$i/64" dev eth0 nodad 2> /dev/null
	in_node "$i" ip link set eth0 up
	# After the loss of a packet, the kernel repeats a request for a hardware address only after
	# a second.  This delay would hide the times of the daemon.
	in_node "$i" sh -c 'for f in /proc/sys/net/ipv[46]/neigh/eth0/retrans_time_ms; do
		echo 100 > $f
	done' 2> /dev/null
	mkdir -p "$work/n$i/run" "$work/n$i/state"
}

# Both ends of each cable have this rate.  The switch has 128 KiB for each port, and a node has the
# usual queue of 1,000 packets.
lines_limit()		# RATE
{
	local i shape="root tbf rate $1 burst ${LINE_BURST:-32k} limit"
	for ((i = 1; i <= node_count; i++)); do
		# shellcheck disable=SC2086  # These are several words.
		in_switch tc qdisc add dev "sw$i" $shape 128k &&
			in_node "$i" tc qdisc add dev eth0 $shape "${LINE_QUEUE:-1500k}" || return 1
	done
}

# --- faults in the network -----------------------------------------------------------------------

# Sets the receive rules of a node from gone[], rejects[], large_dropped[], loss_permille,
# icmp_filtered and frames_dropped.
rules_apply()		# I
{
	local i=$1 peer
	{
		echo "table inet faults"
		echo "delete table inet faults"
		echo "table inet faults { chain receive { type filter hook input priority 0;"
		for peer in ${gone[i]}; do
			echo "ip saddr 10.77.0.$peer drop"
			echo "ip6 saddr fd77::$peer drop"
		done
		[ -z "${rejects[i]}" ] || echo "udp dport 5405 reject"
		if [ -n "$icmp_filtered" ]; then
			echo "icmp type destination-unreachable drop"
			echo "icmpv6 type destination-unreachable drop"
		fi
		[ -z "${large_dropped[i]}" ] || echo "udp length > ${large_dropped[i]} drop"
		# This is the sixth byte of the datagram, after the UDP header.
		[ -z "$frames_dropped" ] || echo "udp dport 5405 @th,104,8 $frames_dropped drop"
		if [ "$loss_permille" -gt 0 ]; then
			echo "meta l4proto udp counter"
			echo "meta l4proto udp numgen random mod 1000 < $loss_permille counter drop"
		fi
		echo "}"
		echo "}"
	} | in_node "$i" nft -f - || bail "nftables rules refused"
}

rules_apply_all()
(
	for ((i = 1; i <= node_count; i++)); do
		rules_apply "$i" &
	done
	wait
)

# partition "1 2" "3": nodes in different groups no longer hear each other.
partition()
{
	local i j group
	for ((i = 1; i <= node_count; i++)); do
		gone[i]=
		for group in "$@"; do
			case " $group " in *" $i "*) continue ;; esac
			for j in $group; do
				gone[i]="${gone[i]} $j"
			done
		done
	done
	rules_apply_all
}

# one_way FROM TO: node TO no longer hears node FROM.
one_way()
{
	gone[$2]="${gone[$2]} $1"
	rules_apply "$2"
}

heal()
{
	local i
	for ((i = 1; i <= node_count; i++)); do
		gone[i]= rejects[i]=
	done
	rules_apply_all
}

# The firewall of node I answers frames with "port unreachable".
port_reject() { rejects[$1]=yes; rules_apply "$1"; }

# large_drop I BYTES: node I no longer receives datagrams larger than BYTES, as on a path with a
# smaller MTU than expected.  An empty BYTES ends this.
large_drop() { large_dropped[$1]=$2; rules_apply "$1"; }
loss() { loss_permille=$1; rules_apply_all; }
# Prints two numbers: how many datagrams arrived since loss(), and how many of them were dropped.  A
# segment train counts as one datagram.
loss_count() { in_node "$1" nft list ruleset | sed -n 's/.*counter packets \([0-9]*\).*/\1/p'; }
# Drops all frames of one type (exec/totem/wire/wire.h), or none if the type is empty.
frames_drop() { frames_dropped=$1; rules_apply_all; }
icmp_filter() { icmp_filtered=$1; rules_apply_all; }
cable_pull() { in_switch ip link set "sw$1" down; }
cable_plug() { in_switch ip link set "sw$1" up; }

# --- daemons --------------------------------------------------------------------------------------

address() { if [ "${family-4}" = 6 ]; then echo "fd77::$1"; else echo "10.77.0.$1"; fi; }

# The addresses of each link without the number of the node, if the file has not just link 0.
link_prefix=()

# With this line in the section totem, no wait of a test lasts until a silent node is excluded.
long_silence=$'\tsilence_timeout: 60000\n'

# A file gets the following lines unless the test has its own, so that frames can be read, and each
# partition goes on.  With conf_defaults=yes it gets none of them.
conf_defaults=${CONF_DEFAULTS-}
no_provider='quorum { provider: none }'
# A test has the default failure timeout of three nodes, whatever their number, so that a busy
# machine excludes none.  Measurements, and tests whose subject is timing, have a short one.
quorum_silence=$'\tsilence_timeout: 5500\n'
short_silence=$'\tsilence_timeout: 700\n'
fallback_silence=$short_silence
[[ $0 != *.test ]] || fallback_silence=$quorum_silence

test_sets() { [[ "${totem_extra-} ${conf_extra-}" =~ (^|[[:space:]])($1): ]]; }	# KEY|KEY...

fallback_silence_print()
{
	[ "$flavour" = ours ] && [ -z "$conf_defaults" ] || return 0
	test_sets 'silence_timeout|token|provider' || printf '%s' "$fallback_silence"
}

# With CONF_DEFAULTS, the distribution's daemon is told what ours does by default.  It can encrypt
# only with knet.
fallback_encryption_print()
{
	! test_sets 'secauth|crypto_cipher|crypto_hash' || return 0
	if [ -z "$conf_defaults" ] || [ "$flavour" = udpu ]; then
		printf '\tsecauth: off\n'
	elif [ "$flavour" != ours ]; then
		printf '\t%s\n' "secauth: on" "keyfile: $work/default.key"
	fi
}

fallback_provider_print()	# I
{
	! test_sets provider || return 0
	if [ "$flavour" != ours ]; then
		[ -z "$conf_defaults" ] || printf 'quorum {\n\tprovider: corosync_votequorum\n}\n'
	elif [ -z "$conf_defaults${lacks_none[$1]-}" ]; then
		# Version 0.6.0 takes this line for an unknown provider, and turns the bypass off.
		[[ $("${corosync:-true}" -v) == *+0.6.* ]] || echo "$no_provider"
	fi
}

transport_name()
{
	case $flavour in
	ours) echo "${transport:-udpu}" ;;
	*) echo "$flavour" ;;
	esac
}

# conf_write I: writes the configuration of a node.  It uses the variables transport, cluster_name,
# family, listed (the nodes; default: all), link_prefix, totem_extra, system_extra, conf_extra
# (whole sections), and lacks_none[I] for a release that does not know `provider: none`.
conf_write()
{
	local i=$1 k link
	{
		echo "totem {"
		echo "	version: 2"
		echo "	cluster_name: ${cluster_name:-test}"
		echo "	transport: $(transport_name)"
		fallback_silence_print
		printf '%s' "${totem_extra-}"
		fallback_encryption_print
		echo "}"
		echo "nodelist {"
		for k in ${listed-$(seq "$node_count")}; do
			echo "	node {"
			[ ${#link_prefix[@]} -gt 0 ] || echo "		ring0_addr: $(address "$k")"
			for link in "${!link_prefix[@]}"; do
				echo "		ring${link}_addr: ${link_prefix[link]}$k"
			done
			echo "		nodeid: $k"
			echo "		name: n$k"
			echo "	}"
		done
		echo "}"
		echo "logging {"
		echo "	to_stderr: yes"
		echo "	to_syslog: no"
		echo "	timestamp: hires"
		echo "	debug: ${debug:-off}"
		echo "}"
		[ "$flavour" != ours ] || {
			echo "system {"
			echo "	state_dir: ${state_dir:-$work/n$i/state}"
			printf '%s' "${system_extra-}"
			echo "}"
		}
		printf '%s\n' "${conf_extra-}"
		fallback_provider_print "$i"
	} > "$work/n$i/corosync.conf"
}

instance() { echo "ct$$n$1"; }

# The shell becomes the daemon.  The distribution's daemon has one lock file and one state directory
# for each machine, so each of its instances gets private directories.  It may come from an unpacked
# package.  daemon_prefix can hold a command that runs our daemon.
daemon_exec()		# I
{
	local i=$1
	[ "$flavour" != ours ] ||
		in_node_exec "$i" ${daemon_prefix-} "$fault" run "$corosync" -f \
		    ${daemon_options-} -i "$(instance "$i")" --run-dir "$work/n$i/run" \
		    -c "$work/n$i/corosync.conf"
	export LD_LIBRARY_PATH=$STOCK_LIB
	in_node_exec "$i" unshare --mount sh -c '
		mount -t tmpfs none /run && mount -t tmpfs none /var/lib &&
			mkdir /var/lib/corosync || exit 1
		exec "$@"' sh "$fault" run "$STOCK" -f -c "$work/n$i/corosync.conf"
}

# Runs the command that makes a background job a daemon, with DAEMON_NICE.
nicely()		# COMMAND...
{
	if [ -n "${DAEMON_NICE-}" ]; then
		local daemon_options="-p ${daemon_options-}"
		renice -n "$DAEMON_NICE" -p "$BASHPID" > /dev/null 2>&1
	fi
	"$@"
}

# daemon_start I: starts a daemon with the configuration of the node, and sets daemon[I].
daemon_start()
{
	local i=$1
	[ -f "$work/n$i/corosync.conf" ] || conf_write "$i"
	: > "$work/n$i/started"
	nicely daemon_exec "$i" > "$work/n$i/started" 2>> "$work/n$i/daemon.log" &
	daemon[i]=$!
	pids+=("${daemon[i]}")
	disown "${daemon[i]}"
}

daemon_alive() { kill -0 "${daemon[$1]}" 2> /dev/null; }
daemon_pid() { echo "${daemon[$1]-}"; }

thread_is_busy()	# DIRECTORY
{
	local state
	read -r state 2> /dev/null < "$1/stat" && [[ ${state##*) } == [RD]* ]]
}

# Waits until the log has the lines about all that the daemon has done.  A line wakes the thread
# that writes it, which sleeps only when none is left.  So it is enough to see the main thread and
# then each other thread asleep.  Under load the main thread never sleeps, so its wait is short.
log_settle()		# I
{
	local pid thread tries
	pid=$(daemon_pid "$1")
	[ -n "$pid" ] || return 0
	for ((tries = 0; tries < 10; tries++)); do
		thread_is_busy "/proc/$pid" || break
		sleep 0.01
	done
	for thread in "/proc/$pid/task"/*; do
		[ "${thread##*/}" != "$pid" ] || continue
		while thread_is_busy "$thread" && ((tries++ < 500)); do
			sleep 0.01
		done
	done
}

log_matches() { grep -q -s -E -e "$2" "$work/n$1/daemon.log"; }
log_has() { log_matches "$@" || { log_settle "$1"; log_matches "$@"; }; }
log_count() { log_settle "$1"; grep -c -E -e "$2" "$work/n$1/daemon.log"; }
log_lacks() { ! log_has "$@"; }
# For an event that is still to come.
log_gets() { until_true 5 log_matches "$@"; }

logs_clear()
{
	local i
	for ((i = 1; i <= node_count; i++)); do
		log_settle "$i"
	done
	truncate -s 0 "$work"/n*/daemon.log
}

# departed I CAUSE: a log has this cause for the departure of node I.  Last words count as "port
# closed".  Nothing else has that effect with long_silence, or while ICMP is filtered.
departed()
{
	local words="is gone .$2"
	[ "$2" != left ] || words="has (announced its leave|left cleanly)"
	until_true 5 grep -q -E "Node $1 .n$1. $words" "$work"/n*/daemon.log
}

log_show()
{
	local i
	for ((i = 1; i <= ${node_count:-0}; i++)); do
		[ ! -f "$work/n$i/daemon.log" ] ||
			tail -n 15 "$work/n$i/daemon.log" | sed "s/^/# n$i: /"
		[ ! -f "$work/n$i/client" ] || tail -q -n 3 "$work/n$i"/client{,.err} 2>&1 |
			sed "s/^/# client $i: /"
	done
}

# fault_signal SIGNAL I: sends a signal to a daemon, and prints the time.  After SIGKILL it waits
# until the next daemon can start.
fault_signal()
{
	"$fault" signal "$(kill -l "$1")" "${daemon[$2]}" || return
	[ "$1" != KILL ] || until_true 5 process_gone "${daemon[$2]}"
}

# try_for SECONDS COMMAND...: repeats the command until it succeeds or the time is over.  A long
# wait asks less often, which leaves the processors to other tests.
try_for()
{
	local end=$((SECONDS + $1 + 1)) asked_count=0
	shift
	while ! "$@"; do
		[ $SECONDS -lt $end ] || return 1
		sleep "$((++asked_count < 10 ? 3 : 10))e-2"
	done
}

# Sets `limit_s` to the time limit for something that an idle machine does within SECONDS.  The
# limit only ends a test that has failed, so it is generous, and grows with the load.
limit_choose()		# SECONDS
{
	local average runnable
	read -r average _ _ runnable _ < /proc/loadavg
	average=${average%.*} runnable=${runnable%/*}
	limit_s=$(($1 + 15 + 3 * (average > runnable ? average : runnable)))
}

# until_true SECONDS COMMAND...: waits for an outcome that an idle machine reaches within SECONDS.
until_true()
{
	local limit_s
	limit_choose "$1"
	try_for "$limit_s" "${@:2}"
}

# The files of a process stay open until its last thread has ended.
process_gone()
{
	! kill -0 "$1" 2> /dev/null || grep -qsz 'State:.Z.*Threads:.1\b' "/proc/$1/status"
}

# Gives a process real-time priority where that is permitted.
hasten() { chrt --rr --pid 1 "$1" 2> /dev/null || :; }

# promptly COMMAND...: for a fault that a busy machine must not prolong.
promptly() (hasten "$BASHPID"; "$@")

# pause_for SECONDS PID...: stops the processes for that time.
pause_for()
(
	hasten "$BASHPID"
	kill -STOP "${@:2}"
	sleep "$1"
	kill -CONT "${@:2}"
)

# --- clients --------------------------------------------------------------------------------------

# The shell becomes a client program of that node.
client_exec()		# I COMMAND...
{
	local i=$1
	shift
	[ "$flavour" = ours ] || export LD_LIBRARY_PATH=$STOCK_LIB
	export COROSYNC_INSTANCE
	COROSYNC_INSTANCE=$(instance "$i")
	in_node_exec "$i" "$@"
}

# client_start I [OPTION...]: starts a cpgload on that node, which writes its events to
# $work/nI/client.
client_start()
{
	local i=$1
	shift
	: > "$work/n$i/client"
	client_exec "$i" "$cpgload" --events "$@" > "$work/n$i/client" 2> "$work/n$i/client.err" &
	client[i]=$!
	pids+=("${client[i]}")
	disown "${client[i]}"
}

# Whether the client runs.  It ends when it finds a lost, repeated or damaged message, and then this
# prints its last messages.
client_well()
{
	kill -0 "${client[$1]}" 2> /dev/null && return
	sed "s/^/# client $1: /" "$work/n$1/client.err"
	sed -n "s/.*\\[IPC .*client pid ${client[$1]}/# daemon $1: &/p" "$work/n$1/daemon.log"
	return 1
}

# delivery_gap I SINCE: prints the longest time in ms in which the client of node I, which runs with
# --progress 1, received nothing.
delivery_gap()
{
	awk -v since="$2" -v now="$(now)" '
		function gap_end(at) { if (at - last > gap) gap = at - last; last = at }
		BEGIN { last = since }
		$2 != "progress" || $3 == received { next }
		{ received = $3 }
		$1 + 0 >= since + 0 { gap_end($1) }
		END { gap_end(now); printf "%.1f\n", gap }' "$work/n$1/client"
}

# Prints how many messages the client of node I, which runs with --progress, has received.
delivered() { awk '$2 == "progress" { n = $3 } END { print n + 0 }' "$work/n$1/client"; }
delivered_above() { [ "$(delivered "$1")" -gt "$2" ]; }
# delivers I COUNT: waits until that client has received so many more.
delivers() { until_true 15 delivered_above "$1" $(($(delivered "$1") + $2)); }

# keys_follow FILE I OPTION...: starts corosync-cmapctl on node I, and waits until it tracks its
# keys.  Its pid is in `follower`.
keys_follow()
{
	: > "$1"
	client_exec "$2" "$(program corosync-cmapctl)" "${@:3}" >> "$1" 2>&1 &
	follower=$!
	pids+=("$follower")
	disown "$follower"
	until_true 5 grep -q '^Type' "$1" || bail "corosync-cmapctl tracks no keys"
}

client_ready() { grep -q ' ready' "$work/n$1/client" 2> /dev/null; }

# Prints the time of the first configuration change that the client of node I saw at or after T0
# with COUNT members (- : any number).  Fails if there is none yet.
config_time()		# I T0 COUNT
{
	awk -v t0="$2" -v count="$3" '
		$2 == "config" && $1 + 0 >= t0 + 0 && (count == "-" || $3 == count) {
			print $1; seen = 1; exit
		}
		END { exit !seen }' "$work/n$1/client" 2> /dev/null
}

# The same for changes of the ring.
ring_time()		# I T0 COUNT
{
	awk -v t0="$2" -v count="$3" '
		$2 == "ring" && $1 + 0 >= t0 + 0 && $3 == count { print $1; seen = 1; exit }
		END { exit !seen }' "$work/n$1/client" 2> /dev/null
}

# repair_time I T0 COUNT [SECONDS]: prints the ms from T0 to that change, or nothing if it does not
# come.
repair_time()
{
	until_true "${4:-${patience:-10}}" config_time "$1" "$2" "$3" > "$work/when" &&
		minus "$(cat "$work/when")" "$2"
}

# Prints the number of members that the client of node I saw in its last configuration change.
members_now()
{
	awk '$2 == "config" { n = $3 } END { print n + 0 }' "$work/n$1/client" 2> /dev/null
}
members_are() { [ "$(members_now "$1")" = "$2" ]; }

all_members_are()	# COUNT [NODE...]
{
	local count=$1 i
	shift
	[ $# -gt 0 ] || set -- $(seq "$node_count")
	for i in "$@"; do
		members_are "$i" "$count" || return 1
	done
}

# Whether the client of node I has seen no configuration change since T0.
no_config_since() { ! config_time "$1" "$2" - > /dev/null; }

# cluster_run N [CLIENT_OPTION...]: starts N nodes with a daemon and a client each, and waits until
# all clients have the same members.
cluster_run()
{
	local i
	cluster_begin "$1"
	shift
	for ((i = 1; i <= node_count; i++)); do
		daemon_start "$i"
	done
	clients_run "$@"
}

clients_run()
{
	local i
	for ((i = 1; i <= node_count; i++)); do
		client_start "$i" "$@"
	done
	ok "$node_count nodes form one ring" until_true 20 all_members_are "$node_count" || finish
}

# resident_at_most WHAT PID KIB: checks the resident memory.
resident_at_most()
{
	if grep -q libasan "/proc/$2/maps"; then
		skip "$1: $(rss_kb "$2") KiB" "The address sanitizer keeps freed memory."
	else
		at_most "$1" "$(rss_kb "$2")" "$3" KiB
	fi
}
rss_kb() { awk '/^VmRSS:/ { print $2 }' "/proc/$1/status"; }

# Prints "KIND COUNT" for the descriptors of a process.  Helper threads hold a file of the node
# while they sync it, and others for a moment.  So each kind has the least of five counts, and a
# file of the node counts only from its second descriptor.
descriptors_by_kind()	# PID
{
	local look
	for look in 1 2 3 4 5; do
		find "/proc/$1/fd" -mindepth 1 -printf "$look %l\n" 2> /dev/null
		sleep 0.05
	done | awk -v work="$work/" '
		NF < 2 || index($2, work) == 1 && !seen[$1, $2]++ { next }
		{ gsub(/:?\[?[0-9]+\]?/, "", $2); kinds[$2]; count[$2, $1]++ }
		END {
			for (kind in kinds) {
				least = count[kind, 1] + 0
				for (i = 2; i <= 5; i++)
					if (count[kind, i] + 0 < least) least = count[kind, i] + 0
				if (least > 0) print kind, least
			}
		}' | sort
}
descriptors() { descriptors_by_kind "$1" | awk '{ sum += $2 } END { print sum }'; }

script_args=("$@")
