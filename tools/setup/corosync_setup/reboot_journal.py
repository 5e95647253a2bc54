# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The progress of `restart --reboot`, from which a repeated command continues.

All nodes have the same file.  A node is done when its boot id has changed, unless it is `current`.
"""
from __future__ import annotations

import json
import time
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from typing import Any, Iterable

from .host import Host, call_all

# After this time the next command begins anew, because it is probably meant for another update.
LIFETIME_S = 24 * 3600


@dataclass
class Journal:
    """The members after `current` describe that node, or the cluster before it has left."""

    request: list[int]                  # the nodes that the command names, if any
    boots: dict[int, str]               # the boot id of each chosen node at the beginning
    written: float = 0.0
    current: int | None = None
    rest: list[int] = field(default_factory=list)   # the other nodes that are not done
    services: list[str] = field(default_factory=list)
    volumes: list[str] = field(default_factory=list)
    workload: dict[str, Any] = field(default_factory=dict)

    @classmethod
    def _parse(cls, text: str) -> Journal | None:
        with suppress(ValueError, TypeError, AttributeError, RecursionError):
            journal = cls(**json.loads(text))
            journal.boots = {int(number): boot for number, boot in journal.boots.items()}
            is_whole = journal.current is None or journal.current in journal.boots
            if is_whole and time.time() - journal.written < LIFETIME_S:
                return journal
        return None

    @classmethod
    def fetch(cls, hosts: Iterable[Host]) -> Journal | None:
        """Returns the newest one, because an interruption may have come between two hosts."""
        found = map(cls._parse, filter(None, call_all([*hosts], "reboot_journal_read")))
        valid = sorted(filter(None, found), key=lambda each: each.written)
        return valid[-1] if valid else None

    def write(self, hosts: Iterable[Host]) -> None:
        # The command may be repeated on a machine whose clock is behind.
        self.written = max(time.time(), self.written + 1)
        call_all([*hosts], "reboot_journal_write", json.dumps(asdict(self)))

    @staticmethod
    def delete(hosts: Iterable[Host]) -> None:
        call_all([*hosts], "reboot_journal_write", None)

    def begin(self, number: int | None) -> None:
        self.rest = [each for each in self.rest if each != number]
        self.current, self.services, self.volumes, self.workload = number, [], [], {}
