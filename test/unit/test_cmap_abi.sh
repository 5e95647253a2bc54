#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests the binary interface of libcmap and libconfdb: names of functions, their versions and the
# sonames.  Sizes, offsets and constants of cmap.h must be those of distributions.  If the
# distribution's header is available, a program is compiled with it and runs with our library.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
libs=${LIBS_DIR:-.libs}
cc=${CC:-cc}
. "$(dirname "$0")/../support/abi.sh"

# library LIB VERSION < NAMES: the library must export exactly these functions.
library()
{
	[ -e "$libs/$1.so.4" ] || { echo "not ok - no $libs/$1.so.4"; exit 1; }
	tr -s ' \t' '\n' | sed -n "s/..*/&@@$2/p" | sort > "$work/names"
	nm -D --defined-only --with-symbol-versions "$libs/$1.so.4" | awk '$2 != "A" { print $3 }' |
		sort > "$work/names.seen"
	check "$1 exports every function with its version, and no others" "$work/names" \
	    "$work/names.seen"
	echo "$1.so.4" > "$work/soname"
	readelf -d "$libs/$1.so.4" | sed -n 's/.*Library soname: \[\(.*\)\].*/\1/p' \
	    > "$work/soname.seen"
	check "the soname of $1 is correct" "$work/soname" "$work/soname.seen"
	echo "$1.so.4.1.0" > "$work/file"
	basename "$(readlink -f "$libs/$1.so.4")" > "$work/file.seen"
	check "the name of the file of $1 is correct" "$work/file" "$work/file.seen"
}

# Our programs recognise our library by corosync_client_ipc.
library libcmap COROSYNC_CMAP_1.0 << 'END'
corosync_client_ipc
cmap_context_get cmap_context_set cmap_dec cmap_delete cmap_dispatch cmap_fd_get cmap_finalize
cmap_get cmap_get_double cmap_get_float cmap_get_int16 cmap_get_int32 cmap_get_int64 cmap_get_int8
cmap_get_string cmap_get_uint16 cmap_get_uint32 cmap_get_uint64 cmap_get_uint8 cmap_inc
cmap_initialize cmap_initialize_map cmap_iter_finalize cmap_iter_init cmap_iter_next cmap_set
cmap_set_double cmap_set_float cmap_set_int16 cmap_set_int32 cmap_set_int64 cmap_set_int8
cmap_set_string cmap_set_uint16 cmap_set_uint32 cmap_set_uint64 cmap_set_uint8 cmap_track_add
cmap_track_delete
END
library libconfdb COROSYNC_CONFDB_1.0 << 'END'
confdb_context_get confdb_context_set confdb_dispatch confdb_fd_get confdb_finalize
confdb_initialize confdb_key_create confdb_key_create_typed confdb_key_decrement confdb_key_delete
confdb_key_get confdb_key_get_typed confdb_key_get_typed2 confdb_key_increment confdb_key_iter
confdb_key_iter_start confdb_key_iter_typed confdb_key_iter_typed2 confdb_key_replace
confdb_object_create confdb_object_destroy confdb_object_find confdb_object_find_destroy
confdb_object_find_start confdb_object_iter confdb_object_iter_destroy confdb_object_iter_start
confdb_object_name_get confdb_object_parent_get confdb_reload confdb_stop_track_changes
confdb_track_changes confdb_write
END

cat > "$work/layout.c" << 'END'
#include <stddef.h>
#include <stdio.h>
#include <corosync/cmap.h>
#define SIZE(type) printf(#type " %zu\n", sizeof(type))
#define OFFSET(type, member) printf(#type "." #member " %zu\n", offsetof(type, member))
#define VALUE(name) printf(#name " %d\n", (int) (name))
int
main(void)
{
	SIZE(cmap_handle_t); SIZE(cmap_iter_handle_t); SIZE(cmap_track_handle_t);
	SIZE(cmap_value_types_t); SIZE(cmap_map_t); SIZE(struct cmap_notify_value);
	OFFSET(struct cmap_notify_value, len); OFFSET(struct cmap_notify_value, data);
	VALUE(CMAP_KEYNAME_MINLEN); VALUE(CMAP_KEYNAME_MAXLEN);
	VALUE(CMAP_TRACK_DELETE); VALUE(CMAP_TRACK_MODIFY); VALUE(CMAP_TRACK_ADD);
	VALUE(CMAP_TRACK_PREFIX);
	VALUE(CMAP_MAP_DEFAULT); VALUE(CMAP_MAP_ICMAP); VALUE(CMAP_MAP_STATS);
	VALUE(CMAP_VALUETYPE_INT8); VALUE(CMAP_VALUETYPE_UINT8); VALUE(CMAP_VALUETYPE_INT16);
	VALUE(CMAP_VALUETYPE_UINT16); VALUE(CMAP_VALUETYPE_INT32); VALUE(CMAP_VALUETYPE_UINT32);
	VALUE(CMAP_VALUETYPE_INT64); VALUE(CMAP_VALUETYPE_UINT64); VALUE(CMAP_VALUETYPE_FLOAT);
	VALUE(CMAP_VALUETYPE_DOUBLE); VALUE(CMAP_VALUETYPE_STRING); VALUE(CMAP_VALUETYPE_BINARY);
	return 0;
}
END
cat > "$work/layout" << 'END'
cmap_handle_t 8
cmap_iter_handle_t 8
cmap_track_handle_t 8
cmap_value_types_t 4
cmap_map_t 4
struct cmap_notify_value 24
struct cmap_notify_value.len 8
struct cmap_notify_value.data 16
CMAP_KEYNAME_MINLEN 3
CMAP_KEYNAME_MAXLEN 255
CMAP_TRACK_DELETE 1
CMAP_TRACK_MODIFY 2
CMAP_TRACK_ADD 4
CMAP_TRACK_PREFIX 8
CMAP_MAP_DEFAULT 0
CMAP_MAP_ICMAP 0
CMAP_MAP_STATS 1
CMAP_VALUETYPE_INT8 1
CMAP_VALUETYPE_UINT8 2
CMAP_VALUETYPE_INT16 3
CMAP_VALUETYPE_UINT16 4
CMAP_VALUETYPE_INT32 5
CMAP_VALUETYPE_UINT32 6
CMAP_VALUETYPE_INT64 7
CMAP_VALUETYPE_UINT64 8
CMAP_VALUETYPE_FLOAT 9
CMAP_VALUETYPE_DOUBLE 10
CMAP_VALUETYPE_STRING 11
CMAP_VALUETYPE_BINARY 12
END
if [ "$(getconf LONG_BIT)" = 64 ]; then
	$cc -I"$top/include" -o "$work/ours" "$work/layout.c" &&
		"$work/ours" > "$work/layout.seen"
	check "layouts and constants of cmap.h are those of distributions" \
	    "$work/layout" "$work/layout.seen"
fi

# This program was linked with the distribution's library.  It looks up every function when it
# starts.
cat > "$work/program.c" << 'END'
#include <stdio.h>
#include <corosync/cmap.h>
static void
on_change(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
    struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *data)
{
	(void) handle; (void) track; (void) event; (void) key; (void) new_value; (void) old_value;
	(void) data;
}
#define NUMBER(name) cmap_get_##name(h, "", 0); cmap_set_##name(h, "", 0)
int
main(void)
{
	cmap_handle_t h = 0;
	volatile int never = 0;
	if (never) {
		cmap_initialize_map(&h, CMAP_MAP_STATS); cmap_finalize(h); cmap_fd_get(h, 0);
		cmap_dispatch(h, CS_DISPATCH_ALL); cmap_context_get(h, 0); cmap_context_set(h, 0);
		cmap_set(h, "", "", 0, CMAP_VALUETYPE_STRING); cmap_get(h, "", 0, 0, 0);
		cmap_delete(h, ""); cmap_inc(h, ""); cmap_dec(h, ""); cmap_iter_init(h, "", 0);
		cmap_iter_next(h, 0, 0, 0, 0); cmap_iter_finalize(h, 0); cmap_track_delete(h, 0);
		cmap_track_add(h, "", CMAP_TRACK_ADD, on_change, 0, 0);
		NUMBER(int8); NUMBER(uint8); NUMBER(int16); NUMBER(uint16); NUMBER(int32);
		NUMBER(uint32); NUMBER(int64); NUMBER(uint64); NUMBER(float); NUMBER(double);
		NUMBER(string);
	}
	printf("%d\n", cmap_initialize(&h));
	return 0;
}
END
if distribution_has cmap.h; then
	$cc -I"$include" -o "$work/theirs" "$work/layout.c" || exit 1
	$cc -I"$include" -o "$work/program" "$work/program.c" $link -lcmap || exit 1
	"$work/theirs" > "$work/layout.theirs"
	check "the distribution's header has the same layouts and constants" \
	    "$work/layout.theirs" "$work/layout.seen"
	echo 2 > "$work/program.want"	# no daemon has this instance name
	COROSYNC_INSTANCE=none-$$ LD_BIND_NOW=1 LD_LIBRARY_PATH=$libs "$work/program" \
	    > "$work/program.seen" 2>&1
	check "the distribution's program runs with our library" "$work/program.want" \
	    "$work/program.seen"
	# test_libcmap.c calls every function.  Here it is built as a program of the distribution.
	if [ -e "$libs/libcmapdaemon.a" ]; then
		$cc -I"$include" -I"$top" -o "$work/all" "$top/test/daemon/test_libcmap.c" \
		    "$libs/libcmapdaemon.a" $link -lcmap -lcorosync_common \
		    $(pkg-config --libs libqb check) -lpthread || exit 1
		echo "100%" > "$work/all.want"
		LD_LIBRARY_PATH=$libs "$work/all" > "$work/all.log"
		sed -n 's/^\(1*[0-9]*%\): Checks.*/\1/p' "$work/all.log" > "$work/all.seen"
		check "test_libcmap, built for the distribution's library, passes with ours" \
		    "$work/all.want" "$work/all.seen"
	else
		skip_case "test_libcmap with their header" "The build has no check library."
	fi
fi
[ $failed -eq 0 ]
