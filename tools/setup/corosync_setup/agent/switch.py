# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The agent's part of a switch: the daemon, and the services that use it."""
import functools
import json
import os
import re
import shutil
import signal
from contextlib import suppress
from pathlib import Path
from subprocess import DEVNULL, Popen, TimeoutExpired
from typing import Any

from .. import Failure
from ..common.constants import REPLICA_TOOL
from ..common.programs import command, must
from ..common.protocol import SILENCE_S
from ..common.sides import OURS, PACEMAKER, THEIRS, group_text, side_of
from ..common.waiting import until
from . import debs, libraries, obstacles, orphans, remarks, versions
from .core import Agent, Requests
from .obstacles import read, show
from .store import Store

START_PATIENCE_S = 15
DELAY_PATIENCE_S = 90
PMXCFS, PMXCFS_WAIT_S = "pve-cluster.service", 10
STARTING = ["start-pre"], ["start"]
OWN_STEPS = "corosync.service", "sbd.service", PACEMAKER
REPLICA_PREFIX = "replica:"
PID_FILE = Path("/run/corosync.pid")


def _runs(unit: str) -> bool:
    return show(unit, "ActiveState") not in (["inactive"], ["failed"])


def _dependents() -> list[str]:
    """Returns the units that systemd stops with the daemon.  sbd also starts with it."""
    units = ["corosync.service"]
    for unit in units:
        units += filter(_runs, set(show(unit, "RequiredBy", "BoundBy", "ConsistsOf")) - set(units))
    return [unit for unit in units[1:] if unit != "sbd.service"]


def _members() -> list[tuple[str, int, int]]:
    """Returns the group, the pid and the node of each."""
    members, group = [], ""
    for line in command("corosync-cpgtool").stdout.split("\n")[1:]:
        if found := re.match(r"\t\t *(\d+)\t *(\d+)", line):
            members.append((group, int(found[1]), int(found[2])))
        else:
            group = line
    return members


def _service_of(pid: int) -> str | None:
    """A login or a resource lies in the control group of a service that would not restart it."""
    unit = libraries.unit_of(pid)
    with suppress(OSError):
        if unit and show(unit, "Transient") == ["no"]:
            main = int(show(unit, "MainPID")[0])
            if main and os.getsid(main) == os.getsid(pid) and unit != PACEMAKER:
                return unit
    return None


def _is_main(process: libraries.Process) -> bool:
    """A monitoring agent or a timer that has merely called a tool needs no restart."""
    if process.unit is None or process.unit in OWN_STEPS:
        return False
    facts = show(process.unit, "MainPID", "Type")
    return str(process.pid) in facts and "oneshot" not in facts


def _is_service(process: libraries.Process) -> bool:
    return _is_main(process) and bool(_service_of(process.pid))


def _services(only_stale: bool) -> set[str]:
    """Returns the services that have the libraries, even if no daemon runs."""
    return {str(process.unit) for process in libraries.processes()
            if (process.is_stale or not only_stale) and _is_service(process)}


def _clients(node: int) -> tuple[list[str], list[str]]:
    """Returns the units to restart, and the reasons why other programs would be lost."""
    units, reasons = {*_dependents(), *_services(only_stale=False)}, []
    for pid, group in {pid: group for group, pid, at in _members() if at == node}.items():
        name = read(Path(f"/proc/{pid}/comm")).strip()
        if not name or name == "sbd" or (name.startswith("pacemaker") and PACEMAKER in units):
            continue
        if unit := _service_of(pid):
            units.add(unit)
        else:
            reasons.append(f"The process {pid} ({name!r}) is in the process group "
                           f"{group_text(group)}, and no service would start it again with the "
                           "other library. Stop it first.")
    users = {*units, *(str(process.unit) for process in libraries.processes() if _is_main(process))}
    reasons += [f"{unit} uses corosync, and is transient, so it cannot be started again once it "
                "has ended. Stop it first, or give it a unit file."
                for unit in sorted(users) if show(unit, "Transient") == ["yes"]]
    return sorted(units), reasons


def _unmanaged(units: list[str]) -> list[str]:
    """Returns the processes that have the libraries, and that no step restarts."""
    return [str(process) for process in libraries.processes()
            if process.unit not in (*units, *OWN_STEPS) and process.pid != _daemon_pid()]


def _back_obstacles() -> list[str]:
    """Returns the reasons why running programs could not work with the distribution's packages.

    The groups also show the replicas in containers, and those that are linked statically.
    """
    groups = {group.removeprefix(REPLICA_PREFIX) for group, _, _ in _members()
              if group.startswith(REPLICA_PREFIX)}
    reasons = [f"The replica group {group} runs, and Corosync 3 cannot run replicas. Save its "
               f"state with '{REPLICA_TOOL} backup', and stop its programs on all nodes first."
               for group in sorted(groups)]
    installed = debs.installed()
    for process in libraries.processes():
        if needed := [name for name in process.packages if name in installed]:
            reasons.append(f"{process} appears to need {', '.join(needed)}, which the switch would "
                           "remove. Stop it first.")
    return reasons


def _has_provider() -> bool:
    return "quorum.provider (" in command("corosync-cmapctl", "quorum.").stdout


def _view(agent: Agent) -> dict[str, Any]:
    """Without a quorum provider, each member has quorum, but the tool of Corosync 3 fails."""
    text = command("corosync-quorumtool", "-s", "-i").stdout
    members = [*map(int, re.findall(r"^ *([1-9]\d*) ", text, re.M))]
    if not members and (joined := agent.joined()) and not _has_provider():
        return {"quorate": True, "votes": 0, "members": sorted(joined)}
    return {"quorate": bool(re.search(r"^Quorate: +Yes", text, re.M)),
            "votes": sum(map(int, re.findall(r"^Total votes: +(\d+)", text, re.M))),
            "members": sorted(members)}


def _daemon_read(name: str) -> str:
    return read(Path("/proc", *show("corosync", "MainPID"), name))


def _feeds(device: str) -> bool:
    """Whether the running daemon has opened this watchdog."""
    with suppress(OSError):
        return any(os.path.realpath(each) == os.path.realpath(device)
                   for each in Path(f"/proc/{_daemon_pid()}/fd").iterdir())
    return False


def _has_unit() -> bool:
    """Without the unit, systemd generates one that calls the init script."""
    return any(os.path.isfile(path) and not path.startswith("/run/systemd/generator")
               for path in show("corosync", "FragmentPath"))


def _unit_copies() -> list[str]:
    """`systemctl edit --full` leaves such a file."""
    return [path for path in show("corosync", "FragmentPath") if path.startswith("/etc/")]


def _side() -> str | None:
    """Returns the side of the daemon that the unit runs.  Only the distribution's uses knet."""
    maps = _has_unit() and _daemon_read("maps")
    return None if not maps else THEIRS if "/libknet." in maps else OURS


def _daemon_pid() -> int | None:
    """Both daemons write the file, however they were started.  A zombie has no mappings."""
    pid = read(PID_FILE).strip()
    is_daemon = pid.isdecimal() and read(Path("/proc", pid, "comm")) == "corosync\n"
    return int(pid) if is_daemon and read(Path("/proc", pid, "maps")) else None


def _daemon_stop() -> None:
    """Returns when the present daemon has ended.  The caller must then restart the unit.

    If a unit with Wants=corosync.service restarts meanwhile, systemd cancels the job, finishes the
    stop, and starts the old program again.
    """
    done = command("systemctl", "stop", "corosync")
    if done.returncode != 0 and "canceled" not in done.stderr:
        raise Failure(f"corosync cannot be stopped: {done.stderr.strip()}")
    # systemd does not stop a daemon that the init script or a user has started.
    if pid := _daemon_pid():
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGTERM)
        until(START_PATIENCE_S, "corosync has not stopped",
              lambda: [f"It still runs as process {pid}."] * (_daemon_pid() == pid))


def _daemon_start(awaited: list[str]) -> bool:
    """Steps of the unit may delay the start, and their time does not count against the daemon."""
    patience_s = START_PATIENCE_S + PMXCFS_WAIT_S * bool(awaited)
    # Our unit starts a failed daemon again, and may have done so with the old files.
    with Popen(["systemctl", "restart", "corosync", *awaited], stdin=DEVNULL, stdout=DEVNULL
               ) as job:
        for _ in range(DELAY_PATIENCE_S):
            with suppress(TimeoutExpired):
                return job.wait(1) == 0
            patience_s -= show("corosync", "MainPID") != ["0"]
            if patience_s == 0:
                break
        job.kill()
    return False


def _faults(side: str, needs_daemon: bool) -> list[str]:
    """Returns what is wrong with a node that should be on that side."""
    faults = [f"dpkg does not find {path}. Reinstall its package." for path in debs.missing()]
    faults += [f"The package {name} is not fully installed: see 'dpkg -l'."
               for name, (_, state) in debs.installed().items() if state[1:] != "i"]
    if not _has_unit():
        faults.append("systemd has no unit file for corosync: see 'systemctl status corosync'.")
    elif needs_daemon and _side() != side:
        faults.append("corosync.service does not run the daemon: see 'systemctl status corosync'.")
    return faults


class Switcher:
    def __init__(self, agent: Agent) -> None:
        self.agent, self.store = agent, Store(Path("/"))
        self.started: set[str] = set()

    def begin(self) -> dict[str, object]:
        os.umask(0o022)
        os.environ.update(LC_ALL="C", PATH=f"{os.environ['PATH']}:/sbin")
        if not shutil.which("dpkg") or "corosync" not in debs.installed():
            raise Failure("The switch needs a corosync that was installed as a Debian package.")
        # The agent of an interrupted run may still be installing packages.
        self.agent.lock(2 * SILENCE_S)
        return self.agent.look()

    def facts(self) -> dict[str, Any]:
        return {"journal": self.store.journal_read(), "running": _side(),
                "has_daemon": bool(_daemon_pid()),
                "version": debs.installed()["corosync"][0],
                "boot": read(Path("/proc/sys/kernel/random/boot_id")),
                "obstacles": list(obstacles.of_node(self.store.root)),
                "too_old": versions.too_old(), "back_obstacles": _back_obstacles()}

    def state(self) -> tuple[str | None, bool]:
        """Returns the side that runs with its own files, and whether Pacemaker runs."""
        # A daemon that is still stopping or starting says nothing about the one that will run.
        is_settled = show("corosync", "ActiveState", "Job") == ["active"]
        side = _side() if is_settled else None
        # After a boot with our unit, its watchdog would soon end the distribution's daemon.
        if side and (self.store.differing(side, False)
                     or (side == THEIRS and "WATCHDOG_USEC=" in _daemon_read("environ"))):
            side = None
        return side, _runs(PACEMAKER)

    def keys(self) -> str:
        """A node that has reached the goal already has not collected any packages."""
        is_ours = side_of(debs.installed()["corosync"][0]) == OURS
        is_enough = is_ours or self.store.top == self.store.home
        if is_enough and not self.store.journal.exists():
            return must("corosync", "--print") if is_ours else must("corosync-cmapctl")
        return self.store.daemon_ask(OURS, "--print")[0]

    def units_place(self, side: str) -> None:
        self.store.place(self.store.differing(side, True))
        must("systemctl", "daemon-reload")

    def prepare(self, side: str) -> None:
        if units := _dependents():
            must("systemctl", "stop", "--", *units)
        self.store.divert(True)
        self.units_place(side)

    def restart(self, side: str, units: list[str]) -> None:
        """This is one request, so that the end of the command leaves no node without a daemon."""
        files = self.store.differing(side, False)
        command("systemctl", "reset-failed", "--", "corosync", *units)
        _daemon_stop()
        self.store.place(files)
        # Our daemon waits for pmxcfs, which can connect only with the new libraries.
        awaited = [PMXCFS] * (side == OURS and PMXCFS in units)
        if not _daemon_start(awaited):
            raise Failure("corosync does not start. 'journalctl -u corosync' shows the reason.")
        if units := [unit for unit in units if unit not in (PACEMAKER, *awaited)]:
            must("systemctl", "--no-block", "restart", "--", *units)

    def start(self, units: list[str]) -> None:
        """A node that was converted by hand keeps its daemon, but may have stale services."""
        stale = [unit for unit in _services(only_stale=True) if not show(unit, "Job")]
        self.started = {*units, *stale}
        for action, chosen in ("restart", stale), ("start", units):
            if chosen:
                must("systemctl", "--no-block", action, "--", *chosen)

    def starting(self) -> list[str]:
        return [*(unit for unit in ("sbd", "pacemaker") if show(unit, "SubState") in STARTING),
                *(unit for unit in sorted(self.started - {PACEMAKER}) if show(unit, "Job"))]

    def replace(self, side: str) -> None:
        """Converts a machine without corosync.conf.  pmxcfs would adopt the sample of a package."""
        had_file = os.path.lexists(self.agent.file)
        try:
            self.store.install(side)
        finally:
            if not had_file:
                self.agent.file.unlink(missing_ok=True)
        self.store.place(self.store.differing(side, False))
        self.units_place(side)
        self.start([])

    def orphans_disable(self, side: str) -> list[str]:
        disabled = orphans.disable(self.store.dropped(side))
        self.started -= set(disabled)
        return disabled

    def verify(self, side: str, needs_daemon: bool) -> dict[str, Any]:
        return {"copies": _unit_copies(),
                "faults": _faults(side, needs_daemon), "stale": libraries.stale(),
                "stopped": [unit for unit in sorted(self.started) if not _runs(unit)]}

    def release(self, side: str) -> bool:
        """Returns whether the next upgrade by apt would change the side."""
        self.units_place(side)
        must("ldconfig")
        self.store.release(side)
        self.store.register(side)
        offered = re.findall(r"Candidate: (\S+)", command("apt-cache", "policy", "corosync").stdout)
        return any(side_of(version) != side for version in offered)


def requests(agent: Agent) -> Requests:
    node = Switcher(agent)
    store = node.store
    table: Requests = {
        "begin": node.begin, "facts": node.facts, "state": node.state, "keys": node.keys,
        "prepare": node.prepare, "restart": node.restart, "release": node.release,
        "offer": store.offer, "part": store.part, "orphans": node.orphans_disable,
        "features": lambda side: store.daemon_run(side, "corosync", "-v").stdout,
        "draft": store.draft, "receive": store.receive, "collect": store.collect,
        "keep": store.keep, "journal": store.journal_write, "install": store.install,
        "versions": store.versions, "test": lambda side: store.daemon_ask(side, "-t")[1],
        "silence": lambda: json.loads(remarks.ask(
            functools.partial(store.daemon_run, OURS), str(agent.file)))["silence_ms"],
        "starting": node.starting, "clients": _clients,
        "view": lambda: _view(agent), "feeds": _feeds,
        "groups": lambda: sorted({(group, at) for group, _, at in _members()}),
        "start": node.start, "replace": node.replace, "verify": node.verify,
        "resume": store.resume, "unmanaged": _unmanaged}
    return {f"switch_{name}": work for name, work in table.items()}
