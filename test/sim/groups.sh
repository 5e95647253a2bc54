#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Runs process groups and the bank on the simulated cluster, then quorum alone, and then everyday
# histories.  It also checks that all deliberate false reports are noticed.  SIM_GROUPS_SEEDS,
# SIM_QUORUM_SEEDS and SIM_PROGRESS_SEEDS are the numbers of seeds, and SIM_FIRST is the first one.
set -eu
. "$(dirname "$0")/half.sh"
vc=${SIM_VC:-test/sim/vc}
sweep "$vc" "${SIM_FIRST:-1}" "${SIM_GROUPS_SEEDS:-60}" --nodes-min 3 --nodes-max 9 --jobs 2
SIM_STALL=yes sweep "$vc" "${SIM_FIRST:-1}" 8 --nodes-min 3 --nodes-max 5 --jobs 2 --quiet
SIM_QUORUM=only sweep "$vc" "${SIM_FIRST:-1}" "${SIM_QUORUM_SEEDS:-60}" --nodes-min 2 \
	--nodes-max 12 --seconds 15 --jobs 2 --quiet
SIM_SBD=yes SIM_QUORUM=only sweep "$vc" "${SIM_FIRST:-1}" "${SIM_SBD_SEEDS:-20}" --nodes-min 2 \
	--nodes-max 6 --seconds 15 --jobs 2 --quiet
SIM_QUORUM=progress sweep "$vc" "${SIM_FIRST:-1}" "${SIM_PROGRESS_SEEDS:-100}" --nodes-min 2 \
	--nodes-max 7 --jobs 2 --quiet
SIM_WITNESS=yes SIM_QUORUM=only sweep "$vc" "${SIM_FIRST:-1}" "${SIM_QUORUM_SEEDS:-60}" \
	--nodes-min 2 --nodes-max 6 --seconds 15 --jobs 2 --quiet
SIM_PROXMOX=yes SIM_QUORUM=only sweep "$vc" "${SIM_FIRST:-1}" 20 --nodes-min 2 --nodes-max 5 \
	--seconds 15 --jobs 2 --quiet
SIM_WITNESS=yes SIM_QUORUM=progress sweep "$vc" "${SIM_FIRST:-1}" "${SIM_QUORUM_SEEDS:-60}" \
	--nodes-min 2 --nodes-max 4 --jobs 2 --quiet
SIM_MISSED=yes SIM_QUORUM=progress sweep "$vc" "${SIM_FIRST:-1}" "${SIM_QUORUM_SEEDS:-60}" \
	--nodes-min 2 --nodes-max 5 --seconds 20 --jobs 2 --quiet
# Seeds 16 and 44 have the histories of known failures.
SIM_MISSED=added SIM_QUORUM=progress sweep "$vc" 45 36 --nodes-min 4 --nodes-max 7 --jobs 2 --quiet
[ "${SIM_HALF-}" != second ] || exit 0

# A node that has recovered rejoins at once, and keeps quorum through another one's fault.
while read -r seed nodes seconds; do
	SIM_WITNESS=yes SIM_QUORUM=progress "$vc" --seed "$seed" --nodes "$nodes" \
		--seconds "$seconds" --quiet
done << END
1300571 4 15
1300785 2 15
1302080 4 15
1303143 4 15
1304213 2 15
838879256 8 30
838879436 6 30
END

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
