# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The answers of one host to the survey, and what they mean."""
import json
import re
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from . import Failure
from .common.edit import Text
from .common.fencing import Fencing
from .common.protocol import SURVEY_MARK
from .common.questions import QUESTIONS, Reply
from .common.remarks import Remarks
from .settings import Settings
from .witness_state import WitnessState

LOSS_PERMILLE = 10
TOO_SLOW = "It has not answered in time."


class Member(NamedTuple):
    votes: int
    has_device_vote: bool
    address: str


@dataclass
class View:
    """A partition, as one of its members sees it."""

    quorate: bool = False
    votes: int | None = None
    expected: int | None = None
    needed: int | None = None
    members: dict[int, Member] = field(default_factory=dict)
    able: frozenset[int] = frozenset()      # a witness would give its vote to a half with one

    @property
    def device_votes(self) -> int:
        return max(0, (self.votes or 0) - sum(member.votes for member in self.members.values()))


def _link_fault(link: dict[str, Any]) -> str | None:
    if not link["enabled"]:
        return None
    if not link["connected"]:
        return None if link.get("tx_connected") else "down"
    loss = link.get("loss_permille", 0)
    return f"loses {loss / 10:.0f} % of its packets" if loss >= LOSS_PERMILLE else None


class Findings:
    def __init__(self) -> None:
        self.answers: dict[str, tuple[int, str]] = {}
        self.error = TOO_SLOW
        self.file: Settings | None = None
        self.host: Any = None       # status has no connection any more

    def take(self, line: bytes) -> None:
        """Skips what the login prints, and a line that was cut short."""
        with suppress(ValueError, TypeError, RecursionError):
            name, status, text = json.loads(line.partition(SURVEY_MARK)[2])
            if isinstance(status, int) and isinstance(text, str):
                self.answers[name] = status, text

    def read(self, name: str) -> Any:
        """Returns the answer as its question parses it, or None if it is unreadable."""
        return QUESTIONS[name].parse(Reply(*self.answers.get(name, Reply())))

    def failed(self, name: str) -> bool:
        return self.answers.get(name, (0, ""))[0] != 0

    def output(self, name: str) -> str:
        return self.answers.get(name, (0, ""))[1]

    def text(self, name: str) -> str:
        return "" if self.failed(name) else self.output(name)

    def match(self, name: str, pattern: str) -> str | None:
        found = re.search(pattern, self.output(name), re.M)
        return found[1] if found else None

    def number(self, label: str) -> int | None:
        digits = self.match("votes", rf"^{label}: *(\d{{1,10}})")
        return int(digits) if digits else None

    def version(self, name: str) -> str | None:
        version: str | None = self.read(name)
        return version

    def view(self) -> View:
        """Reads the text of corosync-quorumtool, which all generations print alike."""
        rows = self.read("votes") or []
        return View(bool(self.match("votes", r"^Quorate: *(Yes)")), self.number("Total votes"),
                    self.number("Expected votes"), self.number("Quorum"),
                    {int(number): Member(int(votes or 0), flags.startswith("A,V"), address)
                     for number, votes, flags, address in rows}, self.witness().able)

    def witness(self) -> WitnessState:
        return WitnessState.read(self.text("witness"))

    def has_two_node(self) -> bool:
        """Whether that setting is in effect in the running daemon."""
        return bool(self.match("votes", r"^Flags:.*\b(2Node)\b"))

    def waits_for_all(self) -> bool:
        return bool(self.match("times", r"^runtime\.votequorum\.wait_for_all_status \(u8\) = (1)"))

    def patience_ms(self) -> int:
        """Returns the long silence while patience lasts, and otherwise 0."""
        lasts = self.match("times", r"^runtime\.patience\.until \(u64\) = ([1-9])")
        ms = self.match("times", r"^runtime\.patience\.long_silence \(u32\) = ([0-9]{1,10})$")
        return int(ms) if lasts and ms else 0

    def paths(self) -> list[tuple[int, int | None, str]]:
        """Returns the node, the link and the fault of each bad path that begins here."""
        faults: list[tuple[int, int | None, str]] = []
        with suppress(ValueError, TypeError, LookupError, AttributeError, OverflowError,
                      RecursionError):
            for node in self.read("links"):
                number = int(node["nodeid"])
                faults += [(number, int(link["link"]), fault) for link in node["links"]
                           if not node["local"] and (fault := _link_fault(link))]
                faults += [(number, None, fault) for key, fault in
                           (("sick", "degraded"), ("ignored", "ignored by command"))
                           if node.get(key)]
        return faults

    def unreached(self) -> frozenset[int]:
        """Returns the nodes to which no link works."""
        with suppress(ValueError, TypeError, LookupError, AttributeError, RecursionError):
            return frozenset(
                node["nodeid"] for node in self.read("links")
                if not node["local"]
                and {_link_fault(link) for link in node["links"] if link["enabled"]} == {"down"})
        return frozenset()

    def remarks(self) -> Remarks | None:
        said: Remarks | None = self.read("test")
        return said

    def fencing(self) -> Fencing | None:
        facts: Fencing | None = self.read("fencing")
        return facts

    def pending(self) -> dict[str, str]:
        """Returns the keys of the file that the daemon does not use, and what each needs."""
        said = self.remarks()
        return said.changes if said else {}

    def has_unloaded_key(self) -> bool:
        return "totem.key" in self.pending()

    def prediction(self, events: str) -> str:
        with suppress(ValueError, TypeError, LookupError, RecursionError):
            return str(self.read("forecast")[events])
        return ""

    def loaded(self) -> Settings | None:
        """Returns the settings of the running daemon, or else those of the file."""
        with suppress(ValueError, TypeError, AttributeError, Failure, RecursionError):
            text, printed = self.read("loaded")
            if isinstance(text, str) and printed:
                loaded = Settings(self.host, text, printed, self.file.members if self.file else ())
                loaded.flat()       # This fails if an id is missing.
                return loaded
        return self.file

    def is_invalid(self) -> bool:
        said = self.remarks()
        return said is not None and not said.starts

    def secret(self) -> str | None:
        """Returns a key or its digest, which is empty if the file is missing."""
        with suppress(Failure):
            text = Text(self.text("file"))
            if not text.find("totem.keyfile") and (items := text.find("totem.key")):
                return text.value(items[-1])
        return self.text("key") if "key" in self.answers else None


def best(views: list[View]) -> View:
    """Returns the partition with quorum, or else the one that most nodes report."""
    return max(views, default=View(), key=lambda view: (
        view.quorate, views.count(view), len(view.members)))


def library_problems(host: str, lines: str) -> list[str]:
    return [f"{host} runs {line} with the libraries of the corosync that was installed before, "
            "which cannot connect to this daemon. Restart it."
            for line in lines.splitlines()]
