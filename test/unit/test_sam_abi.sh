#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# libsam's binary interface: names, version node and soname; constants of our header.  Where the
# distribution's header is available, a program compiled against it runs on our library.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
lib=${LIBSAM:-.libs/libsam.so.4}
libs=$(dirname "$lib")
cc=${CC:-cc}
. "$(dirname "$0")/../support/abi.sh"
[ -e "$lib" ] || { echo "not ok - no $lib"; exit 1; }

for name in data_getsize data_restore data_store finalize hc_callback_register hc_send initialize \
    mark_failed register start stop warn_signal_set; do
	echo "sam_$name@@COROSYNC_SAM_1.0"
done > "$work/names"
# By this our programs know our library.
echo "corosync_client_ipc@@COROSYNC_SAM_1.0" >> "$work/names"
# Through this our other libraries keep their handles in the instances.
echo "corosync_client_heirs@@COROSYNC_SAM_1.0" >> "$work/names"
sort -o "$work/names" "$work/names"
nm -D --defined-only --with-symbol-versions "$lib" | awk '$2 != "A" { print $3 }' | sort \
    > "$work/names.seen"
check "every function at the version node, and nothing else" "$work/names" "$work/names.seen"

readelf -d "$lib" | sed -n 's/.*Library soname: \[\(.*\)\].*/\1/p' > "$work/soname.seen"
echo libsam.so.4 > "$work/soname"
check "soname" "$work/soname" "$work/soname.seen"
basename "$(readlink -f "$lib")" > "$work/file.seen"
echo libsam.so.4.4.0 > "$work/file"
check "name of the file" "$work/file" "$work/file.seen"

# Prints the constants, then uses each function in two instances.
cat > "$work/program.c" << 'END'
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <corosync/sam.h>
#define VALUE(name) printf(#name " %d\n", (int) (name))
#define RESULT(call) printf("%s: %d\n", #call, (int) (call))
static int
well(void)
{
	return 0;
}
int
main(void)
{
	unsigned int instance;
	size_t size;
	char text[8] = "";
	VALUE(sizeof(sam_recovery_policy_t));
	VALUE(SAM_RECOVERY_POLICY_QUIT); VALUE(SAM_RECOVERY_POLICY_RESTART);
	VALUE(SAM_RECOVERY_POLICY_QUORUM); VALUE(SAM_RECOVERY_POLICY_QUORUM_QUIT);
	VALUE(SAM_RECOVERY_POLICY_QUORUM_RESTART); VALUE(SAM_RECOVERY_POLICY_CMAP);
	VALUE(SAM_RECOVERY_POLICY_CONFDB);
	RESULT(sam_initialize(10000, SAM_RECOVERY_POLICY_RESTART));
	RESULT(sam_register(&instance));
	RESULT(sam_warn_signal_set(10));
	RESULT(sam_hc_callback_register(well));
	RESULT(sam_start());
	RESULT(sam_data_getsize(&size));
	if (size == 0) {
		RESULT(sam_data_store("state", 6));
		fflush(stdout);
		abort();
	}
	RESULT(sam_data_restore(text, sizeof text));
	printf("instance %u: %s\n", instance, text);
	RESULT(sam_stop());
	RESULT(sam_hc_callback_register(NULL));
	RESULT(sam_start());
	RESULT(sam_hc_send());
	RESULT(sam_mark_failed());
	RESULT(sam_finalize());
	return 0;
}
END
{
	cat << 'END'
sizeof(sam_recovery_policy_t) 4
SAM_RECOVERY_POLICY_QUIT 1
SAM_RECOVERY_POLICY_RESTART 2
SAM_RECOVERY_POLICY_QUORUM 8
SAM_RECOVERY_POLICY_QUORUM_QUIT 9
SAM_RECOVERY_POLICY_QUORUM_RESTART 10
SAM_RECOVERY_POLICY_CMAP 16
SAM_RECOVERY_POLICY_CONFDB 16
sam_initialize(10000, SAM_RECOVERY_POLICY_RESTART): 1
END
	for try in 1 2; do
		cat << 'END'
sam_register(&instance): 1
sam_warn_signal_set(10): 1
sam_hc_callback_register(well): 1
sam_start(): 1
sam_data_getsize(&size): 1
END
		[ $try = 2 ] || echo 'sam_data_store("state", 6): 1'
	done
	cat << 'END'
sam_data_restore(text, sizeof text): 1
instance 2: state
sam_stop(): 1
sam_hc_callback_register(NULL): 1
sam_start(): 1
sam_hc_send(): 1
sam_mark_failed(): 7
sam_finalize(): 1
END
} > "$work/want"
ulimit -c 0
export COROSYNC_INSTANCE=none-$$

if $cc -I"$top/include" -o "$work/ours" "$work/program.c" -L"$libs" -lsam \
    -Wl,-rpath-link,"$libs"; then
	LD_LIBRARY_PATH=$libs "$work/ours" > "$work/seen" 2>&1
fi
check "a program with our header" "$work/want" "$work/seen"

if distribution_has sam.h; then
	$cc -I"$include" -o "$work/theirs" "$work/program.c" $link -lsam || exit 1
	LD_BIND_NOW=1 LD_LIBRARY_PATH=$libs "$work/theirs" > "$work/theirs.seen" 2>&1
	check "the distribution's program runs on our library" "$work/want" "$work/theirs.seen"
	LD_LIBRARY_PATH=$libs ldd "$work/theirs" | grep -c "libsam.so.4 => $libs/" \
	    > "$work/ldd.seen"
	echo 1 > "$work/ldd"
	check "and it is our library" "$work/ldd" "$work/ldd.seen"
fi
[ $failed -eq 0 ]
