# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Removes the advice that does not work on Proxmox, where most commands refuse."""
import re

from ..common.checks import Check

REFUSED = re.compile(rf"corosync-setup ({'|'.join(sorted(Check.PROXMOX.commands))})\b")


def without_advice(text: str) -> str:
    """The advice begins with the first sentence that names such a command."""
    kept = []
    for sentence in re.split(r"(?<=\.) ", text):
        if REFUSED.search(sentence):
            break
        kept.append(sentence)
    return " ".join(kept)
