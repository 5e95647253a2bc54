#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# corosync-top with a daemon of one node: text, JSON, metrics and the terminal, names with any
# bytes, and wrong options.  Run in the build tree.
. "$(dirname "$0")/../../../support/daemon.sh"
built test/cluster/cpgload
LC_ALL=C.UTF-8
export LC_ALL

# run STATUS ARGUMENT...: what it prints goes to $dir/out and $dir/err.
run()
{
	wanted=$1
	shift
	timeout 30 ./corosync-top "$@" > "$dir/out" 2> "$dir/err" < /dev/null
	status=$?
	[ "$status" = "$wanted" ] || fail "status $status instead of $wanted: $*" "$dir/err"
}
# has FILE TEXT...: each text is in the file.
has()
{
	file=$1
	shift
	for text in "$@"; do
		grep -qF -e "$text" "$dir/$file" || fail "no \"$text\" in $file:" "$dir/$file"
	done
}

# --- without a daemon, and wrong options
run 1 --once
has err "no daemon answers: start corosync"
run 1 --metrics="$dir/corosync.prom"
has corosync.prom "corosync_up 0"
run 1 --interval 0
has err "from 0.1 to 3600"
run 1 --once more
has err 'unexpected argument "more"'
run 1
has err "--once"
run 0 --help
run 0 --version

cluster_name=bank
node_name=one
daemon_start 'quorum {
	provider: corosync_votequorum
	expected_votes: 1
}'
group=$(printf 'Z\303\274rich "x"\\ \033[31m\303')
test/cluster/cpgload --group "$group" --seconds 60 --sizes 100 --rate 500 > /dev/null &
processes="$processes $!"
wait_for sh -c './corosync-cmapctl -m stats stats.latency.samples | grep "= [1-9]"' \
    || fail "no latency is measured"

# --- text
run 0 --once
has out "Cluster   bank, seen by node 1 (one)" "1 of 1 nodes, quorate" "this node" "127.0.0.1"
has out 'Zürich "x"\\ \x1B[31m\xC3' "cpgload" " on average, 50 % below "
LC_ALL=C run 0 --once
has out 'Z\xC3\xBCrich "x"\\ \x1B[31m\xC3'

test/cluster/cpgload --group attrd --nul --seconds 60 --rate 1 > /dev/null &
processes="$processes $!"
wait_for sh -c './corosync-top --once | grep " attrd  "' || fail "the NUL of a name is shown"
kill $!
wait_for sh -c '! ./corosync-top --once | grep attrd' || fail "the group stays"

# --- metrics
run 0 --metrics "$dir/corosync.prom"
has corosync.prom "corosync_up 1" 'corosync_cluster_info{cluster="bank",node="1"} 1' \
    'corosync_node_member{node="1",name="one"} 1' "corosync_quorate 1"
has corosync.prom \
    'corosync_group_members{group="Zürich \"x\"\\\\ \\x1B[31m\\xC3"} 1'
[ "$(ls "$dir"/corosync.prom*)" = "$dir/corosync.prom" ] || fail "a temporary file is left"
run 1 --metrics="$dir/none/corosync.prom"
has err "cannot write $dir/none/corosync.prom: No such file or directory"
run 0 --metrics
if case_needs promtool "the format of the metrics"; then
	promtool check metrics < "$dir/out" > "$dir/lint" 2>&1 || fail "promtool" "$dir/lint"
fi

case_needs python3 "JSON and the terminal" || {
	checks_end
}

# --- JSON
run 0 --once --json
python3 - "$dir/out" << 'END' || fail "JSON" "$dir/out"
import json, sys
d = json.load(open(sys.argv[1], encoding="utf-8"))
assert d["cluster"] == "bank" and d["node"] == 1 and d["quorate"] is True, d
assert d["nodes"][0]["name"] == "one" and d["nodes"][0]["local"], d["nodes"]
assert d["statistics"]["stats.srp.operational_entered"] >= 1
assert [g["name"] for g in d["groups"]] == ['Zürich "x"\\ \x1b[31m\\xC3'], d["groups"]
assert d["latency"]["samples"] > 0
client, = [c for c in d["clients"] if c["name"] == "cpgload"]
assert client["service"] == "cpg" and client["events"] > 0, client
END

# --- the terminal: 80x24, then wide, then tiny; q quits
TERM=xterm timeout 30 python3 - << 'END' > "$dir/screen" 2>&1 || fail "the terminal" "$dir/screen"
import fcntl, os, pty, select, signal, struct, termios, time

pid, fd = pty.fork()
if pid == 0:
    os.execv("./corosync-top", ["corosync-top", "-i", "0.2"])

def size(rows, columns):
    fcntl.ioctl(fd, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
    os.kill(pid, signal.SIGWINCH)

def wait(text):
    seen, end = b"", time.monotonic() + 8
    while text not in seen:
        assert time.monotonic() < end, (text, seen)
        if select.select([fd], [], [], 0.2)[0]:
            seen += os.read(fd, 65536)

size(24, 80)
wait(b"UNREAD BYTES")
size(50, 180)
wait(b"ADDRESS")
size(3, 10)
wait(b"Cluster")
size(24, 80)
wait(b"UNREAD BYTES")
os.write(fd, b"q")
end = time.monotonic() + 5
while True:
    assert time.monotonic() < end, "q does not quit"
    if select.select([fd], [], [], 0.1)[0]:
        try:
            os.read(fd, 65536)
        except OSError:
            pass
    done, status = os.waitpid(pid, os.WNOHANG)
    if done:
        break
assert status == 0, status
END
checks_end
