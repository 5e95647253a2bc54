#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A copy of examples/ledger builds against an installation with the commands of its README, and
# runs.  Run by make check, in the build directory.
set -u
top=$(cd "$(dirname "$0")/../../../.." && pwd) || exit 99
. "$top/test/support/check.sh"
test_needs cmake
pkg-config --exists sqlite3 || skip_all "The package libsqlite3-dev is missing."
work=$(mktemp -d) || exit 99
server=
trap '[ -z "$server" ] || kill -KILL $server; rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
failure_shows=$work/out

# The files of pkg-config name the place where the copy would be installed.
installation_copy "$work/root" || exit 99
found=$(find "$work/root" -name libcorosync_replica.pc)
sed -i "s,^\([a-z_]*\)=/,\1=$work/root/," "${found%/*}"/*.pc
export PKG_CONFIG_PATH="${found%/*}" LD_LIBRARY_PATH="${found%/*/*}" COROSYNC_INSTANCE=ledger-$$
mkdir "$work/copy" && cd "$work/copy" || exit 99
cp "$top"/examples/ledger/*.[ch] "$top"/examples/ledger/CMakeLists.txt . || exit 99

build()
{
	grep '^    cmake ' "$top/examples/ledger/README.md" > "$work/commands" &&
		CFLAGS='-Wall -Wextra -Werror' MAKEFLAGS='' \
		    sh -e "$work/commands" > "$work/out" 2>&1
}

answers()
{
	for _ in $(seq 600); do
		build/ledger-ask state help > "$work/answer" 2>&1
		! grep -q '^error: use deposit' "$work/answer" || return 0
		sleep 0.1
	done
	return 1
}

ok "the commands of the README build a copy" build || checks_end
ok "it has used the installed headers" grep -q -r -F "$work/root" build/CMakeFiles/ledger.dir
build/ledger state > "$work/out" 2>&1 &
server=$!
ok "the server runs without a daemon, and answers the client" answers
kill $server
ok "it ends in order" wait $server
server=
checks_end
