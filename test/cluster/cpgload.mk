# SPDX-License-Identifier: BSD-3-Clause
# cpgload sends messages to a group and checks what it receives.  See the head of cpgload.c.
check_PROGRAMS += test/cluster/cpgload
test_cluster_cpgload_SOURCES = test/cluster/cpgload.c
test_cluster_cpgload_LDADD = libcpg.la libcorosync_common.la

check_PROGRAMS += test/cluster/clients/crowd
test_cluster_clients_crowd_SOURCES = test/cluster/clients/crowd.c
test_cluster_clients_crowd_LDADD = libcpg.la libcorosync_common.la

check_PROGRAMS += test/cluster/membership/exchange
test_cluster_membership_exchange_SOURCES = test/cluster/membership/exchange.c
test_cluster_membership_exchange_LDADD = libcpg.la libcorosync_common.la
