# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Three nodes on loopback with a replica of the bank on each, and the shell to try them with.
# ./quickstart sources this file.  It provides say(), die(), user_settings, and the directories
# top, build and scratch.
# The variables are shared with other files, and lists of nodes and options are words.
# shellcheck shell=bash disable=SC2034,SC2154,SC2086
nodes="1 2 3"
declare -a mark

# The programs themselves rather than libtool's scripts around them: those take time to start.
program()			# PATH in the build tree
{
	local real
	real=$build/$(dirname "$1")/.libs/$(basename "$1")
	[ -x "$real" ] || real=$build/$1
	[ -x "$real" ] || die "the build made no $1"
	printf '%s\n' "$real"
}

programs_find()
{
	corosync=$(program corosync) || exit 1
	cfgtool=$(program corosync-cfgtool) || exit 1
	quorumtool=$(program corosync-quorumtool) || exit 1
	keygen=$(program corosync-keygen) || exit 1
	savings=$(program examples/savings/savings) || exit 1
	export LD_LIBRARY_PATH=$build/.libs${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
	export COROSYNC_ENGINE_DIR=$build/.libs
}

# --- the nodes ------------------------------------------------------------------------------------

# Our processes' command lines all carry $tag, so that a pid that is another's by now stays alone.
running()			# NODE daemon|savings
{
	local pid
	pid=$(cat "$work/n$1/$2.pid" 2> /dev/null) || return 1
	grep -qs -- "$tag" "/proc/$pid/cmdline"
}

node_signal()			# SIGNAL NODE daemon|savings
{
	running "$2" "$3" && kill -"$1" "$(cat "$work/n$2/$3.pid")" 2> /dev/null
}

cluster_stop()
{
	local i what pid
	for i in $nodes; do
		node_signal TERM "$i" savings
	done
	for i in $nodes; do
		node_signal TERM "$i" daemon
	done
	for ((what = 0; what < 100; what++)); do
		for i in $nodes; do
			{ running "$i" savings || running "$i" daemon; } && break
			[ "$i" != 3 ] || return 0
		done
		sleep 0.03
	done
	for i in $nodes; do
		node_signal KILL "$i" savings
		node_signal KILL "$i" daemon
	done
}

# Also what those that were killed left in shared memory; the names there carry the pids.
cluster_sweep()
{
	local pid link
	# Where the temporary directory is on a disk, the flight records are in shared memory.
	for link in "$work"/n*/run/flight*; do
		[ ! -L "$link" ] || rm -f "$(readlink "$link")"
	done
	while read -r pid; do
		rm -rf /dev/shm/qb-"$pid"-* /dev/shm/qb-*-"$pid"-*
	done < "$work/pids"
}

cluster_end()
{
	[ -z "${batch_pids-}" ] || kill $batch_pids 2> /dev/null
	cluster_stop
	cluster_sweep
}

port_taken()			# PORT
{
	grep -qis ":$(printf '%04x' "$1") " /proc/net/udp /proc/net/udp6
}

ports_choose()
{
	local try i
	for ((try = 0; try < 100; try++)); do
		port_base=$((20000 + RANDOM % 10000))
		for i in $nodes; do
			port_taken $((port_base + 2 * i)) && continue 2
		done
		return 0
	done
	die "no free UDP ports"
}

instance() { printf 'q%s-%s' "$1" "$$"; }

config_write()			# NODE
{
	local i
	{
		printf 'totem {\n\tversion: 2\n\tcluster_name: %s\n\tnodeid: %s\n' "$tag" "$1"
		printf '\tsilence_timeout: 200\n'
		printf '\tcrypto_cipher: aes256\n\tkeyfile: %s\n}\n' "$work/authkey"
		printf 'nodelist {\n'
		for i in $nodes; do
			printf '\tnode {\n\t\tring0_addr: 127.0.0.1\n\t\tport: %s\n' \
			    $((port_base + 2 * i))
			printf '\t\tnodeid: %s\n\t\tname: q%s\n\t}\n' "$i" "$i"
		done
		printf '}\nlogging {\n\tto_stderr: yes\n\tto_syslog: no\n\ttimestamp: hires\n}\n'
		printf 'system {\n\trun_dir: %s/run\n\tstate_dir: %s/state\n}\n' \
		    "$work/n$1" "$work/n$1"
		printf 'quorum {\n\tprovider: corosync_votequorum\n}\n'
	} > "$work/n$1/corosync.conf"
}

cluster_prepare()
{
	local i
	tag=quickstart-$$
	ports_choose
	mkdir "$scratch/$tag" || exit 1
	work=$scratch/$tag
	export QUICKSTART_CLUSTER=$work
	: > "$work/pids"
	"$keygen" -k "$work/authkey" > "$scratch/keygen.log" 2>&1 ||
		die "no key was made: $(cat "$scratch/keygen.log")"
	for i in $nodes; do
		mkdir -p "$work/n$i/run" "$work/n$i/state"
		config_write "$i"
		printf 'export COROSYNC_INSTANCE=%q COROSYNC_MAIN_CONFIG_FILE=%q\n' \
		    "$(instance "$i")" "$work/n$i/corosync.conf" > "$work/n$i/environment"
		: > "$work/n$i/daemon.log"
		: > "$work/n$i/savings.log"
		mark[i]=0
	done
}

# Of the job just started; disowned, so that bash says nothing when it is killed.
pid_note()			# NODE daemon|savings
{
	printf '%s\n' "$!" > "$work/n$1/$2.pid"
	printf '%s\n' "$!" >> "$work/pids"
	disown "$!"
}

daemon_start()			# NODE
{
	"$corosync" -f -i "$(instance "$1")" -c "$work/n$1/corosync.conf" \
	    < /dev/null >> "$work/n$1/daemon.log" 2>&1 &
	pid_note "$1" daemon
}

savings_start()			# NODE
{
	COROSYNC_INSTANCE=$(instance "$1") "$savings" serve ${savings_options-} "$tag" \
	    < /dev/null >> "$work/n$1/savings.log" 2>&1 &
	pid_note "$1" savings
}

# on NODE COMMAND...: as a client of that node.  Unlike a user, a script needs a time limit.
on() { timeout -k 2 20 "$top/scripts/shell/on" "$@"; }

bank() { local node=$1; shift; on "$node" "$savings" "$@"; }

# --- looking at it --------------------------------------------------------------------------------

# From here on the node's replica has said nothing yet.
marks_set()
{
	local i
	for i in $nodes; do
		mark[i]=$(wc -l < "$work/n$i/savings.log")
	done
}

# The last line that matches among those after the mark.
said()				# NODE PATTERN
{
	tail -n +$((mark[$1] + 1)) "$work/n$1/savings.log" | grep -E -e "$2" | tail -n 1 | grep .
}

log_show()
{
	local i
	for i in $nodes; do
		say "--- node $i: the daemon's last lines, then its replica's"
		tail -n 8 "$work/n$i/daemon.log"
		tail -n 4 "$work/n$i/savings.log"
	done >&2
}

# wait_for SECONDS WHAT COMMAND...
wait_for()
{
	local end=$((SECONDS + $1 + 1)) what=$2
	shift 2
	until "$@" > /dev/null; do
		[ $SECONDS -lt $end ] || {
			log_show
			die "gave up waiting: $what"
		}
		sleep 0.02
	done
}

# It said so, and it is so now.
view_of()			# COUNT NODE...
{
	local count=$1 i
	shift
	for i; do
		said "$i" "view: $count members" &&
		bank "$i" status | grep -Eq "^members( +[0-9]+/[0-9]+){$count}\$" || return 1
	done
}

settled_with()			# COUNT NODE...
{
	local i
	view_of "$@" || return 1
	shift
	for i; do
		said "$i" "settled:" && bank "$i" status | grep -q '^state  *settled' || return 1
	done
}

# --- the shell ------------------------------------------------------------------------------------

# The files of the build name the directories of an installation.
pkgconfig_write()
{
	local file
	mkdir "$work/pkgconfig" || exit 1
	for file in "$build"/lib/*.pc "$build"/lib/*/*.pc; do
		{
			printf 'libdir=%s\nincludedir=%s\n' "$build/.libs" "$top/include"
			grep -Ev '^(libdir|includedir)=' "$file"
		} > "$work/pkgconfig/${file##*/}"
	done
}

shell_rc()
{
	declare -p top build scratch work tag nodes corosync savings
	declare -f bank instance running node_signal pid_note daemon_start savings_start
	# Another terminal does not inherit these.
	declare -p LD_LIBRARY_PATH COROSYNC_ENGINE_DIR QUICKSTART_CLUSTER
	cat "$work/n1/environment"
	cat << 'END'
# A script that read this file too would return to node 1.
export -n BASH_ENV
# Compilers, pkg-config, CMake and Python find this build before an installed one.
export CPATH=$top/include${CPATH:+:$CPATH}
export LIBRARY_PATH=$build/.libs${LIBRARY_PATH:+:$LIBRARY_PATH}
export PKG_CONFIG_PATH=$work/pkgconfig${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}
export CMAKE_INCLUDE_PATH=$top/include${CMAKE_INCLUDE_PATH:+:$CMAKE_INCLUDE_PATH}
export CMAKE_LIBRARY_PATH=$build/.libs${CMAKE_LIBRARY_PATH:+:$CMAKE_LIBRARY_PATH}
export PYTHONPATH=$top/python${PYTHONPATH:+:$PYTHONPATH}
export PATH=$build/.libs:$build:$top/scripts/shell:$top/tools/fplay:$PATH
export PATH=$build/examples/chat/.libs:$build/examples/savings/.libs:$PATH
export PATH=$build/examples/broker/.libs:$PATH
kill_node() { node_signal "${2:-KILL}" "$1" daemon; }
start_node() {
	running "$1" daemon && { echo "node $1 runs"; return 1; }
	(umask 077 && daemon_start "$1")
}
PS1='quickstart\$ '
END
	# shellcheck disable=SC2016 # The new shell expands it.
	printf 'instance() { printf "q%%s-%s" "$1"; }\n' "$$"
}

shell_text()
{
	cat << 'END'

Three nodes are up, and the bank on each.  You are at node 1; "on N PROGRAM" runs at node N.  Try:

    corosync-cfgtool -s                     this node and its ring
    corosync-quorumtool                     its votes, and whether it has quorum
    corosync-cpgtool                        the process groups and their members
    corosync-fplay | tail                   the last events of its daemon, also of a dead one
    bank 1 deposit alice 100                bank N COMMAND; also: withdraw balance history digest
    bank 3 history alice
    on 2 chat                               a chat client; in other terminals too, see below
    kill_node 3                             SIGKILL to node 3's daemon
    bank 1 status                           who is left
    start_node 3                            and it is back
    corosync-cfgtool --ignore 3             be deaf to node 3 (do the like on 3: a partition)
    corosync-cfgtool --hear-all             take it back

END
	say "Logs: $work/n*/*.log"
	say "The same in another terminal: bash --rcfile $work/rc"
	say "Leave with: exit (or Ctrl-D); that stops all."
	say
}

shell()
{
	local i
	for i in $nodes; do
		daemon_start "$i"
		savings_start "$i"
	done
	wait_for 20 "three replicas in one group" settled_with 3 $nodes
	pkgconfig_write
	shell_rc > "$work/rc"
	shell_text
	# The user's programs get the user's settings, and not those of this script.
	eval "$user_settings"
	if [ -t 0 ]; then
		bash --noprofile --rcfile "$work/rc" -i
	else
		BASH_ENV=$work/rc bash --noprofile
	fi
	say "Stopping."
}
