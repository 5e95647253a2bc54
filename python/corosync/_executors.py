# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The calls that a task has given to executors, as `asyncio.to_thread()` does.

Such a call continues when its task is cancelled, and asyncio keeps no reference to it.  So the
method `run_in_executor` of the event loop is wrapped.  It is unchanged for all other tasks.
"""

from __future__ import annotations

import asyncio
import functools
from collections.abc import Callable
from concurrent.futures import Executor, Future
from contextvars import ContextVar
from typing import Any

_Run = Callable[..., asyncio.Future[Any]]
_calls: ContextVar[ExecutorCalls | None] = ContextVar("executor calls", default=None)


class ExecutorCalls:
    """The unfinished calls of one task, and of the tasks that it creates."""

    def __init__(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._unfinished: set[Future[Any]] = set()
        self.is_open = True

    def follow(self) -> None:
        """Record the calls of the current task."""
        if getattr(self._loop.run_in_executor, "func", None) is not _run_in_executor:
            wrapper = functools.partial(_run_in_executor, self._loop.run_in_executor)
            setattr(self._loop, "run_in_executor", wrapper)
        _calls.set(self)

    def close(self, callback: Callable[[], object]) -> None:
        """Record no more calls, and run `callback` when the recorded ones have ended."""
        self.is_open = False
        calls = [asyncio.wrap_future(call, loop=self._loop) for call in self._unfinished.copy()]
        if calls:
            asyncio.gather(*calls, return_exceptions=True).add_done_callback(lambda _: callback())
        else:
            callback()

    def add(self, call: Future[Any]) -> None:
        """Record a call until it ends."""
        self._unfinished.add(call)
        call.add_done_callback(self._unfinished.discard)


def _run_in_executor(run: _Run, executor: Executor | None, func: Callable[..., Any],
                     *arguments: Any) -> asyncio.Future[Any]:
    calls = _calls.get()
    if calls is None or not calls.is_open:
        return run(executor, func, *arguments)
    if executor is None:
        return _run_in_default(run, calls, functools.partial(func, *arguments))
    calls.add(call := executor.submit(func, *arguments))
    return asyncio.wrap_future(call)


def _run_in_default(run: _Run, calls: ExecutorCalls,
                    function: Callable[[], Any]) -> asyncio.Future[Any]:
    """The default executor and its futures are private, so another future stands for the call."""
    def in_thread() -> Any:
        if not call.set_running_or_notify_cancel():
            return None
        try:
            return function()
        finally:
            call.set_result(None)

    call: Future[None] = Future()
    future = run(None, in_thread)
    future.add_done_callback(lambda _: call.cancel())
    calls.add(call)
    return future
