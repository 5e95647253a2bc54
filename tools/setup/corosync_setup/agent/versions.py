# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds a daemon that is too old for one ring with this version, or has other defaults."""
import os
import re
from contextlib import suppress

from ..common.programs import command
from ..common.questions import PID

# The first release prints its number without the prefix 3.99+.  No other Corosync begins with 0.
TOO_OLD = re.compile(r"version '(?:3\.99\+)?(0\.[1-5]\.[^']*)'")
OLD_DEFAULTS = re.compile(r"version '(?:3\.99\+)?0\.[1-6]\.")


def too_old() -> str:
    """Returns a phrase such as "runs corosync 0.5.0", or nothing if the host is new enough.

    The two versions differ if the daemon was not restarted after an installation.
    """
    pid = command(*PID.split()).stdout.strip()
    for program, phrase in ((f"/proc/{pid}/exe", "runs corosync {}"),
                            ("corosync", "has corosync {} installed")):
        with suppress(OSError):
            if found := TOO_OLD.search(command(program, "-v").stdout):
                return phrase.format(found[1])
    return ""


def with_old_defaults() -> str | None:
    """Returns the program of the running daemon, or else the installed one, if it has them."""
    running = f"/proc/{command(*PID.split()).stdout.strip()}/exe"
    program = running if os.path.exists(running) else "corosync"
    return program if has_old_defaults(program) else None


def has_old_defaults(program: str) -> bool:
    with suppress(OSError):
        return bool(OLD_DEFAULTS.search(command(program, "-v").stdout))
    return False
