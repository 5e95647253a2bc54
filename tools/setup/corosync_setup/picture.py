# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Makes the judge's picture from the findings of the hosts."""
from __future__ import annotations

from dataclasses import replace
from typing import Mapping

from .fencing import Fencing
from .findings import Findings, View
from .judge import Machine, Picture, Rules
from .settings import LINKS_MAX, OFF, WITNESS, WITNESS_TIMEOUT, Settings

OPTIONS = "two_node", "wait_for_all", "allow_downscale"
TIMES = "totem.token", "totem.token_coefficient", "totem.silence_timeout"


def _number(file: Settings, key: str, default: int) -> int:
    value = file.keys.get(key, "")
    return int(value) if value.isdecimal() else default


def _channel(file: Settings) -> dict[str, str]:
    transport = file.keys.get("totem.transport", "knet")
    channel = {"transport": transport.replace("knet", "udpu"),
               "name": file.keys.get("totem.cluster_name", ""),
               "cipher": file.keys.get("totem.crypto_cipher", "aes256") if file.is_encrypted
               else "none"}
    # Each node has an entry for each link, so that the loss of a link is a difference.
    for node in file.nodes:
        for link in range(LINKS_MAX):
            address = node.addresses.get(link)
            channel[f"{node.id} {link}"] = f"{address} {file.port(link, node)}" if address else ""
    return channel


def _unwitnessed(file: Settings, silence_ms: int | None) -> Rules:
    silence_ms = file.remarks.silence_ms if silence_ms is None else silence_ms
    if file.keys.get("quorum.provider") != "corosync_votequorum":
        return Rules(silence_ms=silence_ms)
    options = {name for name in OPTIONS if file.is_on(f"quorum.{name}")}
    expected = _number(file, "quorum.expected_votes", 0)
    if ("two_node" in options and expected != 1
            and file.keys.get("quorum.wait_for_all", "1").lower() not in OFF):
        options.add("wait_for_all")
    return Rules(file.votes, expected, file.device_votes, frozenset(options), file.tie_node,
                 _number(file, "quorum.device.sync_timeout", 30000), silence_ms,
                 file.keys.keys().isdisjoint(TIMES), _channel(file))


def witnessed(file: Settings, silence_ms: int | None = None) -> Rules:
    """Returns what the file means with a witness, which replaces two_node and the tie breaker."""
    return replace(_unwitnessed(file, silence_ms), tie_node=0, has_witness=True,
                   options=frozenset(["wait_for_all"] * file.is_on("quorum.wait_for_all")),
                   witness_ms=_number(file, WITNESS_TIMEOUT, 3000))


def rules_of(file: Settings, silence_ms: int | None = None) -> Rules:
    if file.has_witness:
        return witnessed(file, silence_ms)
    return replace(_unwitnessed(file, silence_ms), has_idle_witness=WITNESS in file.keys)


def _files(found: Findings) -> tuple[Rules, str] | None:
    if not found.file:
        return None
    said = found.remarks()
    return (rules_of(found.file, said.silence_ms if said else 0),
            (found.secret() or "") * found.file.is_encrypted)


def picture_make(names: Mapping[int, str], found: Mapping[int, Findings], view: View, source: int
                 ) -> Picture:
    """The members have the files of `source`, and so have the nodes whose files are not known."""
    rules, key = _files(found.get(source, Findings())) or (Rules(), "")
    facts = {number: found.get(number, Findings()).fencing() or Fencing() for number in names}
    # The Pacemaker of the members knows best, and a stored configuration is better than none.
    best = max(facts, default=0, key=lambda n: (
        facts[n].runs and n in view.members, facts[n].configured))
    shared = facts.get(best, Fencing())
    machines = {}
    for number, name in names.items():
        each = found.get(number, Findings())
        files = _files(each) if "key" in each.answers else None
        machines[number] = Machine(
            name, *(files or (rules, key)), bool(each.answers), number in view.members,
            number in view.members and view.members[number].has_device_vote,
            facts[number].runs or (shared.runs and not each.fencing()),
            str(number) in shared.standby,
            str(number) in shared.unclean or not shared.runs, facts[number].watchdog_s,
            number in view.able, facts[number].disk_s, facts[number].sbd,
            each.unreached().intersection(view.members if number in view.members else ()))
    # As soon as one member starts with an edited file, the ring needs quorum in that file too.
    is_unloaded = any(found[n].has_unloaded_votes() for n in view.members if n in found)
    needed = 0 if is_unloaded else view.needed or 0
    return Picture(rules, key, machines, view.quorate, needed, shared.fences,
                   shared.has_resources, shared.wait_ms,
                   any("proxmox" in each.answers for each in found.values()),
                   max((each.patience_ms() for each in found.values()), default=0),
                   limit_ms=shared.limit_ms, renamed=shared.renamed)
