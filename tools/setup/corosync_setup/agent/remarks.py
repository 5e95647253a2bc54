# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Asks the daemon about a file."""
import json
from subprocess import CompletedProcess
from typing import Callable

from ..common.remarks import Remarks


def ask(run: Callable[..., CompletedProcess[str]], file: str) -> str:
    """Returns the JSON of the daemon.  Corosync 3 tells only whether it would start."""
    text = run("corosync", "--json", "-t", "-c", file).stdout
    if Remarks.read(text):
        return text
    starts = run("corosync", "-t", "-c", file).returncode == 0
    return json.dumps(Remarks(starts, 0, 0, [], {})._asdict())
