# SPDX-License-Identifier: BSD-3-Clause
engine_LTLIBRARIES += quorum.la
quorum_la_SOURCES = exec/engines/quorum/quorum.c
quorum_la_LDFLAGS = -module -avoid-version -shared -no-undefined

engine_LTLIBRARIES += testquorum.la
testquorum_la_SOURCES = exec/engines/quorum/testquorum.c
testquorum_la_LDFLAGS = -module -avoid-version -shared -no-undefined
