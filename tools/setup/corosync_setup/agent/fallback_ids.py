# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The node ids of daemons that do not print them.  This copy is frozen, like fallback.py."""
from __future__ import annotations

import re
from ipaddress import IPv4Address

from ..common import probe


def ids_of_names(keys: str) -> str:
    """Returns the lines for the ids that the daemon makes from host names only when it runs."""
    values: dict[str, str] = dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", keys, re.M))
    names = {node: values.get(f"{node}.ring0_addr", "") or values.get(f"{node}.name", "")
             for node in re.findall(r"^nodelist\.node\.\d+", keys, re.M)}
    lacking = [node for node in names if f"{node}.nodeid" not in values]
    found = {node: [IPv4Address(each) for each in probe.resolve(name) if ":" not in each]
             for node, name in names.items() if lacking}
    usable = {node: [each for each in found[node] if not each.is_loopback] for node in found}
    other = next((str(addresses[0]) for addresses in usable.values() if addresses), None)
    clears = values.get("totem.clear_node_high_bit", "").lower() in ("yes", "on", "true", "1")
    lines = []
    for node in lacking:
        # Debian gives a machine's own name a loopback address.
        if found[node] and not usable[node] and other and (own := probe.source(other)):
            usable[node] = [IPv4Address(own)]
        if usable[node]:
            number = int(min(usable[node])) % 2 ** (31 if clears else 32)
            lines.append(f"{node}.nodeid (u32) = {number}\n")
    return "".join(lines)
