#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Searches the model of quorum for two sides.  It must find them with a deliberately faulty rule,
# and must not with the real one.  MODEL_BOUNDS has the numbers of nodes, versions of the file and
# events.
set -u
model=$(cd "$(dirname "$0")" && pwd)/voters.pml
. "$(dirname "$0")/../support/check.sh"
test_needs spin
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT
cd "$dir" && cp "$model" . || exit 99

# search ERRORS NODES VERSIONS EVENTS [OPTION]
search()
{
	spin -o7 -DNODES="$2" -DVERSIONS="$3" -DEVENTS="$4" ${5+"$5"} -a voters.pml &&
		cc -O1 -DSAFETY -DNOFAIR -DMEMLIM=8000 -w -o pan pan.c || exit 99
	./pan -m100000 -w24 > out
	grep -E 'errors|states, stored' out
	grep -q "errors: $1$" out && ! grep -q 'too small\|out of memory' out && return
	spin -o7 -DNODES="$2" -DVERSIONS="$3" -DEVENTS="$4" ${5+"$5"} -t voters.pml |
		grep -E '^ +(The|Node|It|Version)'
	exit 1
}

search 1 4 2 3 -DFAULTY
# shellcheck disable=SC2086
search 0 ${MODEL_BOUNDS:-4 2 3}
