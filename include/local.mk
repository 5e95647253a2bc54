# SPDX-License-Identifier: BSD-3-Clause
# What programs and engines of others are built against.
corosyncincludedir = $(includedir)/corosync
corosyncinclude_HEADERS = include/corosync/cfg.h include/corosync/cmap.h include/corosync/confdb.h \
	include/corosync/corodefs.h \
	include/corosync/corotypes.h include/corosync/cpg.h include/corosync/hdb.h \
	include/corosync/quorum.h include/corosync/votequorum.h
corosyncinclude_HEADERS += include/corosync/client.h
corosyncinclude_HEADERS += include/corosync/sam.h
corosyncinclude_HEADERS += include/corosync/replica.h
engineincludedir = $(includedir)/corosync/engine
engineinclude_HEADERS = include/corosync/engine/engine.h include/corosync/engine/store.h
noinst_HEADERS = include/corosync/ipc/cfg_wire.h include/corosync/ipc/cmap_wire.h \
	include/corosync/ipc/cpg_wire.h include/corosync/ipc/link.h include/corosync/ipc/ring.h \
	include/corosync/ipc/socket_file.h include/corosync/ipc/instance_pin.h \
	include/corosync/ipc/futex.h include/corosync/ipc/memory.h \
	include/corosync/ipc/wake.h
noinst_HEADERS += include/corosync/ipc/quorum_wire.h include/corosync/ipc/votequorum_wire.h
noinst_HEADERS += include/corosync/ipc/spin.h include/corosync/ipc/steady.h
noinst_HEADERS += include/corosync/ipc/sam_suspend.h include/corosync/ipc/sam_wire.h
noinst_HEADERS += include/corosync/util/clock.h include/corosync/util/text.h \
	include/corosync/util/proc.h \
	include/corosync/util/cache.h include/corosync/util/integer.h include/corosync/util/units.h include/corosync/util/utf8.h
noinst_HEADERS += include/corosync/util/escape.h include/corosync/util/hash.h include/corosync/util/json.h
