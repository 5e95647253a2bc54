# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The lines and the timeouts between the command and its agent."""
import json
from typing import Any

CONNECT_S = 6
# An agent gives up its lock after this silence, in case the command's machine has lost power.
SILENCE_S = 30
MARK = b"corosync-setup 1 "
SURVEY_MARK = b"corosync-setup survey "
NOT_INSTALLED = 127         # an exit status
UNREADABLE = 126    # the status of an answer if a file or a program gives an I/O error


def message_read(line: bytes) -> tuple[int, str | None, Any] | None:
    """Returns the number, the request or error, and the data.  None: the line is damaged."""
    try:
        number, text, data = json.loads(line)
    except (ValueError, TypeError, RecursionError):
        return None
    return (number, text, data) if type(number) is int and isinstance(text or "", str) else None
