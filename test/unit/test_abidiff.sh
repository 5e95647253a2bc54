#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# abidiff finds no incompatible change between the distribution's seven libraries and ours.
#
# The distribution's libraries have no debugging information, so they only tell names and versions.
# The types come from the distribution's headers: each declared function gets an empty body, and the
# result is compared with our library.  Programs that name all functions are linked with one side's
# headers and libraries and start with those of the other side.
set -u
export LC_ALL=C
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
. "$(dirname "$0")/../support/skip.sh"
ours=$(cd .libs && pwd) || exit 99
unpacked=$PWD/test/cluster/unpacked
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
cc=${CC:-cc}
failed=0

check()			# TEXT COMMAND...
{
	local text=$1
	shift
	if "$@" > "$work/out" 2>&1; then
		echo "ok - $text"
	else
		echo "not ok - $text"
		head -n 40 "$work/out" | sed 's/^/#  /'
		failed=$((failed + 1))
	fi
}

test_needs abidiff
mkdir -p test/cluster
absent="The distribution's packages are not available."
"$top/test/cluster/distribution" "$unpacked" || skip_all "$absent"
headers=$work/headers
theirs=$work/libraries
# Packages that this machine has are not unpacked, and it may have some of them only.
mkdir -p "$headers/corosync" "$theirs"
for root in "" "$unpacked/root"; do
	for file in "$root"/usr/include/corosync/*; do
		[ ! -e "$file" ] || ln -sf "$file" "$headers/corosync/"
	done
	for file in "$root/usr/lib/$(uname -m)-linux-gnu"/lib*.so.*; do
		[ ! -e "$file" ] || ln -sf "$file" "$theirs/"
	done
done
[ -e "$headers/corosync/cpg.h" ] && [ -e "$theirs/libcpg.so.4" ] || skip_all "$absent"

# Writes the prototypes of all functions that a header declares.
prototypes()		# HEADER INCLUDE-DIRECTORY
{
	echo "#include <corosync/$1>" > "$work/header.c"
	# The compiler is a list of words.
	# shellcheck disable=SC2086
	$cc -I"$2" -aux-info "$work/header.X" -c -o "$work/header.o" "$work/header.c" &&
		sed -n "s|^/\* [^ ]*/corosync/$1:[^*]*\*/ extern \(.*\);\$|\1|p" "$work/header.X"
}

# Makes a library out of a header: it has the types of the header, and versions as ours.
library_of_header()	# FILE HEADER INCLUDE-DIRECTORY SONAME
{
	{
		echo "#include <corosync/$2>"
		prototypes "$2" "$3" | sed 's/$/ { __builtin_trap(); }/'
	} > "$work/bodies.c"
	echo "$(nm -D --with-symbol-versions "$ours/$4" | sed -n 's/.* T .*@@//p' | sort -u |
	    head -n 1) { global: *; };" > "$work/map"
	# shellcheck disable=SC2086
	$cc -w -g -I"$3" -shared -fPIC -Wl,-soname,"$4" -Wl,--version-script="$work/map" -o "$1" \
	    "$work/bodies.c"
}

# Programs that exist do not miss functions that are new.
same_interface() { abidiff --no-added-syms "$1" "$ours/$2"; }

# A changed header must be noticed, or the comparison of types means nothing.
mkdir "$work/changed"
cp -rL "$headers/corosync" "$work/changed/"
sed -i 's/uint32_t nodeid;/uint64_t nodeid;/' "$work/changed/corosync/cpg.h"
library_of_header "$work/changed.so" cpg.h "$work/changed" libcpg.so.4 || exit 99
types=yes
if same_interface "$work/changed.so" libcpg.so.4 > /dev/null 2>&1; then
	skip_case "the types" "Our libraries have no debugging information."
	types=
fi

echo "#include <stdio.h>" > "$work/all.c"
echo "const void *const functions[] = {" > "$work/table"
for pair in libcfg.so.7:cfg.h libcmap.so.4:cmap.h libcorosync_common.so.4:corotypes.h \
    libcpg.so.4:cpg.h libquorum.so.5:quorum.h libsam.so.4:sam.h libvotequorum.so.8:votequorum.h; do
	soname=${pair%:*}
	header=${pair#*:}
	check "$soname has the distribution's functions" same_interface "$theirs/$soname" "$soname"
	[ -z "$types" ] || {
		library_of_header "$work/$soname" "$header" "$headers" "$soname" || exit 99
		check "$soname has the distribution's types" \
		    same_interface "$work/$soname" "$soname"
	}
	echo "#include <corosync/$header>" >> "$work/all.c"
	prototypes "$header" "$headers" |
		sed 's/^[^(]*[ *]\([a-z_0-9]*\) (.*/(const void *) \1,/' >> "$work/table"
done
{
	cat "$work/table"
	echo "};"
	echo "int main(void) {"
	echo "	printf(\"%zu functions\\n\", sizeof functions / sizeof functions[0]);"
	echo "	return functions[0] == NULL; }"
} >> "$work/all.c"

starts_elsewhere()	# INCLUDE LINKED-WITH STARTED-WITH
{
	# shellcheck disable=SC2086
	$cc -I"$1" -o "$work/all" "$work/all.c" "$2"/lib{cfg.so.7,cmap.so.4,cpg.so.4,sam.so.4} \
	    "$2"/lib{quorum.so.5,votequorum.so.8,corosync_common.so.4} \
	    -Wl,--unresolved-symbols=ignore-in-shared-libs &&
		LD_BIND_NOW=1 LD_LIBRARY_PATH=$3 "$work/all"
}
check "a program of the distribution starts with our libraries" \
    starts_elsewhere "$headers" "$theirs" "$ours"
check "our program starts with the distribution's libraries" \
    starts_elsewhere "$top/include" "$ours" "$theirs"
[ $failed -eq 0 ]
