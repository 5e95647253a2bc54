# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Answers the requests of the command.  The agent ends with its standard input."""
import inspect
import json
import os
import signal
import subprocess
import sys
from typing import Any, Callable, Iterable, Iterator

from .. import Failure, Places
from ..common import delays, probe
from ..common.programs import command, must
from ..common.protocol import MARK, message_read
from ..common.quorum import predict
from .core import Agent, Requests
from .probes import Probes


class LazyRequests(dict[str, Callable[..., Any]]):
    def __init__(self, first: Requests, more: Iterator[Requests]) -> None:
        super().__init__(first)
        self.more = more

    def __missing__(self, name: str) -> Callable[..., Any]:
        for requests in self.more:
            assert self.keys().isdisjoint(requests)
            self.update(requests)
            if name in requests:
                return requests[name]
        raise KeyError(name)


def request_find(requests: Requests, name: str, arguments: Any) -> Callable[..., Any]:
    try:
        inspect.signature(requests[name]).bind(*arguments)
    except (KeyError, TypeError):
        raise Failure(f"corosync-setup does not know the request {name!r} in this form."
                      ) from None
    return requests[name]


def reply_make(requests: Requests, line: bytes) -> bytes:
    """A damaged line gets no reply, because a signal may have cut the request short."""
    message = message_read(line)
    if message is None:
        return b""
    number, request, arguments = message
    try:
        answer = [number, None, request_find(requests, request or "", arguments)(*arguments)]
    except (Failure, OSError, subprocess.TimeoutExpired) as error:
        answer = [number, str(error), None]
    return MARK + json.dumps(answer).encode() + b"\n"


def _lines(agent: Agent) -> Iterator[bytes]:
    """Each part of a long request shows that the command still runs."""
    line = bytearray()
    while part := sys.stdin.buffer.readline(1 << 16):
        line += part
        if part.endswith(b"\n"):
            yield bytes(line)
            line.clear()
        else:
            signal.alarm(agent.silence_s)


def serve(places: Places, connection: list[str], more: Iterable[Callable[[Agent], Requests]]
          ) -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    os.chdir("/")       # as the service does, for relative paths in corosync.conf
    delays.output = lambda text: os.write(1, b"\n" + delays.MARK + os.fsencode(text) + b"\n")
    agent, probes = Agent(places, connection), Probes()
    own: Requests = {
        "begin": agent.begin, "look": agent.look, "parse": agent.parse, "status": agent.status,
        "text_write": agent.text_write, "key_read": agent.key_read, "key_write": agent.key_write,
        "key_time": agent.key_time, "members": agent.members, "enter": agent.enter,
        "beats_expect": agent.beats_expect,
        "service": lambda action: must("systemctl", action, "corosync"),
        "reload": lambda: must("corosync-cfgtool", "-R"),
        "predict": lambda events: predict(command, events), "addresses": agent.addresses,
        "resolve": probe.resolve, "is_own": probe.is_own, "source": probe.source,
        "listen": probes.listen, "exchange": probes.exchange, "close": probes.close}
    requests = LazyRequests(own, (requests_make(agent) for requests_make in more))
    for line in _lines(agent):
        signal.alarm(0)
        sys.stdout.buffer.write(reply_make(requests, line))
        sys.stdout.buffer.flush()
        signal.alarm(agent.silence_s)
