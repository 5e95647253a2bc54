# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Pacemaker's configuration (the CIB)."""
from __future__ import annotations

import re
from enum import Enum
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from .. import Failure

CIB_FILE = "/var/lib/pacemaker/cib/cib.xml"
MAINTENANCE = "configuration/crm_config//nvpair[@name='maintenance-mode']"
CIB = Path(CIB_FILE).parent


class Premise(str, Enum):
    """The cluster for which the scheduler makes a forecast."""

    ACTUAL = "actual"
    SCORED = "scored"       # the agents have set promotion scores on all nodes
    IDEAL = "ideal"         # only the constraints limit placement


def xml_read(text: str) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(text)
    except (ElementTree.ParseError, UnicodeError) as error:
        raise Failure(f"Pacemaker's answer cannot be read: {error}.") from None


def transient_attributes(cib: ElementTree.Element, node: int) -> dict[str, str]:
    """Pacemaker forgets these at its end, though they decide where resources run."""
    pairs = cib.iterfind(f"status/node_state[@id='{node}']/transient_attributes//nvpair")
    return {name: pair.get("value", "") for pair in pairs if pair.get("value")
            and not re.fullmatch("#.*|shutdown|terminate", name := pair.get("name", ""))}


def remote_nodes(cib: ElementTree.Element) -> list[str]:
    """Guest nodes and bundles with a resource are remote nodes too."""
    return [each.get(key, "") for key, path in (
        ("id", "primitive[@provider='pacemaker'][@type='remote']"),
        ("id", "template[@provider='pacemaker'][@type='remote']"),
        ("value", "meta_attributes/nvpair[@name='remote-node']"),
        ("id", "bundle[primitive]")) for each in cib.iterfind(f"configuration/resources//{path}")]


def forgetting(is_running: bool, number: int, name: str) -> list[str]:
    if is_running:
        return ["crm_node", "--force", f"--remove={name}"]
    return ["env", f"CIB_file={CIB_FILE}", "cibadmin", "--delete", "--scope=nodes",
            f'--xml-text=<node id="{number}"/>']


class Cib(NamedTuple):
    version: list[int]
    cluster: str
    nodes: dict[str, str]       # the names by the ids
    resources: list[str]

    def is_kin(self, other: Cib) -> bool:
        """Whether both come from one cluster.  One that Pacemaker has never used has no nodes."""
        if self.nodes and other.nodes:
            return self.cluster == other.cluster and bool(self.nodes.items() & other.nodes.items())
        return self.resources == other.resources
