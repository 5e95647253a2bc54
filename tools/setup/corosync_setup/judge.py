# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Says what is dangerous in a picture of the cluster.  The daemon answers for quorum.

status judges the present.  A command that changes something judges the picture after each of its
steps, and refuses a danger that the present does not have.
"""
from __future__ import annotations

import math
from dataclasses import dataclass, field, replace
from typing import Any, Collection, Iterable, Iterator, Mapping, NamedTuple

from . import fallback
from .common.checks import Check
from .common.fencing import DISK_UNKNOWN, SBD_USUAL_S
from .common.quorum import DEVICE, NO, WITNESS, YES, Answer
from .forecast import Forecast, event
from .rules import Rules

DEVICE_TIMEOUT_MIN_MS = 1250    # corosync-qnetd refuses more frequent heartbeats
PROXMOX_MS_MAX = 40000          # after a longer time, a node that is cut off can outlive its lock
FENCE_LIMIT_MS = 60000          # the default of stonith-timeout
SBD_LOOK_MS = 1000              # sbd learns so late that quorum has ended
SBD_PATIENT_S = 4               # it feeds its watchdog for so long after the last good news
ROOM_S = 3                      # advice keeps this distance from a limit, and from a time of 0


@dataclass(frozen=True)
class Machine:
    """The rules and the key are those of its files, with which it would start."""

    name: str
    rules: Rules
    key: str = ""
    is_reached: bool = True
    is_member: bool = True
    device_votes: bool = False
    manages: bool = False       # Pacemaker runs
    is_standby: bool = False
    is_unclean: bool = False    # Pacemaker does not know that it runs nothing
    watchdog_s: int = 0         # of an sbd without a disk
    is_able: bool = False       # the witness would give its vote to a half with this node
    disk_s: tuple[int, ...] = ()        # the watchdog and msgwait of an sbd with a disk
    sbd: str = ""               # as in Fencing
    unreached: frozenset[int] = frozenset()     # members that it reaches only through another one

    @property
    def starts_sbd(self) -> bool:
        return bool(self.watchdog_s or self.disk_s)


class Unlisted(NamedTuple):
    """A node of Pacemaker's CIB that the node list lacks."""

    name: str
    is_unclean: bool
    remedy: str


@dataclass(frozen=True)
class Picture:
    """The rules and the key are those that the members have loaded."""

    rules: Rules = Rules()
    key: str = ""
    machines: Mapping[int, Machine] = field(default_factory=dict)
    quorate: bool | None = None     # what the daemon has said, while nothing has changed
    needed: int = 0                 # the same for the votes, while the voters stay
    fences: bool = False
    has_resources: bool = False
    wait_ms: int = 0                # stonith-watchdog-timeout
    is_proxmox: bool = False
    patience_ms: int = 0            # the long silence, while patience lasts
    limit_ms: int = 0               # stonith-timeout, if it is set
    renamed: tuple[str, ...] = ()   # the options of Pacemaker that have their new names
    votes: Mapping[int, int] = field(default_factory=dict)      # as printed; valid with `needed`
    forecast: Forecast = field(default_factory=Forecast, compare=False)
    has_watchdog_device: bool = False   # it may exempt nodes from stonith-watchdog-timeout
    events: tuple[str, ...] = ()    # what has happened since the moment of the forecast
    pacemaker_names: Mapping[int, str] = field(default_factory=dict)    # while it runs
    unlisted: tuple[Unlisted, ...] = ()

    @property
    def members(self) -> list[int]:
        return [number for number, machine in self.machines.items() if machine.is_member]

    @property
    def told(self) -> Answer | None:
        return self.forecast.after(*self.events) if self.members else Answer(NO, 0, 0)

    @property
    def answer(self) -> Answer:
        votes = {**self.rules.votes, **(self.votes if self.needed else {})}
        return self.told or fallback.answer(replace(self.rules, votes=votes), self.members,
                                            self.needed)

    @property
    def has_quorum(self) -> bool:
        is_predicted = self.quorate is None or (self.events and self.told)
        if not is_predicted:
            return bool(self.quorate)
        members = [self.machines[number] for number in self.members]
        return {YES: True, NO: False, DEVICE: any(each.device_votes for each in members),
                WITNESS: any(each.is_able for each in members)}[self.answer.quorum]

    @property
    def watchdogs_s(self) -> list[int]:
        return sorted(m.watchdog_s for m in self.machines.values() if m.watchdog_s)

    @property
    def has_outdated_sbd(self) -> bool:
        return any(each.sbd == "outdated" for each in self.machines.values())

    @property
    def least_watchdog_s(self) -> int:
        """The shortest watchdog of an sbd, with or without a disk, or else 0."""
        times = [each.watchdog_s or [*each.disk_s, 0][0] for each in self.machines.values()]
        return min(filter(None, times), default=0)

    def loaded(self, rules: Rules, key: str | None = None, leavers: Iterable[int] = ()) -> Picture:
        """All machines that are reached get the files.  A deleted node is declared to be off.

        If a daemon does not show what it has loaded, `self.rules` may lack the leavers already.
        """
        key = self.key if key is None else key
        deleted = {*self.rules.votes, *leavers} - rules.votes.keys()
        machines = {number: replace(each, rules=rules, key=key) if each.is_reached else each
                    for number, each in self.machines.items() if number not in deleted}
        events = self.events + (f"load={rules.spec}",) * bool(self.members)
        return replace(self.using(rules), key=key, machines=machines, events=events)

    def using(self, rules: Rules) -> Picture:
        is_same = rules.has_voters_of(self.rules)
        result = replace(self, rules=rules)
        return result if is_same else replace(result, quorate=None, needed=0)

    def changed(self, numbers: Iterable[int], **facts: Any) -> Picture:
        machines = {**self.machines, **{n: replace(self.machines[n], **facts) for n in numbers}}
        result = replace(self, machines=machines)
        moved = set(result.members) ^ set(self.members)
        if not moved:
            return result
        latest = (event("join", moved, machines[min(moved)].rules.spec) if facts["is_member"]
                  else event("leave", moved))
        waits = fallback.waits_for_all(self.rules, result.members) and not self.has_quorum
        return replace(result, quorate=False if waits else None, events=(*self.events, latest))


class Danger(NamedTuple):
    """A harm that threatens the cluster, with the text that describes it to the user.

    Two dangers of the same `kind` count as the same harm.  `check` names the refusal.  A danger
    without a check is mild, and never causes a refusal.
    """

    kind: str
    text: str
    check: Check | None
    stops_resources: bool = False

    @property
    def is_mild(self) -> bool:
        return self.check is None


def device_times_ms(watchdog_s: int) -> tuple[int, int] | None:
    """Returns timeout and sync_timeout for a quorum device that sbd trusts."""
    sync_ms = min(30, watchdog_s) * 1000
    return (sync_ms // 3, sync_ms) if sync_ms // 3 >= DEVICE_TIMEOUT_MIN_MS else None


def _of_quorum(picture: Picture, is_future: bool) -> Iterator[Danger]:
    rules = picture.rules
    if not picture.has_quorum:
        present, future = (
            ("sbd resets the nodes", "sbd would reset the nodes") if picture.watchdogs_s else
            ("Pacemaker stops its resources", "Pacemaker would stop its resources")
            if picture.has_resources else ("programs must wait for it",
                                           "programs would have to wait for it"))
        state = f"would have no quorum, so {future}" if is_future else (
            f"have no quorum, so {present}")
        yield Danger("no quorum", f"The running nodes {state}. "
                     + ("More nodes must run" if is_future else "Start the missing nodes")
                     + ", and repair the quorum device" * bool(rules.device)
                     + ", and check the witness" * rules.has_witness + ".", Check.QUORUM,
                     stops_resources=picture.has_resources)
    told = rules.allows_two_sides
    if fallback.allows_two_sides(rules) if told is None else told:
        yield Danger("expected votes", f"With {rules.expected} expected votes of {rules.total}, "
                     "two partitions can have quorum. Run: corosync-setup set "
                     "quorum.expected_votes=", Check.EXPECTED_VOTES)


def _of_paths(picture: Picture) -> Iterator[Danger]:
    members = {number: picture.machines[number] for number in picture.members}
    for number, machine in members.items():
        for far in machine.unreached & members.keys():
            relays = members.keys() - machine.unreached - {number}
            if all(far in members[relay].unreached for relay in relays):
                yield Danger("no relay", f"{machine.name} does not reach {members[far].name}, and "
                             "no member relays the packets. Repair the network between them.",
                             Check.NO_RELAY)


def _of_witness(picture: Picture) -> Iterator[Danger]:
    rules = picture.rules
    if rules.has_idle_witness:
        yield Danger("idle witness", "The witness does not count, because it does not fit the "
                     "nodes or their votes. Run 'corosync-setup witness' with its path, or with "
                     "'remove'.", Check.IDLE_WITNESS)
    if rules.has_witness and picture.is_proxmox and rules.doubt_ms > PROXMOX_MS_MAX:
        yield Danger("proxmox and witness", "The failure timeout and witness_timeout add up to "
                     f"{rules.doubt_ms} ms, so a node can still run after its HA lock in Proxmox "
                     f"has expired. Shorten them to {PROXMOX_MS_MAX} ms.", Check.PROXMOX_TIMEOUT)


def _of_absent(picture: Picture) -> Iterator[Danger]:
    """A node that hears the members learns that it is outdated.  Others make a cluster."""
    deaf = {number: machine for number, machine in picture.machines.items()
            if not machine.is_member
            and (machine.key != picture.key or not machine.rules.hears(picture.rules))}
    answers = (picture.forecast.after(event("resume", listed, each.rules.spec))
               or fallback.start_answer(each.rules, listed)
               for each in deaf.values() if (listed := deaf.keys() & each.rules.votes.keys()))
    # A witness remembers the members that have quorum, and gives no vote to others.
    harmless = (NO, WITNESS) if picture.has_quorum else (NO,)
    if any(answer.quorum not in harmless for answer in answers):
        names = ", ".join(machine.name for machine in deaf.values())
        yield Danger("absent nodes", f"{names} cannot join with another corosync.conf or key, but "
                     "can get quorum and fence the others. Bring each such machine back first, and "
                     "run 'corosync-setup sync'.",
                     Check.ABSENT_NODES)


def _option_line(picture: Picture, name: str, seconds: int) -> str:
    name = name.replace("stonith-", "fencing-") if name in picture.renamed else name
    return f"crm_attribute --name {name} --update {seconds}s"


def _limit_lines(picture: Picture, fence_s: int) -> list[str]:
    """Before 2.1.8, Pacemaker gives even a watchdog's fence up after 1.2 times this limit."""
    return [_option_line(picture, "stonith-timeout", math.ceil(1.2 * fence_s))] * (
        1000 * fence_s > (picture.limit_ms or FENCE_LIMIT_MS))


def _wait_lines(picture: Picture, watchdog_s: int) -> tuple[list[str], list[str]]:
    """Returns the commands for the limit and the wait.  A negative wait is twice the watchdog.

    The wait may begin just when its target is cut off, which then keeps quorum for the silence.
    And a daemon that resumes from a pause lets sbd feed the watchdog once more before it ends.
    """
    wait_s = picture.wait_ms / 1000 if picture.wait_ms >= 0 else 2 * watchdog_s
    silence_s = math.ceil(max(picture.rules.silence_ms, picture.patience_ms) / 1000)
    resume_s = watchdog_s + max(0, SBD_PATIENT_S - picture.rules.silence_ms // 1000)
    safe_s = (watchdog_s + max(resume_s, silence_s + SBD_PATIENT_S + SBD_LOOK_MS // 1000)
              + math.ceil(picture.rules.witness_ms / 1000))
    is_short = 0 < wait_s < safe_s
    return (_limit_lines(picture, safe_s if is_short else math.ceil(wait_s)),
            [_option_line(picture, "stonith-watchdog-timeout", safe_s)] * is_short)


def _longer_watchdog(picture: Picture) -> str:
    """Pacemaker's times come first, because it ends when it would wait less than the watchdog."""
    rules = picture.rules
    needed_s = max(math.ceil(rules.doubt_ms / 1000) + ROOM_S, picture.watchdogs_s[-1],
                   math.ceil(rules.sync_timeout_ms / 1000) * bool(rules.device))
    limit, wait = _wait_lines(picture, needed_s)
    return (f"Write SBD_WATCHDOG_TIMEOUT={needed_s} into sbd's file on each node, and run: "
            + " && ".join([*limit, *wait, "corosync-setup restart"]))


def _shorter_or(picture: Picture, key: str, most_ms: int, other: str) -> str:
    """Offers to shorten a time if enough of it would remain, and the other remedy.

    Beside an outdated sbd, the command set refuses each change of the times.
    """
    ms = most_ms - 1000 * ROOM_S
    can_shorten = bool(key) and ms >= 1000 * ROOM_S and not picture.has_outdated_sbd
    return (f"Run 'corosync-setup set {key}={ms}'. Or {other[0].lower()}{other[1:]}"
            if can_shorten else other)


def _shorter_device_or(picture: Picture, watchdog_s: int, other: str) -> str:
    times = None if picture.has_outdated_sbd else device_times_ms(watchdog_s)
    return ("Run 'corosync-setup set quorum.device.timeout={} quorum.device.sync_timeout={}'."
            .format(*times) if times else other)


def _of_sbd(picture: Picture) -> Iterator[Danger]:
    rules, least_s, longer = picture.rules, picture.watchdogs_s[0], _longer_watchdog(picture)
    if rules.device and rules.sync_timeout_ms > 1000 * least_s:
        yield Danger("sbd and device", "sbd resets all nodes, because the device's sync_timeout "
                     f"exceeds SBD_WATCHDOG_TIMEOUT of {least_s} s. "
                     + _shorter_device_or(picture, least_s, longer), Check.SBD_SYNC_TIMEOUT)
    if "two_node" in rules.options:
        yield Danger("sbd and two_node", "With two_node, sbd without a disk resets a node as soon "
                     "as the other one stops. Run 'corosync-setup device add HOST'. Or run "
                     "'corosync-setup witness PATH'.", Check.SBD_TWO_NODE)
    remedy = _shorter_or(picture, "totem.silence_timeout", 1000 * least_s - rules.witness_ms,
                         longer)
    is_default = least_s == SBD_USUAL_S and rules.has_usual_times
    if rules.silence_ms >= 1000 * least_s:
        yield Danger("sbd and silence", f"The failure timeout is {rules.silence_ms} ms, but "
                     f"SBD_WATCHDOG_TIMEOUT is {least_s} s, so sbd may reset healthy nodes while "
                     f"they wait for a failed one. {remedy}",
                     None if is_default else Check.SBD_TIMEOUT)
    if rules.has_witness and rules.doubt_ms >= 1000 * least_s:
        yield Danger("sbd and witness", "The failure timeout and witness_timeout add up to "
                     f"{rules.doubt_ms} ms, but SBD_WATCHDOG_TIMEOUT is {least_s} s, so sbd may "
                     f"reset the half that would stay quorate. {remedy}", Check.SBD_TIMEOUT)
    limit, wait = _wait_lines(picture, picture.watchdogs_s[-1])
    if wait:
        yield Danger("watchdog fence", "A resource can run twice, because Pacemaker does not wait "
                     "until sbd has reset a node. Run: " + " && ".join([*limit, *wait]),
                     Check.SBD_WAIT)
    elif limit:
        yield Danger("fence timeout", "Fencing may time out, because Pacemaker before 2.1.8 "
                     f"waits longer for sbd than stonith-timeout. Run: {limit[0]}", check=None)


def _of_sbd_disk(picture: Picture) -> Iterator[Danger]:
    """A node that has lost the disk resets itself only a watchdog's time after its quorum ends.

    If it is cut off at the time 0, it is off at silence + witness_timeout + 1 s + watchdog.  The
    others fence it from the end of the silence on, and take it for off after msgwait.  So the
    silence cancels out.  It counts only if a member is cut off while it is being fenced.
    """
    rules, machines = picture.rules, picture.machines.values()
    if unknown := [each.name for each in machines if each.disk_s == DISK_UNKNOWN]:
        yield Danger("sbd disk unknown", f"The disk of sbd cannot be read on {', '.join(unknown)}, "
                     "so its timeouts were not checked there.", check=None)
    known = [each.disk_s for each in machines if each.disk_s not in ((), DISK_UNKNOWN)]
    if not known:
        return
    watchdog_s, msgwait_s = max(known)[0], min(each[1] for each in known)
    least_s = picture.least_watchdog_s
    if rules.device and rules.sync_timeout_ms > 1000 * least_s:
        yield Danger("sbd disk and device", "sbd resets each node that loses its disk, because the "
                     f"device's sync_timeout exceeds the disk's watchdog of {least_s} s. "
                     + _shorter_device_or(picture, least_s, "Give the disk a longer watchdog."),
                     check=None)
    # No msgwait covers each such second fault, so only a chosen silence must leave room for one.
    silence_ms = 0 if rules.has_usual_times else rules.silence_ms
    patience_ms = picture.patience_ms if picture.patience_ms > rules.silence_ms else 0
    spare_ms = 1000 * (msgwait_s - watchdog_s)
    for kind, cause, ms, key, most_ms in (
            ("watchdog", "the watchdog of sbd", SBD_LOOK_MS, "", 0),
            ("witness", "witness_timeout", rules.has_witness * (rules.witness_ms + SBD_LOOK_MS),
             "quorum.witness_timeout", spare_ms - SBD_LOOK_MS),
            ("silence", "the failure timeout", silence_ms, "totem.silence_timeout", spare_ms),
            ("patience", "the extended timeout of --patience", patience_ms, "", 0)):
        if ms > max(0, spare_ms):
            safe_s = max(2 * watchdog_s, watchdog_s + math.ceil(ms / 1000) + ROOM_S)
            limit = _limit_lines(picture, safe_s + ROOM_S)
            longer = (f"Give the disk a msgwait of {safe_s} s, and run: "
                      + " && ".join([*limit, "corosync-setup restart"]))
            yield Danger(f"sbd disk and {kind}", f"A resource can run twice, because with {cause} "
                         "a node that loses the network and sbd's disk still runs after the "
                         f"msgwait of {msgwait_s} s. " + _shorter_or(picture, key, most_ms, longer),
                         None if kind == "patience" else Check.SBD_MSGWAIT)
    if picture.fences and (limit := _limit_lines(picture, msgwait_s + ROOM_S)):
        yield Danger("disk fence timeout", "Each fence operation may time out, because msgwait of "
                     f"{msgwait_s} s does not fit into stonith-timeout. Run: {limit[0]}",
                     check=None)


def _of_sbd_state(picture: Picture) -> Iterator[Danger]:
    """The kind of the first danger has the times, so that each change of them is a new danger."""
    rules, machines = picture.rules, picture.machines.values()
    times_ms = rules.doubt_ms, rules.sync_timeout_ms * bool(rules.device)
    if outdated := ", ".join(each.name for each in machines if each.sbd == "outdated"):
        yield Danger(f"sbd outdated {times_ms}", "The file or the disk of sbd has changed on "
                     f"{outdated} since sbd started, so its timeouts cannot be checked. Run: "
                     "corosync-setup restart", Check.SBD_OUTDATED)
    last = picture.machines[picture.members[0]] if len(picture.members) == 1 else None
    if "two_node" in rules.options and last and (last.watchdog_s or last.disk_s == DISK_UNKNOWN):
        yield Danger("sbd alone", "With two_node, sbd resets a node that is left alone and has no "
                     "disk that it can read.", Check.SBD_ALONE)
    relies_on_watchdog = picture.fences and picture.wait_ms
    if relies_on_watchdog and any(each.disk_s for each in machines):
        yield Danger("sbd disk and wait", "A resource can run twice, because sbd with a disk needs "
                     "the device fence_sbd, and Pacemaker may only wait for its watchdog. Run: "
                     + _option_line(picture, "stonith-watchdog-timeout", 0), check=None)
    for each in machines if relies_on_watchdog else ():
        if each.manages and each.sbd == "absent":
            yield Danger("sbd absent", "A resource can run twice, because Pacemaker relies on sbd, "
                         f"which {each.name} lacks. Run: ssh {each.name} systemctl enable sbd && "
                         f"corosync-setup restart {each.name}", check=None)


def _lacking_sbd(picture: Picture, numbers: Iterable[int]) -> list[Machine]:
    """Pacemaker exits on these nodes when it next reads its options, and they are then fenced."""
    needs_sbd = picture.wait_ms > 0 and not picture.has_watchdog_device
    return [each for number in numbers
            if needs_sbd and (each := picture.machines[number]).sbd == "absent"]


def triggered_by_leave(before: Picture, numbers: Collection[int]) -> Iterator[Danger]:
    """A dormant danger is refused although it is not new.  A node that has it may always leave."""
    managers = {number for number in before.members if before.machines[number].manages}
    leaving = managers.intersection(numbers)
    if not leaving or _lacking_sbd(before, leaving):
        return
    for each in _lacking_sbd(before, sorted(managers)):
        yield Danger("election without sbd", f"{each.name} lacks sbd, so it is fenced when "
                     f"Pacemaker elects a new DC. First run: ssh {each.name} systemctl enable sbd "
                     f"&& corosync-setup restart {each.name}", Check.SBD_ELECTION)


def triggered_by_start(before: Picture, numbers: Collection[int]) -> Iterator[Danger]:
    """The same for the start of Pacemaker and sbd.  A picture has the times of sbd's files."""
    for each in _lacking_sbd(before, numbers):
        if not each.starts_sbd:
            yield Danger("start without sbd", f"Pacemaker would exit on {each.name}, because "
                         "stonith-watchdog-timeout is set. Configure sbd there, and run: "
                         f"ssh {each.name} systemctl enable sbd", Check.SBD_START)
    machines = [before.machines[number] for number in numbers]
    if any(0 < before.wait_ms < 1000 * each.watchdog_s for each in machines):
        limit, wait = _wait_lines(before, before.watchdogs_s[-1])
        yield Danger("start with short wait", "Pacemaker would exit, because it waits less than "
                     "SBD_WATCHDOG_TIMEOUT. Restore the previous SBD_WATCHDOG_TIMEOUT. Or run on a "
                     "node with Pacemaker: " + " && ".join([*limit, *wait]), Check.SBD_START)
    elif any(each.sbd == "outdated" for each in machines):
        of_times = [*(_of_sbd(before) if before.watchdogs_s else ()), *_of_sbd_disk(before)]
        yield from (Danger("start with unsafe times",
                           f"The start would activate changed timeouts of sbd: {each.text}",
                           each.check)
                    for each in of_times if not each.is_mild and each.kind != "sbd and two_node")


def _of_pacemaker(picture: Picture, is_future: bool) -> Iterator[Danger]:
    managers = [m for m in picture.machines.values() if m.is_member and m.manages]
    if picture.has_resources and all(machine.is_standby for machine in managers):
        yield Danger("no place", "No node is left that may run Pacemaker's resources. Start "
                     "Pacemaker on another node with 'corosync-setup start', or end its standby.",
                     Check.NO_PLACE, stops_resources=True)
    fences = managers and picture.fences and picture.has_quorum
    verb = "would fence" if is_future else "fences"
    for machine in picture.machines.values() if fences else ():
        if machine.is_reached and machine.is_unclean and not machine.is_member:
            yield Danger(f"fence of {machine.name}", f"Pacemaker {verb} {machine.name}, because "
                         "that node has left unexpectedly, or has not joined since Pacemaker "
                         "started. Start that node together with the "
                         "others.", Check.STARTUP_FENCING)
    for node in picture.unlisted if fences else ():
        if node.is_unclean:
            yield Danger("fence of unlisted node", f"Pacemaker {verb} {node.name}, which is in its "
                         f"CIB, but not in the node list. {node.remedy}", Check.STARTUP_FENCING)


def dangers(picture: Picture, is_future: bool = False) -> list[Danger]:
    """With `is_future`, the texts say what would happen."""
    return [*_of_quorum(picture, is_future), *_of_paths(picture), *_of_witness(picture),
            *_of_absent(picture), *(_of_sbd(picture) if picture.watchdogs_s else ()),
            *_of_sbd_disk(picture), *_of_sbd_state(picture), *_of_pacemaker(picture, is_future)]


def weigh(present: Picture, steps: list[Picture]) -> tuple[list[Danger], list[Danger]]:
    """Returns the dangers to refuse, and those that are only left at the end."""
    known = {danger.kind for danger in dangers(present) if not danger.is_mild}
    new = {danger.kind: danger for picture in steps for danger in dangers(picture, is_future=True)
           if danger.kind not in known and not danger.is_mild}
    return [*new.values()], [each for each in dangers(steps[-1]) if each.kind not in new]
