# SPDX-License-Identifier: BSD-3-Clause
# This program contains the sources of the core, compiled once more with the sanitizers.
check_PROGRAMS += test/fuzz/fuzz_totem
TESTS += test/fuzz/fuzz_totem
test_fuzz_fuzz_totem_SOURCES = test/fuzz/fuzz_cluster.c test/fuzz/fuzz_cluster.h \
	test/fuzz/fuzz_forge.c test/fuzz/fuzz_forge.h test/fuzz/fuzz_totem.c \
	$(libtotem_la_SOURCES) $(libbase_la_SOURCES)
test_fuzz_fuzz_totem_CFLAGS = $(AM_CFLAGS) -O1 -fno-omit-frame-pointer \
	-fsanitize=address,undefined,bounds-strict -fno-sanitize-recover=all
test_fuzz_fuzz_totem_LDFLAGS = -fsanitize=address,undefined

check_PROGRAMS += test/fuzz/fuzz_evidence
TESTS += test/fuzz/fuzz_evidence
test_fuzz_fuzz_evidence_SOURCES = test/fuzz/fuzz_evidence.c exec/base/assert.c \
	exec/log/pause_judge.c exec/log/record_past.c exec/log/record_sites.c \
	exec/log/recorder_history.c exec/log/recorder_write.c exec/os/counters.c
test_fuzz_fuzz_evidence_CFLAGS = $(test_fuzz_fuzz_totem_CFLAGS)
test_fuzz_fuzz_evidence_LDFLAGS = $(test_fuzz_fuzz_totem_LDFLAGS)

# These are targets for libFuzzer.  Here a simple main program replays their committed inputs.
replay_targets = test/fuzz/replay_wire test/fuzz/replay_totem test/fuzz/replay_config \
	test/fuzz/replay_ipc test/fuzz/replay_data_ring test/fuzz/replay_sync
replay_targets += test/fuzz/replay_door test/fuzz/replay_cfg test/fuzz/replay_votequorum \
	test/fuzz/replay_replica test/fuzz/replay_lastword test/fuzz/replay_hello \
	test/fuzz/replay_explain test/fuzz/replay_text test/fuzz/replay_import
replay_targets += test/fuzz/replay_kernel test/fuzz/replay_replies
check_PROGRAMS += $(replay_targets)
TESTS += test/fuzz/replay.sh test/fuzz/fuzz_edit.py test/fuzz/fuzz_agent.py
replay_common = test/fuzz/replay.c test/fuzz/input.h
test_fuzz_replay_wire_SOURCES = test/fuzz/target_wire.c $(replay_common)
test_fuzz_replay_wire_LDADD = libtotem.la libbase.la
# Each input makes new cores with large pools, which takes minutes with the sanitizer's own heap.
test_fuzz_replay_totem_SOURCES = test/fuzz/target_totem.c test/fuzz/fuzz_cluster.c \
	test/fuzz/fuzz_cluster.h test/fuzz/fuzz_forge.c test/fuzz/fuzz_forge.h $(replay_common) \
	test/fuzz/blocks.c $(libtotem_la_SOURCES) $(libbase_la_SOURCES)
test_fuzz_replay_totem_CFLAGS = $(test_fuzz_fuzz_totem_CFLAGS) \
	-include $(top_srcdir)/test/fuzz/blocks.h
test_fuzz_replay_totem_LDFLAGS = $(test_fuzz_fuzz_totem_LDFLAGS)
test_fuzz_replay_config_SOURCES = test/fuzz/target_config.c exec/daemon/daemon_keys.c \
	exec/daemon/reload_common.c exec/daemon/reload_fixed.c exec/daemon/reload_key.c \
	$(replay_common)
replay_libs = libcore.la libtotem.la libnet.la libseal.la libbase.la $(NSS_LIBS) -lpthread
test_fuzz_replay_config_LDADD = $(replay_libs)
# This target defines the functions of the main loop that the server uses.
test_fuzz_replay_ipc_SOURCES = test/fuzz/target_ipc.c $(cfg_la_SOURCES) exec/ipc/backlog.c \
	exec/ipc/conn.c exec/ipc/poll.c exec/ipc/queue.c exec/ipc/rights.c exec/ipc/server.c exec/ipc/life.c exec/ipc/signpost.c \
	exec/ipc/slow.c $(replay_common)
test_fuzz_replay_ipc_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_ipc_SOURCES += exec/ipc/shared.c
test_fuzz_replay_ipc_SOURCES += exec/ipc/aside.c exec/ipc/admit.c exec/ipc/trim.c exec/ipc/watch.c
test_fuzz_replay_ipc_LDADD = libmockhost.la libbase.la
test_fuzz_replay_data_ring_SOURCES = test/fuzz/target_data_ring.c $(replay_common)
test_fuzz_replay_sync_SOURCES = test/fuzz/target_sync.c $(replay_common)
test_fuzz_replay_sync_LDADD = libcore.la libtotem.la libnet.la libbase.la -lpthread
test_fuzz_replay_door_SOURCES = test/fuzz/target_door.c $(replay_common)
test_fuzz_replay_door_LDADD = libtotem.la libbase.la
test_fuzz_replay_cfg_SOURCES = test/fuzz/target_engine.c $(cfg_la_SOURCES) $(replay_common)
test_fuzz_replay_cfg_LDADD = libmockhost.la libbase.la
test_fuzz_replay_cfg_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_votequorum_SOURCES = test/fuzz/target_engine.c $(votequorum_la_SOURCES) \
	$(replay_common)
test_fuzz_replay_votequorum_LDADD = libmockhost.la libbase.la
test_fuzz_replay_votequorum_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_replica_SOURCES = test/fuzz/target_replica.c $(replica_core_sources) \
	$(replay_common)
test_fuzz_replay_replica_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_lastword_SOURCES = test/fuzz/target_lastword.c $(replay_common)
test_fuzz_replay_hello_SOURCES = test/fuzz/target_hello.c $(replay_common)
test_fuzz_replay_hello_LDADD = libipc.la libbase.la $(QB_LIBS)
test_fuzz_replay_explain_SOURCES = test/fuzz/target_explain.c $(story_sources) \
	tools/fplay/fplay_print.c tools/common/json.c $(replay_common)
test_fuzz_replay_import_SOURCES = test/fuzz/target_import.c \
	tools/fplay/fplay_file.c tools/fplay/fplay_find.c tools/fplay/fplay_merge.c \
	tools/fplay/fplay_print.c tools/fplay/fplay_ring.c tools/common/json.c $(syntax_sources) \
	$(replay_common)
test_fuzz_replay_import_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_text_SOURCES = test/fuzz/target_text.c tools/common/json.c tools/common/lines.c \
	exec/ring/shell_names.c exec/stats/stats_links.c exec/stats/stats_rows.c $(replay_common)
test_fuzz_replay_text_LDADD = $(replay_libs)
test_fuzz_replay_kernel_SOURCES = test/fuzz/target_kernel.c $(replay_common)
test_fuzz_replay_kernel_LDADD = $(replay_libs) $(QB_LIBS)
test_fuzz_replay_replies_SOURCES = test/fuzz/target_replies.c lib/cfg/cfg_nodes.c $(replay_common)
test_fuzz_replay_replies_CFLAGS = $(AM_CFLAGS)
check_PROGRAMS += test/fuzz/replay_cmap test/fuzz/replay_sam
test_fuzz_replay_cmap_SOURCES = test/fuzz/target_keys.c $(cmap_la_SOURCES) $(replay_common)
test_fuzz_replay_cmap_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_cmap_LDADD = libmockhost.la libcore.la libtotem.la libnet.la libbase.la -lpthread
test_fuzz_replay_sam_SOURCES = test/fuzz/target_keys.c $(sam_la_SOURCES) $(replay_common)
test_fuzz_replay_sam_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_sam_LDADD = libmockhost.la libcore.la libtotem.la libnet.la libbase.la -lpthread
if HAVE_PROTON
check_PROGRAMS += test/fuzz/replay_broker
endif
test_fuzz_replay_broker_SOURCES = test/fuzz/target_broker.c examples/broker/op.c \
	examples/broker/queues.c $(replay_common)
test_fuzz_replay_broker_CFLAGS = $(AM_CFLAGS) $(PROTON_CFLAGS)
if HAVE_CHECK
check_PROGRAMS += test/fuzz/replay_cpg
test_fuzz_replay_cpg_SOURCES = test/fuzz/target_cpg.c $(replay_common)
test_fuzz_replay_cpg_LDADD = libcpgengine.la libmockhost.la libbase.la
check_PROGRAMS += test/fuzz/replay_dispatch
test_fuzz_replay_dispatch_SOURCES = test/fuzz/target_dispatch.c exec/services/engines.c \
	exec/services/sync.c $(replay_common)
test_fuzz_replay_dispatch_CFLAGS = $(AM_CFLAGS)
test_fuzz_replay_dispatch_LDADD = libcpgengine.la libmockhost.la libbase.la
endif
EXTRA_DIST += test/fuzz/replay.sh test/fuzz/fuzz.sh test/fuzz/config.dict test/fuzz/corpus \
	test/fuzz/blocks.c test/fuzz/blocks.h test/fuzz/blocks_probe.c test/fuzz/fuzz_edit.py
EXTRA_DIST += test/fuzz/fuzz_agent.py test/fuzz/fuzz_status.py
TESTS += test/fuzz/fuzz_status.py

# This target is not part of make check.  It needs clang with libFuzzer: clang, libclang-rt-14-dev.
.PHONY: check-fuzz fuzz-parts
check-fuzz:
	srcdir=$(abs_top_srcdir) $(top_srcdir)/test/fuzz/fuzz.sh $(FUZZ_TARGETS)

# fuzz.sh builds a target from the parts of its program above.  This prints three lines: the sources
# of the program, those of our libraries, and the other libraries.
fuzz_program = test_fuzz_$(if $(filter crypto,$(FUZZ_TARGET)),fuzz,replay)_$(FUZZ_TARGET)
fuzz-parts:
	@echo $(filter-out %.h %/replay.c %/fuzz_crypto.c,$($(fuzz_program)_SOURCES))
	@echo $(filter %.c,$(foreach l,$($(fuzz_program)_LDADD),$($(l:.la=_la)_SOURCES)))
	@echo $(filter-out %.la,$($(fuzz_program)_LDADD))

# Opening encrypted frames: 20,000 inputs from a seed; "test/fuzz/fuzz_crypto 1000000" runs a million.
if HAVE_NSS
check_PROGRAMS += test/fuzz/fuzz_crypto
TESTS += test/fuzz/fuzz_crypto
endif
test_fuzz_fuzz_crypto_SOURCES = test/fuzz/fuzz_crypto.c test/fuzz/target_crypto.c \
	test/fuzz/input.h exec/base/assert.c exec/crypto/cipher_nss.c exec/crypto/random.c \
	exec/crypto/senders.c exec/crypto/siphash.c exec/net/seal.c
test_fuzz_fuzz_crypto_CFLAGS = $(AM_CFLAGS) $(NSS_CFLAGS) -O1 -fno-omit-frame-pointer \
	-fsanitize=address,undefined,bounds-strict -fno-sanitize-recover=all
test_fuzz_fuzz_crypto_LDFLAGS = -fsanitize=address,undefined
test_fuzz_fuzz_crypto_LDADD = $(NSS_LIBS)

check_PROGRAMS += test/fuzz/fuzz_packed
test_fuzz_fuzz_packed_SOURCES = test/fuzz/fuzz_packed.c \
	exec/engines/votequorum/votequorum_message.c
test_fuzz_fuzz_packed_CFLAGS = $(AM_CFLAGS)
test_fuzz_fuzz_packed_LDADD = libtotem.la libbase.la
TESTS += test/fuzz/fuzz_packed
