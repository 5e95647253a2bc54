# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# SIM_HALF=first or SIM_HALF=second plays that half of each range of fixed seeds.  The checks that
# are no range belong to the first half.
# shellcheck shell=sh

sweep()			# SIMULATOR FIRST COUNT OPTION...
{
	simulator=$1 from=$2 count=$3 half=$((($3 + 1) / 2))
	shift 3
	case ${SIM_HALF-} in
	first) count=$half ;;
	second) from=$((from + half)) count=$((count - half)) ;;
	esac
	[ "$count" = 0 ] || "$simulator" --seeds "$from" "$count" "$@"
}
