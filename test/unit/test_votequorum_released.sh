#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Compares the quorum rule with that of version 0.5.0, which it takes from the history.  The results
# must be identical, and each rule must decide at least once.  If a later rule begins when all
# members announce it, leave its flag out of the generated rings.
#
#	test_votequorum_released.sh [RANDOM-RINGS [NODES-OF-SMALL-RINGS]]
set -u
top=$(cd "$(dirname "$0")/../.." && pwd)
engine=exec/engines/votequorum
random=${1:-200000} nodes=${2:-2}
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
# shellcheck source=test/support/check.sh
. "$top/test/support/check.sh"

git -C "$top" show "cc9ba3df:$engine/votequorum_rules.c" > "$work/released.c" 2> /dev/null ||
	skip_all "The source tree has no history."

compile() { ${CC:-cc} -O2 -w -D_GNU_SOURCE -I"$top" -I"$top/include" "$@"; }

# Each function that the released file exports gets a prefix.
# shellcheck disable=SC2046 # This is a list of options.
compile $(sed -n 's/^\(vq_[a-z_]*\)(.*/-D\1=released_\1/p' "$work/released.c") \
    -c -o "$work/released.o" "$work/released.c" || exit 1
set --
for name in majority members outweigh record rules side tally verdict; do
	set -- "$@" "$top/$engine/votequorum_$name.c"
done
compile -o "$work/compare" "$work/released.o" "$@" "$top/exec/base/assert.c" \
    "$top/exec/base/votes.c" "$top/exec/base/witness.c" "$top/test/unit/votequorum_rings.c" \
    "$top/test/unit/votequorum_released.c" || exit 1

ok "the rule agrees with version 0.5.0" "$work/compare" "$random" "$nodes"
echo "1..$test_count"
checks_end
