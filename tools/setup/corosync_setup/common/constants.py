# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The files, keys and programs that both the command and its agent name."""
IDS_FILE = "highest-nodeid"
REMOVAL_FILE = "pending-removal"
QDEVICE = "corosync-qdevice"
AUTHORITY = "qnetd-cacert.crt"
REPLICA_TOOL = "corosync-replicatool"
SILENCE_KEYS = "stats.silences."
UIDGID = "uidgid.d"
STATE_DIRECTORY = "/var/lib/corosync"       # unless system.state_dir names another
VOTEQUORUM = "corosync_votequorum"
SEALING_KEYS = "totem.secauth", "totem.crypto_cipher", "totem.crypto_hash"
