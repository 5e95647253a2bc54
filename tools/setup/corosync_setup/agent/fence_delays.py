# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The times that Pacemaker's configuration adds to a fence.

The agent reads them, because the configuration has passwords and must not leave its host.
"""
import re
from contextlib import suppress
from subprocess import CompletedProcess
from typing import Callable
from xml.etree import ElementTree

from ..common.fence_delays import Delays
from ..common.fencing import time_ms
from .fencing import CIB_QUERY


def duration_ms(value: str) -> int:
    """Reads a time such as "5", "1min" or "PT1M30S".  Of "n1:0;n2:5s" the longest one counts."""
    times = [0]
    for word in re.split(r"[;,\s]+(?![a-z]+$)", value.strip().lower()):
        word = word.rpartition(":")[2]
        parts = re.findall(r"[0-9]{1,9}(?:\.[0-9]*)?\s*[a-z]*", word)
        times.append(sum(map(time_ms, parts)) * (not word.startswith("-")))
    return max(times)


def _longest_ms(element: ElementTree.Element, path: str, name: str) -> int:
    """Rules may choose between several values."""
    return max((duration_ms(pair.get("value", "")) for pair in
                element.iterfind(f"{path}/nvpair[@name='{name}']")), default=0)


def _device_delay(device: ElementTree.Element) -> tuple[int, list[str]]:
    """pcmk_delay_max includes pcmk_delay_base.  The agent itself waits for `delay`."""
    most, base, own = (_longest_ms(device, "instance_attributes", name)
                       for name in ("pcmk_delay_max", "pcmk_delay_base", "delay"))
    names = ["pcmk_delay_max" if most else "pcmk_delay_base"] * bool(most or base)
    return (most or base) + own, [f"{name} of {device.get('id')}"
                                  for name in names + ["delay"] * bool(own)]


def delays_of(cib: ElementTree.Element) -> Delays:
    """The devices of one level of the topology run one after the other."""
    devices = {each.get("id", ""): _device_delay(each) for each in cib.iter("primitive")
               if each.get("class") == "stonith" and each.get("type") != "fence_watchdog"}
    fences: list[list[str]] = [[], *([name] for name in devices)]
    fences += [[name for name in level.get("devices", "").split(",") if name in devices]
               for level in cib.iter("fencing-level")]
    slowest = max(fences, key=lambda names: sum(devices[name][0] for name in names))
    options = ".//crm_config/cluster_property_set"
    return Delays(len(devices), sum(devices[name][0] for name in slowest),
                  ", ".join(key for name in slowest for key in devices[name][1]),
                  _longest_ms(cib, options, "priority-fencing-delay"),
                  _longest_ms(cib, options, "transition-delay"))


def look(run: Callable[..., CompletedProcess[str]]) -> Delays | None:
    """None: no Pacemaker answers on this host."""
    with suppress(ElementTree.ParseError):
        return delays_of(ElementTree.fromstring(run(*CIB_QUERY).stdout))
    return None
