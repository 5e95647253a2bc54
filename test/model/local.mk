# SPDX-License-Identifier: BSD-3-Clause
TESTS += test/model/voters.sh
EXTRA_DIST += test/model/voters.sh test/model/voters.pml
check_PROGRAMS += test/model/bypass
test_model_bypass_SOURCES = test/model/bypass.c test/model/bypass.h
TESTS += test/model/bypass
