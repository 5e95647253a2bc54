# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Changes in the text of corosync.conf that leave everything else as it is.

This module only finds places.  The daemon reads each result, and the caller compares that with
what it wanted.
"""
from __future__ import annotations

import re
from dataclasses import dataclass, field

from .. import Failure

# These are the daemon's blanks and quotes.  The lone byte 0xA0 is a blank for Corosync 3.
BLANKS = (" \t\r\v\f\xa0\u202f\u2060\u3000\ufeff\udca0"
          + "".join(map(chr, range(0x2000, 0x200c))))
QUOTES = "\"'`\xab\xbb" + "".join(map(chr, range(0x2018, 0x2020)))
BLANK = f"[{BLANKS}]"
NAME = f"([^{BLANKS}:{{}}#;]+){BLANK}*"
GAP = re.compile(f"[{BLANKS};]*")
SECTION = re.compile(f"(?:{NAME}(?::{BLANK}*)?)?{{")
KEY = re.compile(f"{NAME}(:{BLANK}*)?")
# In a section on one line, a value ends before ";", "}" and the next key.
INNER_END = re.compile(rf"#.*|(?=[;}}]|{BLANK}\w+:({BLANK}|$))|$")
COMMENT = re.compile(f"{BLANK}*#.*")
ENDS_SECTION = re.compile(f"[^{{]*[ \t;]}}+{BLANK}*$")
ONE_PER_LINE = "Give each key and each brace a line of its own."
# Sections that come several times, and the keys that tell them apart.  Nodes go by their position.
LABELS = {"interface": ("linknumber", "ringnumber"), "logger_subsys": ("subsys",), "node": ()}


@dataclass
class Item:
    """A key or a section.  `inside` is where the value begins, or where the closing brace is."""

    name: str
    start: int
    inside: int = 0
    end: int = 0
    items: list[Item] = field(default_factory=list)
    is_section: bool = False


class Text:
    def __init__(self, text: str) -> None:
        if "\0" in COMMENT.sub("", text):
            raise Failure("corosync.conf has a zero byte. If the file is UTF-16, save it as UTF-8.")
        self.text = text
        self.newline = "\r\n" if "\r\n" in text else "\n"

    def _line_scan(self, at: int, end: int, stack: list[Item]) -> None:
        text, inner = self.text, False
        while True:
            gap = GAP.match(text, at, end)
            at = gap.end() if gap else at
            items = stack[-1].items
            if at == end or text[at] == "#":
                return
            if text[at] == "}" and len(stack) > 1:
                section = stack.pop()
                section.inside, section.end, section.is_section = at, at + 1, True
                at += 1
            elif (found := SECTION.match(text, at, end)) and (found[1] or items):
                # A brace without a name belongs to the name on the line before.
                if found[1]:
                    items.append(Item(found[1], at))
                stack.append(items[-1])
                at = found.end()
            elif found := KEY.match(text, at, end):
                short = inner or ENDS_SECTION.match(text, at, end)
                stop = INNER_END.search(text, found.end(), end) if short else None
                value = text[found.end():stop.end() if stop else end].rstrip(BLANKS)
                items.append(Item(found[1], at, found.end(), found.end() + len(value)))
                at = items[-1].end
            else:
                raise Failure(f"Line {self._line(at)} of corosync.conf cannot be edited safely. "
                              + ONE_PER_LINE)
            inner = True

    def _line(self, at: int) -> int:
        return self.text.count("\n", 0, at) + 1

    def line(self, path: str) -> int:
        """Returns the line of a key, or else that of the nearest section around it."""
        items = self.find(path) if path else [Item("", 0)]
        return self._line(items[-1].start) if items else self.line(path.rpartition(".")[0])

    def find(self, path: str) -> list[Item]:
        """Returns the items with a dotted name, in the order of the file."""
        items, at = [Item("", 0)], 0
        stack = items[:]
        for line in self.text.split("\n"):
            self._line_scan(at, at + len(line), stack)
            at += len(line) + 1
        outer = ""
        for name in path.lower().split("."):
            if outer in LABELS:
                items = [item for position, item in enumerate(items)
                         if (self._label(item) if LABELS[outer] else str(position)) == name]
            else:
                items = [item for parent in items for item in parent.items
                         if item.name.lower() == name]
            outer = name
        return items

    def value(self, item: Item) -> str:
        return self.text[item.inside:item.end]

    def bare_value(self, item: Item) -> str:
        """Returns the value without a comment and without quotes."""
        return COMMENT.sub("", self.value(item)).strip(BLANKS + QUOTES)

    def _label(self, section: Item) -> str:
        return next((self.bare_value(item).lower() for item in section.items
                     if item.name.lower() in LABELS[section.name.lower()]), "0")

    def _section_make(self, path: str) -> None:
        outer, _, name = path.rpartition(".")
        parent, _, kind = outer.rpartition(".")
        if not outer:
            end = "" if self.text.endswith("\n") else self.newline
            self.text += end + self.newline.join(["", f"{name} {{", "}", ""])
        elif kind not in LABELS:
            self.append(outer, [f"{name} {{", "}"])
        elif LABELS[kind] and parent:
            self.append(parent, [f"{kind} {{", f"\t{LABELS[kind][0]}: {name}", "}"])

    def _replace(self, start: int, end: int, text: str) -> None:
        self.text = self.text[:start] + text + self.text[end:]

    def _indentation(self, at: int) -> str | None:
        """Returns None if something else is before that place on its line."""
        before = self.text[self.text.rfind("\n", 0, at) + 1:at]
        return None if before.strip(BLANKS) else before

    def append(self, path: str, lines: list[str]) -> None:
        """Adds lines at the end of a section.  A tab at their start is one level of indentation."""
        if not self.find(path):
            self._section_make(path)
        section = next((item for item in reversed(self.find(path)) if item.is_section), None)
        if section is None:
            raise Failure(f"Line {self.line(path)} of corosync.conf has no section {path}.")
        outer = self._indentation(section.inside)
        line = self.text[self.text.rfind("\n", 0, section.inside) + 1:section.inside]
        if outer is None and "{" not in line and line.count(": ") == 1:
            # The brace follows a single key, behind which no section could stand.
            self._replace(section.inside, section.inside, self.newline)
            return self.append(path, lines)
        if outer is None:
            words = "; ".join(line.strip() for line in lines)
            words = words.replace("{;", "{").replace("; }", " }")
            self._replace(section.inside, section.inside, f"; {words} ")
            return
        inner = (next((self._indentation(item.start) for item in section.items), None)
                 or outer + (outer[:len(outer) // max(1, path.count("."))] or "\t"))
        step = inner[len(outer):] or "\t"
        at = section.inside - len(outer)
        self._replace(at, at, "".join(inner + line.replace("\t", step) + self.newline
                                      for line in lines))

    def delete(self, item: Item) -> None:
        start, end = item.start, item.end
        before = self._indentation(start)
        rest = self.text[end:].partition("\n")[0]
        if before is not None and not rest.strip(BLANKS + ";"):
            start, end = start - len(before), end + len(rest) + 1
        elif rest.lstrip(BLANKS).startswith(";"):
            end += rest.index(";") + 1
        self._replace(start, end, "")

    def assign(self, path: str, value: str | None, has_comment: bool = False) -> None:
        """Sets a key, or deletes a key or a section if the value is None.  A comment stays."""
        items = self.find(path)
        for item in reversed(items):
            if value is None:
                self.delete(item)
            else:
                comment = COMMENT.search(self.text, item.inside, item.end) if has_comment else None
                self._replace(item.inside, comment.start() if comment else item.end, value)
        if not items and value is not None:
            section, _, key = path.rpartition(".")
            self.append(section, [f"{key}: {value}"])
