# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds the programs that would not survive a restart of the daemon."""
import re
from pathlib import Path
from typing import Iterable

from ..common.programs import command
from .core import Agent, Requests, daemon_uid
from .obstacles import read


def _keys(*arguments: str) -> dict[str, str]:
    """Without a daemon there are no keys, and no clients."""
    printed = command("corosync-cmapctl", *arguments).stdout
    return dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", printed, re.M))


def quitting() -> list[str]:
    """Returns the programs with SAM's policy QUORUM_QUIT.  The keys of a failed one may stay."""
    keys, found = _keys("resources.process."), []
    for key, policy in keys.items():
        process = key.removesuffix(".policy")
        has_policy = process != key and policy.split()[:2] == ["quit", "quorum"]
        if has_policy and keys.get(f"{process}.state") != "failed":
            found.append(f"{keys.get(f'{process}.name', '')!r} (process {process.split('.')[2]})")
    return found


def locked_out(admitted: Iterable[str]) -> list[str]:
    """Returns the clients that a new daemon would refuse, if its files give it these keys.

    Corosync 3 and version 0.6.0 also admit group 0, and the users in old copies in uidgid.d.
    Pacemaker and other programs that have set a key themselves set it again.
    """
    connections = "\n".join(_keys("-m", "stats", "stats.ipcs."))
    pids = {*map(int, re.findall(r"^stats\.ipcs\.service\d+\.(\d+)\.", connections, re.M))}
    rules = {"uidgid.uid.0", f"uidgid.uid.{daemon_uid()}",
             *(key.replace(".config.", ".") for key in admitted),
             *(key for key, value in _keys("uidgid.").items() if value != "0")}
    found = []
    for pid in sorted(pids):
        ids = re.search(r"^Uid:\s+\d+\s+(\d+).*\nGid:\s+\d+\s+(\d+)",
                        read(Path(f"/proc/{pid}/status")), re.M)
        if ids and rules.isdisjoint((f"uidgid.uid.{ids[1]}", f"uidgid.gid.{ids[2]}")):
            name = read(Path(f"/proc/{pid}/comm")).strip()
            found.append(f"{name!r} (process {pid} of user {ids[1]})")
    return found


def requests(agent: Agent) -> Requests:
    return {"clients_quitting": quitting, "clients_locked_out": locked_out}
