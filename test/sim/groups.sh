#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Runs process groups and the bank on the simulated cluster, then quorum alone, and then everyday
# histories.  It also checks that all deliberate false reports are noticed.  SIM_GROUPS_SEEDS,
# SIM_QUORUM_SEEDS and SIM_PROGRESS_SEEDS are the numbers of seeds, and SIM_FIRST is the first one.
set -eu
vc=${SIM_VC:-test/sim/vc}
"$vc" --seeds "${SIM_FIRST:-1}" "${SIM_GROUPS_SEEDS:-60}" --nodes-min 3 --nodes-max 9 --jobs 2
SIM_QUORUM=only "$vc" --seeds "${SIM_FIRST:-1}" "${SIM_QUORUM_SEEDS:-60}" --nodes-min 2 \
	--nodes-max 12 --seconds 15 --jobs 2 --quiet
SIM_QUORUM=progress "$vc" --seeds "${SIM_FIRST:-1}" "${SIM_PROGRESS_SEEDS:-100}" --nodes-min 2 \
	--nodes-max 7 --jobs 2 --quiet
# Both again with a witness on a disk.
SIM_WITNESS=yes SIM_QUORUM=only "$vc" --seeds "${SIM_FIRST:-1}" "${SIM_QUORUM_SEEDS:-60}" \
	--nodes-min 2 --nodes-max 6 --seconds 15 --jobs 2 --quiet
SIM_WITNESS=yes SIM_QUORUM=progress "$vc" --seeds "${SIM_FIRST:-1}" "${SIM_QUORUM_SEEDS:-60}" \
	--nodes-min 2 --nodes-max 4 --jobs 2 --quiet
# Patience: it ends during a pause of all nodes; the member that ends it would be blamed for its
# pause; a new daemon would get the long promise of the one before.
SIM_PATIENCE=yes SIM_QUORUM=progress "$vc" --seed 62 --nodes 4 --quiet
SIM_PATIENCE=yes SIM_QUORUM=progress "$vc" --seed 655 --nodes 5 --quiet
SIM_PATIENCE=yes SIM_QUORUM=progress "$vc" --seed 778 --nodes 4 --quiet
# A node boots with long promises; a member brings its verdicts just before an outage ends.
SIM_PATIENCE=yes SIM_QUORUM=progress "$vc" --seed 3023 --nodes 3 --quiet
SIM_PATIENCE=yes SIM_QUORUM=progress "$vc" --seed 3155 --nodes 4 --quiet
# A member that hears nothing is not kept out as lossy.
SIM_PATIENCE=yes SIM_QUORUM=progress "$vc" --seed 1979 --nodes 5 --quiet
# A node boots with a promise that is longer than the files of the others allow.
SIM_PATIENCE=yes SIM_QUORUM=progress "$vc" --seed 8767 --nodes 3 --quiet
# A node loses its disk during patience.
SIM_PATIENCE=yes SIM_QUORUM=only "$vc" --seed 1042 --nodes 3 --seconds 15 --quiet
# A member that cannot send gets the last answers.
SIM_PATIENCE=yes SIM_WITNESS=yes SIM_QUORUM=progress "$vc" --seed 2175 --nodes 4 --quiet
export SIM_PATIENCE=no
# The verdicts of a half that will lose meet a paused member; a deaf node's last probe is lost; a
# node that has refused an older file joins a ring that does not; the token is repeated late.
for seed in 4137 101019 3923 5220; do
	SIM_WITNESS=yes SIM_QUORUM=progress "$vc" --seed $seed --nodes 4 --quiet
done
# The leases of a half end long before it has formed.
SIM_WITNESS=yes SIM_QUORUM=progress "$vc" --seed 266 --nodes 2 --quiet
SIM_WITNESS=yes SIM_QUORUM=progress "$vc" --seed 459 --nodes 4 --quiet
# The survivor pauses during its claim; pauses twice; is bound by a promise from before a reload.
for seed in 101922 105129 105380; do
	SIM_WITNESS=yes SIM_QUORUM=progress "$vc" --seed $seed --nodes 2 --quiet
done

# A node without votes is cut off with the device, and the others reload new votes.
SIM_QUORUM=only "$vc" --seed 900105 --nodes 7 --seconds 15 --quiet
# A node is cut off just before it would call a member lossy.
SIM_QUORUM=progress "$vc" --seed 700415 --nodes 8 --quiet

export SIM_MODES=plain
"$vc" --check-mutants
"$vc" --times
unset SIM_MODES

# A seed gives the same run in another process, at other addresses and with other bytes in new
# memory.
for seed in 187 188 189; do
	first=$("$vc" --seed $seed --trace | cksum)
	second=$(MALLOC_PERTURB_=$seed TZ=Asia/Tokyo "$vc" --seed $seed --trace | cksum)
	[ "$first" = "$second" ] || { echo "seed $seed gave two different runs"; exit 1; }
done
