#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests the binary interface of libcfg: names of functions, their version and the soname.  Sizes,
# offsets and constants of cfg.h must be those of distributions.  If the distribution's header is
# available, a program is compiled with it and runs with our library.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
libs=${LIBS_DIR:-.libs}
lib=$libs/libcfg.so.7
cc=${CC:-cc}
. "$(dirname "$0")/../support/abi.sh"
[ -e "$lib" ] || { echo "not ok - no $lib"; exit 1; }

# The last line contains functions of the 1.x generation and our own.
for name in dispatch fd_get finalize get_node_addrs initialize kill_node local_get node_status_get \
    reload_config reopen_log_files replyto_shutdown ring_status_get trackstart trackstop \
    try_shutdown \
    service_load service_unload ignore nodes_get links_get; do
	echo "corosync_cfg_$name@@COROSYNC_CFG_0.82"
done > "$work/names"
# Our programs recognise our library by this function.
echo "corosync_client_ipc@@COROSYNC_CFG_0.82" >> "$work/names"
sort -o "$work/names" "$work/names"
nm -D --defined-only --with-symbol-versions "$lib" | awk '$2 != "A" { print $3 }' | sort \
    > "$work/names.seen"
check "the library exports every function with its version, and no others" \
    "$work/names" "$work/names.seen"
{
	readelf -d "$lib" | sed -n 's/.*Library soname: \[\(.*\)\].*/\1/p'
	basename "$(readlink -f "$lib")"
} > "$work/file.seen"
printf 'libcfg.so.7\nlibcfg.so.7.3.0\n' > "$work/file"
check "the soname and the name of the file are correct" "$work/file" "$work/file.seen"

cat > "$work/layout.c" << 'END'
#include <stddef.h>
#include <stdio.h>
#include <corosync/cfg.h>
#define SIZE(type) printf(#type " %zu\n", sizeof(type))
#define OFFSET(type, member) printf(#type "." #member " %zu\n", offsetof(type, member))
#define VALUE(name) printf(#name " %d\n", (int) (name))
typedef struct corosync_cfg_node_status_v1 node;
typedef struct corosync_knet_link_status_v1 link;
int
main(void)
{
	SIZE(corosync_cfg_handle_t); SIZE(corosync_cfg_callbacks_t);
	SIZE(corosync_cfg_shutdown_flags_t); SIZE(corosync_cfg_shutdown_reply_flags_t);
	SIZE(corosync_cfg_node_address_t); OFFSET(corosync_cfg_node_address_t, address);
	SIZE(node); OFFSET(node, nodeid); OFFSET(node, reachable); OFFSET(node, remote);
	OFFSET(node, external); OFFSET(node, onwire_min); OFFSET(node, onwire_max);
	OFFSET(node, onwire_ver); OFFSET(node, link_status);
	SIZE(link); OFFSET(link, connected); OFFSET(link, dynconnected); OFFSET(link, mtu);
	OFFSET(link, src_ipaddr); OFFSET(link, dst_ipaddr);
	VALUE(COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST); VALUE(COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS);
	VALUE(COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE); VALUE(COROSYNC_CFG_SHUTDOWN_FLAG_NO);
	VALUE(COROSYNC_CFG_SHUTDOWN_FLAG_YES); VALUE(CFG_NODE_STATUS_V1);
	VALUE(CFG_MAX_HOST_LEN); VALUE(CFG_MAX_LINKS);
	return 0;
}
END
cat > "$work/layout" << 'END'
corosync_cfg_handle_t 8
corosync_cfg_callbacks_t 8
corosync_cfg_shutdown_flags_t 4
corosync_cfg_shutdown_reply_flags_t 4
corosync_cfg_node_address_t 32
corosync_cfg_node_address_t.address 4
node 4176
node.nodeid 4
node.reachable 8
node.remote 9
node.external 10
node.onwire_min 11
node.onwire_max 12
node.onwire_ver 13
node.link_status 16
link 520
link.connected 1
link.dynconnected 2
link.mtu 4
link.src_ipaddr 8
link.dst_ipaddr 264
COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST 0
COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS 1
COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE 2
COROSYNC_CFG_SHUTDOWN_FLAG_NO 0
COROSYNC_CFG_SHUTDOWN_FLAG_YES 1
CFG_NODE_STATUS_V1 1
CFG_MAX_HOST_LEN 256
CFG_MAX_LINKS 8
END
if [ "$(getconf LONG_BIT)" = 64 ]; then
	$cc -I"$top/include" -o "$work/ours" "$work/layout.c" &&
		"$work/ours" > "$work/layout.seen"
	check "layouts and constants of our header are those of distributions" \
	    "$work/layout" "$work/layout.seen"
fi

# This program was linked with the distribution's library.  It looks up every function when it
# starts.
cat > "$work/program.c" << 'END'
#include <stdio.h>
#include <corosync/cfg.h>
static void
on_shutdown(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags)
{
	corosync_cfg_replyto_shutdown(handle, COROSYNC_CFG_SHUTDOWN_FLAG_YES);
	(void) flags;
}
int
main(void)
{
	corosync_cfg_callbacks_t callbacks = { on_shutdown };
	corosync_cfg_handle_t h = 0;
	volatile int never = 0;
	if (never) {
		corosync_cfg_finalize(h); corosync_cfg_fd_get(h, 0);
		corosync_cfg_dispatch(h, CS_DISPATCH_ALL); corosync_cfg_ring_status_get(h, 0, 0, 0);
		corosync_cfg_node_status_get(h, 1, CFG_NODE_STATUS_V1, 0);
		corosync_cfg_kill_node(h, 1, ""); corosync_cfg_trackstart(h, 0);
		corosync_cfg_trackstop(h);
		corosync_cfg_try_shutdown(h, COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST);
		corosync_cfg_get_node_addrs(h, 1, 0, 0, 0); corosync_cfg_local_get(h, 0);
		corosync_cfg_reload_config(h); corosync_cfg_reopen_log_files(h);
	}
	printf("%d\n", corosync_cfg_initialize(&h, &callbacks));
	return 0;
}
END
if distribution_has cfg.h; then
	$cc -I"$include" -o "$work/theirs" "$work/layout.c" || exit 1
	$cc -I"$include" -o "$work/program" "$work/program.c" $link -lcfg || exit 1
	"$work/theirs" > "$work/layout.theirs"
	check "the distribution's header has the same layouts and constants" \
	    "$work/layout.theirs" "$work/layout.seen"
	echo 2 > "$work/program.want"	# no daemon has this instance name
	COROSYNC_INSTANCE=none-$$ LD_BIND_NOW=1 LD_LIBRARY_PATH=$libs "$work/program" \
	    > "$work/program.seen" 2>&1
	check "the distribution's program runs with our library" "$work/program.want" \
	    "$work/program.seen"
fi
[ $failed -eq 0 ]
