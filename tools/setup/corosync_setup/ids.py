# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The highest node id that the cluster has ever had.

Programs remember nodes by their ids, so none is given twice.  The number has a file of its own,
because other tools rewrite corosync.conf.  It travels like a key, which all agents can do.
"""
import re

from . import Failure
from .common.constants import IDS_FILE
from .host import Host, call_all
from .run import Run
from .settings import Node

# Larger ids are made from addresses.
COUNTED_MAX = 0xffff


def highest(hosts: list[Host], nodes: list[Node]) -> int:
    numbers = [node.id for node in nodes if node.id <= COUNTED_MAX]
    for host, data in zip(hosts, call_all(hosts, "key_read", IDS_FILE)):
        text = bytes.fromhex(data or "").decode("utf-8-sig", "replace").strip() or "0"
        if not re.fullmatch("[0-9]{1,9}", text):
            raise Failure(f"{host.name}: The file {IDS_FILE} beside corosync.conf holds no number. "
                          "Delete it.")
        numbers.append(int(text))
    return max(numbers, default=0)


def store(run: Run, hosts: list[Host], nodes: list[Node]) -> None:
    run.file_write("save the highest node id", dict.fromkeys(hosts, IDS_FILE),
                   (b"%d\n" % highest(hosts, nodes)).hex())
