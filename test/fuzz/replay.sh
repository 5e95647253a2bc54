#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs each fuzz target with its committed inputs, as the compiler of the build has built it.  A
# missing program is a failure, except those whose libraries configure has not found.
top=${srcdir:-$(cd "$(dirname "$0")/../.." && pwd)}
failed=0
seen=0
without=
grep -q 'S\["HAVE_PROTON_TRUE"\]="#"' config.status 2>/dev/null && without=broker
# This program has the sanitizers in the plain build too, and runs there.
[ "${PWD##*/}" != asan ] || without="$without totem"
srcdir=$top sh "$top/test/fuzz/fuzz.sh" --limits || failed=1
for corpus in "$top"/test/fuzz/corpus/*; do
	replay=test/fuzz/replay_${corpus##*/}
	case " $without " in *" ${corpus##*/} "*) continue ;; esac
	[ -x "$replay" ] || {
		echo "FAIL: no program $replay for $corpus"
		failed=1
		continue
	}
	seen=$((seen + 1))
	# The limit is for CPU time, because other work can take most of the machine.
	timeout 3000 prlimit --cpu=120 "$replay" "$corpus" || {
		echo "FAIL: run REPLAY_VERBOSE=1 $replay $corpus to see the name of the input"
		failed=1
	}
done
[ "$seen" -gt 0 ] || echo "FAIL: no test/fuzz/replay_* here; run it in the build tree"
[ "$seen" -gt 0 ] || failed=1
exit $failed
