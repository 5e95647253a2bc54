# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What status mentions without a change of its result."""
from typing import Iterator

from ..findings import Findings
from ..settings import Settings
from .unchecked import name_problems


def of_settings(loaded: Settings) -> Iterator[str]:
    if not loaded.has_provider:
        yield ("corosync.conf has no quorum provider, so each partition stays in service after a "
               "network split.")
    if not loaded.is_encrypted:
        yield ("The cluster's traffic is unencrypted, so any machine on the network can read and "
               "forge it. See crypto_cipher in corosync.conf(5).")


def _of_daemon(found: Findings) -> list[str]:
    said = found.remarks()
    return [f"corosync -t on {{}}: {kind}: {text}" for kind, text in said.notable()] if said else []


def of_host(found: Findings) -> list[str]:
    """Returns sentences with {} in place of the node."""
    # The daemon's warnings would repeat a problem with names, and blame corosync.conf for it.
    remarks = [] if name_problems(found) else _of_daemon(found)
    if path := found.text("space"):
        remarks.insert(0, f"The file system of {path} is full on {{}}, so corosync cannot store "
                       "its state and its flight records.")
    return remarks
