# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The state of corosync's systemd unit, and of the units that depend on it."""
from contextlib import contextmanager
from typing import Iterable, Iterator

from .. import Failure
from ..host import Host, Unreachable
from ..run import say

REMEDY = "Stop such a unit first, or replace its Wants= with Requires=corosync.service."
# pmxcfs reconnects, so its unit does not restart when the daemon stops.
RECONNECTING = {"pve-cluster.service"}


def active(host: Host) -> list[str]:
    units = host.call("restart_units")
    return [name for name in units if units[name]["ActiveState"] == "active"]


def restarters_warn(hosts: Iterable[Host]) -> list[Host]:
    """Warns of units whose automatic restart would start corosync again, and returns their hosts.

    This is no refusal, because systemd cannot tell whether a program exits without the daemon.
    """
    found = {host: names for host in hosts if (names := host.call("restart_restarters"))}
    for host, names in found.items():
        suspects = [name for name in names if name not in RECONNECTING]
        if suspects:
            say(f"Warning: On {host.name}, systemd starts corosync again if one of these units "
                f"exits without it and restarts: {', '.join(suspects)}. {REMEDY}")
    return [*found]


@contextmanager
def stop_watched(hosts: Iterable[Host]) -> Iterator[None]:
    """Encloses a stop of corosync, and fails if a unit on one of these hosts has undone it."""
    before = {host: host.call("restart_restarters") for host in hosts}
    errors = []
    try:
        yield
    except Unreachable:
        raise
    except Failure as error:
        errors.append(str(error))
    for host, runs in before.items():
        restarted = [name for name, run in host.call("restart_restarters").items()
                     if run != runs.get(name)]
        if restarted:
            errors.append(f"corosync does not stay stopped on {host.name}, because the restart of "
                          f"{', '.join(restarted)} starts it. {REMEDY}")
    if errors:
        raise Failure("\n".join(errors))
