# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What status could not check on one host, and why.

An answer that is late or unreadable is a gap, which prevents the result OK.  Nothing is concluded
from it.  A question that the host can never answer gives only a remark.
"""
import re

from ..common import delays, probe
from ..common.fencing import Fencing
from ..common.protocol import UNREADABLE
from ..common.questions import QUESTIONS, json_read
from ..findings import TOO_SLOW, Findings

MORE_TIME = "Try again with a longer --wait."


def name_problems(found: Findings) -> list[str]:
    """Returns sentences with {} in place of the node."""
    names = found.read("names") or {}
    unknown = ", ".join(name for name, is_answered in names.items() if is_answered)
    problems = [f"On {{}}, a name does not resolve: {unknown}."] * bool(unknown)
    if not all(names.values()):
        problems.append("The name server does not respond on {}. Repair it, or put the names of "
                        "the nodes into /etc/hosts.")
    return problems


def is_foreign(version: str | None) -> bool:
    """Whether that is a version of Corosync 2 or 3."""
    return bool(re.match(r"[23]\.(?!99)", version or ""))


def _subjects(names: list[str]) -> str:
    return ", ".join(dict.fromkeys(QUESTIONS[name].subject for name in names))


class Unchecked:
    """Deletes the useless answers from the findings.  Sentences have {} in place of the node."""

    def __init__(self, found: Findings, is_member: bool) -> None:
        self.found, self.fencing = found, found.fencing() or Fencing()
        self.is_foreign = is_foreign(found.version("installed"))
        asked = [*dict.fromkeys(["asked", *(found.read("asked") or [])])]
        self.late = [name for name in asked if self._is_late(name)]
        refused = {name for name, question in QUESTIONS.items()
                   if question.needs_daemon and found.answers.get(name, (0, ""))[0] > 0}
        needless = self._impossible() | (set() if is_member else refused)
        self.unreadable = [name for name in asked if name in found.answers
                           and name not in {*self.late, *needless} and not self._is_readable(name)]
        for name in self.late + self.unreadable:
            found.answers.pop(name, None)

    def _is_late(self, name: str) -> bool:
        found = self.found
        if name in found.answers:
            return found.failed(name) and delays.TOOL_TIMEOUT in found.output(name)
        has_unknown_path = name == "key" and found.failed("keys")
        return not has_unknown_path

    def _impossible(self) -> set[str]:
        return {*["links", "keys"] * self.is_foreign,
                *["pid"] * ("systemctl" in self.fencing.missing),
                *["running"] * self._hides_program(),
                *["delays"] * (not self.fencing.runs or "cibadmin" in self.fencing.missing)}

    def _hides_program(self) -> bool:
        """The daemon runs outside systemd, or a container forbids access to its program."""
        return self.found.answers.get("running", (0, ""))[0] > 0

    def _is_readable(self, name: str) -> bool:
        found = self.found
        status = found.answers[name][0]
        if status < 0 or status == UNREADABLE:
            return False
        has_nothing_to_print = name == "keys" and found.is_invalid()
        return has_nothing_to_print or found.read(name) is not None

    def gaps(self) -> list[str]:
        found, late, problems = self.found, self.late[:], []
        is_uncompared = found.text("file") and not found.file and not found.is_invalid()
        if is_uncompared and found.failed("parsed"):
            problems.append("This machine cannot read the settings of {}, so they were not "
                            "compared.")
        elif is_uncompared:
            late.append("file")
        if late and found.error == TOO_SLOW:
            problems.append("{} has not given all answers in time, so these were not checked: "
                            f"{_subjects(late)}. {MORE_TIME}")
        elif late:
            problems.append(f"{{}} has not answered about {_subjects(late)}: {found.error}")
        if unreadable := self.unreadable + ["fencing"] * bool(self.fencing.failed):
            problems.append(f"{{}} has given no readable answer about {_subjects(unreadable)}.")
        if self.fencing.is_disk_late:
            problems.append("The disk of sbd has not answered in time on {}, so its timeouts were "
                            "not checked.")
        return problems

    def remarks(self) -> list[str]:
        found = self.found
        remarks = [f"Pacemaker and sbd on {{}}, because {program} is not available."
                   for program in self.fencing.missing[:1]]
        if self.is_foreign:
            remarks.append("The links and the loaded settings of {}, because that version does not "
                           "report them.")
        if found.failed("keys") and "key" not in found.answers:
            remarks.append("The key of {}, because its path is not known.")
        if found.view().members and self._hides_program():
            remarks.append("The running version on {}, because its program is not accessible.")
        tested = json_read(found.text("test"), dict)
        if tested and "addresses" not in tested and probe.host_names(found.text("file")):
            remarks.append("The addresses after a restart of {}, because that version does not "
                           "report them.")
        return remarks
