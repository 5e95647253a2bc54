# SPDX-License-Identifier: BSD-3-Clause
# The transport iba in a guest of QEMU.  It is skipped with a reason where that is not possible.
TESTS += test/rdma/rdma.test
if HAVE_VERBS
check_PROGRAMS += test/rdma/ports
test_rdma_ports_SOURCES = test/rdma/ports.c
test_rdma_ports_LDADD = libnet.la libbase.la -ldl
endif
EXTRA_DIST += test/rdma/compare test/rdma/devices.bash test/rdma/lib.bash test/rdma/rdma.test \
	test/rdma/scenario

# The sources whose tests these are, for test/run.
test_rdma_covers = exec/net/verbs exec/net/iba*
