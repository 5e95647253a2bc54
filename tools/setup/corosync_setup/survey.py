# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What status finds out on one host, as root.

This file is sent to the host, so that any version may be installed there.  It imports nothing of
the package.  Each finding is a line of its own, so a program that hangs holds up no other one.
"""
from __future__ import annotations

import binascii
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

MARK = "corosync-setup survey "
NO_NAME_SERVER = "attempts:0"
QUESTIONS = {"votes": "corosync-quorumtool -s -p -i", "links": "corosync-cfgtool -s --json",
             "test": "corosync -t -c corosync.conf", "device": "corosync-qdevice-tool -s",
             "installed": "corosync -v"}


class Survey:
    def __init__(self, seconds: float) -> None:
        self.end, self.lock = time.monotonic() + seconds, Lock()

    def tell(self, name: str, status: int, text: str) -> None:
        with self.lock, suppress(OSError):
            sys.stdout.write(MARK + json.dumps([name, status, text]) + "\n")
            sys.stdout.flush()

    def run(self, line: str) -> subprocess.CompletedProcess[bytes]:
        try:
            return subprocess.run(line.split(), stdin=subprocess.DEVNULL, capture_output=True,
                                  timeout=self.end - time.monotonic())
        except OSError:
            return subprocess.CompletedProcess(line, 127, b"", b"")

    def ask(self, name: str, line: str) -> str:
        try:
            done = self.run(line)
        except subprocess.TimeoutExpired:
            return ""
        text = (done.stdout + done.stderr).decode(errors="replace")
        self.tell(name, done.returncode, text)
        return text

    def daemon(self) -> None:
        pid = self.ask("pid", "systemctl show --value --property=MainPID corosync").strip()
        if pid.isdecimal():
            self.ask("running", f"/proc/{pid}/exe -v")

    def key(self, text: str, directory: str, salt: str) -> None:
        """The digest serves only for the comparison within one run."""
        keys = self.ask("keys",
                        f"env RES_OPTIONS={NO_NAME_SERVER} corosync --print -c corosync.conf")
        if not re.search(r"^totem\.", keys, re.M) and "keyfile" in text.lower():
            return      # The path is not known.
        named = re.search(r"^totem\.keyfile \(str\) = (.*)$", keys, re.M)
        try:
            with open(named[1] if named else f"{directory}/authkey", "rb") as file:
                self.tell("key", 0, hashlib.sha256(salt.encode() + file.read(65536)).hexdigest())
        except OSError:
            self.tell("key", 1, "")

    def records(self) -> None:
        with suppress(subprocess.TimeoutExpired):
            done = self.run("corosync-fplay --export")
            self.tell("records", done.returncode,
                      binascii.b2a_base64(zlib.compress(done.stdout, 1)).decode())


def main(programs: str, directory: str, salt: str, seconds: float, with_records: bool) -> None:
    os.environ["PATH"] = ":".join([programs, *os.get_exec_path(), "/usr/sbin", "/usr/local/sbin"])
    survey, text = Survey(seconds), ""
    with suppress(OSError), open(f"{directory}/corosync.conf", "rb") as file:
        os.chdir(directory)
        text = file.read().decode(errors="surrogateescape")
    survey.tell("file", 0 if text else 1, text)
    for question in QUESTIONS.items():
        Thread(target=survey.ask, args=question).start()
    Thread(target=survey.daemon).start()
    Thread(target=survey.key, args=(text, directory, salt)).start()
    if with_records:
        survey.records()
