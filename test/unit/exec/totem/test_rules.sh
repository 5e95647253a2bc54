#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Each rule that excludes or refuses a node has a name in rules.c, and a row in both documents.
set -eu
top=$(cd "$(dirname "$0")/../../../.." && pwd)

# Prints the first column of the table whose heading begins with this text.
rows()		# FILE HEADING
{
	# shellcheck disable=SC2016  # The backquotes are Markdown.
	sed -n "/^| $2/,/^\$/p" "$top/$1" | sed -n 's/^| `\([a-z-]*\)` |.*/\1/p'
}

same()		# WHAT NAMES
{
	[ "$2" != "$rules" ] || return 0
	printf '%s has other rules than rules.h:\n%s\n' "$1" "$2"
	exit 1
}

rules=$(sed -n 's/^	TOTEM_RULE_\([A-Z_]*\),$/\1/p' "$top/exec/totem/rules.h" | grep -v -x NONE |
	tr '[:upper:]_' '[:lower:]-')
[ -n "$rules" ]
same rules.c "$(sed -n 's/^	.TOTEM_RULE_[A-Z_]*. = { "\([a-z-]*\)".*/\1/p' \
    "$top/exec/totem/rules.c" | grep -v -x none)"
same troubleshooting.md "$(rows docs/troubleshooting.md 'rule | meaning')"
same PROTOCOL.md "$(rows exec/totem/PROTOCOL.md 'rule | effect')"
