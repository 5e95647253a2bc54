#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The binary interface of libquorum and libvotequorum: names, version nodes and sonames; sizes,
# offsets and constants of the headers against those of distributions, and, where the distribution's
# headers are available, a program compiled against them, and run on our libraries.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
libs=${LIBS_DIR:-.libs}
cc=${CC:-cc}
. "$(dirname "$0")/../support/abi.sh"

# library LIB SONAME-NUMBER REST-OF-THE-FILE-NAME NODE < NAMES; a name may have another node.
library()
{
	file=$libs/$1.so.$2
	[ -e "$file" ] || { echo "not ok - no $file"; exit 1; }
	tr -s ' \t' '\n' | sed "/^\$/d; /@/!s/\$/@@$4/" | sort > "$work/names"
	nm -D --defined-only --with-symbol-versions "$file" | awk '$2 != "A" { print $3 }' |
		sort > "$work/names.seen"
	check "$1: every function at the version node, and nothing else" "$work/names" \
	    "$work/names.seen"
	echo "$1.so.$2 $1.so.$2.$3" > "$work/soname"
	echo "$(readelf -d "$file" | sed -n 's/.*Library soname: \[\(.*\)\].*/\1/p')" \
	    "$(basename "$(readlink -f "$file")")" > "$work/soname.seen"
	check "$1: soname and name of the file" "$work/soname" "$work/soname.seen"
}

# By corosync_client_ipc our programs know our library.
library libquorum 5 1.0 COROSYNC_QUORUM_1.0 << 'END'
corosync_client_ipc
quorum_context_get quorum_context_set quorum_dispatch quorum_fd_get quorum_finalize
quorum_getquorate quorum_initialize quorum_model_initialize quorum_trackstart quorum_trackstop
END
library libvotequorum 8 0.0 COROSYNC_VOTEQUORUM_1.0 << 'END'
corosync_client_ipc
votequorum_context_get votequorum_context_set votequorum_dispatch votequorum_fd_get
votequorum_finalize votequorum_getinfo votequorum_initialize votequorum_qdevice_master_wins
votequorum_qdevice_poll votequorum_qdevice_register votequorum_qdevice_unregister
votequorum_qdevice_update votequorum_setexpected votequorum_setvotes votequorum_trackstart
votequorum_trackstop
votequorum_get_qdevice_extra_info@@COROSYNC_VOTEQUORUM_1.1
votequorum_model_initialize@@COROSYNC_VOTEQUORUM_1.1
votequorum_set_qdevice_extra_info@@COROSYNC_VOTEQUORUM_1.1
END

cat > "$work/layout.c" << 'END'
#include <stddef.h>
#include <stdio.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
#define SIZE(type) printf(#type " %zu\n", sizeof(type))
#define OFFSET(type, member) printf(#type "." #member " %zu\n", offsetof(type, member))
#define VALUE(name) printf(#name " %d\n", (int) (name))
int
main(void)
{
	SIZE(quorum_handle_t); SIZE(quorum_model_t); SIZE(struct quorum_ring_id);
	OFFSET(struct quorum_ring_id, seq);
	SIZE(quorum_callbacks_t); SIZE(quorum_model_v0_data_t); SIZE(quorum_model_v1_data_t);
	OFFSET(quorum_model_v1_data_t, quorum_notify_fn);
	OFFSET(quorum_model_v1_data_t, nodelist_notify_fn);
	VALUE(QUORUM_FREE); VALUE(QUORUM_SET); VALUE(QUORUM_MODEL_V0); VALUE(QUORUM_MODEL_V1);
	SIZE(votequorum_handle_t); SIZE(votequorum_node_t); OFFSET(votequorum_node_t, state);
	SIZE(votequorum_ring_id_t); OFFSET(votequorum_ring_id_t, seq);
	SIZE(struct votequorum_info); OFFSET(struct votequorum_info, node_state);
	OFFSET(struct votequorum_info, node_votes);
	OFFSET(struct votequorum_info, node_expected_votes);
	OFFSET(struct votequorum_info, highest_expected);
	OFFSET(struct votequorum_info, total_votes); OFFSET(struct votequorum_info, quorum);
	OFFSET(struct votequorum_info, flags); OFFSET(struct votequorum_info, qdevice_votes);
	OFFSET(struct votequorum_info, qdevice_name);
	SIZE(votequorum_callbacks_t);
	OFFSET(votequorum_callbacks_t, votequorum_expectedvotes_notify_fn);
	OFFSET(votequorum_callbacks_t, votequorum_nodelist_notify_fn);
	VALUE(VOTEQUORUM_INFO_TWONODE); VALUE(VOTEQUORUM_INFO_QUORATE);
	VALUE(VOTEQUORUM_INFO_WAIT_FOR_ALL); VALUE(VOTEQUORUM_INFO_LAST_MAN_STANDING);
	VALUE(VOTEQUORUM_INFO_AUTO_TIE_BREAKER); VALUE(VOTEQUORUM_INFO_ALLOW_DOWNSCALE);
	VALUE(VOTEQUORUM_INFO_QDEVICE_REGISTERED); VALUE(VOTEQUORUM_INFO_QDEVICE_ALIVE);
	VALUE(VOTEQUORUM_INFO_QDEVICE_CAST_VOTE); VALUE(VOTEQUORUM_INFO_QDEVICE_MASTER_WINS);
	VALUE(VOTEQUORUM_NODESTATE_MEMBER); VALUE(VOTEQUORUM_NODESTATE_DEAD);
	VALUE(VOTEQUORUM_NODESTATE_LEAVING); VALUE(VOTEQUORUM_QDEVICE_NODEID);
	VALUE(VOTEQUORUM_QDEVICE_MAX_NAME_LEN); VALUE(VOTEQUORUM_QDEVICE_DEFAULT_TIMEOUT);
	VALUE(VOTEQUORUM_QDEVICE_DEFAULT_SYNC_TIMEOUT);
	return 0;
}
END
cat > "$work/layout" << 'END'
quorum_handle_t 8
quorum_model_t 4
struct quorum_ring_id 16
struct quorum_ring_id.seq 8
quorum_callbacks_t 8
quorum_model_v0_data_t 16
quorum_model_v1_data_t 24
quorum_model_v1_data_t.quorum_notify_fn 8
quorum_model_v1_data_t.nodelist_notify_fn 16
QUORUM_FREE 0
QUORUM_SET 1
QUORUM_MODEL_V0 0
QUORUM_MODEL_V1 1
votequorum_handle_t 8
votequorum_node_t 8
votequorum_node_t.state 4
votequorum_ring_id_t 16
votequorum_ring_id_t.seq 8
struct votequorum_info 292
struct votequorum_info.node_state 4
struct votequorum_info.node_votes 8
struct votequorum_info.node_expected_votes 12
struct votequorum_info.highest_expected 16
struct votequorum_info.total_votes 20
struct votequorum_info.quorum 24
struct votequorum_info.flags 28
struct votequorum_info.qdevice_votes 32
struct votequorum_info.qdevice_name 36
votequorum_callbacks_t 24
votequorum_callbacks_t.votequorum_expectedvotes_notify_fn 8
votequorum_callbacks_t.votequorum_nodelist_notify_fn 16
VOTEQUORUM_INFO_TWONODE 1
VOTEQUORUM_INFO_QUORATE 2
VOTEQUORUM_INFO_WAIT_FOR_ALL 4
VOTEQUORUM_INFO_LAST_MAN_STANDING 8
VOTEQUORUM_INFO_AUTO_TIE_BREAKER 16
VOTEQUORUM_INFO_ALLOW_DOWNSCALE 32
VOTEQUORUM_INFO_QDEVICE_REGISTERED 64
VOTEQUORUM_INFO_QDEVICE_ALIVE 128
VOTEQUORUM_INFO_QDEVICE_CAST_VOTE 256
VOTEQUORUM_INFO_QDEVICE_MASTER_WINS 512
VOTEQUORUM_NODESTATE_MEMBER 1
VOTEQUORUM_NODESTATE_DEAD 2
VOTEQUORUM_NODESTATE_LEAVING 3
VOTEQUORUM_QDEVICE_NODEID 0
VOTEQUORUM_QDEVICE_MAX_NAME_LEN 255
VOTEQUORUM_QDEVICE_DEFAULT_TIMEOUT 10000
VOTEQUORUM_QDEVICE_DEFAULT_SYNC_TIMEOUT 30000
END
if [ "$(getconf LONG_BIT)" = 64 ]; then
	$cc -I"$top/include" -o "$work/ours" "$work/layout.c" &&
		"$work/ours" > "$work/layout.seen"
	check "layouts and constants of the headers" "$work/layout" "$work/layout.seen"
fi

# A program of the distribution's: every function is looked up when it starts.
cat > "$work/program.c" << 'END'
#include <stdio.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
int
main(void)
{
	quorum_handle_t q = 0;
	votequorum_handle_t v = 0;
	uint32_t type;
	volatile int never = 0;
	if (never) {
		votequorum_ring_id_t ring = { 0, 0 };
		quorum_model_initialize(&q, QUORUM_MODEL_V1, 0, &type, 0); quorum_finalize(q);
		quorum_fd_get(q, 0); quorum_dispatch(q, CS_DISPATCH_ALL); quorum_getquorate(q, 0);
		quorum_context_get(q, 0); quorum_context_set(q, 0); quorum_trackstart(q, 0);
		quorum_trackstop(q);
		votequorum_finalize(v); votequorum_fd_get(v, 0); votequorum_getinfo(v, 0, 0);
		votequorum_dispatch(v, CS_DISPATCH_ALL); votequorum_context_get(v, 0);
		votequorum_context_set(v, 0); votequorum_setexpected(v, 0);
		votequorum_setvotes(v, 0, 0); votequorum_trackstart(v, 0, 0);
		votequorum_trackstop(v); votequorum_qdevice_register(v, "");
		votequorum_qdevice_unregister(v, ""); votequorum_qdevice_update(v, "", "");
		votequorum_qdevice_poll(v, "", 0, ring); votequorum_qdevice_master_wins(v, "", 0);
	}
	printf("%d %d\n", quorum_initialize(&q, 0, &type), votequorum_initialize(&v, 0));
	return 0;
}
END
if distribution_has votequorum.h; then
	$cc -I"$include" -o "$work/theirs" "$work/layout.c" || exit 1
	$cc -I"$include" -o "$work/program" "$work/program.c" $link -lquorum -lvotequorum ||
		exit 1
	"$work/theirs" > "$work/layout.theirs"
	check "the distribution's headers say the same" "$work/layout.theirs" "$work/layout.seen"
	echo "2 2" > "$work/program.want"	# there is no daemon of that instance
	COROSYNC_INSTANCE=none-$$ LD_BIND_NOW=1 LD_LIBRARY_PATH=$libs "$work/program" \
	    > "$work/program.seen" 2>&1
	check "the distribution's program runs on our libraries" "$work/program.want" \
	    "$work/program.seen"
fi
[ $failed -eq 0 ]
