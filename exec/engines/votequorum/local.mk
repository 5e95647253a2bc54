# SPDX-License-Identifier: BSD-3-Clause
engine_LTLIBRARIES += votequorum.la
votequorum_la_SOURCES = exec/engines/votequorum/votequorum.c exec/engines/votequorum/votequorum_change.c \
	exec/engines/votequorum/votequorum_client.c exec/engines/votequorum/votequorum_device.c \
	exec/engines/votequorum/votequorum_engine.h exec/engines/votequorum/votequorum_lease.c \
	exec/engines/votequorum/votequorum_message.c exec/engines/votequorum/votequorum_message.h \
	exec/engines/votequorum/votequorum_nodes.c exec/engines/votequorum/votequorum_fence.c \
	exec/engines/votequorum/votequorum_report.c exec/engines/votequorum/votequorum_extra.c \
	exec/engines/votequorum/votequorum_settings.c exec/engines/votequorum/votequorum_store.c \
	exec/engines/votequorum/votequorum_sync.c exec/engines/votequorum/votequorum_check.c \
	exec/engines/votequorum/votequorum_tie.c exec/engines/votequorum/votequorum_wait.c \
	exec/engines/votequorum/votequorum_forecast.c exec/engines/votequorum/votequorum_outdated.c \
	exec/engines/votequorum/votequorum_claim.c exec/engines/votequorum/votequorum_witness.c \
	exec/engines/votequorum/votequorum_witness.h exec/engines/votequorum/votequorum_witness_report.c
# These need no daemon, and corosync-quorumtool has them too.
votequorum_rules = exec/engines/votequorum/votequorum_future.c exec/engines/votequorum/votequorum_plan.c \
	exec/engines/votequorum/votequorum_predict.c exec/engines/votequorum/votequorum_predict.h \
	exec/engines/votequorum/votequorum_propose.c exec/engines/votequorum/votequorum_record.c \
	exec/engines/votequorum/votequorum_ring.c exec/engines/votequorum/votequorum_ring.h \
	exec/engines/votequorum/votequorum_rules.c exec/engines/votequorum/votequorum_rules.h \
	exec/engines/votequorum/votequorum_majority.c exec/engines/votequorum/votequorum_members.c \
	exec/engines/votequorum/votequorum_outweigh.c exec/engines/votequorum/votequorum_tally.c \
	exec/engines/votequorum/votequorum_side.c exec/engines/votequorum/votequorum_side.h \
	exec/engines/votequorum/votequorum_verdict.c exec/engines/votequorum/votequorum_verdict.h
noinst_LTLIBRARIES += libvotequorumrules.la
libvotequorumrules_la_SOURCES = $(votequorum_rules)
votequorum_la_SOURCES += $(votequorum_rules) exec/engines/votequorum/votequorum_question.c
votequorum_la_LDFLAGS = -module -avoid-version -shared -no-undefined
votequorum_la_LIBADD = libbase.la
