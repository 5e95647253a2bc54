# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The checks that upgrade and switch share, for defaults that the replaced daemon does not have."""
from typing import Iterable, Mapping

from . import Failure
from .common.checks import Check
from .findings import Findings
from .host import Host
from .options import Options


def watchdog_check(options: Options, devices: Mapping[Host, str]) -> None:
    """The replaced daemon ignores these devices, so their lines may be left from long ago."""
    with options.checking(Check.WATCHDOG_DEVICE):
        if devices:
            named = ", ".join(f"{device} on {host.name}" for host, device in devices.items())
            raise Failure(f"The new daemon feeds resources.watchdog_device ({named}), so the "
                          "machine is reset if the daemon hangs or fails. If you do not want that, "
                          "delete the line on all nodes.")


def locked_out_check(options: Options, clients: Mapping[Host, list[str]], remedy: str) -> None:
    """The remedy says how a new file in uidgid.d comes to all nodes."""
    found = [f"{host.name}: {client} could not connect to the new daemon, which no longer admits "
             "group 0, and ignores backup copies of files in uidgid.d."
             for host in clients for client in clients[host]]
    with options.checking(Check.LOCKED_OUT):
        if found:
            raise Failure("\n".join([*found, "Write a file into uidgid.d that lists each such user "
                                     f"as 'uid' in a section uidgid. {remedy}"]))


def sbd_advice(found: Iterable[Findings]) -> list[str]:
    is_diskless = any((facts := each.fencing()) and facts.watchdog_s for each in found)
    return ["With diskless sbd, a node that the others have excluded is now reset, even if its "
            "network returns before Pacemaker has fenced it."] * is_diskless
