# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What the agent finds out about its host, for status and for the judge.

Each finding is a line of its own, so a program that hangs holds up no other one.
"""
from __future__ import annotations

import binascii
import functools
import hashlib
import json
import os
import re
import subprocess
import sys
import time
import zlib
from contextlib import suppress
from pathlib import Path
from threading import Lock, Thread
from typing import Any, Callable

from .. import Failure
from ..common import delays, probe, remarks
from ..common.constants import SILENCE_KEYS
from ..common.programs import must
from ..common.protocol import NOT_INSTALLED, SURVEY_MARK, UNREADABLE
from ..common.quorum import predict
from ..common.sides import HOME
from ..common.witness import KEYS
from . import fence_delays, fencing, libraries, loaded, remarks as agent_remarks
from .core import Agent, Requests
from .files import text_read

QUESTIONS = {"votes": "corosync-quorumtool -s -p -i", "links": "corosync-cfgtool -s --json",
             "device": "corosync-qdevice-tool -s", "installed": "corosync -v",
             "witness": f"corosync-cmapctl {KEYS}",
             "times": "corosync-cmapctl runtime.config.totem. runtime.patience."}
PID = "systemctl show --value --property=MainPID corosync"
STATUS_ONLY = "device", "installed", "pid running", "libraries"
FAILOVER = {"silences": f"corosync-cmapctl -m stats {SILENCE_KEYS}"}


class Survey:
    def __init__(self, file: Path, seconds: float) -> None:
        self.file, self.end, self.lock = file, time.monotonic() + seconds, Lock()

    def tell(self, name: str, status: int, text: str) -> None:
        with self.lock, suppress(OSError):
            sys.stdout.write(SURVEY_MARK.decode() + json.dumps([name, status, text]) + "\n")
            sys.stdout.flush()

    def run(self, *words: str, encoding: str | None = "utf-8") -> subprocess.CompletedProcess[Any]:
        try:
            return subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True,
                                  timeout=self.end - time.monotonic(), encoding=encoding,
                                  errors=encoding and "replace")
        except OSError as error:
            status = NOT_INSTALLED if isinstance(error, FileNotFoundError) else UNREADABLE
            return subprocess.CompletedProcess(words, status, *["" if encoding else b""] * 2)

    def ask(self, name: str, line: str, *more: str) -> str:
        done = self.run(*line.split(), *more)
        text: str = done.stdout + done.stderr
        self.tell(name, done.returncode, text)
        with self.lock:
            delays.tool_check(done.stderr)
        return text

    def daemon(self) -> None:
        pid = self.ask("pid", PID).strip()
        if pid.isdecimal():
            self.ask("running", f"/proc/{pid}/exe -v")
        else:
            self.tell("running", 1, "")

    def names(self, text: str) -> None:
        """Tells whether each unresolved name got an answer.  status may not await the second."""
        lookups = probe.lookups_start(probe.host_names(text))
        for seconds in probe.SILENT_S, min(probe.LOOKUP_S, self.end - time.monotonic()):
            for each in lookups:
                each.join(seconds - each.age_s)
            self.tell("names", 0, json.dumps({each.query: each.is_answered for each in lookups
                                              if not each.found}))

    def test(self, agent: Agent) -> None:
        def run(*words: str) -> subprocess.CompletedProcess[str]:
            runs.append(self.run(*words))
            return runs[-1]

        runs: list[subprocess.CompletedProcess[str]] = []
        text = agent_remarks.ask(run, str(self.file))
        has_judged = all(0 <= each.returncode < UNREADABLE for each in runs)
        is_garbled = runs[0].returncode == 0 and runs[0].stdout not in ("", text)
        self.tell("test", 0 if has_judged and not is_garbled else UNREADABLE, text)
        said, copy = remarks.Remarks.read(text), None
        if said and (said.changes or not said.starts):
            copy = loaded.read(self.run(*PID.split()).stdout.strip(), said.changes, agent.parse)
        self.tell("loaded", 0, json.dumps(copy))

    def forecast(self, agent: Agent, with_failover: bool) -> None:
        """status has no connection for later questions."""
        answers = {"": predict(self.run, "")}
        for number in agent.joined() if with_failover and answers[""] else ():
            answers[f"leave={number}"] = predict(self.run, f"leave={number}")
        self.tell("forecast", 0, json.dumps(answers))

    def fencing(self) -> None:
        self.tell("fencing", 0, json.dumps(fencing.look(self.run)._asdict()))

    def delays(self) -> None:
        found = fence_delays.look(self.run)
        self.tell("delays", 0 if found else 1, json.dumps(found and found._asdict()))

    def key(self, text: str, salt: str) -> None:
        """The digest serves only for the comparison within one run."""
        keys = self.ask("keys", f"env RES_OPTIONS={probe.NO_NAME_SERVER} corosync --print -c",
                        str(self.file))
        if not re.search(r"^totem\.", keys, re.M) and "keyfile" in text.lower():
            return      # The path is not known.
        named = re.search(r"^totem\.keyfile \(str\) = (.*)$", keys, re.M)
        try:
            with open(named[1] if named else self.file.with_name("authkey"), "rb") as file:
                self.tell("key", 0, hashlib.sha256(salt.encode() + file.read(65536)).hexdigest())
        except OSError as error:
            self.tell("key", 1 if isinstance(error, FileNotFoundError) else UNREADABLE, "")

    def records(self) -> None:
        done = self.run("corosync-fplay", "--export", encoding=None)
        self.tell("records", done.returncode,
                  binascii.b2a_base64(zlib.compress(done.stdout, 1)).decode())


def _in_time(work: Callable[..., object], *arguments: str) -> None:
    with suppress(subprocess.TimeoutExpired):
        work(*arguments)


def _take(agent: Agent, salt: str, seconds: float, with_records: bool, with_failover: bool = False,
          is_status: bool = True) -> None:
    survey, text = Survey(agent.file, seconds), ""
    try:
        text = text_read(agent.file) or ""
        survey.tell("file", 0 if text else 1, text)
    except (OSError, Failure) as error:
        survey.tell("file", 1 if isinstance(error, Failure) else UNREADABLE, "")
    questions = {**QUESTIONS, **(FAILOVER if with_failover else {})}
    # Each part stands under the names of its answers.  status is OK only with all of them.
    parts: dict[str, tuple[Any, ...]] = {
        **{name: (survey.ask, name, line) for name, line in questions.items()},
        "test loaded": (survey.test, agent),
        "pid running": (survey.daemon,), "names": (survey.names, text),
        "keys key": (survey.key, text, salt), "fencing": (survey.fencing,),
        "libraries": (libraries.look, survey.tell, seconds)}
    if os.path.exists(f"/{HOME}/journal"):
        parts["switch"] = survey.tell, "switch", 0, ""
    if "pve" in os.listdir("/etc"):     # A look into that directory would hang with pmxcfs.
        parts["proxmox"] = survey.tell, "proxmox", 0, ""
    if with_records or with_failover:
        parts["forecast"] = survey.forecast, agent, with_failover
    if with_failover:
        parts["delays"] = (survey.delays,)
    parts = {names: part for names, part in parts.items() if is_status or names not in STATUS_ONLY}
    survey.tell("asked", 0, json.dumps(["file", *" ".join(parts).split()]))
    threads = [Thread(target=_in_time, args=part)
               for part in [*parts.values(), *[(survey.records,)] * with_records]]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def _again(agent: Agent, seconds: float, with_pacemaker: bool, with_witness: bool
           ) -> tuple[list[int], bool]:
    """Repeats the answers that change by themselves.  Returns the members, and their quorum."""
    survey = Survey(agent.file, seconds)
    survey.tell("file", 0, text_read(agent.file) or "")
    members = agent.joined()
    votes = survey.ask("votes", QUESTIONS["votes"])
    for name in ["links"] + ["witness"] * with_witness:
        survey.ask(name, QUESTIONS[name])
    if with_pacemaker:
        survey.fencing()
    return members, bool(re.search(r"^Quorate: *Yes", votes, re.M))


def requests(agent: Agent) -> Requests:
    return {"survey": functools.partial(_take, agent),
            "survey_again": functools.partial(_again, agent),
            "survey_times": lambda: must(*QUESTIONS["times"].split())}
