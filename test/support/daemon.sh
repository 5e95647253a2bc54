# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A daemon of one node on the loopback interface, for tests that run in the build tree.  When the
# test ends, its directory $dir is removed, and the processes in $processes are killed.
# shellcheck shell=sh
top=$(cd "$(dirname "$0")" && pwd) || exit 99
top=${top%/test/*}
. "$top/test/support/check.sh"
built corosync
dir=$(mktemp -d "/tmp/$(basename "$0" .sh).XXXXXX") || exit 99
export COROSYNC_INSTANCE="test$$"
unset COROSYNC_ENGINE_DIR COROSYNC_MAIN_CONFIG_FILE
port=$((20000 + $$ % 40000))
failure_shows="$dir/out $dir/err"
processes=

processes_kill()
{
	for process in $processes; do
		kill -9 "$process" 2> /dev/null
	done
	processes=
}
trap 'processes_kill; rm -rf "$dir"' EXIT
trap 'exit 1' HUP INT TERM

# Repeats the command until it succeeds, for about a minute at most.
wait_for()		# COMMAND...
{
	for _ in $(seq 300); do
		"$@" > /dev/null 2>&1 && return
		sleep 0.2
	done
	return 1
}

# Waits until another process has written the text into a file of $dir.
text_wait()		# FILE TEXT
{
	wait_for grep -q -e "$2" "$dir/$1" || fail "no \"$2\" in $1" "$dir/$1"
}

# Prints a configuration with the log in $dir/log.  The test may set $cluster_name and $node_name.
configuration()
{
	cat << END
totem {
	version: 2
	cluster_name: ${cluster_name:-$COROSYNC_INSTANCE}
}
nodelist {
	node {
		ring0_addr: 127.0.0.1
		nodeid: 1
		port: $port${node_name:+
		name: $node_name}
	}
}
logging {
	to_stderr: no
	to_syslog: no
	to_logfile: yes
	logfile: $dir/log
}
END
}

# Starts a new daemon with all engines, and sets $daemon to its process.
daemon_start()		# FURTHER-SECTIONS
{
	rm -rf "$dir/run" "$dir/state" "$dir/log"
	{
		configuration
		printf 'system {\n\trun_dir: %s\n\tstate_dir: %s\n}\n' "$dir/run" "$dir/state"
		echo "$1"
	} > "$dir/conf"
	./corosync -f -p -c "$dir/conf" -i "$COROSYNC_INSTANCE" -e "$PWD/.libs" \
	    > "$dir/daemon" 2>&1 &
	daemon=$!
	processes="$processes $daemon"
	wait_for grep -q 'Completed service' "$dir/log" && return
	fail "the daemon does not start" "$dir/daemon" "$dir/log"
	exit 1
}
