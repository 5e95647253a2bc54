#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Nodes of all versions compare lists of their settings, so the list of a file must never change.
# lists/expected has the lists of many files.  Those in lists/ set every key.
print=$PWD/test/unit/lists_print
cd "$(dirname "$0")" || exit 99
sed -n 's/^== //p' lists/expected | xargs "$print" | diff -u lists/expected - || exit 1
echo "ok - $(grep -c '^== ' lists/expected) files have their stored lists"
