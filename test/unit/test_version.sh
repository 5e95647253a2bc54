#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Package managers upgrade only to a higher version.  So that of configure.ac must be above all
# releases in docs/developers/formats.md, and all files that repeat it must agree.  The
# part of each version in NEWS.md must begin with what its users need first.
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../support/check.sh"
cd "$(dirname "$0")/../.." || exit 99

first() { sed -n "s/^$1\$/\\1/p" | head -n 1; }		# PATTERN with one group
configured() { first 'AC_INIT(\[corosync\], \[\(.*\)\])'; }
agrees() { ok "$1 has the version $version" test "$(first "$2" < "$1")" = "$version"; }

version=$(configured < configure.ac)
agrees debian/changelog 'cluster-executive (3\.99+\(.*\)-[0-9]*) .*'
agrees packaging/corosync.spec '%global executive \(.*\)'
agrees packaging/corosync.spec '\* .* - 3\.99+\(.*\)-[0-9]*'
agrees python/corosync/__init__.py '__version__ = "\(.*\)"'
agrees NEWS.md '## Upgrading to \(.*\)'

# Prints the first two lines of text in a version's part of NEWS.md.
news_opening()		# HEADING
{
	grep . NEWS.md | grep -x -F -A 2 -e "$1" | tail -n +2
}
begins_with_steps() { [ "$(news_opening "$1" | head -n 1)" = '### What you must do' ]; }
states_rolling() { news_opening "$1" | grep -E -q '^A rolling upgrade (works|does not work)'; }

while read -r heading; do
	ok "\"${heading#* }\" begins with what users must do" begins_with_steps "$heading"
	ok "and says there whether a rolling upgrade works" states_rolling "$heading"
done << END
$(grep -E '^##? ' NEWS.md | tail -n +2)
END

releases=$(sed -n 's/^| [a-z ]*\([0-9.]*\) | \([0-9a-f]\{7,\}\) |.*/\2:\1/p' \
    docs/developers/formats.md)
ok "only the latest release has an upgrade test" test \
    "$(echo test/cluster/upgrades/upgrade_*.test)" = \
    "test/cluster/upgrades/upgrade_$(test/support/releases | tail -n 1).test"
for release in $releases; do
	commit=${release%:*} number=${release#*:}
	ok "the files that $commit has stored are archived" \
	    test -s "test/cluster/upgrades/stored/$commit.tar.gz"
	ok "$version is above $number of $commit" sort -C -u -V <<- END
		$number
		$version
	END
	if [ -e .git ] && released=$(git show "$commit:configure.ac" 2> /dev/null); then
		ok "that is its version" test "$(echo "$released" | configured)" = "$number"
	else
		skip "that is its version" \
		    "The history of the source tree lacks a released version."
	fi
done
checks_end
