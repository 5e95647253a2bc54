# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of encrypted frames, key rotation and forged frames.
test_cluster_encryption_covers = exec/crypto exec/*seal* exec/daemon/key_file.c \
	exec/daemon/reload_key.c exec/engines/cfg/cfg_key.c
cluster_tests += test/cluster/encryption/defaults.test test/cluster/encryption/flood.test \
	test/cluster/encryption/rekey.test test/cluster/encryption/sealing.test
check_PROGRAMS += test/cluster/encryption/flood test/cluster/encryption/sniffer
EXTRA_DIST += test/cluster/encryption/defaults_files.py
test_cluster_encryption_sniffer_SOURCES = test/cluster/encryption/sniffer.c
test_cluster_encryption_flood_SOURCES = test/cluster/encryption/flood.c
