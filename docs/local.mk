# SPDX-License-Identifier: BSD-3-Clause
# Pages for looking things up; the README lists them.  They are installed with their folders, so
# that the links between them work.
nobase_dist_doc_DATA = README.md NEWS.md SECURITY.md TESTED.md ARCHITECTURE.md HACKING.md \
	docs/concepts.md docs/tutorial.md docs/operations.md docs/first-program.md \
	docs/changing-a-cluster.md docs/diagnosis.md docs/failure-detection.md \
	docs/from-the-distribution.md docs/from-version-1.md \
	docs/infiniband.md docs/links.md docs/monitoring.md \
	docs/performance.md docs/throughput.svg docs/availability.svg \
	docs/python.md docs/timeline.png \
	docs/deploying.md docs/replicas-in-operation.md docs/replicated-program.md docs/service-engine.md \
	docs/quorum.md docs/fencing.md docs/leaving.md docs/troubleshooting.md docs/witness.md \
	docs/short-failover.md docs/requirements.md docs/proxmox.md \
	docs/developers/formats.md docs/developers/record.md \
	docs/developers/debugging-an-engine.md \
	examples/savings/README.md exec/totem/PROTOCOL.md lib/replica/PROTOCOL.md test/README.md \
	exec/engines/votequorum/PROTOCOL.md examples/broker/README.md test/KNOWN-FAILURES.md \
	test/twin/README.md
