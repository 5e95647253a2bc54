# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Keeps a Pacemaker that starts during add or remove from fencing the node.

A new node is recorded as cleanly down in the CIB, and a removed one is deleted there early.

When Pacemaker starts on a member, it copies the node list into the CIB, and each node without a
state is then fenced.  After an interrupted add, that would hit a node that cannot join yet.

The state alone is not enough.  A member that adds the node to the configuration at its start can
get the newest CIB, and its empty status section then replaces that of the cluster.
"""
from contextlib import contextmanager, suppress
from typing import Iterator, Mapping

from .. import Failure
from ..host import Host, call_all
from ..run import Run, say
from ..settings import Node
from . import pacemaker


def _record(manager: Host, node: Node, members: list[int]) -> bool:
    """Returns False if members went missing, and nothing was recorded.

    A node that Pacemaker knows by id or name may need fencing, so it is left alone.
    """
    name = node.names[0]
    # An abandoned add may have left a record with another id.
    manager.call("node_state_delete", name)
    cib = pacemaker.cib(manager)
    entries = cib.findall("configuration/nodes/node") + cib.findall("status/node_state")
    is_known = any(each.get("id") == str(node.id) or each.get("uname", "").lower() == name.lower()
                   for each in entries)
    return is_known or bool(manager.call("node_state_create", node.id, name, members))


@contextmanager
def recorded_down(run: Run, node: Node, members: Mapping[int, Host], writers: list[Host]
                  ) -> Iterator[None]:
    """Encloses the steps that give `writers` a file with a node that has never run resources."""
    name = node.names[0]
    managers = run.step(f"tell Pacemaker that {name} is down",
                        pacemaker.running([*members.values()])[:1])
    try:
        try:
            is_stable = all(_record(manager, node, [*members]) for manager in managers)
        except Failure as error:
            managers, is_stable = [], True
            say(f"Warning: Pacemaker may fence {name} if this command is interrupted. {error}")
        if not is_stable:
            raise Failure("A member has just left the cluster. Run the same command again.")
        yield
    except (Failure, KeyboardInterrupt):
        for manager in managers:
            # A host that does not answer may boot with the new file, so the record then stays.
            with suppress(Failure):
                call_all(writers, "status")
                run.way_back.insert(0, (manager, "node_state_delete", (name,)))
        raise


def forget_early(run: Run, hosts: list[Host], node: Node) -> None:
    """Nothing is verified here, because pacemaker.forget() follows."""
    if not run.dry:
        with suppress(Failure):
            call_all(hosts, "node_state_forget", node.id, node.names[0])
