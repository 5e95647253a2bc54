# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Collects both sets of Debian packages on a node.  Nothing is installed here."""
import hashlib
import re
import shutil
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator
from urllib.parse import unquote

from .. import Failure
from ..common.programs import command, must
from ..common.sides import OTHER, OURS, THEIRS, side_of
from .files import file_write

CACHE = Path("/var/cache/apt/archives")
NEEDED = "needed"
# With this, the packages leave the check of new defaults to the command.
CHECKED = {"COROSYNC_NEW_DEFAULTS": "yes"}
# The administrator may delete these, or tell dpkg to leave them out.
OPTIONAL = re.compile(r"/(etc|var|usr/share/(doc|doc-base|info|lintian|locale|man))/")


def is_newer(version: str, other: str) -> bool:
    return command("dpkg", "--compare-versions", version, "gt", other).returncode == 0


def identity(file: Path) -> tuple[str, str]:
    """Returns the name and the version."""
    name, _, rest = unquote(file.stem).partition("_")
    return name, rest.partition("_")[0]


def installed() -> dict[str, tuple[str, str]]:
    """Returns the version and dpkg's letters of state for each package of the two sides."""
    rows = (line.split() for line in must(
        "dpkg-query", "-Wf", "${source:Package} ${db:Status-Abbrev} ${Package} ${Version}\n"
    ).splitlines())
    return {row[2]: (row[3], row[1]) for row in rows
            if row[0] in ("corosync", "cluster-executive") and row[1][1] not in "nc"}


def missing() -> list[str]:
    """Returns the files of the installed packages that dpkg does not find."""
    report = command("dpkg", "--verify", *installed()).stdout
    return [path for path in re.findall(r"^missing +(/.*)", report, re.M)
            if not OPTIONAL.match(f"{path}/")]


@contextmanager
def configuration_kept(root: Path) -> Iterator[None]:
    """Even with --force-confold, dpkg replaces the unedited sample of another package."""
    file = root / "etc/corosync/corosync.conf"
    before = file.read_bytes() if file.is_file() else None
    try:
        yield
    finally:
        if before is not None and (after := file.read_bytes()) != before:
            # pmxcfs may have written the file meanwhile.
            samples = command("dpkg-query", "-Wf", "${Conffiles}", "corosync").stdout
            if hashlib.md5(after, usedforsecurity=False).hexdigest() in samples:
                file_write(file, before, file.stat().st_mode & 0o7777)


def needs(files: list[Path]) -> list[str]:
    """Returns the names of the packages on which these depend."""
    return sorted({name for file in files for name in re.findall(
        r"(?:^|[,|])\s*([\w.+-]+)", must("dpkg-deb", "--field", str(file), "Depends"))})


def index(directory: Path) -> str:
    """Returns the file that makes the directory a source for apt."""
    return "".join(f"{must('dpkg-deb', '--field', str(file))}Filename: ./{file.name}\n"
                   f"Size: {file.stat().st_size}\n"
                   f"SHA256: {hashlib.sha256(file.read_bytes()).hexdigest()}\n\n"
                   for file in sorted(directory.glob("*.deb")))


class Sources:
    """Directories with packages, the preferred one first, and after them the sources of apt."""

    def __init__(self, directories: list[Path]) -> None:
        self.directories = directories
        self.endings = "_all.deb", f"_{must('dpkg', '--print-architecture').strip()}.deb"

    def _files(self, directory: Path, name: str) -> dict[str, Path]:
        return {identity(file)[1]: file for file in directory.rglob(f"{name}_*")
                if file.name.endswith(self.endings) and file.parent.name != "partial"}

    def given(self, name: str) -> list[str]:
        """Returns the versions in the preferred directory."""
        return list(self._files(self.directories[0], name))

    def newest(self, name: str, side: str) -> str:
        """Returns a version, or nothing if that side does not have the package."""
        best = ""
        for directory in [*self.directories, None, CACHE]:
            for version in self._files(directory, name) if directory else re.findall(
                    r"\| *(\S+) \|.*Packages$", command("apt-cache", "madison", name).stdout, re.M):
                if side_of(version) == side and (not best or is_newer(version, best)):
                    best = version
            if best:
                break
        return best

    def fetch(self, name: str, version: str, to: Path) -> Path:
        to.mkdir(parents=True, exist_ok=True)
        for directory in [*self.directories, CACHE]:
            if file := self._files(directory, name).get(version):
                return Path(shutil.copyfile(file, to / file.name))
        done = command("env", "-C", str(to), "apt-get", "download", f"{name}={version}")
        if done.returncode != 0 or version not in self._files(to, name):
            raise Failure(f"apt cannot fetch {name} {version}. Run 'apt-get update', or put that "
                          f"package into the directory of --packages.\n{done.stderr.strip()}")
        return self._files(to, name)[version]


def _counterparts(sources: Sources, names: list[str], goal: str, to: Path) -> dict[str, Path]:
    """Our packages may need more of ours, of which apt knows nothing."""
    files = {}
    for name in names:
        if version := sources.newest(name, goal):
            files[name] = sources.fetch(name, version, to)
            wanted = re.findall(r"([\w.+-]+) \(\S+ (\S+)\)",
                                must("dpkg-deb", "--field", str(files[name]), "Depends"))
            names += {need for need, least in wanted if side_of(least) == OURS} - set(names)
    if "corosync" not in files:
        raise Failure("The packages for this machine are missing. " + (
            "Name the directory that 'make deb' has made with --packages." if goal == OURS else
            "Run 'apt-get update', or name a directory with them with --packages."))
    return files


def _extract(directory: Path) -> None:
    for file in directory.glob("*.deb"):
        must("dpkg-deb", "--extract", str(file), str(directory / "files"))


def collect(sources: Sources, goal: str, top: Path) -> None:
    """Fills a directory for each side, and NEEDED with other packages that the goal needs."""
    present = installed()
    for name, (_, state) in present.items():
        if state != "ii":
            raise Failure(f"The package {name} is on hold or not fully installed: see 'dpkg -l'.")
    leaving = [name for name in present if side_of(present[name][0]) != goal]
    files = _counterparts(sources, list(leaving), goal, top / goal)
    # Our daemon reads the node list, even if other nodes have to supply the remaining packages.
    _extract(top / goal)
    # The distribution's corosync-notifyd works with both sides.
    leaving = [name for name in leaving if name in files or goal == THEIRS]
    for name in leaving:
        sources.fetch(name, present[name][0], top / OTHER[goal])
    plan = command("apt-get", "--simulate", "--no-install-recommends", "install",
                   *map(str, files.values()), *(f"{n}-" for n in leaving if n not in files),
                   LC_ALL="C")
    if plan.returncode != 0:
        raise Failure(f"apt cannot install the packages:\n{(plan.stdout + plan.stderr).strip()}")
    if lost := set(re.findall(r"^Remv (\S+)", plan.stdout, re.M)) - set(leaving):
        raise Failure(f"apt would have to remove {', '.join(sorted(lost))}. Do that first.")
    for name, version in re.findall(r"^Inst (\S+) (?:\[\S+\] )?\((\S+)", plan.stdout, re.M):
        if name not in files:
            sources.fetch(name, version, top / NEEDED)
    _extract(top / OTHER[goal])
    _extract(top / NEEDED)
