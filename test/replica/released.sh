#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Builds the simulator with an operator around the protocol of the release 331babee.  It must find
# the faults that this release is known to have.
set -u
top=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
. "$top/test/support/check.sh"

if ! git -C "$top" archive 331babee lib/replica 2> /dev/null | tar -x -C "$work" 2> /dev/null; then
	echo "1..0 # SKIP The source tree has no history."
	exit 77
fi
# That release has all its headers in one folder.
ln -s . "$work/lib/replica/core" && ln -s . "$work/lib/replica/disk" || exit 99
set --
for name in answers check close core durable election fetch hello journal lease load log offer \
    requests round skip status store view; do
	set -- "$@" "$work/lib/replica/$name.c"
done
for name in faults group history losses mistakes orders process scripts simdisk sweep watcher; do
	set -- "$@" "$top/test/replica/$name.c"
done
${CC:-cc} -w -DNDEBUG -D_GNU_SOURCE -I"$work" -I"$top" -I"$top/include" -o "$work/mistakes" "$@" \
    "$top/tools/replicatool/group.c" "$top/tools/replicatool/refusals.c" \
    "$top/test/support/tally.c" || exit 1

# Other faults of that release may end a seed earlier.
is_found()		# MISTAKE RULE
{
	for seed in $(seq 300); do
		REPLICA_MISTAKE=$1 "$work/mistakes" "$seed" 1 | grep "^seed $seed: $2" && return
	done
	return 1
}

ok "a newcomer displaces the state" is_found newcomer majority
ok "conflicting logs are joined" is_found set-back fork
ok "skip drops an applied command" is_found deployed skip
ok "a crash during a restore stops the others" is_found restore "restore: the majority"
ok "a disk hangs unnoticed" is_found disks health
ok "all compact at the same moment" is_found compaction turns
ok "damage under running replicas loses the state" is_found rot "rot\|damage"
ok "snapshots hang both donors" is_found donors health
echo "1..$test_count"
checks_end
