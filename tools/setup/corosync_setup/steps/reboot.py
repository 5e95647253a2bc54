# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A Leave and a Join of one node, with a reboot of its machine between them.

The next boot starts the services that ran.  So the node comes back whatever happens to the command.
"""
import time
from contextlib import suppress
from typing import Iterator

from .. import Failure
from ..common.checks import Check, Refusal
from ..common.waiting import NO_DELAY, Delay, wait
from ..host import Denied, Host, Unreachable
from ..judge import Danger, Picture
from ..reboot_journal import Journal
from ..run import say
from ..services import drbd, pacemaker, units
from ..services.resources import MANAGE_FIRST
from ..settings import WITNESS
from .join import Join
from .plan import Plan
from .restart import Restart

COROSYNC, PACEMAKER = "corosync.service", "pacemaker.service"
RETRY_S = 1
DENIED_RETRY_S = 10     # sshd may block a machine after failed logins


def boot_await(name: str, routes: list[Host], boot: str | None, seconds: float) -> None:
    """Waits until one of these connections reaches a machine that is not shutting down.

    With `boot`, its boot id must be another one, and the connection is then ready for use.
    """
    def route_delay(host: Host) -> Delay:
        time.sleep(RETRY_S)
        host.close()
        host.start()
        try:
            seen, is_stopping = host.call("reboot_state")
            if is_stopping or seen == boot:
                return Delay(seconds, [f"{name} has not shut down yet."])
            if boot:
                host.begin(host.greeting)
        except Denied as error:
            if not boot:    # These connections cannot ask for a password.
                return NO_DELAY
            time.sleep(DENIED_RETRY_S)
            return Delay(seconds, [error.cause])
        except Failure:
            return Delay(seconds, [f"ssh does not reach {name}."])
        return NO_DELAY

    def look() -> Delay:
        delays = []
        for host in routes:
            delays.append(route_delay(host))
            if not delays[-1].faults:
                return NO_DELAY
        return delays[0]

    wait(f"{name} has not returned from its reboot", look)


def _is_at(host: Host, name: str) -> bool:
    return any(host.call("is_own", address) for address in host.call("resolve", name))


class Reboot(Restart):
    """An absent node comes back only if its services are enabled."""

    def __init__(self, plan: Plan, number: int, host: Host, journal: Journal) -> None:
        super().__init__(plan, number, host)
        self.leave.kind, self.journal = "reboot", journal
        self.is_local = host is plan.cluster.local
        # An interrupted command may have stopped some of them already.
        noted = journal.services if journal.current == number else []
        self.managers = [number] if PACEMAKER in noted else self.managers
        self.returns = bool(host.active or host.enabled or self.managers or COROSYNC in noted)
        self.servers: dict[str, str] = {}       # what runs there, by the fact that it takes away

    def _away(self, before: Picture) -> Picture:
        return before.changed(self.hosts, is_member=False, manages=False)

    def pictures(self, before: Picture) -> list[Picture]:
        away = self._away(before)
        unserved = away.changed(away.machines, **dict.fromkeys(self.servers, False))
        if not self.returns:
            return [unserved, away]
        return [unserved, self._returned(before)]

    def _returned(self, before: Picture) -> Picture:
        """This may be too hopeful, but the next step is judged again before it begins."""
        machine, joined = before.machines[self.number], self._joined(self._away(before))
        if not machine.is_member:
            members = [before.machines[number] for number in before.members]
            joined = joined.changed(self.hosts, is_able=any(each.is_able for each in members),
                                    device_votes=any(each.device_votes for each in members))
        # Pacemaker reports a member without a controller as in standby.
        return joined.changed(self.managers, manages=True,
                              is_standby=machine.is_standby and machine.manages)

    def _servers_find(self, plan: Plan) -> Iterator[tuple[str, str]]:
        keys = self.file.keys
        device = keys.get("quorum.device.net.host") if self.file.has_device else None
        if device and _is_at(self.host, device):
            yield "device_votes", "the server of the quorum device"
        others = [host for host in plan.members(plan.present).values() if host is not self.host]
        if self.file.has_witness and any(
                _is_at(self.host, server) for host in others
                for server in host.call("witness_servers", keys[WITNESS])):
            yield "is_able", "the storage of the witness"

    def check(self, plan: Plan, before: Picture) -> None:
        self.servers = dict(self._servers_find(plan))
        if self.returns:
            Join.check(self, plan, before.changed(self.hosts, is_member=False))
        elif self.number in before.members:
            raise Failure(f"corosync on {self.host.name} was not started by systemd, and would "
                          "not start at the boot. Run there: systemctl enable corosync")
        else:
            say(f"Note: corosync stays stopped on {self.host.name}, because it is not enabled.")
        self.leave.check(plan, before)
        if left := pacemaker.unmanaged(self.host):
            raise Refusal(Check.UNMANAGED_RESOURCE, f"The reboot of {self.host.name} would stop "
                          f"{', '.join(left)}, which Pacemaker does not manage now. {MANAGE_FIRST}")
        for name in self.host.call("reboot_casualties", plan.workload.replica_pids(self.number)):
            say(f"Warning: After the reboot of {self.host.name}, you must start {name} yourself, "
                "because it has no unit file.")

    def dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        found = self.leave.dangers(plan, before)
        if self._away(before).has_quorum and not self.pictures(before)[0].has_quorum:
            found.insert(0, Danger(
                "quorum", f"The reboot of {self.host.name} would cost quorum, because that machine "
                f"also has {' and '.join(self.servers.values())}. Move that to a machine outside "
                "the cluster first.", Check.QUORUM))
        return [*found, *(self.return_dangers(plan, before) if self.returns else ())]

    def _services_note(self, plan: Plan, only_pacemaker: bool) -> None:
        """Other units count after Pacemaker's stop, so that none of its resources is among them."""
        if plan.run.dry:
            return
        running = self.host.call("reboot_services", plan.workload.replica_pids(self.number))
        self.journal.services = sorted({
            *self.journal.services, *[COROSYNC] * self.returns, *[PACEMAKER] * bool(self.managers),
            *(name for name, follows in running.items() if follows or not only_pacemaker)})
        self.journal.write(plan.hosts.values())

    def prepare(self, plan: Plan) -> None:
        run, journal = plan.run, self.journal
        plan.safety_await(self)
        if journal.current != self.number:
            journal.begin(self.number)
            journal.volumes, journal.workload = drbd.volumes_on(self.host), plan.workload.record()
        self._services_note(plan, only_pacemaker=True)
        pacemaker.stops_await(run, [self.host])
        self.leave.prepare(plan)
        if staying := plan.members(self._away(plan.state)):
            plan.workload.recovery_await(run, staying, is_whole=False)

    def act(self, plan: Plan) -> None:
        assert self in plan.confirmed
        run, host = plan.run, self.host
        self._services_note(plan, only_pacemaker=False)
        if not run.step("reboot the machine", [host]):
            return
        if self.is_local:
            Journal.delete(each for each in plan.hosts.values() if each is not host)
        # An interruption must not start Pacemaker on a machine that is shutting down.
        way_back = [*run.way_back]
        run.keep()
        try:
            with suppress(Unreachable):     # The shutdown may be faster than the answer.
                host.call("reboot", self.journal.services, self.is_local)
        except Failure:
            run.way_back += way_back
            raise

    def verify(self, plan: Plan) -> None:
        if self.is_local:
            return
        if plan.run.step("wait for a new boot id", [self.host]):
            boot_await(self.host.name, [self.host], self.journal.boots[self.number],
                       plan.options.wait)
        self._return_await(plan)

    def _return_await(self, plan: Plan) -> None:
        """The machine has booted.  `plan.state` has the members that are expected."""
        if plan.run.step("wait for the services", [self.host] * self.returns):
            units.running_await(f"The services of {self.host.name} have not started", self.host,
                                self.journal.services)
            plan.run.managers.update([self.host] * bool(self.managers))
        plan.workload.expect(self.journal.workload, plan.hosts)
        self.volumes = self.journal.volumes
        Restart.verify(self, plan)
        self.journal.begin(None)
        if not plan.run.dry:
            self.journal.write(plan.hosts.values())

    def resume(self, plan: Plan) -> None:
        """Completes this step after an earlier command has rebooted the machine."""
        plan.state = self.pictures(plan.state)[-1]
        self._return_await(plan)
