#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests corosync-cmapctl and corosync-objctl with a daemon of one node: the output that scripts for
# 3.x and 1.x read, values as people type them, and wrong input.  Run it in the build tree.
. "$(dirname "$0")/../../support/daemon.sh"
PATH=$(pwd):$PATH
LC_ALL=C
export PATH LC_ALL

# run STATUS PROGRAM ARGUMENT...: checks the exit status.  The output is in $dir/out and $dir/err.
run()
{
	wanted=$1
	shift
	timeout 30 "$@" > "$dir/out" 2> "$dir/err" < /dev/null
	status=$?
	[ "$status" = "$wanted" ] || echo "status $status instead of $wanted: $*"
	[ "$status" = "$wanted" ]
}
# The output must be exactly the text on standard input.
printed() { diff - "$dir/out" && [ ! -s "$dir/err" ]; }
complained() { [ ! -s "$dir/out" ] && grep -q -x -F -e "$1" "$dir/err"; }
json_is()	# TEXT PYTHON-VALUE
{
	case_needs python3 "$1" || return
	check "$1" python3 -c \
	    'import json, sys; sys.exit(json.load(sys.stdin) != eval(sys.argv[1]))' \
	    "$2" < "$dir/out"
}

daemon_start 'quorum { provider: none }'
check "the daemon takes keys" wait_for corosync-cmapctl -s test.ready u8 1

# --- corosync-cmapctl: set and show keys
printf 'a\0b\377\n' > "$dir/bin"
check "set i8" run 0 corosync-cmapctl -s t.i8 i8 -5
check "set u8" run 0 corosync-cmapctl -s t.u8 u8 200
check "set i16" run 0 corosync-cmapctl -s t.i16 i16 -300
check "set u32" run 0 corosync-cmapctl -s t.u32 u32 0x10
check "set u64" run 0 corosync-cmapctl -s t.u64 u64 18446744073709551615
check "set flt" run 0 corosync-cmapctl -s t.flt flt 1.5
check "set dbl" run 0 corosync-cmapctl -s t.dbl dbl -2.25
check "set str" run 0 corosync-cmapctl -s t.str str "hello, \"world\""
check "set a text with control characters" run 0 corosync-cmapctl -s t.text str "$(printf \
    'two\nlines, a tab\t, \033[31m, \\ and \303\251')"
check "set a text in another character set" run 0 corosync-cmapctl -s l.text str "$(printf \
    'a\351b\303')"
check "set bin" run 0 corosync-cmapctl -s t.bin bin "$dir/bin"
check "setting prints nothing" printed < /dev/null
check "show a prefix" run 0 corosync-cmapctl t.
check "show a prefix: output" printed << 'END'
t.bin (bin)
t.dbl (dbl) = -2.250000
t.flt (flt) = 1.500000
t.i16 (i16) = -300
t.i8 (i8) = -5
t.str (str) = hello, "world"
t.text (str) = two\x0Alines, a tab\x09, \x1B[31m, \ and é
t.u32 (u32) = 16
t.u64 (u64) = 18446744073709551615
t.u8 (u8) = 200
END
check "-b" run 0 corosync-cmapctl -b t.b t.u8
check "-b: output" printed << 'END'
t.bin (bin) = a\x00b\xFF\x0A
t.u8 (u8) = 200
END
check "-g" run 0 corosync-cmapctl -g t.u8 t.i8
check "-g: output" printed << 'END'
t.u8 (u8) = 200
t.i8 (i8) = -5
END
check "-q" run 0 corosync-cmapctl -q -g t.u8 t.str
check "-q: values only" printed << 'END'
200
hello, "world"
END
check "--json" run 0 corosync-cmapctl --json t.
json_is "--json: Python can read it" '{
    "t.bin": {"type": "bin", "value": "610062ff0a"},
    "t.dbl": {"type": "dbl", "value": -2.25}, "t.flt": {"type": "flt", "value": 1.5},
    "t.i16": {"type": "i16", "value": -300}, "t.i8": {"type": "i8", "value": -5},
    "t.str": {"type": "str", "value": "hello, \"world\""},
    "t.text": {"type": "str", "value": "two\nlines, a tab\t, \x1b[31m, \\ and \xe9"},
    "t.u32": {"type": "u32", "value": 16},
    "t.u64": {"type": "u64", "value": 18446744073709551615},
    "t.u8": {"type": "u8", "value": 200}}'
check "--json: another character set" run 0 corosync-cmapctl --json -g l.text
json_is "--json: Python can read another character set" \
    '{"l.text": {"type": "str", "value": r"a\xE9b\xC3"}}'

# --- delete keys, and read files
check "-d" run 0 corosync-cmapctl -d t.u8 t.i8
check "-d: the keys do not exist any more" run 1 corosync-cmapctl t.u8 t.i8
check "-D" run 0 corosync-cmapctl -D t.u
check "-D without a match" run 0 corosync-cmapctl -D t.u
check "-D: no matching key exists any more" run 1 corosync-cmapctl t.u
printf '\357\273\277p.a u8 5\r\n# a comment\n\n  p.b\tstr  two words \n^t.flt\n^^t.i\np.c i32 -7 ' \
    > "$dir/load"
check "-p with a file from an editor of another system" run 0 corosync-cmapctl -p "$dir/load"
check "show two prefixes" run 0 corosync-cmapctl p. t.
check "-p: result" printed << 'END'
p.a (u8) = 5
p.b (str) = two words
p.c (i32) = -7
t.bin (bin)
t.dbl (dbl) = -2.250000
t.str (str) = hello, "world"
t.text (str) = two\x0Alines, a tab\x09, \x1B[31m, \ and é
END

# --- wrong input
wrong()			# MESSAGE ARGUMENT...
{
	message=$1
	shift
	check "refused: $*" run 1 corosync-cmapctl "$@"
	check "message of: $*" complained "$message"
}
wrong "Can't get key t.none. Error CS_ERR_NOT_EXIST" -g t.none
wrong "Can't delete key t.none. Error CS_ERR_NOT_EXIST" -d t.none
wrong "Failed to set key a b. Error CS_ERR_NAME_TOO_LONG" -s 'a b' u8 1
wrong "300 is not valid u8 integer" -s t.x u8 300
wrong "-129 is not valid i8 integer" -s t.x i8 -129
wrong "-1 is not valid u64 type value" -s t.x u64 -1
wrong "12x is not valid u32 type value" -s t.x u32 12x
wrong "Unknown type foo" -s t.x foo 1
wrong "At least 3 parameters are expected for set" -s t.x u8
wrong "Expected key after options" -g
wrong "invalid map name, must be 'default', 'icmap' or 'stats'" -m foo
wrong "argument to -C should be 'knet', 'totem', 'ipc', 'schedmiss' or 'all'" -C foo
wrong "Couldn't open file $dir/none: No such file or directory" -p "$dir/none"
printf 'p.d u8\n' > "$dir/load"
wrong "Both type and value for key p.d are required" -p "$dir/load"
check "cmapctl --help" run 0 corosync-cmapctl --help
check "objctl --help" run 0 corosync-objctl --help
check "an unknown prefix" run 1 corosync-cmapctl no.such.key
check "an unknown prefix: no output" printed < /dev/null
check "an unknown prefix and a known one" run 0 corosync-cmapctl no.such.key totem.version
printf 'p.kept u8 1\n^^\n' > "$dir/load"
wrong "A prefix is required after ^^" -p "$dir/load"
check "a line without its prefix deletes nothing" run 0 corosync-cmapctl -d p.kept

# --- track changes: the test types into the program, as a person would
mkfifo "$dir/typed"
follow()		# PROGRAM ARGUMENT...
{
	: > "$dir/out"		# it may contain the first line of an earlier follower
	timeout 60 "$@" < "$dir/typed" > "$dir/out" 2> "$dir/err" &
	follower=$!
	processes="$processes $follower"
	exec 3> "$dir/typed"
	wait_for grep -q finish "$dir/out"
}
follow_end()
{
	echo q >&3
	exec 3>&-
	wait "$follower"
}
check "-T" follow corosync-cmapctl -T w.
corosync-cmapctl -s w.a u8 1
corosync-cmapctl -s w.a u8 1
corosync-cmapctl -s w.a u16 2
corosync-cmapctl -s w.b bin "$dir/bin"
corosync-cmapctl -s v.a u8 1
corosync-cmapctl -d w.a
check "-T: the last change arrives" wait_for grep -q delete "$dir/out"
check "-T: typing q ends the program" follow_end
check "-T: output" printed << 'END'
Type "q" to finish
create> w.a (u8) = 1
modify> w.a (u16) = 2
create> w.b (bin)
delete> w.a (u16) = 2
END
background()		# PROGRAM ARGUMENT...: its standard input is /dev/null, as in any script
{
	: > "$dir/out"
	"$@" > "$dir/out" 2> "$dir/err" &
	follower=$!
	processes="$processes $follower"
	wait_for grep -q finish "$dir/out"
}
background_end()
{
	kill "$follower"
	wait "$follower" 2> /dev/null
}
check "-t in the background of a script" background corosync-cmapctl -t w.a
corosync-cmapctl -s w.a u8 1
check "-t in the background follows changes" wait_for grep -q 'create> w.a' "$dir/out"
background_end
check "-t with a dot at the end" background corosync-cmapctl -t w.
corosync-cmapctl -s w.c u8 1
check "-t with a dot at the end follows all keys below" \
    wait_for grep -q 'create> w.c' "$dir/out"
background_end

# --- corosync-objctl
check "-w" run 0 corosync-objctl -w car.colour=red car.wheel.size=16 "car.text=$(printf 'a "b\t')"
check "-w -n" run 0 corosync-objctl -n -w car.colour=blue
check "-c" run 0 corosync-objctl -c car.door
corosync-cmapctl -s car.bin bin "$dir/bin"
corosync-cmapctl -s car.number u32 7
check "show an object" run 0 corosync-objctl car
check "show an object: output" printed << 'END'
car.bin=**binary**(9)
car.colour=red
car.number=7
car.text=a "b\x09
car.wheel.size=16
car.colour=blue
END
check "objctl -b" run 0 corosync-objctl -b car.bin
check "objctl -b: output" printed << 'END'
car.bin=a\x00b\xFF\x0A
END
check "objctl --json" run 0 corosync-objctl --json car
json_is "objctl --json: Python can read it" '[
    {"key": "car.bin", "hex": "610062ff0a"}] + [{"key": "car." + k, "value": v} for k, v in (
    ("colour", "red"), ("number", 7), ("text", "a \"b\t"),
    ("wheel.size", "16"), ("colour", "blue"))]'
corosync-cmapctl -s real.large dbl 1e300
corosync-cmapctl -s real.none flt nan
corosync-cmapctl -s real.small dbl 1e-9
check "objctl --json with floating-point numbers" run 0 corosync-objctl --json real
json_is "objctl --json: Python can read floating-point numbers" '[
    {"key": "real.large", "value": 1e300}, {"key": "real.none", "value": None},
    {"key": "real.small", "value": 1e-9}]'
corosync-cmapctl -D real.
# The daemon may notice the end of the last tool only after the next one has asked.
alone() { run 0 corosync-objctl runtime.connections && grep -q -x 'runtime.active=1' "$dir/out"; }
check "runtime.connections" wait_for alone
sed -e 's/=.*/=N/; s/^runtime\..*:[0-9]*:[0-9]*\./runtime.NAME:PID:FD./' "$dir/out" > "$dir/short"
mv "$dir/short" "$dir/out"
check "runtime.connections: the lines are those of 1.x" printed << 'END'
runtime.active=N
runtime.closed=N
runtime.NAME:PID:FD.service_id=N
runtime.NAME:PID:FD.client_pid=N
runtime.NAME:PID:FD.responses=N
runtime.NAME:PID:FD.dispatched=N
runtime.NAME:PID:FD.requests=N
runtime.NAME:PID:FD.sem_retry_count=N
runtime.NAME:PID:FD.send_retry_count=N
runtime.NAME:PID:FD.recv_retry_count=N
runtime.NAME:PID:FD.flow_control=N
runtime.NAME:PID:FD.flow_control_count=N
runtime.NAME:PID:FD.queue_size=N
runtime.NAME:PID:FD.invalid_request=N
runtime.NAME:PID:FD.overload=N
END
for path in runtime.active runtime.connections.active; do
	check "$path" run 0 corosync-objctl "$path"
	check "$path: the line has no connections" grep -q '^runtime\.active=' "$dir/out"
done
check "a program is connected" background corosync-cmapctl -t w.a
name=$(corosync-objctl runtime.connections |
	sed -n "s/.*\.\(.*:$follower:[0-9]*\)\.service_id=.*/\1/p")
for path in "runtime.$name" "runtime.connections.$name"; do
	check "one connection" run 0 corosync-objctl "$path"
	check "one connection: 13 short names" \
	    [ "$(grep -c "^runtime\.$name\." "$dir/out") $(grep -c . "$dir/out")" = "13 13" ]
done
background_end
check "runtime" run 0 corosync-objctl runtime
check "runtime: the names are complete" grep -q '^runtime\.connections\.active=' "$dir/out"
check "an object without keys" run 0 corosync-objctl car.door
check "an object without keys: no output" printed < /dev/null
check "no such object" run 1 corosync-objctl car.none
check "no such object: message" \
    complained "corosync-objctl: there is no object or key car.none"
check "objctl -t" follow corosync-objctl -t car
corosync-objctl -w car.wheel.size=17
corosync-objctl -w car.seat.place=left
corosync-objctl -d car.wheel
corosync-objctl -d car.seat.place car.seat
check "objctl -t: the last change arrives" wait_for grep -q 'object_deleted> car.seat' "$dir/out"
check "objctl -t: typing q ends the program" follow_end
check "objctl -t: output" printed << 'END'
Type "q" to finish
key_changed> car.wheel.size=17
object_created> car.seat
key_changed> car.seat.place=left
key_deleted> car.wheel.size
object_deleted> car.wheel
key_deleted> car.seat.place
object_deleted> car.seat
END
corosync-cmapctl -s counter.a u32 0
check "objctl -t for a number that changes quickly and ends" follow corosync-objctl -t counter
{ seq -f "counter.a u32 %.0f" 50; echo ^counter.a; } | corosync-cmapctl -p -
check "objctl -t: the counter's end arrives" wait_for grep -q object_deleted "$dir/out"
check "objctl -t for a number: typing q ends the program" follow_end
{
	echo 'Type "q" to finish'
	seq -f "key_changed> counter.a=%.0f" 50
	echo "key_deleted> counter.a"
	echo "object_deleted> counter"
} > "$dir/counted"
check "objctl -t for a number: output" cmp "$dir/counted" "$dir/out"
corosync-objctl -c garden.tree
check "objctl -t for an object that ends" follow corosync-objctl -t garden.tree
corosync-objctl -w garden.tree.fruit=plum
corosync-objctl -d garden
check "objctl -t: the object's end arrives" wait_for grep -q object_deleted "$dir/out"
corosync-objctl -c garden.tree.leaf
check "objctl -t: the object's new beginning arrives" wait_for grep -q leaf "$dir/out"
check "objctl -t for an object that ends: typing q ends the program" follow_end
check "objctl -t for an object that ends: output" printed << 'END'
Type "q" to finish
key_changed> garden.tree.fruit=plum
key_deleted> garden.tree.fruit
object_deleted> garden.tree
object_created> garden.tree
object_created> garden.tree.leaf
END
corosync-objctl -d garden
check "objctl -t in the background of a script" background corosync-objctl -t car
corosync-objctl -w car.colour=green
check "objctl -t in the background follows changes" wait_for grep -q green "$dir/out"
corosync-objctl -d car
corosync-objctl -w car.colour=black
check "objctl -t follows all objects of that name" wait_for grep -q black "$dir/out"
background_end
corosync-objctl -c ship.mast
corosync-objctl -n -w ship.mast.height=30 ship.mast.height=31
check "objctl -d finds the key in the second object of a name" \
    run 0 corosync-objctl -d ship.mast.height
check "what is left" run 0 corosync-objctl ship
check "what is left: output" printed << 'END'
ship.mast.height=31
END
# The 1.x generation numbers such sections; a name behind logger_subsys is that of a subsystem.
check "objctl -w for a section" run 0 corosync-objctl -w logging.logger_subsys.subsys=TOTEM
check "objctl -w for a subsystem" run 0 corosync-objctl -w logging.logger_subsys.CPG.debug=on \
    totem.interface.3.mcastport=5500
check "the keys of subsystems" run 0 corosync-cmapctl -g logging.logger_subsys.0.subsys \
    logging.logger_subsys.CPG.debug totem.interface.3.mcastport
check "the keys of subsystems: output" printed << 'END'
logging.logger_subsys.0.subsys (str) = TOTEM
logging.logger_subsys.CPG.debug (str) = on
totem.interface.3.mcastport (str) = 5500
END
check "objctl shows subsystems" run 0 corosync-objctl logging.logger_subsys \
    logging.logger_subsys.CPG logging.logger_subsys.CPG.debug
check "objctl shows subsystems: output" printed << 'END'
logging.logger_subsys.subsys=TOTEM
logging.logger_subsys.debug=on
logging.logger_subsys.CPG.debug=on
logging.logger_subsys.CPG.debug=on
END
check "objctl -d for a subsystem" run 0 corosync-objctl -d logging.logger_subsys.CPG.debug \
    logging.logger_subsys.CPG totem.interface.3
check "only the numbered section is left" run 0 corosync-objctl logging.logger_subsys
check "only the numbered section is left: output" printed << 'END'
logging.logger_subsys.subsys=TOTEM
END
printf 'boat.sail.area=12\r\n# a comment\n  boat.sail.cloth =  red flax \n' > "$dir/load"
check "objctl -p" run 0 corosync-objctl -p "$dir/load"
check "objctl -p: the keys exist" run 0 corosync-objctl boat.sail
check "objctl -p: output" printed << 'END'
boat.sail.area=12
boat.sail.cloth=red flax
END
# Saved values come back unchanged.
for byte in $(seq 255); do
	# shellcheck disable=SC2059
	printf "\\$(printf %o "$byte")"
done > "$dir/bytes"
corosync-objctl -w "saved.bytes=$(cat "$dir/bytes")" "saved.lines=$(printf 'a\nb\r\t')" \
    'saved.slashes=\x0A \x5C \x5Cx41 \\x41 c:\x \n' "saved.word=$(printf 'K\303\266ln\302\233')"
corosync-cmapctl -s saved.bin bin "$dir/bin"
corosync-objctl --json saved > "$dir/before"
corosync-objctl -b saved > "$dir/load"
corosync-objctl -d saved
check "objctl -p with escapes" run 0 corosync-objctl -p "$dir/load"
check "objctl -p with escapes: no message" printed < /dev/null
run 0 corosync-objctl --json saved
check "objctl -p restores the saved values" printed < "$dir/before"
corosync-objctl saved.bin > "$dir/load"
check "objctl -p for a value that was saved without -b" run 0 corosync-objctl -p "$dir/load"
check "objctl -p warns of that" grep -q 'save binary values with -b' "$dir/err"
printf '%s\n' 'saved.plain=c:\x41\x5C\x0a\n\x0' > "$dir/load"
corosync-objctl -p "$dir/load"
check "objctl -p keeps backslashes that begin no escape of its output" \
    run 0 corosync-objctl saved.plain
check "objctl -p keeps backslashes: output" printed << 'END'
saved.plain=c:\x5Cx41\x5Cx5C\x0a\n\x0
END
corosync-objctl -w 'saved.space.first= a' 'saved.space.last=b ' 'saved.space.middle=c d' \
    'saved.space.only= '
corosync-objctl saved.space > "$dir/load"
echo 'saved.space.typed = e ' >> "$dir/load"
check "objctl -p with spaces at the ends of values" run 0 corosync-objctl -p "$dir/load"
sed -n "s/.*warning: \\('.*'\\) sets the value without the spaces.*/\\1/p" "$dir/err" > "$dir/out"
check "objctl -p warns of the saved spaces" diff - "$dir/out" << 'END'
'saved.space.first= a'
'saved.space.last=b '
'saved.space.only= '
END
run 0 corosync-objctl saved.space
check "objctl -p drops those spaces" printed << 'END'
saved.space.first=a
saved.space.last=b
saved.space.middle=c d
saved.space.only=
saved.space.typed=e
END
corosync-objctl -d saved

# The work of -p for a key does not grow with the number of objects.  Each limit has room for 20
# further requests: those for the key ship.at, and a scan that forgets the handles of ended objects.
mkfifo "$dir/lines"
corosync-objctl -p - < "$dir/lines" &
loader=$!
processes="$processes $loader"
exec 4> "$dir/lines"
requests()		# Prints how many the loader has made, once it has set all earlier lines.
{
	echo "ship.at=$1" >&4
	wait_for sh -c "corosync-objctl ship.at | grep -q -x ship.at=$1" &&
		corosync-objctl runtime.connections | sed -n "s/.*:$loader:[0-9]*\.requests=//p"
}
seq -f 'many.o%.0f.key=1' 1000 >&4
first=$(requests 1)
seq -f 'many.o%.0f.key=2' 900 999 >&4
second=$(requests 2)
check "objctl -p needs one request to find an object" [ $((second - first)) -le 220 ]
seq -f 'many.o999.key%.0f=3' 100 >&4
third=$(requests 3)
check "objctl -p needs one request for each key of an object" [ $((third - second)) -le 120 ]
seq -f 'many.new%.0f.key=4' 100 >&4
fourth=$(requests 4)
check "objctl -p needs four requests for a key in a new object" [ $((fourth - third)) -le 420 ]
printf 'many.new%s.key=5\n' 1 2 3 >&4
wait_for sh -c 'corosync-objctl many.new3 | grep -q =5'
corosync-objctl -d many
echo many.new4.key=6 >&4
check "objctl -p creates a parent again that was deleted meanwhile" \
    wait_for sh -c 'corosync-objctl many.new4 | grep -q =6'
requests 5 > /dev/null
corosync-objctl -d many ship
check "objctl -p creates an object again that was deleted meanwhile" [ -n "$(requests 6)" ]
exec 4>&-
check "objctl -p has set all lines" wait "$loader"

# Siblings in a file may belong to different parents of one name.
corosync-objctl -n -c twin twin
corosync-cmapctl -s twin/2.b.key str 0
printf 'twin.%s.key=1\n' a b c > "$dir/load"
corosync-objctl -p "$dir/load"
corosync-cmapctl twin | grep key > "$dir/out"
check "objctl -p looks for an object in all parents of that name" diff - "$dir/out" << 'END'
twin.a.key (str) = 1
twin.c.key (str) = 1
twin/2.b.key (str) = 1
END
corosync-objctl -d twin twin

corosync-cmapctl -s price u8 1
check "objctl -d" run 0 corosync-objctl -d car boat.sail ship price
check "objctl -d: the keys do not exist any more" run 1 corosync-objctl boat.sail.area
check "objctl -w with a text for a number" run 1 corosync-objctl -w totem.version=two
check "objctl -w with a text for a number: message" grep -q "not of the key's type" "$dir/err"
check "objctl -w without a value" run 1 corosync-objctl -w car.colour
check "objctl -w without a value: message" \
    complained "corosync-objctl: 'car.colour' is not OBJECT.KEY=VALUE"

# --- both tools repeat the daemon's objection to a value
ignored()		# TOOL TEXT
{
	grep -q -F "corosync-$1: $2" "$dir/err" && grep -q 'stored, but has no effect' "$dir/err" &&
		text_wait log "have no effect: cmap: $2"
}
check "objctl -w with an invalid setting" run 0 corosync-objctl -w totem.token=abc
check "objctl says that it has no effect" ignored objctl "totem.token: 'abc' is not allowed"
check "objctl -w with a valid setting" run 0 corosync-objctl -w totem.token=4000
check "objctl -w with a valid setting: no message" printed < /dev/null
check "cmapctl with an invalid setting" run 0 corosync-cmapctl -s logging.debug str loud
check "cmapctl says that it has no effect" ignored cmapctl "logging.debug: 'loud' is not allowed"
check "objctl -w with a setting that is only skipped" run 0 corosync-objctl -w totem.ip_dscp=x
check "objctl says that it is skipped" grep -q "'x' is not allowed, so .* no effect" "$dir/err"
check "it blocks no other change" [ "$(grep -c . "$dir/err")" = 1 ]
corosync-objctl -d totem.token logging.debug totem.ip_dscp

# --- cmap_keys(7) describes every key of the daemon
page=$top/man/cmap_keys.7
corosync-cmapctl > "$dir/all"
corosync-cmapctl -m stats stats. >> "$dir/all"
unknown_keys()
{
	sed -e 's/\\f.//g' -e 's/^\.TP//' "$page" | tr -s ' ,' '\n\n' | sed 's/\.$//' |
		sort -u > "$dir/words"
	# Words replace names of programs and numbers.  Keys of the configuration file are removed.
	sed -e 's/ (.*//; /^[plvtw]\./d; /^car/d; /^boat/d' \
	    -e '/^test\./d; /^totem\./d; /^logging\./d; /^system\./d' \
	    -e '/^nodelist\.node\./d; s/\.service\.[0-9]*\./.service.N./' \
	    -e 's/^runtime\.members\.[0-9]*\./runtime.members.ID./' \
	    -e 's/^runtime\.services\.[a-z]*\./runtime.services.NAME./' \
	    -e 's/^runtime\.connections\..*:.*\.//; s/^runtime\.config\.totem\.//' \
	    -e 's/^interface\.[0-7]\./runtime.config.totem.interface.N./' \
	    -e 's/^runtime\.totem\.pg\.mrp\.srp\.members\.[0-9]*\./runtime.members.ID./' \
	    -e 's/^runtime\.totem\.pg\.mrp\.srp\.//; s/^runtime\.totem\.pg\./stats.pg./' \
	    -e 's/^stats\.latency\.us_[0-9]*/us_N/; s/^stats\.latency\.//' \
	    -e 's/^stats\.srp\.//; s/^stats\.ipcs\.service[0-9]*\..*\.//' \
	    -e 's/^stats\.knet\.node[0-9]*\.link[0-7]\.//' \
	    -e 's/^stats\.schedmiss\.[0-9]\./stats.schedmiss.N./' "$dir/all" | sort -u |
		comm -23 - "$dir/words"
}
check "cmap_keys(7) describes every key" test -z "$(unknown_keys)"
unknown_keys

# --- without a daemon
kill "$daemon"
wait "$daemon"
check "no daemon" run 1 corosync-cmapctl
check "no daemon: the message is the one that pcs reads" \
    complained "Failed to initialize the cmap API. Error CS_ERR_LIBRARY"
COROSYNC_MAIN_CONFIG_FILE=$dir/conf
export COROSYNC_MAIN_CONFIG_FILE
check "objctl shows the configuration file" run 0 corosync-objctl totem nodelist
sort -o "$dir/out" "$dir/out"
check "objctl shows the configuration file: output" printed << END
nodelist.node.nodeid=1
nodelist.node.port=$port
nodelist.node.ring0_addr=127.0.0.1
totem.cluster_name=$COROSYNC_INSTANCE
totem.version=2
END
check "objctl shows a key of the file" run 0 corosync-objctl totem.version
check "objctl shows a key of the file: output" printed << 'END'
totem.version=2
END
check "objctl shows a section of the file" run 0 corosync-objctl nodelist.node.0.nodeid
check "objctl shows a section of the file: output" printed << 'END'
nodelist.node.0.nodeid=1
END
echo "totem {" > "$dir/conf"
check "objctl with an invalid file" run 1 corosync-objctl totem
check "objctl with an invalid file: message" complained \
    "corosync-objctl: no daemon runs, and the configuration file is not valid"
checks_end
