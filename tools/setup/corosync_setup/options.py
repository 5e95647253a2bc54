# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""How a module declares its commands, and what they get from the command line."""
from __future__ import annotations

import argparse
import ipaddress
import math
import shlex
import textwrap
from contextlib import contextmanager
from typing import Callable, Collection, Iterator

from . import Failure, Places
from .common.checks import Check, Refusal, offer
from .host import Host
from .run import Run, say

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


def seconds(word: str) -> int:
    if int(word) <= 0:
        raise ValueError(word)
    return int(word)


def check(word: str) -> Check:
    known = {str(each): each for each in Check if each.is_overridable}
    if word not in known:
        raise argparse.ArgumentTypeError(f"{word!r} is no check that can be overridden. The names "
                                         f"are: {', '.join(sorted(known))}")
    return known[word]


def _checks_help(command: str) -> str:
    """The completion for bash reads the names from these lines."""
    return "\n".join(["names for --accept:", *(
        textwrap.fill(f"{each!s:22}{each.refuses}", 79, initial_indent="  ",
                      subsequent_indent=" " * 24)
        for each in Check if each.is_overridable and command in each.commands)])


class Options(argparse.Namespace):
    """Each argument is an attribute.  A command may change those below before it connects."""

    places: Places
    user: str | None = None
    greeting = "begin"
    deadline = math.inf
    host_class = Host
    force = False
    accepted: Collection[Check] = ()
    failover = False
    next_addresses: dict[int, str] = {}     # by the id; the machine may have only that one by now

    def accepts(self, check: Check) -> bool:
        return check.is_overridable and (self.force or check in self.accepted)

    @contextmanager
    def checking(self, check: Check) -> Iterator[None]:
        """A failure of the block is a refusal, or a warning if the check is overridden."""
        try:
            yield
        except Failure as error:
            if not self.accepts(check):
                raise Refusal(check, f"{error}\nNothing was changed. {offer(check)} accepts that."
                              ) from None
            say(f"Warning: {error}")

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
    def __init__(self, parser: argparse.ArgumentParser, group_word: str = "") -> None:
        self.group_word = group_word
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
            parser.epilog = _checks_help(self.group_word or word)
            parser.formatter_class = argparse.RawDescriptionHelpFormatter
            parser.add_argument("--accept", type=check, action="append", dest="accepted",
                                default=[], metavar="NAME", help="override only this check")
            parser.add_argument("--force", action="store_true", help="continue in spite of a danger"
                                + f", {force}" * bool(force))
        return parser

    def group(self, word: str, text: str) -> Commands:
        """Returns the place for commands of two words."""
        return Commands(self.choices.add_parser(word, help=text), word)
