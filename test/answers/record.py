# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Calls functions of the libraries, and records each field of each answer as a line.

A line has the scene, the call, the field and its value, separated by tabs.  The memory for results
is filled with a pattern and is longer than needed, so bytes that were left alone are recorded too.
"""
import ctypes
import faulthandler
import os
import re
import signal
import struct
import sys
import time
import zlib

OK, TRY_AGAIN = 1, 6
PATIENCE_SECONDS = 60
UNTOUCHED = b"\xa5"
LIBRARIES = ("corosync_common", "cpg", "cfg", "cmap", "quorum", "votequorum", "sam")

functions = ctypes.CDLL(None)
pids = {os.getpid(): "self"}
rings = []
scene = ""
output = None


def begin(directory, path):
    global output
    faulthandler.enable()
    faulthandler.register(signal.SIGALRM, chain=True)
    for name in LIBRARIES:
        ctypes.CDLL(f"{directory}/lib{name}.so", ctypes.RTLD_GLOBAL)
    functions.cs_strerror.restype = ctypes.c_char_p
    output = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND)


def scene_begin(name):
    """A scene that hangs ends the program with a traceback."""
    global scene
    signal.alarm(PATIENCE_SECONDS)
    scene = name
    rings.clear()


def note(what, field, value):
    os.write(output, f"{scene}\t{what}\t{field}\t{value}\n".encode())


def until(condition):
    pause = 0.0005
    while not condition():
        time.sleep(pause)
        pause = min(2 * pause, 0.05)


def text(data):
    """Shows bytes.  A run of equal ones is shortened to <BYTE*COUNT>."""
    if data and not data.strip(UNTOUCHED):
        return "untouched"
    short = re.sub(rb"(?s)(.)\1{7,}|([^ -~])\2*",
                   lambda run: b"<%02x*%d>" % (run[0][0], len(run[0])), data[:2000]).decode()
    return short if len(data) <= 2000 else f"{len(data)} bytes with CRC {zlib.crc32(data):x}"


def ring(number):
    """The numbers of rings are arbitrary, but all libraries agree on them."""
    if number not in rings:
        rings.append(number)
    return f"ring{rings.index(number)}"


class Out:
    """Memory for a result.  Each field is NAME:FORMAT, with a format of the module struct.

    The value of a field named `opaque` is arbitrary, such as a handle or a descriptor.
    """

    def __init__(self, layout, first=None):
        self.layout = [field.split(":") for field in layout.split()] + [("behind", "16s")]
        size = sum(struct.calcsize(form) for _, form in self.layout)
        self._as_parameter_ = self.memory = ctypes.create_string_buffer(UNTOUCHED * size, size)
        self.first = first
        if first is not None:
            struct.pack_into(self.layout[0][1], self.memory, 0, first)

    def __repr__(self):
        return "&" if self.first is None else f"&{self.first}"

    def fields(self):
        at = 0
        for name, form in self.layout:
            data = self.memory[at:at + struct.calcsize(form)]
            at += len(data)
            yield name, data, struct.unpack(form, data)[0]

    def __getitem__(self, wanted):
        return next(value for name, _, value in self.fields() if name == wanted)

    def note(self, what, prefix):
        for name, data, value in self.fields():
            if isinstance(value, bytes) or not data.strip(UNTOUCHED):
                value = text(data)
            elif name == "opaque":
                value = "set"
            elif name.startswith("pid"):
                value = pids.get(value, value)
            note(what, prefix + name, value)


def array(layout, count):
    return " ".join(layout.replace(":", f"{i}:") for i in range(count))


class Named:
    """An argument that is recorded by a name instead of its value."""

    def __init__(self, name, value):
        self.name, self._as_parameter_ = name, value

    def __repr__(self):
        return self.name


def handle(name, number):
    return Named(name, ctypes.c_uint64(number))


def quiet(function, *arguments):
    """Calls without a record, and again while the daemon is busy."""
    values = [ctypes.c_long(a) if isinstance(a, int) else a for a in arguments]
    result = None

    def is_answered():
        nonlocal result
        result = getattr(functions, function)(*values)
        return result != TRY_AGAIN or function.endswith("_dispatch")
    until(is_answered)
    return result


def call(function, *arguments):
    shown = (f'"{text(a)}"' if isinstance(a, bytes) else repr(a) for a in arguments)
    what = f"{function}({', '.join(shown)})"
    result = quiet(function, *arguments)
    note(what, "result", functions.cs_strerror(result).decode().replace("CS_ERR_", ""))
    for argument in arguments:
        if isinstance(argument, Out):
            argument.note(what, "" if result == OK else "failed.")
    return result == OK


def forked(body):
    """Runs a function in a new process, and returns the status of that process."""
    pid = os.fork()
    if pid == 0:
        try:
            signal.alarm(PATIENCE_SECONDS)
            body()
            os._exit(0)
        finally:
            sys.excepthook(*sys.exc_info())
            note("process", "exception", os.getpid())   # This never equals the other record.
            os._exit(99)
    pids[pid] = "child"
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
