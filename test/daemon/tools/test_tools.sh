#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests corosync-cpgtool, corosync-cfgtool and corosync-fplay with a daemon of one node: the output
# that scripts for 3.x read, the options of 3.x, and wrong input.  Run it in the build tree.
. "$(dirname "$0")/../../support/daemon.sh"

# run STATUS PROGRAM ARGUMENT...: checks the exit status.  The output is in $dir/out and $dir/err.
run()
{
	wanted=$1
	shift
	timeout 30 "./$@" > "$dir/out" 2> "$dir/err"
	status=$?
	[ "$status" = "$wanted" ] || echo "status $status instead of $wanted: $*"
	[ "$status" = "$wanted" ]
}
printed() { printf "$1" | cmp - "$dir/out"; }
complained() { [ "$(grep -c . "$dir/err")" -ge 1 ] && grep -q -e "$1" "$dir/err"; }

daemon_start 'quorum { provider: none }'

# --- corosync-cpgtool
check "no groups" run 0 corosync-cpgtool -d ,
check "no groups: the header" printed 'GRP_NAME,PID,NODEID\n'
printf 'one\nlast' | examples/chat/chat > "$dir/out" 2>&1
check "chat sends the last line, even if it has no end" grep -q '> last$' "$dir/out"
mkfifo "$dir/silence"
exec 3<> "$dir/silence"
join() { examples/chat/chat "$1" < "$dir/silence" > /dev/null 2>&1 & processes="$processes $!"; }
join plain
first=$!
check "one member" wait_for sh -c './corosync-cpgtool -n | grep -q plain'
join plain
second=$!
join 'a b\c'
third=$!
join "$(printf 'tab\t\303\251')"
fourth=$!
all_there() { [ "$(./corosync-cpgtool -d , | wc -l)" = 5 ]; }
check "four members" wait_for all_there
sorted() { sort "$dir/out" > "$dir/sorted"; mv "$dir/sorted" "$dir/out"; }
lines() { printf '%s\n' "$@" | sort | cmp - "$dir/out"; }

check "-d" run 0 corosync-cpgtool -d ,
check "-d: the header is first" test "$(head -n 1 "$dir/out")" = GRP_NAME,PID,NODEID
sorted
# A script of libtool may be the parent of the program.  The list must contain the pid of the
# program.
pids=$(sed -n 's/^plain,\([0-9]*\),1$/\1/p' "$dir/out" | grep -c .)
check "-d: a line for each member" test "$pids" = 2
check "-d: a blank and a backslash in a name" grep -q '^a b\\\\c,[0-9]*,1$' "$dir/out"
check "-d: a tab and a letter of two bytes in a name" \
    grep -q '^tab\\x09\\xC3\\xA9,[0-9]*,1$' "$dir/out"
check "-n" run 0 corosync-cpgtool -n
sorted
check "-n: a line for each group" lines plain 'a b\\c' 'tab\x09\xC3\xA9'
check "-n -d" run 0 corosync-cpgtool -n -d ,
tr , '\n' < "$dir/out" > "$dir/names" && mv "$dir/names" "$dir/out"
sorted
check "-n -d: one line with a delimiter after each name" lines plain 'a b\\c' 'tab\x09\xC3\xA9' ''
check "-n -e" run 0 corosync-cpgtool -n -e
sorted
check "-n -e: names without escapes" lines plain 'a b\c' "$(printf 'tab\t\303\251')"
check "without options" run 0 corosync-cpgtool
check "without options: heading, groups and members" awk '
	NR == 1 { good = $0 == "Group Name\t       PID\t   Node ID" }
	NR > 1 && /^\t\t *[0-9]+\t *1 \(127\.0\.0\.1\)$/ { members++ }
	END { exit !(good && members == 4 && NR == 8) }' "$dir/out"
check "--help" run 0 corosync-cpgtool --help
check "--help has the options" grep -q -e '-d DELIMITER' "$dir/out"
check "an unknown option" run 1 corosync-cpgtool -x
check "an unknown option is named" complained "invalid option -- 'x'"
check "an argument that is not an option" run 0 corosync-cpgtool plain
check "the message names the argument" complained 'the argument plain is ignored'

# --- corosync-cfgtool
same() { run 0 corosync-cfgtool $1 && mv "$dir/out" "$dir/short" &&
    run 0 corosync-cfgtool $2 && cmp "$dir/short" "$dir/out"; }
check "--status" same -s --status
check "--brief" same "-s -b" "--status --brief"
check "--if" same "-s -i 0" "--status --if 0"
check "--nodes" same -n --nodes
check "--address" same "-a 1" "--address 1"
check "--help" same -h --help
# logrotate renames the log file and then calls -L.
for option in -L --reopen; do
	mv "$dir/log" "$dir/log.1"
	check "$option" run 0 corosync-cfgtool $option
	check "$option prints nothing" test ! -s "$dir/out" -a ! -s "$dir/err"
	check "$option makes a new log file" wait_for test -e "$dir/log"
done
# A single sentence reports each function that this daemon does not have.
sentence()
{
	timeout 30 ./corosync-cfgtool "$@" > "$dir/out" 2> "$dir/err"
	[ "$?,$(wc -l < "$dir/err"),$(wc -c < "$dir/out")" = 1,1,0 ] &&
	    grep -q 'corosync-cfgtool -R$' "$dir/err"
}
check "-c: one sentence" sentence -c aes
check "--reload" run 0 corosync-cfgtool --reload
check "--reload: output" printed 'Reloading corosync.conf...\nDone\n'
check "-r" run 0 corosync-cfgtool -r
check "-r: message" grep -q 'nothing to re-enable$' "$dir/out"
check "--kill: unknown node" run 1 corosync-cfgtool --kill 2
check "--kill: first line" printed 'Killing node 2\n'
check "--kill: message" complained \
    '^Could not kill node (error = CS_ERR_NOT_EXIST): no member of the ring has this id'
check "-v alone" run 1 corosync-cfgtool -v 0
check "-v alone: message" complained '^-v goes with -l or -u$'
check "-k without a number" run 1 corosync-cfgtool -k x
check "-k without a number: message" complained '^-k x: a node id is a number'
check "an unknown option" run 1 corosync-cfgtool --statistics
check "an unknown option is named" complained "unrecognized option '--statistics'"
for words in "-s 0" "-n -s" "-s --force"; do
	check "$words is accepted" run 0 corosync-cfgtool $words
	check "$words shows the links" grep -q '^LINK ID 0' "$dir/out"
done
check "two actions" run 1 corosync-cfgtool -s -L
check "two actions: message" complained '^Only one of '
check "an unknown node" run 1 corosync-cfgtool -a 9
check "an unknown node: message" complained 'nodeid 9: no node has this id'
check "an unknown link" run 1 corosync-cfgtool -s -i 3
check "an unknown link: message" complained '^No link 3: this node has link 0'

# --- the program of docs/first-program.md prints what it receives to a pipe
compiler=${CC:-cc}
if case_needs "${compiler%% *}" "the first program of the manual"; then
	awk '/^```c$/ && !done { inside = 1; next } /^```$/ { if (inside) done = 1; inside = 0 }
	    inside' "$top/docs/first-program.md" > "$dir/first.c"
	${CC:-cc} -I "$top/include" "$dir/first.c" -L .libs -Wl,-rpath-link,.libs -lcpg \
	    -o "$dir/first"
	{
		LD_LIBRARY_PATH=.libs "$dir/first" 2> /dev/null &
		echo "$!" > "$dir/first.pid"
	} | cat > "$dir/heard" &
	check "the output of the first program of the manual arrives through a pipe" \
	    wait_for grep -q \
	    '^node 1 process [0-9]*: hello$' "$dir/heard"
	kill "$(cat "$dir/first.pid")"
fi

# --- the distribution's libraries, or files that look like them to the loader
if case_needs "${compiler%% *}" "the tools with another library"; then
	# They lack the functions that only ours have, so the tools must not need those to start.
	own='client_ipc|service_(un)?load|ignore|(nodes|links)_get|patience|reload_config_force'
	for library in cpg:4 cfg:7; do
		abi=$top/test/unit/lib/abi/${library%:*}.abi
		sed -n 's/^version \(.*\)/\1 { global: *; };/p' "$abi" > "$dir/versions"
		sed -n 's/^exports //p' "$abi" | tr ' ' '\n' |
		    grep -E -v "_($own)\$" | sed 's/.*/void &(void) {}/' > "$dir/empty.c"
		${CC:-cc} -shared -fPIC -Wl,-soname,"lib${library%:*}.so.${library#*:}" \
		    -Wl,--version-script="$dir/versions" \
		    -o "$dir/lib${library%:*}.so.${library#*:}" "$dir/empty.c"
	done
	for tool in cpgtool cfgtool; do
		LD_LIBRARY_PATH=$dir:$(pwd)/.libs ".libs/corosync-$tool" -n > "$dir/out" \
		    2> "$dir/err"
		check "$tool with another library: exit status" test $? = 1
		check "$tool with another library: message" complained \
		    "^corosync-$tool: the loader chose $dir/lib.*, a library of another corosync"
	done
fi

# --- engines
check "--unload" run 0 corosync-cfgtool --unload cmap
check "--unload: first line" printed "Unloading service 'cmap' version '0'\\n"
check "--unload again" run 1 corosync-cfgtool --unload cmap
check "--unload again: message" complained '^Could not unload service: none of this name runs'
check "--load" run 0 corosync-cfgtool -l cmap -v 1
check "--load: first line" printed "Loading service 'cmap' version '1'\\n"
check "--load again" run 1 corosync-cfgtool --load cmap
check "--load again: message" complained '^Could not load service: it runs already'
check "--load of an unknown engine" run 1 corosync-cfgtool --load nothing
check "--load of an unknown engine: message" \
    complained '^Could not load service: .*/nothing.so: .*No such file'
told() { [ "$(grep -c "$1" "$dir/log")" = "$2" ]; }
check "--load of an unknown engine: the log names it once" \
    told 'engine .*nothing.so is not loaded' 1
check "--load of an engine that is not configured" run 1 corosync-cfgtool --load testquorum
check "--load of an engine that is not configured: message" \
    complained '^Could not load service: the configuration does not ask for it'
check "--load of an engine that is not configured: log" \
    told 'engine testquorum does not start: the configuration does not ask for it' 1
for name in counter.so ../x ''; do
	check "--load '$name'" run 1 corosync-cfgtool --load "$name"
	check "--load '$name': message" \
	    complained "^Could not load service: '$name' is not the name of an engine"
done
check "--load counter.so: log" told "engine 'counter.so' is not loaded: this is not the name" 1
check "--unload of the engine that takes the orders" run 1 corosync-cfgtool --unload cfg
check "--unload cfg: message" \
    complained '^Could not unload service: cfg receives the commands to load services'
check "--unload cfg: log" told 'engine cfg is not unloaded: ' 1
check "--unload cfg: the daemon answers" run 0 corosync-cfgtool -s

# --- the end of the daemon
kill "$first" "$second" "$third" "$fourth"
check "--shutdown" run 0 corosync-cfgtool --shutdown
check "--shutdown: first line" printed 'Shutting down corosync\n'
gone() { ! ./corosync-cfgtool -s; }
check "--shutdown: the daemon ends" wait_for gone
check "--shutdown: the log names the process" grep -q "Node was shut down by process " "$dir/log"
export COROSYNC_MAIN_CONFIG_FILE="$dir/conf"
check "corosync-fplay finds the record where the configuration file says" run 0 corosync-fplay
check "the timers have their names" grep -q "The timer for failure detection expired" "$dir/out"
check "no ring was being formed" eval '! grep -q "The timer for commit limit expired" "$dir/out"'

checks_end
