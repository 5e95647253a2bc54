# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Groups, changes of the database, and quorum for asyncio.

No call blocks the event loop, and `asyncio.timeout()` limits each, also when the daemon is frozen.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from concurrent.futures import Future
from types import TracebackType
from typing import Generic, Self, TypeVar

from . import database, group, quorum
from ._source import FIRST_PAUSE, LONGEST_PAUSE, Source
from ._worker import Result, thread_start
from .errors import BadHandleError

Event = TypeVar("Event")

# After so many calls that did not wait, other tasks get a turn.
_CALLS_IN_TURN = 64


async def _in_thread(function: Callable[[], Result]) -> Result:
    """Like `asyncio.to_thread()`, but `asyncio.run()` does not wait for a cancelled call."""
    future: Future[Result] = Future()

    def run() -> None:
        if future.set_running_or_notify_cancel():
            try:
                future.set_result(function())
            except BaseException as failure:
                future.set_exception(failure)

    thread_start(run)
    return await asyncio.wrap_future(future)


class AsyncSource(Generic[Event]):
    """A connection that events come from.  Open it with `async with`."""

    _source: Source[Event] | None = None

    def __init__(self, connect: Callable[[], Source[Event]]) -> None:
        self._connect = connect
        self._waiting: set[asyncio.Future[None]] = set()
        self._calls = 0

    async def open(self) -> Self:
        """Connect.  `async with` does it, too."""
        if self._source is None:
            self._source = await _in_thread(self._connect)
        return self

    async def close(self) -> None:
        """Disconnect.  Coroutines that wait for events get `BadHandleError`; loops end."""
        source, self._source = self._source, None
        if source is None:
            return
        self._stop_waiting(source)
        await _in_thread(source.close)

    async def receive(self) -> Event:
        """Wait for the next event and return it.

        Raises `NoDaemonError` when the daemon has ended, and `EOFError` after the last event.
        """
        await self._turn()
        while True:
            source = self._opened()
            event = source._take()
            if event is not None:
                return event
            await self._readable(source)

    async def _turn(self) -> None:
        """Let other tasks run now and then, also when there is always something to do."""
        self._calls = (self._calls + 1) % _CALLS_IN_TURN
        if self._calls == 0:
            await asyncio.sleep(0)

    def _opened(self) -> Source[Event]:
        if self._source is None:
            raise BadHandleError("connection", 9, "it is not open")
        return self._source

    async def _readable(self, source: Source[Event]) -> None:
        """Wait until there may be an event."""
        loop = asyncio.get_running_loop()
        future: asyncio.Future[None] = loop.create_future()
        if not self._waiting:
            loop.add_reader(source.fileno(), self._stop_waiting, source)
        self._waiting.add(future)
        try:
            await future
        finally:
            self._waiting.discard(future)
            if not self._waiting and self._source is source:
                loop.remove_reader(source.fileno())

    def _stop_waiting(self, source: Source[Event]) -> None:
        if self._waiting:
            asyncio.get_running_loop().remove_reader(source.fileno())
        waiting, self._waiting = self._waiting, set()
        for future in waiting:
            if not future.done():
                future.set_result(None)

    async def __aenter__(self) -> Self:
        return await self.open()

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        await self.close()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Event:
        try:
            return await self.receive()
        except EOFError:
            raise StopAsyncIteration from None
        except BadHandleError:
            if self._source is None:
                raise StopAsyncIteration from None
            raise


class BaseGroup(AsyncSource[Event]):
    """What `Group` and `QuorumGroup` have in common."""

    def _joined(self) -> group.BaseGroup[Event]:
        source = self._opened()
        assert isinstance(source, group.BaseGroup)
        return source

    @property
    def me(self) -> group.Member:
        """This process as a member."""
        return self._joined().me

    async def send(self, data: bytes | bytearray | memoryview, *, safe: bool = False) -> None:
        """Send a message to all members, this process included.

        The call waits while the cluster is congested.  Use `asyncio.timeout()` to limit that.
        """
        joined = self._joined()
        await self._turn()
        pause = FIRST_PAUSE
        raw = data if isinstance(data, bytes) else bytes(memoryview(data))
        while not (await _in_thread(lambda: joined._offer(raw, safe, time.monotonic()))
                   if len(raw) > joined._atomic_bytes else joined._offer(raw, safe, None)):
            if joined._wait_for_room(0):
                self._stop_waiting(joined)
                await asyncio.sleep(0)      # Let another task read the event.
                continue
            await asyncio.sleep(pause)
            pause = min(2 * pause, LONGEST_PAUSE)
        if joined._keep_up(len(data)):
            self._stop_waiting(joined)

    async def leave(self) -> None:
        """Leave the group.  Iteration ends after the event that says so."""
        await _in_thread(self._joined().leave)


class Group(BaseGroup[group.GroupEvent]):
    """Membership in a process group.  See `corosync.Group`."""

    def __init__(self, name: str | bytes, *,
                 timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: group.Group(name, timeout=timeout))


class QuorumGroup(BaseGroup[group.GroupEvent | quorum.QuorumState]):
    """A group with changes of the ring and of quorum.  See `corosync.QuorumGroup`."""

    def __init__(self, name: str | bytes, *,
                 timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: group.QuorumGroup(name, timeout=timeout))


class Changes(AsyncSource[database.Change]):
    """Changes of the database.  See `corosync.Changes`."""

    def __init__(self, prefix: str = "", *, stats: bool = False,
                 timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: database.Changes(prefix, stats=stats, timeout=timeout))


class Quorum(AsyncSource[quorum.QuorumState]):
    """Quorum of this part of the cluster.  See `corosync.Quorum`."""

    def __init__(self, *, timeout: float | None = group.CONNECT_TIMEOUT) -> None:
        super().__init__(lambda: quorum.Quorum(timeout=timeout))
