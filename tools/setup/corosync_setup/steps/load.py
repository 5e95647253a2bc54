# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The step Load: the daemons reload their files.

It checks the whole difference between what they have loaded and the new files, whoever wrote it.
"""
import re
import secrets
import time
from dataclasses import dataclass, field
from typing import Collection

from .. import Failure, host_names
from ..addresses import End
from ..cluster import node_names
from ..common.checks import Check, Refusal, offer
from ..host import Host, call_all
from ..judge import Danger, Picture
from ..paths import Network
from ..picture import rules_of
from ..rules import Rules
from ..run import Action, Run, names, say, text_write
from ..services import qdevice
from ..settings import Settings
from .join import renaming_check, start_all, stop_all
from .plan import Plan, Step
from .rollback import VoterChange

NEW_KEY = "new"
KEY_BYTES = 256
GONE_FOR_GOOD = ("If they are gone for good, remove them together: 'corosync-setup remove --accept "
                 "inquorate-removal --accept second-quorum NODE...'.")


def names_check(old: Settings, new: Settings) -> None:
    """An id may come from the address, so the positions count if no node comes or goes."""
    pairs = (zip(old.nodes, new.nodes) if len(old.nodes) == len(new.nodes) else
             ((a, b) for a in old.nodes for b in new.nodes if a.id == b.id))
    stays = {node.keys.get("name", node.addresses.get(0)) for node in new.nodes}
    if any("name" not in before.keys and before.addresses.get(0) != after.addresses.get(0)
           and before.addresses.get(0) not in stays
           for before, after in pairs if not before.is_placeholder):
        raise Failure("Pacemaker and other programs use ring0_addr as the name of a node without "
                      "the key 'name', so this change would rename it. Write these names into the "
                      "node list first, and run 'corosync-setup sync'.")


def members_check(plan: Plan, file: Settings, leavers: Collection[int] = ()) -> None:
    """A reload ends the daemon of a deleted node, so that needs a Leave."""
    for number, loaded in plan.in_use.items():
        lost = [node for node in loaded.nodes if node.id not in file.votes
                and node.id in plan.cluster.states[number][0] and node.id not in leavers]
        if lost and file.has_list:
            raise Refusal(Check.DELETED_MEMBER,
                          f"The file of {file.host.name} lacks {node_names(lost)}, where corosync "
                          f"runs as node {lost[0].id}. Restore the previous file, and run "
                          "'corosync-setup sync --from NODE'. Only 'corosync-setup remove' deletes "
                          "a member.")


@dataclass(eq=False)
class Load(Step):
    files: dict[int, Settings]          # by the id of the node, each as its own host reads it
    key: str | None = None              # what the judge calls the key, if the command writes one
    rules: Rules | None = None          # if the command completes the files later
    loss: str = ""                      # what to say if it would cost quorum
    allows_minority: bool = False       # the nodes that get the files need not be most
    minority: Check = Check.MINORITY_CHANGE     # the check that otherwise refuses that
    merges: bool = False                # the daemons outside the cluster reload too, and join
    newcomers: Collection[int] = ()     # Pacemaker does not know them yet
    leavers: Collection[int] = ()       # the command has a Leave for them
    mode: int | None = None
    # What check() finds.
    outside: Collection[int] = field(default=(), init=False)
    moves: bool = field(default=False, init=False)

    @property
    def file(self) -> Settings:
        return next(iter(self.files.values()))

    def pictures(self, before: Picture) -> list[Picture]:
        source = max(self.files, key=lambda number: number in before.members)
        key = before.machines[source].key if self.key is None else self.key
        loaded = before.changed(self.newcomers, is_unclean=False).loaded(
            self.rules or rules_of(self.file), key, self.leavers)
        return [loaded, loaded.changed(self.outside if self.merges else (), is_member=True)]

    def _absence_check(self, plan: Plan, old: Settings) -> None:
        """Only a minority may miss a change, so that it cannot make another one by itself."""
        cluster = plan.cluster
        down = node_names(cluster.absent)
        if not old.has_list and old.expected > sum(old.votes.values()):
            down += " and " * bool(down) + "the nodes that have not joined since corosync started"
        if not down:
            return
        rest = old.votes.keys() - {node.id for node in cluster.absent}
        may_be_minority = self.allows_minority or plan.options.accepts(self.minority)
        if not may_be_minority and not old.is_majority(rest, plan.present.has_quorum):
            override = (f"If they stay off, {offer(self.minority)} accepts that. "
                        if self.minority.is_overridable else "")
            raise Refusal(self.minority,
                          f"Without {down}, the remaining nodes have no majority of the votes. "
                          f"Start the missing machines. {override}{GONE_FOR_GOOD}")
        say(f"Note: The change is made without {down}.")
        plan.run.advice.append(f"{down} missed this change, and may be unable to join without it. "
                               f"After the return, run: {cluster.options.line('sync')}")

    def _keys_check(self, plan: Plan, members: Collection[int]) -> None:
        needs = {key: need for number in members
                 for key, need in self.files[number].remarks.changes.items()}
        if blocking := [key for key in needs if needs[key] in ("blocks", "together")]:
            raise Refusal(Check.FULL_STOP,
                          f"{', '.join(blocking)} cannot change in a running cluster. Run "
                          f"'{stop_all(plan)}', repeat this command, and run '{start_all(plan)}'.")
        keys = {plan.present.machines[number].key for number in members}
        if self.key is None and len(keys) > 1:
            raise Refusal(Check.DIFFERENT_KEYS,
                          "The nodes do not all have the same key file. Run 'corosync-setup sync'.")

    def _device_gainers(self, plan: Plan, nodes: Collection[int]) -> list[Host]:
        """Returns the hosts whose daemons would get a quorum device from the reload."""
        lacking = [number for number, old in plan.in_use.items() if not old.has_device]
        return [file.host for number, file in self.files.items() if number in nodes
                and number in lacking and file.has_device and file.host not in plan.launched]

    def _changed_ends(self, olds: dict[int, Settings]) -> set[End]:
        changed: set[End] = set()
        for number, old in olds.items():
            new = self.files[number]
            known = old.votes.keys() - {node.id for node in old.nodes
                                        if node.is_placeholder and node.id in self.newcomers}
            own = {end for end in new.ends
                   if end[0] in known and old.ends.get(end) != new.ends[end]}
            changed |= own
            self.moves |= bool(own & old.ends.keys())
            keys = [key for key, _ in old.keys.items() ^ new.keys.items()
                    if re.search(r"\.(bindnetaddr|mcastaddr)$", key)]
            if keys and new is self.file and not new.has_list:
                say(f"Warning: The paths for {keys[0]} cannot be tested without a node list.")
                self.moves = True
        return changed

    def _network(self, plan: Plan, nodes: Collection[int]) -> Network:
        return Network(self.file, {number: self.files[number].host for number in nodes}, {
            number: file.at_reload if number in plan.in_use else file.at_start
            for number, file in self.files.items() if file.has_list}, plan.in_use)

    def _paths_check(self, plan: Plan, changed: set[End]) -> None:
        with plan.options.checking(Check.HOST_NAMES):
            host_names.check(self.files)
        network = self._network(plan, self.files)
        for link in sorted({link for _, link in changed}):
            say(f"Step: check that the nodes reach each other on link {link}.")
            with plan.options.checking(Check.PATHS):
                network.check([node for node, same in changed if same == link], link,
                              later=self.newcomers)

    def _remaining_check(self, plan: Plan, old: Settings, members: Collection[int]) -> None:
        """When a link is removed, the members need another one that works."""
        losers = {node for node, _ in old.ends.keys() - self.file.ends.keys() if node in members}
        has_relay = any(each.unreached for each in plan.present.machines.values())
        if losers:
            with plan.options.checking(Check.LAST_PATH):
                self._network(plan, members).join_check(losers, may_relay=has_relay)

    def check(self, plan: Plan, before: Picture) -> None:
        """A later Load of the same command changes only the key, votes or the witness."""
        if any(isinstance(step, Load) for step in plan.checked):
            return
        members = [number for number in plan.present.members if number in self.files]
        olds = {number: old for number in self.files
                if (old := plan.in_use.get(number) or plan.cluster.found[number].file)}
        self.outside = (plan.in_use.keys() & self.files.keys()) - {*members}
        current = [olds[number] for number in members if number in olds] or [*olds.values()]
        is_known = any(not self.file.difference(old) for old in (plan.in_use or olds).values())
        if self.key == NEW_KEY or self.leavers or not is_known:
            self._absence_check(plan, current[0])
        members_check(plan, self.file, self.leavers)
        self._keys_check(plan, members)
        qdevice.installed_check(self._device_gainers(plan, self.files))
        renaming_check(plan, current[0], self.file)
        with plan.options.checking(Check.UNNAMED_NODE):
            names_check(current[0], self.file)
        if len(self.file.nodes) > 1 and (changed := self._changed_ends(olds)):
            self._paths_check(plan, changed)
        self._remaining_check(plan, current[0], members)
        self.merges |= self.moves
        if self.outside and not self.merges:
            plan.run.advice.append(
                f"corosync on {names([plan.hosts[number] for number in self.outside])} is in a "
                f"separate partition, and has not reloaded. Run: {plan.options.line('sync')}")

    def inherit(self, plan: Plan) -> None:
        """Takes the place of a checked Load whose files were incomplete."""
        first = next(step for step in plan.checked if isinstance(step, Load))
        if not plan.confirmed:
            self.outside, self.merges, self.moves = first.outside, first.merges, first.moves
        plan.checked.append(self)

    def costs_quorum(self, before: Picture) -> bool:
        return before.has_quorum and not self.pictures(before)[0].has_quorum

    def dangers(self, plan: Plan, before: Picture) -> list[Danger]:
        unchecked = [before.machines[number].name for number in self.leavers
                     if number in before.members and number not in plan.hosts]
        found = [Danger("unchecked member", f"{name} is a member now, and what runs there was not "
                        "checked. Run the command again.", Check.UNCHECKED_MEMBER)
                 for name in unchecked if not plan.options.accepts(Check.UNCHECKED_MEMBER)]
        if self.loss and self.costs_quorum(before):
            found.append(Danger("quorum", self.loss, Check.QUORUM))
        return found

    def prepare(self, plan: Plan) -> None:
        plan.run.texts_write({file.host: file.text for file in self.files.values()}, self.mode)

    def _rollback_note(self, plan: Plan, hosts: list[Host], gainers: list[Host]) -> None:
        """In a rollback, the reload follows all files, and each node may be a partition.

        The devices then follow the restored files.
        """
        run, rules = plan.run, plan.state.rules
        had_device = [host for host, old in plan.cluster.files.items() if old.has_device]
        losers = [host for host in gainers if host not in had_device]
        actions: list[Action] = []
        for host in hosts:
            may_be_idle = host in gainers or not self.file.has_device
            actions.append((host, "reload", ()))
            if host in losers:
                actions.append((host, "device_service", ("stop",)))
            elif host in had_device and may_be_idle:
                actions.append((host, "device_service", ("start",)))
        run.way_back[:0] = reversed(actions)
        if not rules.has_voters_of(plan.before.rules):
            # The device of this machine keeps the vote until the first reload, which is its own.
            run.rollback_begin = VoterChange(
                run, plan.before.rules, rules,
                {n: host for n, host in plan.hosts.items() if n in rules.votes},
                {file.host: text_write(file.host, file.text, self.mode)
                 for file in self.files.values()},
                hosts, gainers, [host for host in losers if host is not plan.cluster.local]
            ).withdraw

    def _reload(self, run: Run, hosts: dict[int, Host]) -> None:
        """One node reloads its whole partition."""
        reloaded: set[int] = set()
        is_split = self.merges and self.outside
        partitions = ([members for members, _ in call_all([*hosts.values()], "status")]
                      if is_split else [[*hosts]] * len(hosts))
        for (number, host), partition in zip(hosts.items(), partitions):
            is_due = number not in reloaded
            reloaded.update(partition)
            if is_due and run.step("reload the cluster", [host]):
                host.call("reload")

    def act(self, plan: Plan) -> None:
        """A new device raises the quorum at once, so a failed node must not delay its start.

        This machine comes first, because the command cannot lose its connection.
        """
        assert self in plan.confirmed
        hosts = {number: self.files[number].host for number in sorted(
            self.files, key=lambda number: self.files[number].host is not plan.cluster.local)
            if number in plan.state.members}
        if gainers := self._device_gainers(plan, hosts):
            qdevice.certificates_share(plan.run, self.file.host, [*hosts.values()])
        if not plan.run.dry:
            self._rollback_note(plan, [*hosts.values()], gainers)
        self._reload(plan.run, hosts)
        plan.launched += qdevice.launch(plan.run, gainers)

    def verify(self, plan: Plan) -> None:
        """A node that new paths have cut off stays a member until the others have excluded it."""
        hosts = plan.members(plan.state)
        if self.moves and plan.run.step("wait for the failure timeout, to test the new addresses,",
                                        [*hosts.values()]):
            time.sleep(1 + 1.5 / 1000 * max(plan.before.rules.silence_ms, plan.before.patience_ms,
                                            plan.state.rules.silence_ms))
        plan.run.members_await(self.file.votes, hosts, plan.state.has_quorum)


class KeyChange(Load):
    """The nodes get a new key.  Their files have been written already."""

    def __init__(self, files: dict[int, Settings], minority: Check = Check.MINORITY_CHANGE,
                 leavers: Collection[int] = ()) -> None:
        super().__init__(files, NEW_KEY, minority=minority, leavers=leavers)

    def prepare(self, plan: Plan) -> None:
        plan.run.key_write(plan.cluster.files, secrets.token_hex(KEY_BYTES))
