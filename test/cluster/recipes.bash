# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
# shellcheck shell=bash disable=SC2154

# Prints a code block of docs/deploying.md.
recipe()		# HEADING NUMBER
{
	awk -v heading="## $1" -v number="$2" '
		/^## / { here = $0 == heading }
		here && /^```/ { fences++; next }
		fences == 2 * number - 1' "$here/../../docs/deploying.md"
}
