# SPDX-License-Identifier: BSD-3-Clause
# Pages for looking things up; docs/README.md lists them.  They are installed with their folders, so
# that the links between them work.
nobase_dist_doc_DATA = README.md NEWS.md SECURITY.md TESTED.md ARCHITECTURE.md HACKING.md \
	docs/README.md \
	docs/availability.svg \
	docs/both-partitions.md \
	docs/changing-a-cluster.md \
	docs/concepts.md \
	docs/deploying.md \
	docs/developers/components.md \
	docs/developers/debugging-an-engine.md \
	docs/developers/design.md \
	docs/developers/formats.md \
	docs/developers/record.md \
	docs/diagnosis.md \
	docs/differences.md \
	docs/failure-detection.md \
	docs/fence.svg \
	docs/fencing.md \
	docs/first-program.md \
	docs/from-the-distribution.md \
	docs/from-version-1.md \
	docs/infiniband.md \
	docs/known-bugs.md \
	docs/leaving.md \
	docs/links.md \
	docs/monitoring.md \
	docs/operations.md \
	docs/overview.svg \
	docs/packages.md \
	docs/partition.svg \
	docs/performance.md \
	docs/proxmox.md \
	docs/python.md \
	docs/quorum.md \
	docs/replicas-in-operation.md \
	docs/replicated-program.md \
	docs/requirements.md \
	docs/ring.svg \
	docs/service-engine.md \
	docs/short-failover.md \
	docs/testing-a-program.md \
	docs/throughput.svg \
	docs/timeline.png \
	docs/troubleshooting.md \
	docs/tutorial.md \
	docs/witness.md \
	examples/broker/README.md \
	examples/ledger/README.md \
	examples/savings/README.md \
	exec/engines/votequorum/PROTOCOL.md \
	exec/totem/BYPASS.md \
	exec/totem/PROTOCOL.md \
	lib/replica/PROTOCOL.md \
	test/KNOWN-FAILURES.md \
	test/README.md \
	test/twin/README.md
