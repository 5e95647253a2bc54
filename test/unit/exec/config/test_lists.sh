#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Nodes of all versions compare lists of their settings, so the list of a file must never change.
# lists/expected has the lists of many files.  Those in lists/ set every key.
# An upgrade writes `provider: none` into a file without a provider, and that keeps its list too.
print=$PWD/test/unit/exec/config/lists_print
dir=$(mktemp -d /tmp/test_lists.XXXXXX) || exit 99
trap 'rm -rf "$dir"' EXIT
cd "$(dirname "$0")" && cp -R --no-preserve=mode conf lists stock "$dir" && cd "$dir" || exit 99
for file in */*.conf; do
	grep -q '^[^#]*provider: *[a-z]' "$file" || echo 'quorum { provider: none }' >>"$file"
done
sed -n 's/^== //p' lists/expected | xargs "$print" | diff -u lists/expected - || exit 1
echo "ok - $(grep -c '^== ' lists/expected) files have their stored lists"
