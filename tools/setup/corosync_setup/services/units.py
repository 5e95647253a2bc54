# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The state of corosync's systemd unit, and of the units that depend on it."""
from __future__ import annotations

from ..host import Host


def active(host: Host) -> list[str]:
    units = host.call("restart_units")
    return [name for name in units if units[name]["ActiveState"] == "active"]
