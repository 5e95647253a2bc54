# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-keygen
corosync_keygen_SOURCES = tools/keygen/keygen.c
