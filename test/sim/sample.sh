#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A few seeds of each simulator.  They follow those of seeds.sh and groups.sh.
set -eu
test/sim/vs --seeds 201 30 --nodes-min 3 --nodes-max 9 --quiet
test/sim/vc --seeds 61 10 --nodes-min 3 --nodes-max 9 --quiet
SIM_QUORUM=only test/sim/vc --seeds 61 10 --nodes-min 2 --nodes-max 12 --seconds 15 --quiet
SIM_QUORUM=progress test/sim/vc --seeds 101 10 --nodes-min 2 --nodes-max 7 --quiet
