# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Asks Pacemaker's scheduler where the resources would run after nodes have shut down."""
from __future__ import annotations

import subprocess
import tempfile
import time
from pathlib import Path
from xml.etree import ElementTree

from . import Failure, pacemaker
from .agent import must


def _child(parent: ElementTree.Element, tag: str, name: str) -> ElementTree.Element:
    found = parent.find(tag)
    return ElementTree.SubElement(parent, tag, id=name) if found is None else found


def _shutdown_request(state: ElementTree.Element) -> None:
    """Sets the attribute as a controller does that is asked to stop."""
    number = state.get("id", "")
    attributes = _child(_child(state, "transient_attributes", number), "instance_attributes",
                        f"status-{number}")
    for old in attributes.findall("nvpair[@name='shutdown']"):
        attributes.remove(old)
    ElementTree.SubElement(attributes, "nvpair", id=f"status-{number}-shutdown", name="shutdown",
                           value=str(int(time.time())))


def _constraints_remove(cib: ElementTree.Element) -> None:
    """An opt-in cluster would run nothing without them."""
    for constraints in cib.iterfind("configuration/constraints"):
        constraints.clear()
    for option in cib.iterfind("configuration/crm_config//nvpair[@name='symmetric-cluster']"):
        option.set("value", "true")


def _simulate(names: list[str], has_constraints: bool) -> str:
    cib = ElementTree.fromstring(must("cibadmin", "--query"))
    if not has_constraints:
        _constraints_remove(cib)
    for state in cib.iterfind("status/node_state"):
        if state.get("uname") in names:
            _shutdown_request(state)
    with tempfile.TemporaryDirectory() as directory:
        before, after = Path(directory, "before.xml"), Path(directory, "after.xml")
        before.write_bytes(ElementTree.tostring(cib))
        must("env", f"TMPDIR={directory}", "crm_simulate", "--quiet", "--simulate",
             f"--xml-file={before}", f"--save-output={after}")
        return pacemaker.status_xml(CIB_file=str(after))


def forecast(names: list[str], has_constraints: bool) -> dict[str, str]:
    """Runs on a host, and changes only a copy of the CIB.  Returns "status" or "error"."""
    try:
        return {"status": _simulate(names, has_constraints)}
    except (Failure, OSError, ValueError, ElementTree.ParseError,
            subprocess.TimeoutExpired) as error:
        return {"error": str(error)}
