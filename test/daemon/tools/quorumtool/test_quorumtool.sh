#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# corosync-quorumtool with daemons of one node: the bytes that programs for the 3.x generation read,
# its exit status, JSON, wrong input, and the provider testquorum.  Run in the build tree.
. "$(dirname "$0")/../../../support/daemon.sh"
built test/cluster/quorumclient
node_name=one
LC_ALL=C
export LC_ALL

# run STATUS ARGUMENT...: what the tool prints goes to $dir/out and $dir/err.
run()
{
	wanted=$1
	shift
	timeout 30 ./corosync-quorumtool "$@" > "$dir/out" 2> "$dir/err"
	status=$?
	[ "$status" = "$wanted" ] && return
	fail "status $status instead of $wanted: $*"
}

# printed FILE WHAT: FILE has the bytes of standard input; date and ring differ each time, and a bar
# stands behind a blank at the end of a line.
printed()
{
	sed -e 's/ $/ |/' \
	    -e 's/^\(Date:  *\)[A-Z][a-z]* [A-Z][a-z]* [ 0-9][0-9] [0-9:]* [0-9]*$/\1DATE/' \
	    -e 's/^\(Ring ID:  *1\)\.[0-9a-f]*$/\1.SEQ/' "$dir/$1" > "$dir/seen"
	diff - "$dir/seen" > "$dir/diff" && return
	fail "$2" "$dir/diff"
}

# daemon_run QUORUM-SECTION: a new daemon instead of the last one.
daemon_run()
{
	processes_kill
	wait 2> /dev/null
	daemon_start "$1"
}

# --- without a daemon
run 1 -s
printed err "without a daemon" << 'END'
Cannot initialize CMAP service
END
run 1 -e 0
printed err "-e 0" << 'END'
New expected votes value was not valid, try a positive number
END
run 1 -v 2x
printed err "-v 2x" << 'END'
New votes value was not valid, try a positive number or zero
END
run 1 -n 0
printed err "-n 0" << 'END'
The nodeid was not valid, try a positive number
END
run 1 -o x
run 1 -x
run 0 -h
run 0 -V

# --- votequorum
daemon_run 'quorum {
	provider: corosync_votequorum
	expected_votes: 2
	device {
		model: net
		votes: 1
	}
}'
run 2
printed out "without quorum" << 'END'
Quorum information
------------------
Date:             DATE
Quorum provider:  corosync_votequorum
Nodes:            1
Node ID:          1
Ring ID:          1.SEQ
Quorate:          No

Votequorum information
----------------------
Expected votes:   2
Highest expected: 2
Total votes:      1
Quorum:           2 Activity blocked
Flags:            |

Membership information
----------------------
    Nodeid      Votes Name
         1          1 one (local)
END
printed err "nothing to complain about" < /dev/null
run 0 -lpH
printed out "-lpH" << 'END'

Membership information
----------------------
    Nodeid      Votes    Qdevice Name
0x00000001          1         NR one (local)
END
run 0 -li
printed out "-li" << 'END'

Membership information
----------------------
    Nodeid      Votes Name
         1          1 127.0.0.1 (local)
END
run 1 -v 1 -n 9
printed err "votes for an unknown node" << 'END'
Unable to set votes 1 for nodeid: 9: CS_ERR_NAME_NOT_FOUND
END
test/cluster/quorumclient device witness 0 > /dev/null 2>&1 &
processes="$processes $!"
wait_for ./corosync-quorumtool
run 0 -s
tail -n 13 "$dir/out" > "$dir/end"
printed end "with a quorum device" << 'END'
Votequorum information
----------------------
Expected votes:   2
Highest expected: 2
Total votes:      2
Quorum:           2  |
Flags:            Quorate Qdevice |

Membership information
----------------------
    Nodeid      Votes    Qdevice Name
         1          1    A,V,NMW one (local)
         0          1            witness
END
if case_needs python3 JSON; then
	run 0 -s --json
	python3 -c 'import json, sys
d = json.load(sys.stdin)
assert d["provider"] == "corosync_votequorum" and d["members"][0]["name"] == "one", d' \
	    < "$dir/out" || fail "JSON"
fi

# --- testquorum: a key decides
daemon_run 'quorum {
	provider: testquorum
	quorate: 1
}'
run 0 -s
printed out "testquorum" << 'END'
Quorum information
------------------
Date:             DATE
Quorum provider:  testquorum
Nodes:            1
Node ID:          1
Ring ID:          1.SEQ
Quorate:          Yes

Membership information
----------------------
    Nodeid Name
         1 one (local)
END
: > "$dir/monitor"
timeout 20 ./corosync-quorumtool -m > "$dir/monitor" &
monitor=$!
text_wait monitor 'Quorate:          Yes'
./corosync-cmapctl -s quorum.quorate u8 0
text_wait monitor 'Quorate:          No'
kill "$monitor"
grep '^Quorate' "$dir/monitor" > "$dir/changes"
printed changes "-m prints each change" << 'END'
Quorate:          Yes
Quorate:          No
END
run 2 -s
run 1 -e 2
printed err "no votes" << 'END'
You cannot change expected votes, corosync is not using votequorum
END

# --- no provider: every partition has quorum
daemon_run 'quorum { provider: none }'
run 0 -s
grep -q '^Quorum provider:  Not configured$' "$dir/out" || fail "a provider is shown"
text_wait log 'No quorum provider is configured'
if [ "$(grep -c 'No quorum provider is configured' "$dir/log")" != 1 ]; then
	fail "the log does not say once that there is no provider"
	cat "$dir/log"
fi
checks_end
