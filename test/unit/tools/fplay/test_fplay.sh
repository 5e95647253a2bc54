#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# corosync-fplay as its users call it, with a file of one million events.
. "$(dirname "$0")/../../../support/check.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
trap 'exit 99' HUP INT TERM
fplay=./corosync-fplay
export TZ=UTC LC_ALL=C

has() { grep -q -e "$1" "$dir/out"; }
lines() { [ "$(grep -c -e "$1" "$dir/out")" -eq "$2" ] || { grep -c -e "$1" "$dir/out"; false; }; }
play() { "$fplay" "$@" > "$dir/out" 2> "$dir/err"; }

test/unit/tools/fplay/recordmake "$dir/small" 5000 || exit 1
check "the file is printed" play "$dir/small"
check "as rec=[N] Log Message=" has '^rec=\[3\] Log Message=Delivering MCAST message with seq 1 '
check "with a last line" has '^Finishing replay: records found \[5000\]$'
check "JSON" play --json "$dir/small"
check "an object for each event and for the file" lines '^{.*}$' 5001
check "only log lines" play --event log "$dir/small"
check "which are 5" has 'records found \[5\]'
check "two options for kinds of events" play -e token -e log "$dir/small"
check "select both" has 'records found \[839\]'
check "a subsystem and a level" play --time -s totem -l info "$dir/small"
check "which also has 5" has 'records found \[5\]'
check "events of a client" play -c 4711 "$dir/small"
check "have its process id" lines 'process 4711' 832
check "the last 7 ms" play --since -7ms -e token "$dir/small"
check "have fewer than all tokens" has 'records found \[1[0-9][0-9]\]'
soon=$(date -d '2 minutes' +%H:%M 2> /dev/null) &&
	check "a time still to come is one of yesterday" play --since "$soon" "$dir/small" &&
	check "and has all events" has 'records found \[5000\]'
check "a time of another zone" play --since "$(date -d '1 minute ago' +%Y-%m-%dT%H:%M:%S)-00:30" \
	"$dir/small"
check "is understood" has 'records found \[0\]'
check "a kind of events that does not exist is refused" eval '! play -e tokens "$dir/small"'
check "with the ones that exist" grep -q "named 'tokens'; allowed: .* token " "$dir/err"
play -s TOTAM "$dir/small"
check "a subsystem that does not exist is named" grep -q "'TOTAM'; allowed: .*TOTEM" "$dir/err"
check "two files" play -e log "$dir/small" "$dir/small"
check "are shown on one axis with nodes" lines 'time=.* node=\[1\]' 10
head -c 200000 "$dir/small" > "$dir/cut"
check "a file that is cut off" play "$dir/cut"
check "is named" grep -q "cut: The file is truncated" "$dir/err"
test/unit/tools/fplay/timeline/timeline_records 1 6600 "$dir/states" || exit 1
sed 's/OPERATIONAL/OPERATI\x88NAL/' "$dir/states" > "$dir/damaged"
check "JSON with a damaged name" play --json --event state "$dir/damaged"
check "has the byte as text, which no letter looks like" has 'OPERATI[\][\]x88NAL'
check "a file of something else is refused" eval '! play "$0"'
check "with a reason" grep -q "not a file of the flight recorder" "$dir/err"
check "a report of a record that does not exist is refused" eval \
    '! play --report="$dir/archive" "$dir/none"'
check "with its name" grep -q "record $dir/none: No such file" "$dir/err"
check "an earlier life that was not kept is refused" eval '! play --instance none --previous 7'
check "with the reason" grep -q 'Not that many earlier runs' "$dir/err"
mkdir "$dir/run" "$dir/state"
printf 'system {\n\trun_dir: %s\n}\n' "$dir/run" > "$dir/corosync.conf"
printf 'system {\n\tstate_dir: %s\n}\n' "$dir/state" > "$dir/run/corosync.conf.used"
cp "$dir/small" "$dir/state/flight.1.record"
test/unit/tools/fplay/recordmake "$dir/run/flight.waiting.0.record" 600
test/unit/tools/fplay/recordmake "$dir/run/flight.waiting.1.record" 700
export COROSYNC_MAIN_CONFIG_FILE="$dir/corosync.conf"
check "a life that could not be stored is the last one" eval \
    'play -p 1 && has "found \[700\]" && play -p 2 && has "found \[600\]"'
check "and the stored ones are older, also with a directory of another file" eval \
    'play -p 3 && has "found \[5000\]"'
check "all of them are in the report" eval \
    'play --report="$dir/all.tgz" && has "has 3 flight records"'
check "with the configuration in use" eval \
    'tar -xOzf "$dir/all.tgz" --wildcards "*/corosync.conf.used" | grep -q state_dir'
cp "$dir/run/flight.waiting.1.record" "$dir/state/flight.0.record"
play -p 3
check "the copy on disk is no run of its own" has 'found \[5000\]'
check "the start of an earlier run is named" grep -q 'the run that began at 2' "$dir/err"
test/unit/tools/fplay/recordmake "$dir/state/flight.0.record" 800
check "a run that is only on disk is found" eval 'play -p 3 && has "found \[800\]"'
: > "$dir/state/flight.0.record"
check "no older run stands for one without a record" eval '! play -p 3'
check "and that is said" grep -q 'That run has left no record' "$dir/err"
rm "$dir/state/flight.0.record"
"$fplay" --export > "$dir/export"
play "$dir/export"
check "an export is read like its records" has 'found \[6300\]'
for form in 'system { run_dir: @ }' 'system {\nrun_dir: "@"\n}' 'System\r\n{\r\nRun_Dir : @\r\n}' \
    'system: { run_dir: /none; run_dir: @; };' 'system { run_dir: .@ }' \
    'system {\nrun_dir: @\n}\nother {\nrun_dir: /none\n}'; do
	printf '%b' "$form" | sed "s,@,$dir/run," > "$dir/corosync.conf"
	check "the run directory is found in $(printf '%s' "$form" | sed 's/[\]./ /g')" eval \
	    'play -p 1 && has "found \[700\]"'
done
echo "a line of the log" > "$dir/log"
printf '\nlogging { logfile: %s }\n' "$dir/log" >> "$dir/corosync.conf"
check "the report has the log file of a section on one line" eval 'play --report="$dir/all.tgz" &&
    tar -xOzf "$dir/all.tgz" --wildcards "*/log.txt" | grep -q "a line of the log"'
check "a wrong time is refused" eval '! play --since yesterday "$dir/small"'
check "with examples" grep -q "is not a time; allowed" "$dir/err"
play "$dir/small"
cat "$dir/err" > /dev/null
"$fplay" "$dir/small" 2> "$dir/err" | head -n 1 > /dev/null
check "a closed pipe is no error to tell" test ! -s "$dir/err"

# The time of the processor does not depend on other programs so much.
test/unit/tools/fplay/recordmake "$dir/large" 1000000 || exit 1
cat > "$dir/times.sh" << 'END'
"$1" "$2" > "$3"
times
END
used=$(sh "$dir/times.sh" "$fplay" "$dir/large" "$dir/out" | tail -n 1 |
	awk '{ split($1, u, /[ms]/); split($2, s, /[ms]/);
	printf "%.0f", 1000 * (u[1] * 60 + u[2] + s[1] * 60 + s[2]) }')
check "1,000,000 events are printed in $used ms, at most ${FPLAY_MS_MAX:-4000}" \
	test "$used" -le "${FPLAY_MS_MAX:-4000}"
check "all of them" has 'records found \[1000000\]'
checks_end
