#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Runs the seeds of every build: small clusters and some large ones.  Then it checks that all
# deliberate bugs are noticed.  SIM_SEEDS is the number of seeds, and SIM_FIRST the first one.
set -eu
vs=${SIM_VS:-test/sim/vs}
"$vs" --seeds "${SIM_FIRST:-1}" "${SIM_SEEDS:-400}" --nodes-min 3 --nodes-max 9 --jobs 2
"$vs" --seeds "${SIM_FIRST:-1}" "${SIM_SEEDS_LARGE:-20}" --nodes-min 32 --nodes-max 32 --jobs 2 \
	--quiet
"$vs" --seeds "${SIM_FIRST:-1}" "${SIM_SEEDS_LARGEST:-1}" --nodes-min 64 --nodes-max 64 --jobs 2 \
	--quiet
# The same while the node list changes.
SIM_LISTS=yes "$vs" --seeds "${SIM_FIRST:-1}" "${SIM_LISTS_SEEDS:-60}" --jobs 2 --quiet
# The same while the nodes have different names for the cluster.
SIM_NAMES=yes "$vs" --seeds "${SIM_FIRST:-1}" "${SIM_NAMES_SEEDS:-40}" --jobs 2 --quiet
# The same with faults of links, and then only with such faults.
for kind in yes only; do
	SIM_LINKS=$kind "$vs" --seeds "${SIM_FIRST:-1}" "${SIM_LINKS_SEEDS:-40}" --jobs 2 --quiet
done
# The rules of large rings in small ones, where faults hit the collector more often.
SIM_LARGE=yes "$vs" --seeds "${SIM_FIRST:-1}" "${SIM_COLLECT_SEEDS:-60}" --jobs 2 --quiet
# One sick member, and many votes on a bypass.
for kind in lasting storm; do
	SIM_SICK=$kind "$vs" --seeds "${SIM_FIRST:-1}" "${SIM_SICK_SEEDS:-90}" --jobs 2 --quiet
done
# In this seed the limit of a path falls again while its size is searched.
SIM_LINKS=only "$vs" --seed 1491 --nodes 9 --seconds 10 --quiet
"$vs" --check-mutants
