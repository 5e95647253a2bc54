# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads the lines of one observer, and says what its node had at each moment."""
import bisect
import collections
import math

PROMPT_S = 0.4      # A longer wait for an answer or a message counts as a wait.

View = collections.namedtuple("View", "at ring quorate members")
Claim = collections.namedtuple("Claim", "begin end ring members")
NO_VIEW = View(-math.inf, 0, False, frozenset())


def latest(changes, at):
    """Returns the last of some tuples, which begin with their times, that is not after `at`."""
    return changes[bisect.bisect_right(changes, (at, math.inf)) - 1]


class Record:
    """`claims` has the times in which all answers were "quorate".  Delays only shorten them."""

    def __init__(self, lines, zero=0, log=()):
        self.log = log      # times and lines of the daemon
        self.views, self.claims, self.ends = [NO_VIEW], [], []
        self.messages = []      # when each was sent, and when it came back
        self.answers = [(-math.inf, False)]
        self.stops = {"ask": [(-math.inf, True)], "send": [(-math.inf, True)]}
        self.zero, self.unfinished = zero, (0, None, [])
        self.extend(lines)

    def extend(self, lines: list[str]) -> None:
        asked, claim, claims = self.unfinished
        for line in lines:
            at, word, *numbers = line.split()
            at, numbers = float(at) - self.zero, [int(number) for number in numbers]
            if word == "view":
                self.views.append(View(at, numbers[0], bool(numbers[1]), frozenset(numbers[2:])))
            elif word == "end":
                self.ends.append(at)
                self.views.append(NO_VIEW._replace(at=at))
                self.stops["send"].append((at, True))
            elif word in self.stops:
                self.stops[word].append((at, True))
                asked = at if word == "ask" else asked
                self.messages += [(at, math.inf)] * (word == "send")
            elif word == "delivered":
                self.messages[-1] = self.messages[-1][0], at
                self.wait_end("send", at)
            else:
                self.wait_end("ask", at)
                self.answers.append((at, bool(numbers[0])))
                if not all(numbers):
                    claim = None
                elif claim and claim[2] == numbers[1] and at - claim[1] < 2 * PROMPT_S:
                    claim[1] = asked
                else:
                    claim = [at, asked, numbers[1]]
                    claims.append(claim)
        self.unfinished = asked, claim, claims
        members = {view.ring: view.members for view in self.views}
        self.claims = [Claim(*claim, members[claim[2]]) for claim in claims if claim[2] in members]

    def wait_end(self, word, at):
        stops = self.stops[word]
        if at - stops[-1][0] < PROMPT_S:
            stops.pop()
        if stops[-1][1]:
            stops.append((at, False))

    def view(self, at):
        return latest(self.views, at)

    def next_ring(self, at):
        ring = self.view(at).ring
        return next((view for view in self.views if view.at > at and view.ring != ring), NO_VIEW)

    def delivers(self, at):
        return not latest(self.stops["send"], at)[1]

    def has_delivered_since(self, at: float) -> bool:
        return any(sent > at and back < math.inf for sent, back in self.messages[-2:])

    def hesitates(self, at):
        return latest(self.stops["ask"], at)[1]

    def has_logged(self, text, begin, end):
        return any(begin <= at <= end and text in line for at, line in self.log)

    def has_kept_quorum(self, begin, end):
        return all(view.quorate for view in self.views if self.view(begin).at <= view.at <= end)

    def quorate(self, at):
        return self.view(at).quorate and latest(self.answers, at)[1]
