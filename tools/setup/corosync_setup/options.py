# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""How a module declares its commands, and what they get from the command line."""
from __future__ import annotations

import argparse
import ipaddress
import math
import shlex
from typing import Callable

from . import Places
from .host import Host
from .run import Run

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


class Options(argparse.Namespace):
    """Each argument is an attribute.  A command may change those below before it connects."""

    places: Places
    user: str | None
    greeting = "begin"
    deadline = math.inf
    host_class = Host
    force = False
    failover = False
    next_addresses: dict[int, str] = {}     # by the id; the machine may have only that one by now

    def line(self, *words: str) -> str:
        """Returns another command for this user, ready for a shell."""
        return shlex.join(["corosync-setup", *words, *(["--user", self.user] if self.user else [])])

    def start(self, destination: str, asks: bool, alias: str = "") -> Host:
        return self.host_class(destination, self.user, self.places, asks, self.deadline, alias)

    def connect(self, destination: str) -> Host:
        result = self.start(destination, True)
        result.begin(self.greeting)
        return result


class Commands:
    def __init__(self, parser: argparse.ArgumentParser) -> None:
        self.choices = parser.add_subparsers(required=True, metavar="COMMAND")

    def add(self, word: str, command: Callable[[Options, Run], str | int], text: str,
            force: str | None = "") -> argparse.ArgumentParser:
        """The command returns its last line, or an exit status if it has printed everything.

        `force` says what else --force allows.  None: the command changes nothing.
        """
        parser: argparse.ArgumentParser = self.choices.add_parser(word, help=text)
        parser.set_defaults(command=command)
        parser.add_argument("-n", "--dry-run", action="store_true",
                            help="check everything, and only print the changes")
        parser.add_argument("-u", "--user", help="log in as this user, who may use sudo")
        if force is not None:
            parser.add_argument("--force", action="store_true", help="go on in spite of a danger"
                                + f", {force}" * bool(force))
        return parser

    def group(self, word: str, text: str) -> Commands:
        """Returns the place for commands of two words."""
        return Commands(self.choices.add_parser(word, help=text))
