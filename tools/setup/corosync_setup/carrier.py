# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""This program as one file, and a connection that brings it to a host which does not have it."""
from __future__ import annotations

import base64
import functools
import io
import os
import pkgutil
import shlex
import sys
import threading
import time
import zipfile
from contextlib import suppress
from pathlib import Path

from . import Places
from .host import Host
from .reach import background

# The agent gives up its lock after this silence, because the command's machine may have lost power.
SILENCE_S = 30
MAIN = """\
import sys
from corosync_setup import Places, main
sys.exit(main.main(Places("/usr/sbin", "/etc/corosync"), {!r}))
"""
LOADER = ("import base64, os, runpy, sys; file = os.memfd_create(__name__); "
          "os.write(file, base64.b64decode(sys.stdin.buffer.readline())); "
          'runpy.run_path(f"/proc/self/fd/{file}")')


@functools.cache
def program(version: str) -> bytes:
    sources = {"__main__.py": MAIN.format(version).encode()}
    for name in ["__init__", *(m.name for m in pkgutil.iter_modules([os.path.dirname(__file__)]))]:
        sources[f"corosync_setup/{name}.py"] = pkgutil.get_data(__package__, f"{name}.py") or b""
    result = io.BytesIO()
    result.write(b"#!/usr/bin/python3 -IB\n")
    with zipfile.ZipFile(result, "w") as archive:
        for name, source in sources.items():
            archive.writestr(zipfile.ZipInfo(name), source, zipfile.ZIP_DEFLATED)
    return result.getvalue()


class Carrier(Host):
    def command_make(self, places: Places) -> list[str]:
        words = ["/usr/bin/python3", "-IBc", LOADER, "agent"]
        if not self.ssh:
            return ["sudo"] * (os.geteuid() != 0) + words
        script = '[ "$(id -u)" = 0 ] || set -- sudo -n "$@"; exec "$@"'
        return [*self.ssh, shlex.join(["sh", "-c", script, "sh", *words])]

    def start(self) -> None:
        super().start()
        self.sending = threading.Lock()
        self.write(base64.b64encode(program("")) + b"\n")
        background(self._beat)

    def write(self, data: bytes) -> None:
        with self.sending:
            super().write(data)

    def _beat(self) -> None:
        assert self.process.stdin
        with suppress(OSError):
            while self.process.poll() is None:
                time.sleep(SILENCE_S / 10)
                with self.sending:
                    os.write(self.process.stdin.fileno(), b"\n")


if __name__ == "__main__":
    Path(sys.argv[1]).write_bytes(program(sys.argv[2]))
    Path(sys.argv[1]).chmod(0o755)
