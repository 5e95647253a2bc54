# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Tests of check_replay().  Its processes import this file, which has the programs too."""

from __future__ import annotations

import datetime
import gzip
import io
import itertools
import json
import logging
import os
import pickle
import random
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import uuid
import zipfile
from collections.abc import Callable
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import IO, Any

from corosync.testing import ReplayError, check_replay

SEED = int(os.environ.get("REPLAY_SEED", "1"))
SOURCES: dict[str, tuple[Callable[[], object], str]] = {
    "uuid": (lambda: uuid.uuid4().hex, r"uuid\.uuid4\(\) in .*replay.py, line \d+"),
    "random": (lambda: random.randrange(10**9), r"random\.randrange\(\)"),
    "pid": (lambda: os.getpid(), r"os\.getpid\(\)"),
    "time": (lambda: time.time(), r"time\.time\(\)"),
    "hour": (lambda: time.time() // 3600, r"time\.time\(\).*time.* into the command"),
    "year": (lambda: time.strftime("%Y"), r"time\.strftime\(\)"),
    "date": (lambda: str(datetime.date.today()), r"date\.today\(\)"),
    "month": (lambda: datetime.datetime.now(datetime.UTC).month, r"datetime\.now\(\)"),
    "past": (lambda: time.time() > 100, r"time\.time\(\)"),
    "future": (lambda: datetime.date.today().year < 2100, r"date\.today\(\)"),
    "sql date": (lambda: sql_value("CURRENT_DATE"), "reads the clock"),
    "sql past": (lambda: sql_value("julianday() > julianday('2001-01-01')"), "reads the clock"),
    "hash": (lambda: hash("key") % 7, r"calls hash\(\)"),
    "set": (lambda: list({"pear", "plum"}), "the order of a set"),
}
WORDS = [b"pear", b"plum", b"pear", b"quince", b"fig"]


def sql_value(expression: str) -> object:
    with closing(sqlite3.connect(":memory:")) as database:
        return database.execute(f"SELECT {expression}").fetchone()[0]


class Words:
    """A correct program."""

    def __init__(self) -> None:
        self.words: list[Any] = []

    def apply(self, data: bytes) -> object:
        self.words.append(data.decode())
        return len(self.words)

    def snapshot(self) -> Any:
        return json.dumps(self.words).encode()

    def restore(self, data: bytes) -> None:
        self.words = json.loads(data)


class Impure(Words):
    """The command `bad` puts a value that differs into the state or the result."""

    def __init__(self, source: str, in_result: bool) -> None:
        super().__init__()
        self.source, self.in_result = source, in_result

    def apply(self, data: bytes) -> object:
        value = SOURCES[self.source][0]() if data == b"bad" else data.decode()
        if not self.in_result:
            self.words.append(value)
        return value if self.in_result else None


class Unusual:
    """It is correct, although its paths, first state and snapshots differ between processes."""

    def __init__(self, directory: Path) -> None:
        self.lock, self.directory, self.started = threading.Lock(), directory, time.time()
        self.state: dict[str, Any] = {"id": uuid.uuid4(), "words": set(), "random": random.Random()}
        self.state["cycle"] = self.state
        self.snapshots = 0

    def apply(self, data: bytes) -> object:
        logging.getLogger("unusual").warning("applying %r", data)
        self.state["words"].add(data.decode())
        self.state["day"] = datetime.datetime(2020, 1, len(data))
        return self.state["random"].random(), set(self.state["words"]), object()

    def snapshot(self) -> bytes:
        self.snapshots += 1
        return gzip.compress(pickle.dumps(self.state))

    def restore(self, data: bytes) -> None:
        self.state = pickle.loads(gzip.decompress(data))


class Zipped(Words):
    """It is correct, although its snapshot has the date, which must be after 1980."""

    def snapshot(self) -> bytes:
        with zipfile.ZipFile(data := io.BytesIO(), "w") as archive:
            archive.writestr("words", super().snapshot())
        return data.getvalue()

    def restore(self, data: bytes) -> None:
        super().restore(zipfile.ZipFile(io.BytesIO(data)).read("words"))


class Leaps(Words):
    """The variable changes only in a process with another clock."""

    def __init__(self, year: int) -> None:
        super().__init__()
        self.year, self.is_late = year, False

    def apply(self, data: bytes) -> object:
        self.is_late = datetime.date.today().year > self.year
        return super().apply(data)


class Omits(Words):
    def __init__(self) -> None:
        super().__init__()
        self.quinces = 0

    def apply(self, data: bytes) -> object:
        self.quinces += data == b"quince"
        return super().apply(data)


class NumberKeys(Words):
    def apply(self, data: bytes) -> None:
        self.words.append({len(data): "JSON makes the key a string"})


class Keeps(Words):
    def restore(self, data: bytes) -> None:
        self.words += json.loads(data)


class Pickled(Words):
    """Pickle writes a reference for a string that is the same object as an earlier one."""

    def apply(self, data: bytes) -> None:
        self.words.append({"word": data.decode()})

    def snapshot(self) -> bytes:
        return pickle.dumps(self.words)

    def restore(self, data: bytes) -> None:
        self.words = pickle.loads(data)


class PickledDigest(Pickled):
    digest = Pickled.snapshot


class SetDigest(Words):
    def digest(self) -> bytes:
        return repr(set(self.words)).encode()


class Raises(Words):
    def apply(self, data: bytes) -> None:
        assert data != b"quince", "no quinces"


class Exits(Words):
    def apply(self, data: bytes) -> None:
        os._exit(7)


class Hangs(Words):
    def apply(self, data: bytes) -> None:
        time.sleep(60)


class InFile:
    """No variable has the state.  Each process must get a new working directory."""

    def __init__(self, source: str) -> None:
        self.source, self.path = source, Path("state")
        self.path.touch(exist_ok=False)

    def apply(self, data: bytes) -> None:
        added = str(SOURCES[self.source][0]()).encode() if self.source else data
        self.path.write_bytes(self.snapshot() + added)

    def snapshot(self) -> bytes:
        return self.path.read_bytes()

    def restore(self, data: bytes) -> None:
        self.path.write_bytes(data)


class Pinned(Words):
    def __init__(self, live: str) -> None:
        super().__init__()
        self.live = live

    def snapshot(self) -> Callable[[IO[bytes]], object]:
        view = self.words if self.live == "snapshot" else list(self.words)
        return lambda file: file.write(json.dumps(view).encode())

    def digest(self) -> Callable[[], bytes]:
        view = self.words if self.live == "digest" else list(self.words)
        return lambda: repr(view).encode()


class Table:
    """A transaction of SQLite pins its view only with the first read."""

    def __init__(self, reads: bool, directory: Path) -> None:
        self.reads, self.path = reads, directory / "words.db"
        self.database = sqlite3.connect(self.path, isolation_level=None)
        self.database.executescript("PRAGMA journal_mode=WAL; PRAGMA synchronous=OFF; "
                                    "CREATE TABLE words (word)")

    def apply(self, data: bytes) -> None:
        self.database.execute("INSERT INTO words VALUES (?)", [data.decode()])

    def snapshot(self) -> Callable[[IO[bytes]], None]:
        view = sqlite3.connect(self.path, isolation_level=None, check_same_thread=False)
        view.execute("BEGIN")
        if self.reads:
            view.execute("SELECT count(*) FROM words").fetchall()

        def write(file: IO[bytes]) -> None:
            file.write(json.dumps(view.execute("SELECT * FROM words").fetchall()).encode())
            view.close()
        return write

    def restore(self, data: bytes) -> None:
        self.database.execute("DELETE FROM words")
        self.database.executemany("INSERT INTO words VALUES (?)", json.loads(data))


class ReplayTest(unittest.TestCase):
    def finds(self, program: Any, command: int | None, pattern: str,
              commands: list[bytes] = WORDS, **options: Any) -> None:
        with self.assertRaisesRegex(ReplayError, f"(?s){pattern}") as caught:
            check_replay(program, commands, **options)
        self.assertEqual(caught.exception.command, command, caught.exception)

    def test_correct_programs_pass(self) -> None:
        programs: list[Any] = [Unusual, Pickled, partial(InFile, ""), partial(Pinned, ""),
                               partial(Table, True), Zipped]
        for program in programs:
            with self.subTest(program):
                check_replay(program, WORDS, restores=3)

    def test_each_source_is_found_at_its_first_command(self) -> None:
        generator = random.Random(SEED)
        for (source, (_, pattern)), in_result in zip(
                generator.sample(list(SOURCES.items()), len(SOURCES)),
                itertools.cycle([False, True])):
            commands = generator.choices(WORDS, k=generator.randrange(20)) + [b"bad"] * 2
            generator.shuffle(commands)
            number = commands.index(b"bad") + 1
            with self.subTest(source, seed=SEED):
                self.finds(partial(Impure, source, in_result), number,
                           f"^command {number}, b'bad': .*Likely cause: .*{pattern}", commands)

    def test_variable_that_the_first_process_does_not_change(self) -> None:
        self.finds(partial(Leaps, datetime.date.today().year), 1, "`self.is_late` differs.*today")

    def test_state_in_a_file(self) -> None:
        self.finds(partial(InFile, "uuid"), 1, "the snapshot differs.*uuid4")

    def test_omitted_state(self) -> None:
        self.finds(Omits, 4, r"`self.quinces` differs after a restore.*snapshot\(\) omits")
        check_replay(Omits, WORDS, ignore=["quinces"], restores=2)

    def test_altered_state(self) -> None:
        self.finds(NumberKeys, 1, r"\{4: .*\{'4': .*does not rebuild it exactly")

    def test_restore_that_keeps_the_old_state(self) -> None:
        self.finds(Keeps, 0, r"restore\(\) keeps", restores=2)

    def test_digests(self) -> None:
        self.finds(PickledDigest, 2, r"digest differs after a restore.*digest\(\) uses pickle")
        self.finds(SetDigest, 2, r"digest\(\) depends on the process")

    def test_views_that_are_not_pinned(self) -> None:
        self.finds(partial(Pinned, "snapshot"), 1, r"snapshot\(\) .* live state", restores=2)
        self.finds(partial(Pinned, "digest"), 1, r"digest\(\) .* live state", restores=2)
        self.finds(partial(Table, False), 1, r"snapshot\(\) .* live state", restores=2)

    def test_programs_that_fail(self) -> None:
        self.finds(Raises, 4, r"apply\(\) raises.*replay.py.*no quinces")
        self.finds(Exits, None, "status 7")
        self.finds(Hangs, None, "more than 0.5 s", timeout=0.5)
        self.finds(dict, None, "cannot be loaded")

    def test_bad_arguments(self) -> None:
        program: Any
        for program in (lambda: Words(), Words()):
            self.assertRaisesRegex(TypeError, "top level", check_replay, program, WORDS)
        self.assertRaisesRegex(TypeError, "encode", check_replay, Words, ["pear"])
        self.assertRaisesRegex(TypeError, "lists", check_replay, Words, b"pear")
        self.assertRaises(ValueError, check_replay, Words, [])

    def test_script_with_globals(self) -> None:
        with tempfile.NamedTemporaryFile("w", suffix=".py") as script:
            script.write("""
import sys
from corosync.testing import check_replay
total = count = 0
def apply(data):
    global total, count
    total, count = total + int(data), count + 1
def snapshot(): return b"%d" % total
def restore(data):
    global total
    total = int(data)
if __name__ == "__main__":
    check_replay(sys.modules[__name__], [b"5"])
""")
            script.flush()
            result = subprocess.run([sys.executable, script.name], capture_output=True, text=True)
        self.assertIn("ReplayError: command 1, b'5': `count` differs", result.stderr)
