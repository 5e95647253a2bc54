#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Compares the quorum rule with that of version 0.6.0, which it takes from the history.  The results
# must be identical, and each rule must decide at least once.  If a later rule begins when all
# members announce it, leave its flag out of the generated rings.
#
#	test_votequorum_released.sh [RANDOM-RINGS [NODES-OF-SMALL-RINGS]]
set -u
top=$(cd "$(dirname "$0")/../../../../.." && pwd)
cc=$("$top/test/support/compiler") || exit 99
engine=exec/engines/votequorum
random=${1:-200000} nodes=${2:-2}
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
# shellcheck source=test/support/check.sh
. "$top/test/support/check.sh"

names='majority members outweigh rules side tally'
git -C "$top" cat-file -e a20f7210 2> /dev/null || skip_all "The source tree has no history."

# Both rules read today's struct vq_ring.  The release has one more field in it, which is false in
# rings of the supported versions.
released()
{
	git -C "$top" show "a20f7210:$engine/votequorum_$1" |
		sed -E 's/(side->)?ring->has_elder/false/; s/VQ_INFO_RULES_4/4096u/'
}

compile() { $cc -O2 -w -D_GNU_SOURCE -I"$top" -I"$top/include" "$@"; }

mkdir -p "$work/$engine"
released side.h > "$work/$engine/votequorum_side.h"
echo 'bool vq_all_have(const struct vq_ring *, uint32_t);' >> "$work/$engine/votequorum_side.h"
set --
for name in $names; do
	released "$name.c" > "$work/$name.c"
	set -- "$@" "$work/$name.o" "$top/$engine/votequorum_$name.c"
done
# Each function that the released files export gets a prefix.
prefixes=$(sed -n 's/^\(vq_[a-z_]*\)(.*/-D\1=released_\1/p' "$work"/*.c)
for name in $names; do
	# shellcheck disable=SC2086 # This is a list of options.
	compile $prefixes -c -o "$work/$name.o" "$work/$name.c" || exit 1
done
compile -o "$work/compare" "$@" "$top/$engine/votequorum_record.c" \
    "$top/$engine/votequorum_verdict.c" "$top/exec/base/assert.c" \
    "$top/exec/base/votes.c" "$top/exec/base/witness.c" \
    "$top/test/unit/exec/engines/votequorum/votequorum_rings.c" \
    "$top/test/unit/exec/engines/votequorum/votequorum_released.c" || exit 1

ok "the rule agrees with version 0.6.0" "$work/compare" "$random" "$nodes"
echo "1..$test_count"
checks_end
