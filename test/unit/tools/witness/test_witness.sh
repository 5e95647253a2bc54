#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# corosync-witness makes a witness only where no other data is.  Run in the build tree.
. "$(dirname "$0")/../../../support/check.sh"
built corosync-witness
tool=$PWD/corosync-witness
dir=$(mktemp -d "$PWD/test_witness.XXXXXX") || exit 99
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' INT TERM
PATH=$PATH:/usr/sbin:/sbin
failure_shows=$dir/errors
file=$dir/witness kept=$dir/kept other=0123456789abcdef

run() { "$tool" "$@" 2> "$dir/errors"; }
shows() { run show "$1" | grep -q -x "$2"; }
state() { ls "$dir" && cat "$kept" "$file" 2> /dev/null | cksum; }
byte_set() { printf x | dd of="$1" bs=1 seek="$2" conv=notrunc,fsync status=none; }

# The command fails with one line, and changes nothing.
is_refused()		# PATTERN ARGUMENT...
{
	local before
	before=$(state)
	run "${@:2}" > /dev/null
	[[ $? = 1 && $(state) = "$before" && $(wc -l < "$dir/errors") = 1 ]] &&
		grep -q -e "$1" "$dir/errors"
}
refuses() { check "refused: ${*:2}" is_refused "$@"; }

no_place()		# PATTERN PATH [OLD_ID]
{
	refuses "$1" probe "${@:2}"
	refuses "$1" create "$2" 1,2 "${@:3}"
}

life_check()		# PATH
{
	check "a free place passes" run probe "$1"
	id=$(run create "$1" 9,2,4,1)
	check "a new witness is empty" test "$(run show "$1" | tr '\n' ,)" = "id: $id,nodes: 1 2 4\
 9,heirs:,record: 0,bid: 0,writes 1: 0,writes 2: 0,writes 4: 0,writes 9: 0,"
	run mark "$1" "$id" 4 7 && run mark "$1" "$id" 4 5
	check "a second mark replaces the first" shows "$1" 'writes 4: 5'
	check "it is that of one node" shows "$1" 'writes 9: 0'
	no_place "is the witness $id" "$1"
	no_place "is the witness $id" "$1" $other
	refuses "is the witness $id" erase "$1" $other
	refuses "is the witness $id" mark "$1" $other 1 1
	refuses 'no blocks for node 3' mark "$1" "$id" 3 1
	id=$(run create "$1" 1,2 "$id")
	check "a witness replaces the old one" shows "$1" 'nodes: 1 2'
	check "it is erased" run erase "$1" "$id"
}

echo data > "$kept"
id=$(run create "$file" 1,2)
! grep -q O_DIRECT "$dir/errors" || skip_all "The file system has no direct input and output."
byte_set "$file" $((40 * 4096 + 30))
refuses 'damaged block' show "$file"
truncate -s 8192 "$file"
refuses 'too short' show "$file"
check "a damaged witness is erased" run erase "$file" "$id"
life_check "$file"
check "its file is gone" test ! -e "$file"

no_place 'is not a witness' "$kept"
no_place 'is not a witness' "$kept" "$id"
refuses 'is not a witness' erase "$kept" "$id"
truncate -s 0 "$kept" && truncate -s 9M "$kept"
no_place 'is not a witness' "$kept"
refuses 'is not a witness' show "$kept"
mkfifo "$dir/fifo"
ln -s kept "$dir/link"
ln -s witness "$dir/dangling"
no_place 'neither a regular file' "$dir"
no_place 'neither a regular file' "$dir/fifo"
no_place 'symbolic link' "$dir/link"
no_place 'symbolic link' "$dir/dangling"
no_place 'No such file' "$dir/missing/witness"
refuses 'no absolute path' probe witness
refuses 'needs quorum' probe /etc/pve/witness
refuses 'not a device on this node' probe /dev/no-such-disk
for name in 'a b' 'a{' 'a}' 'a#'; do
	no_place 'has a blank' "$dir/$name"
done
no_place 'more than 255' "$dir/$(printf %0250d 0)"
no_place 'not a witness id' "$file" 12
for nodes in 1 1,2,3 "$(seq -s, 18)"; do
	refuses 'even number' create "$file" "$nodes"
done
for nodes in '' '1,' 0,1 1,x 1,-2 1,4294967296; do
	refuses 'not a number' create "$file" "$nodes"
done
refuses twice create "$file" 1,2,1,3
refuses 'only for the daemon' serve <<< nonsense

# The kernel removes the device when this script has closed it.
device_make()		# SIZE
{
	exec 8<&-
	rm "$kept" && truncate -s "$1" "$kept" &&
		device=$(losetup --find --show "$kept" 2> /dev/null) && exec 8< "$device" &&
		losetup --detach "$device"
}
device_clear() { dd if=/dev/zero of="$device" bs=1M count=10 conv=fsync status=none; }

device_make 1M || { skip "block devices" "Loop devices are not permitted."; checks_end; }
no_place 'smaller than' "$device"
device_make 2049K
life_check "$device"
device_make 10M
ln -s "$device" "$dir/device"
life_check "$dir/device"
check "the device has only zeros again" cmp -s -n 10M "$kept" /dev/zero
if case_needs python3 "a device in use"; then
	python3 -c 'import os, sys
os.set_inheritable(os.open(sys.argv[3], os.O_EXCL), True)
os.execv(sys.argv[1], sys.argv[1:])' "$tool" create "$device" 1,2 2> "$dir/errors"
	check "a device in use is refused" grep -q 'is in use' "$dir/errors"
fi
for at in 0 1080 $((4096 * 1024 - 1)) $((6144 * 1024)) $((10240 * 1024 - 1)); do
	byte_set "$device" "$at"
	no_place 'has data near' "$device"
	device_clear
done
id=$(run create "$device" 1,2)
byte_set "$device" 5000
no_place 'has data near byte 4096' "$device" "$id"
run erase "$device" "$id"
check "what was written over a witness stays" test "$(tail -c +5001 "$kept" | tr -d '\0')" = x
checks_end
