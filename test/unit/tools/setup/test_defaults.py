#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""After the edit of an upgrade, this daemon reads a file as version 0.6.0 has read it before.

usage: test_defaults.py, in the build tree

Both real daemons read generated files.  These have each spelling of the settings, or with
DEFAULTS=all each combination.  upgrade.bash builds the old daemon.
"""
import itertools
import os
import random
import re
import subprocess
import sys
import tempfile
import unittest
from contextlib import nullcontext, suppress
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Iterator
from unittest.mock import patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure, Places  # noqa: E402
from corosync_setup.agent import clients, old_defaults, uidgid, upgrade  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.agent.files import text_read, text_write  # noqa: E402
from corosync_setup.cluster import equal_check  # noqa: E402
from corosync_setup.settings import Settings  # noqa: E402
sys.path.append(str(Path(__file__).resolve().parents[3] / "support"))
from saved import saved_variants  # noqa: E402

OLD = os.path.abspath(os.environ.get("RELEASED", "test/cluster/released") + "/a20f7210/corosync")
SEALINGS = ([], ["crypto_cipher:"], ["crypto_type: nss"], ["key: " + "k" * 200], ["secauth: off"],
            ["crypto_hash: none"], ["SECAUTH: On"], ["crypto_hash: sha1"],
            ["crypto_cipher: aes128 # fast", "crypto_hash: sha256"])
PROVIDERS = (None, [], ["provider:"], ["provider: corosync_ykd"], ["provider: none"],
             ["provider: corosync_votequorom # mine"], ["provder: corosync_votequorum"],
             ["provider: corosync_votequorum"], ['Provider: "Corosync_Votequorum"'])
NODES = "list", "network", "expected", "members", "loopback"
os.environ["RES_OPTIONS"] = "attempts:0"
needs_release = unittest.skipUnless(os.path.exists(OLD), "Version 0.6.0 is not built.")


def section(name: str, lines: list[str]) -> list[str]:
    return [f"{name} {{", *(f"  {line}" for line in lines), "}"]


def file_make(sealing: list[str], provider: list[str] | None, nodes: str, seed: int = 0) -> str:
    chance, totem = random.Random(seed), ["version: 2", "config_version: 7", *sealing]
    quorum = ["expected_votes: 3", *(provider or [])] if nodes == "expected" else provider
    parts = [["# caf\udce9"], [] if quorum is None else section("quorum", quorum)]
    if nodes in ("list", "loopback"):
        network = "192.0.2" if nodes == "list" else "127.0.0"
        parts.append(section("nodelist", [line for n in (1, 2, 3) for line in section(
            "node", [f"nodeid: {n}", f"ring0_addr: {network}.{n}"])]))
    elif nodes == "members":
        totem += ["transport: udpu", *section("interface", [
            "bindnetaddr: 192.0.2.0", *section("member", ["memberaddr: 192.0.2.1"])])]
    else:
        totem += section("interface", ["bindnetaddr: 192.0.2.0", "mcastaddr: 239.255.1.1"])
    parts.append(section("totem", totem))
    chance.shuffle(parts)
    newline = chance.choice(["\n", "\r\n"])
    return newline.join(sum(parts, [])) + newline


def cases() -> Iterator[tuple[Any, ...]]:
    if os.environ.get("DEFAULTS") == "all":
        return itertools.product(SEALINGS, PROVIDERS, NODES)
    return ((SEALINGS[(at + at // len(PROVIDERS)) % len(SEALINGS)], provider, nodes)
            for at, (nodes, provider) in enumerate(itertools.product(NODES, PROVIDERS)))


def meaning(file: Settings) -> tuple[bool, bool]:
    """The daemons of both versions tell these in the same way."""
    return (any("frames are encrypted" in each["text"] for each in file.said["reports"]),
            file.said["quorum"] is not None)


class Files(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.agent = Agent(Places(os.getcwd(), directory.name), [])
        self.agent.key_write(None, "ab" * 256)

    def read(self, text: str, program: str = "corosync") -> Settings:
        host: Any = SimpleNamespace(name="n")
        return Settings(host, text, self.agent.parse(text, program))

    def look(self, text: str, *engines: str) -> dict[str, Any]:
        return old_defaults.look(OLD, text, {*old_defaults.OWN_ENGINES, *engines})

    def file_check(self, text: str) -> None:
        found = self.look(text)
        old, new = self.read(text, OLD), self.read(found["text"])
        self.assertEqual(meaning(new), meaning(old))
        for file in old, new:
            self.assertEqual((file.is_encrypted, file.has_provider), meaning(old))
        self.assertIsNone(old.start_difference(new))
        self.assertEqual(new.version, 7)
        rest = iter(found["text"].split("\n"))
        kept = [line for line in text.split("\n")
                if not any(key.partition(".")[2] in line.lower() for key in found["changes"])]
        self.assertTrue(all(line in rest for line in kept))
        self.assertEqual(found["text"].count("#"), text.count("#"))
        self.assertEqual(self.look(found["text"])["text"], found["text"])

    @needs_release
    def test_each_file_keeps_its_meaning(self) -> None:
        for seed, case in enumerate(cases()):
            with self.subTest(case=case):
                self.file_check(file_make(*case, seed))

    @needs_release
    def test_the_same_text_means_something_else_without_the_edit(self) -> None:
        text = file_make([], None, "list")
        old, new = self.read(text, OLD), self.read(text)
        self.assertEqual((new.is_encrypted, new.has_provider), (True, True))
        self.assertIsNotNone(old.start_difference(new))

    @needs_release
    def test_the_provider_of_another_engine_stays(self) -> None:
        text = file_make(["secauth: on"], ["provider: mine"], "list")
        self.assertEqual(self.look(text, "mine")["text"], text)
        with self.assertRaisesRegex(Failure, "rename its file to mine.so"):
            self.look(text, "other")

    @needs_release
    def test_only_a_named_watchdog_needs_confirmation(self) -> None:
        for value, device in ("off", None), ("", None), ("/run/dog", "/run/dog"):
            text = file_make([], None, "list") + f"resources {{\nwatchdog_device: {value}\n}}\n"
            self.assertEqual(self.look(text)["watchdog"], device)

    @needs_release
    def test_an_encoding_that_only_the_release_reads(self) -> None:
        text = uidgid.TRIAL_FILE + "quorum {\nprovider: corosync_votequorum\n}\n"
        for data in saved_variants(text):
            self.agent.file.write_bytes(data)
            starts = subprocess.run(["./corosync", "--print", "-c", self.agent.file],
                                    capture_output=True).returncode == 0
            with self.subTest(data=data), \
                    nullcontext() if starts else self.assertRaisesRegex(Failure, "as UTF-8"):
                self.look(text_read(self.agent.file) or "")

    @needs_release
    def test_sync_is_no_remedy_for_one_text_with_two_meanings(self) -> None:
        text = file_make([], ["provider: corosync_votequorum"], "list")
        with self.assertRaisesRegex(Failure, "Write that key on all nodes"):
            equal_check([self.read(text, OLD), self.read(text)], Settings.start_difference)

    @needs_release
    def test_a_key_that_others_can_write_is_refused(self) -> None:
        key = self.agent.directory / "authkey"
        for mode, (is_used, sealing) in itertools.product((0o644, 0o620, 0o602), (
                (True, ["secauth: on"]), (True, ["secauth: on", f"keyfile: {key}"]),
                (False, ["secauth: on", "key: " + "k" * 200]), (False, []))):
            key.chmod(mode)
            with self.assertRaisesRegex(Failure, "chmod 400") if is_used and mode != 0o644 \
                    else nullcontext():
                old_defaults.key_check(OLD, file_make(sealing, None, "list"), key.parent)

    def test_loopback_encrypts_only_with_a_key(self) -> None:
        text = file_make([], None, "loopback")
        self.assertTrue(self.read(text).has_key_file)
        self.agent.key_write(None, None)
        self.assertFalse(self.read(text).is_encrypted)
        self.assertTrue(self.read(file_make([], None, "list")).has_key_file)

    def test_the_provider_can_be_set_and_deleted(self) -> None:
        host: Any = SimpleNamespace(call=lambda request, text: self.agent.parse(text))
        file = Settings(host, file_make([], None, "list")).assigned({"quorum.provider": "none"})
        self.assertFalse(file.has_provider)
        self.assertTrue(file.assigned({"quorum.provider": None}).has_provider)

    def test_the_file_fits_the_installed_daemon_after_a_failure(self) -> None:
        node = upgrade.Upgrader(self.agent)
        node.texts = "old", "new"
        for present, is_replaced, left in (("old", False, "old"), ("old", True, "new"),
                                           ("edited", True, "edited")):
            text_write(self.agent.file, present, 0o640)
            with patch.object(upgrade.versions, "has_old_defaults", lambda _: not is_replaced), \
                    suppress(Failure), node._defaults_written():
                self.assertEqual(text_read(self.agent.file), "new")
                raise Failure("apt has failed.")
            self.assertEqual(text_read(self.agent.file), left)
            self.assertEqual(self.agent.file.stat().st_mode & 0o777, 0o640)


class Clients(unittest.TestCase):
    def daemon(self, keys: dict[str, str], status: str = "") -> Any:
        return patch.multiple(clients, daemon_uid=lambda: 9, read=lambda path: status,
                              _keys=lambda *words: {key: value for key, value in keys.items()
                                                    if key.startswith(words[-1])})

    def test_only_a_living_program_with_both_flags_quits(self) -> None:
        for action, flags, state in itertools.product(
                ("quit", "restart"), ("", " quorum", " cmap", " quorum cmap"),
                ("running", "stopped", "waiting for quorum", "failed")):
            keys = {"policy": action + flags, "state": state, "name": "quit quorum"}
            with self.daemon({f"resources.process.7.{key}": keys[key] for key in keys}):
                self.assertEqual(len(clients.quitting()),
                                 action == "quit" and "quorum" in flags and state != "failed")

    def test_only_the_new_files_and_the_keys_of_programs_admit_a_client(self) -> None:
        for uid, gid, listed, origin in itertools.product(
                (0, 5, 9), (0, 50), ("uid.5", "uid.55", "gid.0", "gid.50"),
                ("program", "new files", "old files")):
            written = f"uidgid.config.{listed}"
            key = f"uidgid.{listed}" if origin == "program" else written
            with self.daemon({"stats.ipcs.service2.7.0x1.queued": "0", key: "1"},
                             f"Uid:\t1\t{uid}\t1\t1\nGid:\t1\t{gid}\t1\t1\n"):
                found = clients.locked_out([written] * (origin == "new files"))
            is_listed = origin != "old files" and listed in (f"uid.{uid}", f"gid.{gid}")
            self.assertEqual(len(found), uid == 5 and not is_listed)

    def test_the_daemon_and_the_tool_ignore_the_same_old_copies(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            file, folder = Path(directory, "corosync.conf"), Path(directory, "uidgid.d")
            file.write_text(uidgid.TRIAL_FILE)
            folder.mkdir()
            for uid, end in enumerate(("", ".conf", ".old.conf", *uidgid.OLD_COPIES), 100):
                (folder / f"site{end}").write_text(f"uidgid {{\nuid: {uid}\n}}\n")
            printed = subprocess.check_output(["./corosync", "--print", "-c", file], text=True,
                                              stderr=subprocess.DEVNULL)
            found = old_defaults.admitted("./corosync", uidgid.TRIAL_FILE, Path(directory))
        expected = {f"uidgid.config.uid.{uid}" for uid in (100, 101, 102)}
        self.assertEqual({*re.findall(r"^uidgid\S+", printed, re.M)}, expected)
        self.assertEqual({*found}, expected)


unittest.main()
