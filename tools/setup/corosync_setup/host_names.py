# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Checks that all daemons take the same address for each host name of the node list."""
from typing import Collection, Mapping

from . import Failure
from .addresses import End
from .host import Host
from .network import is_usable
from .settings import Settings

Files = Mapping[int, Settings]      # by the id of the node, each as its own host reads it
View = dict[End, list[str]]


def _view(file: Settings) -> View:
    """Returns the addresses of a daemon that starts with the file."""
    assert file.at_start
    return {end: file.at_start.of(end) for end in file.ends}


def _used(host: Host, link: int) -> str | None:
    address: str | None = host.call("addresses").get(str(link))
    return address


def _family_check(host: Host, addresses: list[str], link: int, used: str | None) -> None:
    first = next(filter(is_usable, addresses), used)
    if used and first and (":" in first) != (":" in used):
        raise Failure(f"{host.name} resolves the names of link {link} to another address family "
                      f"(IPv4 or IPv6) than that of {used}, which the cluster uses. Correct the "
                      "names. Or stop each daemon that runs outside the cluster, and put the "
                      "addresses in use into the node list with 'corosync-setup set'.")


def _own_check(host: Host, addresses: list[str], link: int, wanted: set[str]) -> None:
    """Refuses if the node itself would miss the address at which the others look for it."""
    taken = set(filter(is_usable, addresses))
    if taken and wanted.isdisjoint(taken):
        raise Failure(f"For its name on link {link}, {host.name} would use {min(taken)}, but the "
                      f"others look for it at {min(wanted)}. Correct its /etc/hosts, or write an "
                      "address with 'corosync-setup set'.")


def _end_check(files: Files, views: Mapping[int, View], end: End, name: str) -> None:
    owner, link = end
    used = _used(files[owner].host, link)
    for number, view in views.items():
        _family_check(files[number].host, view[end], link, used)
    others = [set(view[end]) for number, view in views.items() if number != owner]
    wanted = set.intersection(*others) if others else set()
    is_missing = any(not view[end] for view in views.values())
    if is_missing or (others and not wanted):
        raise Failure(f"All nodes must resolve {name} to the same address. " + " ".join(
            f"On {files[number].host.name} it has {', '.join(view[end]) or 'none'}."
            for number, view in views.items()))
    if wanted and owner in views:
        _own_check(files[owner].host, views[owner][end], link, wanted)


def check(files: Files) -> None:
    """The files have a new address, so each node must be able to start with it."""
    named = next(iter(files.values())).host_names(files)
    views = {number: _view(file) for number, file in files.items() if named}
    for end, name in named.items():
        _end_check(files, views, end, name)


def start_check(files: Files, running: Collection[int], starting: Collection[int]) -> None:
    """A daemon that starts looks the names up, and must find the addresses that the others use.

    A member keeps its addresses, and looks up only the name of a node that has left.
    """
    named = files[min(starting)].host_names(files) if starting else {}
    views = {number: _view(file) for number, file in files.items() if named}
    for end, name in named.items():
        owner, link = end
        will_leave = owner in starting and owner in running
        _end_check(files, {number: view for number, view in views.items()
                           if number in starting or (will_leave and view.get(end))}, end, name)
        used = _used(files[owner].host, link) if owner in running else None
        for number in set(starting) - {owner} if used else ():
            if used not in views[number][end]:
                # If the nodes disagree among themselves, that is the better explanation.
                _end_check(files, {n: views[n] for n in views if views[n].get(end)}, end, name)
                raise Failure(f"{files[number].host.name} would look for {name} at "
                              f"{views[number][end][0]}, but that node uses {used}. Put the right "
                              "addresses into the node list with 'corosync-setup set'. If just "
                              "that name has moved, you can also run 'corosync-setup restart "
                              f"{files[owner].host.name}'.")
