# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The state of corosync's systemd unit, and of the units that depend on it."""
import shlex
from contextlib import contextmanager
from typing import Collection, Iterable, Iterator

from .. import Failure
from ..common.waiting import Delay, wait
from ..host import Host, Unreachable
from ..run import say
from . import pacemaker

ENDED_S = 60        # a unit that has exited may be started again
REMEDY = "Stop such a unit first, or replace its Wants= with Requires=corosync.service."
# pmxcfs reconnects, so its unit does not restart when the daemon stops.
RECONNECTING = {"pve-cluster.service"}


def active(host: Host) -> list[str]:
    units = host.call("restart_units")
    return [name for name in units if units[name]["ActiveState"] == "active"]


def running_await(what: str, host: Host, names: Collection[str]) -> None:
    """Waits until systemd has completed the jobs of these units, and they are active."""
    def look() -> Delay:
        units = host.call("restart_units", [*names])
        if busy := {name: unit["ActiveState"] for name, unit in units.items() if unit["Job"]}:
            is_stopping = busy.get("pacemaker") == "deactivating"
            if is_stopping and (why := pacemaker.stop_obstacle(host)):
                raise Failure(why)
            # A unit with a job and another state only waits for one of these.
            working = {name: state for name, state in busy.items() if state.endswith("ing")}
            return Delay(pacemaker.STOP_PATIENCE_S, [
                f"{name} is {'stopping' if state == 'deactivating' else 'starting'} on {host.name}."
                for name, state in (working or busy).items()],
                lambda: pacemaker.actions([host] * is_stopping))
        missing = [name for name, unit in units.items() if unit["ActiveState"] != "active"]
        if missing and (why := pacemaker.start_obstacle(host)):
            raise Failure(why)
        return Delay(ENDED_S, [f"{name} does not run on {host.name}. For the reason, run there: "
                               + shlex.join(["journalctl", "-u", name]) for name in missing])

    wait(what, look)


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
