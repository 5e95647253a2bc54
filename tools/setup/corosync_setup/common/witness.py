# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The names that belong to a witness, and the advice for one that was not erased."""
TOOL = "corosync-witness"
KEYS = "runtime.votequorum.witness."
NOTE_FILE = "loose-witness"


def leftover(path: str, id_: str) -> str:
    """The command tries only once, because a write that hangs could land on the next witness."""
    return (f"{path} was not erased, so while it remains the next witness needs another path. When "
            f"the storage works on all nodes, run: {TOOL} erase {path} {id_}")
