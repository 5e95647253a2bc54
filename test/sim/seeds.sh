#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Runs the seeds of every build: small clusters and some large ones.  Then it checks that all
# deliberate bugs are noticed.  SIM_SEEDS is the number of seeds, and SIM_FIRST the first one.
set -eu
. "$(dirname "$0")/half.sh"
vs=${SIM_VS:-test/sim/vs}
sweep "$vs" "${SIM_FIRST:-1}" "${SIM_SEEDS:-200}" --nodes-min 3 --nodes-max 9 --jobs 2
large()			# FIRST COUNT
{
	sweep "$vs" "$@" --nodes-min 32 --nodes-max 32 --jobs 2 --quiet
}
# Seed 3 is a known failure, which test/known.sh plays.
if [ "${SIM_FIRST:-1}" = 1 ]; then
	large 1 2
	large 4 $((${SIM_SEEDS_LARGE:-5} > 3 ? ${SIM_SEEDS_LARGE:-5} - 3 : 1))
else
	large "$SIM_FIRST" "${SIM_SEEDS_LARGE:-5}"
fi
sweep "$vs" "${SIM_FIRST:-1}" "${SIM_SEEDS_LARGEST:-1}" --nodes-min 64 --nodes-max 64 --jobs 2 \
	--quiet
[ "${SIM_HALF-}" != second ] || exit 0
# Each token of this seed takes four links, and counts as one rotation.
"$vs" --seed 2110425 --nodes 4 --seconds 15 --quiet
# A node resumes from a pause, and finds old accusations in its socket.
"$vs" --seed 481 --nodes 9 --seconds 30 --quiet
export SIM_MODES=plain
"$vs" --check-mutants
