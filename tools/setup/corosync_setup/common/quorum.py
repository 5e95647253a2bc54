# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The answers of corosync-quorumtool --predict."""
from __future__ import annotations

import json
from contextlib import suppress
from subprocess import CompletedProcess
from typing import Callable, NamedTuple

YES, NO, DEVICE, WITNESS = "yes", "no", "device", "witness"


class Answer(NamedTuple):
    """Only an answer about the present has the last two values."""

    quorum: str
    votes: int
    needed: int
    failures_borne: int = 0
    vital: tuple[int, ...] = ()

    @classmethod
    def read(cls, text: str) -> Answer | None:
        with suppress(ValueError, TypeError, LookupError, OverflowError, RecursionError):
            data = json.loads(text)
            if data["quorum"] in (YES, NO, DEVICE, WITNESS):
                return cls(data["quorum"], int(data["votes"]), int(data["needed"]),
                           int(data.get("failures_borne", 0)),
                           tuple(map(int, data.get("vital", ()))))
        return None


def predict(run: Callable[..., CompletedProcess[str]], events: str) -> str:
    """Returns the answer on this machine, or nothing."""
    text = run("corosync-quorumtool", "--predict", events).stdout
    return text if Answer.read(text) else ""
