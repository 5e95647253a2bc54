#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Names and values that programs choose stay text in all tools: they do not control the terminal, do
# not add fields, and different ones look different.  Run it in the build tree.
. "$(dirname "$0")/../../support/daemon.sh"
test_needs python3

run() { program=$1; shift; timeout 30 "./corosync-$program" "$@" > "$dir/out" 2> "$dir/err"; }
has() { grep -q -F -e "$1" "$dir/out"; }
has_line() { grep -q -x -F -e "$1" "$dir/out"; }
# The output is UTF-8 without control characters, and the expression is true of its JSON `j`.
is_text()		# [EXPRESSION]
{
	python3 -c 'import json, re, sys
text = open(sys.argv[1], encoding="utf-8", newline="").read()
assert not re.search("[\0-\b\v-\x1f\x7f-\x9f\u2028-\u202e]", text)
assert not sys.argv[2] or eval(sys.argv[2], {"j": json.loads(text)})' "$dir/out" "${1-}"
}

daemon_start 'quorum {
	provider: corosync_votequorum
	device {
		votes: 1
	}
}'
mkfifo "$dir/silence"
exec 3<> "$dir/silence"

# --- groups
for name in 'a,1,2' 'b\377' 'b\303\277' 'b\\xFF' 'c\302\233\033' 'd:' 'e f'; do
	# shellcheck disable=SC2059
	examples/chat/chat "$(printf "$name")" < "$dir/silence" > /dev/null 2>&1 &
	processes="$processes $!"
done
all_there() { [ "$(./corosync-cpgtool -n | wc -l)" = 7 ]; }
check "seven groups" wait_for all_there
fields_are() { awk -F "$1" -v n="$2" 'NF != n { exit 1 }' "$dir/out"; }
pids_are_numbers() { awk -F "$1" 'NR > 1 && $2 !~ /^[0-9]+$/ { exit 1 }' "$dir/out"; }
for delimiter in ',' :: ' - '; do
	run cpgtool -d "$delimiter"
	check "-d '$delimiter': three fields" fields_are "$delimiter" 3
	check "-d '$delimiter': numbers" pids_are_numbers "$delimiter"
	check "-d '$delimiter': other names are as they were" has "e f$delimiter"
done
run cpgtool -d ,
check "the delimiter is escaped" has 'a\x2C1\x2C2,'
run cpgtool -n -d ,
check "-n -d: a field for each name" fields_are , 8
run cpgtool -n
check "without a delimiter a comma stays" has_line a,1,2
check "cpgtool prints text" is_text
run top --once --json
check "names differ in JSON" is_text 'sorted(g["name"] for g in j["groups"]) == sorted(
    ["a,1,2", r"b\xFF", "b\xff", r"b\x5CxFF", "c\x9b\x1b", "d:", "e f"])'
for option in --once --metrics; do
	LC_ALL=C.UTF-8 run top $option
	check "top $option prints text" is_text
	check "top $option shows the name" has 'xC2'
done

# --- values
# shellcheck disable=SC2059
value_check()		# FORMAT SHOWN PYTHON
{
	./corosync-cmapctl -s test.value str "$(printf "$1")"
	run cmapctl -g test.value
	check "cmapctl shows $2" has_line "test.value (str) = $2"
	run objctl test.value
	check "objctl shows $2" has_line "test.value=$2"
	run cmapctl --json -g test.value
	check "cmapctl --json has $3" is_text "j['test.value']['value'] == $3"
	run objctl --json test.value
	check "objctl --json has $3" is_text "j[0]['value'] == $3"
}
value_check '\302\2332J' '\xC2\x9B2J' '"\x9b2J"'
value_check '\2332J' '\x9B2J' 'r"\x9B2J"'
value_check '\\x9B2J' '\x5Cx9B2J' 'r"\x5Cx9B2J"'
value_check 'a\033\177\nb' 'a\x1B\x7F\x0Ab' '"a\x1b\x7f\nb"'
value_check '\342\200\256ab' '\xE2\x80\xAEab' '"\u202eab"'
value_check 'K\303\266ln c:\\x "y"' 'Köln c:\x "y"' '"K\xf6ln c:\\x \"y\""'

./corosync-cmapctl -t test.value < "$dir/silence" > "$dir/cmapctl" &
processes="$processes $!"
./corosync-objctl -t test < "$dir/silence" > "$dir/objctl" &
processes="$processes $!"
followed()
{
	./corosync-cmapctl -s test.value str "$(printf '\302\233')$((changes += 1))"
	grep -q -F '\xC2\x9B' "$dir/cmapctl" && grep -q -F '\xC2\x9B' "$dir/objctl"
}
changes=0
check "changes are escaped, too" wait_for followed

# --- a quorum device, and a line of the chat
device='import ctypes, sys
library, handle = ctypes.CDLL("libvotequorum.so.8"), ctypes.c_uint64()
assert library.votequorum_initialize(ctypes.byref(handle), None) == 1
assert library.votequorum_qdevice_register(handle, b"q\xc2\x9b\n") == 1
sys.stdin.read()'
if grep -q libasan "/proc/$daemon/maps"; then
	skip "the name of a quorum device" "Python cannot load libraries with a sanitizer."
else
	LD_LIBRARY_PATH=.libs python3 -c "$device" < "$dir/silence" &
	processes="$processes $!"
	shown() { run quorumtool -l; has 'q\xC2\x9B\x0A'; }
	check "quorumtool escapes the name of a device" wait_for shown
fi
printf 'K\303\266ln\302\233\233\n' | examples/chat/chat > "$dir/out" 2>&1
check "chat prints text" is_text
check "chat keeps letters" has 'Köln.'

checks_end
