#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests `corosync -t` with configuration files as people write and save them.  Each file in conf/
# names the expected exit status, the number of reports, and words of some of them.  The last line
# of the output says whether the daemon starts.  All nodes are on this machine.  Run it in the build
# tree.
top=${srcdir:-$(cd "$(dirname "$0")/../../../.." && pwd)}
corosync=$(pwd)/corosync
. "$(dirname "$0")/../../../support/check.sh"
built corosync
LC_ALL=C
export LC_ALL
dir=$(mktemp -d /tmp/test_conf.XXXXXX) || exit 99
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' INT TERM
failure_shows=$dir/out
failure_mark=$dir/failed
export COROSYNC_TOTEM_AUTHKEY_FILE="$dir/authkey"
(umask 277 && head -c 128 /dev/urandom >"$dir/authkey")

run() {		# FILE
	timeout 20 "$corosync" -t --nodeid 1 -c "$1" >"$dir/out" 2>&1
	status=$?
}

# The output must have errors, then warnings, then notes, and one last line.
in_order() {
	awk '/^error: / { rank = 1 } /^warning: / { rank = 2 } /^note: / { rank = 3 }
		/^corosync: the daemon / { rank = 4; verdicts++ }
		rank < last { bad = 1 } { last = rank }
		END { exit bad || verdicts != 1 || last != 4 }' "$dir/out"
}
# expect FILE SAMPLE: the output for FILE must be what SAMPLE expects.
# expect FILE SAMPLE: what `corosync -t` says about FILE is what SAMPLE wants.
expect() {
	run "$1"
	wanted=$(sed -n 's/^# status //p' "$2")
	check "$1: status $status, expected $wanted" test "$status" = "$wanted"
	reports=$(grep -c -E '^(note|warning|error): ' "$dir/out")
	wanted=$(sed -n 's/^# reports //p' "$2")
	check "$1: $reports reports, expected $wanted" test "$reports" = "${wanted:-$reports}"
	sed -n 's/^# says //p' "$2" >"$dir/says"
	while IFS= read -r words; do
		check "$1: missing message: $words" grep -q -e "$words" "$dir/out"
	done <"$dir/says"
	check "$1: wrong order of the lines" in_order
	if [ "$status" = 0 ]; then
		grep -q "^corosync: the daemon starts" "$dir/out"
	else
		grep -q "^corosync: the daemon does not start with .*: [1-9]" "$dir/out"
	fi
	check "$1: wrong last line" test $? = 0
}

for sample in "$top"/test/unit/exec/config/conf/*.conf; do
	expect "$sample" "$sample"
done

# Several editors save the same file in different ways.
sample=$top/test/unit/exec/config/conf/braces.conf
saved() {	# NAME: the file is on standard input
	cat >"$dir/$1"
	expect "$dir/$1" "$sample"
}
sed 's/$/\r/' "$sample" | saved returns
{ printf '# \377\223\0\r}\n'; cat "$sample"; } | saved bytes-in-comment
LC_ALL=C sed 's/^/\o240/; s/$/\o240\o240/' "$sample" | saved byte-a0
{ printf '\357\273\277'; cat "$sample"; } | saved mark
printf '%s' "$(cat "$sample")" | saved no-last-end
tr '\t' ' ' <"$sample" | sed 's/^ */\o302\o240 /' | saved non-breaking
sed 's/^\t*//; s/$/\t /' "$sample" | saved blanks-behind
sed 's/: \([0-9].*[0-9]\)$/: \o342\o200\o234\1\o342\o200\o235/; s/^# reports 0/# reports 1/' \
	"$sample" >"$dir/quotes"
expect "$dir/quotes" "$dir/quotes"

# refused NAME WORDS: the daemon must refuse that file with these words.
refused() {
	run "$dir/$1"
	check "$1: status $status, expected 8" test "$status" = 8
	check "$1: missing message: $2" grep -aq -e "$2" "$dir/out"
}
tr '\n' '\r' <"$sample" >"$dir/returns-only"
refused returns-only "end with CR only"
echo >>"$dir/returns-only"
refused returns-only "end with CR only"
# Such quotes would turn these values into others, without an error of their own.
for line in 'provider: <corosync_votequorum>' 'two_node: <1> # x' 'secauth: <on>' 'name: <a>' \
    'cluster_name: "a>' 'cluster_name: <a"'; do
	for marks in '\223\224' '\221\222'; do
		case $line in
		provider* | two_node*) printf 'quorum {\n%s\n}\n' "$line" ;;
		name*) printf 'nodelist {\nnode {\n%s\n}\n}\n' "$line" ;;
		*) printf 'totem {\n%s\n}\n' "$line" ;;
		esac | LC_ALL=C tr '<>' "$marks" | cat "$sample" - >"$dir/windows-quotes"
		refused windows-quotes "value of ${line%%:*} is in quotes with the byte 0x9[1-4]"
	done
done
LC_ALL=C sed 's/version: 2/version: "2" # \o223/' "$sample" >"$dir/quote-in-comment"
run "$dir/quote-in-comment"
check "such a quote may stand in a comment" test "$status" = 0
LC_ALL=C sed 's/version: 2/version: 2\o351/' "$sample" >"$dir/byte-in-number"
refused byte-in-number "totem.version: the byte 0xE9 is not UTF-8"
timeout 20 "$corosync" -t --json -c "$dir/byte-in-number" >"$dir/out" 2>/dev/null
check "JSON escapes these bytes as the tools do" grep -q -F '2\\xE9' "$dir/out"
LC_ALL=C sed 's/version:/ver\o240sion:/' "$sample" >"$dir/byte-in-name"
refused byte-in-name "the byte 0xA0, which is not UTF-8"
if case_needs iconv "files in UTF-16"; then
	for order in LE BE; do
		{ printf '\357\273\277'; cat "$sample"; } |
			iconv -f UTF-8 -t UTF-16$order >"$dir/mark-$order"
		refused mark-$order "UTF-16, save it as UTF-8"
		iconv -f UTF-8 -t UTF-16$order "$sample" >"$dir/no-mark-$order"
		refused no-mark-$order "UTF-16, save it as UTF-8"
	done
fi

# Text of the file must not control the terminal.
printf 'totem {\n\033[2J\n}\n' >"$dir/escape"
run "$dir/escape"
test "$status" = 8 && ! grep -q "$(printf '\033')" "$dir/out"
check "control characters" test $? = 0

checks_end
