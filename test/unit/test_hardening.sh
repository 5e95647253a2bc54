#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The daemon, an engine, a library and a tool are hardened.  Run it in the build tree.
. "$(dirname "$0")/../support/check.sh"
test_needs readelf
export LC_ALL=C

shows() { readelf --wide "$2" "$1" | grep -q -E -e "$3"; }		# FILE OPTION PATTERN
is_fortified() { grep -q '^HARDEN_CFLAGS = .*-D_FORTIFY_SOURCE=3' Makefile; }
real() { if [ -e ".libs/$1" ]; then echo ".libs/$1"; else echo "$1"; fi; }	# NAME

for name in corosync corosync-cmapctl cpg.so libcmap.so; do
	file=$(real $name)
	built "$file"
	ok "$name is position-independent" shows "$file" --file-header 'Type: +DYN'
	ok "$name has read-only relocations" shows "$file" --segments GNU_RELRO
	ok "$name is bound when it is loaded" shows "$file" --dynamic BIND_NOW
	ok "$name has no executable stack" shows "$file" --segments 'GNU_STACK.* RW '
	ok "$name has the stack protector" shows "$file" --dyn-syms __stack_chk_fail
done
if is_fortified; then
	ok "corosync calls the checked functions" shows "$(real corosync)" --dyn-syms \
	    '__v?snprintf_chk'
else
	skip "corosync calls the checked functions" "_FORTIFY_SOURCE=3 does not suit CFLAGS."
fi
checks_end
