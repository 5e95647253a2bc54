# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command line."""
from __future__ import annotations

import atexit
import errno
import gc
import importlib
import io
import os
import signal
import sys
from typing import TYPE_CHECKING, Any, Iterator, TextIO

from . import Failure, Places

if TYPE_CHECKING:
    from argparse import ArgumentParser

# These modules have commands_add(Commands).
COMMANDS = ["status.command", *(f"commands.{name}" for name in (
    "members device witness configure restart service upgrade sync").split()), "switch.command"]
# These have requests(Agent), for their work on a host.  Imports take most of an agent's time, so it
# loads them in this order until it knows a request.
REQUESTS = [f"agent.{name}" for name in (
    "survey witness units uidgid pacemaker workload drbd qdevice past node_state pacemaker_key "
    "leftovers clients upgrade switch maintenance reboot").split()]
OBJECTS_PER_COLLECTION = 100000     # more than all imports create


def hooks(modules: list[str], name: str) -> Iterator[Any]:
    return (getattr(importlib.import_module(f".{each}", __package__), name) for each in modules)


def parser_make(version: str, modules: list[str] = COMMANDS) -> ArgumentParser:
    from argparse import ArgumentParser
    from .options import Commands

    parser = ArgumentParser(prog="corosync-setup",
                            description="Makes and changes a cluster over ssh.")
    parser.add_argument("--version", action="version", version=f"corosync-setup {version}")
    choices = Commands(parser)
    for commands_add in hooks(modules, "commands_add"):
        commands_add(choices)
    return parser


def interrupt(number: int, frame: object) -> None:
    raise KeyboardInterrupt


class Output(io.FileIO):
    """A reader or a terminal that has gone changes neither the work nor the exit status."""

    def write(self, data: Any) -> int:
        try:
            return super().write(data)
        except OSError as error:
            if error.errno not in (errno.EPIPE, errno.EIO):
                raise
            return len(data)


class Escaping(io.TextIOWrapper):
    """Names and errors come from files and other hosts, and must not control the terminal."""

    def write(self, text: str) -> int:
        super().write("".join(sign if sign.isprintable() or sign in "\n\t" else ascii(sign)[1:-1]
                              for sign in text))
        return len(text)


def _output_open(number: int, usual: TextIO | None) -> TextIO:
    if usual is None:
        # The descriptor is closed, so a connection to a host would get its number.
        os.dup2(os.open(os.devnull, os.O_RDWR), number)
    return Escaping(io.BufferedWriter(Output(number, "w", closefd=False)),
                    usual.encoding if usual else None, "backslashreplace", line_buffering=True)


def _command(places: Places, version: str) -> int:
    from .commands.resumption import removal_finish
    from .common.waiting import Overdue
    from .options import Options
    from .run import SIGNALS, Run, reason, say

    # status has a time limit, so it does not import the other commands.
    parser = parser_make(version, COMMANDS[:1] if sys.argv[1:2] == ["status"] else COMMANDS)
    options = parser.parse_args(namespace=Options(places=places, version=version))
    run = Run(options.dry_run)
    for number in SIGNALS:
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, interrupt)
    try:
        removal_finish(options)
        result = options.command(options, run)
        run.keep()
        if isinstance(result, int):
            return result
        say("\n".join([*(f"Afterwards: {line}" for line in run.advice), "Nothing was changed."]
                      if run.dry else [result, *run.advice]))
        return 0
    except (Failure, KeyboardInterrupt) as error:
        say(f"corosync-setup: {reason(error)}", error=True)
        if isinstance(error, Overdue):
            say("When that is resolved, run the same command again to continue.", error=True)
        return 1
    finally:
        run.take_back()


def main(places: Places, version: str) -> int:
    gc.set_threshold(OBJECTS_PER_COLLECTION)
    atexit.register(gc.freeze)      # A collection at the end would only take time.
    if sys.argv[1:2] != ["agent"]:
        sys.stdout, sys.stderr = _output_open(1, sys.stdout), _output_open(2, sys.stderr)
        return _command(places, version)
    from .agent.server import serve

    serve(places, sys.argv[2:], hooks(REQUESTS, "requests"))
    return 0
