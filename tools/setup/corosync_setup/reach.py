# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Connects to all nodes at the same time, so that those which are down cost one wait together."""
import math
import os
import time
from concurrent.futures import FIRST_COMPLETED, Future, wait
from threading import Thread
from typing import Callable, TypeVar

from . import Failure
from .common import probe
from .host import Denied, Host, Unreachable
from .options import Options
from .run import say
from .settings import Node

HEAD_START_S = 1
QUIET_S = 2     # a longer wait for a login is explained
T = TypeVar("T")


def background(work: Callable[..., T], *arguments: object) -> Future[T]:
    """The command may end before the work does, for example while a name server is silent."""
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work(*arguments))
        except Exception as error:
            future.set_exception(error)

    Thread(target=run, daemon=True).start()
    return future


def _places(options: Options, node: Node) -> list[str]:
    return [*node.addresses.values(), *filter(None, [options.next_addresses.get(node.id)])]


def _addresses(options: Options, node: Node) -> list[str]:
    return [address for name in _places(options, node) for address in probe.resolve(name)]


def _attempt(options: Options, node: Node, name: str, asks: bool) -> Host:
    host = options.start(name, asks, node.names[0])
    addresses, place = _addresses(options, node), _places(options, node)[0]
    if not addresses and host.ssh:
        addresses = host.call("resolve", place)
    if not addresses:
        raise Failure(f"The address of node {node.id} is not known. {probe.unresolved(place)}")
    if not any(host.call("is_own", address) for address in addresses):
        raise Failure(f"The host {name} has none of the addresses of node {node.id}. If one has "
                      "changed, run 'corosync-setup set nodelist.node.N.ring0_addr=ADDRESS', where "
                      "N counts the nodes of the list from 0.")
    return host


def _first(options: Options, node: Node, asks: bool) -> Host:
    """Tries the name of the node, and a little later each address, because a link may be down."""
    names = list(dict.fromkeys([*node.names, *_places(options, node)]))
    attempts: list[Future[Host]] = []
    pending: set[Future[Host]] = set()
    while names or pending:
        if names:
            attempts.append(background(_attempt, options, node, names.pop(0), asks))
            pending.add(attempts[-1])
        done, pending = wait(pending, HEAD_START_S if names and not asks else None, FIRST_COMPLETED)
        for attempt in done:
            error = attempt.exception()
            if isinstance(error, Denied) or not isinstance(error, Unreachable):
                return attempt.result()
    raise Unreachable("\n".join(str(attempt.exception()) for attempt in attempts))


def _reach(options: Options, local: Host, node: Node, asks: bool) -> Host | Failure:
    try:
        is_here = any(map(probe.is_own, _addresses(options, node)))
        host = local if is_here else _first(options, node, asks)
        host.name = node.names[0]
        if host is not local:
            host.begin(options.greeting)
        return host
    except Failure as error:
        return error


def _needs_user(result: Host | Failure) -> bool:
    return isinstance(result, Unreachable) and any(map(os.isatty, range(3))) and any(
        words in str(result) for words in ("Permission denied", "Host key verification failed"))


def reach_all(options: Options, local: Host, nodes: list[Node]
              ) -> tuple[dict[int, Host], dict[int, Failure]]:
    """Returns the hosts, and the reasons for the other nodes, both by the id.

    Without a deadline, ssh may then ask for passwords and host keys, for one host after the other.
    """
    futures = [background(_reach, options, local, node, False) for node in nodes]
    is_patient = options.deadline == math.inf
    wait(futures, min(QUIET_S, max(0, options.deadline - time.monotonic())))
    if awaited := [node.names[0] for node, each in zip(nodes, futures) if not each.done()]:
        say(f"Note: Waiting for the ssh login to {', '.join(awaited)}.")
    wait(futures, None if is_patient else max(0, options.deadline - time.monotonic()))
    hosts, errors = {}, {}
    for node, future in zip(nodes, futures):
        result = (future.result() if future.done()
                  else Unreachable(f"{node.names[0]} has not answered in time."))
        if is_patient and _needs_user(result):
            result = _reach(options, local, node, True)
        if isinstance(result, Host):
            hosts[node.id] = result
        else:
            errors[node.id] = result
    return hosts, errors
