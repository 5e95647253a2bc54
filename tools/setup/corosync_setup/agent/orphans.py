# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Disables the services whose program a switch has removed, which would restart in a loop."""
import re
from pathlib import Path

from ..common.programs import command, must

START = re.compile(r"^ExecStart=\{ path=(.*?) ; argv\[\]=(.*?) ; ignore_errors=", re.M)
METRICS_FILE = re.compile(r"--metrics=(/\S+)")


def disable(removed: set[Path]) -> list[str]:
    """Returns their names.  Monitoring would read an old file of metrics as the present state."""
    shown = command("systemctl", "show", "-p", "Id,ExecStart", "--", "*.service").stdout
    disabled = []
    for properties in shown.split("\n\n"):
        lines = [line for path, line in START.findall(properties)
                 if Path(path).resolve() in removed]
        if not lines:
            continue
        unit = re.findall(r"^Id=(.*)", properties, re.M)[0]
        must("systemctl", "disable", "--now", "--", unit)
        for file in METRICS_FILE.findall(" ".join(lines)):
            Path(file).unlink(missing_ok=True)
        disabled.append(unit)
    return sorted(disabled)
