#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests that the keys that docs/differences.md calls without effect are those that the
# daemon calls so.  Run it in the build tree.
page=${srcdir:-.}/docs/differences.md
. "$(dirname "$0")/../../support/check.sh"
built corosync
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT

# Lines "SECTION KEY", from the table under the heading.
sed -n '/^## Keys without effect/,/^The sections/p' "$page" |
	awk -F '`' '/^\| `/ { for (i = 4; i <= NF; i += 2) print $2, $i }' > "$work/keys"
[ "$(wc -l < "$work/keys")" -gt 20 ] || { echo "FAIL: the page has no table of keys"; exit 1; }

awk '{
	n = split($1, part, ".")
	for (i = 1; i <= n; i++) printf "%s { ", part[i]
	printf "\n%s: 1\n", $2
	if (part[n] == "logger_subsys")
		print "subsys: CPG"
	while (n-- > 0) printf "} "
	print ""
}
END {
	print "totem { version: 2\n}"
	print "nodelist { node { ring0_addr: 127.0.0.1\nnodeid: 1\n} }"
}' "$work/keys" > "$work/conf"
./corosync -t -c "$work/conf" > "$work/said" 2>&1 || { cat "$work/said"; exit 1; }
sed -n 's/^note: [^ ]* \([a-z._]*\)\.\([a-z_0-9]*\) has no effect.*/\1 \2/p' "$work/said" |
	sort > "$work/found"
sort "$work/keys" | diff - "$work/found" > "$work/diff" || {
	echo "FAIL: the page (<) and the daemon (>) differ"
	cat "$work/diff"
	exit 1
}
echo "ok - $(wc -l < "$work/keys") keys have no effect"
