# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What status mentions about one host without a change of its result."""
from ..findings import Findings
from .unchecked import name_problems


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
