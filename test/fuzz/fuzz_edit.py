#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Fuzzes the editor of corosync.conf in corosync-setup:  fuzz_edit.py [COUNT [SEED]]

Each execution scans a text in a random layout.  A valid text must have the values that were
written, also after an edit, which keeps the comments.  A damaged text may only be refused.
"""
import random
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools/setup"))
from corosync_setup import Failure  # noqa: E402
from corosync_setup.common.edit import Text  # noqa: E402

VALUES = ["1", "shop", "fe80::1", "two words", "/a/b.c", "f\udcfcnf"]
PIECES = [*"{}{}::;;#\n\r\t \xa0\ufeff\0a", "", "", "a {", "b: "]


def text_make(rng: random.Random, keys: dict[str, str]) -> str:
    end, blank = rng.choice(["\n", "\r\n"]), rng.choice(["", " ", "\t", "\xa0 "])
    lines = [f"{key}:{blank}{value}" for key, value in keys.items()]
    if rng.random() < 0.3:
        return f"a {{ {'; '.join(lines)} }} # note }}{rng.choice([end, ''])}"
    lines.insert(rng.randint(0, len(lines)), "# note }")
    head = rng.choice(["a {", "A{", "a: {", f"a{end}{{", "\ufeffa {"])
    return head + "".join(end + blank + line for line in lines) + end + "}"


def edit_check(rng: random.Random, text: Text, keys: dict[str, str]) -> None:
    key, value = rng.choice("bc"), rng.choice([None, *VALUES])
    text.assign(f"a.{key}", value)
    keys.pop(key, None)
    if value is not None:
        keys[key] = value
    (section,) = text.find("a")
    found = [(item.name, text.text[item.inside:item.end]) for item in section.items]
    assert sorted(found) == sorted(keys.items()) and "# note }" in text.text


def damage_check(rng: random.Random, text: Text) -> None:
    if rng.random() < 0.3:
        text.assign(rng.choice(["a.b", "d.e.b", "a.interface.1.b", "a.node.0.b"]),
                    rng.choice([None, "1"]))
    for section in text.find("a"):
        for item in section.items:
            assert section.start < item.start <= len(text.text) and item.end <= len(text.text)


def main(count: int = 10000, seed: int = 1) -> None:
    rng = random.Random(seed)
    for _ in range(count):
        keys = {key: rng.choice(VALUES) for key in "bc" if rng.random() < 0.7}
        text, damages = text_make(rng, keys), rng.randrange(4)
        for _ in range(damages):
            at = rng.randrange(len(text) + 1)
            text = text[:at] + rng.choice(PIECES) + text[at + rng.randrange(3):]
        try:
            if damages == 0:
                edit_check(rng, Text(text), keys)
            else:
                damage_check(rng, Text(text))
        except Exception as error:
            if damages == 0 or not isinstance(error, Failure):
                print(f"FAIL: with the text {text!r}")
                raise
    print(f"{count} executions")


main(*map(int, sys.argv[1:]))
