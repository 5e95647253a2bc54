# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The request about DRBD's disks."""
from __future__ import annotations

import os
import shutil
import subprocess

from .. import Failure
from ..common.programs import must
from .core import Agent, Requests

MODULE = "/sys/module/drbd"


def report() -> dict[str, str]:
    """DRBD 8.4 and 9 both have this command.  It would load a missing module, so that is tested."""
    if not (os.path.exists(MODULE) and shutil.which("drbdsetup")):
        return {}
    try:
        return {"events": must("drbdsetup", "events2", "--now", "--statistics", "all")}
    except (Failure, OSError, subprocess.TimeoutExpired) as error:
        return {"error": str(error)}


def requests(agent: Agent) -> Requests:
    return {"drbd": report}
