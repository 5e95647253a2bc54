# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Queries and controls the Pacemaker of a host."""
import os
import re
import shutil
import subprocess
import time

from .. import Failure
from ..common import delays
from ..common.cib import CIB_FILE, forgetting, xml_read
from ..common.crm_mon import Status
from ..common.programs import command, command_within, ending, must
from .core import Agent, Requests

STATUS_S = 30
SBD_CONNECT_S = 6       # sbd tries to connect to a starting Pacemaker once per second.


def _controller(name: str | None = None) -> str:
    """Returns the state of a node's controller, by default of this one, or nothing."""
    name = name or command("crm_node", "--name").stdout.strip()
    done = command("crmadmin", "--quiet", f"--status={name}")
    return next((word for word in (done.stdout + done.stderr).split() if word[:2] == "S_"), "")


def _is(state: str) -> bool:
    return command("systemctl", f"is-{state}", "pacemaker").returncode == 0


def state() -> str:
    """Returns systemd's ActiveState.  A start that waits for another unit counts as activating."""
    unit = dict(re.findall(r"(\w+)=(.*)", command(
        "systemctl", "show", "--property=ActiveState,Job", "pacemaker").stdout))
    shown: str = unit.get("ActiveState", "inactive")
    return "activating" if unit.get("Job") and shown in ("inactive", "failed") else shown


def is_stopped() -> bool:
    """Whether no process of Pacemaker can write the CIB."""
    return state() in ("inactive", "failed")


def status_xml(*options: str, **environment: str) -> str:
    """The fencing history would need an answer from the fencer."""
    done = command_within(STATUS_S, "crm_mon", "--output-as=xml", "--inactive",
                          "--exclude=fencing", *options, **environment)
    if done.returncode != 0:
        errors = re.findall(r"<error>(.*?)</error>", done.stdout, re.S)
        raise Failure(f"crm_mon failed: {' '.join(errors) or done.stderr.strip() or ending(done)}")
    return done.stdout


def _blocked() -> str | None:
    """Pacemaker no longer answers near the end of its stop."""
    try:
        now, own = Status(xml_read(status_xml())), must("crm_node", "--name").strip()
    except (Failure, subprocess.TimeoutExpired):
        return None
    for text in now.stop_suspects(own):
        delays.report(text)
    return now.stop_obstacle(own)


def _sbd_failure() -> list[str] | None:
    """Returns the last messages of sbd, if it is enabled and has failed."""
    unit = dict(re.findall(r"(\w+)=(.*)", command(
        "systemctl", "show", "--property=ActiveState,Job,RequiredBy", "sbd").stdout))
    has_failed = unit.get("ActiveState") == "failed" and not unit.get("Job")
    if not has_failed or not unit.get("RequiredBy"):
        return None
    return command("journalctl", "--boot", "--quiet", "--identifier=sbd", "--lines=2",
                   "--output=cat").stdout.splitlines()


def _unmanaged() -> list[str]:
    """Returns the resources that would go on running here after Pacemaker's stop."""
    if state() != "active":
        return []
    tree = xml_read(status_xml())
    # Only the controller tells the node's name, and it does not answer until it has started.
    if tree.find(".//resource[@managed='false']") is None:
        return []
    return Status(tree).unmanaged(must("crm_node", "--name").strip())


def _sbd_connection_await() -> None:
    """If Pacemaker stops before sbd has connected to its CIB, it waits for sbd for ever."""
    if command("systemctl", "is-active", "sbd").returncode != 0:
        return
    started_us = command("systemctl", "show", "--value", "--property=ActiveEnterTimestampMonotonic",
                         "pacemaker").stdout.strip()
    if started_us.isdigit():
        age_s = max(time.monotonic() - int(started_us) / 1e6, 0)
        time.sleep(max(SBD_CONNECT_S - age_s, 0))


def _service(action: str) -> str:
    if action == "stop":
        _sbd_connection_await()
    return must("systemctl", "--no-block", action, "pacemaker")


def _is_settled() -> bool:
    """Whether this node has joined an idle DC, which has then probed its resources."""
    try:
        tree, own = xml_read(status_xml()), must("crm_node", "--name").strip()
        states = [_controller(each.get("name"))
                  for each in tree.iterfind("summary/current_dc[@present='true']")]
    except (Failure, subprocess.TimeoutExpired):
        return False
    now = Status(tree)
    return states == ["S_IDLE"] and own in now.online and own not in now.maintained


def _known(number: int) -> str | None:
    """Returns the name under which the controller or the configuration has the node."""
    stored = [] if _is("active") else ["env", f"CIB_file={CIB_FILE}"]
    if stored and not (os.path.exists(CIB_FILE) and shutil.which("cibadmin")):
        return None
    cache = "" if stored else must("crm_node", "--list")
    if cached := re.search(rf"^{number} (\S+)", cache, re.M):
        return cached[1]
    node = xml_read(must(*stored, "cibadmin", "--query")).find(f".//nodes/node[@id='{number}']")
    return None if node is None else node.get("uname", str(number))


def requests(agent: Agent) -> Requests:
    return {
        "pacemaker_is": _is, "pacemaker_unmanaged": _unmanaged, "pacemaker_known": _known,
        "pacemaker_forget": lambda number, name: must(*forgetting(_is("active"), number, name)),
        "pacemaker_status": status_xml, "pacemaker_blocked": _blocked,
        "pacemaker_sbd_failure": _sbd_failure, "pacemaker_is_settled": _is_settled,
        "pacemaker_cib": lambda: must("cibadmin", "--query"),
        "pacemaker_controller": _controller, "pacemaker_state": state,
        "pacemaker_service": _service,
        "pacemaker_maintenance": lambda on: must(
            "crm_attribute", "--type=crm_config", "--name=maintenance-mode",
            "--update=true" if on else "--delete")}
