#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Source with the names of the 1.x generation compiles without a warning, and runs with a daemon of
# one node.  Run it in the build tree.
. "$(dirname "$0")/../../support/daemon.sh"

# The program comes from the standard input.
runs()			# LIBRARY...
{
	cat > "$dir/old.c"
	# The compiler and its options may be several words.
	# shellcheck disable=SC2086
	${CC:-cc} ${CFLAGS-} ${LDFLAGS-} -Wall -Werror -I"$top/include" -o "$dir/old" "$dir/old.c" \
	    -L.libs -Wl,-rpath-link,.libs "$@" > "$dir/out" 2> "$dir/err" &&
		LD_LIBRARY_PATH=$PWD/.libs timeout 60 "$dir/old" > "$dir/out" 2> "$dir/err"
}
printed() { diff - "$dir/out"; }

{
	echo "#include <corosync/corotypes.h>"
	echo "#define SAME(a, b) _Static_assert((int) (a) == (int) (b), #a);"
	for prefix in CPG CONFDB QUORUM; do
		for end in OK DISPATCH_ONE DISPATCH_ALL DISPATCH_BLOCKING ERR_ACCESS ERR_EXIST \
		    ERR_BAD_HANDLE ERR_INVALID_PARAM ERR_LIBRARY ERR_NOT_EXIST ERR_NO_MEMORY \
		    ERR_NOT_SUPPORTED ERR_SECURITY ERR_TIMEOUT ERR_TRY_AGAIN; do
			echo "SAME(${prefix}_$end, CS_$end)"
		done
	done
	echo "SAME(CPG_ERR_BUSY, 10) SAME(CPG_ERR_TOO_MANY_GROUPS, 30)"
	echo "extern cs_error_t e; extern cpg_error_t e; extern confdb_error_t e;"
	echo "extern quorum_error_t e; int main(void) { return 0; }"
} > "$dir/names"
check "constants and types of errors" runs < "$dir/names"
check "confdb.h and hdb.h agree" runs << 'END'
#include <corosync/hdb.h>
#include <corosync/confdb.h>
int main(void) { return 0; }
END

daemon_start 'quorum { provider: none }'
check "confdb" runs -lconfdb << 'END'
#include <stdio.h>
#include <corosync/confdb.h>
#define MUST(call) if ((call) != CONFDB_OK) return __LINE__
static void
created(confdb_handle_t h, hdb_handle_t parent, hdb_handle_t object, const void *name, size_t len)
{
	printf("created %.*s in " HDB_X_FORMAT " " HDB_D_FORMAT "\n", (int) len,
	    (const char *) name, parent, parent);
}
static void deleted(confdb_handle_t h, hdb_handle_t parent, const void *name, size_t len) {}
static void reloaded(confdb_handle_t h, confdb_reload_type_t type) {}
int
main(void)
{
	confdb_object_create_notify_fn_t on_create = created;
	confdb_object_delete_notify_fn_t on_delete = deleted;
	confdb_callbacks_t callbacks = { on_create, on_delete, NULL, reloaded };
	unsigned int number = 7, result, value[64];
	confdb_value_types_t type;
	confdb_handle_t h;
	hdb_handle_t o;
	char name[256];
	size_t len;

	MUST(confdb_initialize(&h, &callbacks));
	MUST(confdb_track_changes(h, OBJECT_PARENT_HANDLE, CONFDB_TRACK_DEPTH_ONE));
	MUST(confdb_object_create(h, OBJECT_PARENT_HANDLE, "old", 3, &o));
	MUST(confdb_dispatch(h, CONFDB_DISPATCH_ONE));
	MUST(confdb_key_create(h, o, "n", 1, &number, sizeof number));
	MUST(confdb_key_create(h, o, "b", 1, "abc", 3));
	MUST(confdb_key_increment(h, o, "n", 1, &result));
	printf("%u\n", result);
	MUST(confdb_key_get_typed(h, o, "n", value, &len, &type));
	printf("%u, %zu bytes, untyped: %d\n", value[0], len, type == CONFDB_VALUETYPE_ANY);
	MUST(confdb_key_decrement(h, o, "n", 1, &result));
	printf("%u\n", result);
	printf("three bytes: %d\n", confdb_key_increment(h, o, "b", 1, &result));
	MUST(confdb_key_iter_start(h, o));
	while (confdb_key_iter_typed(h, o, name, value, &len, &type) == CONFDB_OK)
		printf("key %s\n", name);
	return confdb_finalize(h) != CONFDB_OK;
}
END
check "confdb: output" printed << 'END'
created old in ffffffff00000000 18446744069414584320
8
8, 4 bytes, untyped: 1
7
three bytes: 11
key b
key n
END
check "cmap still increments only integers" runs -lcmap << 'END'
#include <corosync/cmap.h>
int
main(void)
{
	cmap_handle_t h;

	return cmap_initialize(&h) != CS_OK || cmap_inc(h, "old.n") != CS_ERR_INVALID_PARAM;
}
END

check "cpg and sam" runs -lcpg -lsam << 'END'
#include <stdio.h>
#include <corosync/cpg.h>
#include <corosync/sam.h>
static void
deliver(cpg_handle_t h, const struct cpg_name *group, uint32_t node, uint32_t pid, void *message,
    size_t len)
{
	printf("%.*s\n", (int) len, (char *) message);
	cpg_finalize(h);
}
int
main(void)
{
	cpg_callbacks_t callbacks = { .cpg_deliver_fn = deliver };
	struct cpg_name group = { 3, "old" };
	struct iovec iov = { "hello", 5 };
	unsigned int instance;
	cpg_error_t error;
	cpg_handle_t h;

	if (sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) != CS_OK || sam_register(&instance) != CS_OK
	    || cpg_initialize(&h, &callbacks) != CPG_OK || cpg_join(h, &group) != CPG_OK)
		return 1;
	while ((error = cpg_mcast_joined(h, CPG_TYPE_AGREED, &iov, 1)) == CPG_ERR_TRY_AGAIN)
		;
	return error != CPG_OK || cpg_dispatch(h, CPG_DISPATCH_BLOCKING) != CPG_OK;
}
END
check "cpg and sam: output" printed << 'END'
hello
END
checks_end
