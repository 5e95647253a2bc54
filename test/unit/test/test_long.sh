#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Something runs each test, and test/long selects, sizes and resumes its steps, and tells known
# failures from new ones.  Run it in the build tree.
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../../support/check.sh"
built Makefile
top=$(cd "$(dirname "$0")/../../.." && pwd)
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
unset "${!LONG_@}" "${!SWEEP_@}" MAKE MAKEFLAGS TESTS

# The tests of make check, the commands of the steps, and the recipes of their targets.
"$top/test/long" --list > "$work/steps"
make -s -o Makefile --eval "names: ; @echo \$(TESTS)" names | cat - "$work/steps" > "$work/run"
while read -r target; do
	awk -v rule="$target:" '/^[^ \t]/ { on = $1 == rule } on' Makefile |
		grep . >> "$work/run" || fail "make knows the target $target"
done < <(sed -n 's/.* make -s \([a-z-]*\).*/\1/p' "$work/steps")
for file in "$top"/test/{*,cluster/*}/*.test; do
	check "something runs ${file#"$top"/}" grep -q -F "${file#"$top"/}" "$work/run"
done

# This simulator notes its seeds, and fails in the second part of a sweep.
cd "$work" && mkdir -p test/sim || exit 99
cat > test/sim/vc << 'END'
#!/bin/sh
echo "$2 $3" >> calls
[ "$(wc -l < calls)" != 2 ] && echo "$3 passed, 0 failed"
END
chmod +x test/sim/vc
failure_shows="out calls"
ends_with() { env "${@:2}" "$top/test/long" &> out; [ $? = "$1" ]; }	# STATUS VARIABLE=VALUE...

ok "there is nothing to resume at first" ends_with 2 LONG_RESUME=yes
ok "a failed step fails the run" ends_with 1 LONG_STEPS=groups LONG_SIZE=2 SWEEP_FIRST=7
ok "the run has gone on" test "$(xargs < calls)" = "7 40 47 40 87 40"
ok "an unknown step is refused" ends_with 2 LONG_STEPS="groups gropus"
ok "a wrong size is refused" ends_with 2 LONG_STEPS=groups LONG_SIZE=small
ok "the run is resumed" ends_with 0 LONG_RESUME=yes
ok "only the failed step is repeated, with its seeds" test "$(tail -n +4 calls)" = "47 40"
ok "all steps count" grep -q '^3 passed, 0 failed' out
for run in 1 2; do
	ok "new run $run passes" ends_with 0 LONG_STEPS=groups.1
done
ok "each has its own seeds" test "$(tail -n +5 calls | uniq | wc -l)" = 2

# The remaining cases use a copy with lists of its own.  Its simulators print prepared files.
mkdir -p copy/test/sim/known && ln -s "$top/build-aux" copy/ &&
	cp "$top"/test/{long,long.skips,summary} copy/test/ &&
	cp "$top/test/sim/sweep.py" copy/test/sim/ || exit 99
top=$work/copy failure_shows=out
cat > copy/test/sim/known/sweeps.ini << 'END'
[quarantine]
sweeps = progress
text = progress: node \d
    waits
mode = SIM_LARGE=yes
recent_event = 1 keeps 2 out
per_10000 = 10
[wait]
sweeps = bounds
text = bound 2: wait too long, \d s
per_10000 = 10
[too broad]
sweeps = groups
text = .*
per_10000 = 10
END
wait='bound 2: wait too long, 3 s' exclusion='bound 2: sick node excluded, node 3'
echo "a.day, draw 1: $wait" > copy/test/sim/known/bounds.violations
cat > test/sim/vc << 'END'
#!/bin/sh
case $* in *--trace) cat trace ;; *) cat report ;; esac
exit "${SIM_STATUS:-1}"
END
cp test/sim/vc test/sim/bounds

seeds_fail()		# TEXT...
{
	local seed
	for ((seed = 1; seed <= $#; seed++)); do
		echo "FAILED seed $seed: ${!seed}"
		echo "       replay: vc --seed $seed --trace"
	done > report
	echo "$((100 - $#)) passed, $# failed" >> report
}

trace_has()		# MODE MS-OF-QUARANTINE
{
	printf '[ %s.000 ms] %s\n' 0 "-  mode $1" "$2" '-  1 keeps 2 out' 9000 'VIOLATED it' > trace
}

counts()		# STEP KNOWN NEW
{
	ends_with $(($3 > 0)) LONG_STEPS="$1" && grep -q "^Failures in sweeps: $2 known, $3 new" out
}

known='progress: node 1 waits'
trace_has SIM_LARGE=yes 8000
seeds_fail "$known" "$known"
ok "known failures are counted, and pass" counts progress.1 2 0
ok "they are printed" grep -q -x 'long/progress.1 KNOWN seed 2: quarantine' out
ok "they are new in another sweep" counts quorum.1 0 2
ok "a crash after them fails" ends_with 1 LONG_STEPS=progress.1 SIM_STATUS=139
sed -i 1d report
ok "so does a failure without a text" ends_with 1 LONG_STEPS=progress.1
seeds_fail "$known" && sed -i '$d' report
ok "and a sweep that ends early" ends_with 1 LONG_STEPS=progress.1
seeds_fail "$known" "$known" "$known"
ok "they are new if they are too frequent" counts progress.1 0 3
seeds_fail "$known" "$known for ever"
ok "another text is new" counts progress.1 1 1
seeds_fail "$known"
trace_has SIM_LARGE=yes 3000
ok "so is the same text without its cause" counts progress.1 0 1
trace_has SIM_LOSS=yes 8000
ok "or without its mode" counts progress.1 0 1
for text in 'V11 total order: a' 'V9 atomicity: a' 'quorum: two sides' 'abort: assertion' \
    'bound 3: healthy node excluded, node 1' 'bound 7: promise broken, node 1'; do
	seeds_fail "$known" "$text"
	ok "no rule makes \"$text\" known" counts groups.1 1 1
done

# The name "bounds" selects four sweeps with rules.  Both seeds are new for its other two steps.
printf 'seed %s: VIOLATED %s (details)\n' 1 "$wait" 2 "$wait" 2 "$exclusion" > report
echo '2 of 100 seeds failed' >> report
ok "a day is known only if all its violations are" counts bounds 4 8
printf 'dir/a.day, draw %s: VIOLATED %s (details)\n' 1 "$wait" 2 "$wait" > report
echo '2 runs of 1 scripts failed' >> report
ok "a script is known only with its listed draws" counts bounds.scripts 1 1
echo "dir/a.day, draw 1: VIOLATED $exclusion (details)" >> report
ok "and only with its listed violations" counts bounds.scripts 0 2
checks_end
