# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Makes the judge's picture from the findings of the hosts."""
import shlex
from dataclasses import replace
from typing import Iterator, Mapping

from .common.cib import forgetting
from .common.fencing import Fencing
from .findings import Findings, View
from .forecast import Forecast
from .judge import Machine, Picture, Unlisted
from .rules import Rules
from .settings import LINKS_MAX, WITNESS, Settings

UNLOADED_KEY = "older than the file"
TIMES = "totem.token", "totem.token_coefficient", "totem.silence_timeout"


def _channel(file: Settings) -> dict[str, str]:
    transport = file.keys.get("totem.transport", "knet")
    channel = {"transport": transport.replace("knet", "udpu"),
               "name": file.keys.get("totem.cluster_name", ""),
               "cipher": file.cipher}
    # Each node has an entry for each link, so that the loss of a link is a difference.
    for node in file.nodes:
        for link in range(LINKS_MAX):
            address = node.addresses.get(link)
            channel[f"{node.id} {link}"] = f"{address} {file.port(link, node)}" if address else ""
    return channel


def _unwitnessed(file: Settings, silence_ms: int | None) -> Rules:
    silence_ms = file.remarks.silence_ms if silence_ms is None else silence_ms
    if not file.has_provider:
        return Rules(silence_ms=silence_ms)
    quorum = file.quorum
    # sbd reads two_node also if it is not in effect.
    options = [name for name in ("two_node", "allow_downscale") if file.is_on(f"quorum.{name}")]
    return Rules(file.votes, file.number("quorum.expected_votes"), quorum["device_votes"],
                 frozenset(options + ["wait_for_all"] * quorum["wait_for_all"]),
                 quorum["tie_node"], quorum["device_sync_timeout_ms"], silence_ms,
                 file.keys.keys().isdisjoint(TIMES), _channel(file), spec=quorum["spec"],
                 allows_two_sides=quorum["allows_two_sides"] and not quorum["two_node"])


def witnessed(file: Settings, silence_ms: int | None = None) -> Rules:
    """Returns what the file means with a witness, which replaces two_node and the tie breaker."""
    return replace(_unwitnessed(file, silence_ms), tie_node=0, has_witness=True,
                   options=frozenset(["wait_for_all"] * file.is_on("quorum.wait_for_all")),
                   witness_ms=file.quorum["witness_timeout_ms"],
                   spec=file.quorum["spec" if file.has_witness else "spec_witnessed"] or "")


def rules_of(file: Settings, silence_ms: int | None = None) -> Rules:
    if file.has_witness:
        return witnessed(file, silence_ms)
    return replace(_unwitnessed(file, silence_ms), has_idle_witness=WITNESS in file.keys)


def renamings(known: Mapping[int, str], file: Settings) -> list[str]:
    """Describes the nodes whose `name` in the file is not the known one, such as Pacemaker's."""
    return [f"{known[node.id]} to {node.names[0]}" for node in file.nodes
            if "name" in node.keys and node.id in known
            and known[node.id].lower() != node.names[0].lower()]


def _files(found: Findings) -> tuple[Rules, str] | None:
    if not found.file:
        return None
    said = found.remarks()
    return (rules_of(found.file, said.silence_ms if said else 0),
            (found.secret() or "") * found.file.is_encrypted)


def _in_use(found: Findings) -> tuple[Rules, str]:
    rules, key = _files(found) or (Rules(), "")
    loaded = found.loaded()
    if not loaded or loaded is found.file:
        return rules, key
    is_unloaded = found.has_unloaded_key() or not key
    return rules_of(loaded), (UNLOADED_KEY if is_unloaded else key) * loaded.is_encrypted


def _unlisted(names: Mapping[int, str], facts: Mapping[int, Fencing], shared: Fencing
              ) -> Iterator[Unlisted]:
    """While Pacemaker runs nowhere, the stored CIB of any node may be the newest."""
    known = shared.node_names if shared.runs else {
        number: name for each in facts.values() for number, name in each.stored_names.items()}
    listed = {name.lower() for name in names.values()}
    for number, name in sorted(known.items()):
        if number in names or name.lower() in listed:
            continue
        line = shlex.join(forgetting(shared.runs, number, name))
        remedy = (f"Repeat 'corosync-setup remove' if it was interrupted. Or run: {line}"
                  if shared.runs else f"Run on each node: {line}")
        yield Unlisted(name, str(number) in shared.unclean or not shared.runs, remedy)


def picture_make(names: Mapping[int, str], found: Mapping[int, Findings], view: View, source: int,
                 forecast: Forecast | None = None) -> Picture:
    """The members use what `source` has loaded, and so do the nodes whose files are not known."""
    rules, key = _in_use(found.get(source, Findings()))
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
    file = found.get(source, Findings()).file
    listed = {node.id: node.names[0] for node in file.nodes} if file and file.has_list else {}
    unlisted = tuple(_unlisted({**listed, **names}, facts, shared)) if listed else ()
    votes = {number: member.votes for number, member in view.members.items()}
    return Picture(rules, key, machines, view.quorate, view.needed or 0, shared.fences,
                   shared.has_resources, shared.wait_ms,
                   any("proxmox" in each.answers for each in found.values()),
                   max((each.patience_ms() for each in found.values()), default=0),
                   limit_ms=shared.limit_ms, renamed=shared.renamed,
                   has_watchdog_device=shared.has_watchdog_device,
                   pacemaker_names=shared.node_names, unlisted=unlisted,
                   votes=votes if any(votes.values()) else {}, forecast=forecast or Forecast())
