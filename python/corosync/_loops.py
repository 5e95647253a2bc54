# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Objects that several event loops use.  Another loop may run in a thread, pause, or be closed."""

from __future__ import annotations

import asyncio
import contextlib
from collections import deque
from collections.abc import Callable
from typing import Any

from ._owner import Owner
from .errors import BadOperationError

STANDSTILL_TIME = 10.0


def _is_current(loop: asyncio.AbstractEventLoop) -> bool:
    try:
        return asyncio.get_running_loop() is loop
    except RuntimeError:
        return False


def call_in(loop: asyncio.AbstractEventLoop, function: Callable[..., object],
            *arguments: object) -> None:
    """Call a function that uses the loop: now, unless the loop runs in another thread."""
    if _is_current(loop):
        function(*arguments)
        return
    with contextlib.suppress(RuntimeError):     # A closed loop accepts no callbacks.
        if loop.is_running():
            loop.call_soon_threadsafe(function, *arguments)
        else:
            function(*arguments)
            loop.call_soon_threadsafe(lambda: None)     # It may have started meanwhile.


def settle(future: asyncio.Future[Any], result: object, error: BaseException | None) -> None:
    """Complete the future, unless it was cancelled or given up."""
    if future.done():
        return
    if error is None:
        future.set_result(result)
    else:
        future.set_exception(error)


class Standstill:
    """Limits one wait for an owner's loop.  Only time tells a pause from an abandoned loop."""

    def __init__(self) -> None:
        self._seconds = 0.0

    def check(self, owner: Owner, pause: float,
              refusal: type[BadOperationError] = BadOperationError) -> None:
        """Count a pause of the caller, and raise if the loop has not run for too long."""
        owner.check()
        if owner.loop is None or owner.loop.is_running():
            return
        if self._seconds >= STANDSTILL_TIME:
            raise refusal(owner.what, 20, "another event loop uses it, and has not run for "
                          f"{STANDSTILL_TIME:g} s; run that loop, or close it")
        self._seconds += pause
        if self._seconds == pause:
            with contextlib.suppress(RuntimeError):
                owner.loop.call_soon_threadsafe(self._reset)

    async def sleep(self, owner: Owner, pause: float) -> None:
        """Check, and then make the pause."""
        self.check(owner, pause)
        await asyncio.sleep(pause)

    def _reset(self) -> None:
        self._seconds = 0.0


class Turns:
    """Concurrent calls of one loop proceed in their order.  None waits for another loop."""

    def __init__(self) -> None:
        self.busy: dict[asyncio.AbstractEventLoop, deque[asyncio.Future[None]] | None] = {}
        """The loops in which a call has its turn, each with the calls that wait."""

    def take(self, loop: asyncio.AbstractEventLoop) -> bool:
        """Take the turn if it is free.  That is much cheaper than a coroutine."""
        if loop in self.busy:
            return False
        self.busy[loop] = None
        return True

    async def wait(self, loop: asyncio.AbstractEventLoop, timeout: float | None = None) -> bool:
        """Wait for the turn after `take()` has failed.  False: the time has run out."""
        turn: asyncio.Future[None] = loop.create_future()
        waiting = self.busy[loop] = self.busy[loop] or deque()
        waiting.append(turn)
        try:
            await asyncio.wait([turn], timeout=timeout)
            return turn.done()
        except BaseException:
            if turn.done():
                self.release(loop)
            raise
        finally:
            if not turn.done():
                waiting.remove(turn)

    def release(self, loop: asyncio.AbstractEventLoop) -> None:
        """Let the next call proceed."""
        if waiting := self.busy[loop]:
            call_in(loop, waiting.popleft().set_result, None)
        else:
            del self.busy[loop]
