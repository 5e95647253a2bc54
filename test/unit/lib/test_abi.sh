#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests the binary interface of the libraries against the files in abi/, and against the
# distribution's headers and libraries.  Run it in the build tree.  abi/NAME.abi has these lines:
#
#	file FILE	the name of the library's file, which begins with the soname
#	version NODE	the version of the symbols that name no other one
#	exports NAMES	all symbols.  By corosync_client_ipc our programs recognise our library, and
#			through corosync_client_heirs other libraries keep their handles in libsam.
#	connects CALL	a call that must report that there is no daemon
#	holds TEST	a constant of the header, or a size or an offset on machines with 64 bits
#	adds TEST	the same for one that the distribution's header lacks
set -u -o pipefail
export LC_ALL=C COROSYNC_INSTANCE=none-$$
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
. "$top/test/support/check.sh"
test_needs gcc nm readelf
ours=$(cd .libs && pwd) || exit 99
unpacked=$PWD/test/cluster/unpacked
abi=$top/test/unit/lib/abi
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
# Only GCC has the option -aux-info.  Any version of it can compile a user's program.
cc=(gcc)
ulimit -c 0
sonames=(lib{cfg.so.7,cmap.so.4,corosync_common.so.4,cpg.so.4,quorum.so.5,sam.so.4,votequorum.so.8})

field() { sed -n "s/^$2 //p" "$abi/$1.abi"; }		# NAME KEY

exports_match()		# NAME FILE
{
	diff <(field "$1" exports | tr ' ' '\n' | sed "/@/!s/\$/@@$(field "$1" version)/" | sort) \
	    <(nm -D --defined-only --with-symbol-versions "$2" | awk '$2 != "A" { print $3 }' |
	    sort)
}

header_holds()		# NAME INCLUDE-DIRECTORY [FIELD]
{
	{
		printf '#include <%s.h>\n' stddef sys/uio "corosync/$1"
		field "$1" "${3-holds}" |
			sed '/(/s/^/sizeof(long) != 8 || /; s/.*/_Static_assert(&, "&");/'
	} > "$work/holds.c"
	"${cc[@]}" -I"$2" -fsyntax-only "$work/holds.c"
}

program_build()		# INCLUDE-DIRECTORY LIBRARY-DIRECTORY ARGUMENT...
{
	rm -f "$work/program"
	"${cc[@]}" -I"$1" -o "$work/program" "${@:3}" "${sonames[@]/#/$2/}" \
	    -Wl,--unresolved-symbols=ignore-in-shared-libs
}

# The program looks up every function when it starts.
program_run() { LD_BIND_NOW=1 LD_LIBRARY_PATH=$1 "$work/program" "${@:2}"; }

sam_works()		# INCLUDE-DIRECTORY LIBRARY-DIRECTORY
{
	program_build "$@" "$abi/sam.c" &&
		diff <(echo "start, instance 2: state") <(program_run "$ours" 2>&1)
}

# --- our libraries ---

for name in cfg cmap confdb cpg quorum sam votequorum; do
	file=$(field $name file)
	soname=${file%.*.*}
	ok "$soname exports every function with its version, and no others" \
	    exports_match $name "$ours/$soname"
	ok "$soname is its soname" grep -q -F "soname: [$soname]" <(readelf -d "$ours/$soname")
	ok "its file is $file" test "$(basename "$(readlink -e "$ours/$soname")")" = "$file"
	[ $name = confdb ] ||
		ok "our $name.h has the layouts and constants" header_holds $name "$top/include"
		check "and those that it adds" header_holds $name "$top/include" adds
done
ok "a program with our sam.h is restarted" sam_works "$top/include" "$ours"
ok "the daemon links libqb, but not the TLS library of NSS" \
    test "$(readelf -d corosync | grep -o -E 'libqb|libssl3')" = libqb
ok "no library has an RPATH, which would override LD_LIBRARY_PATH" \
    test "$(readelf -d "$ours"/lib*.so | grep -c -F '(RPATH)')" = 0

# --- programs of the distribution ---

mkdir -p test/cluster
"$top/test/cluster/distribution" "$unpacked"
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
# An installed header may be our own.
if [ ! -e "$headers/corosync/cpg.h" ] || [ ! -e "$theirs/libcpg.so.4" ] ||
    grep -q SPDX "$headers/corosync/cpg.h"; then
	skip "the comparison with the distribution" "The distribution's packages are not available."
	checks_end
fi

header_of() { sed 's/corosync_common/corotypes/; s/^lib//; s/[.].*/.h/' <<< "$1"; }	# SONAME

# Writes the prototypes of all functions that a header declares.
prototypes()		# HEADER INCLUDE-DIRECTORY
{
	echo "#include <corosync/$1>" > "$work/header.c"
	"${cc[@]}" -I"$2" -aux-info "$work/header.X" -c -o "$work/header.o" "$work/header.c" &&
		sed -n "s|^/\* [^ ]*/corosync/$1:[^*]*\*/ extern \(.*\);\$|\1|p" "$work/header.X"
}

# This program names all functions of the distribution.  With an argument it tries to connect.
{
	printf '#include <%s.h>\n' assert stdio
	for soname in "${sonames[@]}"; do
		header=$(header_of "$soname")
		echo "#include <corosync/$header>"
		echo "const void *const all_of_${header%.h}[] = {"
		prototypes "$header" "$headers" |
			sed 's/^[^(]*[ *]\([a-z_0-9]*\) (.*/(const void *) \1,/' | grep . || exit 99
		echo "};"
	done
	echo "int main(int argc, char **argv) { uint64_t handle;"
	sed -n 's/^connects \(.*\)/assert(argc == 1 || \1 == CS_ERR_LIBRARY);/p' "$abi"/*.abi
	echo "return 0; }"
} > "$work/all.c"

for name in cfg cmap cpg quorum sam votequorum; do
	ok "the distribution's $name.h has the same layouts and constants" \
	    header_holds $name "$headers"
done
program_build "$top/include" "$ours" "$work/all.c"
ok "our program starts with the distribution's libraries" program_run "$theirs"
program_build "$headers" "$theirs" "$work/all.c"
ok "a program of the distribution runs with our libraries, and prints nothing" \
    test "$(program_run "$ours" connect 2>&1; echo $?)" = 0
LD_LIBRARY_PATH=$ours ldd "$work/program" > "$work/loaded"
for soname in "${sonames[@]}"; do
	ok "the loader has chosen our $soname" grep -q -F "$soname => $ours/" "$work/loaded"
done
ok "a program with the distribution's sam.h is restarted" sam_works "$headers" "$theirs"

# test_libcmap.c calls every function.
read -r -a others < <(pkg-config --libs libqb check)
read -r -a cc < <("$top/test/support/compiler")
program_build "$headers" "$theirs" -I"$top" "$top/test/daemon/lib/cmap/test_libcmap.c" \
    "$ours/libcmapdaemon.a" "${others[@]}" -lpthread
ok "test_libcmap, built for the distribution, passes with our library" program_run "$ours"
cc=(gcc)

# --- abidiff ---

# The distribution's libraries have no debugging information, so they only tell names and versions.
# The types come from the distribution's headers, whose functions get empty bodies.
case_needs abidiff "the functions and types of the distribution" || checks_end

# Makes a library out of a header: it has the types of the header, and versions as ours.
library_of_header()	# FILE HEADER INCLUDE-DIRECTORY SONAME
{
	{
		echo "#include <corosync/$2>"
		prototypes "$2" "$3" | sed 's/$/ { __builtin_trap(); }/'
	} > "$work/bodies.c"
	echo "$(nm -D --with-symbol-versions "$ours/$4" | sed -n 's/.* T .*@@//p' | sort -u |
	    head -n 1) { global: *; };" > "$work/map"
	"${cc[@]}" -w -g -I"$3" -shared -fPIC -Wl,-soname,"$4" -Wl,--version-script="$work/map" \
	    -o "$1" "$work/bodies.c"
}

# Programs that exist do not miss functions that are new.
same_interface() { abidiff --no-added-syms "$1" "$ours/$2"; }

for soname in "${sonames[@]}"; do
	ok "$soname has the distribution's functions" same_interface "$theirs/$soname" "$soname"
done

# A changed header must be noticed, or the comparison of types means nothing.
mkdir "$work/changed"
cp -rL "$headers/corosync" "$work/changed/"
sed -i 's/uint32_t nodeid;/uint64_t nodeid;/' "$work/changed/corosync/cpg.h"
library_of_header "$work/changed.so" cpg.h "$work/changed" libcpg.so.4 || exit 99
if same_interface "$work/changed.so" libcpg.so.4 > /dev/null 2>&1; then
	skip "the types" "Our libraries have no debugging information."
	checks_end
fi
for soname in "${sonames[@]}"; do
	library_of_header "$work/$soname" "$(header_of "$soname")" "$headers" "$soname" || exit 99
	ok "$soname has the distribution's types" same_interface "$work/$soname" "$soname"
done
checks_end
