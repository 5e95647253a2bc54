# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges the findings of all nodes.  The result is what status prints as JSON."""
from contextlib import suppress
from functools import partial
from subprocess import TimeoutExpired
from typing import Any, Callable

from .. import fallback, judge
from ..common.fencing import DISK_UNKNOWN
from ..common.programs import command_within
from ..common.questions import json_read
from ..common.quorum import YES, predict
from ..common.sides import HOME
from ..common.words import either, some
from ..denial import denial_find
from ..findings import TOO_SLOW, Findings, best, library_problems
from ..forecast import Forecast
from ..options import Options
from ..picture import picture_make
from ..settings import OWN_KEYS, WITNESS, Node, Settings, nodes_parse
from . import proxmox, remarks, unloaded
from .pacemaker import Pacemaker
from .unchecked import MORE_TIME, Unchecked, is_foreign, name_problems

Report = dict[str, Any]
PREDICT_S = 0.2
SYNC = "Use 'corosync-setup sync'."


def _settings(file: Settings) -> dict[str, str]:
    return {key: value for key, value in {**file.all, **file.flat()}.items()
            if not (OWN_KEYS.fullmatch(key) or key.startswith("nodelist.") or key == "totem.key")}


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
        self.gaps: list[str] = []       # the answers that are missing
        self.found = {number: self._identified(number, found[number], nodes) for number in nodes}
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
        self.pacemaker = Pacemaker(self.picture, self.found, self.file, line)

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
                .replace("If {} fails", f"If {either(names)} fails")
                .replace("{}", some(names), 1) for text, names in groups.items()]

    def _obstacle(self, number: int) -> str:
        """Returns a clause that says why the daemon of this node cannot be a member, if known."""
        def version(number: int) -> str | None:
            return self.found[number].version("running") or self.found[number].version("installed")

        picture, own = self.picture, version(number)
        usual = next(filter(None, map(version, picture.members)), None)
        if own and usual and is_foreign(own) != is_foreign(usual):
            return (f"it runs corosync {own} and the members run {usual}. The cluster executive "
                    "and Corosync 3 cannot form a cluster together")
        if picture.key and picture.machines[number].key not in ("", picture.key):
            return "it has another secret key"
        if not picture.machines[number].rules.hears(picture.rules):
            return "its corosync.conf has another cluster name, cipher, transport, address or port"
        return ""

    def _state_check(self, number: int, state: str) -> None:
        """The members know that a node is absent.  A member's late answer may be only load."""
        found, name = self.found[number], self.names[number]
        is_member = number in self.view.members
        if not found.answers and is_member:
            self.gaps.append(f"{name} is a member, but cannot be asked: {found.error}"
                             + f" {MORE_TIME}" * (found.error == TOO_SLOW))
        elif not found.answers:
            self.problems.append(f"{name} is not a member, and cannot be asked: {found.error}")
        elif state == "hung":
            (self.gaps if is_member else self.problems).append(
                f"corosync on {name} does not respond. It hangs, or the machine is overloaded.")
        elif state == "apart":
            why = self._obstacle(number)
            self.problems.append(f"{name} is in a separate partition" + (
                f", because {why}." if why else ". See there: journalctl -u corosync"))
        elif state == "unreachable":
            self.problems.append(f"{name} is not a member.")

    def _node(self, number: int) -> Report:
        found, name, state = self.found[number], self.names[number], self._state(number)
        installed, running = found.version("installed"), found.version("running")
        is_compared = "key" in found.answers and bool(found.file or found.failed("keys"))
        self._state_check(number, state)
        if running and installed and running != installed:
            self.problems.append(f"{name} has {installed} installed, but still runs {running}.")
        self.problems += library_problems(name, found.text("libraries"))
        return {"id": number, "name": name, "state": state, "reached": bool(found.answers),
                "compared": is_compared, "standby": self.picture.machines[number].is_standby,
                "quorate": self.views[number].quorate if number in self.views else None,
                "version": running or installed, "installed_version": installed,
                "config_version": found.file.version if found.file else None}

    def _members(self) -> dict[int, Findings]:
        return {number: self.found[number] for number in self.names if number in self.view.members}

    def _awaited(self) -> list[str]:
        """Returns the absent nodes, if the votes would be enough without wait_for_all."""
        view = self.view
        has_votes = 0 < (view.needed or 0) <= (view.votes or 0)
        waits = any(each.waits_for_all() for each in self._members().values())
        if view.quorate or not has_votes or not waits:
            return []
        return [name for number, name in self.names.items() if number not in view.members]

    def _wait_text(self, awaited: list[str]) -> str:
        origin = ", the default with two_node," if self.pacemaker.has_two_node else ""
        return (f"wait_for_all{origin} withholds quorum until {some(awaited)} can join. Boot each "
                f"missing machine, or run '{self.line('start', *awaited)}'. Cancelling the wait "
                f"can cause a split brain, unless {some(awaited)} stays powered off until the "
                f"network works. In that case, run on {self.names[min(self._members())]}: "
                "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")

    def vital(self) -> list[str]:
        """Returns the members after whose failure the others have no quorum."""
        picture = self.picture
        if picture.has_quorum and (told := picture.told):
            return [self.names[number] for number in picture.members if number in told.vital]
        return [self.names[number] for number in picture.members
                if not picture.changed([number], is_member=False).has_quorum]

    def _spare_check(self) -> None:
        """Without the daemon's prediction, a missing answer could hide the witness's vote."""
        rules, members = self.picture.rules, self._members().values()
        knows_witness = not rules.has_witness or all("witness" in each.answers for each in members)
        is_known = self.picture.told or (self.file and knows_witness)
        if not is_known or not self.view.quorate or len(members) < 2:
            return
        if vital := self.vital():
            self.problems.append(f"If {either(vital)} fails, the cluster loses quorum."
                                 + self._spare_advice())

    def _spare_advice(self) -> str:
        view, rules = self.view, self.picture.rules
        if not rules.votes:
            return ""
        has_other_votes = any(member.votes != rules.votes.get(number, member.votes)
                              for number, member in view.members.items())
        if view.expected and (has_other_votes or view.expected > max(rules.expected, rules.total)):
            return " The votes in use differ from those in corosync.conf; see corosync-quorumtool."
        has_help = rules.device or rules.has_witness or "two_node" in rules.options
        return (" Run 'corosync-setup witness PATH'. Or run 'corosync-setup device add HOST'."
                if len(self.names) == 2 and not has_help else "")

    def _is_forced(self) -> bool:
        """Whether the members owe their quorum to other votes than those that they have loaded."""
        view, rules = self.view, self.picture.rules
        is_known = "loaded" in self.found.get(self.source, Findings()).answers
        if not is_known or not view.quorate or not view.expected or not rules.votes:
            return False
        is_changed = view.expected < (rules.expected or rules.total) or any(
            member.votes > rules.votes.get(number, member.votes)
            for number, member in view.members.items())
        return is_changed and not fallback.holds(rules, view.members, bool(view.device_votes))

    def _forced_text(self) -> str:
        loaded, rules = self.found[self.source].loaded(), self.picture.rules
        options = [name for name in ("last_man_standing", "allow_downscale")
                   if loaded and loaded.is_on(f"quorum.{name}")]
        votes = sum(rules.votes.get(number, 0) for number in self.view.members)
        return (f"Quorum is forced by {either([*options, 'corosync-quorumtool'])}. The members "
                f"have only {votes} of the {rules.total} votes in corosync.conf, so the absent "
                "nodes can form a second cluster. Let them rejoin, or keep them powered off and "
                "remove them.")

    def _quorum(self) -> Report:
        view = self.view
        rivals = [self.names[number] for number, other in self.views.items()
                  if other.quorate and not set(other.members) & set(view.members)]
        hung = sum(self._state(number) == "hung" for number in self.names if number in view.members)
        has_relay = any(self.found[n].unreached() & view.members.keys() for n in self.views)
        if rivals:
            self.problems.append(f"Split brain: a second partition has quorum, with "
                                 f"{some(rivals)}.")
        if not view.quorate:
            self.problems.append("No node that has answered has quorum.")
        if is_forced := self._is_forced():
            self.problems.append(self._forced_text())
        if awaited := self._awaited():
            self.problems.append(self._wait_text(awaited))
        return {"quorate": view.quorate, "split": bool(rivals), "members": sorted(view.members),
                "votes": view.votes, "expected": view.expected, "needed": view.needed,
                "waits_for": awaited, "forced": is_forced,
                "failures_borne": max(0, self._failures_borne() - hung - has_relay)}

    def _paths(self) -> list[Report]:
        """The paths to a node that is down or that cannot join say nothing new."""
        def counts(number: int) -> bool:
            state = self._state(number)
            return state == "member" or (state == "apart" and not self._obstacle(number))

        paths = [{"from": name, "to": self.names[to], "link": link, "fault": fault}
                 for number, name in self.names.items()
                 for to, link, fault in self.found[number].paths()
                 if to in self.names and counts(to) and counts(number)]
        if paths:
            self.problems.append("A network link between the nodes is down or loses packets, or a "
                                 "node is degraded. The row 'Bad paths' has the details.")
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
        for state, advice in (("disconnected", "Check corosync-qnetd and the network to it."),
                              ("stopped", f"Run: {self.line('start', *stopped)}"),
                              ("not voting", "See there: journalctl -u corosync-qdevice")):
            if names := [name for name in states if states[name] == state]:
                self.problems.append(f"The quorum device is {state} on {some(names)}. {advice}")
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
        if self.unloaded_dangers or self.pacemaker.renamed:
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
            fault, problem = "differs", ("has a corosync.conf that differs from that of "
                                         f"{self.names.get(self.source)} in {some(keys)}. "
                                         + self._sync_advice())
        elif keys := list(found.pending()):
            fault, problem = "not in use", (f"has not loaded {some(keys)} from its corosync.conf."
                                            + self._loading(found))
        elif found.is_invalid():
            fault, problem = "invalid", ("could not start again with its corosync.conf and key. "
                                         "Run there: corosync -t")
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
        for kind, text in ("differs", "differs from that of the others"), ("missing", "is missing"):
            if names := [each["node"] for each in faults if each["fault"] == kind]:
                self.problems.append(f"The secret key of {some(names)} {text}."
                                     + (f" {SYNC}" if usual else self._new_key_advice(secrets)))
        return faults

    def _new_key_advice(self, secrets: dict[int, str]) -> str:
        """sync cannot help, because the members have no key that it could copy."""
        if not self.view.members:
            return (" Run corosync-keygen on one node, and then "
                    f"'{self.line('sync', '--from', 'NODE')}' with its name.")
        are_known = secrets.keys() >= self.view.members.keys()
        return f" To make a new one, run: {self.line('key')}" * are_known

    def _dangers_check(self) -> None:
        picture = self.picture
        knows_key = "key" in self.found.get(self.source, Findings()).answers
        disks = [each.fencing for each in self.unchecked.values()
                 if each.fencing.disk_s == DISK_UNKNOWN]
        skipped = (["no quorum"] + ["absent nodes"] * (not knows_key)
                   + ["sbd disk unknown"] * all(each.is_disk_late for each in disks))
        found = [each for each in judge.dangers(picture) if each.kind not in skipped]
        self.problems += [each.text for each in found]
        if picture.fences and all(each.kind != "fence of unlisted node" for each in found):
            self.problems += [f"{node.name} is in Pacemaker's CIB, but not in the node list, so a "
                              f"start of the cluster can fence it. {node.remedy}"
                              for node in picture.unlisted]

    def _host_gaps(self) -> list[str]:
        return self._merged({number: each.gaps() for number, each in self.unchecked.items()})

    def _stopped_check(self) -> None:
        """Pacemaker would fence the nodes that do not start together with the first one."""
        if stopped := [name for n, name in self.names.items() if self._state(n) == "stopped"]:
            self.problems.append(f"corosync is not running on {some(stopped)}. Run: "
                                 + self.line("start", *stopped))

    def _pacemaker_check(self) -> None:
        self.problems += self.pacemaker.problems()
        for sentences in self.pacemaker.node_problems():
            self.problems += self._merged(sentences)

    def _nodes(self) -> list[Report]:
        nodes = [self._node(number) for number in self.names]
        self._stopped_check()
        denials = [denial_find(self.found[number].error) for number in self.names]
        self.gaps += sorted({each.remedy for each in denials if each})
        if len({node["version"] for node in nodes} - {None}) > 1:
            self.problems.append("The nodes have different versions.")
        return nodes

    def _remarks(self) -> list[str]:
        loaded = self.found[self.source].loaded() if self.file and len(self.names) > 1 else None
        return [*self.pacemaker.remarks(), *(remarks.of_settings(loaded) if loaded else ()),
                *self._merged({n: remarks.of_host(each) for n, each in self.found.items()})]

    def _without_members(self, silent: list[str]) -> Report:
        has_errors = any("votes" in each.unreadable for each in self.unchecked.values())
        why = "." if has_errors else f", and {some(silent)} did not answer in time. {MORE_TIME}"
        self._stopped_check()
        self._pacemaker_check()
        return {"status": "unknown", "problems": [f"No daemon has reported its members{why}",
                                                  *self.problems, *self._host_gaps()]}

    def _removal_check(self) -> None:
        """A removal that has changed no file is ignored."""
        names: set[str] = set()
        for each in self.found.values():
            with suppress(ValueError):
                names.update(node.names[0] for node in nodes_parse(each.text("removal"))
                             if each.file and not each.file.has(node))
        if names:
            self.problems.append(f"The removal of {some(sorted(names))} is not finished, so the "
                                 "old key may still be valid. Before anything else, run: "
                                 + self.line("remove", *sorted(names)))

    def report(self) -> Report:
        self._removal_check()
        if any("switch" in each.answers for each in self.found.values()):
            self.problems.append("A switch is not finished. When all nodes are up, run "
                                 f"'/{HOME}/corosync-setup switch', or the same with --back.")
        self.problems += self._merged({n: name_problems(each) or _address_changes(each)
                                       for n, each in self.found.items()})
        silent = [name for number, name in self.names.items()
                  if "votes" not in (found := self.found[number]).answers
                  and (found.answers or found.error == TOO_SLOW)]
        if silent and not self.views:
            return self._without_members(silent)
        quorum, nodes = self._quorum(), self._nodes()
        self.problems += self.unloaded_dangers
        parts = {"cluster": self.file.keys.get("totem.cluster_name") if self.file else None,
                 "quorum": quorum, "nodes": nodes, "bad_paths": self._paths(),
                 "device": self._device(), "files": list(filter(None, map(self._file, self.names))),
                 "keys": self._keys()}
        if witness := self._witness():
            parts["witness"] = witness
        self._spare_check()
        self._dangers_check()
        self._pacemaker_check()
        level = ("critical" if quorum["split"] or not quorum["quorate"] else
                 "warning" if self.problems else
                 "unknown" if self.gaps or self._host_gaps() else "ok")
        problems, notes = self.problems + self.gaps + self._host_gaps(), self._remarks()
        if self.picture.is_proxmox:
            problems = [*map(proxmox.without_advice, problems)]
            notes = [*map(proxmox.without_advice, notes)]
        skipped = self._merged({n: each.remarks() for n, each in self.unchecked.items()})
        return {"status": level, "problems": problems, **parts, "remarks": notes,
                "not_checked": [*skipped, *self.pacemaker.not_checked()]}
