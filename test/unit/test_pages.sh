#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The guides are all listed and installed, and the links of all pages lead somewhere.  Only NEWS.md
# speaks of the versions before 0.3.0.  Examples of replicas with a directory set wait_if_lost.
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../support/check.sh"
cd "$(dirname "$0")/../.." || exit 99

is_silent() { ! "$@" | sed 's/^/# /' | grep .; }

unlisted()
{
	for page in docs/*.md docs/developers/*.md; do
		[ "$page" = docs/README.md ] || grep -q -F "](${page#docs/})" docs/README.md ||
			echo "$page"
	done
}

uninstalled()
{
	for file in docs/*.md docs/*.svg docs/*.png docs/developers/*.md; do
		grep -q -F "$file" docs/local.mk || echo "$file"
	done
}

anchors()		# PAGE
{
	sed -n 's/^##* //p' "$1" | tr 'A-Z ' 'a-z-' | tr -c -d 'a-z0-9_\n-'
}

# A build in the source directory unpacks the releases deeper than this in test/.
pages() { echo ./*.md && find docs examples exec lib python test -maxdepth 3 -name '*.md'; }

dead_links()
{
	pages | xargs grep -o '\]([^):]*)' | sed 's/:](/ /; s/)$//' |
		while read -r page link; do
			file=${link%%#*} target=$page
			[ -z "$file" ] || target=$(dirname "$page")/$file
			if [ ! -e "$target" ]; then
				echo "$page: $link"
			elif [ "$file" != "$link" ]; then
				anchors "$target" | grep -q -x -F -e "${link#*#}" ||
					echo "$page: $link"
			fi
		done
}

# Prints each paragraph of code that gives a replica a directory, but not the option wait_if_lost.
# Rows of tables describe single options.
unguarded_directories()
{
	{ pages && find man examples -name '*.[0-9ch]' -o -name '*.py'; } | xargs awk -v RS= '
	    /^\|/ { next }
	    /[ (]directory=|\.directory = / && !/wait_if_lost(=True| = [^0])/ { print FILENAME }'
}

ok "the index lists each guide" is_silent unlisted
ok "each guide and picture is installed" is_silent uninstalled
ok "each link leads to a file and a heading" is_silent dead_links
ok "no page for users names an old version" is_silent \
    grep -E '(^|[^0-9.])0\.[12]\.0' README.md docs/*.md man/*.[0-9]
ok "each example with a directory sets wait_if_lost" is_silent unguarded_directories
checks_end
