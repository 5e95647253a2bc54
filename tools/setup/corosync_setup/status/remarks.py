# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What status mentions about one host without a change of its result."""
from __future__ import annotations

from typing import Iterator

from ..findings import Findings
from .unchecked import name_problems

# The daemon notes this for each encrypted cluster.
USUAL_NOTE = "frames are encrypted with"


def _of_daemon(found: Findings) -> Iterator[str]:
    """Yields the warnings and notes of `corosync -t`.

    Errors are omitted, because status reports them as problems, and their text may quote a secret.
    """
    said = found.remarks()
    for report in said.reports if said else ():
        if not isinstance(report, dict) or report.get("kind") not in ("warning", "note"):
            continue
        if USUAL_NOTE not in (text := str(report.get("text"))):
            yield f"corosync -t on {{}}: {report['kind']}: {text}"


def of_host(found: Findings) -> list[str]:
    """Returns sentences with {} in place of the node."""
    # The daemon's warnings would repeat a problem with names, and blame corosync.conf for it.
    remarks = [] if name_problems(found) else [*_of_daemon(found)]
    if path := found.text("space"):
        remarks.insert(0, f"The file system of {path} is full on {{}}, so corosync cannot store "
                       "its state and its flight records.")
    return remarks
