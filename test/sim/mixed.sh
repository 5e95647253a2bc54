#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Simulates clusters in which half of the daemons have the core and the engines of the last release.
# It takes them from the build of the upgrade test, and puts them into test/sim/released/COMMIT.
# RELEASE names the commit of another release.
#
#	mixed.sh			plays a few seeds of each kind
#	mixed.sh --build		only fills that directory, for SIM_MIXED
#	mixed.sh COMMAND...		runs the command with SIM_MIXED set
#
# For example: SIM_QUORUM=only ../test/sim/mixed.sh test/sim/vc --seeds 1 2500
set -eu
top=$(cd "$(dirname "$0")/../.." && pwd)
cc=$("$top/test/support/compiler")
commit=${RELEASE:-$("$top/test/support/releases" | tail -n 1)}
release=${RELEASED:-test/cluster/released}/$commit
export SIM_MIXED="$PWD/test/sim/released/$commit"

# The headers of the release come first, so only the list of calls is taken from this tree.
release_take()
{
	bash "$top/test/cluster/upgrades/upgrade_$commit.test" --build
	mkdir -p "$SIM_MIXED"
	find "$(realpath "$release/.libs")" -name '*.so' ! -name 'lib*' \
	    -exec ln -sf -t "$SIM_MIXED" {} +
	$cc -shared -fPIC -Werror=incompatible-pointer-types -Wl,-z,defs -I"$release" \
	    -I"$release/include" -I"$top" -o "$SIM_MIXED/core.$$" "$top/test/sim/mixed/table.c" \
	    "-DRELEASE_$commit" "$release/.libs/libtotem.a" "$release/.libs/libbase.a"
	mv "$SIM_MIXED/core.$$" "$SIM_MIXED/core"
}

# A sweep proves nothing unless daemons of both versions have worked in one ring.
sweep()			# PROGRAM SEEDS OPTION...
{
	program=$1 status=0
	shift
	report=$("test/sim/$program" --seeds "${SIM_FIRST:-1}" "$@" --nodes-min 2 --jobs 2) ||
		status=$?
	echo "$report"
	[ $status = 0 ] || exit 1
	echo "$report" | grep -q '^reached in *[1-9].*: a released daemon works' && return
	echo "No ring had members of both versions."
	exit 1
}

release_take
case ${1-} in
--build) exit 0 ;;
?*) exec env "$@" ;;
esac
sweep vs 6 --nodes-max 5
export SIM_QUORUM=progress
# Seed 13 has the history of a known failure, which test/known.sh plays.
sweep vc 12 --nodes-max 5
(SIM_FIRST=14 && sweep vc 8 --nodes-max 5)
export SIM_QUORUM=only
sweep vc 10 --nodes-max 5 --seconds 15
export SIM_QUORUM=progress SIM_WITNESS=yes
sweep vc 6 --nodes-max 4
unset SIM_WITNESS
export SIM_MISSED=yes
sweep vc 10 --nodes-max 5 --seconds 20
