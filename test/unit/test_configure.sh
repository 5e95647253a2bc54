#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# configure obeys NAME_CFLAGS and NAME_LIBS when pkg-config knows no library, also one of the two.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
. "$top/test/support/check.sh"
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM

# configure refuses a source tree in which it has run, so it gets another one.
mkdir "$work/source" && cd "$work" || exit 99
ln -s "$top/configure" "$top/build-aux" "$top/exec" "$top/scripts" source || exit 99
env -i PATH="$PATH" PKG_CONFIG_LIBDIR="$work" source/configure --no-create \
    --disable-dependency-tracking NSS_CFLAGS=-Inss NSS_LIBS=-Lnss QB_LIBS=-Lqb \
    CHECK_CFLAGS=-Icheck CHECK_LIBS=-Lcheck RDMACM_CFLAGS=-Irdmacm VERBS_CFLAGS=-Iverbs \
    VERBS_LIBS=-Lverbs NCURSES_LIBS=-Lncurses JSON_LIBS=-Ljson \
    WARN_CFLAGS=-Wall > said 2>&1 || cat said

while read -r result; do
	ok "$result" grep -qx -- "$result" config.log
done << 'END'
NSS_CFLAGS='-Inss'
NSS_LIBS='-Lnss'
QB_LIBS='-Lqb'
CHECK_CFLAGS='-Icheck'
CHECK_LIBS='-Lcheck'
HAVE_VERBS_TRUE=''
VERBS_CFLAGS='-Iverbs -Irdmacm'
VERBS_LIBS='-Lverbs'
NCURSES_LIBS='-Lncurses'
WARN_CFLAGS='-Wall'
END
checks_end
