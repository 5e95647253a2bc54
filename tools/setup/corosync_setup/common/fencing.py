# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The state and the times of Pacemaker and sbd on one host."""
from __future__ import annotations

import json
import re
from contextlib import suppress
from typing import NamedTuple
from xml.etree import ElementTree

SBD_USUAL_S = 5
DISK_UNKNOWN = 0, 0
TRUE = {"true", "yes", "y", "on", "1"}
UNITS_US = {"ms": 1000, "us": 1, "s": 10 ** 6, "m": 60 * 10 ** 6, "h": 3600 * 10 ** 6}
RENAMED_SINCE = 3, 0, 2     # the first Pacemaker that knows options such as fencing-enabled


def _by_id(nodes: tuple[str, ...]) -> dict[int, str]:
    pairs = (str(node).partition(" ") for node in nodes)
    return {int(number): name for number, _, name in pairs
            if re.fullmatch("[0-9]{1,10}", number) and name}


class Fencing(NamedTuple):
    installed: bool = False     # this and all before watchdog_s are about Pacemaker
    enabled: bool = False
    runs: bool = False
    configured: bool = False
    fences: bool = False
    in_maintenance: bool = False
    has_resources: bool = False
    lacks_device: bool = False          # no fence device is configured
    standby: tuple[str, ...] = ()       # the ids of nodes
    unclean: tuple[str, ...] = ()
    wait_ms: int = 0            # stonith-watchdog-timeout
    limit_ms: int = 0           # stonith-timeout, if it is set
    renamed: tuple[str, ...] = ()       # the options whose names begin with "fencing"
    watchdog_s: int = 0         # of an sbd without a disk that runs or is enabled
    disk_s: tuple[int, ...] = ()        # the watchdog and msgwait of one with a disk
    sbd: str = ""               # "absent", or "outdated" if its file or disk is newer than it
    failed: tuple[str, ...] = ()        # the programs that gave no readable answer
    missing: tuple[str, ...] = ()       # those that are not installed
    has_watchdog_device: bool = False   # fence_watchdog is configured
    nodes: tuple[str, ...] = ()         # "ID NAME" of each node that a running Pacemaker lists
    maintained: tuple[str, ...] = ()    # the ids of the nodes that are in maintenance
    is_stopping: bool = False           # Pacemaker does not count as running then
    stored_nodes: tuple[str, ...] = ()  # as `nodes`, from the CIB of a stopped Pacemaker
    lists_resources: bool = False       # the CIB has others than fence devices
    ignores_quorum: bool = False        # no-quorum-policy
    is_disk_late: bool = False          # the disk of sbd is unknown, because it was too slow

    @property
    def lacks_fencing(self) -> bool:
        has_no_means = self.lacks_device and not self.wait_ms
        return self.configured and (has_no_means or not self.fences)

    @property
    def node_names(self) -> dict[int, str]:
        return _by_id(self.nodes)

    @property
    def stored_names(self) -> dict[int, str]:
        return _by_id(self.stored_nodes)

    @classmethod
    def read(cls, text: str) -> Fencing | None:
        with suppress(ValueError, TypeError, AttributeError, RecursionError):
            result = cls(**{name: tuple(value) if isinstance(value, list) else value
                            for name, value in json.loads(text).items()})
            if ([*map(type, result)] == [*map(type, cls())]
                    and [*map(type, result.disk_s)] in ([], [int, int])):
                return result
        return None


def time_ms(text: str) -> int:
    """Reads a time as sbd and Pacemaker do, by the first letters of its unit.  0: it is invalid."""
    found = re.match(r"\s*([-+]?[0-9]{1,18})[.0-9]*\s*(ms|us|s|m|h|$)", text.lower())
    return int(found[1]) * UNITS_US[found[2] or "s"] // 1000 if found else 0


def tree_of(text: str) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(text)
    except ElementTree.ParseError:
        return ElementTree.Element("nothing")


def options_section(cib: ElementTree.Element) -> str:
    return "".join(ElementTree.tostring(each, "unicode") for each in cib.iter("crm_config"))


def primitives(cib: ElementTree.Element) -> list[tuple[ElementTree.Element, ElementTree.Element]]:
    """Returns each primitive with the element that names its agent: its template, or itself."""
    templates = {each.get("id"): each for each in cib.iterfind("configuration/resources/template")}
    return [(each, templates.get(each.get("template"), each))
            for each in cib.iterfind("configuration/resources//primitive")]


def with_options(facts: Fencing, section: str, version: str = "") -> Fencing:
    """A Pacemaker that knows the names that begin with "fencing" prefers them.

    The default version is that of the DC, which is the oldest one among the members.
    """
    given = {pair.get("name", ""): pair.get("value", "").lower()
             for pair in tree_of(section).iter("nvpair")}
    numbers = re.findall("[0-9]+", version or given.get("dc-version", ""))
    knows_new_names = tuple(map(int, numbers[:3])) >= RENAMED_SINCE
    renamed = {name.replace("fencing-", "stonith-"): value for name, value in given.items()
               if knows_new_names and name.startswith("fencing-")}
    options = {**given, **renamed}

    def ms(name: str) -> int:
        return time_ms(options.get(name, ""))

    return facts._replace(configured=bool(section),
                          fences=options.get("stonith-enabled", "true") in TRUE,
                          in_maintenance=options.get("maintenance-mode") in TRUE,
                          wait_ms=ms("stonith-watchdog-timeout"), limit_ms=ms("stonith-timeout"),
                          renamed=tuple(renamed),
                          ignores_quorum=options.get("no-quorum-policy") == "ignore")
