# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads from the CIB which devices would fence a node.  No device is contacted."""
import re
from contextlib import suppress
from typing import Callable, NamedTuple
from xml.etree.ElementTree import Element

from ..common.fencing import primitives
from .fence_delays import duration_ms

WATCHDOG = "watchdog"       # the device that Pacemaker adds for sbd without a disk


def _map(text: str) -> dict[str, str]:
    """Reads a value such as "n1:5;n2:0" into a table by the names of the nodes."""
    return {node.lower(): value for node, value in re.findall(r"([^\s;:=]+)[:=]([^\s;]*)", text)}


class Device(NamedTuple):
    name: str
    parameters: dict[str, str]
    is_watchdog: bool

    @property
    def asks_agent(self) -> bool:
        """Whether only the agent knows the nodes that this device can fence."""
        return self._check not in ("static-list", "none")

    @property
    def _check(self) -> str:
        has_list = self.parameters.keys() & {"pcmk_host_list", "pcmk_host_map"}
        usual = "static-list" if has_list else "none" if self.is_watchdog else "dynamic-list"
        return self.parameters.get("pcmk_host_check", usual).lower()

    def may_fence(self, node: str) -> bool:
        listed = re.findall(r"[^\s,;]+", self.parameters.get("pcmk_host_list", "").lower())
        mapped = _map(self.parameters.get("pcmk_host_map", ""))
        return self._check != "static-list" or node.lower() in (*listed, *mapped)

    def delay_ms(self, node: str) -> tuple[int, int]:
        """Returns the least and the most.  pcmk_delay_max includes pcmk_delay_base.

        The fencer counts whole seconds, and a random delay stays below pcmk_delay_max.
        """
        base = self.parameters.get("pcmk_delay_base", "")
        base_s, max_s, own_s = (duration_ms(text) // 1000 for text in (
            _map(base).get(node.lower(), "") if ":" in base else base,
            self.parameters.get("pcmk_delay_max", ""), self.parameters.get("delay", "")))
        least_s = min(base_s, max_s or base_s)
        return 1000 * (least_s + own_s), 1000 * (max(least_s, max_s - 1) + own_s)


def _parameters(cib: Element, *owners: Element) -> dict[str, str]:
    """The first value counts.  A set or a pair may refer to another one."""
    def actual(element: Element) -> Element:
        name = element.get("id-ref")
        return next((each for each in cib.iter(element.tag) if each.get("id") == name), element
                    ) if name else element

    found: dict[str, str] = {}
    for owner in owners:
        for pairs in map(actual, owner.iterfind("instance_attributes")):
            for pair in pairs.iterfind("nvpair"):
                source = actual(pair)
                found.setdefault(pair.get("name", source.get("name", "")), source.get("value", ""))
    return {name: value for name, value in found.items() if value}


def _is_level_of(cib: Element, level: Element, node: str) -> bool:
    if attribute := level.get("target-attribute"):
        owners = [each for each in cib.iterfind("configuration/nodes/node")
                  if each.get("uname") == node]
        return _parameters(cib, *owners).get(attribute) == level.get("target-value")
    if pattern := level.get("target-pattern"):
        with suppress(re.error):
            return bool(re.search(pattern, node))
    return level.get("target", "").lower() == node.lower()


def _levels(cib: Element, node: str) -> list[list[str]]:
    levels = [each for each in cib.iter("fencing-level") if _is_level_of(cib, each, node)]
    return [each.get("devices", "").split(",")
            for each in sorted(levels, key=lambda each: each.get("index", "").zfill(9))]


def fences(cib: Element, node: str, has_watchdog: bool, is_usable: Callable[[str], bool]
           ) -> list[list[Device]]:
    """Returns the ways to fence the node.  Each needs all its devices, and the first is likeliest.

    A node that has levels in the topology is fenced only by these.
    """
    devices = [Device(each.get("id", ""), _parameters(cib, each, kind),
                      kind.get("type") == "fence_watchdog")
               for each, kind in primitives(cib) if kind.get("class") == "stonith"]
    able = {each.name: each for each in devices if each.may_fence(node) and is_usable(each.name)
            and (has_watchdog or not each.is_watchdog)}
    if has_watchdog and not any(each.is_watchdog for each in devices):
        able[WATCHDOG] = Device(WATCHDOG, {}, True)
    singles = sorted(able.values(), key=lambda each: (each.is_watchdog, each.delay_ms(node)))
    levels = _levels(cib, node) or [[each.name] for each in singles]
    levels += [[each.name] for each in singles if each.is_watchdog and [each.name] not in levels]
    return [[able[name] for name in level] for level in levels if able.keys() >= set(level)]
