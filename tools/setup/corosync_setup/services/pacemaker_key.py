# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Copies the key with which Pacemaker connects to remote nodes.

Debian generates a different key on each machine.  If a connection moves to a node with another
key, it fails, and Pacemaker fences the remote node.
"""
from ..host import Host, call_all
from ..run import Run, names, say


def copy(run: Run, members: list[Host], new: list[Host]) -> bool:
    """Returns whether all new hosts have the key of the members afterwards.

    A cluster without members takes the first key among its hosts.
    """
    hosts = [*members, *new]
    found = {host: each for host, each in zip(hosts, call_all(hosts, "pacemaker_key_read")) if each}
    holders = [host for host in found if found[host]["key"]]
    sources = [host for host in holders if host in members] if members else holders[:1]
    keys = {found[host]["key"] for host in sources}
    if len(keys) > 1:
        say(f"Note: Pacemaker's key is not the same on {names(sources)}, so it is not copied. Only "
            "remote nodes need it.")
    if len(keys) != 1:
        return False
    key = keys.pop()
    lacking = [host for host in new if host in found
               and (found[host]["key"] != key or not found[host]["has_rights"])]
    for host in run.step("write Pacemaker's key", lacking):
        present, old = found[host]["key"], found[host]["old"]
        run.way_back.append((host, "pacemaker_key_write", (present, old)))
        host.call("pacemaker_key_write", key, old if present in (None, key) else present)
    return all(host in found for host in new)
