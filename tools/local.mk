# SPDX-License-Identifier: BSD-3-Clause
# Command line programs, on the public libraries only.
include tools/common/local.mk
include tools/cfgtool/local.mk
include tools/cpgtool/local.mk
include tools/cmapctl/local.mk
include tools/objctl/local.mk
include tools/quorumtool/local.mk
include tools/keygen/local.mk
include tools/fplay/local.mk
include tools/top/local.mk
include tools/setup/local.mk
