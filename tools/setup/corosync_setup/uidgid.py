# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Copies the files of uidgid.d, which name the users who may connect to the daemon."""
from .common.constants import UIDGID
from .host import Host
from .run import Run, say


def copy(run: Run, source: Host, targets: list[Host]) -> None:
    """Adds the files that a target lacks.  They take effect at its next start or reload."""
    offered = source.call("uidgid_read")
    if not offered:
        return
    chosen = {}
    for host in targets:
        chosen[host], refused = host.call("uidgid_choose", offered)
        for name, why in refused.items():
            say(f"Warning: {host.name} does not get {UIDGID}/{name} of {source.name}. {why}")
    for host in run.step(f"add files to {UIDGID}", [host for host in chosen if chosen[host]]):
        run.way_back.append((host, "uidgid_delete", ([*chosen[host]],)))
        host.call("uidgid_write", chosen[host])
