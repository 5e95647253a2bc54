# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The keys and values of the local daemon: configuration, state, statistics, and keys of programs.

Nothing of it is replicated to other nodes, or kept over a restart of the daemon.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import struct
from collections.abc import ItemsView, Iterator, MutableMapping, ValuesView
from enum import Enum, IntEnum
from typing import Any, NamedTuple

from . import _native
from ._source import CONNECT_TIMEOUT, Connection, Inbox, Source
from .errors import CS_ERR_ACCESS, AccessError
from .errors import CS_ERR_INVALID_PARAM, CS_ERR_NO_SECTIONS, CS_ERR_NOT_EXIST, CS_OK
from .errors import BadHandleError, InvalidParameterError, NameTooLongError, NotExistError
from .errors import error_from

Value = int | float | str | bytes

_KEY_BYTES = 256
_VALUE_BYTES = 16384
_TRACK_PREFIX = 8
_TRACK_ALL = 1 | 2 | 4
_STATS = 1
_KEYS_IN_CALL = 64


class Type(IntEnum):
    """The type of a value in the database."""

    INT8 = 1
    UINT8 = 2
    INT16 = 3
    UINT16 = 4
    INT32 = 5
    UINT32 = 6
    INT64 = 7
    UINT64 = 8
    FLOAT = 9
    DOUBLE = 10
    STRING = 11
    BINARY = 12


_FORMATS = {Type.INT8: "b", Type.UINT8: "B", Type.INT16: "h", Type.UINT16: "H", Type.INT32: "i",
            Type.UINT32: "I", Type.INT64: "q", Type.UINT64: "Q", Type.FLOAT: "f", Type.DOUBLE: "d"}


class ChangeKind(Enum):
    """What happened to a key."""

    DELETED = 1
    MODIFIED = 2
    ADDED = 4


class Change(NamedTuple):
    """A key has changed.  A value that does not exist is None."""

    kind: ChangeKind
    key: str
    old: Value | None
    new: Value | None


def _decode(kind: int, data: bytes) -> Value:
    if kind in _FORMATS:
        number: int | float = struct.unpack("=" + _FORMATS[Type(kind)], data)[0]
        return number
    if kind == Type.STRING:
        return data.removesuffix(b"\0").decode("utf-8", "surrogateescape")
    return data


def _encode(key: str, kind: Type, value: Value) -> bytes:
    try:
        if kind in _FORMATS:
            return struct.pack("=" + _FORMATS[kind], value)
        if kind == Type.STRING and isinstance(value, str):
            return value.encode("utf-8", "surrogateescape")
        if kind == Type.BINARY and isinstance(value, bytes):
            return value
    except struct.error as error:
        raise InvalidParameterError(f"key {key!r}", CS_ERR_INVALID_PARAM,
                                    f"{value!r} is not of the type {kind.name}: {error}") from None
    raise InvalidParameterError(f"key {key!r}", CS_ERR_INVALID_PARAM,
                                f"{value!r} is not of the type {kind.name}")


def _type_of(value: Value) -> Type:
    """Return the type that a new key gets."""
    if isinstance(value, bool):
        return Type.UINT8
    if isinstance(value, int):
        return Type.INT64 if value < 1 << 63 else Type.UINT64
    if isinstance(value, float):
        return Type.DOUBLE
    return Type.STRING if isinstance(value, str) else Type.BINARY


def _key(key: str) -> bytes:
    """Return the key for the C library, which would read only the part before a zero byte."""
    try:
        raw = key.encode("ascii")
    except UnicodeEncodeError:
        raw = b"\0"
    if b"\0" in raw:
        raise NameTooLongError(f"key {key!r}", 13)
    return raw


class _Items(ItemsView[str, Value]):
    _mapping: Database

    def __iter__(self) -> Iterator[tuple[str, Value]]:
        for key in self._mapping:
            if (value := self._mapping.get(key)) is not None:
                yield key, value


class _Values(ValuesView[Value]):
    _mapping: Database

    def __iter__(self) -> Iterator[Value]:
        return (value for _, value in self._mapping.items())

    def __contains__(self, value: object) -> bool:
        return any(value == one for one in self)


class Database(Connection, MutableMapping[str, Value]):
    """The database as a dictionary.

    `database[key] = value` keeps the type of a key that exists.  A new key gets the type INT64,
    DOUBLE, STRING or BINARY; `set()` chooses another one.  With `stats`, this is the database of
    statistics, which are computed when they are read.

    Each access raises `TimeoutError` if the daemon does not answer within `timeout` seconds.
    """

    def __init__(self, *, stats: bool = False, timeout: float | None = CONNECT_TIMEOUT) -> None:
        self._map = _STATS if stats else 0
        super().__init__(_native.cmap, "database",
                         lambda handle: _native.cmap.initialize_map(handle, self._map), timeout)

    def __getitem__(self, key: str) -> Value:
        return self._read(key)[1]

    def __setitem__(self, key: str, value: Value) -> None:
        try:
            self.set(key, value, self.type(key))
        except KeyError:
            self.set(key, value)

    def __delitem__(self, key: str) -> None:
        self._check_key(key, self._ask(_native.cmap.delete, _key(key)))

    def __iter__(self) -> Iterator[str]:
        return self.keys_of("")

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def __contains__(self, key: object) -> bool:
        try:
            return isinstance(key, str) and self.type(key) is not None
        except (KeyError, NameTooLongError):
            return False

    def items(self) -> ItemsView[str, Value]:
        """Return the keys with their values.  Iteration skips a key that vanishes meanwhile."""
        return _Items(self)

    def values(self) -> ValuesView[Value]:
        """Return the values.  Iteration skips a key that vanishes meanwhile."""
        return _Values(self)

    def keys_of(self, prefix: str) -> Iterator[str]:
        """Iterate over all keys that begin with the prefix, in the order of their bytes."""
        cmap, handle = _native.cmap, self._handle
        iteration = _native.Handle()
        name = ctypes.create_string_buffer(_KEY_BYTES)

        def some_keys() -> tuple[list[str], int]:
            keys: list[str] = []
            while (code := cmap.iter_next(handle, iteration, name, None, None)) == CS_OK:
                keys.append(name.value.decode())
                if len(keys) == _KEYS_IN_CALL:
                    break
            return keys, code

        self._check(self._ask(cmap.iter_init, _key(prefix) or None, ctypes.byref(iteration)))
        try:
            code = CS_OK
            while code == CS_OK:
                keys, code = self._call(some_keys, self._timeout)
                yield from keys
            if code != CS_ERR_NO_SECTIONS:
                self._check(code)
        finally:
            with contextlib.suppress(BadHandleError):
                self._post(lambda: cmap.iter_finalize(handle, iteration))

    def type(self, key: str) -> Type:
        """Return the type of a key's value."""
        kind = ctypes.c_int()
        self._check_key(key, self._ask(_native.cmap.get, _key(key), None, None, ctypes.byref(kind)))
        return Type(kind.value)

    def set(self, key: str, value: Value, kind: Type | None = None) -> None:
        """Create a key, or replace its value and type."""
        kind = _type_of(value) if kind is None else kind
        data = _encode(key, kind, value)
        self._check_key(key, self._ask(_native.cmap.set, _key(key), data, len(data), kind))

    def increment(self, key: str) -> None:
        """Add one to an integer.  Other programs never see a state in between."""
        self._check_key(key, self._ask(_native.cmap.inc, _key(key)))

    def decrement(self, key: str) -> None:
        """Subtract one from an integer.  Other programs never see a state in between."""
        self._check_key(key, self._ask(_native.cmap.dec, _key(key)))

    def changes(self, prefix: str = "") -> Changes:
        """Follow all keys that begin with the prefix, on a connection of its own."""
        return Changes(prefix, stats=self._map == _STATS, timeout=self._timeout)

    def _read(self, key: str) -> tuple[Type, Value]:
        data = ctypes.create_string_buffer(_VALUE_BYTES + 1)
        length = ctypes.c_size_t(len(data))
        kind = ctypes.c_int()
        self._check_key(key, self._ask(_native.cmap.get, _key(key), data, ctypes.byref(length),
                                       ctypes.byref(kind)))
        return Type(kind.value), _decode(kind.value, data.raw[:length.value])

    def _check_key(self, key: str, code: int) -> None:
        """A key that does not exist gives KeyError, as in every dictionary."""
        if code == CS_ERR_NOT_EXIST:
            raise KeyMissingError(f"key {key!r}", code)
        if code == CS_ERR_ACCESS:
            others = "" if os.geteuid() == 0 else (", or this user may not change it; see uidgid "
                                                   "in corosync.conf(5)")
            raise AccessError(f"key {key!r}", code, f"it is read-only (cmap_keys(7)){others}")
        if code != CS_OK:
            raise error_from(code, f"key {key!r}")


class KeyMissingError(NotExistError, KeyError):
    """The database has no such key."""

    __str__ = Exception.__str__


class Changes(Source[Change]):
    """Changes of the database.  Iteration gives a `Change` for each."""

    def __init__(self, prefix: str = "", *, stats: bool = False,
                 timeout: float | None = CONNECT_TIMEOUT) -> None:
        inbox: Inbox[Change] = Inbox()

        def value(native: Any) -> Value | None:
            if native.type == 0:
                return None
            return _decode(native.type, ctypes.string_at(native.data, native.length))

        def changed(_handle: int, _track: int, event: int, key: bytes, new: Any, old: Any,
                    _data: int) -> None:
            try:
                inbox.events.append(
                    Change(ChangeKind(event), key.decode(), value(old), value(new)))
            except BaseException as failure:
                inbox.failure = failure

        self._callback = _native.CmapNotify(changed)
        what = f"changes of {prefix!r}"
        super().__init__(
            _native.cmap, what,
            lambda handle: _native.cmap.initialize_map(handle, _STATS if stats else 0), inbox,
            timeout)
        track = _native.Handle()
        events = _TRACK_PREFIX | (1 | 4 if stats else _TRACK_ALL)
        self._open_step(lambda: _native.cmap.track_add(
            self._handle, _key(prefix) or None, events, self._callback, None, ctypes.byref(track)))
