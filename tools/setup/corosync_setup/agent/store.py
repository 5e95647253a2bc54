# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The stored packages of a node, and the exchange of their files.

A daemon works only with the libraries and tools of its own side, and dpkg is slow.  So these files
are diverted while dpkg works, and stay as they are.  `place` exchanges them within milliseconds, in
either direction, and `release` gives them back to dpkg.  Each function may be repeated.
"""
import atexit
import base64
import json
import os
import re
import shutil
import tempfile
from contextlib import suppress
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any
from urllib.parse import quote

from .. import Failure
from ..common.programs import command, must
from ..common.sides import HOME, OTHER, OURS, THEIRS, TITLES, side_of
from . import debs
from .files import file_write, text_read

SOURCE = "etc/apt/sources.list.d/corosync-switch.list"
KEY = "etc/corosync/authkey"
NO_REASON = ("It prints no reason, so see the system log. It needs crypto_hash beside "
             "crypto_cipher, for example.")
KEPT = "etc/apt/apt.conf.d/50corosync-switch"
COLLECTED = OURS, THEIRS, debs.NEEDED
PROGRAMS = "bin", "lib", "sbin", "usr/bin", "usr/lib", "usr/libexec", "usr/sbin"


def _content(path: Path) -> bytes | str | None:
    return os.readlink(path) if path.is_symlink() else path.read_bytes() if path.exists() else None


def _dpkg(*words: str) -> None:
    """The scripts of the packages cannot restart a service while systemctl is offline."""
    must("env", "SYSTEMD_OFFLINE=1", "DEBIAN_FRONTEND=noninteractive",
         *map("=".join, debs.CHECKED.items()), "dpkg", *words)


class Store:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.home = self.top = root / HOME
        self.journal = self.home / "journal"

    def draft(self) -> None:
        """What is collected from now on disappears with the agent, unless `keep` is called."""
        self.top = self.home.with_suffix(".new")
        shutil.rmtree(self.top, True)
        (self.top / "given").mkdir(parents=True)
        atexit.register(shutil.rmtree, self.top, True)

    def receive(self, name: str, data: str) -> None:
        with open(self.top / "given" / Path(name).name, "ab") as file:
            file.write(base64.b64decode(data))

    def collect(self) -> str | None:
        """Returns the reason of a failure, after which it can be repeated with more packages.

        A node that is at the goal already needs the other side for a rollback.
        """
        goal = OTHER[side_of(debs.installed()["corosync"][0])]
        directories = [self.top / "given", self.home, self.home.with_suffix(".old")]
        for name in COLLECTED:
            shutil.rmtree(self.top / name, True)
        try:
            debs.collect(debs.Sources(directories), goal, self.top)
        except Failure as error:
            return str(error)
        shutil.rmtree(self.top / "given")
        return None

    def _collected(self) -> dict[str, Path]:
        return {file.name: file for name in COLLECTED for file in (self.top / name).glob("*.deb")}

    def offer(self) -> dict[str, int]:
        """Returns the sizes of the collected packages, by the names of their files."""
        return {name: file.stat().st_size for name, file in self._collected().items()}

    def part(self, name: str, at: int, size: int) -> str:
        with open(self._collected()[name], "rb") as file:
            return base64.b64encode(os.pread(file.fileno(), size, at)).decode()

    def program_write(self, program: str) -> None:
        file_write(self.top / "corosync-setup", base64.b64decode(program), 0o755)

    def resume(self, program: str) -> None:
        """A run that goes on with a switch uses the packages of the first, but its own command."""
        self.top = self.home
        self.program_write(program)

    def keep(self, program: str) -> None:
        self.program_write(program)
        must("sync", "--file-system", str(self.top))
        old = self.home.with_suffix(".old")
        if self.home.exists():
            shutil.rmtree(old, True)
            self.home.rename(old)
        self.top = self.top.rename(self.home)
        shutil.rmtree(old, True)

    def journal_read(self) -> str | None:
        return text_read(self.journal)

    def journal_write(self, journal: dict[str, Any] | None) -> None:
        file_write(self.journal, None if journal is None else json.dumps(journal).encode(), 0o600)
        must("sync", "--file-system", str(self.home))

    def versions(self, side: str) -> dict[str, str]:
        return dict(map(debs.identity, (self.top / side).glob("*.deb")))

    def daemon_run(self, side: str, name: str, *words: str) -> CompletedProcess[str]:
        """Runs a program of a side without installing it.

        A host that lacks the key file gets it only after all checks, so these use another one.
        """
        trees = [self.top / name / "files" for name in (side, debs.NEEDED)]
        libraries = [str(path) for tree in trees for path in tree.glob("**/lib/*-linux-*")]
        needs_key = side == OURS and not os.path.lexists(self.root / KEY)
        with tempfile.NamedTemporaryFile(buffering=0) as key:
            key.write(os.urandom(256))
            return command(str(trees[0] / "usr/sbin" / name), *words,
                           LD_LIBRARY_PATH=":".join(libraries),
                           **{"COROSYNC_TOTEM_AUTHKEY_FILE": key.name} if needs_key else {})

    def daemon_ask(self, side: str, option: str) -> tuple[str, str]:
        """Lets the daemon of a side read the configuration and the key."""
        done = self.daemon_run(side, "corosync", option)
        if done.returncode != 0:
            raise Failure(f"The daemon of {TITLES[side]} refuses the configuration:\n"
                          + ((done.stderr or done.stdout).strip() or NO_REASON))
        return done.stdout, done.stderr

    def _paths(self, side: str) -> list[Path]:
        """Returns the files of a side as its packages spell them, which is all that dpkg knows."""
        tree = self.top / side / "files"
        if not (tree / "usr/sbin/corosync").exists():
            raise Failure(f"{self.top} is incomplete. Copy it from another node.")
        return [path.relative_to(tree) for part in PROGRAMS for path in (tree / part).rglob("*")
                if not path.is_dir() and path.suffix != ".py"]

    def _sources(self, side: str) -> dict[Path, Path]:
        """Returns the stored files by their real places: /lib may be a link to /usr/lib."""
        return {(self.root / path).parent.resolve() / path.name: self.top / side / "files" / path
                for path in self._paths(side)}

    def differing(self, side: str, units: bool) -> dict[Path, Path | None]:
        """Returns either the units of systemd or the other files that are not those of the side.

        Each has its stored file, or None if it must be deleted.
        """
        wanted = {**dict.fromkeys(self._sources(OTHER[side])), **self._sources(side)}
        return {target: source for target, source in sorted(wanted.items())
                if ("systemd" in target.parts) == units
                and _content(target) != (source and _content(source))}

    @staticmethod
    def place(files: dict[Path, Path | None]) -> None:
        for target, source in files.items():
            new = target.with_name(".corosync-switch")
            new.unlink(missing_ok=True)
            if source:
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(source, new, follow_symlinks=False)
                new.replace(target)
                continue
            target.unlink()
            with suppress(OSError):
                if "corosync" in target.parent.parts:
                    os.removedirs(target.parent)

    def dropped(self, side: str) -> set[Path]:
        """Returns the real places of the files that only the other side has."""
        return self._sources(OTHER[side]).keys() - self._sources(side).keys()

    def divert(self, on: bool) -> None:
        listed = must("dpkg-divert", "--list", f"/{HOME}/*").split()
        for path in sorted({*self._paths(OURS), *self._paths(THEIRS)}):
            if (f"/{path}" in listed) != on:
                must("dpkg-divert", "--local", "--no-rename", "--divert",
                     f"/{HOME}/diverted/{quote(str(path), safe='')}",
                     "--add" if on else "--remove", f"/{path}")

    def install(self, side: str) -> None:
        wanted, present = self.versions(side), debs.installed()
        if all(present.get(name) == (wanted[name], "ii") for name in wanted):
            return
        (self.home / "diverted").mkdir(exist_ok=True)
        self.divert(True)
        # Our libraries break the distribution's daemon, so it leaves first and returns last.
        # Those without a counterpart still do, until `release` removes them.
        files = sorted((self.top / side).glob("*.deb"), reverse=side == THEIRS)
        with debs.configuration_kept(self.root):
            _dpkg("--install", "--force-confold", "--auto-deconfigure",
                  *(["--force-breaks"] if side == THEIRS else []),
                  *map(str, [*(self.top / debs.NEEDED).glob("*.deb"), *files]))

    def release(self, side: str) -> None:
        """Also removes the packages that the other side lacks, as the last step.

        A rollback starts the services before it runs dpkg, so they must still find these packages.
        """
        wanted, present = self.versions(side), debs.installed()
        if surplus := [n for n in self.versions(OTHER[side]) if n in present and n not in wanted]:
            _dpkg("--remove", "--force-remove-reinstreq", *surplus)
        must("sync", "--file-system", str(self.root / "usr"))
        self.divert(False)
        # apt refuses to work after an interrupted dpkg, even if only triggers were left.
        command("dpkg", "--triggers-only", "--pending")
        shutil.rmtree(self.home / "diverted", True)

    def _needs_keep(self) -> None:
        needs = debs.needs(list((self.home / THEIRS).glob("*.deb")))
        file_write(self.root / KEPT, "".join(
            ["// 'corosync-setup switch --back' needs these packages.\n",
             *(f'APT::NeverAutoRemove:: "^{re.escape(name)}$";\n' for name in needs)]).encode(),
            0o644)

    def register(self, side: str) -> None:
        """Keeps apt from cleaning up our packages, and what the distribution's would need."""
        directory, source = self.home / OURS, self.root / SOURCE
        if side == THEIRS:
            (self.root / KEPT).unlink(missing_ok=True)
            source.unlink(missing_ok=True)
            return
        self._needs_keep()
        file_write(directory / "Packages", debs.index(directory).encode(), 0o644)
        file_write(source, f"deb [trusted=yes] file:{directory} ./\n".encode(), 0o644)
        command("apt-get", "update", "--no-list-cleanup", f"--option=Dir::Etc::SourceList={source}",
                "--option=Dir::Etc::SourceParts=-")

    def upgraded(self, given: Path) -> None:
        """The stored packages follow an upgrade, because a rollback needs the installed ones."""
        if not self.home.is_dir():
            return
        directory = self.home / OURS
        for file in given.iterdir():
            if (name := debs.identity(file)[0]) in debs.installed():
                for old in directory.glob(f"{name}_*.deb"):
                    old.unlink()
                shutil.copy(file, directory)
        self._needs_keep()
        # The stored command of 0.2.0 would not remove the source on the way back.
        if (self.root / SOURCE).exists():
            self.register(OURS)
