#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests test/queue with small tests that note their start and their end.
# shellcheck disable=SC2317 # ok() calls the functions.
top=$(cd "$(dirname "$0")/.." && pwd) || exit 99
. "$top/test/support/check.sh"
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 99
failure_shows="said events"
export TEST_LOAD=0

test_make()		# NAME COMMAND
{
	printf '#!/bin/sh\necho +%s >> events\n%s || exit\necho -%s >> events\n' "$1" "$2" "$1" \
	    > "$1" && chmod +x "$1"
}
meets() { echo "timeout 60 sh -c 'until grep -q +$1 events; do sleep 0.1; done'"; }
queue() { : > events; TEST_JOBS=$1 "$top/test/queue" --table table "${@:2}" > said; }
fails() { ! "$@"; }
events_are() { [ "$(xargs < events)" = "$1" ]; }

cat > table << 'END'
step	builds		ci	1	-	sleep 0.3; echo made >> events
late	waits		ci	9	step
rare	waits		all	1
whole	waits		split	1
long	waits		user	5
lone*	alone		user	1
sum	computes	user	1
share	computes	user	1
*	waits		user	1
END
for name in late long short rare lone1 lone2; do
	test_make $name "sleep 0.1"
done
test_make left "$(meets right) && $(meets sum)"
test_make right "$(meets left)"
test_make sum "$(meets left) && [ \$(nice) = 19 ]"
test_make share "[ \$(nice) = $(nice) ]"
test_make bad false

queue 1 short long
ok "the longest test starts first" events_are "+long -long +short -short"
queue 4 long lone1 lone2
ok "nothing waits beside a test that is alone" events_are "+long -long +lone1 -lone1 +lone2 -lone2"
ok "tests wait beside each other, and beside one that computes and yields" queue 2 left right sum
TEST_LOAD=9999 ok "on a busy machine it does not yield, because it would never end" queue 2 share
ok "nor does it for a user" queue 2 --tier user share
queue 4 late lone1
ok "a test follows the step that it needs" events_are "made +late -late +lone1 -lone1"
queue 4 --tier user late short
ok "a user gets only the tests of that tier" events_are "+short -short"
ok "and sees their number" grep -qx "Tests: 1 done, 0 left" said
queue 4 --tier ci short
ok "continuous integration also runs the steps" grep -qx made events
ok "it prints its duration" grep -q "^The tier ci took [0-9]* s" said
tier_has()		# TIER NAMES
{
	queue 1 --list --tier "$1" short long asan/long late rare whole &&
		[ "$(sort said | xargs)" = "$2" ]
}
ok "a user gets no sanitizers" tier_has user "long short"
ok "ci runs no test twice" tier_has ci "asan/long late short step"
ok "all has the rest" tier_has all "long rare"
test_make rare "echo 'ok 1 # SKIP No reason.'"
cp rare late
ok "a skip fails in ci" fails queue 1 --tier ci late
ok "and in all" fails queue 1 --tier all rare
ok "a failed test fails the run" fails queue 1 --tier user bad missing short
ok "it is named" grep -q "^FAIL: bad " said
ok "the others run, and a missing one has failed" test "$(tail -n 1 said)" = "1 passed, 2 failed"
checks_end
