# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The connection to the agent on one host."""
import atexit
import json
import math
import os
import re
import select
import shlex
import socket
import subprocess
import tempfile
import threading
import time
from contextlib import suppress
from typing import IO, Any, Callable

from . import Failure, Places, carrier
from .common import delays, probe
from .common.protocol import CONNECT_S, MARK, SILENCE_S, SURVEY_MARK, message_read
from .denial import Denial, denial_find

# ssh may pass the name to a shell, for example in a ProxyCommand.
DESTINATION = re.compile(r"(\w[\w.-]*@)?[\w:][\w.:-]*", re.ASCII)
PATIENCE_S = 120
OVERDUE_S = 11      # Our tools report a daemon that hangs after 10 s.


class Unreachable(Failure):
    pass


class TimedOut(Unreachable):
    pass


class Denied(Unreachable):
    def __init__(self, name: str, denial: Denial) -> None:
        self.cause = f"corosync-setup cannot run on {name}: {denial.line}"
        self.remedy = denial.remedy
        super().__init__(f"{self.cause}\n{self.remedy}")


def is_local(name: str) -> bool:
    own = socket.gethostname()
    return name in (own, own.partition(".")[0]) or any(map(probe.is_own, probe.resolve(name)))


def _proxmox_options(name: str) -> list[str]:
    """Proxmox keeps the host key of each node in a file of its own."""
    file = f"/etc/pve/nodes/{name}/ssh_known_hosts"
    return ["-o", f"UserKnownHostsFile={file}", "-o", f"HostKeyAlias={name}"] * os.path.exists(file)


def as_root(ssh: list[str], program: str) -> list[str]:
    """Returns the command that runs a constant line of sh as root, here or through ssh."""
    # The errors of sudo must be in English, so that a denial is recognised.
    script = (f'export LANGUAGE=en; set -- {program}; [ "$(id -u)" = 0 ] || set -- sudo -n "$@"; '
              'exec "$@"')
    return [*ssh, "sh -c " + shlex.quote(script)] if ssh else ["sh", "-c", script]


class Host:
    """One machine, and what its agent found there at the start.

    The constructor only starts the agent, and `begin` fetches the facts.  ssh may put questions to
    the user only with `asks`.  No answer is awaited after `deadline`, a value of time.monotonic().
    `alias` is the name of the node, if the destination may be one of its addresses.
    """

    def __init__(self, destination: str, user: str | None, places: Places, asks: bool = True,
                 deadline: float = math.inf, alias: str = "") -> None:
        self.name, self.deadline = destination.rpartition("@")[2], deadline
        if user and "@" not in destination:
            destination = f"{user}@{destination}"
        if not DESTINATION.fullmatch(destination):
            raise Unreachable(f"{destination!r} is not the name of a host.")
        self.ssh = [] if is_local(self.name) else [
            "ssh", "-T", "-o", f"ConnectTimeout={CONNECT_S}", "-o", "ServerAliveInterval=5",
            *([] if asks else ["-o", "BatchMode=yes"]), *_proxmox_options(alias or self.name),
            "--", destination]
        self.places, self.asks = places, asks
        self.command = self.command_make()
        if self.ssh and probe.is_unanswered(self.name):
            # The configuration of ssh may still have an address for the name.
            self.command[:0] = "env", f"RES_OPTIONS={probe.SHORT_TIMEOUT}"
        self.start()

    def command_make(self) -> list[str]:
        if self.asks and not self.ssh:
            return ["sudo"] * (os.geteuid() != 0) + carrier.AGENT
        return as_root(self.ssh, shlex.join(carrier.AGENT) + " $SSH_CONNECTION" * bool(self.ssh))

    def begin(self, greeting: str = "begin") -> None:
        """The greeting "begin" locks the host, and "look" does not."""
        facts = self._greet(greeting)
        self.greeting = greeting
        try:
            self.hostname: str = facts["hostname"]
            self.ssh_address: str | None = facts["ssh_address"]
            self.text: str | None = facts["text"]
            self.text_before: str | None = facts["text_before"]
            self.mode: int = facts["mode"]
            self.active: bool = facts["active"]
            self.enabled: bool = facts["enabled"]
        except (KeyError, TypeError):
            raise self._damaged() from None
        if self.ssh and facts.get("lacks_package"):
            raise Unreachable(f"The cluster executive is not installed on {self.name}, which may "
                              "have Corosync 3 instead. Install its package corosync there.")
        if not self.ssh:
            probe.lookups_start(probe.host_names(str(self.text), with_node_names=True))

    def _greet(self, greeting: str) -> Any:
        self.send("beats_expect", SILENCE_S)
        return self.call(greeting)

    def start(self) -> None:
        self.errors = tempfile.TemporaryFile()
        self.received, self.number, self.sending = bytearray(), 0, threading.Lock()
        # The connection must survive Ctrl-C, because the old files go back through it.
        self.process = subprocess.Popen(
            ["/bin/sh", "-c", 'trap "" INT HUP; exec "$@"', "sh", *self.command],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.errors, bufsize=0)
        atexit.register(self.close)

    def connect(self) -> None:
        """Replaces a connection that was lost.  The facts stay those of the start."""
        self.start()
        self._greet(self.greeting)

    def close(self) -> None:
        """The agent finishes its request, and ends with its input."""
        if self.ssh:
            self.process.terminate()

    def _lost(self) -> Unreachable:
        with suppress(subprocess.TimeoutExpired):
            self.process.wait(2)
        self.errors.seek(0)
        reason = self.errors.read().decode(errors="replace").strip() or ("The ssh connection was "
                                                                         "closed.")
        if denial := denial_find(reason):
            return Denied(self.name, denial)
        remedy = ". Install that program." * reason.endswith("not found")
        if f"could not resolve hostname {self.name.lower()}:" in reason.lower():
            remedy = f". {probe.unresolved(self.name)}"
        return Unreachable(f"corosync-setup cannot run on {self.name}: {reason}{remedy}")

    def _damaged(self) -> Failure:
        return Failure(f"{self.name} has sent an answer that cannot be read. Check whether the "
                       "account's login scripts print text.")

    def send(self, request: str, *arguments: object) -> None:
        self.number += 1
        self.overdue_at = time.monotonic() + OVERDUE_S
        if self.number == 1:
            self.write(carrier.first_line(self.places))
            threading.Thread(target=self._beat, args=(self.process,), daemon=True).start()
        # The first newline ends a request that a signal has cut short.
        self.write(b"\n" + json.dumps([self.number, request, arguments]).encode() + b"\n")

    def write(self, data: bytes) -> None:
        assert self.process.stdin
        rest = memoryview(data)
        try:
            with self.sending:
                while rest:
                    self._await([], [self.process.stdin])
                    rest = rest[os.write(self.process.stdin.fileno(), rest[:select.PIPE_BUF]):]
        except OSError:
            raise self._lost() from None

    def _beat(self, process: subprocess.Popen[bytes]) -> None:
        assert process.stdin
        with suppress(OSError):
            while process.poll() is None:
                time.sleep(SILENCE_S / 10)
                with self.sending:
                    os.write(process.stdin.fileno(), b"\n")

    def _await(self, readers: list[IO[bytes]], writers: list[IO[bytes]]) -> None:
        def is_ready_by(moment: float) -> bool:
            return any(select.select(readers, writers, [], max(0, moment - time.monotonic())))

        end = min(time.monotonic() + PATIENCE_S, self.deadline)
        if is_ready_by(min(self.overdue_at, end)):
            return
        may_prompt = self.asks and self.number == 1 and os.isatty(0)
        if self.overdue_at < end and not may_prompt:
            delays.relay(f"{self.name} has not answered within {OVERDUE_S} s, so it is busy or "
                         f"hangs. The command waits until its timeout of {PATIENCE_S} s.")
        if not is_ready_by(end):
            self.close()
            raise TimedOut(f"{self.name} has not answered in time.")

    def _line(self) -> bytes:
        assert self.process.stdout
        seen = 0
        while (end := self.received.find(b"\n", seen)) < 0:
            seen = len(self.received)
            self._await([self.process.stdout], [])
            data = os.read(self.process.stdout.fileno(), 65536)
            if not data:
                raise self._lost()
            self.received += data
        line, self.received = self.received[:end], self.received[end + 1:]
        return bytes(line)

    def answer(self, overhear: Callable[[bytes], object] = len) -> Any:
        """Skips the answers to interrupted requests.  Other lines are findings, or of the login."""
        while True:
            line = self._line()
            if line.startswith(delays.MARK):
                delays.relay(line[len(delays.MARK):].decode(errors="replace"))
                continue
            if MARK not in line or SURVEY_MARK in line.partition(MARK)[0]:
                overhear(line)
                continue
            message = message_read(line.partition(MARK)[2])
            if message is None:
                raise self._damaged()
            number, error, result = message
            if number == self.number and error:
                raise Failure(f"{self.name}: {error}")
            if number == self.number:
                return result

    def call(self, request: str, *arguments: object) -> Any:
        self.send(request, *arguments)
        return self.answer()


def call_all(hosts: list[Host], request: str, *arguments: object) -> list[Any]:
    """The hosts work at the same time.  One that is named twice is asked once."""
    for host in dict.fromkeys(hosts):
        host.send(request, *arguments)
    answers = {host: host.answer() for host in dict.fromkeys(hosts)}
    return [answers[host] for host in hosts]
