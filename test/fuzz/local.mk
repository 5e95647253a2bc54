# SPDX-License-Identifier: BSD-3-Clause
# The core and a cluster of it, compiled once more with the sanitizers.  A program chooses their heap.
sanitized_flags = $(AM_CFLAGS) $(SANITIZE_CFLAGS)
check_LTLIBRARIES += test/fuzz/libcluster.la
test_fuzz_libcluster_la_SOURCES = test/fuzz/fuzz_cluster.c test/fuzz/fuzz_cluster.h \
	test/fuzz/fuzz_forge.c test/fuzz/fuzz_forge.h $(libtotem_la_SOURCES) $(libbase_la_SOURCES)
test_fuzz_libcluster_la_CFLAGS = $(sanitized_flags) -include $(top_srcdir)/test/fuzz/blocks.h

check_PROGRAMS += test/fuzz/fuzz_totem
TESTS += test/fuzz/fuzz_totem
test_fuzz_fuzz_totem_SOURCES = test/fuzz/fuzz_totem.c test/fuzz/blocks_plain.c
test_fuzz_fuzz_totem_CFLAGS = $(sanitized_flags)
test_fuzz_fuzz_totem_LDADD = test/fuzz/libcluster.la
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
test_fuzz_replay_totem_SOURCES = test/fuzz/target_totem.c test/fuzz/blocks.c $(replay_common)
test_fuzz_replay_totem_CFLAGS = $(test_fuzz_libcluster_la_CFLAGS)
test_fuzz_replay_totem_LDADD = test/fuzz/libcluster.la
test_fuzz_replay_totem_LDFLAGS = $(test_fuzz_fuzz_totem_LDFLAGS)
test_fuzz_replay_config_SOURCES = test/fuzz/target_config.c exec/daemon/daemon_keys.c \
	exec/daemon/reload_common.c exec/daemon/reload_fixed.c exec/daemon/reload_key.c \
	$(replay_common)
replay_libs = libcore.la libtotem.la libnet.la libseal.la libbase.la $(NSS_LIBS) -lpthread
test_fuzz_replay_config_LDADD = $(replay_libs)
# This target defines the functions of the main loop that the server uses.
test_fuzz_replay_ipc_SOURCES = test/fuzz/target_ipc.c $(replay_common)
test_fuzz_replay_ipc_LDADD = libcfgparts.la libipc.la libmockhost.la libbase.la
test_fuzz_replay_data_ring_SOURCES = test/fuzz/target_data_ring.c $(replay_common)
test_fuzz_replay_sync_SOURCES = test/fuzz/target_sync.c $(replay_common)
test_fuzz_replay_sync_LDADD = libcore.la libtotem.la libnet.la libbase.la -lpthread
test_fuzz_replay_door_SOURCES = test/fuzz/target_door.c $(replay_common)
test_fuzz_replay_door_LDADD = libtotem.la libbase.la
test_fuzz_replay_cfg_SOURCES = test/fuzz/target_engine.c $(replay_common)
test_fuzz_replay_cfg_LDADD = libcfgparts.la libmockhost.la libbase.la
test_fuzz_replay_votequorum_SOURCES = test/fuzz/target_engine.c $(replay_common)
test_fuzz_replay_votequorum_LDADD = libvotequorumparts.la libmockhost.la libbase.la
test_fuzz_replay_replica_SOURCES = test/fuzz/target_replica.c $(replay_common)
test_fuzz_replay_replica_LDADD = libreplicaparts.la
test_fuzz_replay_lastword_SOURCES = test/fuzz/target_lastword.c $(replay_common)
test_fuzz_replay_hello_SOURCES = test/fuzz/target_hello.c $(replay_common)
test_fuzz_replay_hello_LDADD = libipc.la libbase.la $(QB_LIBS)
test_fuzz_replay_explain_SOURCES = test/fuzz/target_explain.c $(story_sources) \
	tools/fplay/fplay_print.c $(replay_common)
test_fuzz_replay_explain_LDADD = $(JSON_LIBS)
test_fuzz_replay_import_SOURCES = test/fuzz/target_import.c \
	tools/fplay/fplay_file.c tools/fplay/fplay_find.c tools/fplay/fplay_merge.c \
	tools/fplay/fplay_print.c tools/fplay/fplay_ring.c \
	tools/fplay/fplay_config.c tools/fplay/fplay_fence.c $(replay_common)
test_fuzz_replay_import_LDADD = $(syntax_objects) $(JSON_LIBS)
test_fuzz_replay_text_SOURCES = test/fuzz/target_text.c tools/common/lines.c \
	exec/observer/lines.c exec/stats/stats_links.c exec/stats/stats_rows.c $(replay_common)
test_fuzz_replay_text_LDADD = $(replay_libs) $(JSON_LIBS)
test_fuzz_replay_kernel_SOURCES = test/fuzz/target_kernel.c $(replay_common)
test_fuzz_replay_kernel_LDADD = $(replay_libs) $(QB_LIBS)
test_fuzz_replay_replies_SOURCES = test/fuzz/target_replies.c $(replay_common)
test_fuzz_replay_replies_LDADD = lib/cfg/cfg_nodes.lo lib/client/signals.lo -lpthread
check_PROGRAMS += test/fuzz/replay_cmap test/fuzz/replay_sam
test_fuzz_replay_cmap_SOURCES = test/fuzz/target_keys.c $(replay_common)
test_fuzz_replay_cmap_LDADD = libcmapparts.la libmockhost.la libcore.la libtotem.la libnet.la libbase.la -lpthread
test_fuzz_replay_sam_SOURCES = test/fuzz/target_keys.c $(replay_common)
test_fuzz_replay_sam_LDADD = exec/engines/sam/sam.lo libmockhost.la libcore.la libtotem.la libnet.la libbase.la -lpthread
if HAVE_PROTON
check_PROGRAMS += test/fuzz/replay_broker
endif
test_fuzz_replay_broker_SOURCES = test/fuzz/target_broker.c examples/broker/op.c \
	examples/broker/queues.c $(replay_common)
test_fuzz_replay_broker_CFLAGS = $(AM_CFLAGS) $(PROTON_CFLAGS)
check_PROGRAMS += test/fuzz/replay_cpg
test_fuzz_replay_cpg_SOURCES = test/fuzz/target_cpg.c $(replay_common)
test_fuzz_replay_cpg_LDADD = libcpgengine.la libmockhost.la libbase.la
check_PROGRAMS += test/fuzz/replay_dispatch
test_fuzz_replay_dispatch_SOURCES = test/fuzz/target_dispatch.c exec/services/engines.c \
	$(replay_common)
test_fuzz_replay_dispatch_LDADD = exec/services/sync.lo libcpgengine.la libmockhost.la libbase.la
EXTRA_DIST += test/fuzz/replay.sh test/fuzz/fuzz.sh test/fuzz/config.dict test/fuzz/corpus \
	test/fuzz/blocks.c test/fuzz/blocks.h test/fuzz/blocks_probe.c test/fuzz/fuzz_edit.py
EXTRA_DIST += test/fuzz/fuzz_agent.py test/fuzz/fuzz_status.py
TESTS += test/fuzz/fuzz_status.py

# This target is not part of make check.  It needs clang-22 and libclang-rt-22-dev.
.PHONY: check-fuzz fuzz-parts
check-fuzz:
	srcdir=$(abs_top_srcdir) $(top_srcdir)/test/fuzz/fuzz.sh $(FUZZ_TARGETS)

# fuzz.sh builds a target from the parts of its program above.  This prints three lines: the sources
# of the program, those of our libraries, and the other libraries.
fuzz_program = test_fuzz_$(if $(filter crypto witness,$(FUZZ_TARGET)),fuzz,replay)_$(FUZZ_TARGET)
fuzz-parts:
	@echo $(filter-out %.h %/replay.c %/fuzz_crypto.c,$($(fuzz_program)_SOURCES)) \
	    $(patsubst %.lo,%.c,$(filter %.lo,$($(fuzz_program)_LDADD)))
	@echo $(filter %.c,$(foreach l,$($(fuzz_program)_LDADD),$($(subst /,_,$(l:.la=_la))_SOURCES)))
	@echo $(filter-out %.la %.lo,$($(fuzz_program)_LDADD))

# Opening encrypted frames: 20,000 inputs from a seed; "test/fuzz/fuzz_crypto 1000000" runs a million.
check_PROGRAMS += test/fuzz/fuzz_crypto
TESTS += test/fuzz/fuzz_crypto
test_fuzz_fuzz_crypto_SOURCES = test/fuzz/fuzz_crypto.c test/fuzz/target_crypto.c \
	test/fuzz/input.h exec/base/assert.c exec/crypto/cipher_nss.c exec/crypto/random.c \
	exec/crypto/senders.c exec/crypto/siphash.c exec/net/seal.c
test_fuzz_fuzz_crypto_CFLAGS = $(sanitized_flags) $(NSS_CFLAGS) -O1
test_fuzz_fuzz_crypto_LDFLAGS = -fsanitize=address,undefined
test_fuzz_fuzz_crypto_LDADD = $(NSS_LIBS)

# The blocks of a witness and the pipes to the daemon's child, with the same main program.
check_PROGRAMS += test/fuzz/fuzz_witness
TESTS += test/fuzz/fuzz_witness
test_fuzz_fuzz_witness_SOURCES = test/fuzz/fuzz_crypto.c test/fuzz/target_witness.c \
	test/fuzz/input.h exec/base/assert.c exec/base/witness.c
test_fuzz_fuzz_witness_CFLAGS = $(sanitized_flags)
test_fuzz_fuzz_witness_LDFLAGS = -fsanitize=address,undefined

check_PROGRAMS += test/fuzz/fuzz_packed
test_fuzz_fuzz_packed_SOURCES = test/fuzz/fuzz_packed.c
test_fuzz_fuzz_packed_LDADD = libvotequorumparts.la libtotem.la libbase.la
TESTS += test/fuzz/fuzz_packed
