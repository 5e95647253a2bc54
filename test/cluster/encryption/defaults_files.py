# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""usage: defaults_files.py DAEMON DIRECTORY SEED COUNT

Generates configuration files, and compares what `corosync -t` says about encryption, quorum and the
failure timeout with the rules of corosync.conf(5).  The daemon also starts with each eighth file.
Run it in a network namespace that has the address 10.77.0.1.
"""
import json
import os
import random
import re
import subprocess
import sys
import threading
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

VOTEQUORUM = "corosync_votequorum"
DEFAULT_PROVIDERS = (None, "", "corosync_ykd")


def listed(*addresses: str) -> str:
    """A node may have two links, whose addresses a blank separates."""
    return "nodelist {\n" + "".join(
        f"node {{\nnodeid: {i}\nport: {5400 + i}\n"
        + "".join(f"ring{link}_addr: {a}\n" for link, a in enumerate(both.split())) + "}\n"
        for i, both in enumerate(addresses, 1)) + "}\n"


def interface(*lines: str) -> str:
    return "totem {\ninterface {\n" + "\n".join(lines) + "\n}\n}\n"


def members(*addresses: str) -> str:
    return interface(*(f"member {{\nmemberaddr: {a}\n}}" for a in addresses))


LOOPBACK = [listed("127.0.0.1"), listed("127.0.0.1", "127.3.2.1"), listed("::1", "::1"),
            listed("localhost"), listed("127.0.0.1 127.0.0.2"), members("127.0.0.1"),
            interface("bindnetaddr: 127.0.0.1")]
BEYOND = [listed("10.77.0.1"), listed("10.77.0.1", "10.77.0.2"), listed("fd77::1", "fd77::2"),
          listed("10.77.0.1", "127.0.0.1"), listed("127.0.0.1 10.77.0.1"),
          listed("10.77.0.1", "localhost.invalid"), members("10.77.0.1", "10.77.0.2"),
          interface("bindnetaddr: 10.77.0.0"), interface("bindnetaddr: eth0"),
          interface("bindnetaddr: 127.0.0.1", "broadcast: yes")]


class Case(NamedTuple):
    """None stands for a line or a file that is absent."""
    addresses: str
    secauth: str | None
    crypto_cipher: str | None
    crypto_hash: str | None
    key_source: str
    key_mode: int | None
    provider: str | None
    expected_votes: str | None
    token: str | None
    silence_timeout: str | None

    def lines(self, *keys: str) -> str:
        return "".join(f"{key}: {getattr(self, key)}\n" for key in keys
                       if getattr(self, key) is not None)

    def write(self, work: Path) -> None:
        key = work / ("named" if self.key_source == "keyfile" else "usual")
        for name in "named", "usual":
            (work / name).unlink(missing_ok=True)
        if self.key_mode is not None:
            key.write_text("k" * 128)
            key.chmod(self.key_mode)
        source = {"usual": "", "keyfile": f"keyfile: {key}\n", "key": f"key: {'k' * 64}\n"}
        quorum = self.lines("provider", "expected_votes")
        (work / "conf").write_text(
            f"totem {{\nversion: 2\ncluster_name: generated\n{source[self.key_source]}"
            + self.lines("secauth", "crypto_cipher", "crypto_hash", "token", "silence_timeout")
            + f"}}\n{self.addresses}logging {{\nto_syslog: no\n}}\n"
            + (quorum and f"quorum {{\n{quorum}}}\n"))


def draw(dice: random.Random) -> Case:
    def rare(*values: str) -> str | None:
        return dice.choice(values) if dice.random() < 0.3 else None
    return Case(
        dice.choice(dice.choice((LOOPBACK, BEYOND))), rare("", "on", "off"),
        rare("", "aes128", "none"), rare("", "sha256", "none"),
        dice.choice(("usual", "usual", "usual", "keyfile", "key")),
        dice.choice((None, None, None, 0o400, 0o400, 0o644, 0o602, 0o620)),
        dice.choice((None, None, None, None, "", VOTEQUORUM, "corosync_ykd", "none", "None",
                     "testquorum", dice.choice(("corosync_votequorom", "votequorum", "cpg")))),
        rare("2"), rare("2000"), rare("900"))


def encryption(case: Case) -> tuple[bool, str]:
    """Returns whether frames are encrypted, and a pattern for the refusal, if there is one."""
    words = (case.secauth, case.crypto_cipher, case.crypto_hash)
    is_missing = case.key_source != "key" and case.key_mode is None
    if any(words):
        is_on = any((word or case.secauth) in ("on", "aes128", "sha256") for word in words[1:])
    else:
        is_on = not (is_missing and case.key_source == "usual" and case.addresses in LOOPBACK)
    if is_on and is_missing:
        return True, "corosync-keygen" + ("" if any(words) else ".*crypto_cipher: none")
    is_writable = case.key_source != "key" and case.key_mode in (0o602, 0o620)
    return is_on, "other users can write" if is_on and is_writable else ""


def provider(case: Case) -> tuple[str, str]:
    """Returns the provider in effect, and a pattern for the refusal, if there is one."""
    has_votes = "nodelist" in case.addresses or case.expected_votes is not None
    if case.provider in ("none", "None", "testquorum"):
        return case.provider.lower(), ""
    if not case.provider and not has_votes and case.addresses in LOOPBACK:
        return "none", ""
    if case.provider in (*DEFAULT_PROVIDERS, VOTEQUORUM):
        return VOTEQUORUM, "" if has_votes else "expected_votes is missing.*provider: none"
    return str(case.provider), "no engine offers"


def check(command: list[str], case: Case) -> tuple[str, list[str]]:
    """Returns the kind of the case, and what contradicts the rules."""
    result = subprocess.run([*command, "-t", "--json"], capture_output=True, text=True, timeout=60)
    said: dict[str, Any] = json.loads(result.stdout)
    (is_on, key_refusal), (name, quorum_refusal) = encryption(case), provider(case)
    starts = not key_refusal and not quorum_refusal
    silence_ms = int(case.silence_timeout or int(case.token or 3000) * 3 // 2)
    words = (case.secauth, case.crypto_cipher, case.crypto_hash)
    expected = {"starts": starts, "status": 0 if starts else 8,
                "silence_ms": silence_ms if starts else 0,
                "on_loopback": case.addresses in LOOPBACK,
                "is_on": is_on, "is_default": not any(words),
                "provider": {"name": name, "is_default": case.provider in DEFAULT_PROVIDERS}}
    found = {**said, **said.get("encryption", {}), "status": result.returncode}
    faults = [f"{key} is {found.get(key)}, not {value}" for key, value in expected.items()
              if found.get(key) != value]
    faults += [f"no error matches {pattern}" for pattern in (key_refusal, quorum_refusal)
               if pattern and not re.search(f"^error: .*{pattern}", result.stderr, re.M)]
    return key_refusal or quorum_refusal or f"starts with {name}, encrypted: {is_on}", faults


def start_fate(command: list[str]) -> int | None:
    """Returns the exit status, or None if the daemon runs or waits for a name."""
    with subprocess.Popen([*command, "-f", "-p"], stderr=subprocess.PIPE, text=True) as daemon:
        limit = threading.Timer(60, daemon.kill)
        limit.start()
        assert daemon.stderr
        runs = any(re.search("Completed service|Waiting: ", line) for line in daemon.stderr)
        if runs:
            daemon.terminate()
        daemon.communicate()
        limit.cancel()
    return None if runs else daemon.returncode


def main(daemon: str, work: Path, seed: int, count: int) -> int:
    os.environ["COROSYNC_TOTEM_AUTHKEY_FILE"] = str(work / "usual")
    dice, kinds, failed = random.Random(seed), Counter[str](), 0
    for number in range(count):
        case = draw(dice)
        case.write(work)
        command = [daemon, "-c", str(work / "conf"), "-i", f"files{os.getpid()}",
                   "--run-dir", str(work / "run"), "--state-dir", str(work / "state"),
                   *(("--nodeid", "1") if "nodelist" in case.addresses else ())]
        kind, faults = check(command, case)
        kinds[kind] += 1
        if number % 8 == 0 and start_fate(command) != (None if kind.startswith("starts") else 8):
            faults.append("a start has another result")
        if faults:
            failed += 1
            print(f"# {case}: {'; '.join(faults)}")
    for kind, times in sorted(kinds.items()):
        print(f"# {times} files: {kind}")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])))
