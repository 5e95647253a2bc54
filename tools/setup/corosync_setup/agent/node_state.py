# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Writes and deletes the record of a node in the CIB.  services/node_state.py says why."""
import os
import subprocess
from contextlib import suppress
from functools import partial
from xml.etree import ElementTree

from ..common.cib import CIB_FILE, forgetting, xml_read
from ..common.programs import command_within, must
from . import pacemaker
from .core import Agent, Requests

FORGET_S = 5
LIST_S = 20     # the fencer may have to ask each device for its hosts
# The controller replaces this value when it updates the state.
ORIGIN = "corosync-setup"
# Pacemaker 2.1.7 and later write times for in_ccm and crmd, but still read these words.
DOWN = {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "down",
        "crm-debug-origin": ORIGIN}


def _delete(name: str) -> None:
    """Deletes our own record, unless the controller has updated it."""
    state = f"/cib/status/node_state[@uname='{name}'][@crm-debug-origin='{ORIGIN}']"
    for path in f"/cib/configuration/nodes/node[@id={state}/@id]", state:
        must("cibadmin", "--delete", f"--xpath={path}")


def _create(agent: Agent, number: int, name: str, members: list[int]) -> bool:
    """The state comes first, because a configured node without one is fenced.

    A member that is cut off changes only its own CIB, which would be the newest one at its next
    start.  So the record is deleted if members go missing.  The last write changes nothing, and
    returns when they have the others or are excluded.
    """
    node = {"id": str(number), "uname": name}
    state = ElementTree.Element("node_state", {**node, **DOWN})
    for action, scope, entry in (("--create", "status", state),
                                 ("--create", "nodes", ElementTree.Element("node", node)),
                                 ("--modify", "status", state)):
        must("cibadmin", action, f"--scope={scope}",
             f"--xml-text={ElementTree.tostring(entry, encoding='unicode')}")
        if set(members) - set(agent.joined()):
            _delete(name)
            return False
    return True


def _forget(number: int, name: str) -> None:
    """A busy controller must not delay the rest of a removal, so this is one short attempt."""
    if os.path.exists(CIB_FILE):
        with suppress(subprocess.TimeoutExpired):
            command_within(FORGET_S, *forgetting(not pacemaker.is_stopped(), number, name))


def _can_fence(name: str) -> bool:
    """Whether the fencer of this host has a device for that node."""
    listed = must("stonith_admin", "--output-as=xml", f"--timeout={LIST_S}", f"--list={name}")
    return xml_read(listed).find(".//item") is not None


def requests(agent: Agent) -> Requests:
    return {"node_state_create": partial(_create, agent), "node_state_forget": _forget,
            "node_state_delete": _delete, "node_state_can_fence": _can_fence}
