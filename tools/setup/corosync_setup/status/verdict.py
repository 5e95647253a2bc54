# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges the findings of all nodes.  The result is what status prints as JSON."""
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
from ..denial import denial_find
from ..findings import TOO_SLOW, Findings, best, library_problems
from ..forecast import Forecast
from ..options import Options
from ..picture import picture_make, renamings
from ..settings import OWN_KEYS, WITNESS, WITNESS_PREFERRED, Node, Settings
from . import proxmox, remarks, unloaded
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
    """Names the first difference.  A stopped daemon or Corosync 3 has no two plans."""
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
        self.not_checked: list[str] = []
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
        self.renamed = renamings(self.picture.pacemaker_names, self.file) if self.file else []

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

    def _members(self) -> dict[int, Findings]:
        return {number: self.found[number] for number in self.names if number in self.view.members}

    def _has_two_node(self) -> bool:
        return any(each.has_two_node() for each in self._members().values())

    def _awaited(self) -> list[str]:
        """Returns the absent nodes, if the votes would be enough without wait_for_all."""
        view = self.view
        has_votes = 0 < (view.needed or 0) <= (view.votes or 0)
        waits = any(each.waits_for_all() for each in self._members().values())
        if view.quorate or not has_votes or not waits:
            return []
        return [name for number, name in self.names.items() if number not in view.members]

    def _wait_text(self, awaited: list[str]) -> str:
        origin = ", the default with two_node," if self._has_two_node() else ""
        return (f"wait_for_all{origin} withholds quorum until {some(awaited)} can join. Boot each "
                f"missing machine, or run '{self.line('start', *awaited)}'. Cancelling the wait "
                f"can cause a split brain, unless {some(awaited)} stays powered off until the "
                f"network works. In that case, run on {self.names[min(self._members())]}: "
                "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")

    def _pair_remarks(self, quorum: Report) -> list[str]:
        """A device or a witness that does not help is a problem already."""
        is_whole_pair = quorum["quorate"] and len(self.names) == len(self._members()) == 2
        if not is_whole_pair or not self.file or quorum["failures_borne"]:
            return []
        if self.file.has_device or self.file.has_witness or self._has_two_node():
            return []
        return ["The failure of one node can cost quorum. Run 'corosync-setup witness PATH'. Or "
                "run 'corosync-setup device add HOST'."]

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
        if awaited := self._awaited():
            self.problems.append(self._wait_text(awaited))
        return {"quorate": view.quorate, "split": bool(rivals), "members": sorted(view.members),
                "votes": view.votes, "expected": view.expected, "needed": view.needed,
                "waits_for": awaited,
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
        if self.unloaded_dangers or self.renamed:
            return ""
        needs_restart = any(need != "reload" for need in found.pending().values())
        return f" Run: {self.line('restart' if needs_restart else 'sync')}"

    def _sync_advice(self) -> str:
        """sync does not choose between different files with the highest config_version."""
        version = max(each.version for each in self.files.values())
        newest = [_settings(each) for each in self.files.values() if each.version == version]
        if all(each == newest[0] for each in newest):
            return SYNC
        return f"Use '{self.line('sync', '--from', 'NODE')}' with the node whose file is right."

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
                                         f"{some(keys)}. {self._sync_advice()}")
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
        if stopping := [self.names[number] for number, each in facts.items() if each.is_stopping]:
            self.problems.append(f"Pacemaker is still stopping on {some(stopping)}.")
        if stopped := [self.names[number] for number, each in facts.items()
                       if number in self.view.members and each.installed and not each.runs
                       and not each.is_stopping and (is_used or each.enabled)]:
            self.problems.append(f"Pacemaker is stopped on {some(stopped)}. Run: "
                                 + self.line("start", *stopped))
        if is_used and self.file and not self.file.has_provider:
            self.problems.append("corosync.conf has no quorum provider, which Pacemaker needs. "
                                 "Write 'provider: corosync_votequorum' in the section quorum.")
        self._maintenance_check([each for each in facts.values() if each.runs])
        members = {number: each for number, each in facts.items() if number in self.view.members}
        if self.file and self.file.has_witness:
            self._preference_check(self.file, members)
        elif members and self._has_two_node():
            self._two_node_check(members)
        if self.file:
            self._names_check(self.file)

    def _maintenance_check(self, managers: list[Fencing]) -> None:
        maintained = [name for number, name in self.names.items()
                      if any(str(number) in each.maintained for each in managers)]
        if any(each.in_maintenance for each in managers):
            self.problems.append("Pacemaker is in maintenance, and recovers no resource.")
        elif maintained:
            self.problems.append(f"Pacemaker is in maintenance on {some(maintained)}, and recovers "
                                 "no resource there.")

    def _names_check(self, file: Settings) -> None:
        """A renamed node writes its new name into the CIB, but other controllers keep the old."""
        stale = {text: None for each in self._members().values()
                 for text in renamings(each.read("controller") or {}, file)}
        if self.renamed:
            self.problems.append(
                f"corosync.conf renames {some(self.renamed)}, so Pacemaker may recover no "
                f"resource. Restore the name in all files, and run '{self.line('sync')}'. RENAMING "
                "A NODE in corosync-setup(8) has the safe procedure.")
        elif stale:
            self.problems.append(
                f"Pacemaker has both names since the change of {some([*stale])}, so it may recover "
                "no resource. RENAMING A NODE in corosync-setup(8) describes the repair.")

    def _preference_check(self, file: Settings, members: dict[int, Fencing]) -> None:
        named = file.keys.get(WITNESS_PREFERRED, "")
        preferred = int(named) if named.isdecimal() else min(file.votes)
        serving = [number for number, each in members.items()
                   if each.runs and not self.picture.machines[number].is_standby]
        if not serving or preferred in serving or preferred not in members:
            return
        name = self.names[preferred]
        if members[preferred].runs:
            fault, remedy = "which is in standby", "End its standby"
        else:
            state = "stopping" if members[preferred].is_stopping else "stopped"
            fault, remedy = f"where Pacemaker is {state}", f"Run '{self.line('start', name)}'"
        other = self.line("witness", "--preferred", self.names[serving[0]], file.keys[WITNESS])
        self.problems.append(f"The witness prefers {name}, {fault}, so a split can stop all "
                             f"resources. {remedy}. Or run '{other}'.")

    def _two_node_check(self, members: dict[int, Fencing]) -> None:
        managers = [each for each in members.values() if each.runs]
        if not managers:
            self.not_checked.append("Fencing, because Pacemaker does not run. two_node needs it, "
                                    "as both nodes keep quorum after a split.")
        elif any(each.lacks_fencing for each in managers):
            self.problems.append("With two_node, both nodes keep quorum after a split, but "
                                 "Pacemaker has no fencing. Configure a fence device, and enable "
                                 "fencing.")

    def _dangers_check(self) -> None:
        picture = self.picture
        knows_key = "key" in self.found.get(self.source, Findings()).answers
        skipped = ["no quorum"] + ["absent nodes"] * (not knows_key)
        found = [each for each in judge.dangers(picture) if each.kind not in skipped]
        self.problems += [each.text for each in found]
        if picture.fences and all(each.kind != "fence of unlisted node" for each in found):
            self.problems += [f"{node.name} is in Pacemaker's CIB, but not in the node list, so a "
                              f"start of the cluster can fence it. {node.remedy}"
                              for node in picture.unlisted]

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
        denials = [denial_find(self.found[number].error) for number in self.names]
        self.problems += sorted({each.remedy for each in denials if each})
        self.problems += self.unloaded_dangers + gaps
        self.not_checked += self._merged({n: each.remarks() for n, each in self.unchecked.items()})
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
        notes = self._pair_remarks(quorum) + self._merged(
            {number: remarks.of_host(each) for number, each in self.found.items()})
        if self.picture.is_proxmox:
            self.problems = [*map(proxmox.without_advice, self.problems)]
            notes = [*map(proxmox.without_advice, notes)]
        level = ("critical" if quorum["split"] or not quorum["quorate"] else
                 "warning" if self.problems else "ok")
        return {"status": level, "problems": self.problems, **parts, "remarks": notes,
                "not_checked": self.not_checked}
