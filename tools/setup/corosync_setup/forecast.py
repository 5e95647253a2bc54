# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Questions about quorum, which the daemon answers through corosync-quorumtool --predict."""
from typing import Callable, Iterable

from .common.quorum import Answer


def event(verb: str, nodes: Iterable[int], spec: str | None = None) -> str:
    return f"{verb}={','.join(map(str, sorted(nodes)))}" + ("" if spec is None else f":{spec}")


class Forecast:
    """Answers for one moment.  `ask` returns what the tool prints for a list of events.

    `first` replaces the first join if no daemon runs: "start" for new nodes, and "resume" for
    those that have had quorum.
    """

    def __init__(self, ask: Callable[[str], str] = lambda events: "", first: str = "join") -> None:
        self.ask, self.first = ask, first
        self.known: dict[str, Answer | None] = {}

    def after(self, *events: str) -> Answer | None:
        """None: no daemon answers, or none has described one of the files."""
        if any(each.endswith(("=", ":")) for each in events):
            return None
        question = " ".join(events).replace("join=", f"{self.first}=", 1)
        if question not in self.known:
            self.known[question] = Answer.read(self.ask(question))
        return self.known[question]
