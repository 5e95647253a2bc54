# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What a private daemon needs: the programs, a port, and a configuration."""

from __future__ import annotations

import contextlib
import ctypes
import os
import random
import shutil
import socket
from pathlib import Path
from typing import NamedTuple

from .errors import NotSupportedError

_LIBRARY = "libcorosync_replica.so.1"       # Corosync 3, which has no instances, lacks this one.
_PORTS = range(20000, 30000)        # The kernel gives none of them to other sockets by default.
_PORT_TRIES = 200
_CS_ERR_NOT_SUPPORTED = 19


class Installation(NamedTuple):
    """The programs that match the libraries of this process."""

    directories: list[str]
    """They are searched before PATH, which may have another version or lack /usr/sbin."""
    variables: dict[str, str]
    """The environment that the programs of a build tree need."""

    def program(self, name: str) -> str:
        """Return the path of the daemon or of a tool."""
        path = os.pathsep.join([*self.directories, *os.get_exec_path()])
        if (found := shutil.which(name, path=path)) is None:
            raise FileNotFoundError(f"a test cluster needs {name}; install the package corosync, "
                                    f"or add its directory to PATH (searched: {path})")
        return os.path.abspath(found)


def _library_directory() -> Path:
    try:
        ctypes.CDLL(_LIBRARY)
    except OSError as error:
        raise NotSupportedError(
            "test cluster", _CS_ERR_NOT_SUPPORTED, "libcorosync_replica is not installed; for a "
            f"build tree, name its directory .libs in LD_LIBRARY_PATH ({error})") from error
    lines = os.fsdecode(Path("/proc/self/maps").read_bytes()).splitlines()
    return next(Path(line[line.index("/"):]).parent for line in lines if f"/{_LIBRARY}" in line)


def installation_find() -> Installation:
    """Look beside the library, which is installed or in a build tree."""
    libraries = _library_directory()
    variables = {}
    if libraries.name == ".libs":
        directories = [libraries, libraries.parent]
        variables["COROSYNC_ENGINE_DIR"] = str(libraries)
    else:
        directories = [parent / "sbin" for parent in libraries.parents[:2]]
    if "LD_LIBRARY_PATH" in os.environ:     # A program may run in another directory.
        variables["LD_LIBRARY_PATH"] = os.pathsep.join(
            os.path.abspath(entry) for entry in os.environ["LD_LIBRARY_PATH"].split(os.pathsep))
    return Installation([str(entry) for entry in directories if entry.is_dir()], variables)


def port_reserve(stack: contextlib.ExitStack) -> int:
    """Return a free UDP port.  Other test clusters avoid it, even while its daemon is down."""
    for port in random.SystemRandom().sample(_PORTS, _PORT_TRIES):
        with contextlib.suppress(OSError), contextlib.ExitStack() as attempt:
            claim = attempt.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
            claim.bind(f"\0corosync-test-port-{port}")
            with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
                probe.bind(("127.0.0.1", port))
            stack.push(attempt.pop_all())
            return port
    raise OSError(f"no UDP port from {_PORTS[0]} to {_PORTS[-1]} can be used on 127.0.0.1")


def configuration_write(directory: Path, name: str, ports: list[int],
                        failure_timeout: float) -> None:
    """Write corosync.conf for all nodes, and a key that keeps other users out of the ring."""
    key = directory / "authkey"
    key.touch(0o600)
    key.write_bytes(os.urandom(256))
    nodes = "".join(f"""\
    node {{
        nodeid: {nodeid}
        name: node{nodeid}
        ring0_addr: 127.0.0.1
        port: {port}
    }}
""" for nodeid, port in enumerate(ports, 1))
    (directory / "corosync.conf").write_bytes(os.fsencode(f"""\
totem {{
    version: 2
    cluster_name: {name}
    keyfile: {key}
    crypto_cipher: aes256
    crypto_hash: sha256
    silence_timeout: {round(failure_timeout * 1000)}
}}
quorum {{
    provider: corosync_votequorum
}}
nodelist {{
{nodes}}}
logging {{
    to_stderr: yes
    to_syslog: no
    timestamp: hires
    blackbox: off
}}
"""))
