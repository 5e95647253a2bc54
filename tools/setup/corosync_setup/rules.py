# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What one corosync.conf means, as plain data."""
from __future__ import annotations

from dataclasses import dataclass, field
from typing import Mapping


@dataclass(frozen=True)
class Rules:
    """Without votes the file has no quorum provider."""

    votes: Mapping[int, int] = field(default_factory=dict)
    expected: int = 0                           # as written
    device: int = 0
    options: frozenset[str] = frozenset()       # the keys of the section quorum that are on
    tie_node: int = 0
    sync_timeout_ms: int = 30000
    silence_ms: int = 0
    has_usual_times: bool = True
    channel: Mapping[str, str] = field(default_factory=dict)    # what two nodes need to talk
    has_witness: bool = False
    has_idle_witness: bool = False      # the file names one that does not count
    witness_ms: int = 0                 # how long a half may wait for it
    # Only the daemon tells these, so the rules of fallback.py lack them.
    spec: str = ""                      # stands for the file in a question about quorum
    allows_two_sides: bool | None = None

    @property
    def doubt_ms(self) -> int:
        """How long a node that is cut off may take to tell that it has no quorum."""
        return self.silence_ms + self.witness_ms

    @property
    def total(self) -> int:
        return sum(self.votes.values()) + self.device

    def has_voters_of(self, other: Rules) -> bool:
        return all(getattr(self, name) == getattr(other, name)
                   for name in ("votes", "expected", "device", "options", "has_witness"))

    def hears(self, other: Rules) -> bool:
        """Whether a node with this file reaches the nodes with the other one, on all its links."""
        return all(other.channel.get(key, value) == value for key, value in self.channel.items()
                   if value)
