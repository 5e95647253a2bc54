# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The requests about Pacemaker's resources and replica groups."""
import subprocess
from typing import Any

from .. import Failure
from . import pacemaker, replicas, scheduler
from .core import Agent, Requests


def _survey(with_pacemaker: bool) -> dict[str, Any]:
    """A service that cannot be asked must not prevent the repair of the cluster."""
    found: dict[str, Any] = {}
    questions = {"groups": replicas.survey}
    if with_pacemaker and pacemaker.state() == "active":
        questions["resources"] = pacemaker.status_xml
    for key, ask in questions.items():
        try:
            found[key] = ask()
        except (Failure, OSError, ValueError, subprocess.TimeoutExpired) as error:
            found[f"{key} error"] = str(error)
    return found


def requests(agent: Agent) -> Requests:
    return {"workload": _survey, "workload_ends_with_daemon": replicas.ends_with_daemon,
            "workload_is_on_tmpfs": replicas.is_on_tmpfs, "workload_forecast": scheduler.forecast}
