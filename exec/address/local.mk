# SPDX-License-Identifier: BSD-3-Clause
# The addresses of this node and of the others.
libcore_la_SOURCES += exec/address/local.c exec/address/local.h exec/address/local_address.c \
	exec/address/local_address.h exec/address/local_check.c exec/address/local_check.h \
	exec/address/local_network.c exec/address/local_self.c exec/address/local_self.h \
	exec/address/local_why.c exec/address/local_why.h exec/address/machine.c \
	exec/address/machine.h exec/address/resolve.c exec/address/resolve.h
corosync_SOURCES += exec/address/address_watch.c exec/address/address_watch.h exec/address/start.c \
	exec/address/start.h exec/address/start_internal.h \
	exec/address/start_names.c exec/address/start_nodes.c
libcore_la_SOURCES += exec/address/plan.c exec/address/plan.h exec/address/plan_link.c
libcore_la_SOURCES += exec/address/plan_file.c exec/address/plan_file.h
