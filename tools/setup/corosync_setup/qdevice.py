# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-qdevice on the nodes, with its certificates.

All nodes have the same database of certificates.  So a new node gets it from another one, and
needs no login on the host of corosync-qnetd.
"""
from __future__ import annotations

import re
import shutil
import socket
import tempfile
from base64 import b64decode, b64encode
from contextlib import suppress
from pathlib import Path
from typing import Collection, Container

from . import Failure
from .agent import Agent, Requests, command, file_write, must
from .host import CONNECT_S, Host, call_all
from .judge import Picture
from .qnetd import AUTHORITY, Qnetd
from .run import Run, names, say, until
from .settings import Settings

UNIT = "corosync-qdevice"
TOOL = "corosync-qdevice-net-certutil"
DATABASE = Path("/etc/corosync/qdevice/net/nssdb")
VOTE_PATIENCE_S = 60
# Debian's init script may have no run levels, and then it cannot be enabled.
SKIP_SYSV = "SYSTEMCTL_SKIP_SYSV=1"
# A command, and what it prints if the fact is true.  Without a pattern, its status tells.
FACTS = {"installed": (["true"], ""),
         "certified": (["certutil", "-L", "-d", str(DATABASE), "-n", "Cluster Cert"], ""),
         "enabled": (["env", SKIP_SYSV, "systemctl", "is-enabled", UNIT], ""),
         "active": (["systemctl", "is-active", UNIT], ""),
         "connected": ([f"{UNIT}-tool", "-s"], r"^State:\s*Connected"),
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
    command("systemctl", "reset-failed", UNIT)
    must("env", SKIP_SYSV, "systemctl", action, UNIT)
    command("systemctl", "reset-failed", UNIT)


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


def having(hosts: list[Host], fact: str, value: bool = True) -> list[Host]:
    return [host for host, it in zip(hosts, call_all(hosts, "device_is", fact)) if it == value]


def installed_check(hosts: list[Host]) -> None:
    if lacking := having(hosts, "installed", False):
        raise Failure(f"Install the package {UNIT} on {names(lacking)} first.")


def port_check(hosts: list[Host], address: str, port: str) -> None:
    errors = call_all(hosts, "device_knock", address, port)
    faults = [f"{host.name} does not reach {address} on TCP port {port}: {error}."
              for host, error in zip(hosts, errors) if error]
    if faults:
        raise Failure("\n".join([*faults, "Check corosync-qnetd, the firewalls and the routes."]))


def certificate_make(run: Run, host: Host, qnetd: Qnetd, authority: str, cluster: str) -> None:
    if run.step(f"make a certificate, signed by {qnetd.name},", [host]):
        run.way_back.append((host, "device_write", (host.call("device_read"),)))
        host.call("device_accept", qnetd.sign(host.call("device_request", authority, cluster)))


def trusts(host: Host, authority: str) -> bool:
    stored = b64decode(host.call("device_read").get(AUTHORITY, ""))
    return stored.split() == authority.encode().split()


def certificates_copy(run: Run, source: Host, hosts: list[Host]) -> None:
    for host in run.step("write the certificates", hosts):
        run.way_back.append((host, "device_write", (host.call("device_read"),)))
        host.call("device_write", source.call("device_read"))


def certificates_share(run: Run, source: Host, hosts: list[Host]) -> None:
    """Certificates with which a device votes are better than those of the source."""
    voting = having(hosts, "votes")
    for holder in (having(voting, "certified") or having([source, *hosts], "certified"))[:1]:
        certificates_copy(run, holder, [host for host in hosts if host not in voting
                                        and host.call("device_read") != holder.call("device_read")])


def launch(run: Run, hosts: list[Host]) -> list[Host]:
    """Starts the devices at once, whichever host fails.  Returns the hosts that have not failed."""
    errors: dict[Host, Failure] = {}
    asked = run.step(f"start {UNIT}", hosts)
    for host in asked:
        try:
            host.send("device_service", "restart")
        except Failure as error:
            errors[host] = error
    for host in asked:
        try:
            if host not in errors:
                host.answer()
        except Failure as error:
            errors[host] = error
    for host in errors:
        say(f"Warning: {UNIT} has not started on {host.name}. {errors[host]}")
    return [host for host in hosts if host not in errors]


def start(run: Run, hosts: list[Host], running: Container[Host]) -> None:
    """The unit would also start corosync, so it is only enabled where that does not run."""
    run.do(f"enable {UNIT}", having(hosts, "enabled", False), ("device_service", "enable"),
           ("device_service", "disable"))
    idle = [host for host in having(hosts, "connected", False) if host in running]
    run.way_back += [(host, "device_service", ("stop",)) for host in having(idle, "active", False)
                     if not run.dry]
    # With lms, a device that has lost corosync-qnetd may still hold the vote.
    run.do(f"start {UNIT}", having(idle, "votes", False), ("device_service", "restart"))


def votes_await(run: Run, hosts: list[Host]) -> None:
    hosts = run.step("wait for the vote of the device", hosts)
    until(VOTE_PATIENCE_S, "The device has not voted", lambda: [
        f"'journalctl -u {UNIT}' on {host.name} shows the reason."
        for host in having(hosts, "votes", False)])


def retire(run: Run, hosts: list[Host]) -> None:
    hosts = having(hosts, "installed")
    run.do(f"stop {UNIT}", hosts, ("device_service", "stop"))
    run.do(f"disable {UNIT}", having(hosts, "enabled"), ("device_service", "disable"))
    run.do("delete the certificates", [host for host in hosts if host.call("device_read")],
           ("device_write", {}))


def _votes(picture: Picture) -> bool:
    return any(machine.device_votes for machine in picture.machines.values())


def newcomer_check(file: Settings, host: Host, present: Picture) -> None:
    if not file.has_device:
        return
    installed_check([host])
    if _votes(present):
        port_check([host], file.keys.get("quorum.device.net.host", ""),
                   file.keys.get("quorum.device.net.port", "5403"))


def loss_text(present: Picture) -> str:
    """Returns the reason why another node list would cost quorum, if it is the device."""
    return ("The quorum device does not vote, so this change would cost quorum. Bring it back, or "
            "run 'corosync-setup device remove' first.") * bool(present.rules.device
                                                                and not _votes(present))


def follow(run: Run, file: Settings, hosts: list[Host], running: Collection[Host],
           launched: list[Host]) -> None:
    """Gives the device of the file to the hosts that lack it."""
    if not file.has_device:
        return
    installed_check(hosts)
    has_voted = bool(having(hosts, "votes"))
    certificates_share(run, file.host, hosts)
    start(run, hosts, [host for host in running if host not in launched])
    if has_voted or launched:
        try:
            return votes_await(run, [host for host in hosts if host in running])
        except Failure:
            # A device that has never voted must not keep the command from its other work.
            if has_voted:
                raise
    run.advice.append("The quorum device did not vote. See 'corosync-setup status'.")
