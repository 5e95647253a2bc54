# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Runs the cells and cases of replica_table.test side by side, and prints their results.

A result is a line with `ok`, `fail` or `skip` and a text.  A line with `note` explains the next.
"""
import os
import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatchcase

from replica_table_cases import CASES, Skip
from replica_table_cells import IMPOSSIBLE, POSSIBLE, pairs_missing, table_make
from replica_table_faults import Trial
from replica_table_group import Failure, Group

CELLS = {cell.name: cell for cell in POSSIBLE}


def row_run(name):
    group, begin = Group(name, name.split("/")[-1]), time.monotonic()
    try:
        if name in CELLS:
            Trial(group, CELLS[name]).run()
        else:
            CASES[name](group)
        group.judge()
        result = f"ok {name} ({time.monotonic() - begin:.0f} s)"
    except Skip as reason:
        result = f"skip {name} {reason}"
    except Exception as error:
        text = str(error) if isinstance(error, Failure) else traceback.format_exc()
        group.notes += text.splitlines()
        group.describe()
        result = f"fail {name}"
    finally:
        group.end()
    return "".join(f"note {note}\n" for note in group.notes) + result


def names_choose(patterns):
    if patterns:
        names = [*CASES, *CELLS]
        for pattern in patterns:
            if not any(fnmatchcase(name, pattern) for name in names):
                print(f"fail {pattern} names a cell or case")
        return [name for name in names if any(fnmatchcase(name, each) for each in patterns)]
    table = table_make()
    for pattern, reason in IMPOSSIBLE.items():
        print(f"note {pattern} is impossible. {reason}")
    for pair in sorted(missing := pairs_missing(table)):
        print(f"note No cell has {' and '.join(pair)}.")
    print("fail" if missing else "ok", f"{len(table)} cells cover each pair of values")
    return [*CASES, *(cell.name for cell in table)]


with ThreadPoolExecutor(int(os.environ.get("TABLE_JOBS", 8))) as pool:
    for report in pool.map(row_run, names_choose(sys.argv[1:])):
        print(report, flush=True)
