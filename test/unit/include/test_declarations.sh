#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Checks that programs get from us all that Corosync 3 installs for them: what each header declares
# in C and in C++, the symbols of each library with their versions, the pkg-config files and the
# manual pages of the functions.  DROPIN_ORACLE names other unpacked packages than the
# distribution's.  Run it in the build tree.
set -u -o pipefail
export LC_ALL=C
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
# shellcheck source=test/support/check.sh
. "$top/test/support/check.sh"
test_needs gcc g++ nm pkg-config python3 readelf
oracle=${DROPIN_ORACLE:-$PWD/test/cluster/unpacked/root}
[ -n "${DROPIN_ORACLE-}" ] || reason=$("$top/test/cluster/distribution" test/cluster/unpacked) ||
	skip_all "The packages of the distribution cannot be downloaded." "$reason"
libraries=$oracle/usr/lib/$(uname -m)-linux-gnu
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM

# The oracle's directory also has headers of other packages, which must not replace the system's.
mkdir "$work/theirs" "$work/changed" "$work/pc"
cp -r "$oracle/usr/include/corosync" "$work/theirs/" || exit 99

declares()		# LANGUAGE HEADER OUR-DIRECTORY
{
	python3 -B "$top/test/unit/include/declarations.py" "$1" "$2" "$work/theirs" "$3"
}

# Changes a copy of our header, and looks for the difference in the result.
change_is_found()	# LANGUAGE HEADER SED-SCRIPT PATTERN
{
	cp -r "$top/include/corosync" "$work/changed/"
	sed -i "$3" "$work/changed/corosync/$2"
	! declares "$1" "$2" "$work/changed" > "$work/said" && grep -q -e "$4" "$work/said"
}

# A default version also serves programs that ask for none, as those of the distribution do.
exports()		# FILE
{
	nm -D --defined-only --with-symbol-versions "$1" | awk '{ print $3 }' | sed 'p; s/@@.*//'
	readelf -d "$1" | grep -o 'soname: .*'
}

# Prints the lines of the first file that the second one lacks.
has_all() { ! comm -23 <(sort -u "$1") <(sort -u "$2") | sed 's/^/# missing: /' | grep .; }

# Prints the libraries and the names of the variables.
pc_offers()		# DIRECTORY NAME
{
	PKG_CONFIG_PATH=$1 pkg-config --print-variables "$2"
	PKG_CONFIG_PATH=$1 pkg-config --libs-only-l "$2" | tr -s ' ' '\n'
}

pc_suffices()		# NAME
{
	local version
	version=$(PKG_CONFIG_PATH=$libraries/pkgconfig pkg-config --modversion "$1") &&
		PKG_CONFIG_PATH=$work/pc pkg-config --atleast-version "$version" "$1" &&
		has_all <(pc_offers "$libraries/pkgconfig" "$1") <(pc_offers "$work/pc" "$1")
}

for header in "$work/theirs/corosync"/*; do
	for language in c c++; do
		ok "${header##*/} declares the same in $language" \
		    declares $language "${header##*/}" "$top/include"
	done
done
ok "a missing system header is found" \
    change_is_found c corotypes.h '/<errno.h>/d' 'the macro EINVAL:'
ok "another value is found" change_is_found c quorum.h 's/\(QUORUM_SET\s*\)1/\12/' QUORUM_SET
ok "another order of members is found" change_is_found c corotypes.h \
    's/majorVersion/x/; s/minorVersion/majorVersion/; s/char x;/char minorVersion;/' offsetof
ok "another parameter is found" \
    change_is_found c quorum.h 's/int \*quorate/long *quorate/' quorum_getquorate
ok "a missing C linkage is found" \
    change_is_found c++ quorum.h 's/ifdef __cplusplus/if 0/' 'of C linkage'

cp lib/corosync.pc lib/*/*.pc "$work/pc/" || exit 99
for name in lib{cfg,cmap,corosync_common,cpg,quorum,sam,votequorum}; do
	ok "$name has the soname and all symbols" \
	    has_all <(exports "$libraries/$name.so") <(exports ".libs/$name.so")
	ok "$name.pc has the version, the libraries and the variables" pc_suffices "$name"
done
ok "corosync.pc has the version, the libraries and the variables" pc_suffices corosync

find "$oracle/usr/share/man/man3" -regextype egrep -regex '.*/(cmap|cpg|sam|(vote)?quorum)_.*' \
    -printf '%f\n' | sed 's/[.]gz$//' > "$work/pages"
ok "the oracle has manual pages of functions" test -s "$work/pages"
ok "we have each of them" has_all "$work/pages" <(ls "$top/man")
checks_end
