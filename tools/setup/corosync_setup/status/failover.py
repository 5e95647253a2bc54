# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What a failover costs, and which silence_timeout the evidence allows.  Nothing here has I/O."""
from __future__ import annotations

import re
from dataclasses import replace
from typing import Iterator, Mapping, NamedTuple

from .. import judge
from ..common.fence_delays import Delays
from ..common.quorum import YES
from ..common.words import some
from ..findings import Findings
from . import proxmox, silences
from .verdict import Report, Verdict

WEEK_S = 7 * 86400
MARGIN, LEAST_MS, STEP_MS = 2, 1000, 100
SILENCE_MS_MAX = 3600000        # the daemon refuses more
DEVICE_TIMEOUT_MS = 10000
DEVICE_WAY_MS = 300             # from corosync-qnetd to the daemon
WITNESS_YIELD_MS = 2000         # for the last lease, the preferred half and a missing carrier
KEY = re.compile(r"^runtime\.(?:config\.totem|patience)\.(\w+) \(u\d+\) = ([0-9]{1,11})$", re.M)


class Part(NamedTuple):
    name: str
    ms: int
    note: str
    counts: bool = True     # for the death of one host


class Times(NamedTuple):
    """The times of one daemon in milliseconds, and the end of patience in seconds since 1970."""

    silence: int
    probes: int
    long: int
    until: int
    heartbeat: int
    token_and_consensus: int
    shown: int      # the long time while long leases may run

    @classmethod
    def read(cls, found: Findings) -> Times | None:
        keys = {name: int(value) for name, value in KEY.findall(found.output("times"))}
        said = found.remarks()
        silence = keys.get("usual_silence") or keys.get("silence_timeout")
        if not silence:
            return None
        probes = (said.excluded_ms - said.silence_ms if said and said.silence_ms == silence
                  else keys.get("probe_count", 0) * keys.get("probe_interval", 0))
        return cls(silence, min(max(probes, 0), SILENCE_MS_MAX), keys.get("long_silence", 0),
                   keys.get("until", 0), keys.get("heartbeat_interval", 0),
                   keys.get("token", 0) + keys.get("consensus", 0), keys.get("silence_timeout", 0))


def seconds(ms: int) -> str:
    return f"{ms / 1000:.1f} s"


class Failover:
    def __init__(self, verdict: Verdict, nodes: list[Report]) -> None:
        self.names, self.found, self.line = verdict.names, verdict.found, verdict.line
        self.states: Mapping[int, str] = {node["id"]: node["state"] for node in nodes}
        self.picture, self.vital = verdict.picture, verdict.vital()
        self.members = [number for number in self.names if number in verdict.view.members]
        times = [each for number in self.members if (each := Times.read(self.found[number]))]
        self.times = max(times)._replace(until=max(t.until for t in times),
                                         shown=max(t.shown for t in times)) if times else None
        timeout = verdict.file.keys.get("quorum.device.timeout", "") if verdict.file else ""
        # corosync-qnetd answers when it has given the dead host up.
        self.answer_ms = (int(timeout) if timeout.isdecimal() else DEVICE_TIMEOUT_MS
                          ) * 12 // 10 + DEVICE_WAY_MS
        self.evidence = {number: kept for number in self.names if (
            kept := silences.Evidence.read(number, self.found[number].output("silences")))}
        self.silences = silences.merge(s for each in self.evidence.values() for s in each.sightings)

    # --- the parts ---

    def _quorum_parts(self, excluded_ms: int) -> Iterator[Part]:
        rules = self.picture.rules
        is_needed = any(self.picture.changed([number], is_member=False).answer.quorum != YES
                        for number in self.members)
        note = "" if is_needed else "; the others have quorum without it"
        if rules.device:
            yield Part("Quorum device", min(max(self.answer_ms - excluded_ms, 0),
                                            rules.sync_timeout_ms),
                       f"it answers up to {seconds(self.answer_ms)} after the failure{note}",
                       is_needed)
        if rules.has_witness:
            claim_ms = max((self.found[n].witness().claim_ms or 0 for n in self.members), default=0)
            ms = max(rules.witness_ms, WITNESS_YIELD_MS + 2 * claim_ms)
            cause = ("witness_timeout; healthy storage needs under 1 "
                     "s" if ms == rules.witness_ms else
                     f"the wait for the other half, and two witness claims of {seconds(claim_ms)}")
            yield Part("Witness", ms, cause + note, is_needed)

    def _fence_parts(self, delays: Delays) -> Iterator[Part]:
        picture = self.picture
        if delays.devices:
            yield Part("Fence delay", delays.device_ms, delays.device_keys or "no fence device has "
                       "a delay")
        if delays.priority_ms:
            yield Part("Priority delay", delays.priority_ms,
                       "priority-fencing-delay; only if the others are no majority",
                       2 * (len(self.members) - 1) <= len(self.names))
        # A negative time means twice that of the watchdog.
        watchdog_s = max(picture.watchdogs_s, default=0)
        if wait_ms := picture.wait_ms if picture.wait_ms >= 0 else 2000 * watchdog_s:
            yield Part("Watchdog", wait_ms, "stonith-watchdog-timeout"
                       + f", with SBD_WATCHDOG_TIMEOUT {watchdog_s} s" * bool(watchdog_s)
                       + "; only if no device fences" * bool(delays.devices), not delays.devices)

    def _pacemaker(self) -> tuple[str, list[Part]]:
        """Returns its state, and its parts."""
        delays = next(filter(None, (Delays.read(self.found[number].text("delays"))
                                    for number in self.members)), None)
        facts = [self.found[number].fencing() for number in self.members]
        if not delays or not any(each and each.configured for each in facts):
            is_absent = not delays and any(facts) and not any(each and each.runs for each in facts)
            return "absent" if is_absent else "unknown", []
        parts = [Part("Transition delay", delays.transition_ms, "transition-delay")
                 ] * bool(delays.transition_ms)
        return ("fences", [*parts, *self._fence_parts(delays)]) if self.picture.fences else (
            "no fencing", parts)

    def _parts(self, silence_ms: int) -> list[Part]:
        assert self.times
        return [Part("Failure timeout", silence_ms, ""),
                Part("Probes", self.times.probes, "until the node is excluded"),
                *self._quorum_parts(silence_ms + self.times.probes), *self._pacemaker()[1]]

    def _total_ms(self, silence_ms: int) -> int | None:
        if len(self.vital) == len(self.members):
            return None
        return sum(part.ms for part in self._parts(silence_ms) if part.counts)

    # --- the suggestion ---

    def _floor(self) -> tuple[int, str]:
        """A daemon notices no silence below two heartbeats."""
        assert self.times
        rules = self.picture.rules
        late_ms = min(self.answer_ms - rules.sync_timeout_ms, self.times.token_and_consensus)
        return max((LEAST_MS, "the minimum suggestion"),
                   (MARGIN * 2 * self.times.heartbeat, "four times heartbeat_interval"),
                   (late_ms * bool(rules.device), "the minimum for the quorum device's timeouts"))

    def _value_ms(self, longest_ms: int) -> int:
        return -(-max(MARGIN * longest_ms, self._floor()[0]) // STEP_MS) * STEP_MS

    def _obstacle(self, silence_ms: int) -> str | None:
        """Returns a sentence if the cluster must not have this time."""
        def dangers(ms: int) -> dict[str, str]:
            rules = replace(self.picture.rules, silence_ms=ms, has_usual_times=False)
            return {each.kind: each.text for each in judge.dangers(replace(self.picture,
                                                                           rules=rules))}

        assert self.times
        if silence_ms > SILENCE_MS_MAX:
            return f"The daemon accepts at most {SILENCE_MS_MAX} ms."
        if self.picture.is_proxmox and silence_ms > judge.PROXMOX_MS_MAX:
            return f"With the HA of Proxmox, the limit is {judge.PROXMOX_MS_MAX} ms."
        if silence_ms > self.times.token_and_consensus:
            return (f"That exceeds token plus consensus ({self.times.token_and_consensus} ms), "
                    "from which crmsh computes the fencing timeouts.")
        anyway = dangers(-self.picture.rules.witness_ms)
        return next((text for kind, text in dangers(silence_ms).items() if kind not in anyway),
                    None)

    def _lacks(self) -> str | None:
        """Returns a sentence if the evidence is not enough."""
        if absent := [name for number, name in self.names.items() if number not in self.evidence]:
            return f"The outage records of {some(absent)} are missing."
        if not self.times:
            return "No member has reported its timeouts."
        least_s = min(each.watched_s for each in self.evidence.values())
        return "Every node must first record outages for a week." if least_s < WEEK_S else None

    def _remarks(self, value_ms: int) -> Iterator[str]:
        assert self.times
        if value_ms < self.times.silence:
            yield (f"For {seconds(self.times.silence)} after the change, a failover can still take "
                   "the old time.")
        long_ms = max(value_ms, min(self.times.long, self.times.token_and_consensus, (
            judge.PROXMOX_MS_MAX if self.picture.is_proxmox else SILENCE_MS_MAX)))
        if any(each.kind == "announced" and each.length_ms > long_ms for each in self.silences):
            yield (f"The extended timeout would then be only {seconds(long_ms)}, which is shorter "
                   "than a past announced pause.")
        for kind, text in (
                ("returned", "{node} was excluded for an outage of {length}, and came back. No "
                 "permitted timeout is twice as long."),
                ("excluded", "{node} was excluded after {length}, and that daemon did not come "
                 "back. If it had only paused, the suggestion is too short."),
                ("announced", "Each pause like the announced one of {length} needs "
                 "'corosync-cfgtool --patience' beforehand.")):
            longest = next((each for each in self.silences if each.kind == kind), None)
            if longest and (kind == "excluded" or MARGIN * longest.length_ms > value_ms):
                yield text.format(node=some(self._names(longest)),
                                  length=seconds(longest.length_ms))

    def _suggestion(self) -> Report:
        """A silence that was not survived counts too, if a permitted time would cover it."""
        if why := self._lacks():
            return {"silence_ms": None, "reason": why}
        longest_ms = max((each.survived_ms if each.kind != "returned" or self._obstacle(
            self._value_ms(each.length_ms)) else each.length_ms for each in self.silences),
            default=0)
        value_ms, (floor_ms, floor) = self._value_ms(longest_ms), self._floor()
        if why := self._obstacle(value_ms):
            why = proxmox.without_advice(why) if self.picture.is_proxmox else why
            return {"silence_ms": None, "reason": f"The recorded outages need {value_ms} ms. {why}"}
        margin = f"twice the longest unannounced outage ({longest_ms} ms)"
        return {"silence_ms": value_ms, "longest_ms": longest_ms, "margin": MARGIN,
                "reason": f"That is {margin}." if MARGIN * longest_ms >= floor_ms else
                f"That is {floor}, and more than {margin}.",
                "total_ms": self._total_ms(value_ms), "remarks": [*self._remarks(value_ms)],
                "command": None if self.picture.is_proxmox else
                self.line("set", f"totem.silence_timeout={value_ms}")}

    # --- the report ---

    def _names(self, silence: silences.Silence) -> list[str]:
        return [self.names.get(number, f"node {number}") for number in silence.nodes()]

    def _absence(self, number: int) -> str:
        state = self.states[number]
        if state not in ("member", "apart"):
            return {"stopped": "is down", "hung": "does not respond"}.get(state, f"is {state}")
        return "has an older version" if self.found[number].text("times") and (
            "silences" in self.found[number].answers) else "has not answered"

    def report(self) -> Report:
        times = self.times
        return {
            "silence_ms": times and times.silence,
            "long_silence_ms": times and (times.long or None),
            "patience_until": times and (times.until or None), "pacemaker": self._pacemaker()[0],
            "parts": [part._asdict() for part in self._parts(times.silence)] if times else [],
            "total_ms": times and self._total_ms(times.silence), "vital": self.vital,
            "has_long_leases": bool(times and times.shown > times.silence),
            "patient_total_ms": self._total_ms(times.long) if times and times.long else None,
            "watched_s": min((each.watched_s for each in self.evidence.values()), default=None),
            "without_evidence": {name: self._absence(number) for number, name in self.names.items()
                                 if number not in self.evidence},
            "silences": [{"length_ms": each.length_ms, "nodes": self._names(each),
                          "time": each.sightings[0].begin_ms // 1000, "outcome": each.kind,
                          "cause": each.cause(self.evidence)} for each in self.silences],
            "suggestion": self._suggestion()}
