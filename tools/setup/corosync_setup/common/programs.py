# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Runs programs on this machine."""
import os
import shutil
import subprocess

from .. import Failure
from . import delays


def command_within(seconds: float | None, *words: str, **environment: str
                   ) -> subprocess.CompletedProcess[str]:
    if not shutil.which(words[0]):
        raise FileNotFoundError(f"The program {words[0]} is missing. Install it.")
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, timeout=seconds,
                          encoding="utf-8", errors="surrogateescape",
                          env={**os.environ, **environment})
    delays.tool_check(done.stderr)
    return done


def command(*words: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return command_within(100, *words, **environment)


def ending(done: subprocess.CompletedProcess[str]) -> str:
    """Explains the failure of a program that has printed nothing."""
    if done.returncode < 0:
        return f"It was killed by signal {-done.returncode}."
    return f"Its exit status is {done.returncode}."


def must(*words: str) -> str:
    done = command(*words)
    if done.returncode != 0:
        reason = (done.stderr or done.stdout).strip() or ending(done)
        raise Failure(f"'{' '.join(words)}' failed: {reason}")
    return done.stdout
