# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Asks the daemon about a file.  Only this module reads the sentences of older versions."""
from __future__ import annotations

import json
import re
from subprocess import CompletedProcess
from typing import Any, Callable

from ..common.remarks import Remarks

NEEDS = {"reload": "reload", "restart": "restart", "restart, blocks a reload": "blocks",
         "restart, all nodes together": "together"}


def _ms(words: str, text: str) -> int:
    return sum(map(int, re.findall(words + r" (\d+) ms", text)[-1:]))


def _of_sentences(done: CompletedProcess[str]) -> dict[str, Any]:
    return {"starts": done.returncode == 0,
            "silence_ms": _ms("A node may be silent for", done.stderr),
            "excluded_ms": _ms("is excluded after", done.stderr),
            "reports": [{"kind": kind, "text": text} for kind, text in
                        re.findall(r"^(error|warning|note): (.*)$", done.stderr, re.M)],
            "changes": {key: NEEDS[need] for key, need in
                        re.findall(r"^  (\S+): .* \((.*)\)$", done.stderr, re.M) if need in NEEDS}}


def ask(run: Callable[..., CompletedProcess[str]], file: str) -> str:
    """Returns the JSON for any version of the daemon."""
    text = run("corosync", "--json", "-t", "-c", file).stdout
    return text if Remarks.read(text) else json.dumps(
        _of_sentences(run("corosync", "-t", "-c", file)))
