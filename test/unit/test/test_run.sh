#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# test/run finds tests for each source file, and the layout that it relies on is intact.  Run it in
# the build tree.
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../../support/check.sh"
built Makefile
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
unset MAKEFLAGS MFLAGS MAKELEVEL TESTS
failure_shows=$work/said

lists() { "$top/test/run" --list "$@" > "$work/said" 2>&1; }
all_have_tests() { xargs "$top/test/run" --list < "$work/code" > "$work/said" 2>&1; }
said() { grep -q -x -e "$1" "$work/said"; }
lacks() { ! said "$1"; }
refuses() { lists "$1"; [ $? = 2 ] && said "test/run: $1 $2."; }	# PATH REASON
is_silent() { "$@" > "$work/said" 2>&1; [ ! -s "$work/said" ]; }

mirrors_without_source()
{
	sed -n -E 's,^test/(unit|daemon)/(.*)/test_[^/]*$,\2,p' "$work/sources" | sort -u |
		while read -r folder; do
			[ -d "$top/$folder" ] || echo "$folder"
		done
}

patterns_without_source()
{
	make -s test-variables | awk '$2 ~ /_covers$/ { for (i = 3; i <= NF; i++) print $i }' |
		while read -r pattern; do
			grep -q -E "^${pattern//\*/.*}(/|\$)" "$work/sources" || echo "$pattern"
		done
}

# test/long finds a cluster test by its name.
cluster_names_repeated() { basename -a "$top"/test/cluster/*/*.test | sort | uniq -d; }

"$top/scripts/sources" > "$work/sources" || exit 99
grep -E '^(exec|lib|tools|python|examples)/.*[.](c|h|py|js)$' "$work/sources" > "$work/code"
ok "the source files are listed" test "$(wc -l < "$work/code")" -gt 500
ok "each of them has tests" all_have_tests
ok "each folder of unit and daemon tests mirrors a source folder" is_silent mirrors_without_source
ok "each pattern of a variable NAME_covers matches a source" is_silent patterns_without_source
ok "no two cluster tests have one name" is_silent cluster_names_repeated

ok "a file has tests" lists exec/totem/window.c
ok "they include those of its mirror" said test/unit/exec/totem/test_window
ok "and the seeds of a simulator that covers it" said test/sim/seeds.sh
ok "and the cluster tests of its subject" said test/cluster/membership/partition.test
ok "but no test that merely links its library" lacks test/unit/exec/config/test_config
ok "and no cluster test of another subject" lacks 'test/cluster/sam/.*'
ok "a tier can be chosen" lists --tier user exec/totem
ok "it keeps the quick tests" said test/unit/exec/totem/wire/test_wire
ok "and leaves out the others" lacks test/sim/seeds.sh
ok "a tool has tests" lists "$top/tools/cpgtool"
ok "they are the scripts that run it" said test/daemon/tools/test_tools.sh
ok "a folder of tests can be named" lists test/cluster/sam
ok "it selects its tests" said test/cluster/sam/sam.test
ok "a misspelt path is refused" refuses exec/totem/widnow.c "does not exist"
ok "so is a file without tests" refuses .clang-format "has no tests"
checks_end
