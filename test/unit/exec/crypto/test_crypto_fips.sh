#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs the tests of sealed frames as on a machine in FIPS mode, where NSS refuses keys from outside
# in clear.  A mount namespace has the file that tells NSS of this mode.
. "$(dirname "$0")/../../../support/check.sh"
unshare=unshare
[ "$(id -u)" = 0 ] || unshare="unshare --map-root-user"
$unshare --mount sh -c 'mount -t tmpfs none /proc/sys && mkdir /proc/sys/crypto' 2>/dev/null ||
	skip_all "Mount namespaces are not permitted."
exec $unshare --mount sh -c 'mount -t tmpfs none /proc/sys && mkdir /proc/sys/crypto &&
	echo 1 > /proc/sys/crypto/fips_enabled && exec test/unit/exec/crypto/test_crypto'
