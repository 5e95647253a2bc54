# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A daemon of one node for the tests of corosync-top.  To be read by a test in the build tree.  Ends
# with all that the test started when the test ends: their ids are in $processes.
# shellcheck shell=sh
[ -x corosync-top ] || {
	echo "SKIP: no programs here; run it in the build tree"
	exit 77
}
dir=$(mktemp -d /tmp/test_top.XXXXXX) || exit 99
COROSYNC_INSTANCE=top$$
export COROSYNC_INSTANCE
failed=0
processes=

clean_up()
{
	# shellcheck disable=SC2086
	[ -z "$processes" ] || kill -9 $processes 2> /dev/null
	rm -rf "$dir"
}
trap clean_up EXIT
trap 'exit 1' HUP INT TERM

# fail TEXT [FILE]
fail()
{
	failed=$((failed + 1))
	echo "FAIL: $1"
	[ -z "${2-}" ] || cat "$2"
}

# until_true COMMAND...: tries for up to 10 s.
until_true()
{
	tries=0
	until "$@" > /dev/null 2>&1; do
		tries=$((tries + 1))
		[ "$tries" -lt 50 ] || return 1
		sleep 0.2
	done
}

daemon_run()
{
	cat > "$dir/conf" << END
totem {
	version: 2
	cluster_name: bank
}
nodelist {
	node {
		ring0_addr: 127.0.0.1
		nodeid: 1
		name: one
		port: $((20000 + ($$ + 5000) % 20000))
	}
}
quorum {
	provider: corosync_votequorum
	expected_votes: 1
}
logging {
	to_stderr: yes
	to_syslog: no
}
END
	./corosync -f -p -c "$dir/conf" -i "$COROSYNC_INSTANCE" --run-dir "$dir/run" \
	    --state-dir "$dir/state" -e "$(pwd)/.libs" > "$dir/daemon" 2>&1 &
	processes="$processes $!"
	until_true grep -q 'Completed service' "$dir/daemon" || {
		fail "no daemon" "$dir/daemon"
		exit 1
	}
}
