# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command line."""
from __future__ import annotations

import argparse
import io
import ipaddress
import signal
import sys

from . import Failure, Places, agent, commands
from .run import SIGNALS, Run, say

HOST_HELP = "[USER@]HOST, or with its address on each link: HOST=ADDRESS,..."


def host(word: str) -> tuple[str, list[str]]:
    name, _, addresses = word.partition("=")
    return name, [str(ipaddress.ip_address(a)) for a in addresses.split(",") if addresses]


def network(word: str) -> object:
    if "/" not in word:
        raise ValueError(word)
    return ipaddress.ip_network(word, strict=False)


def name(word: str) -> str:
    if not word or not word.isprintable():
        raise ValueError(word)
    return word


def parser_make(version: str) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="corosync-setup",
                                     description="Makes and changes a cluster over ssh.")
    parser.add_argument("--version", action="version", version=f"corosync-setup {version}")
    choices = parser.add_subparsers(required=True, metavar="COMMAND")
    init = choices.add_parser("init", help="make an encrypted cluster, and start it")
    add = choices.add_parser("add", help="add a machine to the cluster of this one")
    remove = choices.add_parser("remove", help="remove a node, and change the key")
    key = choices.add_parser("key", help="give all nodes a new key")
    init.add_argument("hosts", nargs="*", type=host, metavar="HOST", help=HOST_HELP)
    init.add_argument("--name", type=name, default="cluster", help="the name of the cluster")
    add.add_argument("hosts", nargs=1, type=host, metavar="HOST", help=HOST_HELP)
    remove.add_argument("hosts", nargs=1, type=host, metavar="HOST", help="its name or address")
    remove.add_argument("--force", action="store_true",
                        help="also without quorum, or a member that ssh does not reach")
    for each in init, add:
        each.add_argument("--link", type=network, action="append", default=[], metavar="NETWORK",
                          help="the network of the next link, such as 10.1.0.0/24")
    for each in init, add, remove:
        each.add_argument("--two-node", action="store_true",
                          help="one of two nodes keeps quorum alone; this needs fencing")
    for each, command in ((init, commands.init), (add, commands.add), (remove, commands.remove),
                          (key, commands.key)):
        each.set_defaults(command=command)
        each.add_argument("-n", "--dry-run", action="store_true",
                          help="check everything, and only print the changes")
        each.add_argument("-u", "--user", help="log in as this user, who may use sudo")
    return parser


def interrupt(number: int, frame: object) -> None:
    raise KeyboardInterrupt


def main(places: Places, version: str) -> int:
    if sys.argv[1:2] == ["agent"]:
        agent.serve(places, sys.argv[2:])
        return 0
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(errors="backslashreplace")
    given = vars(parser_make(version).parse_args())
    options = commands.Options(places, given.get("hosts", []), given.get("link", []),
                               given.get("name", ""), given["user"], given.get("two_node", False),
                               given.get("force", False))
    run = Run(given["dry_run"])
    for number in SIGNALS:
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, interrupt)
    try:
        result = given["command"](options, run)
        run.keep()
        say("Nothing was changed." if run.dry else result)
        return 0
    except (Failure, KeyboardInterrupt) as error:
        say(f"corosync-setup: {str(error) or 'The command was interrupted.'}", error=True)
        return 1
    finally:
        run.take_back()
