# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds the programs that would not survive a restart of the daemon."""
import re
from pathlib import Path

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


def _is_listed(rules: dict[str, str], uid: str) -> bool:
    return any(rules.get(f"uidgid.{origin}{rule}", "0") != "0"
               for origin in ("", "config.") for rule in (f"uid.{uid}", "gid.0"))


def of_group_zero(written: dict[str, str] | None = None) -> list[str]:
    """Returns the clients that Corosync 3 or version 0.6.0 has admitted only for their group 0.

    The written keys of uidgid count in addition to those of the running daemon.
    """
    connections = "\n".join(_keys("-m", "stats", "stats.ipcs."))
    pids = {*map(int, re.findall(r"^stats\.ipcs\.service\d+\.(\d+)\.", connections, re.M))}
    rules = {**_keys("uidgid."), **(written or {})}
    owners, found = ("0", str(daemon_uid())), []
    for pid in sorted(pids):
        ids = re.search(r"^Uid:\s+\d+\s+(\d+).*\nGid:\s+\d+\s+0\s",
                        read(Path(f"/proc/{pid}/status")), re.M)
        if ids and ids[1] not in owners and not _is_listed(rules, ids[1]):
            name = read(Path(f"/proc/{pid}/comm")).strip()
            found.append(f"{name!r} (process {pid} of user {ids[1]})")
    return found


def requests(agent: Agent) -> Requests:
    return {"clients_quitting": quitting, "clients_of_group_zero": of_group_zero}
