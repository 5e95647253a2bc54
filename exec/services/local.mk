# SPDX-License-Identifier: BSD-3-Clause
# Loading, hosting and synchronising the engines.
libcore_la_SOURCES += exec/services/sync.c exec/services/sync.h
corosync_SOURCES += exec/services/engines.c exec/services/engines.h exec/services/engines_change.c \
	exec/services/engines_internal.h exec/services/engines_keys.c exec/services/engines_load.c \
	exec/services/host.c exec/services/host_config.c exec/services/host_keep.c \
	exec/services/host_rights.c exec/services/host_ring.c exec/services/host_store.c
corosync_SOURCES += exec/services/host_clients.c exec/services/host_nodes.c \
	exec/services/host_blocks.c exec/services/host_spare.c exec/services/turns.h \
	exec/services/engines_pmxcfs.c
