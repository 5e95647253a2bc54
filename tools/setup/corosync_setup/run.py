# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The actions that change hosts.  Each prints a line, and notes how it is taken back."""
import signal
import sys
from contextlib import suppress
from typing import Any, Callable, Collection, Mapping

from . import Failure
from .common.waiting import until
from .host import Host, Unreachable, call_all
from .settings import Settings

MEMBERS_PATIENCE_S = 30
SIGNALS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP
Action = tuple[Host, str, tuple[object, ...]]       # a request with its arguments


def say(text: str, error: bool = False) -> None:
    """A terminal that has gone must not stop the work."""
    with suppress(OSError):
        print(text, file=sys.stderr if error else sys.stdout, flush=True)


def reason(error: BaseException) -> str:
    return str(error) or "The command was interrupted."


def names(hosts: list[Host]) -> str:
    return ", ".join(host.name for host in hosts)


def text_write(host: Host, text: str, mode: int | None) -> Action:
    return host, "text_write", (text, mode or host.mode, host.text)


class Run:
    def __init__(self, dry: bool) -> None:
        self.dry = dry
        self.advice: list[str] = []     # what is left to the administrator after a success
        self.way_back: list[Action] = []
        self.has_kept = False
        self.announced: set[str] = set()    # the kinds of the dangers that it has warned of
        self.managers: set[Host] = set()    # the command has started Pacemaker there
        # It begins a rollback, and may return a reason to omit the rest.
        self.rollback_begin: Callable[[], str | None] | None = None
        self.errors: dict[Host, Failure] = {}       # those of the rollback

    def step(self, text: str, hosts: list[Host]) -> list[Host]:
        """Returns the hosts on which the step is really to be done."""
        if hosts:
            say(f"{'Would' if self.dry else 'Step:'} {text} on {names(hosts)}.")
        return [] if self.dry else hosts

    def do(self, text: str, hosts: list[Host], request: tuple[Any, ...],
           opposite: tuple[Any, ...] = ()) -> None:
        """A step of one request.  Each tuple has the name and the arguments."""
        hosts = self.step(text, hosts)
        self.way_back += [(host, opposite[0], opposite[1:]) for host in hosts if opposite]
        call_all(hosts, *request)

    def key_write(self, files: Mapping[Host, Settings], key: str | None) -> None:
        self.file_write("write the key" if key else "delete the key",
                        {host: file.key_path for host, file in files.items()}, key)

    def file_write(self, text: str, paths: Mapping[Host, str | None], data: str | None) -> None:
        """The data are hexadecimal, and only root may read the file."""
        old = {host: host.call("key_read", path) for host, path in paths.items()}
        hosts = self.step(text, [host for host in paths if old[host] != data])
        self.way_back += [(host, "key_write", (paths[host], old[host])) for host in hosts]
        for host in hosts:
            host.send("key_write", paths[host], data)
        for host in hosts:
            host.answer()

    def texts_write(self, texts: dict[Host, str], mode: int | None = None) -> None:
        """No file is replaced until the daemons of all hosts have accepted theirs."""
        hosts = self.step("write corosync.conf", [h for h in texts if h.text != texts[h]])
        for host in hosts:
            host.call("parse", texts[host])
        for host in hosts:
            self.way_back.append((host, "text_write", (host.text, host.mode, host.text_before)))
            _, request, arguments = text_write(host, texts[host], mode)
            host.call(request, *arguments)

    def members_await(self, allowed: Collection[int], hosts: dict[int, Host], needs_quorum: bool
                      ) -> None:
        """Waits until these hosts are members, and have quorum."""
        waiting = self.step("wait for the members and quorum", list(hosts.values()))

        def fault(members: list[int], quorate: bool) -> str | None:
            if not members:
                return "does not answer"
            if missing := [hosts[number] for number in hosts if number not in members]:
                return f"does not have {names(missing)} as a member"
            if surplus := [number for number in members if number not in allowed]:
                return f"still has node {surplus[0]} as a member"
            return "has no quorum" if needs_quorum and not quorate else None

        def faults() -> list[str]:
            found = [f"corosync on {host.name} {text}."
                     for host, state in zip(waiting, call_all(waiting, "status"))
                     if (text := fault(*state))]
            return found and [*found, "'journalctl -u corosync' shows the reason."]

        until(MEMBERS_PATIENCE_S, "The cluster has not formed", faults)

    def keep(self) -> None:
        """What has been done so far stays, also after a later failure."""
        self.has_kept |= bool(self.way_back)
        self.way_back.clear()
        self.rollback_begin = None

    def attempt(self, action: Action) -> Any:
        """A request of a rollback.  Returns None after a failure, and gives up a lost host."""
        host, request, arguments = action
        if isinstance(self.errors.get(host), Unreachable):
            return None
        try:
            return _call_anew(host, request, arguments)
        except Failure as error:
            say(f"corosync-setup: {error}", error=True)
            self.errors[host] = error
            return None

    def take_back(self) -> None:
        for number in SIGNALS:
            signal.signal(number, signal.SIG_IGN)
        if obstacle := self.rollback_begin and self.rollback_begin():
            say(obstacle, error=True)
            return
        for action in reversed(self.way_back):
            self.attempt(action)
        if self.errors:
            say("Not everything could be taken back. Run the same command again to complete the "
                "change.", error=True)
        elif self.way_back:
            say(self._rollback_text(), error=True)

    def _rollback_text(self) -> str:
        requests = {request for _, request, _ in self.way_back}
        result = ("Only the unfinished part was taken back." if self.has_kept else
                  "The old files are back." if requests & {"text_write", "key_write"} else
                  "The steps were taken back.")
        stopped = [host for host, *request in self.way_back
                   if request == ["pacemaker_service", ("start",)]]
        if stopped:
            result += f" Pacemaker completes its stop on {names(stopped)}, and then starts again."
        return result


def _call_anew(host: Host, request: str, arguments: tuple[object, ...]) -> Any:
    """The failure may have been the loss of this connection."""
    try:
        return host.call(request, *arguments)
    except Unreachable:
        host.connect()
        return host.call(request, *arguments)
