#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# corosync-fplay --timeline with a million records of four nodes.  A headless Chromium opens the
# page, zooms and filters; this needs what test/package.json lists.  Run it in the build tree.
#
#	PICTURES=DIR	store pictures of the page there
. "$(dirname "$0")/../../../../support/check.sh"
built corosync-fplay test/unit/tools/fplay/timeline/timeline_records
source=${srcdir:-$(dirname "$0")/../../../../..}
dir=$(mktemp -d /tmp/test_timeline.XXXXXX) || exit 99
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' HUP INT TERM

for i in 1 2 3 4; do
	test/unit/tools/fplay/timeline/timeline_records $i 37400 "$dir/node$i.record" || exit 99
done
check "the page is not written" ./corosync-fplay --timeline "$dir/page.html" "$dir"/*.record \
    > "$dir/out"
cat "$dir/out"
check "there are not a million records" \
    grep -q -E ' shows [1-9][0-9]{6} records' "$dir/out"
check "there is no explanation" ./corosync-fplay --explain --json "$dir"/*.record \
    > "$dir/explained"
check "the causes are wrong" test "$(cut -d '"' -f 4 "$dir/explained" | xargs)" = \
    "start loss link partition pause crash"
./corosync-fplay --explain --node 2 "$dir"/*.record > "$dir/out"
check "a name does not stay text" \
    grep -q '^1 short pause of the daemon on </script><i>two\\x1B did no harm: 0.5 s' "$dir/out"
rm -f "$dir"/node[234].record
for i in 1 2 3; do
	test/unit/tools/fplay/timeline/timeline_records $i ends "$dir/end$i" || exit 99
done
./corosync-fplay --explain "$dir"/end? > "$dir/out"
check "a daemon that has ended counts as back" \
    grep -q '^Node 3 crashed .* was not back when the records ended' "$dir/out"
rm -f "$dir"/end?

# Text of users is only in base64 and in escaped strings, and nothing comes from elsewhere.
check "a name of a user became a part of the page" \
    sh -c "! grep -q -e 'window.broken' '$dir/page.html'"
check "the page refers to something outside" \
    sh -c "! grep -q -i -E '(src|href)=|https?:|@import|url\(' '$dir/page.html'"

# The file of node 2 was copied from a living daemon before that of node 1.
test/unit/tools/fplay/timeline/timeline_records 1 9000 "$dir/late.record" &&
	test/unit/tools/fplay/timeline/timeline_records 2 6300 "$dir/early.record" || exit 99
check "two files give no page" ./corosync-fplay --timeline "$dir/copies.html" --level info \
    "$dir/late.record" "$dir/early.record" > "$dir/out"
rm -f "$dir/late.record" "$dir/early.record"

# Damaged and empty input, and a place that cannot be written.
head -c 300000 "$dir/node1.record" > "$dir/short.record"
check "a short record gives no page" \
    ./corosync-fplay --timeline "$dir/short.html" "$dir/short.record" > "$dir/out" 2>&1
check "the end of the page is missing" grep -q '^begin();$' "$dir/short.html"
check "no events are no page" ./corosync-fplay --timeline "$dir/empty.html" --until @1 \
    "$dir/short.record" > "$dir/out" 2>&1
./corosync-fplay --timeline "$dir/no/page.html" "$dir/short.record" > /dev/null 2> "$dir/out"
check "an impossible path is not an error" test $? -eq 1
check "the message does not name the path" grep -q "cannot write $dir/no/page.html: " "$dir/out"
if [ -c /dev/full ]; then
	./corosync-fplay --timeline /dev/full "$dir/short.record" > /dev/null 2> "$dir/out"
	check "a full disk is not an error" grep -q "cannot write /dev/full: No space" "$dir/out"
else
	skip "a full disk" "The machine has no device that is always full."
fi

if case_needs node "the page in a browser" && case_needs chromium "the page in a browser"; then
	check "the page in a browser" node \
	    "$source/test/unit/tools/fplay/timeline/timeline_browser.js" "$dir"
fi
checks_end
