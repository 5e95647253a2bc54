# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The step Join: daemons start with the files on their disks."""
from contextlib import suppress
from typing import Collection, Mapping

from .. import Failure, host_names
from ..cluster import equal_check
from ..common.checks import Check, Refusal, refusing
from ..common.constants import QDEVICE
from ..common.fencing import DISK_UNKNOWN
from ..common.quorum import DEVICE
from ..common.waiting import Overdue, until
from ..host import Host, Unreachable, call_all
from ..judge import Danger, Picture, triggered_by_start
from ..paths import Network
from ..picture import renamings, rules_of
from ..run import names, say
from ..services import drbd, pacemaker, qdevice, units
from ..settings import WITNESS, Settings
from ..witness_state import Content
from .plan import Plan, Step


def stop_all(plan: Plan) -> str:
    return plan.options.line("stop", "--accept", "whole-cluster",
                             *(host.name for host in plan.cluster.hosts.values()))


def start_all(plan: Plan) -> str:
    return plan.options.line("start", *(host.name for host in plan.cluster.hosts.values()))


def _unloaded(file: Settings, loaded: Settings, nodes: Collection[int]) -> str | None:
    """Names a difference that separates these two nodes, if the first one starts."""
    common = [end for end in file.ends.keys() & loaded.ends.keys() if end[0] in nodes]
    if file.has_list and {node for node, _ in common} != set(nodes):
        return "node list"
    for node, link in sorted(common):
        if file.ends[node, link][0] != loaded.ends[node, link][0]:
            return f"ring{link}_addr of node {node}"
        if file.ends[node, link] != loaded.ends[node, link]:
            return f"totem.interface.{link}.mcastport"
    if loaded.has_provider and not file.has_provider:
        return "quorum.provider"
    if file.cipher != loaded.cipher:
        return "totem.crypto_cipher"
    return "totem.config_version" if file.version < loaded.version else None


def renaming_text(renamed: str) -> str:
    return (f"The file renames {renamed}, which would block Pacemaker. Restore the name. To change "
            "it, remove the node and add it again.")


def no_provider_text(file: Settings) -> str:
    return (f"The file of {file.host.name} has no quorum provider, so Pacemaker would run no "
            "resource. Write 'provider: corosync_votequorum' in the section quorum.")


def lacks_fence_device(state: Picture, number: int, name: str, managers: list[Host]) -> bool:
    """Asks the fencers of the `managers`, each of which knows only the devices of its own node."""
    fences_itself = state.wait_ms and state.machines[number].starts_sbd
    needs_device = state.fences and (state.has_watchdog_device or not fences_itself)
    return needs_device and not any(call_all(managers, "node_state_can_fence", name))


def _renamings_refuse(plan: Plan, renamed: list[str]) -> None:
    """Pacemaker cannot tell which of two names with the same id is the node."""
    is_managed = any(plan.state.machines[number].manages for number in plan.members(plan.state))
    with plan.options.checking(Check.RENAMED_NODE):
        if renamed and is_managed:
            raise Failure(renaming_text(renamed[0]))


def renaming_check(plan: Plan, loaded: Settings, file: Settings) -> None:
    """Refuses a name that the daemons have not loaded, unless it is the one that Pacemaker has."""
    known = {node.id: node.names[0] for node in loaded.nodes if "name" in node.keys}
    _renamings_refuse(plan, [
        f"{known[node.id]} to {node.names[0]}" for node in file.nodes if node.id in known
        and node.names[0] not in (known[node.id], plan.state.pacemaker_names.get(node.id))])


def is_enabled(plan: Plan, number: int) -> bool:
    """Whether Pacemaker starts at the boot of that node."""
    facts = plan.cluster.found[number].fencing()
    return bool(facts and facts.enabled)


def disabled_text(host: Host) -> str:
    return (f"Pacemaker does not start when {host.name} boots. To change that, run there: "
            "systemctl enable pacemaker")


class Join(Step):
    """Nodes of the cluster start, with the quorum device and Pacemaker."""

    def __init__(self, plan: Plan, hosts: Mapping[int, Host]) -> None:
        self.hosts = dict(hosts)
        self.files = plan.cluster.numbered()
        self.starting = {number: host for number, host in hosts.items() if not host.active}
        self.file = self.files.get(min(hosts), plan.cluster.own)
        self.heirs: frozenset[int] = frozenset()
        self.paused: list[Host] = []    # prepare() has stopped Pacemaker there
        is_used = any(plan.state.machines[number].manages for number in plan.members(plan.state))
        self.managers = [number for number in hosts
                         if (facts := plan.cluster.found[number].fencing()) and facts.installed
                         and (is_used or facts.configured or facts.enabled)]

    def _joined(self, before: Picture) -> Picture:
        """From now on, the times in the files of these nodes are in use."""
        guarded = [number for number in self.starting if before.machines[number].starts_sbd]
        joined = before.changed(self.hosts, is_member=True).changed(guarded, sbd="")
        return joined.using(before.machines[min(self.starting)].rules) if self.starting else joined

    def pictures(self, before: Picture) -> list[Picture]:
        joined = self._joined(before).changed(self.hosts, device_votes=self.file.has_device)
        joined = joined.changed(self.heirs & self.hosts.keys(), is_able=True)
        return [joined, joined.changed(self.managers, manages=True)]

    def _peers(self, plan: Plan) -> dict[int, Host]:
        return {number: host for number, host in plan.members(plan.present).items()
                if number not in self.starting}

    def _not_loaded(self, plan: Plan, peer: int, key: str | None) -> None:
        with plan.options.checking(Check.NOT_LOADED):
            if key:
                raise Failure(f"{plan.hosts[peer].name} does not use its new {key} yet, so a node "
                              "that starts with it could not join. First run: "
                              + plan.cluster.options.line("sync"))

    def _file_check(self, plan: Plan, number: int, peer: int) -> None:
        """The file must be the one that the peer has loaded, or one that it is about to get."""
        file, loaded = self.files[number], plan.in_use.get(peer, self.files[peer])
        pending = plan.cluster.found[peer].pending()
        has_copy = loaded is not self.files[peer]
        if has_copy and not file.difference(loaded):
            return
        equal_check([self.files[peer], file], Settings.start_difference)
        renaming_check(plan, loaded, file)
        for key in (key for key in pending if pending[key] == "together"):
            raise Refusal(Check.FULL_STOP,
                          f"With its new {key}, {file.host.name} could not join the others. Run: "
                          f"{stop_all(plan)} && {start_all(plan)}")
        if has_copy:
            self._not_loaded(plan, peer, _unloaded(file, loaded, (number, peer)))

    def _list_check(self, plan: Plan, before: Picture) -> None:
        """Refuses a start with a node list that lacks a running member.

        The command connects only to listed nodes, so _file_check() never sees an unlisted member.
        """
        unlisted = [number for number in before.members if number not in self.file.votes]
        with plan.options.checking(Check.NOT_LOADED):
            if unlisted and self.file.has_list:
                raise Failure(f"The file of {self.file.host.name} lacks the member with the id "
                              f"{unlisted[0]}, so a node that starts with it could not join. "
                              "Restore the previous file, and run: "
                              + plan.options.line("sync", "--from", "NODE"))

    def _votes_check(self, plan: Plan, before: Picture) -> None:
        """Refuses a start whose new votes would interrupt the quorum of the running nodes.

        The merged ring has no vote of the quorum device at first, so it must not need one.
        """
        joined = self._joined(before)
        if joined.rules.has_voters_of(before.rules) or not before.has_quorum:
            return
        with plan.options.checking(Check.QUORUM):
            if joined.answer.quorum == DEVICE:
                raise Failure(f"The file of {self.file.host.name} has other votes than the running "
                              "nodes use. They would have no quorum until the quorum device votes "
                              "again. Restore the previous votes, or first run: "
                              + plan.cluster.options.line("sync"))

    def _provider_check(self, plan: Plan) -> None:
        """Refuses to start Pacemaker without a quorum provider, because it would keep failing."""
        with plan.options.checking(Check.NO_PROVIDER):
            if self.managers and not self.file.has_provider:
                raise Failure(no_provider_text(self.file))

    def _fencing_warn(self, plan: Plan, before: Picture) -> None:
        """This is no refusal, because a cluster must also start before it has fence devices."""
        managers = [host for number, host in plan.members(before).items()
                    if before.machines[number].manages]
        for number in self.managers if managers else ():
            if before.machines[number].manages:
                continue
            name = before.pacemaker_names.get(number, before.machines[number].name)
            try:
                if lacks_fence_device(before, number, name, managers):
                    say(f"Warning: No fence device can fence {name}, so Pacemaker could not "
                        "recover its resources after a failure. Add the machine to one.")
            except Unreachable:
                raise
            except Failure as error:
                say(f"Warning: The fence devices for {name} were not checked. {error}")

    def _key_check(self, plan: Plan) -> None:
        """The file of a member shows the key in use, unless its daemon has another one."""
        found, peers = plan.cluster.found, self._peers(plan)
        known = [number for number in plan.members(plan.present)
                 if not found[number].has_unloaded_key()]
        if len({found[number].secret() for number in [*known, *self.starting]} - {None}) > 1:
            raise Refusal(Check.DIFFERENT_KEYS,
                          "The nodes do not all have the same key file. Run 'corosync-setup sync'.")
        if peers and not known:
            self._not_loaded(plan, min(peers), "key")

    def _paths_check(self, plan: Plan) -> None:
        """A member that keeps its addresses has just shown that they work."""
        peers, members = self._peers(plan), plan.present.members
        told = {**{number: file.at_reload for number, file in plan.in_use.items()},
                **{number: self.files[number].at_start for number in self.starting}}

        def is_proven(number: int) -> bool:
            loaded = plan.in_use.get(number, self.files[number])
            return (number in members and loaded.ends == self.files[number].ends
                    and loaded.at_reload in (None, told[number]))

        untested = [number for number in self.hosts if not is_proven(number)]
        if untested and self.file.has_list:
            Network(self.file, {**peers, **self.hosts}, told, plan.in_use).join_check(untested)

    def names_check(self, plan: Plan) -> None:
        running = plan.members(plan.present)
        host_names.start_check({n: self.files[n] for n in {**running, **self.hosts}}, running,
                               self.starting)

    def check(self, plan: Plan, before: Picture) -> None:
        joining = [number for number in self.hosts if number not in before.members]
        for number in set(joining) - self.starting.keys():
            with plan.options.checking(Check.OUTDATED_DAEMON):
                if plan.cluster.found[number].pending():
                    name = self.hosts[number].name
                    raise Failure(f"corosync on {name} runs outside the cluster, with other "
                                  "settings than its file has. Run: "
                                  + plan.cluster.options.line("restart", name))
        equal_check([self.files[number] for number in joining], Settings.start_difference)
        if joining or any(not before.machines[number].manages for number in self.managers):
            # A reload may have passed a new name to the daemons, but never to Pacemaker.
            _renamings_refuse(plan, renamings(plan.state.pacemaker_names, self.file))
            self._provider_check(plan)
        if joining and not self._peers(plan):
            self._list_check(plan, before)
        for number in joining:
            for peer in self._peers(plan):
                self._file_check(plan, number, peer)
        self._votes_check(plan, before)
        if self.starting and self.file.is_encrypted:
            self._key_check(plan)
        call_all([host for number, host in self.starting.items()
                  if plan.cluster.found[number].is_invalid()], "restart_check")
        with plan.options.checking(Check.HOST_NAMES):
            self.names_check(plan)
        with plan.options.checking(Check.PATHS):
            self._paths_check(plan)
        self._fencing_warn(plan, before)
        if self.file.has_witness and not before.has_quorum:
            with suppress(Failure):
                self.heirs = Content.fetch(self.file.host, self.file.keys[WITNESS]).heirs

    def dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        found = list(triggered_by_start(before, [
            number for number in self.managers
            if number in self.starting or not before.machines[number].manages]))
        for number, host in self.starting.items():
            if before.machines[number].disk_s == DISK_UNKNOWN:
                found.append(Danger("start without sbd disk", f"{host.name} cannot read the disk "
                                    "of sbd, so sbd would not start.", Check.SBD_DISK))
            if plan.cluster.found[number].text("file") != host.text:
                found.append(Danger("edited", f"corosync.conf on {host.name} has changed since "
                                    "the command checked it.", Check.EDITED_FILE))
        return found

    def _may_fence_slowest(self, before: Picture) -> bool:
        """The daemons do not start at the same moment, and Pacemaker acts once it has quorum."""
        if before.has_quorum or not before.fences:
            return False
        return len(self.starting) > 1 and any(
            before.machines[number].is_unclean for number in self.starting)

    def prepare(self, plan: Plan) -> None:
        """Pacemakers that only wait for quorum stop, and start again with the others."""
        if not self._may_fence_slowest(plan.state):
            return
        waiting = {number: host for number, host in self._peers(plan).items()
                   if pacemaker.runs(host)}
        if not waiting or not (resources := plan.workload.resources):
            return
        if any(each.running or each.blocked for each in resources.all.values()):
            say("Warning: Pacemaker runs resources without quorum, so it is not stopped. It "
                "fences a node that joins only after quorum has returned.")
            return
        self.paused = list(waiting.values())
        pacemaker.vacate(plan.run, self.paused)
        self.managers = sorted({*self.managers, *waiting})

    def act(self, plan: Plan) -> None:
        assert self in plan.confirmed
        hosts = list(self.starting.values())
        plan.run.do("start corosync", hosts, ("start",))
        until(pacemaker.STOP_PATIENCE_S, "corosync has not started", lambda: [
            f"The start of corosync is pending on {host.name}." for host, shown in zip(
                hosts, call_all(hosts, "restart_units")) if shown["corosync"]["Job"]])

    def _strays_stop(self, plan: Plan) -> list[str]:
        """A daemon outside the cluster could get a second quorum.  Returns what remains to say."""
        peers = set(plan.before.members) - self.starting.keys()
        lines: list[str] = []
        for host in self.starting.values():
            members = host.call("status")[0]
            if not members:
                lines += filter(None, [pacemaker.start_obstacle(host)])
            elif not peers or not peers.isdisjoint(members):
                continue
            elif pacemaker.has_ended(host):
                plan.run.do("stop corosync", [host], ("service", "stop"))
                lines.append(f"corosync on {host.name} was stopped, because it has not joined.")
            else:
                lines.append(f"{host.name} has not joined, and runs Pacemaker outside the cluster. "
                             f"Repair the network, or run: {plan.options.line('stop', host.name)}")
        return lines

    def _members_await(self, plan: Plan, needs_quorum: bool) -> None:
        try:
            plan.run.members_await(plan.state.machines, plan.members(plan.state), needs_quorum)
        except Failure as error:
            lines = []
            with suppress(Failure):
                lines = self._strays_stop(plan)
            raise Failure("\n".join([str(error), *lines])) from None

    def verify(self, plan: Plan) -> None:
        run, hosts = plan.run, list(self.hosts.values())
        self._members_await(plan, needs_quorum=False)
        if self.file.has_device:
            run.do(f"start {QDEVICE}", hosts, ("device_service", "start"))
        workload = plan.workload if self.managers else None
        managers = [plan.hosts[number] for number in self.managers]
        pacemaker.start(run, [host for host in managers
                              if host in self.paused or not pacemaker.runs(host)])
        run.advice += [disabled_text(plan.hosts[number]) for number in self.managers
                       if not is_enabled(plan, number)]
        if any(machine.device_votes for machine in plan.before.machines.values()):
            qdevice.votes_await(run, hosts)
        if plan.state.has_quorum:
            self._members_await(plan, needs_quorum=True)
        if workload:
            workload.recovery_await(run, plan.members(plan.state), is_whole=False)
            disks = drbd.Return(run, hosts, list(plan.members(plan.state).values()))
            # The services have started, and no further node leaves, so a warning is enough.
            with suppress(Overdue):
                disks.disks_await()
            disks.warn()


class FirstJoin(Step):
    """New nodes start.  `files` are those that all nodes will have, and `fresh` hosts lack them."""

    def __init__(self, files: Mapping[int, Settings], new: Collection[int], fresh: list[Host]
                 ) -> None:
        self.files, self.fresh, self.file = files, fresh, files[min(new)]
        self.hosts = {number: files[number].host for number in new}
        self.watched: list[Host] = []       # another unit may start corosync again there

    def pictures(self, before: Picture) -> list[Picture]:
        loaded = before if before.members else before.loaded(rules_of(self.file))
        return [loaded.changed(self.hosts, is_member=True)]

    def check(self, plan: Plan, before: Picture) -> None:
        if managers := pacemaker.in_use(self.fresh):
            raise Refusal(Check.RUNNING_PACEMAKER,
                          f"Pacemaker runs on {names(managers)}, and would lose corosync. Start it "
                          "again after this command, but first run there: systemctl stop pacemaker")
        self.watched = units.restarters_warn(host for host in self.fresh if host.active)
        who = ("the hosts" if len(self.hosts) == len(self.files)
               else f"{self.file.host.name} and the other nodes")
        say(f"Step: check that {who} reach each other.")
        members = plan.members(plan.present).keys() - self.hosts.keys()
        with plan.options.checking(Check.HOST_NAMES):
            host_names.start_check(self.files, [
                number for number in members if len(plan.in_use[number].nodes) > 1], self.hosts)
        with refusing(Check.NEW_PATHS):
            Network(self.file, plan.hosts, {
                number: file.at_reload if number in plan.in_use else file.at_start
                for number, file in self.files.items()}, plan.in_use).check(self.hosts)

    def prepare(self, plan: Plan) -> None:
        """The daemon of a fresh host runs alone, with the example file of its package."""
        pacemaker.stop(plan.run, pacemaker.running(self.fresh))
        with units.stop_watched(self.watched):
            plan.run.do("stop corosync", [host for host in self.fresh if host.active],
                        ("service", "stop"), ("service", "start"))

    def act(self, plan: Plan) -> None:
        assert self in plan.confirmed
        hosts = self.hosts.values()
        plan.run.do("start corosync", [h for h in hosts if h in self.fresh or not h.active],
                    ("service", "start"), ("service", "stop"))
        plan.run.do("enable corosync", [host for host in hosts if not host.enabled],
                    ("service", "enable"), ("service", "disable"))

    def verify(self, plan: Plan) -> None:
        plan.run.members_await(self.file.votes, plan.members(plan.state), plan.state.has_quorum)
