# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finishes an interrupted remove before the next command, so that the key gets changed."""
import os
import signal

from .. import Failure
from ..cluster import Cluster, node_names
from ..common.constants import REMOVAL_FILE
from ..host import Host
from ..options import Options
from ..run import SIGNALS, Run, say
from . import removal_record, remove


class _Session(Options):
    """It accepts no check, and releases the locks of its hosts for the command that follows."""

    two_node = False

    def __init__(self, options: Options) -> None:
        super().__init__(places=options.places, version=options.version, user=options.user)
        self.started: list[Host] = []

    def start(self, destination: str, asks: bool, alias: str = "") -> Host:
        self.started.append(host := super().start(destination, asks, alias))
        return host

    def close(self) -> None:
        for host in self.started:
            host.process.terminate()


def _finish(options: Options, session: _Session, run: Run) -> None:
    cluster = Cluster(session)
    nodes = remove.former(cluster, removal_record.read(cluster.local))
    named = set(remove.leaver_names(options) if options.command is remove.remove else ())
    if all(named.intersection(node.names) for node in nodes):
        return
    say(f"{'Would' if run.dry else 'Step:'} finish the interrupted removal of {node_names(nodes)}.")
    try:
        if not run.dry:
            result = remove.nodes_remove(cluster, nodes, run, is_recorded=True, may_begin=False)
            say("\n".join([result, *run.advice]))
    except Failure as error:
        raise Failure(f"{error}\nTo finish it, run: "
                      + options.line("remove", *(node.names[0] for node in nodes))) from None


def removal_finish(options: Options) -> None:
    """A failure is only a warning, because the command may be the one that repairs the cluster."""
    is_read_only = "accepted" not in vars(options)
    if is_read_only or not os.path.lexists(f"{options.places.configuration}/{REMOVAL_FILE}"):
        return
    session, run = _Session(options), Run(options.dry_run)
    handlers = {number: signal.getsignal(number) for number in SIGNALS}
    try:
        _finish(options, session, run)
        run.keep()
    except Failure as error:
        say("Warning: An interrupted removal is not finished, so the removed machine may still "
            f"have a valid key. {error}")
    finally:
        run.take_back()
        session.close()
        for number, handler in handlers.items():
            signal.signal(number, handler)
