# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""switch and switch --back.

`Switch.reach` takes the nodes from any state to one side.  So the same steps serve both directions,
the rollback, and the run after an interruption.
"""
import base64
import math
import signal
import socket
import time
from dataclasses import asdict

from .. import Failure, carrier
from ..common.fencing import TRUE
from ..common.sides import HOME, OURS, PACEMAKER, THEIRS, TITLES, group_text
from ..common.waiting import until
from ..host import Host, Unreachable, call_all
from ..options import Commands, Options
from ..run import SIGNALS, Run, reason, say
from ..services import pacemaker
from . import maintenance
from .packages import Collection
from .survey import Journal, Survey, result_check, single_check

BEGIN_STEP = "record the present state for a rollback"
END_STEP = "mark the switch as finished"
PATIENCE_S = 60
QUORUM_S_PER_NODE = 0.2


def _services_await(hosts: list[Host]) -> None:
    until(pacemaker.PATIENCE_S, "The services have not started", lambda: [
        f"{unit} is still starting on {host.name}."
        for host, units in zip(hosts, call_all(hosts, "switch_starting")) for unit in units])


def _release(run: Run, hosts: list[Host], side: str) -> None:
    hosts = run.step("complete the installation of the packages", hosts)
    if any(call_all(hosts, "switch_release", side)):
        run.advice.append("The next upgrade by apt would bring the other daemon back. Remove "
                          "its source or pin from /etc/apt on all nodes.")
    for host, units in zip(hosts, call_all(hosts, "switch_orphans", side)):
        run.advice += [f"{unit} was stopped and disabled on {host.name}, because {TITLES[side]} "
                       "lacks its program." for unit in units]


class Switch:
    def __init__(self, run: Run, survey: Survey, journal: Journal) -> None:
        self.run, self.survey, self.journal = run, survey, journal
        self.hosts = dict(survey.hosts)
        self.units = {host: journal.units.get(str(node), []) for node, host in self.hosts.items()}
        self.rebooted = [node for node, host in self.hosts.items()
                         if survey.facts[host]["boot"] != journal.boots.get(str(node))]
        self.was_whole = journal.votes >= sum(survey.own.votes.values())
        self.is_maintained = False
        self.stopped_at: float | None = None

    @property
    def all(self) -> list[Host]:
        return list(self.hosts.values())

    @property
    def pacemakers(self) -> list[Host]:
        return [host for host in self.all
                if host in self.survey.managers or PACEMAKER in self.units[host]]

    @property
    def absent(self) -> str:
        return ", ".join(n.names[0] for n in self.survey.own.nodes if n.id not in self.hosts)

    def _with_units(self, text: str, hosts: list[Host], *request: str) -> None:
        hosts = self.run.step(text, hosts)
        for host in hosts:
            host.send(request[0], *request[1:],
                      sorted({*self.units[host], *[PACEMAKER] * (host in self.survey.managers)}))
        for host in hosts:
            host.answer()

    def _quorum_patience_s(self, side: str) -> float:
        """Before a rollback, waiting for longer than daemons need only adds time without quorum."""
        if side == self.journal.side or self.absent or not self.was_whole:
            return math.inf
        if side == OURS:
            return QUORUM_S_PER_NODE * max(3, len(self.hosts))
        return 2 * self.survey.knet_start_s()

    def _members_await(self, side: str) -> None:
        hosts = self.run.step("check the members and quorum", self.all)
        limit = time.monotonic() + self._quorum_patience_s(side)

        def faults() -> list[str]:
            is_late = time.monotonic() > limit
            views = call_all(hosts, "switch_view")
            found = [f"{host.name} has the members {view['members']} and "
                     f"{'' if view['quorate'] else 'no '}quorum."
                     for host, view in zip(hosts, views) if set(self.hosts) - set(view["members"])
                     or not (view["quorate"] or self.absent)]
            if self.stopped_at is not None and any(view["quorate"] for view in views):
                say(f"Note: Quorum is back after {time.monotonic() - self.stopped_at:.1f} s.")
                self.stopped_at = None
            if found and is_late and self.stopped_at is not None:
                raise Failure("\n".join(["The new daemons do not find each other.", *found]))
            return found

        until(PATIENCE_S, "The cluster has not formed", faults)

    def _groups_await(self) -> None:
        hosts = self.run.step("check the process groups and votes", self.all)

        def faults() -> list[str]:
            found = {f"{self.hosts[node].name} is not in the process group {group_text(group)}."
                     for seen in call_all(hosts, "switch_groups")
                     for group, node in self.journal.groups
                     if node in self.hosts and [group, node] not in seen}
            if not self.absent and len(self.hosts) == len(self.journal.boots):
                found |= {f"{host.name} counts {view['votes']} of {self.journal.votes} votes."
                          for host, view in zip(hosts, call_all(hosts, "switch_view"))
                          if view["votes"] < self.journal.votes}
            return sorted(found)

        _services_await(hosts)
        until(PATIENCE_S, "The process groups and votes have not returned", faults)

    def reach(self, side: str) -> None:
        """A rollback brings quorum back first, and leaves the slow work of dpkg to `finish`."""
        run, states = self.run, dict(zip(self.all, call_all(self.all, "switch_state")))
        wrong = [host for host in self.all if states[host][0] != side]
        if wrong and not self.is_maintained:
            # With the files of both sides, after a power failure, Pacemaker may never come up.
            active = [host for host in self.all if states[host][1]]
            maintenance.begin(run, [host for host in active if states[host][0]] or active)
            self.is_maintained = True
        else:
            maintenance.start_await(run, [host for host in wrong
                                          if states[host][0] and states[host][1]])
        if side != self.journal.side:
            run.do(f"install the packages of {TITLES[side]}", self.all, ("switch_install", side))
        pacemaker.stop(run, [host for host in wrong if states[host][1]])
        run.do("prepare the services", wrong, ("switch_prepare", side))
        if wrong == self.all and self.stopped_at is None:
            self.stopped_at = time.monotonic()
        self._with_units(f"change to {TITLES[side]}", wrong, "switch_restart", side)
        self._members_await(side)
        self._with_units("start the services that use corosync", self.all, "switch_start")
        try:
            self._groups_await()
        except Failure as error:
            if side != self.journal.side or isinstance(error, Unreachable):
                raise
            # No other side is left to try, and Pacemaker must not stay in maintenance for that.
            say(f"Warning: {error}", error=True)
        pacemaker.settle(run, self.pacemakers)

    def finish(self, side: str) -> None:
        run, journal = self.run, self.journal
        if side == journal.side:
            run.do(f"install the packages of {TITLES[side]}", self.all, ("switch_install", side))
        _release(run, self.all, side)
        maintenance.restore(run, self.hosts, {
            node: journal.attributes.get(str(node), {}) for node, host in self.hosts.items()
            if host in self.pacemakers and node not in self.rebooted})
        if self.absent:
            raise Failure(f"{self.absent} cannot be reached. The other nodes run {TITLES[side]}.")
        if (journal.maintenance or "").lower() in TRUE:
            run.advice.append("Pacemaker stays in maintenance, as it was before.")
        else:
            for host in run.step("end Pacemaker's maintenance", self.pacemakers[:1]):
                # The resources of a node that has lost power do need recovery.
                if not self.rebooted and pacemaker.in_maintenance(pacemaker.cib(host)):
                    maintenance.harmless_await(host, may_move=not self.was_whole)
                host.call("maintenance_set", journal.maintenance)
        run.do(END_STEP, self.all, ("switch_journal", None))

    def roll_back(self) -> None:
        for number in SIGNALS:
            signal.signal(number, signal.SIG_IGN)
        say(f"Step: roll back to {TITLES[self.journal.side]}.")
        for _ in self.survey.hosts:
            try:
                self.reach(self.journal.side)
                break
            except Unreachable:
                self.hosts = {node: host for node, host in self.hosts.items() if _answers(host)}
        self.finish(self.journal.side)

    def attempt(self, side: str) -> bool:
        """Returns False after a complete rollback."""
        try:
            self.run.do(BEGIN_STEP, self.all, ("switch_journal", asdict(self.journal)))
            self.reach(side)
        except (Failure, KeyboardInterrupt) as error:
            say(f"corosync-setup: {reason(error)}", error=True)
            self.roll_back()
            return False
        self.finish(side)
        return True


def _answers(host: Host) -> bool:
    try:
        host.call("switch_view")
    except Unreachable:
        return False
    return True


def _stored_line(options: Options, side: str) -> str:
    return f"/{HOME}/{options.line('switch', *['--back'] * (side == THEIRS))}"


def _unfinished(options: Options, error: BaseException) -> list[str]:
    return [reason(error), "The switch is not finished. When all nodes are up, run one of:",
            *(f"    {_stored_line(options, side)}" for side in TITLES)]


def _store(options: Options, run: Run, hosts: list[Host], resumes: bool) -> None:
    program = base64.b64encode(carrier.program(options.version)).decode()
    if resumes:
        say("Note: An earlier switch was interrupted. This run continues it.")
        run.do(f"update the command in /{HOME}", hosts, ("switch_resume", program))
    else:
        run.do(f"store the packages in /{HOME}", hosts, ("switch_keep", program))


def _single_switch(options: Options, run: Run, host: Host, side: str) -> str:
    """A machine that is to join a cluster later has no daemon to restart."""
    installed, journal = single_check(host, side)
    say(f"Note: {host.name} has no corosync.conf, so the switch concerns only this machine.")
    if not journal and installed == side:
        result_check(run, [host], side, needs_daemon=False)
        return f"{host.name} has {TITLES[side]} already."
    if not journal:
        Collection(options).complete([host])
    _store(options, run, [host], resumes=bool(journal))
    journal = journal or Journal(1, installed, 0, [], None, {}, {}, {})
    try:
        run.do(BEGIN_STEP, [host], ("switch_journal", asdict(journal)))
        run.do(f"install the packages of {TITLES[side]}", [host], ("switch_replace", side))
        _services_await(run.step("wait for the services that use corosync", [host]))
        _release(run, [host], side)
        run.do(END_STEP, [host], ("switch_journal", None))
    except (Failure, KeyboardInterrupt) as error:
        raise Failure("\n".join(_unfinished(options, error))) from None
    result_check(run, [host], side, needs_daemon=False)
    if side == OURS:
        run.advice.append(f"The way back is: {_stored_line(options, THEIRS)}")
    return f"{host.name} has {TITLES[side]}."


def _cluster_switch(options: Options, run: Run, local: Host, side: str) -> str:
    survey = Survey(options, local, side)
    if journal := survey.journal:
        if survey.errors and not survey.is_there:
            side = journal.side
    elif survey.is_there:
        result_check(run, survey.all, side)
        return f"All nodes run {TITLES[side]} already."
    else:
        journal = survey.check()
        if survey.key:
            run.key_write(survey.files, survey.key)
    _store(options, run, survey.all, resumes=bool(survey.journal))
    work = Switch(run, survey, journal)
    try:
        is_done = work.attempt(side)
    except (Failure, KeyboardInterrupt) as error:
        advice = _unfinished(options, error)
        if work.pacemakers:
            advice += ["Pacemaker may still be in maintenance. To let it recover resources and "
                       "fence missing nodes now, run:", f"    {maintenance.END}"]
        raise Failure("\n".join(advice)) from None
    finally:
        run.keep()      # The switch has a rollback of its own.
    result_check(run, work.all, side if is_done else journal.side)
    if not is_done:
        raise Failure(f"The switch was rolled back. All nodes run {TITLES[journal.side]}.")
    if side == OURS:
        run.advice.append(f"The way back is: {_stored_line(options, THEIRS)}")
    return f"All nodes run {TITLES[side]}."


def switch(options: Options, run: Run) -> str:
    options.greeting = "switch_begin"
    say("Step: check this node.")
    local = options.connect(socket.gethostname())
    work = _single_switch if local.text is None else _cluster_switch
    return work(options, run, local, THEIRS if options.back else OURS)


def commands_add(commands: Commands) -> None:
    parser = commands.add("switch", switch, "replace the distribution's daemon on all nodes")
    parser.add_argument("--back", action="store_true", help="return to the distribution's daemon")
    parser.add_argument("--packages", metavar="DIRECTORY",
                        help="take packages from there, and not from beside this program")
