# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The record of a removal that has begun, and has not yet changed the key.

It is a file beside corosync.conf on each remaining node, with the entries of the removed nodes.
"""
import json
from typing import Iterable

from .. import Failure
from ..common.constants import REMOVAL_FILE
from ..host import Host
from ..run import Run
from ..settings import Node, nodes_parse


def read(host: Host) -> list[Node]:
    data = host.call("key_read", REMOVAL_FILE)
    try:
        return [] if data is None else nodes_parse(bytes.fromhex(data))
    except ValueError:
        raise Failure(f"The file {REMOVAL_FILE} beside corosync.conf on {host.name} is damaged. "
                      "Delete it, and run 'corosync-setup key'.") from None


def write(run: Run, hosts: Iterable[Host], nodes: list[Node]) -> None:
    run.file_write("record the pending removal", dict.fromkeys(hosts, REMOVAL_FILE),
                   json.dumps([node.keys for node in nodes]).encode().hex())


def delete(run: Run, hosts: Iterable[Host]) -> None:
    """No later failure brings the record back."""
    run.file_write("delete the record of the pending removal", dict.fromkeys(hosts, REMOVAL_FILE),
                   None)
    run.keep()
