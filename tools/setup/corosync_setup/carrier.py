# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""This program as one file.  Its agent travels to each host, so all have the same version."""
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
from typing import Any, Iterator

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
AGENT_PARTS = "__init__", "main", "agent", "common"
# Such bytecode is not compared with its source.  Another version of Python takes the source.
UNCHECKED = importlib.util.MAGIC_NUMBER + b"\1" + bytes(11)


def _modules(package: str = "") -> Iterator[str]:
    """Yields paths without ".py".  This program may itself run from an archive."""
    yield f"{package}__init__"
    directory = os.path.join(os.path.dirname(__file__), package).rstrip("/")
    for module in pkgutil.iter_modules([directory]):
        if module.ispkg:
            yield from _modules(f"{package}{module.name}/")
        else:
            yield package + module.name


def _bytecode(name: str) -> bytes:
    module = f"{__package__}.{name}".replace("/", ".").removesuffix(".__init__")
    spec: Any = importlib.util.find_spec(module)
    return UNCHECKED + marshal.dumps(spec.loader.get_code(module))


@functools.cache
def program(version: str, places: Places = DEBIAN, only_agent: bool = False) -> bytes:
    """The agent starts for each command, so it travels with its bytecode."""
    files = {"__main__.py": MAIN.format(places, version).encode()}
    for name in _modules():
        if only_agent and name.partition("/")[0] not in AGENT_PARTS:
            continue
        files[f"corosync_setup/{name}.py"] = pkgutil.get_data(__package__, f"{name}.py") or b""
        if only_agent:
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
    return base64.b64encode(program("", places, only_agent=True)) + b"\n"


if __name__ == "__main__":
    Path(sys.argv[1]).write_bytes(program(sys.argv[2]))
    Path(sys.argv[1]).chmod(0o755)
