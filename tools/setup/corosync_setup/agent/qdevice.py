# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The service corosync-qdevice of a host, and its certificates."""
import re
import shutil
import socket
import tempfile
from base64 import b64decode, b64encode
from contextlib import suppress
from pathlib import Path

from ..common.constants import AUTHORITY, QDEVICE
from ..common.programs import command, must
from ..common.protocol import CONNECT_S
from .core import Agent, Requests
from .files import file_write

TOOL = "corosync-qdevice-net-certutil"
DATABASE = Path("/etc/corosync/qdevice/net/nssdb")
# Debian's init script may have no run levels, and then it cannot be enabled.
SKIP_SYSV = "SYSTEMCTL_SKIP_SYSV=1"
# A command, and what it prints if the fact is true.  Without a pattern, its status tells.
FACTS = {"installed": (["true"], ""),
         "certified": (["certutil", "-L", "-d", str(DATABASE), "-n", "Cluster Cert"], ""),
         "enabled": (["env", SKIP_SYSV, "systemctl", "is-enabled", QDEVICE], ""),
         "active": (["systemctl", "is-active", QDEVICE], ""),
         "connected": ([f"{QDEVICE}-tool", "-s"], r"^State:\s*Connected"),
         "votes": (["corosync-quorumtool", "-s", "-p", "-i"], r" A,V,.*\(local\)$")}
Files = dict[str, str]      # the contents are in base64


def _files_read() -> Files:
    return {path.name: b64encode(path.read_bytes()).decode() for path in DATABASE.glob("*")
            if path.is_file()}


def _files_write(files: Files) -> None:
    """An interruption leaves a whole database or none."""
    new, old = DATABASE.with_suffix(".setup"), DATABASE.with_suffix(".setup-old")
    for directory in new, old:
        shutil.rmtree(directory, ignore_errors=True)
    for name, data in files.items():
        new.mkdir(0o700, parents=True, exist_ok=True)
        file_write(new / Path(name).name, b64decode(data), 0o600)
    for source, target in (DATABASE, old), (new, DATABASE):
        with suppress(FileNotFoundError):
            source.rename(target)
    shutil.rmtree(old, ignore_errors=True)


def _import(option: str, data: bytes) -> None:
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        file.write(data)
        must(TOOL, option, "-c", file.name)


def _request_make(authority: str, cluster: str) -> str:
    _files_write({})
    _import("-i", authority.encode())
    file_write(DATABASE / AUTHORITY, authority.encode(), 0o600)
    must(TOOL, "-r", "-n", cluster)
    return b64encode((DATABASE / "qdevice-net-node.crq").read_bytes()).decode()


def _is(fact: str) -> bool:
    words, pattern = FACTS[fact]
    if not shutil.which(TOOL):
        return False
    done = command(*words)
    return bool(re.search(pattern, done.stdout, re.M)) if pattern else done.returncode == 0


def _service(action: str) -> None:
    """Without a configured device the unit fails, until systemd refuses further starts."""
    command("systemctl", "reset-failed", QDEVICE)
    must("env", SKIP_SYSV, "systemctl", action, QDEVICE)
    command("systemctl", "reset-failed", QDEVICE)


def _knock(address: str, port: str) -> str | None:
    try:
        socket.create_connection((address, int(port)), CONNECT_S).close()
    except (OSError, ValueError) as error:
        return str(error)
    return None


def requests(agent: Agent) -> Requests:
    return {"device_read": _files_read, "device_write": _files_write, "device_is": _is,
            "device_request": _request_make, "device_service": _service, "device_knock": _knock,
            "device_accept": lambda signed: _import("-M", b64decode(signed))}
