# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What the agent finds out about its host, for status and for the judge.

Each finding is a line of its own, so a program that hangs holds up no other one.
"""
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
from threading import Lock, Thread
from typing import Any, Callable

from .. import Failure
from ..common import delays, probe, remarks
from ..common.constants import REMOVAL_FILE, STATE_DIRECTORY
from ..common.edit import Text
from ..common.programs import must
from ..common.protocol import NOT_INSTALLED, SURVEY_MARK, UNREADABLE
from ..common.questions import FIRST, PID, QUESTIONS, Method, When
from ..common.quorum import predict
from ..common.recovery import Recovery
from ..common.sides import HOME
from . import fence_delays, fencing, libraries, loaded, remarks as agent_remarks
from .core import Agent, Requests
from .files import text_read

FREE_BYTES_MIN = 1 << 20


class Survey:
    def __init__(self, agent: Agent, seconds: float, salt: str = "", with_failover: bool = False
                 ) -> None:
        self.agent, self.salt, self.with_failover = agent, salt, with_failover
        self.file, self.end, self.lock = agent.file, time.monotonic() + seconds, Lock()
        self.text = ""
        self.results: dict[tuple[str, ...], subprocess.CompletedProcess[str]] = {}
        self.guards: dict[tuple[str, ...], Lock] = {}

    def tell(self, name: str, status: int, text: str) -> None:
        assert name in QUESTIONS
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

    def once(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Questions that need the same program share one run of it."""
        with self.guards.setdefault(words, Lock()):
            if words not in self.results:
                self.results[words] = self.run(*words)
            return self.results[words]

    def ask(self, name: str, line: str, *more: str) -> str:
        done = self.run(*line.split(), *more)
        text: str = done.stdout + done.stderr
        self.tell(name, done.returncode, text)
        with self.lock:
            delays.tool_check(done.stderr)
        return text

    def answer(self, name: str) -> None:
        source = QUESTIONS[name].source
        if isinstance(source, Method):
            getattr(self, source.name)()
        else:
            self.ask(name, source)

    def begin(self, asked: list[str]) -> None:
        try:
            self.text = text_read(self.file) or ""
            self.tell("file", 0 if self.text else 1, self.text)
        except (OSError, Failure) as error:
            self.tell("file", 1 if isinstance(error, Failure) else UNREADABLE, "")
        self.tell("asked", 0, json.dumps([name for name in asked
                                          if not QUESTIONS[name].is_optional]))

    def switch(self) -> None:
        self.tell("switch", 0, "")

    def removal(self) -> None:
        self.tell("removal", 0, text_read(self.agent.directory / REMOVAL_FILE) or "")

    def proxmox(self) -> None:
        self.tell("proxmox", 0, "")

    def libraries(self) -> None:
        libraries.look(self.tell, self.end - time.monotonic())

    def space(self) -> None:
        """Tells the path of the state directory if its file system is full."""
        path = STATE_DIRECTORY
        with suppress(Failure):
            text = Text(self.text)
            for item in text.find("system.state_dir"):
                path = text.bare_value(item)
        with suppress(OSError, ValueError):
            disk = os.statvfs(path)
            lacks_inodes = disk.f_files > 0 and disk.f_ffree == 0
            is_full = lacks_inodes or disk.f_bfree * disk.f_frsize < FREE_BYTES_MIN
            self.tell("space", 0, path if is_full else "")

    def daemon(self) -> None:
        pid = self.ask("pid", PID).strip()
        if pid.isdecimal():
            self.ask("running", f"/proc/{pid}/exe -v")
        else:
            self.tell("running", 1, "")

    def names(self) -> None:
        """Tells whether each unresolved name got an answer.  status may not await the second."""
        lookups = probe.lookups_start(probe.host_names(self.text))
        for seconds in probe.SILENT_S, min(probe.LOOKUP_S, self.end - time.monotonic()):
            for each in lookups:
                each.join(seconds - each.age_s)
            self.tell("names", 0, json.dumps({each.query: each.is_answered for each in lookups
                                              if not each.found}))

    def test(self) -> None:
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
            pid = self.run(*PID.split()).stdout.strip()
            # After an installation, the running daemon may have other defaults than the program.
            copy = loaded.read(pid, said.changes,
                               lambda text: self.agent.parse(text, f"/proc/{pid}/exe"))
        self.tell("loaded", 0, json.dumps(copy))

    def forecast(self) -> None:
        """status has no connection for later questions."""
        answers = {"": predict(self.run, "")}
        for number in self.agent.joined() if self.with_failover and answers[""] else ():
            answers[f"leave={number}"] = predict(self.run, f"leave={number}")
        self.tell("forecast", 0, json.dumps(answers))

    def fencing(self) -> None:
        self.tell("fencing", 0, json.dumps(fencing.look(self.once)._asdict()))

    def controller(self) -> None:
        if fencing.runs(self.once):
            self.ask("controller", "crm_node --list")
        else:
            self.tell("controller", 0, "")

    def _review(self, name: str, judge: str) -> None:
        found: Recovery | None = Recovery()
        if fencing.runs(self.once):
            from . import recovery      # Imports take most of an agent's time.

            found = recovery.look(self.once, self.run, getattr(recovery.Review, judge))
        self.tell(name, 0 if found else 1, json.dumps(found and found._asdict()))

    def resources(self) -> None:
        self._review("resources", "present")

    def recovery(self) -> None:
        self._review("recovery", "after_failure")

    def delays(self) -> None:
        found = fence_delays.look(self.once)
        self.tell("delays", 0 if found else 1, json.dumps(found and found._asdict()))

    def key(self) -> None:
        """The digest serves only for the comparison within one run."""
        keys = self.ask("keys", f"env RES_OPTIONS={probe.NO_NAME_SERVER} corosync --print -c",
                        str(self.file))
        if not re.search(r"^totem\.", keys, re.M) and "keyfile" in self.text.lower():
            return      # The path is not known.
        named = re.search(r"^totem\.keyfile \(str\) = (.*)$", keys, re.M)
        try:
            with open(named[1] if named else self.file.with_name("authkey"), "rb") as file:
                digest = hashlib.sha256(self.salt.encode() + file.read(65536))
            self.tell("key", 0, digest.hexdigest())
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
    applies = {When.ALWAYS: True, When.STATUS: is_status, When.FAILOVER: with_failover,
               When.RECORDS: with_records, When.FORECAST: with_records or with_failover,
               When.SWITCH: os.path.exists(f"/{HOME}/journal"),
               When.REMOVAL: is_status and os.path.lexists(agent.directory / REMOVAL_FILE),
               # A look into that directory would hang with pmxcfs.
               When.PROXMOX: "pve" in os.listdir("/etc")}
    asked = [name for name, question in QUESTIONS.items() if applies[question.when]]
    survey = Survey(agent, seconds, salt, with_failover)
    survey.begin(asked)
    by_source = {QUESTIONS[name].source: name for name in asked}
    threads = [Thread(target=_in_time, args=(survey.answer, name))
               for source, name in by_source.items() if source != FIRST]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def _again(agent: Agent, seconds: float, with_pacemaker: bool, with_witness: bool
           ) -> tuple[list[int], bool]:
    """Repeats the answers that change by themselves.  Returns the members, and their quorum."""
    survey = Survey(agent, seconds)
    survey.tell("file", 0, text_read(agent.file) or "")
    members = agent.joined()
    votes = survey.ask("votes", str(QUESTIONS["votes"].source))
    for name in ["links"] + ["witness"] * with_witness:
        survey.answer(name)
    if with_pacemaker:
        survey.fencing()
    return members, bool(re.search(r"^Quorate: *Yes", votes, re.M))


def requests(agent: Agent) -> Requests:
    return {"survey": functools.partial(_take, agent),
            "survey_again": functools.partial(_again, agent),
            "survey_times": lambda: must(*str(QUESTIONS["times"].source).split())}
