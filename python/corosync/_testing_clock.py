# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Another date and time for a process of `check_replay()`."""

from __future__ import annotations

import contextlib
import ctypes
import datetime
import gc
import importlib
import time
from collections.abc import Callable
from typing import Any

_EPOCH_JULIAN_MS = 210_866_760_000_000
_CurrentTime = ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_void_p, ctypes.POINTER(ctypes.c_int64))


class _SqliteVfs(ctypes.Structure):
    """The beginning of `sqlite3_vfs`, through which SQLite reads the clock."""

    _fields_ = [("numbers", ctypes.c_int * 3), ("pointers", ctypes.c_void_p * 15),
                ("xCurrentTimeInt64", _CurrentTime)]


def _sqlite_time(_vfs: int, result: Any) -> int:
    result[0] = _EPOCH_JULIAN_MS + time.time_ns() // 10**6
    return 0


_SQLITE_TIME = _CurrentTime(_sqlite_time)


def _sqlite_clock_replace() -> None:
    """Some builds of Python have no SQLite, or do not export its functions."""
    with contextlib.suppress(ImportError, AttributeError):
        module = importlib.import_module("_sqlite3")
        find = ctypes.CDLL(getattr(module, "__file__", None)).sqlite3_vfs_find
        find.restype = ctypes.POINTER(_SqliteVfs)
        find(None).contents.xCurrentTimeInt64 = _SQLITE_TIME


def clock_set(start: int) -> None:
    """Without this, processes that run within one second would agree on the date and time."""
    now, now_ns, localtime, gmtime, strftime, ctime = (
        time.time, time.time_ns, time.localtime, time.gmtime, time.strftime, time.ctime)
    seconds = start - int(now())

    def by_default_now(function: Callable[[float], object]) -> Callable[..., object]:
        return lambda moment=None: function(time.time() if moment is None else moment)

    vars(time).update(
        time=lambda: now() + seconds, time_ns=lambda: now_ns() + seconds * 10**9,
        localtime=by_default_now(localtime), gmtime=by_default_now(gmtime),
        ctime=by_default_now(ctime),
        strftime=lambda form, moment=None: strftime(form, moment or time.localtime()))
    # A subclass would change the program's pickles and isinstance(), so the types are changed.
    methods: dict[type, dict[str, Callable[..., object]]] = {
        datetime.date: {"today": lambda kind: kind.fromtimestamp(time.time())},
        datetime.datetime: {
            "now": lambda kind, tz=None: kind.fromtimestamp(time.time(), tz),
            "utcnow": lambda kind: kind.now(datetime.UTC).replace(tzinfo=None)}}
    for kind, functions in methods.items():
        gc.get_referents(vars(kind))[0].update(
            (name, classmethod(function)) for name, function in functions.items())
        ctypes.pythonapi.PyType_Modified(ctypes.py_object(kind))
    _sqlite_clock_replace()
