# SPDX-License-Identifier: BSD-3-Clause
noinst_LTLIBRARIES += libbase.la
libbase_la_SOURCES = exec/base/assert.c exec/base/assert.h exec/base/buf.h \
	exec/base/frame_use.h \
	exec/base/nodebits.h exec/base/ns.h exec/base/prng.h exec/base/record.h exec/base/seq.h \
	exec/base/limiter.h exec/base/votes.c exec/base/votes.h exec/base/witness.c exec/base/witness.h \
	exec/base/votes_spec.c exec/base/votes_spec.h exec/base/pmxcfs.h exec/base/replica_names.h
