# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A program's variables as text that is equal for equal values, in any process."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import inspect
import random
import sys
from collections import OrderedDict, deque
from collections.abc import Collection, Mapping, Set
from types import SimpleNamespace
from typing import Any

_TEXT_LENGTH_MAX = 4000
_TEXT_LENGTH_KEPT = 200
_SCALARS = (str, bytes, bytearray, int, float, type(None))


def is_library(module: str) -> bool:
    """Return whether a module belongs to Python or to this package."""
    package = module.partition(".")[0]
    return package in sys.stdlib_module_names or package == "corosync"


def shorten(text: str) -> str:
    """Replace the end of a long text by a hash."""
    if len(text) <= _TEXT_LENGTH_MAX:
        return text
    checksum = hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:16]
    return f"{text[:_TEXT_LENGTH_KEPT]}...<hash {checksum}>"


def _attributes(value: object) -> dict[str, Any]:
    found = dict(getattr(value, "__dict__", {}))
    for kind in type(value).__mro__:
        for name, member in vars(kind).items():
            if inspect.ismemberdescriptor(member) and not name.startswith("__"):
                with contextlib.suppress(AttributeError):
                    found[name] = member.__get__(value)
    return found


def _is_code(value: object) -> bool:
    return (inspect.ismodule(value) or inspect.isclass(value) or inspect.isroutine(value)
            or inspect.isdatadescriptor(value) or isinstance(value, functools.partial))


class Describer:
    """Sets and dictionaries have no order, and a tuple equals a list, as it does after JSON."""

    def __init__(self, ignored: Collection[str], program: object = None) -> None:
        self._ignored = ignored
        # An object is kept with its text, so that its id is not reused.
        self._texts: dict[int, tuple[object, str]] = {}
        if program is not None:
            self._texts[id(program)] = (program, "<the program>")

    def text(self, value: object) -> str:
        """Describe a value.  Only the type is known of some, such as a lock."""
        if isinstance(value, int) and value.bit_length() > _TEXT_LENGTH_MAX:
            return shorten(hex(value))
        if isinstance(value, _SCALARS):
            return shorten(repr(bytes(value) if isinstance(value, bytearray) else value))
        if id(value) not in self._texts:
            self._texts[id(value)] = (value, "<cycle>")
            with contextlib.suppress(RecursionError):
                self._texts[id(value)] = (value, shorten(self._compound(value)))
        return self._texts[id(value)][1]

    def variables(self, namespace: Mapping[str, object]) -> dict[str, str]:
        """Describe each variable that holds data."""
        return {name: self.text(value) for name, value in sorted(namespace.items())
                if not (name.startswith("__") or name in self._ignored or _is_code(value))}

    def _compound(self, value: Any) -> str:
        kind = type(value)
        if isinstance(value, Mapping):
            items = [(self.text(key), item) for key, item in value.items()]
            if not isinstance(value, OrderedDict):
                items.sort(key=lambda pair: pair[0])
            return "{" + ", ".join(f"{key}: {self.text(item)}" for key, item in items) + "}"
        if isinstance(value, Set):
            return "{" + ", ".join(sorted(map(self.text, value))) + "}"
        if isinstance(value, (list, tuple, deque)):
            return "[" + ", ".join(map(self.text, value)) + "]"
        if isinstance(value, random.Random) and not isinstance(value, random.SystemRandom):
            return f"Random({self.text(value.getstate())})"
        if "sqlite3" in sys.modules and isinstance(value, sys.modules["sqlite3"].Connection):
            return _database_text(value)
        if _is_code(value):
            return f"<{kind.__name__}>"
        if kind is SimpleNamespace or not is_library(kind.__module__):
            fields = self.variables(_attributes(value))
            return f"{kind.__name__}({', '.join(map('='.join, fields.items()))})"
        return f"<{kind.__name__}>" if " at 0x" in (text := repr(value)) else text


def _database_text(connection: Any) -> str:
    factory, connection.row_factory = connection.row_factory, None
    try:
        return " ".join(sorted(connection.iterdump()))
    except sys.modules["sqlite3"].Error:    # It is closed, or belongs to another thread.
        return "<Connection>"
    finally:
        connection.row_factory = factory


def variables_of(program: Any, ignored: Collection[str]) -> dict[str, str]:
    """Describe the program's attributes, and the globals and closure of its `apply`."""
    describer = Describer(ignored, program)
    function = inspect.unwrap(getattr(program.apply, "__func__", program.apply))
    namespace = dict(getattr(function, "__globals__", {}))
    if inspect.isfunction(function):
        namespace.update(inspect.getclosurevars(function).nonlocals)
    found = describer.variables(namespace)
    if not inspect.ismodule(program):
        attributes = describer.variables({**vars(type(program)), **_attributes(program)})
        found.update((f"self.{name}", text) for name, text in attributes.items())
    return found
