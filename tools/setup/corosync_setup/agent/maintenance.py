# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The requests for Pacemaker's maintenance during a switch."""
import re
import tempfile
from xml.etree import ElementTree

from ..common.cib import MAINTENANCE
from ..common.programs import must
from .core import Agent, Requests


def _forecast() -> list[str]:
    """Returns what Pacemaker would interrupt without the maintenance."""
    cib = ElementTree.fromstring(must("cibadmin", "--query"))
    for pair in cib.iterfind(MAINTENANCE):
        pair.set("value", "false")
    with tempfile.NamedTemporaryFile() as file:
        ElementTree.ElementTree(cib).write(file.name)
        plan = must("crm_simulate", "--run", "--xml-file", file.name)
    return [" ".join(line.split()) for line in re.findall(
        r"\* ((?:Stop|Restart|Recover|Move|Migrate|Demote|Fence) .*)",
        plan.partition("Transition Summary")[2])]


def _managed() -> list[str]:
    status = ElementTree.fromstring(must("crm_mon", "--output-as=xml"))
    return [each.get("id", "") for each in status.iterfind(".//resource[@managed='true']")]


def requests(agent: Agent) -> Requests:
    return {"maintenance_forecast": _forecast, "maintenance_managed": _managed,
            "maintenance_set": lambda value: must(
                "crm_attribute", "--type=crm_config", "--name=maintenance-mode",
                "--delete" if value is None else f"--update={value}"),
            "maintenance_attribute": lambda name, value: must(
                "attrd_updater", f"--name={name}", f"--update={value}")}
