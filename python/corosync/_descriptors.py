# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Descriptors above 2.  A program may close its standard streams, and later reopen or use them."""

from __future__ import annotations

import fcntl
import os
import select

_LOWEST = 3


def _lift(descriptor: int) -> int:
    if descriptor >= _LOWEST:
        return descriptor
    try:
        return fcntl.fcntl(descriptor, fcntl.F_DUPFD_CLOEXEC, _LOWEST)
    finally:
        os.close(descriptor)


def pipe_open() -> tuple[int, int]:
    """Do what `os.pipe()` does."""
    read_end, write_end = os.pipe()
    try:
        read_end = _lift(read_end)
    except OSError:
        os.close(write_end)
        raise
    try:
        return read_end, _lift(write_end)
    except OSError:
        os.close(read_end)
        raise


def epoll_open() -> select.epoll:
    """Do what `select.epoll()` does."""
    epoll = select.epoll()
    if epoll.fileno() >= _LOWEST:
        return epoll
    with epoll:
        return select.epoll.fromfd(fcntl.fcntl(epoll, fcntl.F_DUPFD_CLOEXEC, _LOWEST))
