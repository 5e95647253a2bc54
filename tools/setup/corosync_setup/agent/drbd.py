# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The request about DRBD's disks."""
import os
import shutil
import subprocess

from .. import Failure
from ..common.programs import must
from .core import Agent, Requests

MODULE = "/sys/module/drbd"


def report() -> dict[str, str]:
    """Returns the output of drbdsetup or its error, and nothing on a host without DRBD.

    DRBD 8.4 and 9 both have events2.  drbdsetup would load a missing kernel module, so the
    function first tests that the module is loaded.
    """
    if not (os.path.exists(MODULE) and shutil.which("drbdsetup")):
        return {}
    try:
        events = must("drbdsetup", "events2", "--now", "--statistics", "all")
        # Only versions that have a quorum report it.
        return {"events": events,
                "config": must("drbdsetup", "show", "all") if " quorum:" in events else ""}
    except (Failure, OSError, subprocess.TimeoutExpired) as error:
        return {"error": str(error)}


def requests(agent: Agent) -> Requests:
    return {"drbd": report}
