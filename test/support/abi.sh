# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Shared by the tests of the libraries' binary interfaces, which include this file.
. "$(dirname "$0")/../support/skip.sh"
test_needs nm readelf
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
LC_ALL=C
export LC_ALL
failed=0

check()			# TEXT FILE-WANTED FILE-SEEN
{
	if cmp -s "$2" "$3"; then
		echo "ok - $1"
	else
		echo "not ok - $1"
		diff "$2" "$3" | sed 's/^/#  /'
		failed=$((failed + 1))
	fi
}

# Looks for a header of the distribution, unpacked or installed, and otherwise skips the comparison.
# Sets $include to its directory, and $link to the options for the distribution's libraries.
distribution_has()	# HEADER
{
	"$top/test/cluster/distribution" "$PWD/test/cluster/unpacked"
	for root in "$PWD/test/cluster/unpacked/root" ""; do
		include=$root/usr/include
		link="-L$root/usr/lib/$(uname -m)-linux-gnu -Wl,--allow-shlib-undefined"
		# An installed header may be our own.
		[ -e "$include/corosync/$1" ] && ! grep -q SPDX "$include/corosync/$1" && return
	done
	skip_case "the comparison with the distribution's $1" \
	    "The distribution's packages are not available."
	return 1
}
