#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The guides are all listed and installed, and the links of all pages lead somewhere.  The pages
# follow the rules for documents in HACKING.md, as far as a script can tell.
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../../support/check.sh"
cd "$(dirname "$0")/../../.." || exit 99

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

# The table in formats.md has the releases.  If it is not found, the empty pattern matches any line.
named_releases()
{
	releases=$(sed -n 's/^| [a-z ]*\([0-9.]*\) | [0-9a-f]\{7,\} |.*/\1/p' \
	    docs/developers/formats.md | sed 's/\./\\./g; s/^/(^|[^0-9.])/')
	{ pages && echo man/*.[0-9]; } | tr ' ' '\n' |
		grep -v -x -e ./NEWS.md -e docs/developers/formats.md |
		xargs grep -n -E -e "$releases"
}

# Prints each paragraph of code that gives a replica a directory, and turns wait_if_lost off.
# Rows of tables describe single options.
unguarded_directories()
{
	{ pages && find man examples -name '*.[0-9ch]' -o -name '*.py'; } | xargs awk -v RS= '
	    /^\|/ { next }
	    /[ (]directory=|\.directory = / && /wait_if_lost(=False| = REPLICA_OFF)/ {
		print FILENAME
	    }'
}

# Prints the source files and scripts that these pages name with their path, but that do not exist.
# A path with a capital letter or an asterisk is a pattern.
missing_files()
{
	grep -h -o -E '[.A-Za-z0-9_*/-]+' README.md ARCHITECTURE.md HACKING.md TESTED.md \
	    docs/known-bugs.md docs/performance.md docs/developers/components.md \
	    docs/developers/design.md | sed 's/\.$//' |
		grep -x -E -e '(exec|include|lib|scripts|test|tools)/[a-z0-9_/-]+\.[a-z]+' \
		    -e '\.\./test/[a-z0-9_/.-]+' | sort -u |
		while read -r file; do
			[ -e "${file#../}" ] || echo "$file"
		done
}

# Prints the figures of the README's table that docs/performance.md does not have.
stray_figures()
{
	grep -o -E '\| [0-9.]+ (s|ms|MB/s|µs) ' README.md | while read -r _ number unit; do
		grep -q -F -e " $number $unit" -e "| $number |" docs/performance.md ||
			echo "$number $unit"
	done
}

ok "the index lists each guide" is_silent unlisted
ok "each guide and picture is installed" is_silent uninstalled
ok "each link leads to a file and a heading" is_silent dead_links
ok "only NEWS.md and formats.md name a release" is_silent named_releases
ok "the product has one name" is_silent grep -i 'this corosync' ./*.md docs/*.md man/*.[0-9]
ok "no example with a directory turns wait_if_lost off" is_silent unguarded_directories
ok "the files and commands that the main pages name exist" is_silent missing_files
ok "the figures of the README are those of performance.md" is_silent stray_figures
checks_end
