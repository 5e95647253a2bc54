# SPDX-License-Identifier: BSD-3-Clause
if HAVE_PROTON
noinst_PROGRAMS += examples/broker/broker
endif
examples_broker_broker_SOURCES = examples/broker/broker.h examples/broker/main.c \
	examples/broker/clients.c examples/broker/links.c examples/broker/cluster.c \
	examples/broker/header.c examples/broker/op.c examples/broker/peer.c examples/broker/queues.c
examples_broker_broker_CFLAGS = $(AM_CFLAGS) $(PROTON_CFLAGS)
examples_broker_broker_LDADD = libcorosync_replica.la libsam.la libcorosync_common.la \
	$(PROTON_LIBS)
EXTRA_DIST += examples/broker/README.md test/cluster/broker/broker_client.py test/bench/broker
check_PROGRAMS += test/bench/amqpload
test_bench_amqpload_SOURCES = test/bench/amqpload.c
