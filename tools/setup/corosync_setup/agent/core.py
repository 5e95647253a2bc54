# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The lock, the configuration and the daemon of a host."""
import fcntl
import functools
import json
import os
import pwd
import re
import shutil
import socket
import stat
import subprocess
import tempfile
import time
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Callable, Iterator, Mapping

from .. import Failure, Places
from ..common import probe
from ..common.checks import Check, Refusal, old_version_refusal
from ..common.edit import Text
from ..common.programs import command
from ..common.protocol import SILENCE_S
from . import versions
from .files import Owner, file_read, file_write, owner_of, text_read, text_write

LOCK_PATIENCE_S = 5
Requests = Mapping[str, Callable[..., Any]]


@contextmanager
def trial(text: str, **environment: str
          ) -> Iterator[tuple[Path, Callable[..., subprocess.CompletedProcess[str]]]]:
    """Gives a text to the daemon.  The host may not have the secret key yet, so it gets another."""
    with tempfile.TemporaryDirectory() as directory:
        file, key = Path(directory, "corosync.conf"), Path(directory, "authkey")
        file.write_bytes(text.encode(errors="surrogateescape"))
        key.write_bytes(os.urandom(256))
        key.chmod(0o400)
        yield file, functools.partial(command, COROSYNC_TOTEM_AUTHKEY_FILE=str(key),
                                      **(environment or _resolver_options(text)))


def _resolver_options(text: str) -> dict[str, str]:
    """Keeps the daemon from waiting for a silent name server again with each link and file."""
    lookups = probe.lookups_start(probe.host_names(text))
    silent = [each for each in lookups if not each.result() and not each.is_answered]
    if not silent:
        return {}
    return {"RES_OPTIONS": probe.NO_NAME_SERVER if silent == lookups else probe.SHORT_TIMEOUT}


def _key_file_taken(content: str) -> tuple[str, str] | None:
    """Returns the text without totem.keyfile, and that path, if the host lacks the file."""
    with suppress(Failure):
        text = Text(content)
        for item in text.find("totem.keyfile")[-1:]:
            path = text.bare_value(item)
            if not os.path.exists(os.path.join("/", path)):
                text.assign("totem.keyfile", None)
                return text.text, path
    return None


def _ids_of_names(keys: str) -> str:
    """Returns the lines for the ids that the daemon makes from host names."""
    ids = {f"nodelist.node.{position}.": number for position, number in
           enumerate(json.loads(keys.partition("\n")[0])["nodeids"]) if number}
    return "".join(f"{node}nodeid (u32) = {number}\n" for node, number in ids.items()
                   if f"\n{node}" in keys and f"\n{node}nodeid " not in keys)


def _without_trial(said: dict[str, Any], file: Path) -> dict[str, Any]:
    """The reports must not name the temporary files."""
    return {**said, "reports": [
        {**each, "text": re.sub(re.escape(str(file)) + r"(:\d+)?: ", "", each["text"])}
        for each in said["reports"] if f"{file.parent}/authkey" not in each["text"]]}


def _needs_no_key(said: dict[str, Any], file: Path) -> bool:
    """On loopback, the default is to encrypt only if the usual key file exists."""
    encryption = said.get("encryption", {})
    return bool(said.get("on_loopback") and encryption["is_default"]
                and encryption["key_file"] == f"{file.parent}/authkey")


def _places_here(places: Places) -> Places:
    """The host may have an installation with another prefix than the command's machine."""
    if not os.path.exists(f"{places.programs}/corosync"):
        with suppress(OSError):
            script = Path(shutil.which("corosync-setup") or "").read_text(errors="replace")
            if found := re.search(r'Places\("(.*)", "(.*?)"\)', script):
                return Places(*found.groups())
    return places


def daemon_uid() -> int:
    """Returns the user of the running daemon, or else that of its unit."""
    unit = dict(re.findall(r"(\w+)=(.+)", command(
        "systemctl", "show", "--property=MainPID,User", "corosync").stdout))
    with suppress(OSError):
        status = Path(f"/proc/{unit.get('MainPID', 0)}/status").read_text(errors="replace")
        return int(re.findall(r"^Uid:\s+\d+\s+(\d+)", status, re.M)[0])
    user = unit.get("User", "0")
    with suppress(KeyError):
        return int(user) if user.isdecimal() else pwd.getpwnam(user).pw_uid
    return 0


def _key_owner(file: Path) -> Owner | None:
    """Returns the owner for a new key in this file, or None if the file is missing.

    The old owner stays if that is root or the agent's user.  In all other cases the daemon's user
    gets the file, so that an unrelated account cannot read the new key.
    """
    old = owner_of(file)
    if not old or old.uid in (0, os.geteuid()):
        return old
    return old._replace(uid=daemon_uid())


def proxmox_refuse() -> None:
    # A look at that directory itself would hang or fail with pmxcfs.
    if "pve" in os.listdir("/etc"):
        raise Refusal(Check.PROXMOX,
                      "This is a node of Proxmox, where corosync.conf belongs to pmxcfs. "
                      "Use pvecm.")


class Agent:
    def __init__(self, places: Places, connection: list[str]) -> None:
        os.environ["PATH"] = f"{os.environ.get('PATH', os.defpath)}:/usr/sbin:/usr/local/sbin"
        places = _places_here(places)
        self.directory = Path(places.configuration)
        self.file = self.directory / "corosync.conf"
        self.file_before = self.directory / "corosync.conf.old"
        self.connection = connection
        self.silence_s = 0      # if set, the agent ends when no line comes for so long
        os.environ["PATH"] = f"{places.programs}:{os.environ['PATH']}"

    def lock(self, patience_s: int = LOCK_PATIENCE_S) -> None:
        """The agent of an interrupted run may still be finishing its last request."""
        directory = os.open(self.directory, os.O_RDONLY)
        for _ in range(patience_s * 20):
            with suppress(BlockingIOError):
                return fcntl.flock(directory, fcntl.LOCK_EX | fcntl.LOCK_NB)
            time.sleep(0.05)
        holders = re.findall(rf"FLOCK +\w+ +WRITE +(\d+) \w+:\w+:{os.fstat(directory).st_ino} ",
                             Path("/proc/locks").read_text())
        raise Refusal(Check.CONCURRENT_COMMAND, "Another corosync-setup is running on this machine"
                      + "".join(f" as process {pid}" for pid in holders[:1])
                      + ", or two names in the node list lead to this machine. If the machine of "
                      f"that command has failed, try again in {SILENCE_S} s.")

    def beats_expect(self, silence_s: int) -> None:
        """The command status sends no heartbeats, so the other commands ask for this."""
        self.silence_s = silence_s

    def begin(self) -> dict[str, object]:
        proxmox_refuse()
        return self.enter()

    def enter(self) -> dict[str, object]:
        """A command that greets so must leave the files of Proxmox alone."""
        if old := versions.too_old():
            raise old_version_refusal([f"This machine {old}."])
        return self.take()

    def take(self) -> dict[str, object]:
        """Locks the host, whichever version it has."""
        if self.directory.is_dir():
            self.lock()
        return {**self.look(), "lacks_package": not shutil.which("corosync-setup")}

    def look(self) -> dict[str, object]:
        def service(question: str, name: str) -> bool:
            return command("systemctl", question, name).returncode == 0

        text = text_read(self.file)
        return {"hostname": socket.gethostname(),
                "ssh_address": self.connection[2] if len(self.connection) > 2 else None,
                "text": text, "text_before": text_read(self.file_before),
                "mode": 0o644 if text is None else stat.S_IMODE(self.file.stat().st_mode),
                "active": service("is-active", "corosync"),
                "enabled": service("is-enabled", "corosync")}

    def parse(self, text: str, program: str = "corosync") -> str:
        keys = self.check(text, program)
        return keys + _ids_of_names(keys)

    def check(self, text: str, program: str = "corosync", **environment: str) -> str:
        """Returns the daemon's JSON object in one line, and then the keys."""
        with trial(text, **environment) as (file, run):
            done = run(program, "--json", "--print", "-c", str(file))
        if done.returncode != 0 and (named := _key_file_taken(text)):
            keys = self.check(named[0], program, **environment)
            return f"{keys}totem.keyfile (str) = {named[1]}\n"
        if done.returncode != 0:
            raise Refusal(Check.INVALID_SETTING, "The daemon does not accept the configuration:\n"
                          + done.stderr.replace(f"{file.parent}/", "").strip())
        line, _, keys = done.stdout.partition("\n")
        said = _without_trial(json.loads(line), file)
        if _needs_no_key(said, file) and not os.path.exists(self.directory / "authkey"):
            said["encryption"]["is_on"] = False
        return f"{json.dumps(said)}\n{keys}"

    def text_write(self, text: str | None, mode: int, before: str | None) -> None:
        text_write(self.file_before, before, mode)
        text_write(self.file, text, mode)

    def key_read(self, path: str | None) -> str | None:
        data = file_read(self.directory / (path or "authkey"))
        return None if data is None else data.hex()

    def key_time(self, path: str | None) -> float:
        return (self.directory / (path or "authkey")).stat().st_mtime

    def key_write(self, path: str | None, key: str | None) -> None:
        file = self.directory / (path or "authkey")
        if key is None:
            file_write(file, None, 0)
        else:
            file_write(file, bytes.fromhex(key), 0o400, _key_owner(file))

    def members(self) -> list[tuple[int, list[str]]]:
        """Returns each node that the daemon has met, with its addresses."""
        keys = command("corosync-cmapctl", "runtime.members.").stdout
        return [(int(number), re.findall(r"ip\((.*?)\)", addresses))
                for number, addresses in re.findall(r"(\d+)\.ip \(str\) = (.*ip.*)", keys)]

    def addresses(self) -> dict[str, str]:
        """Returns the addresses that the daemon uses, by the numbers of their links."""
        text = command("corosync-cfgtool", "-s").stdout
        return dict(re.findall(r"LINK ID (\d).*\s+addr\s+= ([\da-f]*[.:]\S+)", text))

    def joined(self) -> list[int]:
        keys = command("corosync-cmapctl", "runtime.members.").stdout
        return [int(n) for n in re.findall(r"(\d+)\.status \(str\) = joined", keys)]

    def status(self) -> tuple[list[int], bool]:
        """Returns the members, and whether they have quorum."""
        members = self.joined()
        return members, bool(members) and command("corosync-quorumtool", "-si").returncode != 2
