#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests test/known.sh with lists of its own.
#
# ok() calls functions, which shellcheck does not see.  The backquotes are those of Markdown.
# shellcheck disable=SC2317,SC2016
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../../support/check.sh"
known=$(cd "$(dirname "$0")/../.." && pwd)/known.sh
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
failure_shows=$work/said
failing='| `echo too late; exit 1` | `too late` | It waits. |'

ends()			# STATUS TEXT [ROW...]
{
	printf '%s\n' '| command | text | effect |' '|---|---|---|' "${@:3}" > "$work/list"
	"$known" "$work/list" > "$work/said"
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
rm "$work/sim/known/forgotten"

# This simulator has two violations in each history.
cd "$work" && mkdir -p test/sim || exit 99
cat > test/sim/bounds << 'END'
#!/bin/sh
echo "$*" > arguments
echo "history: VIOLATED bound 2: wait too long, node 1, 2 s (details)"
echo "history: VIOLATED bound 2: sick node excluded, node 3 (details)"
exit "${BOUNDS_STATUS:-1}"
END
chmod +x test/sim/bounds
waits='bound 2: wait too long, node 1, 2 s' excludes='bound 2: sick node excluded, node 3'

bounds_ends()		# STATUS TEXT LINE...
{
	printf '%s\n' '# comment' "${@:3}" > sim/known/bounds.violations
	ends "$1" "$2" 'See known/bounds.violations.'
}

both=("seed 7: $waits" "seed 7: $excludes")
ok "a seed with all its violations counts once" bounds_ends 0 'Known failures: 1' "${both[@]}"
ok "that seed was run" grep -q -x '7 1' arguments
ok "so does a script" bounds_ends 0 'Known failures: 1' "${both[@]/seed/a.day, draw}"
ok "that draw was played" grep -q 'bounds/a.day --draw 7$' arguments
: > sim/known/a.day
ok "a script may be in sim/known" bounds_ends 0 'Known failures: 1' "${both[@]/seed/a.day, draw}"
ok "that one was played" grep -q 'known/a.day --draw 7$' arguments
rm sim/known/a.day
ok "an unlisted exclusion is an error" bounds_ends 1 "> seed 7: $excludes" "seed 7: $waits"
ok "so is a violation that is gone" bounds_ends 1 '< seed 7: gone' "${both[@]}" "seed 7: gone"
ok "and a longer wait" bounds_ends 1 "> seed 7: $waits" "${both[@]/2 s/1 s}"
BOUNDS_STATUS=134 ok "and a crash" bounds_ends 1 'status 134' "${both[@]}"
BOUNDS_STATUS=0 ok "and a seed that passes" bounds_ends 1 'This passes now' "${both[@]}"
checks_end
