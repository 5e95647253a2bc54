# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""usage: compare.py DIFFERENCES THEIRS OURS

Compares two records of ask.py, and prints each difference that the table does not name.
"""
import collections
import re
import sys
from itertools import zip_longest

HEADS = ("result", "order", "kind")     # of a call, of callbacks, and of a key


def record_read(path):
    """Returns the answers by their questions.  An answer has a head and further fields."""
    answers, seen = {}, collections.Counter()
    with open(path) as file:
        for line in file:
            scene, what, field, value = line.rstrip("\n").split("\t")
            question = f"{scene}: {what}"
            seen[question] += field in HEADS
            answer = answers.setdefault((question, seen[question]), {})
            answer.setdefault(field, []).append(value)
    return answers


def differences(theirs, ours):
    """Where the heads differ, it is no further difference that only one side has a field."""
    for key in {**theirs, **ours}:
        their, our = theirs.get(key, {}), ours.get(key, {})
        same_head = all(their.get(head) == our.get(head) for head in HEADS)
        for field in {**their, **our}:
            pairs = zip_longest if same_head or field in HEADS else zip
            for pair in pairs(their.get(field, []), our.get(field, [])):
                if pair[0] != pair[1]:
                    yield f"{key[0]} {field}", *("missing" if v is None else v for v in pair)


def table_read(path):
    with open(path) as file:
        rows = [tuple(re.split(r"  +", line.strip())) for line in file if line.startswith(" ")]
    assert all(len(row) == 3 for row in rows)
    return rows


def main():
    table = table_read(sys.argv[1])
    theirs, ours = map(record_read, sys.argv[2:])
    used, wrong = collections.Counter(), 0
    for question, their, our in differences(theirs, ours):
        for row in table:
            if re.search(row[0], question) and all(map(re.fullmatch, row[1:], (their, our))):
                used[row] += 1
                break
        else:
            wrong += 1
            print(f"# {question}: theirs [{their}], ours [{our}]")
    for row in table:
        if row not in used:
            print("# This run has not needed the row", *row)
    print(f"# {len(ours)} answers; {sum(used.values())} fields differ as intended, {wrong} do not")
    return wrong != 0


if __name__ == "__main__":
    sys.exit(main())
