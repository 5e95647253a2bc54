#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""chaos_check.py DIRECTORY MAJORITY [TALLY]: checks the files that witness.c writes there.

For each line of its input it reads what the files have gained, and prints "ok" with some counts,
or the first violation.  The line has the time in ms from which quorum is checked.  What was
compared twice is forgotten, so the memory does not grow with the length of a run.  A ring of fewer
than MAJORITY nodes must not have quorum; a second number in the line replaces MAJORITY for what
is new.  The file TALLY says how many lines of the input have reached each check and used each
exemption.
"""
import itertools
import sys
from dataclasses import dataclass, field
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from tally import Tally  # noqa: E402

tally = Tally(
    ("rings", "members", "repeat", "gap", "one ring", "order", "agreement", "synchrony",
     "two sides", "minority"),
    ("a ring comes before the witness has joined", "a gap lies beside a change of its sender",
     "a departure may begin a partition", "a witness has joined in this ring",
     "the other witness was not a member all the time", "quorum is not checked yet",
     "a member learns late of a join"))


class Violation(Exception):
    pass


@dataclass
class Stay:
    """The messages and changes of the group that one witness saw from one ring to the next."""
    witness: "Witness"
    ring: str
    whole: bool                 # False: the witness has joined in this ring.
    companions: set[str]        # These were members all the time.
    events: list[str] = field(default_factory=list)
    next_ring: str = ""

    def __str__(self) -> str:
        return f"{self.witness.path.name} in ring {self.ring}"

    def messages(self) -> list[str]:
        return [event for event in self.events if event.startswith("message")]

    def undivided(self) -> list[str]:
        """The events before a member left, which may be the beginning of a partition."""
        return list(itertools.takewhile(lambda event: " -" not in event, self.events))


@dataclass
class Quorate:
    node: str
    sequence: int
    from_us: int
    until_us: int
    nodes: list[str]


class Witness:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.offset = self.message_count = self.sequence = 0
        self.name = ""
        self.members: set[str] = set()
        self.last: dict[str, int] = {}      # the last number of each sender
        self.unbroken: set[str] = set()     # senders that have been members since that number
        self.unfinished: set[str] = set()   # former members whose last message was not SAFE
        self.stay: Stay | None = None

    def fail(self, text: str) -> None:
        raise Violation(f"{text} ({self.stay or self.path.name})")

    def read(self, stays: list[Stay], answers: list[Quorate]) -> bool:
        with self.path.open("rb") as file:
            file.seek(self.offset)
            text = file.read()
        text = text[:text.rfind(b"\n") + 1]
        self.offset += len(text)
        for line in text.decode().splitlines():
            kind, *words = line.split()
            if kind == "self":
                self.name = words[0]
            elif kind == "quorate":
                answers.append(Quorate(self.name.split(":")[0], int(words[0]), int(words[1]),
                                       int(words[2]), words[3:]))
            elif kind == "ring":
                self.ring(words, stays)
            elif kind == "group":
                self.group(line, words)
            elif kind == "message":
                self.message(line, words[0], int(words[1]))
            else:
                self.fail(f"content: {line}")
        return bool(text)

    def ring(self, words: list[str], stays: list[Stay]) -> None:
        if not self.members:
            tally.excused("a ring comes before the witness has joined")
            return
        tally.checked("rings")
        ring, sequence = " ".join(words), int(words[0].split(".")[1])
        if self.unfinished:
            self.fail(f"members: {min(self.unfinished)} has left, and its last message is not SAFE")
        if sequence <= self.sequence:
            self.fail(f"rings: the number of {ring} has not grown")
        if any(member.split(":")[0] not in words[1:] for member in self.members):
            self.fail(f"members: ring {ring} lacks the node of a member")
        if self.stay:
            self.stay.next_ring = ring
        self.sequence = sequence
        self.stay = Stay(self, ring, self.stay is not None, set(self.members))
        stays.append(self.stay)

    def group(self, line: str, words: list[str]) -> None:
        members = {word for word in words if word[0] not in "+-"}
        left = {word[1:] for word in words if word[0] == "-"}
        joined = {word[1:] for word in words if word[0] == "+"}
        tally.checked("members")
        if self.name not in members or self.members and members != self.members - left | joined:
            self.fail(f"members: {line} does not follow from {sorted(self.members)}")
        self.members = members
        self.unbroken -= left | joined
        if self.stay:
            self.stay.companions -= left
            self.stay.events.append(line)

    def message(self, line: str, sender: str, number: int) -> None:
        last = self.last.get(sender, -1)
        tally.checked("repeat")
        if number <= last:
            self.fail(f"repeat: {line} comes after {last}")
        if sender in self.unbroken:
            tally.checked("gap")
            if number != last + 1:
                self.fail(f"gap: {line} comes after {last}")
        elif sender in self.last and number != last + 1:
            tally.excused("a gap lies beside a change of its sender")
        if sender in self.members:
            self.unbroken.add(sender)
        elif number % 3 != 0:
            self.unfinished.add(sender)
        else:
            self.unfinished.discard(sender)
        self.last[sender] = number
        self.message_count += 1
        if self.stay:
            self.stay.events.append(line)
        else:
            self.fail(f"rings: {line} comes before the first ring")


def equal_check(rule: str, a: Stay, b: Stay, ours: list[str], theirs: list[str]) -> None:
    if ours or theirs:
        tally.checked(rule)
    for one, other in itertools.zip_longest(ours, theirs, fillvalue="nothing"):
        if one != other:
            raise Violation(f"{rule}: {a} has {one} where {b} has {other}")


def order_check(a: Stay, b: Stay) -> None:
    """Two stays in one ring agree until it breaks, and afterwards on the order of what both got."""
    ours, theirs = a.messages(), b.messages()
    common = set(ours) & set(theirs)
    equal_check("order", a, b, [m for m in ours if m in common], [m for m in theirs if m in common])
    ours, theirs = a.undivided(), b.undivided()
    if (ours, theirs) != (a.events, b.events):
        tally.excused("a departure may begin a partition")
    if not (a.whole and b.whole):
        tally.excused("a witness has joined in this ring")
        common = set(ours) & set(theirs)
        ours = list(itertools.dropwhile(lambda event: event not in common, ours))
        theirs = list(itertools.dropwhile(lambda event: event not in common, theirs))
    equal_check("agreement", a, b, ours[:len(theirs)], theirs[:len(ours)])


def synchrony_check(a: Stay, b: Stay) -> None:
    """If b comes into the next ring as a companion of a, both have seen the same."""
    if b.witness.name not in a.companions:
        tally.excused("the other witness was not a member all the time")
        return
    if a.whole and b.whole and a.ring != b.ring:
        raise Violation(f"synchrony: {a} never saw the departure of {b}")
    count = min((len(stay.events) for stay in (a, b) if not stay.whole), default=None)
    if count is not None:
        tally.excused("a witness has joined in this ring")
    equal_check("synchrony", a, b, a.events[::-1][:count], b.events[::-1][:count])


def stays_check(stays: list[Stay]) -> None:
    ring_of: dict[str, str] = {}
    for stay in stays:
        for message in stay.messages():
            tally.checked("one ring")
            if ring_of.setdefault(message, stay.ring) != stay.ring:
                raise Violation(f"one ring: {stay} has {message} of ring {ring_of[message]}")
    for a, b in itertools.combinations(stays, 2):
        if a.ring == b.ring:
            order_check(a, b)
        if a.next_ring and a.next_ring == b.next_ring:
            synchrony_check(a, b)
            synchrony_check(b, a)


def is_left_behind(a: Quorate, b: Quorate) -> bool:
    """The ring of b goes on without the node of a, and is not an earlier ring of a's side."""
    if a.node in b.nodes:
        return False
    if b.node in a.nodes and b.sequence < a.sequence:
        return not tally.excused("a member learns late of a join")
    return True


def sides_check(answers: list[Quorate]) -> None:
    running: list[Quorate] = []
    for b in sorted(answers, key=lambda answer: answer.from_us):
        running = [a for a in running if a.until_us > b.from_us]
        for a in running:
            tally.checked("two sides")
            if b.until_us > b.from_us and (is_left_behind(a, b) or is_left_behind(b, a)):
                raise Violation(f"two sides: {a} and {b}")
        running.append(b)


def minority_check(answers: list[Quorate], majority: int) -> None:
    for answer in answers:
        tally.checked("minority")
        if len(answer.nodes) < majority:
            raise Violation(f"minority: {answer}")


def main() -> int:
    witnesses: dict[Path, Witness] = {}
    stays: list[Stay] = []
    earlier: list[Quorate] = []
    rings: set[str] = set()
    for line in sys.stdin:
        tally.run_begin()
        over = {id(stay) for stay in stays if stay.next_ring}
        answers: list[Quorate] = []
        try:
            for path in sorted(Path(sys.argv[1]).iterdir()):
                witness = witnesses.setdefault(path, Witness(path))
                if not witness.read(stays, answers):
                    over.add(id(witness.stay))
            stays_check(stays)
            since_ms, _, majority = line.strip().partition(" ")
            since_us = float(since_ms) * 1000
            if any(answer.from_us < since_us for answer in answers):
                tally.excused("quorum is not checked yet")
            answers = [answer for answer in answers if answer.from_us >= since_us]
            sides_check(earlier + answers)
            minority_check(answers, int(majority or sys.argv[2]))
        except Violation as violation:
            print(violation, flush=True)
            return 1
        rings.update(stay.ring for stay in stays)
        stays = [stay for stay in stays if id(stay) not in over]
        earlier = answers
        for name in sys.argv[3:]:
            Path(name).write_text("".join(f"{row}\n" for row in tally.lines()))
        print(f"ok {sum(w.message_count for w in witnesses.values())} deliveries in "
              f"{len(rings)} rings", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
