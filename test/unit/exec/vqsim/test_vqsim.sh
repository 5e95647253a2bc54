#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# corosync-vqsim: what it prints for some clusters and commands.  Run in the build tree.
vqsim=$(pwd)/corosync-vqsim
. "$(dirname "$0")/../../../support/check.sh"
built corosync-vqsim
dir=$(mktemp -d /tmp/test_vqsim.XXXXXX) || exit 99
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' INT TERM

conf() {			# NODES SETTINGS
	echo "totem { version: 2; cluster_name: test }"
	echo "nodelist {"
	for i in $(seq "$1"); do
		echo "node { ring0_addr: 10.0.0.$i; nodeid: $i }"
	done
	printf '}\nquorum {\nprovider: corosync_votequorum\n%b\n}\n' "$2"
}

# The output for these commands is the standard input.
expect() {			# TEXT STATUS NODES SETTINGS COMMANDS
	cat >"$dir/wanted"
	conf "$3" "$4" >"$dir/conf"
	printf '%b\n' "$5" | timeout 20 "$vqsim" -c "$dir/conf" >"$dir/out" 2>"$dir/errors"
	status=$?
	[ $status = "$2" ] && cmp -s "$dir/wanted" "$dir/out" && return
	fail "$1: status $status"
	diff "$dir/wanted" "$dir/out"
	cat "$dir/errors"
}

expect 'lines that end with CR' 0 3 '' '# a comment\rsplit 1:3\r' <<'END'
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
0: nodes 1 2; 2 of 3 votes, 2 needed: quorate
1: nodes 3; 1 of 3 votes, 2 needed: NOT quorate
END

expect 'last man standing' 0 5 'last_man_standing: 1' 'split 1:4,5\nsplit 1:3\njoin 0 1' <<'END'
0: nodes 1 2 3 4 5; 5 of 5 votes, 3 needed: quorate
0: nodes 1 2 3; 3 of 5 votes, 3 needed: quorate
1: nodes 4 5; 2 of 5 votes, 3 needed: NOT quorate
after 10000 ms:
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
1: nodes 4 5; 2 of 5 votes, 3 needed: NOT quorate
0: nodes 1 2; 2 of 3 votes, 2 needed: quorate
1: nodes 3 4 5; 1 of 3 votes, 2 needed: NOT quorate
after 10000 ms:
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
1: nodes 3 4 5; 1 of 3 votes, 2 needed: NOT quorate
0: nodes 1 2 3 4 5; 5 of 5 votes, 3 needed: quorate
END

expect 'two nodes divided' 2 2 'two_node: 1' 'assert on\nsplit 1:2\nshow' <<'END'
0: nodes 1 2; 2 of 2 votes, 1 needed: quorate
0: nodes 1; 1 of 2 votes, 1 needed: quorate
1: nodes 2; 1 of 2 votes, 1 needed: quorate
2 partitions have quorum at the same time
END

witness='witness: /mnt/shared/witness\nwitness_id: c169db87a20ca00f\nwitness_preferred: 2'
expect 'two nodes with a witness' 0 2 "two_node: 1\n$witness" \
    'assert on\nsplit 1:2\njoin 0 1\ndown 2\ndown 1\nup 2\ndown 2\nup 1' <<'END'
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
0: nodes 1; 1 of 2 votes, 2 needed: NOT quorate
1: nodes 2; 1 of 2 votes, 2 needed: quorate
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
0: nodes 1; 1 of 2 votes, 2 needed: quorate
no node is up
0: nodes 2; 1 of 2 votes, 2 needed: NOT quorate
no node is up
0: nodes 1; 1 of 2 votes, 2 needed: quorate
END

expect 'last man standing without delay' 0 3 \
    'last_man_standing: 1\nlast_man_standing_window: 0' 'down 3' <<'END'
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
0: nodes 1 2; 2 of 3 votes, 2 needed: quorate
after 0 ms:
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
END

# It has no effect, also not that of wait_for_all, which it would switch on.
expect 'two_node with three nodes' 0 3 'two_node: 1' 'down 1,2,3\nup 1,2' <<'END'
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
no node is up
0: nodes 1 2; 2 of 3 votes, 2 needed: quorate
END

expect 'a quorum device' 0 2 'device { model: net; votes: 1 }' \
    'qdevice on 2\nautofence on\nmove 1:1\nup 1\ndown 2' <<'END'
0: nodes 1 2; 2 of 3 votes, 2 needed: quorate
0: nodes 1 2+device; 3 of 3 votes, 2 needed: quorate
0: nodes 2+device; 2 of 3 votes, 2 needed: quorate
1: nodes 1; 1 of 3 votes, 2 needed: NOT quorate
node 1 is fenced
0: nodes 2+device; 2 of 3 votes, 2 needed: quorate
0: nodes 1 2+device; 3 of 3 votes, 2 needed: quorate
0: nodes 1; 1 of 3 votes, 2 needed: NOT quorate
END

expect 'a clean leave, and wrong words' 0 3 'allow_downscale: 1' \
    'leave 3\ndown\ndown x\nfly 1\nup 99:1\nup 4' <<'END'
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
the command needs a list of nodes, such as 1,2 or 1:3,4
'x' is not a list of nodes such as 1,2 or 1:3,4
unknown command 'fly'; try help
'99:1': partitions are numbers from 0 to 15
0: nodes 1 2 4; 3 of 3 votes, 2 needed: quorate
END

# After a restart of the whole cluster, the last one that ran before does not begin alone.
expect 'wait_for_all after all nodes have left' 0 3 'allow_downscale: 1\nwait_for_all: 1' \
    'leave 3\nleave 2\nleave 1\nup 1\nup 2\nup 3\ndown 1,2,3\nup 1,2\nexpected 0 2' <<'END'
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
0: nodes 1; 1 of 1 votes, 1 needed: quorate
no node is up
0: nodes 1; 1 of 3 votes, 2 needed: NOT quorate
0: nodes 1 2; 1 of 1 votes, 1 needed: NOT quorate
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
no node is up
0: nodes 1 2; 2 of 3 votes, 2 needed: NOT quorate
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
END

expect 'half of the votes with the lowest node' 0 4 'auto_tie_breaker: 1' \
    'down 1\nsplit 1:4\njoin 0 1\nup 1\nsplit 1:2,4' <<'END'
0: nodes 1 2 3 4; 4 of 4 votes, 3 needed: quorate
0: nodes 2 3 4; 3 of 4 votes, 3 needed: quorate
0: nodes 2 3; 2 of 4 votes, 3 needed: quorate
1: nodes 4; 1 of 4 votes, 3 needed: NOT quorate
0: nodes 2 3 4; 3 of 4 votes, 3 needed: quorate
0: nodes 1 2 3 4; 4 of 4 votes, 3 needed: quorate
0: nodes 1 3; 2 of 4 votes, 3 needed: quorate
1: nodes 2 4; 2 of 4 votes, 3 needed: NOT quorate
END

expect 'an administrator gives quorum to the rest' 0 5 '' \
    'down 3,4,5\nexpected 0 4\nexpected 0 2\nup 3,4,5' <<'END'
0: nodes 1 2 3 4 5; 5 of 5 votes, 3 needed: quorate
0: nodes 1 2; 2 of 5 votes, 3 needed: NOT quorate
the partition would have no quorum with this number
0: nodes 1 2; 2 of 2 votes, 2 needed: quorate
0: nodes 1 2 3 4 5; 5 of 5 votes, 3 needed: quorate
END

expect 'the rules that have decided' 0 4 'auto_tie_breaker: 1' 'split 1:3,4\nwhy' <<'END'
0: nodes 1 2 3 4; 4 of 4 votes, 3 needed: quorate
0: nodes 1 2; 2 of 4 votes, 3 needed: quorate
1: nodes 3 4; 2 of 4 votes, 3 needed: NOT quorate
partition 0: R31 (quorate) by R4 (half with the tie breaker)
partition 1: R22 (no quorum with the current votes) by R7 (too few votes)
END

# The answer to "why" after these commands.
decided() {			# NODES SETTINGS COMMANDS WANTED
	conf "$1" "$2" >"$dir/conf"
	seen=$(printf '%b\nwhy\n' "$3" | timeout 20 "$vqsim" -c "$dir/conf" 2>&1 | tail -n 1)
	[ "$seen" = "$4" ] || fail "why: '$seen' instead of '$4'"
}
decided 2 "$witness" 'split 1:2' 'partition 1: R31 (quorate) by R3 (half with the witness)'
decided 2 'device { model: net; votes: 1 }' 'down 2\nqdevice on 1' \
    'partition 0: R31 (quorate) by R2 (majority with the device)'
decided 3 '' 'down 2,3\nexpected 0 1' 'partition 0: R30 (forced quorum) by R1 (majority)'
decided 3 'wait_for_all: 1' 'down 1,2,3\nup 1,2' 'partition 0: R28 (wait_for_all)'
decided 3 '' 'down 1,2,3' 'no node is up'

# The specification, the names that the engine records, and the source have the same rules.
engine=$(dirname "$0")/../../../../exec/engines/votequorum
sed -n 's/^| R\([0-9]*\) | \([^|]*\) |.*/\1 \2/p' "$engine/PROTOCOL.md" >"$dir/wanted"
sed -n 's/^	\(VQ_RULE_[A-Z_]*\) = \([1-9][0-9]*\),/\1 \2/p' "$engine/votequorum_verdict.h" |
	while read -r name number; do
		sed -n "s/^	\[$name\] = \"\(.*\)\",/$number \1/p" "$engine/votequorum_verdict.c"
		cat "$engine"/*.c | sed -n "/^	*\/\* R$number: /,/return /p" |
			grep -q -w "$name" || echo "The code of R$number does not return $name."
	done >"$dir/out"
[ -s "$dir/out" ] && diff "$dir/wanted" "$dir/out" || {
	fail "the rules of PROTOCOL.md are not those of the source"
}

# What the log says behind the numbers of votes after the last command.
logged() {			# TEXT NODES SETTINGS COMMANDS WANTED
	conf "$2" "$3" >"$dir/conf"
	seen=$(printf '%b\n' "$4" | timeout 20 "$vqsim" -v -c "$dir/conf" 2>&1 |
		grep '^    node ' | tail -n 1 | sed 's/.*the quorum is [0-9]*\. //')
	[ "$seen" = "$5" ] && return
	fail "the log about $1"
	printf '\t%s\nwanted:\t%s\n' "$seen" "$5"
}
returns='Quorum returns when nodes with'
logged 'three of five nodes that fail' 5 '' 'down 1,2,3' \
    "$returns 1 more vote join. Members: 4 5. Absent: 1 2 3."
logged 'less than half with the node that decides' 4 'auto_tie_breaker: 1' 'down 2,3,4' \
    "$returns 1 more vote join, because half of the votes with node 1 is enough. Members: 1. \
Absent: 2 3 4."
logged 'less than half without that node' 4 'auto_tie_breaker: 1' 'down 1,2,3' \
    "$returns 2 more votes join, or when node 1 joins. Members: 4. Absent: 1 2 3."
logged 'less than a third without that node' 6 'auto_tie_breaker: 1' 'down 1,2,3,4,5' \
    "$returns 3 more votes join, or when node 1 and nodes with 1 more vote join. Members: 6. \
Absent: 1 2 3 4 5."
logged 'nodes that have left together' 4 'allow_downscale: 1' 'down 3,4' \
    "$returns 1 more vote join. Members: 1 2. Absent: 3 4."
logged 'a node that does not vote since it has left' 3 'allow_downscale: 1' 'leave 3\ndown 1' \
    "$returns 1 more vote join. Members: 2. Absent: 1."
logged 'a node that comes back and does not vote' 3 'allow_downscale: 1' 'leave 3\ndown 1\nup 3' \
    "$returns 1 more vote join. The votes of these nodes do not count until they have been in a \
partition with quorum: 3. 'corosync-quorumtool -e' can force quorum in this partition. \
Members: 2 3. Absent: 1."
logged 'a quorum device that fails' 2 'device { model: net; votes: 1 }' \
    'qdevice on 1\ndown 2\nqdevice off 1\nup 3\ndown 3' \
    "$returns 1 more vote join, or when the quorum device votes for this partition. Members: 1. \
Absent: 2."
logged 'a device with too few votes' 5 'device { model: net; votes: 1 }' 'down 3,4,5' \
    "$returns 2 more votes join, or when the quorum device votes for this partition and nodes with \
1 more vote join. Members: 1 2. Absent: 3 4 5."
logged 'votes that nobody has' 3 'expected_votes: 9' 'show' \
    "Quorum needs 2 more votes, and the absent nodes have 0. 'corosync-quorumtool -e' changes the \
expected votes. Members: 1 2 3."
logged 'a start without all nodes' 3 'wait_for_all: 1' 'down 1,2,3\nup 1' \
    "Quorum waits until all nodes have been present once (wait_for_all). Members: 1. Absent: 2 3."

# Without a node list the cluster grows beyond the expected votes, and back to them.
cat >"$dir/conf" <<'END'
totem { version: 2; transport: udp; interface { bindnetaddr: 10.0.0.0; mcastaddr: 239.1.1.1 } }
quorum { provider: corosync_votequorum; expected_votes: 3; allow_downscale: 1 }
END
printf 'up 1,2,3\nup 4,5\nsplit 1:4,5\nsplit 1:3\njoin 0 1\nleave 5\nleave 4\nleave 3\n' |
	"$vqsim" -c "$dir/conf" >"$dir/out" 2>"$dir/errors"
cat >"$dir/wanted" <<'END'
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
0: nodes 1 2 3 4 5; 5 of 5 votes, 3 needed: quorate
0: nodes 1 2 3; 3 of 5 votes, 3 needed: quorate
1: nodes 4 5; 2 of 5 votes, 3 needed: NOT quorate
0: nodes 1 2; 2 of 5 votes, 3 needed: NOT quorate
1: nodes 3 4 5; 3 of 5 votes, 3 needed: quorate
0: nodes 1 2 3 4 5; 5 of 5 votes, 3 needed: quorate
0: nodes 1 2 3 4; 4 of 4 votes, 3 needed: quorate
0: nodes 1 2 3; 3 of 3 votes, 2 needed: quorate
0: nodes 1 2; 2 of 3 votes, 2 needed: quorate
END
diff "$dir/wanted" "$dir/out" || {
	fail "growth without a node list"
}

# Without a quorum provider, each part of a real cluster continues.
voteless() {			# COMMANDS; the configuration is $dir/conf
	printf '%b' "$1" | "$vqsim" -c "$dir/conf" >"$dir/out" 2>"$dir/errors"
	[ $? = 2 ] && diff "$dir/wanted" "$dir/out" && return
	fail "a cluster without votes"
}
conf 3 '' | sed 's/provider:.*/provider: none/' >"$dir/conf"
cat >"$dir/wanted" <<'END'
0: nodes 1 2 3; no quorum provider: it continues
the configuration has no quorum device that can be used
without a quorum provider there are no votes
0: nodes 1 2; no quorum provider: it continues
0: nodes 1 2; no quorum provider: it continues
1: nodes 3; no quorum provider: it continues
2 partitions continue at the same time
END
voteless 'qdevice on 1\nexpected 0 2\nleave 3\nautofence on\nassert on\nup 1:3\n'
cat >"$dir/conf" <<'END'
totem { version: 2; transport: udp; interface { bindnetaddr: 10.0.0.0; mcastaddr: 239.1.1.1 } }
quorum { provider: none }
END
cat >"$dir/wanted" <<'END'
0: nodes 1; no quorum provider: it continues
partition 0: no quorum provider
0: nodes 1; no quorum provider: it continues
1: nodes 2; no quorum provider: it continues
2 partitions continue at the same time
END
voteless 'up 1\nwhy\nassert on\nup 1:2\n'

for provider in corosync_votequorum other; do
	sed "s/none/$provider/" "$dir/conf" >"$dir/refused"
	"$vqsim" -c "$dir/refused" </dev/null >/dev/null 2>"$dir/errors"
	[ $? = 1 ] && grep -q -e 'expected_votes is missing' -e 'can be simulated' "$dir/errors" ||
		fail "$provider without votes is not refused"
done

"$vqsim" -c "$dir/none" </dev/null >/dev/null 2>"$dir/errors"
[ $? = 1 ] && grep -q 'cannot be read' "$dir/errors" || {
	fail "a missing configuration is not reported"
}
"$vqsim" -o "$dir/none/out" </dev/null 2>"$dir/errors"
[ $? = 3 ] || fail "an output file that cannot be opened does not give the status 3"
checks_end
