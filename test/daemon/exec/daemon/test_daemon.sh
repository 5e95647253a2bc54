#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests the daemon as users see it, with one node on the loopback interface: options, exit statuses,
# sample files, background and foreground, the lock, readiness, log rotation and signals.  Run it in
# the build tree.
. "$(dirname "$0")/../../../support/daemon.sh"
corosync=$(pwd)/corosync
name=$COROSYNC_INSTANCE
savings=
unset COROSYNC_INSTANCE

daemon_pid() {
	cat "$dir/run/corosync.pid" 2>/dev/null
}

trap 'processes="$(daemon_pid) $savings"; processes_kill; rm -rf "$dir"' EXIT

# status WANTED ARGUMENT...: runs the daemon and checks its exit status.  The output is in $dir/out.
status() {
	wanted=$1
	shift
	timeout 10 "$corosync" "$@" >"$dir/out" 2>&1
	got=$?
	[ "$got" = "$wanted" ] && return
	echo "status $got, wanted $wanted: corosync $*"
	cat "$dir/out"
	return 1
}

said() {
	grep -q -e "$1" "$dir/out"
}

logged() {
	for _ in $(seq 200); do
		grep -q -e "$1" "$dir/log" 2>/dev/null && return
		sleep 0.1
	done
	return 1
}

# Whether the process has ended.  It may still be a zombie, because process 1 must reap it.
gone() {
	for _ in $(seq 200); do
		kill -0 "$1" 2>/dev/null || return 0
		! grep -q "^State:[[:space:]]*Z" "/proc/$1/status" 2>/dev/null || return 0
		sleep 0.1
	done
	return 1
}

mkdir "$dir/engines"
cluster_name=$name
configuration >"$dir/conf"
echo "quorum { provider: none }" >>"$dir/conf"
sed 's/nodeid: 1/nodeid: 1x/' "$dir/conf" >"$dir/bad"
sed 's/version: 2/version: 2\n\tsecauth: on\n\tkeyfile: KEY/' "$dir/conf" |
	sed "s|KEY|$dir/key|" >"$dir/sealed"
set -- -p -c "$dir/conf" -i "$name" --run-dir "$dir/run" --state-dir "$dir/state" -e "$dir/engines"

# Runs the commands of the unit that follow the end of the daemon, with another systemctl.
unit=$top/init/corosync.service.in
mkdir "$dir/stubs"
printf '#!/bin/sh\necho "$@" >"%s/started"\n[ "$1" != is-active ]\n' "$dir" >"$dir/stubs/systemctl"
printf '#!/bin/sh\n' >"$dir/stubs/sleep"
chmod +x "$dir/stubs/"*
restarts()		# SERVICE_RESULT EXIT_STATUS
{
	rm -f "$dir/started"
	after=$("$top/test/support/unit_command.sh" "$unit")
	SERVICE_RESULT=$1 EXIT_STATUS=$2 PATH=$dir/stubs:$PATH sh -c "$after" &&
		grep -q ' start ' "$dir/started" 2>/dev/null
}
restarts_not() { ! restarts "$@"; }
for status in KILL SEGV 15; do
	check "systemd starts the daemon again after status $status" restarts exit-code $status
done
for status in 1 8 16 17 18; do
	check "systemd does not start it again after status $status" restarts_not exit-code $status
done
check "systemd does not start a daemon that was stopped" restarts_not success 0
check "the manual page names these statuses" \
	grep -q '^not after 1, 8, 16, 17 and 18,' "$top/man/corosync.8"

check "corosync -v" status 0 -v
packaged=$(sed -n '1s/.*(\(.*\)-.*/\1/p' "$top/debian/changelog")
check "corosync -v has the version of the packages" \
	said "^Corosync Cluster Engine, version '$packaged'$"
check "corosync -v has a version that crmsh can read" said "version '3[.0-9]*'"
for line in "Built-in features" "Available crypto models" "Available crypto ciphers" \
    "Available crypto hashes" "Available compression models"; do
	check "corosync -v has the line $line" said "^$line:"
done
check "help" status 0 --help
check "unknown option" status 1 --frobnicate
check "argument that is not an option" status 1 stop
check "the argument start is accepted" status 0 -v start
check "invalid instance name" status 1 -i ../x
check "invalid node id" status 1 --nodeid 0
# The samples ask for encryption, so they need a key.
head -c 128 /dev/urandom >"$dir/authkey"
chmod 400 "$dir/authkey"
export COROSYNC_TOTEM_AUTHKEY_FILE="$dir/authkey"
for sample in "$top"/conf/corosync.conf.example*; do
	sed "s|keyfile: authkey|keyfile: $dir/authkey|" "$sample" >"$dir/sample"
	check "sample $sample" status 0 -t --nodeid 1 -c "$dir/sample"
	# The addresses in the samples belong to other machines.
	grep -v -e '^corosync: the daemon starts' -e 'would wait on this machine' \
		-e 'would run alone on this machine' \
		-e ': frames are encrypted with ' -e 'The failure timeout is' "$dir/out" \
		>"$dir/reports"
	check "no other messages about $sample" test ! -s "$dir/reports"
done
check "the default failure timeout" status 0 -t -c "$dir/conf"
check "the advice on it warns of fencing" said 'shorter .* Pacemaker fences .* for longer[.]$'
sed 's/version: 2/&\n\tsilence_timeout: 200/' "$dir/conf" >"$dir/sample"
check "a chosen failure timeout" status 0 -t -c "$dir/sample"
check "it gets no advice" said 'timeout is 200 ms .* excluded after [0-9]* ms[.]$'
# These files were written for other versions.  Each names its expected messages, and each message
# must name a line.
stock_says() {
	sed -n 's/^# says //p' "$1" >"$dir/says"
	while IFS= read -r words; do
		said "$words" || {
			echo "missing message: $words"
			return 1
		}
	done <"$dir/says"
	grep -v -e ': nodelist: the daemon would wait on this machine' -e '^corosync: the daemon ' \
		-e '^corosync: The failure timeout is ' "$dir/out" >"$dir/reports"
	! grep -v -E '^(note|warning|error): [^ ]*:[0-9]+: ' "$dir/reports"
}
for stock in "$top"/test/unit/exec/config/stock/*.conf; do
	check "exit status for $stock" status "$(sed -n 's/^# status //p' "$stock")" -t -c "$stock"
	check "messages about $stock" stock_says "$stock"
done
check "no unknown keys in the files for other versions" \
	test -z "$(for stock in "$top"/test/unit/exec/config/stock/*.conf; do
	"$corosync" -t -c "$stock" 2>&1
done | grep unknown)"
check "bad configuration with -t: exit status" status 8 -t -c "$dir/bad"
check "bad configuration with -t: file, line, key, value and allowed values" said \
	"bad:8: nodelist.node.nodeid: '1x' is not allowed; allowed: a number from 0 to 4294967295"
check "bad configuration: exit status" status 8 -c "$dir/bad" -i "$name" --run-dir "$dir/run"
check "encrypted frames without a key, -t" status 8 -t -c "$dir/sealed"
check "message about the missing key" said \
	"sealed:3: the key file $dir/key: No such file .*corosync-keygen"
check "encrypted frames without a key" status 8 "$@" -c "$dir/sealed"
check "message of the daemon about the missing key" said \
	"cannot start: the key file $dir/key: No such file"
head -c 128 /dev/urandom >"$dir/key"
chmod 644 "$dir/key"
check "a key that others can read, as Proxmox writes it" status 0 -t -c "$dir/sealed"
check "the warning about it" said "^warning: .*other users can read the key file"
check "the same for programs" status 0 --json -c "$dir/sealed"
check "the object" said '^{ "starts": true, "silence_ms": [1-9].*"warning", "text": ".*other users'
chmod 646 "$dir/key"
check "a key that others can write" status 8 -t -c "$dir/sealed"
check "the command that mends it" said "^error: .*can write.*chmod 400 $dir/key"
check "the daemon does not start with it" status 8 "$@" -c "$dir/sealed"
chmod 400 "$dir/key"
printf 'totem {\n\tversion: 2\n\tsecauth: on\n\tkey: short\n}\n' >"$dir/short"
sed -n '/^nodelist/,$p' "$dir/conf" >>"$dir/short"
check "a short key in the file itself" status 8 -t -c "$dir/short"
check "message about the length of the key" said "totem.key has 5 characters; allowed: 32 to 4096"
check "a key that only its owner can read" status 0 -t -c "$dir/sealed"
check "the cipher is named" said "sealed:3: frames are encrypted with AES-256-GCM"
sed "s|^\tlogfile: .*|\tlogfile: $dir/none/log|" "$dir/conf" >"$dir/nolog"
check "log file that cannot be written, with -t: exit status" status 0 -t -c "$dir/nolog"
check "log file that cannot be written, with -t: file, line, key, value and reason" said \
	"nolog:16: logging.logfile: '$dir/none/log' cannot be written: $dir/none: No such"
check "missing configuration file" status 8 -t -c "$dir/none"
check "node id that is not in the list" status 8 "$@" --nodeid 7
check "run directory that cannot be made" status 16 "$@" --run-dir /proc/no/where
check "missing engine directory: exit status" status 13 "$@" -e "$dir/none"
check "missing engine directory: message" said "cannot start: the service engines in $dir/none"
rm -f "$dir/log"

echo "no module" >"$dir/engines/broken.so"
check "start in the background" status 0 "$@"
pid=$(daemon_pid)
check "the daemon runs in the background" kill -0 "$pid"
check "the log names the broken engine" logged "engine $dir/engines/broken.so is not loaded: "
check "the daemon forms a ring of one node" \
	logged 'A new membership (1\.[0-9a-f]*) was formed. Members joined: 1'
check "the log reports that the daemon provides service" \
	logged "Completed service synchronization, ready to provide service."
check "the daemon has no terminal" test "$(readlink "/proc/$pid/fd/2")" = /dev/null
check "the daemon has written its state file" test -s "$dir/state/ringstate"
check "second daemon of the same instance: exit status" status 18 "$@"
check "second daemon of the same instance: message" said "already running: process $pid holds"
mv "$dir/log" "$dir/log.1"
kill -HUP "$pid"
check "SIGHUP opens the renamed log file again" logged "The log file was opened again."
kill -USR2 "$pid"
check "SIGUSR2 logs the counters" logged "state OPERATIONAL"
for signal in USR1 ALRM PIPE; do
	kill -"$signal" "$pid"
done
sleep 0.2
check "SIGUSR1, SIGALRM, SIGPIPE are ignored" kill -0 "$pid"
kill "$pid"
check "SIGTERM ends the daemon" gone "$pid"
check "the log reports that the node leaves the ring" logged "leaving the ring"
check "the log contains the exit status" logged "exiting with status 0"

# The daemon in the background has another working directory than its caller.
sed '/^\tkeyfile/d' "$dir/sealed" >"$dir/unnamed"
in_key_dir() (
	cd "$dir" && COROSYNC_TOTEM_AUTHKEY_FILE=key status "$@"
)
check "relative path of the key in the environment, with -t" in_key_dir 0 -t -c "$dir/unnamed"
check "relative path of the key in the environment" in_key_dir 0 "$@" -c "$dir/unnamed"
pid=$(daemon_pid)
kill "$pid"
check "the daemon with that key ends" gone "$pid"

check "relative path of the pid file" in_key_dir 0 "$@" -l pid
pid=$(daemon_pid)
check "the pid file has the process id" test "$(cat "$dir/pid")" = "$pid"
check "second daemon with that pid file: exit status" \
	status 18 "$@" --run-dir "$dir/run2" -l "$dir/pid"
check "second daemon with that pid file: message" said "process $pid holds $dir/pid"
kill "$pid"
check "the daemon with that pid file ends" gone "$pid"
check "the pid file is removed" test ! -e "$dir/pid"
check "pid file in a missing directory" status 17 "$@" -l "$dir/none/pid"
mkfifo "$dir/pid"
check "pid file that is no regular file" status 17 "$@" -l "$dir/pid"

# A log file that cannot be opened must not prevent the start.  The user gets a message.
check "log file that cannot be opened: the daemon starts" status 0 "$@" -c "$dir/nolog"
check "log file that cannot be opened: message" \
	said "^corosync: The log file $dir/none/log cannot be opened: No such file"
pid=$(daemon_pid)
mkdir "$dir/none"
kill -HUP "$pid"
cp "$dir/log" "$dir/log.old"
ln -sf "$dir/none/log" "$dir/log"
check "the log file is opened when its directory exists" logged "$dir/none/log is open now"
check "the log file contains the earlier lines" logged "ready to provide service"
kill -TERM "$pid"
check "the daemon with the new log file ends" gone "$pid"
rm -r "$dir/none" "$dir/log"

# The log reports a crash, and the next daemon starts as usual.
check "start before a crash" status 0 "$@"
pid=$(daemon_pid)
kill -SEGV "$pid"
check "SIGSEGV ends the daemon" gone "$pid"
check "the log reports SIGSEGV" logged "corosync: killed by SIGSEGV"
rm -f "$dir/log"
head -c 20 "$dir/state/ringstate" >"$dir/state/cut"
mv "$dir/state/cut" "$dir/state/ringstate"
"$corosync" -f "$@" >"$dir/out" 2>&1 &
pid=$!
check "start in the foreground after a crash" logged "ready to provide service"
check "the log reports a damaged state file" logged "ringstate is damaged"
check "in the foreground the process stays the same" test "$(daemon_pid)" = "$pid"
kill -INT "$pid"
wait "$pid"
check "SIGINT gives exit status 0" test "$?" = 0

# The caller may have closed standard error.  Then the lock file could get its number.
rm -f "$dir/log"
sed 's/to_stderr: no/to_stderr: yes/' "$dir/conf" >"$dir/loud"
"$corosync" -f "$@" -c "$dir/loud" <&- >&- 2>&- &
pid=$!
check "the daemon works without stdin, stdout and stderr" logged "ready to provide service"
check "the daemon writes no log lines to its lock file" test "$(daemon_pid)" = "$pid"
kill "$pid"
wait "$pid"
# Containers often have no syslog.
if [ ! -e /dev/log ]; then
	sed 's/to_syslog: no/to_syslog: yes/; s/to_logfile: yes/to_logfile: no/' "$dir/conf" \
		>"$dir/silent"
	check "start without any log" status 0 "$@" -c "$dir/silent"
	check "message about the missing log" \
		said "^corosync: there is no log: no syslog listens at /dev/log"
	pid=$(daemon_pid)
	kill "$pid"
	check "the daemon without a log ends" gone "$pid"
else
	skip "start without any log" "The machine has a syslog."
fi

# There is something else in place of the state file or its directory.
for what in directory file; do
	rm -rf "$dir/state" "$dir/log"
	if [ $what = directory ]; then
		mkdir -p "$dir/state/ringstate"
		words="state/ringstate cannot be read: Is a directory.  .*Move it away"
	else
		: >"$dir/state"
		words="state directory $dir/state cannot be written: Not a directory.  Move away"
	fi
	"$corosync" -f "$@" >"$dir/out" 2>&1 &
	pid=$!
	check "$what in place of the state: the daemon runs" logged "ready to provide service"
	check "$what in place of the state: the log reports it" logged "$words"
	check "$what in place of the state: the log does not call it damaged" \
		sh -c "! grep -q damaged '$dir/log'"
	kill -TERM "$pid"
	wait "$pid"
	check "$what in place of the state: the daemon ends" test "$?" = 0
done

# If the state directory cannot be made, the log gives the reason.
rm -rf "$dir/state" "$dir/log"
"$corosync" -f "$@" --state-dir /sys/no-state >"$dir/out" 2>&1 &
pid=$!
check "state directory that cannot be made: the daemon runs" logged "ready to provide service"
check "state directory that cannot be made: the log gives the reason" \
	logged "state directory /sys/no-state cannot be written: "
check "state directory that cannot be made: standard error does not repeat it" \
	test ! -s "$dir/out"
check "state directory that cannot be made: the log does not just call it missing" sh -c \
	"! grep -q 'no-state cannot be written: No such' '$dir/log'"
kill -TERM "$pid"
wait "$pid"

# The daemon waits for an address that no interface has.  It reports this to the caller and in the
# log.
sed 's/127\.0\.0\.1/192.0.2.77/' "$dir/conf" >"$dir/away"
rm -f "$dir/log"
check "missing address: exit status of the caller" status 0 "$@" -c "$dir/away" -e "$(pwd)/.libs"
check "missing address: message for the caller" \
	said "^corosync: waiting: no interface that is up has the address"
check "missing address: log" logged "Waiting: no interface .*; trying again."
pid=$(daemon_pid)
check "missing address: the daemon runs" kill -0 "$pid"
# answers PATTERN TOOL ARGUMENT...: the tool succeeds, and a line of its output matches.
answers() {
	pattern=$1
	shift
	COROSYNC_INSTANCE=$name "./corosync-$@" >"$dir/asked" 2>&1 || return 1
	grep -q -- "$pattern" "$dir/asked"
}
if [ "$(id -u)" = 0 ]; then
	check "missing address: corosync-cfgtool reports it" \
		answers "waits for its network address" \
		cfgtool -s
	check "missing address: corosync-cfgtool lists the nodes" \
		answers "nodeid:  *1:.*disconnected" \
		cfgtool -s
	check "missing address: the address in the file" answers '^192\.0\.2\.77$' cfgtool -a 1
	check "missing address: keys of the file" answers '^totem.cluster_name (str)' cmapctl totem.
	check "missing address: objects of the file" answers '^totem.cluster_name=' objctl totem
	check "missing address: statistics" answers '^stats.srp.mcast_tx (u64) = 0$' \
		cmapctl -m stats stats.srp.
	check "missing address: a key of a program" sh -c \
		"COROSYNC_INSTANCE=$name ./corosync-cmapctl -s my.key u32 7"
else
	answers . cmapctl totem.
	check "missing address: only root gets an answer" grep -q CS_ERR_TRY_AGAIN "$dir/asked"
fi
check "missing address: the file decides about its settings" sh -c \
	"! COROSYNC_INSTANCE=$name ./corosync-cmapctl -s totem.token u32 4000 2>'$dir/asked'"
check "missing address: the setting can be changed later" grep -q CS_ERR_TRY_AGAIN "$dir/asked"
COROSYNC_INSTANCE=$name ./corosync-cpgtool >"$dir/asked" 2>&1
check "missing address: there are no process groups yet" grep -q \
	"the daemon is waiting for its network address" "$dir/asked"
kill -TERM "$pid"
check "missing address: a signal ends the daemon" gone "$pid"
check "missing address: the daemon ends with status 0" logged "exiting with status 0"
sed 's/127\.0\.0\.1/no-such-name.invalid/' "$dir/conf" >"$dir/away"
rm -f "$dir/log"
"$corosync" -f "$@" -c "$dir/away" >"$dir/out" 2>&1 &
pid=$!
check "name that does not resolve: the log names it" logged \
	"The name 'no-such-name.invalid' of node 1 does not resolve: .*; trying again."
check "name that does not resolve: the log names what the daemon waits for" \
	logged "Waiting: no interface .* not all of its names resolve"
kill -TERM "$pid"
wait "$pid"
check "name that does not resolve: exit status" test "$?" = 0

# The tools must report within their time limit that a daemon is stopped.
rm -rf "$dir/state" "$dir/log"
"$corosync" -f "$@" -e "$(pwd)/.libs" >"$dir/out" 2>&1 &
pid=$!
check "start with all engines" logged "ready to provide service"
tools="corosync-cfgtool corosync-cpgtool"
for tool in $tools; do
	[ $tool = corosync-cfgtool ] && arguments="-s" || arguments=
	COROSYNC_INSTANCE=$name "./$tool" $arguments >"$dir/$tool.out" 2>&1
	check "$tool with a daemon" test $? = 0
done
for tool in $tools; do
	[ $tool = corosync-cfgtool ] && arguments="-s" || arguments=
	COROSYNC_INSTANCE=$name-none "./$tool" $arguments >"$dir/$tool.out" 2>&1
	check "$tool without a daemon" \
		grep -q 'error 2 (CS_ERR_LIBRARY): no daemon answers: start ' \
		"$dir/$tool.out"
done
# The savings bank, here with a single replica, must give the reason when it refuses an order.
bank() {
	COROSYNC_INSTANCE=$name timeout 10 examples/savings/savings "$@" >"$dir/out" 2>&1
}
COROSYNC_INSTANCE=$name examples/savings/savings serve >"$dir/savings.out" 2>&1 &
savings=$!
for _ in $(seq 200); do
	bank status && break
	sleep 0.1
done
bank withdraw nobody 5
check "savings, unknown account: exit status" test $? = 1
check "savings, unknown account: message" \
	said "^refused: there is no account nobody; a deposit opens it$"
check "savings, deposit" bank deposit alice 3
bank serve --quorun
check "savings, an option that does not exist" said "no such option: --quorun"
bank withdraw alice 5
check "savings, not enough money: message" said \
	"^refused: not enough money in account alice: it has 3.00, wanted are 5.00$"
kill "$savings"
wait "$savings"
savings=
# Another process has the sockets for programs.  A daemon without service must not run.
sed "s/port: $port/port: $((10000 + $$ % 10000))/; s|$dir/log|$dir/log.2|" "$dir/conf" \
	>"$dir/taken"
check "occupied sockets: exit status" status 13 "$@" -c "$dir/taken" -e "$(pwd)/.libs" \
	--run-dir "$dir/run.2" --state-dir "$dir/state.2"
check "occupied sockets: reason" \
	said "cannot start: the service engines in .*: Address already in use"
check "occupied sockets: the log names the socket and a remedy" grep -q \
	"listens at its socket @corosync.ipc/cpg.$name. Stop that" "$dir/log.2"
kill -STOP "$pid"
for tool in $tools; do
	[ $tool = corosync-cfgtool ] && arguments="-s" || arguments=
	(
		COROSYNC_INSTANCE=$name timeout 20 "./$tool" $arguments >"$dir/$tool.out" 2>&1
		echo $? >"$dir/$tool.status"
	) &
done
for tool in $tools; do
	for _ in $(seq 150); do
		[ -s "$dir/$tool.status" ] || sleep 0.2
	done
	check "$tool with a stopped daemon: exit status" test "$(cat "$dir/$tool.status")" = 1
	check "$tool with a stopped daemon: message" \
		grep -q "^$tool: the daemon runs, but does not answer within 10 s" "$dir/$tool.out"
done
kill -CONT "$pid"
kill -TERM "$pid"
wait "$pid"
check "the stopped daemon continues and ends" test "$?" = 0

checks_end
