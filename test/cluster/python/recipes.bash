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

# Prints a block of the examples in sam_overview(3).
sam_example()		# NUMBER
{
	awk -v number="$1" '
		/^\.SH / { here = /EXAMPLE/ }
		/^\.RE/ { inside = 0 }
		inside && count == number
		here && /^\.RS/ { inside = 1; count++ }' "$here/../../man/sam_overview.3" |
		sed 's/\\e/\\/g; s/\\-/-/g'
}

# Makes DIRECTORY/stock with the source and the command of that page.
stock_build()		# DIRECTORY LIBRARY-DIRECTORY
(
	# The compiler's options may be several words.
	# shellcheck disable=SC2086,SC2317
	cc() { command ${CC:-cc} -Wall -Wextra -Werror -I"$here/../../include" "$@"; }
	export LIBRARY_PATH=$2 LD_LIBRARY_PATH=$2
	cd "$1" && sam_example 3 > stock.c && eval "$(sam_example 4)"
)
