# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Each way to dispatch in each library, with each set of callbacks that are NULL."""
from __future__ import annotations

import select
import threading
from collections.abc import Callable, Iterator
from functools import partial
from itertools import combinations

from clients import (AGREED, ALL, BLOCKING, CURRENT, NONBLOCKING, ONE, Cfg, Client, Cmap, Cpg,
                     Quorum, Votes, barrier, group, vector)
from record import PATIENCE_SECONDS, Out, note, quiet, scene_begin

WAYS = (NONBLOCKING, ONE, ALL, BLOCKING)


def cpg_cause(client: Cpg) -> None:
    client.join(group(b"d"))
    client.mcast_joined(AGREED, vector(b"x"), 1)


def cmap_cause(client: Cmap) -> None:
    client.track(b"d.count", 7)
    client.set_uint8(b"d.count", 0)
    client.delete(b"d.count")


def quorum_cause(client: Quorum) -> None:
    client.trackstart(CURRENT)


def votes_cause(client: Votes) -> None:
    client.trackstart(5, CURRENT)


CASES: dict[str, tuple[Callable[..., Client], Callable[..., None], str]] = {
    "cpg": (Cpg, cpg_cause, "deliver confchg"),
    "cpg 1": (partial(Cpg, model=1, flags=1), cpg_cause, "deliver confchg totem"),
    "cmap": (Cmap, cmap_cause, ""),
    "quorum": (Quorum, quorum_cause, "state"),
    "quorum 0": (partial(Quorum, model=0), quorum_cause, "state"),
    "quorum 1": (partial(Quorum, model=1), quorum_cause, "quorum nodelist"),
    "votequorum": (Votes, votes_cause, "quorum nodelist expected"),
}


def omissions(callbacks: list[str]) -> Iterator[tuple[str, ...]]:
    for count in range(len(callbacks) + 1):
        yield from combinations(callbacks, count)
    if callbacks:
        yield ("table",)


def is_readable(client: Client, seconds: float = 0) -> bool:
    descriptor = Out("opaque:i")
    client.fd_get(descriptor)
    return bool(select.select([descriptor["opaque"]], [], [], seconds)[0])


def ways_try(begin: Callable[[], Client]) -> None:
    """Each way gets the same events on a connection of its own.

    The first way counts them.  The others wait only if that count says that they will return.
    """
    count, has_callback = 0, False
    for way in WAYS:
        client = begin()
        if way == NONBLOCKING:
            note(client.prefix, "readable", is_readable(client))
            while client.dispatch(way):
                count += 1
                has_callback |= bool(client.events)
                client.events_note()
        elif way != BLOCKING:
            for _ in range(count if way == ONE else 1):
                client.dispatch(way)
                client.events_note()
            client.dispatch(NONBLOCKING)
        elif has_callback:
            client.hook = client.close
            client.dispatch(way)
            client.events_note()
        client.close()
        barrier()


def prepared(kind: Callable[..., Client], cause: Callable[..., None],
             omitted: tuple[str, ...] = ()) -> Client:
    client = kind(1, omitted=omitted)
    cause(client)
    barrier()
    return client


def shutdown_try(omitted: tuple[str, ...], way: int) -> None:
    """The client refuses the shutdown, also if it has no callback for the question."""
    asker, asked = Cfg(1, quiet), Cfg(1, omitted=omitted)
    asked.trackstart(0)
    thread = threading.Thread(target=asker.try_shutdown, args=[0])
    thread.start()
    note(asked.prefix, "readable", is_readable(asked, PATIENCE_SECONDS))
    asked.dispatch(way)
    asked.events_note()
    asked.dispatch(NONBLOCKING)
    asked.replyto_shutdown(0)
    thread.join()
    asker.close()
    asked.close()


def ended_tracker_try(way: int) -> None:
    """The first event belongs to a tracker that has ended before the dispatch."""
    client = Cmap(1)
    track = client.track(b"d.ended", 7)
    client.set_uint8(b"d.ended", 0)
    client.track_delete(track)
    client.delete(b"d.ended")
    cmap_cause(client)
    for _ in range(2):
        client.dispatch(way)
        client.events_note()
    client.close()


def dispatching() -> None:
    scene_begin("ended tracker")
    for way in (NONBLOCKING, ONE):
        ended_tracker_try(way)
    for name, (kind, cause, callbacks) in CASES.items():
        for omitted in omissions(callbacks.split()):
            scene_begin(f"dispatch {name} without ({' '.join(omitted)})")
            ways_try(partial(prepared, kind, cause, omitted))
        scene_begin(f"dispatch {name} and finalize")
        for way in WAYS:
            client = prepared(kind, cause)
            client.hook = client.close
            while not client.events and client.dispatch(way):
                pass
            client.events_note()
            barrier()
    for omitted in omissions(["shutdown"]):
        scene_begin(f"dispatch cfg without ({' '.join(omitted)})")
        for way in (NONBLOCKING, ONE, ALL):
            shutdown_try(omitted, way)
