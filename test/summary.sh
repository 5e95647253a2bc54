#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests test/summary with logs that automake's own driver writes.
top=$(cd "$(dirname "$0")/.." && pwd) || exit 99
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 99
failed=0

test_make()		# NAME STATUS OUTPUT
{
	# shellcheck disable=SC2016 # The inner shell expands the arguments.
	"$top/build-aux/test-driver" --test-name "$1" --log-file "$1.log" --trs-file "$1.trs" -- \
	    sh -c 'printf "$2"; exit "$1"' sh "$2" "$3" > /dev/null
}

# ends TEXT STATUS "LAST|LINES" ARGUMENT...
ends()
{
	local status
	"$top/test/summary" "${@:4}" > said
	status=$?
	if [ $status = "$2" ] && [[ "|$(sed 's/^ *//' said | paste -s -d '|')" == *"|$3" ]]; then
		echo "ok - $1"
	else
		echo "not ok - $1: status $status"
		sed 's/^/# > /' said
		failed=1
	fi
}

test_make good 0 'ok 1 - the word SKIP in a text\n1..1\n'
test_make bad 1 'ok 1 - one\nnot ok 2 - two\n'
test_make broken 99 ''
test_make cases 0 'ok 1 - one\nok 2 - two # SKIP No A.\nok 3 - three # SKIP No B.\n1..3\n'
test_make whole 77 'ok 1 - one\n1..0 # SKIP No B.\n'
test_make plain 77 'first\nNo C.'
test_make silent 77 ''
test_make empty 0 'ok 1 - one # SKIP No A.\n1..1\n'
test_make loose 0 'SKIP: No D.\n'
printf '%s\n' 'cases No A.' 'cases No B.' 'plain No' > allowed

ends "without skips there are two numbers" 0 "1 passed, 0 failed" 0 good.log
ends "failures are shown and counted" 1 "not ok 2 - two|--- broken failed|1 passed, 2 failed" \
    2 good.log bad.log broken.log
ends "skipped cases and tests are counted by reason" 0 \
    "Reasons for skips:|2 No B.|1 No A.|1 passed, 0 failed, 3 skipped" 0 cases.log whole.log
ends "the last line is the reason" 0 "1 No C.|1 passed, 0 failed, 1 skipped" 0 good.log plain.log
ends "a skip without a reason counts" 0 "1 passed, 0 failed, 1 skipped" 0 good.log silent.log
ends "a test that skips all its cases has not passed" 0 "1 passed, 0 failed, 1 skipped" \
    0 good.log empty.log
ends "a skip in another form counts" 0 "1 No D.|1 passed, 0 failed, 1 skipped" 0 loose.log
ends "a test that has not run has failed" 1 "1 passed, 1 failed" 0 good.log missing.log
ends "a run that ends with an error has failed" 1 "1 passed, 1 failed" 2 good.log
ends "a run without tests has failed" 1 "0 passed, 1 failed" 0
test_make known 0 'ok - one\nKnown failures: 1\n'
ends "the known failures are counted" 0 "Known failures: 1|1 passed, 0 failed" 0 known.log
ends "listed skips are allowed" 0 "Allowed skips: 2|1 passed, 0 failed" \
    --allowed allowed 0 cases.log
ends "a skip is allowed for one test and one whole reason" 1 "Allowed skips: 0|1 passed, 3 failed" \
    --allowed allowed 0 good.log whole.log plain.log empty.log

test_make other 0 ''
echo ':times: waits 100 110 3' >> good.trs
echo ':times: waits 105 125 4' >> other.trs
printf 'budget %s\n' 'ci waits 30 6' 'user waits 30 8' > budgets
class="25 s       7 s  waits, 2 steps"
rest="elapsed processor  slowest steps|20 s       4 s  other|10 s       3 s  good"
rest+="|2 passed, 0 failed"
ends "times that overlap count once" 0 "$class, within the budget of 30 s and 8 s|$rest" \
    --budgets budgets user 0 good.log other.log
ends "an exceeded budget is no failure" 0 "$class, OVER the budget of 30 s and 6 s|$rest" \
    --budgets budgets ci 0 good.log other.log
echo 'build:times: prepares 40 100 90' > steps
rest="The tier user took 85 s.|elapsed processor  class|60 s      90 s  prepares, 1 step"
rest+="|$class, within the budget of 30 s and 8 s|elapsed processor  slowest steps"
rest+="|60 s      90 s  build|20 s       4 s  other|10 s       3 s  good|2 passed, 0 failed"
TIMED_STEPS=steps ends "the duration includes the build" 0 "$rest" \
    --budgets budgets user 0 good.log other.log
exit $failed
