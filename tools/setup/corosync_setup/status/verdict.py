# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges the findings of all nodes.  The result is what status prints as JSON."""
from __future__ import annotations

from contextlib import suppress
from functools import partial
from subprocess import TimeoutExpired
from typing import Any, Callable

from .. import fallback, judge
from ..common.fencing import Fencing
from ..common.programs import command_within
from ..common.questions import json_read
from ..common.quorum import YES, predict
from ..common.sides import HOME
from ..findings import TOO_SLOW, Findings, best, library_problems
from ..forecast import Forecast
from ..options import Options
from ..picture import picture_make
from ..settings import OWN_KEYS, WITNESS, WITNESS_PREFERRED, Node, Settings
from . import proxmox, unloaded
from .unchecked import MORE_TIME, Unchecked, name_problems

Report = dict[str, Any]
PREDICT_S = 0.2
STATES = {"apart": "runs, but is outside the partition.",
          "hung": "has a daemon that does not answer."}
SYNC = "Use 'corosync-setup sync'."


def _settings(file: Settings) -> dict[str, str]:
    return {key: value for key, value in {**file.all, **file.flat()}.items()
            if not (OWN_KEYS.fullmatch(key) or key.startswith("nodelist.") or key == "totem.key")}


def some(words: list[str]) -> str:
    return ", ".join(words[:4]) + f" and {len(words) - 4} more" * (len(words) > 4)


def _preferred(plan: Report) -> dict[tuple[int, int], str]:
    """Returns the first address for each node and link in a plan of `corosync -t --json`."""
    found: dict[tuple[int, int], str] = {}
    for link in plan["links"]:
        for number, end in [*((plan["nodeid"], own) for own in link["local"]),
                            *((path["nodeid"], path["to"]) for path in link["paths"])]:
            found.setdefault((number, link["link"]), f"{end['address']} port {end['port']}")
    return found


def _address_changes(found: Findings) -> list[str]:
    """Names the first difference.  A stopped or older daemon has no two plans."""
    with suppress(TypeError, LookupError):
        plans = json_read(found.text("test"), dict)["addresses"]
        start, reload = _preferred(plans["start"]), _preferred(plans["reload"])
        return [f"After a restart, {{}} would use {start.get(end, 'no address')} for node {end[0]} "
                f"on link {end[1]}, but after a reload {reload.get(end, 'none')}. Correct the host "
                "names, or put addresses into the node list."
                for end in sorted({*start, *reload}) if start.get(end) != reload.get(end)][:1]
    return []


class Verdict:
    """`line` makes the command that a remedy names."""

    def __init__(self, nodes: dict[int, Node], found: dict[int, Findings],
                 line: Callable[..., str] = Options().line) -> None:
        self.line = line
        self.problems: list[str] = []
        self.found = {number: self._identified(number, found[number], nodes) for number in nodes}
        self.remarks: list[str] = []
        members = {number for each in self.found.values() for number in each.view().members}
        self.unchecked = {number: Unchecked(each, number in members)
                          for number, each in self.found.items() if each.answers}
        self.views = {number: view for number, each in self.found.items()
                      if (view := each.view()).members}
        self.view = best(list(self.views.values()))
        self.files = {number: each.file for number, each in self.found.items() if each.file}
        self.source = self._source()
        self.file = self.files.get(self.source)
        listed = {node.id: node for node in self.file.nodes} if self.file else {}
        self.names = {number: listed.get(number, nodes[number]).names[0] for number in sorted(nodes)
                      if not listed or number in {*listed, *self.views, *self.view.members}}
        self.picture = picture_make(self.names, self.found, self.view, self.source,
                                    Forecast(self._prediction))
        self.unloaded_dangers = self._unloaded_dangers()

    def _unloaded_dangers(self) -> list[str]:
        is_judged = self.source in self.names.keys() & self.view.members.keys()
        if not self.file or not is_judged or not self.found[self.source].pending():
            return []
        members = {number: self.names.get(number, f"node {number}") for number in self.view.members}
        return unloaded.dangers(self.picture, self.source, self.file, members, self.line)

    def _prediction(self, events: str) -> str:
        """A question about stopped nodes needs no daemon, so this machine answers it."""
        if events.startswith("resume="):
            with suppress(OSError, TimeoutExpired):
                return predict(partial(command_within, PREDICT_S), events)
        return next(filter(None, (each.prediction(events) for number, each in self.found.items()
                                  if number in self.view.members)), "")

    def _failures_borne(self) -> int:
        if told := self.picture.told:
            return told.failures_borne
        if fallback.has_open_votes([self.found[n] for n in self.views if n in self.view.members]):
            return 0
        return fallback.failures_borne(self.view, self.picture.rules.tie_node)

    @staticmethod
    def _identified(number: int, found: Findings, nodes: dict[int, Node]) -> Findings:
        """Returns a copy, which late answers do not change."""
        result, actual = Findings(), found.number("Node ID")
        if found.file and found.file.is_example and len(nodes) > 1:
            result.error = "It has the example file of the package. Use 'corosync-setup add'."
        elif actual not in (None, number):
            result.error = f"Its name leads to node {actual}."
        else:
            result.answers, result.error, result.file = dict(found.answers), found.error, found.file
        return result

    def _source(self) -> int:
        """Returns the node with which the others are compared."""
        settings = {number: _settings(file) for number, file in self.files.items()}
        texts = [file.text for file in self.files.values()]
        return max(self.files, default=0, key=lambda n: (
            n in self.view.members, not self.found[n].pending(), self.files[n].version,
            list(settings.values()).count(settings[n]), texts.count(self.files[n].text)))

    def _state(self, number: int) -> str:
        found = self.found[number]
        answered = found.answers.keys() & {"installed", "votes", "links"}
        has_errors = number in self.unchecked and "votes" in self.unchecked[number].unreadable
        if answered == {"installed"} and not has_errors:
            return "hung"
        if number in self.view.members:
            return "member"
        if not answered:
            return "unreachable"
        runs = number in self.views or found.text("links") or found.version("running")
        return "apart" if runs else "stopped"

    def _merged(self, sentences: dict[int, list[str]]) -> list[str]:
        """Nodes with the same sentence share it.  Their names replace its {}."""
        groups: dict[str, list[str]] = {}
        for number, name in self.names.items():
            for text in sentences.get(number, []):
                groups.setdefault(text, []).append(name)
        return [text.replace("{} has", "{} have" if names[1:] else "{} has")
                .replace("{}", some(names), 1) for text, names in groups.items()]

    def _node(self, number: int) -> Report:
        found, name, state = self.found[number], self.names[number], self._state(number)
        installed, running = found.version("installed"), found.version("running")
        is_compared = "key" in found.answers and bool(found.file or found.failed("keys"))
        if not found.answers:
            self.problems.append(f"{name} {'is a member, but ' * (state == 'member')}cannot be "
                                 f"asked: {found.error}")
        elif state == "stopped":
            # Pacemaker would fence the nodes that do not start with this one.
            stopped = [self.names[n] for n in self.names if self._state(n) == "stopped"]
            self.problems.append(f"{name} has no daemon. Run: {self.line('start', *stopped)}")
        elif state in STATES:
            self.problems.append(f"{name} {STATES[state]}")
        if running and installed and running != installed:
            self.problems.append(f"{name} has {installed} installed, but still runs {running}.")
        self.problems += library_problems(name, found.text("libraries"))
        return {"id": number, "name": name, "state": state, "reached": bool(found.answers),
                "compared": is_compared,
                "quorate": self.views[number].quorate if number in self.views else None,
                "version": running or installed, "installed_version": installed,
                "config_version": found.file.version if found.file else None}

    def _quorum(self) -> Report:
        view = self.view
        rivals = [self.names[number] for number, other in self.views.items()
                  if other.quorate and not set(other.members) & set(view.members)]
        hung = sum(self._state(number) == "hung" for number in self.names if number in view.members)
        has_relay = any(self.found[n].unreached() & view.members.keys() for n in self.views)
        if rivals:
            self.problems.append(f"A second partition has quorum, with {some(rivals)}.")
        if not view.quorate:
            self.problems.append("No node that has answered has quorum.")
        return {"quorate": view.quorate, "split": bool(rivals), "members": sorted(view.members),
                "votes": view.votes, "expected": view.expected, "needed": view.needed,
                "failures_borne": max(0, self._failures_borne() - hung - has_relay)}

    def _paths(self) -> list[Report]:
        """The paths to a node that is down say nothing new."""
        paths = [{"from": name, "to": self.names[to], "link": link, "fault": fault}
                 for number, name in self.names.items()
                 for to, link, fault in self.found[number].paths()
                 if to in self.names and self._state(to) in ("member", "apart")]
        if paths:
            self.problems.append("Paths between the nodes are bad.")
        return paths

    def _device(self) -> Report | None:
        if not self.file or not self.file.has_device:
            return None
        states = {}
        for number in sorted(self.view.members.keys() & self.names.keys()):
            found = self.found[number]
            states[self.names[number]] = (
                "disconnected" if found.match("device", r"^State:\s*(?!Connected)(\S)") else
                "voting" if self.view.members[number].has_device_vote else
                "stopped" if found.failed("device") else "not voting")
        stopped = [name for name in states if states[name] == "stopped"]
        for state, advice in (("disconnected", "Check corosync-qnetd and the way to it."),
                              ("stopped", f"Run: {self.line('start', *stopped)}"),
                              ("not voting", "See there: journalctl -u corosync-qdevice")):
            if names := [name for name in states if states[name] == state]:
                self.problems.append(f"The device is {state} on {some(names)}. {advice}")
        view, told = self.view, self.picture.told
        return {"host": self.file.keys.get("quorum.device.net.host"),
                "algorithm": self.file.keys.get("quorum.device.net.algorithm", "ffsplit"),
                "votes": view.device_votes, "nodes": states,
                "needed": told.quorum != YES if told else fallback.needs_device(view)}

    def _witness(self) -> Report | None:
        """Nodes that are not members have a problem of their own already."""
        states = {number: self.found[number].witness() for number in self.names
                  if number in self.view.members and "witness" in self.found[number].answers}
        path = self.file.keys.get(WITNESS) if self.file else None
        if not path and not any(state.state for state in states.values()):
            return None
        faults: dict[str, list[str]] = {}
        for number, state in states.items():
            if why := state.obstacle(number):
                faults.setdefault(why, []).append(self.names[number])
        self.problems += [f"The witness cannot give its vote to {some(names)}, because {why}."
                          for why, names in faults.items()]
        return {"path": path, "has_vote": any(state.has_vote for state in states.values()),
                "protects": (bool(states) and all(state.protects for state in states.values())
                             and self.names.keys() <= self.view.members.keys()),
                "able": [name for number, name in self.names.items() if number in self.view.able],
                "nodes": {self.names[number]: state.state or None
                          for number, state in states.items()}}

    def _loading(self, found: Findings) -> str:
        """Returns the advice for a file that is not in use.  A danger has its own remedy."""
        if self.unloaded_dangers:
            return ""
        needs_restart = any(need != "reload" for need in found.pending().values())
        return f" Run: {self.line('restart' if needs_restart else 'sync')}"

    def _file(self, number: int) -> Report | None:
        """Only the names of keys are told, because a value or an error could show a secret."""
        found, name, keys = self.found[number], self.names[number], []
        if found.failed("file"):
            fault, problem = "missing", f"has no corosync.conf. Run: {self.line('add', name)}"
        elif self.file and self.file.nodes and number not in self.file.votes:
            fault, problem = "differs", "is not in the node list of the others."
        elif found.file and self.file and (keys := sorted(
                dict(_settings(self.file).items() ^ _settings(found.file).items()))):
            fault, problem = "differs", (f"differs from {self.names.get(self.source)} in "
                                         f"{some(keys)}. {SYNC}")
        elif keys := list(found.pending()):
            fault, problem = "not in use", f"has not loaded {some(keys)}.{self._loading(found)}"
        elif found.is_invalid():
            fault, problem = "invalid", "could not start with its files. Run there: corosync -t"
        elif found.file and self.file and found.file.text != self.file.text:
            fault, problem = "differs only in its text", ""
        else:
            return None
        self.problems += [f"{name} {problem}"] * bool(problem)
        return {"node": name, "fault": fault, "keys": keys}

    def _keys(self) -> list[Report] | None:
        if not self.file or not self.file.is_encrypted:
            return None
        secrets = {number: secret for number in self.names
                   if (secret := self.found[number].secret()) is not None}
        used = [secrets[number] for number in secrets if number in self.view.members]
        used = list(filter(None, used or secrets.values()))
        usual = max(used, key=used.count, default=None)
        faults = [{"node": self.names[number], "fault": "differs" if secret else "missing"}
                  for number, secret in secrets.items() if secret != usual]
        if faults:
            self.problems.append(f"The key of {some([fault['node'] for fault in faults])} is not "
                                 f"that of the others. {SYNC}")
        return faults

    def _pacemaker_check(self) -> None:
        facts = {number: each for number in self.names if (each := self.found[number].fencing())
                 and "systemctl" not in each.failed + each.missing}
        is_used = any(each.runs for each in facts.values())
        if stopped := [self.names[number] for number, each in facts.items()
                       if number in self.view.members and each.installed and not each.runs
                       and (is_used or each.enabled)]:
            self.problems.append(f"Pacemaker is stopped on {some(stopped)}. Run: "
                                 + self.line("start", *stopped))
        if any(each.runs and each.in_maintenance for each in facts.values()):
            self.problems.append("Pacemaker is in maintenance, and recovers no resource.")
        members = {number: each for number, each in facts.items() if number in self.view.members}
        if self.file and self.file.has_witness:
            self._preference_check(self.file, members)
        elif self.file:
            self._two_node_check(self.file, members)

    def _preference_check(self, file: Settings, members: dict[int, Fencing]) -> None:
        named = file.keys.get(WITNESS_PREFERRED, "")
        preferred = int(named) if named.isdecimal() else min(file.votes)
        if not any(each.runs for each in members.values()):
            return
        if preferred in members and not members[preferred].runs:
            self.problems.append(
                f"The witness prefers {self.names[preferred]}, where Pacemaker is stopped, so a "
                f"split can stop all resources. Run '{self.line('start', self.names[preferred])}'. "
                "Or name another node with 'corosync-setup witness --preferred'.")

    def _two_node_check(self, file: Settings, members: dict[int, Fencing]) -> None:
        is_pair = file.is_on("quorum.two_node") and len(self.names) == 2 and not file.has_device
        if not is_pair or not members:
            return
        managers = [each for each in members.values() if each.runs]
        if not managers:
            self.remarks.append("Fencing, because Pacemaker does not run. two_node needs it, as "
                                "both nodes keep quorum after a split.")
        elif any(each.lacks_fencing for each in managers):
            self.problems.append("With two_node, both nodes keep quorum after a split, but "
                                 "Pacemaker has no fencing. Configure a fence device, and enable "
                                 "fencing.")

    def _dangers_check(self) -> None:
        picture = self.picture
        knows_key = "key" in self.found.get(self.source, Findings()).answers
        skipped = ["no quorum"] + ["absent nodes"] * (not knows_key)
        self.problems += [each.text for each in judge.dangers(picture) if each.kind not in skipped]

    def report(self) -> Report:
        if any("switch" in each.answers for each in self.found.values()):
            self.problems.append("A switch is not finished. When all nodes are up, run "
                                 f"'/{HOME}/corosync-setup switch', or the same with --back.")
        silent = [name for number, name in self.names.items()
                  if "votes" not in (found := self.found[number]).answers
                  and (found.answers or found.error == TOO_SLOW)]
        gaps = self._merged({number: each.problems() for number, each in self.unchecked.items()})
        if silent and not self.views:
            has_errors = any("votes" in each.unreadable for each in self.unchecked.values())
            why = "." if has_errors else f", and {some(silent)} did not answer in time. {MORE_TIME}"
            return {"status": "unknown",
                    "problems": [f"No daemon has told its members{why}", *self.problems, *gaps]}
        quorum, nodes = self._quorum(), [self._node(number) for number in self.names]
        self.problems += self.unloaded_dangers + gaps
        self.remarks += self._merged({n: each.remarks() for n, each in self.unchecked.items()})
        self.problems += self._merged({n: _address_changes(each) for n, each in self.found.items()
                                       if not name_problems(each)})
        if len({node["version"] for node in nodes} - {None}) > 1:
            self.problems.append("The nodes have different versions.")
        parts = {"cluster": self.file.keys.get("totem.cluster_name") if self.file else None,
                 "quorum": quorum, "nodes": nodes, "bad_paths": self._paths(),
                 "device": self._device(), "files": list(filter(None, map(self._file, self.names))),
                 "keys": self._keys()}
        if witness := self._witness():
            parts["witness"] = witness
        self._pacemaker_check()
        self._dangers_check()
        if self.picture.is_proxmox:
            self.problems = [*map(proxmox.without_advice, self.problems)]
        level = ("critical" if quorum["split"] or not quorum["quorate"] else
                 "warning" if self.problems else "ok")
        return {"status": level, "problems": self.problems, **parts, "not_checked": self.remarks}
