# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Merges the events of a group with those of quorum, which come on another connection.

The group's connection marks the place of each new ring, and the first quorum notification with the
number of that ring belongs there (quorum_overview(3)).  A change of quorum within a ring has no
mark.  A thread therefore reads both connections as the events arrive.  Where the order is still in
doubt, it puts a loss of quorum before the messages, and a gain behind them.
"""

from __future__ import annotations

import os
import select
import sys
import threading
from collections import deque
from collections.abc import Callable
from typing import Generic, NamedTuple, TypeVar

from ._descriptors import pipe_open
from ._worker import thread_start
from .errors import NoDaemonError
from .quorum import QuorumState

Event = TypeVar("Event")


class RingMark(NamedTuple):
    """The events behind this one belong to a new ring."""

    ring: int
    nodes: tuple[int, ...]


class Order(Generic[Event]):
    """Decides the order.  The caller reads quorum after each attempt to read the group."""

    def __init__(self, emit: Callable[[Event | QuorumState], None]) -> None:
        self._emit = emit
        self._states: deque[QuorumState] = deque()
        self._shown: QuorumState | None = None
        self._joined = False

    def step(self, event: Event | RingMark | None, states: list[QuorumState]) -> bool:
        """Place the event; None means that the group had none.  False: repeat with this event."""
        if event is None:
            self._show(len(self._present()))
        self._states.extend(states)
        if isinstance(event, RingMark):
            return not self._joined or self._begin_ring(event)
        losses = [i for i, state in enumerate(self._present(), 1) if not state.quorate]
        self._show(max(losses, default=0))
        if event is not None:
            self._joined = True
            self._emit(event)
        return True

    def _present(self) -> list[QuorumState]:
        """Return the waiting states of the ring that the program knows."""
        shown = self._shown
        return [state for state in self._states if shown and state.ring <= shown.ring]

    def _begin_ring(self, mark: RingMark) -> bool:
        self._show(len(self._present()))
        if self._shown is not None and self._shown.ring == mark.ring:
            return True
        while self._states and self._states[0].ring < mark.ring:
            self._states.popleft()
        if not self._states:
            return False
        if self._states[0].ring > mark.ring:        # The ring ended before quorum was decided.
            self._states.appendleft(QuorumState(False, mark.ring, mark.nodes))
        self._show(1)
        return True

    def _show(self, count: int) -> None:
        for _ in range(count):
            state = self._states.popleft()
            if state != self._shown:
                self._shown = state
                self._emit(state)


class Reader(Generic[Event]):
    """The thread, and the events that it has read.  `descriptor` is readable while some wait."""

    def __init__(self, size_of: Callable[[object], int], bytes_max: int) -> None:
        self._size_of = size_of
        self._room = bytes_max
        self._events: deque[Event | QuorumState] = deque()
        self._failure: BaseException | None = None
        self._lock = threading.RLock()      # A signal can leave `with` a Condition locked.
        self._changed = threading.Condition(self._lock)
        self._stopped = False
        self._thread: threading.Thread | None = None
        self.descriptor, self._bell = pipe_open()
        self._stop = pipe_open()

    def start(self, group: int, next_event: Callable[[], Event | RingMark | None], quorum: int,
              next_state: Callable[[], QuorumState | None]) -> None:
        """Begin to read the two descriptors with their functions, which must not wait."""
        def run() -> None:
            try:
                self._read(group, next_event, quorum, next_state)
            except BaseException as failure:
                with self._lock:
                    self._failure = failure
                    os.write(self._bell, b"x")

        self._thread = thread_start(run)

    def take(self, into: deque[Event | QuorumState]) -> None:
        """Move the next event, if there is one.  A signal handler can raise after each call."""
        with self._lock:
            if not self._events:
                if self._failure is not None:
                    raise self._failure.with_traceback(None)
                return
            event, size = self._events[0], self._size_of(self._events[0])
            self._changed.notify()
            self._room += size
            del self._events[0]
            try:
                into.append(event)
            finally:
                if not self._events and self._failure is None:
                    os.read(self.descriptor, 64)

    def close(self) -> None:
        """End the thread."""
        if sys.is_finalizing():
            return
        with self._lock:
            self._stopped = True
            self._changed.notify()
        os.write(self._stop[1], b"x")
        if self._thread is not None:
            self._thread.join()
        for descriptor in (*self._stop, self._bell, self.descriptor):
            os.close(descriptor)

    def _keep(self, event: Event | QuorumState) -> None:
        with self._lock:
            if not self._events:
                os.write(self._bell, b"x")
            self._events.append(event)
            self._room -= self._size_of(event)
            self._changed.wait_for(lambda: self._room > 0 or self._stopped)

    def _read(self, group: int, next_event: Callable[[], Event | RingMark | None], quorum: int,
              next_state: Callable[[], QuorumState | None]) -> None:
        order: Order[Event] = Order(self._keep)
        ended: list[NoDaemonError] = []

        def states_read() -> list[QuorumState]:
            """The group's last events are still delivered when the daemon has ended."""
            states: list[QuorumState] = []
            try:
                states.extend(iter(next_state, None))
            except NoDaemonError as error:
                ended[:] = [error]
            return states

        while not self._stopped:
            event = next_event()
            states = states_read()
            placed = order.step(event, states)
            while not placed and not ended and not self._stopped:
                self._wait(quorum)
                placed = order.step(event, states_read())
            if ended and (event is None or not placed):
                raise ended[0]
            if event is None and not states:
                self._wait(group, quorum)

    def _wait(self, *descriptors: int) -> None:
        poll = select.poll()
        for descriptor in (*descriptors, self._stop[0]):
            poll.register(descriptor, select.POLLIN)
        poll.poll()
