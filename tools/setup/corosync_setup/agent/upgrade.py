# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Installs newer packages while the old daemon runs."""
import atexit
import base64
import os
import shutil
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Iterator

from .. import Failure
from ..common.checks import Check, Refusal
from ..common.programs import command_within, must
from ..common.sides import OURS, side_of
from . import debs, obstacles, old_defaults, replica_users, versions
from .core import Agent, Requests, daemon_uid, proxmox_refuse
from .files import text_read
from .store import Store

# dpkg is never cut short.  Its scripts restart nothing while systemctl is offline.
QUIET = {"SYSTEMD_OFFLINE": "1", "DEBIAN_FRONTEND": "noninteractive"}
# With this, the packages replace a version before 0.6.0.
ALL_STOPPED = {"COROSYNC_ALL_NODES_STOPPED": "yes"}


class Upgrader:
    def __init__(self, agent: Agent) -> None:
        self.agent = agent
        self.texts: tuple[str, str] | None = None       # corosync.conf, and its replacement
        self.words: list[str] = []
        self.unclear: list[str] | None = None           # the replicas that the user was told of

    def _apt(self, *options: str, **environment: str) -> None:
        done = command_within(None, "apt-get", "--yes", "--no-remove", "--no-install-recommends",
                              *options, "--option=Dpkg::Options::=--force-confold", *self.words,
                              **QUIET, **debs.CHECKED, **environment)
        if done.returncode != 0:
            raise Failure("apt cannot install the packages:\n"
                          + (done.stdout + done.stderr).strip())

    def plan(self, files: dict[str, str]) -> tuple[str, bool]:
        """Returns the new version, and whether the node still needs it."""
        os.umask(0o022)
        if not shutil.which("dpkg") or "corosync" not in (present := debs.installed()):
            raise Failure("The upgrade needs a corosync that was installed as a Debian package.")
        self.given = Path(tempfile.mkdtemp())
        atexit.register(shutil.rmtree, self.given, True)
        self.given.chmod(0o755)
        sources = debs.Sources([self.given])
        for name, data in files.items():
            if name.endswith(sources.endings):
                (self.given / Path(name).name).write_bytes(base64.b64decode(data))
        offered = {name: versions for name in present if (versions := sources.given(name))}
        if len(offered.get("corosync", ())) != 1 or side_of(
                version := offered["corosync"][0]) != OURS:
            raise Failure("The directory must contain exactly one version of the packages for this "
                          "architecture.")
        if debs.is_newer(present["corosync"][0], version):
            raise Refusal(Check.DOWNGRADE,
                          f"It has {present['corosync'][0]}, which is newer than {version}.")
        self.words = [*(f"--with-source={file}" for file in self.given.iterdir()), "install",
                      *(f"{name}={version}" for name in offered)]
        self._apt("--simulate")
        program = f"/proc/{obstacles.show('corosync', 'MainPID')[0]}/exe"
        return version, any(present[name] != (version, "ii") for name in offered) or (
            os.path.exists(program) and os.readlink(program).endswith(" (deleted)"))

    def defaults(self) -> dict[str, Any] | None:
        """Returns None unless the node has a file, and a daemon with the old defaults."""
        program, text = versions.with_old_defaults(), text_read(self.agent.file)
        if not program or text is None:
            return None
        found = old_defaults.look(program, text, old_defaults.engines())
        old_defaults.key_check(program, text, self.agent.directory)
        if found["changes"]:
            self.texts = text, found["text"]
        entries, self.unclear = replica_users.plan(self.agent.file, daemon_uid())
        return {**found, "admitted": old_defaults.admitted(program, text, self.agent.directory),
                "replicas": entries, "unclear": self.unclear}

    def _replicas_admit(self) -> None:
        """Looks again, because replicas may have started while other nodes were upgraded."""
        if self.unclear is None:
            return
        try:
            unclear = replica_users.admit(self.agent.file, daemon_uid()).obstacles
        except OSError as error:
            raise Failure(f"The running replicas cannot be added to uidgid.d: {error}") from None
        if new := [line for line in unclear if line not in self.unclear]:
            raise Failure("\n".join([*new, "Run the command again."]))

    @contextmanager
    def _defaults_written(self) -> Iterator[None]:
        """The file comes first, so that the new daemon never starts without it, also after a boot.

        The old daemon refuses to reload another provider.  So its file returns if it stays.
        """
        if not self.texts:
            yield
            return
        old, new = self.texts
        if text_read(self.agent.file) != old:
            raise Failure("corosync.conf has changed since the command checked it.")
        mode, before = self.agent.file.stat().st_mode & 0o7777, text_read(self.agent.file_before)
        try:
            self.agent.text_write(new, mode, old)
            yield
        except Failure:
            if versions.has_old_defaults("corosync"):
                self.agent.text_write(old, mode, before)
            raise

    def install(self, all_are_stopped: bool = False) -> None:
        """After a power failure within dpkg, apt demands that dpkg first completes what it can."""
        if any(Path("/var/lib/dpkg/updates").glob("[0-9]*")):
            command_within(None, "dpkg", "--force-confold", "--configure", "--pending", **QUIET)
        self._replicas_admit()
        with self._defaults_written(), debs.configuration_kept(Path("/")):
            self._apt(**ALL_STOPPED if all_are_stopped else {})
        must("systemctl", "daemon-reload")
        Store(Path("/")).upgraded(self.given)


def _is_stopped(agent: Agent) -> bool:
    """A daemon may also run outside systemd, and Pacemaker's start would start the daemon."""
    states = obstacles.show("corosync", "ActiveState") + obstacles.show("pacemaker", "ActiveState")
    return {*states} <= {"inactive", "failed"} and not agent.joined()


def requests(agent: Agent) -> Requests:
    def begin() -> dict[str, object]:
        proxmox_refuse()
        return agent.take()

    node = Upgrader(agent)
    return {"upgrade_begin": begin, "upgrade_too_old": versions.too_old,
            "upgrade_is_stopped": lambda: _is_stopped(agent),
            "upgrade_plan": node.plan, "upgrade_defaults": node.defaults,
            "upgrade_install": node.install}
