#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# corosync-keygen: permissions, sizes, and the replacement of a key.
. "$(dirname "$0")/../../../support/check.sh"
set -u
keygen=$PWD/corosync-keygen
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
key=$dir/authkey

says() { "$keygen" "$@" >"$dir/out" 2>&1; }
refuses() { ! says "$@"; }

umask 000
check "a key is made" says -lk "$key"
check "its size" test "$(wc -c <"$key")" = 256
check "only its owner reads it" test "$(stat -c %a "$key")" = 400
check "known words" grep -q "^Writing corosync key to $key.$" "$dir/out"
cp "$key" "$dir/first"
check "a second call replaces it" says --less-secure --key-file="$key"
check "and says so" grep -q "the previous key is kept as $key.old" "$dir/out"
check "the first one is kept" cmp -s "$key.old" "$dir/first"
check "only its owner reads that one" test "$(stat -c %a "$key.old")" = 400
rm -f "$key.old"
check "by another one" test "$(cmp -s "$key" "$dir/first"; echo $?)" = 1
check "another size" says --force -s 1024 -k "$key"
check "it has that size" test "$(wc -c <"$key")" = 1024
check "too small" refuses -s 64 -k "$key"
check "no size" refuses -s x -k "$key"
check "a source" says --force -r /dev/urandom -k "$key"
check "a source that ends" refuses -r /dev/null -k "$key"
check "the key is still whole" test "$(wc -c <"$key")" = 256
ln -s authkey "$dir/link"
cp "$key" "$dir/first"
check "--force through a link" says --force -k "$dir/link"
check "the link stays" test -L "$dir/link"
check "its target has the new key" test "$(cmp -s "$key" "$dir/first"; echo $?)" = 1
rm "$dir/link"
mkdir "$dir/folder"
check "a directory is not replaced" refuses -k "$dir/folder"
check "and not called a key" grep -q "not a regular file" "$dir/out"
rmdir "$dir/folder"
check "no directory" refuses -k "$dir/none/authkey"
check "nothing is left behind" test "$(ls "$dir")" = "authkey
first
out"
checks_end
