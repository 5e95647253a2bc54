# SPDX-License-Identifier: BSD-3-Clause
engine_LTLIBRARIES += sam.la
sam_la_SOURCES = exec/engines/sam/sam.c
sam_la_LDFLAGS = -module -avoid-version -shared -no-undefined
sam_la_LIBADD = libbase.la
