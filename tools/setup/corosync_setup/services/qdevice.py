# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-qdevice on the nodes, with its certificates.

All nodes have the same database of certificates.  So a new node gets it from another one, and
needs no login on the host of corosync-qnetd.
"""
from base64 import b64decode
from typing import Collection, Container

from .. import Failure
from ..common.checks import Check, Refusal
from ..common.constants import AUTHORITY, QDEVICE
from ..common.waiting import until
from ..host import Host, call_all
from ..judge import Picture
from ..run import Run, names, say
from ..settings import Settings
from .qnetd import Qnetd

VOTE_PATIENCE_S = 60


def having(hosts: list[Host], fact: str, value: bool = True) -> list[Host]:
    return [host for host, it in zip(hosts, call_all(hosts, "device_is", fact)) if it == value]


def installed_check(hosts: list[Host]) -> None:
    if lacking := having(hosts, "installed", False):
        raise Refusal(Check.DEVICE_PACKAGE,
                      f"Install the package {QDEVICE} on {names(lacking)} first.")


def port_check(hosts: list[Host], address: str, port: str) -> None:
    errors = call_all(hosts, "device_knock", address, port)
    faults = [f"{host.name} does not reach {address} on TCP port {port}: {error}."
              for host, error in zip(hosts, errors) if error]
    if faults:
        raise Refusal(Check.DEVICE_PORT,
                      "\n".join([*faults, "Check corosync-qnetd, the firewalls and the routes."]))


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
    asked = run.step(f"start {QDEVICE}", hosts)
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
        say(f"Warning: {QDEVICE} has not started on {host.name}. {errors[host]}")
    return [host for host in hosts if host not in errors]


def start(run: Run, hosts: list[Host], running: Container[Host]) -> None:
    """The unit would also start corosync, so it is only enabled where that does not run."""
    run.do(f"enable {QDEVICE}", having(hosts, "enabled", False), ("device_service", "enable"),
           ("device_service", "disable"))
    idle = [host for host in having(hosts, "connected", False) if host in running]
    run.way_back += [(host, "device_service", ("stop",)) for host in having(idle, "active", False)
                     if not run.dry]
    # With lms, a device that has lost corosync-qnetd may still hold the vote.
    run.do(f"start {QDEVICE}", having(idle, "votes", False), ("device_service", "restart"))


def votes_await(run: Run, hosts: list[Host]) -> None:
    hosts = run.step("wait for the vote of the device", hosts)
    until(VOTE_PATIENCE_S, "The device has not voted", lambda: [
        f"The quorum device does not vote on {host.name}. See 'journalctl -u {QDEVICE}' there."
        for host in having(hosts, "votes", False)])


def stop(run: Run, hosts: list[Host]) -> list[Host]:
    """Returns the hosts that have the package."""
    hosts = having(hosts, "installed")
    run.do(f"stop {QDEVICE}", hosts, ("device_service", "stop"))
    return hosts


def retire(run: Run, hosts: list[Host]) -> None:
    hosts = stop(run, hosts)
    run.do(f"disable {QDEVICE}", having(hosts, "enabled"), ("device_service", "disable"))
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
