#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests test/known.sh with lists of its own.
#
# ok() calls functions, which shellcheck does not see.  The backquotes are those of Markdown.
# shellcheck disable=SC2317,SC2016
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../support/check.sh"
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
failure_shows=$work/said
failing='| `echo too late; exit 1` | `too late` | It waits. |'

ends()			# STATUS TEXT [ROW...]
{
	printf '%s\n' '| command | text | effect |' '|---|---|---|' "${@:3}" > "$work/list"
	"$(dirname "$0")/../known.sh" "$work/list" > "$work/said"
	[ $? = "$1" ] && grep -q -F "$2" "$work/said"
}

ok "an empty list passes" ends 0 'Known failures: 0'
ok "failures are counted" ends 0 'Known failures: 2' "$failing" "$failing"
ok "a row may end as on Windows" ends 0 'Known failures: 1' "$failing "$'\r'
ok "a command that passes is an error" ends 1 'This passes now' '| `echo a` | `a` | It waits. |'
ok "so is another failure" ends 1 'should end with 1' '| `echo a; exit 1` | `b` | It waits. |'
ok "and a command that cannot run" ends 1 'status 127' '| `./absent` | `absent` | It waits. |'
ok "a row needs its sentence" ends 1 'This row needs' '| `echo a; exit 1` | `a` | |'
mkdir -p "$work/sim/known" && : > "$work/sim/known/forgotten"
ok "a script without a row is an error" ends 1 'does not name' "$failing"
checks_end
