# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Tells the administrator at once what a command waits for, even if it can still succeed."""
import socket
import sys
from contextlib import suppress
from typing import Callable

MARK = b"corosync-setup delay "
TOOL_TIMEOUT = "the daemon runs, but does not answer within"    # as our tools print it
_shown: set[str] = set()


def _show(text: str) -> None:
    if text not in _shown:
        _shown.add(text)
        sys.stderr.write(f"Warning: {text}\n")


# An agent passes the text on to its command, and status has a report of its own.
output: Callable[[str], object] = _show


def relay(text: str) -> None:
    with suppress(OSError):
        output(text)


def report(text: str) -> None:
    """The sentence is about this machine."""
    relay(f"{socket.gethostname()}: {text}")


def tool_check(errors: str) -> None:
    if TOOL_TIMEOUT in errors:
        report("A request to corosync has timed out. The daemon hangs, or the machine is "
               "overloaded.")
