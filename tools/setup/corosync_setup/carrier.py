# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""This program as one file, which travels to each host.  So all agents have the same version."""
from __future__ import annotations

import base64
import functools
import importlib.util
import io
import marshal
import os
import pkgutil
import sys
import zipfile
from pathlib import Path
from typing import Any

from . import Places

DEBIAN = Places("/usr/sbin", "/etc/corosync")
MAIN = """\
import sys
from corosync_setup import Places, main
sys.exit(main.main({!r}, {!r}))
"""
LOADER = ("import base64, os, runpy, sys; file = os.memfd_create(__name__); "
          "os.write(file, base64.b64decode(sys.stdin.buffer.readline())); "
          'runpy.run_path(f"/proc/self/fd/{file}")')
AGENT = ["/usr/bin/python3", "-IBSc", LOADER, "agent"]
# Such bytecode is not compared with its source.  Another version of Python takes the source.
UNCHECKED = importlib.util.MAGIC_NUMBER + b"\1" + bytes(11)


def _bytecode(name: str) -> bytes:
    module = f"{__package__}.{name}".removesuffix(".__init__")
    spec: Any = importlib.util.find_spec(module)
    return UNCHECKED + marshal.dumps(spec.loader.get_code(module))


@functools.cache
def program(version: str, places: Places = DEBIAN, compiled: bool = False) -> bytes:
    files = {"__main__.py": MAIN.format(places, version).encode()}
    for name in ["__init__", *(m.name for m in pkgutil.iter_modules([os.path.dirname(__file__)]))]:
        files[f"corosync_setup/{name}.py"] = pkgutil.get_data(__package__, f"{name}.py") or b""
        if compiled:
            files[f"corosync_setup/{name}.pyc"] = _bytecode(name)
    result = io.BytesIO()
    result.write(b"#!/usr/bin/python3 -IB\n")
    with zipfile.ZipFile(result, "w") as archive:
        for name, data in files.items():
            archive.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED, 1)
    return result.getvalue()


@functools.cache
def first_line(places: Places) -> bytes:
    """Returns what LOADER reads."""
    return base64.b64encode(program("", places, compiled=True)) + b"\n"


if __name__ == "__main__":
    Path(sys.argv[1]).write_bytes(program(sys.argv[2]))
    Path(sys.argv[1]).chmod(0o755)
