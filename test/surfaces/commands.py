# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The options of Corosync 3's tools, and the command lines that are generated from them."""
import itertools
import shlex
from collections.abc import Iterator
from typing import NamedTuple


class Option(NamedTuple):
    """Values and operands are written as for the shell.  The first one is the ordinary one."""
    letter: str
    name: str = ""
    values: tuple[str, ...] = ()
    operands: tuple[str, ...] = ("",)


NODE_IDS = ("9", "0", "-1", "x", "''", "2x", "1,2", "4294967296")
SETTINGS = ("t.new u32 5", "t.a str 'two words'", "t.a str ''", "t.a u8 256", "t.a i8 -5",
            "t.a u32 -- -1", "t.a i64 -- -5", "t.a u16 0x10", "t.a u16 010", "t.a u32 5x",
            "t.a flt 1.5", "t.a dbl 1e3", "t.a dbl x", "t.a bin short", "t.a bin absent",
            "t.a bin -", "t.a word 1", "t.a u32", "t.a", "", "t.a u32 1 t.b u32 2", "t u32 1",
            "'t.a b' u32 1", "runtime.members.1.status str x", "totem.version u32 3")
KEYS = ("t.a", "t.a t.b", "t.bin", "t.absent", "t.a t.absent", "t.absent t.a", "t.", "")
OPTIONS = {
    "corosync": (
        Option("t"), Option("v"), Option("f"), Option("l", values=("pid", "absent/pid")),
        Option("c", values=("good.conf", "/var/tmp/good.conf", "bad.conf", "absent", ".", "''")),
    ),
    "corosync-keygen": (
        # No device may be a key file.  The tool changes its mode, and the host shares the devices.
        Option("k", "key-file", ("key", "short", "empty", "absent/key", ".", "''")),
        # Corosync 3 waits forever for the rest of a file that is too short.
        Option("r", "random-file", ("/dev/zero", "/dev/random", "absent")),
        Option("s", "size", ("128", "4096", "127", "4097", "0x100", "0200", "+200", "256x", "''")),
        Option("l", "less-secure"), Option("h", "help"),
    ),
    "corosync-cfgtool": (
        Option("s", "status"), Option("n", "nodes"), Option("b", "brief"),
        Option("i", "if", ("1", "0", "7", "8", "10.78.0.1", "10.78.0.2", "eth0", "''")),
        Option("a", "address", ("2", "1", "+2", "02", "' 2'", "0x2", *NODE_IDS)),
        Option("k", "kill", NODE_IDS), Option("R", "reload"), Option("L", "reopen"),
        Option("r"), Option("H", "shutdown"), Option("", "force"), Option("h"),
    ),
    "corosync-cmapctl": (
        Option("g", operands=KEYS), Option("s", operands=SETTINGS),
        Option("d", operands=(*KEYS, "totem.version", "runtime.members.1.status")),
        Option("D", operands=(*KEYS, "runtime.members.")),
        Option("t", operands=KEYS), Option("T", operands=KEYS),
        Option("b", operands=KEYS[:-1]), Option("q", operands=KEYS[:-1]),
        Option("m", values=("icmap", "default", "stats", "other", "''"), operands=("t.",)),
        Option("p", values=("keys", "wrong.keys", "empty", "absent", "-")),
        Option("C", values=("all", "knet", "ipc", "totem", "schedmiss", "other", "''")),
        Option("h"),
    ),
    "corosync-cpgtool": (
        Option("d", values=(",", "::", "''", "f", "' '")), Option("e"), Option("n"), Option("h"),
    ),
    "corosync-quorumtool": (
        *map(Option, "slapHifChV"), Option("o", values=("i", "a", "n", "x", "''")),
        Option("e", values=("2", "0", "1", "-1", "x", "2x")), Option("X", values=("text", "''")),
        Option("v", values=("1", "-1", "x")), Option("n", values=("1", *NODE_IDS)),
    ),
    "corosync-vqsim": (
        Option("c", values=("good.conf", "bad.conf", "absent")), Option("n"), Option("h"),
        Option("o", values=("output", "absent/output")),
    ),
}
# These options run until a signal comes, so they have their own tests.
ENDLESS = {"corosync-quorumtool": "mW"}


def spellings(option: Option, others: tuple[Option, ...]) -> Iterator[str]:
    """Yields each way to write the option, up to its value.  The first one is the ordinary one."""
    if option.letter:
        yield f"-{option.letter} "
    if option.letter and option.values:
        yield f"-{option.letter}"
    if option.name:
        shortest = next(option.name[:end] for end in range(1, len(option.name) + 1) if not any(
            other.name.startswith(option.name[:end]) for other in others if other != option))
        yield from (f"--{option.name} ", f"--{option.name}=", f"--{shortest} ")


def ordinary(option: Option) -> str:
    return next(spellings(option, ())) + "".join(option.values[:1])


def lines(options: tuple[Option, ...]) -> Iterator[str]:
    yield from ("", "-Z", "--unknown", "word")
    for option in options:
        plain = next(spellings(option, options))
        yield plain
        yield f"{ordinary(option)} {option.operands[0]} word"
        yield f"{option.operands[0]} {ordinary(option)}"
        for spelling in spellings(option, options):
            yield f"{spelling}{''.join(option.values[:1])} {option.operands[0]}"
        for value, operands in itertools.product(option.values or ("",), option.operands):
            yield f"{plain}{value} {operands}"
    for first, second in itertools.product(options, repeat=2):
        operands = second.operands[0] or first.operands[0]
        yield f"{ordinary(first)} {ordinary(second)} {operands}"


def generate(tool: str) -> list[tuple[str, ...]]:
    return list(dict.fromkeys(tuple(shlex.split(line)) for line in lines(OPTIONS[tool])))
