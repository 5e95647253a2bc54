#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Something runs each test, and test/long selects, sizes and resumes its steps.  Run it in the build
# tree.
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../support/check.sh"
built Makefile
top=$(cd "$(dirname "$0")/../.." && pwd)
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
for file in "$top"/test/*/*.test; do
	check "something runs ${file#"$top"/}" grep -q -F "${file#"$top"/}" "$work/run"
done

# This simulator notes its seeds, and fails in the second part of a sweep.
cd "$work" && mkdir -p test/sim || exit 99
cat > test/sim/vc << 'END'
#!/bin/sh
echo "$2 $3" >> calls
[ "$(wc -l < calls)" != 2 ]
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
checks_end
