#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The end of "make install": the loader learns of the new libraries.  If it still prefers others of
# the same name, or finds none, that is said together with the remedy.
# usage: installed.sh LIBDIR PROGRAM LIBRARY...
libdir=$1
program=$2
shift 2
PATH=$PATH:/sbin:/usr/sbin
LC_ALL=C
export PATH LC_ALL

if [ "$(id -u)" -eq 0 ] && command -v ldconfig > /dev/null; then
	ldconfig || echo "WARNING: ldconfig failed"
fi
command -v ldd > /dev/null || exit 0

# choice LIBRARY: the path that the loader takes for it, from the output of ldd.
choice() { awk -v library="$1" '$1 == library && $3 ~ /\// { print $3; exit }'; }

# An earlier installation in another directory: its libraries work, but stay as they are.
earlier=
is_ours() { [ -n "$1" ] && grep -q corosync_client_ipc "$1"; }

for library; do
	ldd "$program" 2> /dev/null | grep -q -F "$library" || continue	# it needs it not
	path=$(ldd "$program" 2> /dev/null | choice "$library")
	[ "$path" -ef "$libdir/$library" ] && continue
	is_ours "$path" && earlier="$earlier $path" && continue
	echo "WARNING: ${program##*/} loads ${path:-no $library}, not $libdir/$library."
	echo "         It cannot reach the daemon so.  Set LD_LIBRARY_PATH=$libdir for it."
done
# What a program gets that is linked with -lcpg and no further options.
for library; do
	path=$(LD_PRELOAD=$library ldd "$(command -v env)" 2> /dev/null | choice "$library")
	[ "$path" -ef "$libdir/$library" ] && continue
	is_ours "$path" && continue
	echo "NOTE: your own programs load ${path:-no $library}, not $libdir/$library."
	echo "      Set LD_LIBRARY_PATH=$libdir for them, or link with -Wl,-rpath,$libdir"
	break
done
[ -z "$earlier" ] ||
	echo "NOTE: programs load an earlier installation:$earlier.  Remove it and run ldconfig."
exit 0
