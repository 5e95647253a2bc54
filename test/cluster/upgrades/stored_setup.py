#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""stored_setup.py write|read SOURCE_TREE DIRECTORY: the files of corosync-setup, for stored.test.

The corosync-setup of that tree writes the values below into the directory, or must read them there.
"""
import sys
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace

sys.dont_write_bytecode = True
sys.path.insert(0, f"{sys.argv[2]}/tools/setup")
from corosync_setup import cluster, ids  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.agent.store import Store  # noqa: E402
from corosync_setup.agent.witness import Loose  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.switch.survey import Journal  # noqa: E402

JOURNAL = {
    "format": 1, "side": "distribution", "votes": 3, "groups": [["crmd", 1], ["crmd", 7]],
    "maintenance": "false", "boots": {"1": "first", "7": "second"},
    "units": {"1": ["pacemaker.service"], "7": []}, "attributes": {"1": {"master-db": "1001"}}}
MEMBERS = {1: {0: "127.0.0.1"}, 7: {0: "127.0.0.7", 1: "127.0.1.7"}}
WITNESSES = {"/dev/disk/by-id/shared": "79b3724a5e0ca00f"}


class Host:
    """A machine on which no daemon runs, and whose files are in one directory."""

    name = "n1"

    def __init__(self, directory):
        self.directory = directory

    def members(self):
        return []

    key_read, key_write = Agent.key_read, Agent.key_write

    def send(self, request, *arguments):
        self.result = getattr(self, request)(*arguments)

    def answer(self, overhear=None):
        return self.result

    def call(self, *words):
        self.send(*words)
        return self.result


def write(host, store):
    nodes = [SimpleNamespace(id=number, addresses=links) for number, links in MEMBERS.items()]
    store.home.mkdir(parents=True)
    store.journal_write(asdict(Journal(**JOURNAL)))
    ids.store(Run(False), [host], nodes)
    own = SimpleNamespace(has_list=False, nodes=nodes)
    cluster.Cluster.members_note(SimpleNamespace(own=own, files=[host]), Run(False))
    for path, id_ in WITNESSES.items():
        Loose(host.directory).note(path, id_)


def expect(what, found, written):
    if found != written:
        sys.exit(f"# {what}: {found} was read, but {written} was written.")


def read(host, store):
    expect("the journal", asdict(Journal.read(host, store.journal_read())), JOURNAL)
    expect("the highest node id", ids.highest([host], []), max(MEMBERS))
    members = cluster._met(SimpleNamespace(host=host))
    expect("the last members", {node.id: node.addresses for node in members}, MEMBERS)
    expect("the loose witness", Loose(host.directory).read(), WITNESSES)


root = Path(sys.argv[3])
{"write": write, "read": read}[sys.argv[1]](Host(root), Store(root))
