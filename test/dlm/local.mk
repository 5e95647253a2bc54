# SPDX-License-Identifier: BSD-3-Clause
# dlm and GFS2 in three guests of QEMU.  `make check` does not run this, because it takes minutes.
check_PROGRAMS += test/dlm/count
test_dlm_count_SOURCES = test/dlm/count.c
EXTRA_DIST += test/dlm/dlm.test test/dlm/node
