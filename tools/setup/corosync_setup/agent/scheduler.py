# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Asks Pacemaker's scheduler where the resources would run after nodes have shut down."""
import itertools
import re
import subprocess
import tempfile
import time
from pathlib import Path
from xml.etree import ElementTree

from .. import Failure
from ..common.cib import Premise
from ..common.programs import must
from . import pacemaker

# These attributes of nodes and resources describe a fault or a maintenance.
OBSTACLE = re.compile(r"standby|maintenance|is-managed|shutdown|terminate"
                      r"|(#health|fail-count-|last-failure-).*")
_serial = itertools.count()     # The ids in a CIB must be unique.


def _child(parent: ElementTree.Element, tag: str, name: str) -> ElementTree.Element:
    found = parent.find(tag)
    return ElementTree.SubElement(parent, tag, id=name) if found is None else found


def _attribute_set(state: ElementTree.Element, name: str, value: str) -> None:
    number = state.get("id", "")
    attributes = _child(_child(state, "transient_attributes", number), "instance_attributes",
                        f"status-{number}")
    attributes[:] = [old for old in attributes if old.get("name") != name]
    ElementTree.SubElement(attributes, "nvpair", id=f"corosync-setup-{number}-{next(_serial)}",
                           name=name, value=value)


def _options_reset(config: ElementTree.Element) -> None:
    """Only symmetric-cluster belongs to the constraints."""
    kept = config.findall(".//nvpair[@name='symmetric-cluster']")
    config.clear()
    options = ElementTree.SubElement(config, "cluster_property_set", id="corosync-setup")
    options.extend(kept)
    for name, value in ("stonith-enabled", "false"), ("no-quorum-policy", "ignore"):
        ElementTree.SubElement(options, "nvpair", id=f"corosync-setup-{name}", name=name,
                               value=value)


def _score_names(cib: ElementTree.Element) -> list[str]:
    return sorted({name for pair in cib.iter("nvpair")
                   if (name := pair.get("name", "")).startswith("master-")})


def _scores_set(cib: ElementTree.Element) -> None:
    for name in _score_names(cib):
        for state in cib.iterfind("status/node_state"):
            _attribute_set(state, name, "1")


def _idealise(cib: ElementTree.Element, names: list[str]) -> None:
    """Makes a new cluster in which only the constraints limit placement.

    All nodes are online, and have the measurements of the named ones, such as their connectivity
    and promotion scores.
    """
    for config in cib.findall("configuration/crm_config"):
        _options_reset(config)
    for pairs in cib.findall(".//nvpair/.."):
        pairs[:] = [pair for pair in pairs if not OBSTACLE.fullmatch(pair.get("name", ""))]
    states = cib.findall("status/node_state")
    measured = {pair.get("name", ""): pair.get("value", "")
                for state in sorted(states, key=lambda each: each.get("uname") in names)
                for pair in state.iter("nvpair")}
    measured.update(dict.fromkeys(_score_names(cib), "1"))
    for state in states:
        state[:] = []
        state.attrib.update(in_ccm="true", crmd="online", join="member", expected="member")
        for name, value in measured.items():
            _attribute_set(state, name, value)


def _scheduler_run(file: Path, *options: str) -> None:
    """Replaces the file with the result."""
    result = file.with_name("after.xml")
    must("env", f"TMPDIR={file.parent}", "crm_simulate", "--quiet", *options, f"--xml-file={file}",
         f"--save-output={result}")
    result.replace(file)


def _score_copy(cib: ElementTree.Element, node: str, old: str, new: str) -> None:
    """The scheduler looks up a promotion score by the name in the history.

    A transient attribute overrides a permanent one.
    """
    states = [each for each in cib.iterfind("status/node_state") if each.get("uname") == node]
    nodes = [each for each in cib.iterfind("configuration/nodes/node") if each.get("uname") == node]
    scores = [pair.get("value", "") for owner in states + nodes for pair in owner.iter("nvpair")
              if pair.get("name") == f"master-{old}"]
    if scores:
        _attribute_set(states[0], f"master-{new}", scores[0])


def _history_rename(cib: ElementTree.Element, directory: Path) -> None:
    """The history of a clone that is no longer globally unique keeps its instance numbers.

    The controller then records an action under the "long-id" of the transition graph.  crm_simulate
    may record it under the "id", so that the old entry would remain as a second instance.
    """
    history = {(state.get("uname"), entry.get("id", "")): entry
               for state in cib.iterfind("status/node_state")
               for entry in state.iter("lrm_resource")}
    if not any(":" in name for _, name in history):
        return
    file, graph = directory / "numbered.xml", directory / "graph.xml"
    file.write_bytes(ElementTree.tostring(cib))
    _scheduler_run(file, "--run", f"--save-graph={graph}")
    for action in ElementTree.parse(graph).iterfind("synapse/action_set/rsc_op"):
        node = action.attrib["on_node"]
        for resource in action.iterfind("primitive[@long-id]"):
            name, numbered = resource.attrib["id"], resource.attrib["long-id"]
            if (node, numbered) in history and (node, name) not in history:
                history[node, name] = history.pop((node, numbered))
                history[node, name].set("id", name)
                _score_copy(cib, node, numbered, name)


def _simulate(names: list[str], premise: Premise) -> str:
    cib = ElementTree.fromstring(must("cibadmin", "--query"))
    if premise is Premise.IDEAL:
        _idealise(cib, names)
    elif premise is Premise.SCORED:
        _scores_set(cib)
    for state in cib.iterfind("status/node_state"):
        if state.get("uname") in names:
            _attribute_set(state, "shutdown", str(int(time.time())))
    with tempfile.TemporaryDirectory() as directory:
        _history_rename(cib, Path(directory))
        file = Path(directory, "before.xml")
        file.write_bytes(ElementTree.tostring(cib))
        # A new cluster needs a second transition for what depends on a promotion.
        for _ in range(2 if premise is Premise.IDEAL else 1):
            _scheduler_run(file, "--simulate")
        # crm_mon 2.1.5 crashes on the history of an instance number that is no longer in use.
        return pacemaker.status_xml("--exclude=failcounts,operations", CIB_file=str(file))


def forecast(names: list[str], premise: str) -> dict[str, str]:
    """Changes only a copy of the CIB.  Returns "status" or "error"."""
    try:
        return {"status": _simulate(names, Premise(premise))}
    except (Failure, OSError, ValueError, ElementTree.ParseError,
            subprocess.TimeoutExpired) as error:
        return {"error": str(error)}
