# SPDX-License-Identifier: BSD-3-Clause
# The service engines: one loadable module each.
include exec/engines/cfg/local.mk
include exec/engines/cpg/local.mk
include exec/engines/cmap/local.mk
include exec/engines/votequorum/local.mk
include exec/engines/quorum/local.mk
include exec/engines/sam/local.mk
