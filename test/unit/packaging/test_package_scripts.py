#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The scripts of the packages never stop a running daemon if the new one would not start.  They
refuse to replace a version before 0.6.0, or one whose file gets another meaning.  dpkg tells a
configured file from the sample, and loses none.

The scripts run with their paths moved into a temporary directory.  The daemon of this build
checks the files, and the service manager is a mock.  dpkg and apt install stand-in packages into
another temporary directory.  test/package has the tests with real packages.

Environment:  FILE_COUNT  how many files are drawn for the comparison with release 0.6.0
              RELEASED    the directory of the releases that the upgrade tests have built
"""
import itertools
import json
import mmap
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from saved import saved_variants  # noqa: E402

TOP = Path(__file__).resolve().parents[3]
GOOD = """totem {
    version: 2
    cluster_name: test
}
nodelist {
    node {
        nodeid: 1
        ring0_addr: 127.0.0.1
    }
}
quorum {
    provider: corosync_votequorum
}
"""
SAMPLE = (TOP / "debian/corosync.conf").read_text()
PREINST = subprocess.check_output([TOP / "packaging/preinst"], text=True)
BROKEN = GOOD + "}\n"
ENCRYPTED = GOOD.replace("version: 2", "version: 2\ncrypto_cipher: aes256\ncrypto_hash: sha256")
SILENT = GOOD.replace("127.0.0.1", "203.0.113.251")
CLEAR = SILENT.replace("version: 2", "version: 2\ncrypto_cipher: none\ncrypto_hash: none")
RELEASE = Path(os.environ.get("RELEASED", "test/cluster/released"), "a20f7210").resolve()
MOVED = r"/etc/|/run/|/usr/share/corosync|/usr/sbin/corosync|/usr/bin/pmxcfs"
RESTART = "deb-systemd-invoke restart corosync.service"
STALE = "stale-programs"
OVERRIDE = {"COROSYNC_ALL_NODES_STOPPED": "yes"}
CONFIRMED = {"COROSYNC_NEW_DEFAULTS": "yes"}
STEPS = {"encryption": "crypto_cipher: none", "provider": "provider: none", "key": "chmod 400",
         "watchdog": "resources.watchdog_device"}
TOO_OLD = [f"3.99+0.{minor}.0-1" for minor in range(1, 6)]
NEW_ENOUGH = "3.1.7-1", "3.1.9-pve1", "3.99+0.6.0-1", "3.99+0.6.0-1+mine1", "3.99+0.10.0-1"
# The text of the option -v in the programs.
BANNER = "Corosync Cluster Engine, version '{}'\nCopyright (c) 2026 The cluster executive authors\n"
OLD_BANNERS = BANNER.format("%s"), BANNER.format("3.99+0.2.0"), BANNER.format("3.99+0.5.0")
OTHER_BANNERS = (BANNER.format("3.99+0.6.0"), BANNER.format("3.99+0.10.0"),
                 "Corosync Cluster Engine, version '%s'\n\0Copyright (c) 2006-2021 Red Hat, Inc.\n")
CONTROL = {fields["Package"]: fields for part in (TOP / "debian/control").read_text().split("\n\n")
           if "Package" in (fields := dict(re.findall(r"^([\w-]+):\s*(.*(?:\n .*)*)", part, re.M)))}
LIBRARIES = [name for name, fields in CONTROL.items() if fields.get("Section") == "libs"]


def package_build(tree: Path, name: str, version: str, files: dict[str, str],
                  relations: str = "") -> str:
    control = (f"Package: {name}\nVersion: {version}\nArchitecture: all\n{relations}"
               "Maintainer: none\nDescription: none\n")
    for path, text in {"DEBIAN/control": control, **files}.items():
        (tree / path).parent.mkdir(parents=True, exist_ok=True)
        (tree / path).write_text(text)
        (tree / path).chmod(0o755 if text.startswith("#!") else 0o644)
    (tree / "DEBIAN").chmod(0o755)
    subprocess.run(["dpkg-deb", "-Znone", "--root-owner-group", "--build", tree, f"{tree}.deb"],
                   check=True, stdout=subprocess.DEVNULL)
    return f"{tree}.deb"


def dpkg_in(root: Path) -> list[str]:
    (root / "var/lib/dpkg").mkdir(parents=True)
    (root / "var/lib/dpkg/status").touch()
    return ["dpkg", f"--root={root}", f"--log={root}/log", "--force-not-root",
            "--force-script-chrootless", "--force-unsafe-io", "--force-bad-path",
            "--refuse-confold,confdef,confnew"]


class Machine(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        (self.root / "run/systemd/system").mkdir(parents=True)
        for name in "postinst", "prerm":
            self.script(name, (TOP / f"debian/corosync.{name}").read_text())
        self.script("version-check", PREINST)
        spec = (TOP / "packaging/corosync.spec").read_text().replace("%{_datadir}", "/usr/share")
        self.script("posttrans", "#!/bin/sh\n" + re.search(r"%posttrans\n(.*?)\n\n", spec, re.S)[1])
        self.script("usr/share/corosync/restart-check", re.sub(
            "#!.*", "#!/usr/bin/env -S python3 -B",
            (TOP / "packaging/restart-check").read_text(), 1))
        for path in "bin/deb-systemd-invoke", "bin/invoke-rc.d", f"usr/share/corosync/{STALE}":
            self.program(path, f'echo "${{0##*/}}" "$@" >> {self.root}/calls')
        # As in systemd, the properties of the new unit are visible only after a reload.
        self.program("bin/systemctl", f"""cd {self.root}; case $* in
            *daemon-reload) cp unit loaded ;; show*) cat loaded ;; *) echo "$@" >> calls ;; esac""")
        self.conf = self.write("etc/corosync/corosync.conf", GOOD)
        self.program("usr/sbin/corosync", f"""PATH={os.defpath}
            export COROSYNC_MAIN_CONFIG_FILE="${{COROSYNC_MAIN_CONFIG_FILE-{self.conf}}}"
            exec {Path("corosync").resolve()} --run-dir {self.root}/run "$@\"""")
        self.program("etc/init.d/corosync", "exit 1")
        self.program("bin/corosync-cpgtool", "echo GRP_NAME,PID,NODEID")
        self.program("bin/corosync-cfgtool", "echo Local node ID 1")
        self.program("bin/corosync-cmapctl", f"cat {self.write('keys', '')}")
        (self.root / "usr/share/corosync/corosync_setup").symlink_to(
            TOP / "tools/setup/corosync_setup")
        self.broken = self.write("broken.conf", BROKEN)
        self.unit()

    def write(self, name, text, mode=0o600):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)
        return path

    def moved(self, text: str) -> str:
        text = re.sub(MOVED, lambda found: f"{self.root}{found[0]}",
                      text.replace("${DPKG_ROOT-}", ""))
        return text.replace(f"$(dpkg-realpath {self.root}",
                            f"{self.root}$(dpkg-realpath --root {self.root} ")

    def script(self, name, text):
        self.write(name, self.moved(text), 0o755)

    def program(self, name, text):
        self.write(name, f"#!/bin/sh\n{text}\n", 0o755)

    def unit(self, command="DAEMON -f $COROSYNC_OPTIONS $OPTIONS", **properties):
        command = command.replace("DAEMON", f"{self.root}/usr/sbin/corosync")
        start = f"{{ path={command.split()[0]} ; argv[]={command} ; ignore_errors=no ; pid=0 }}"
        properties = {"MainPID": os.getpid(), "ExecStart": start, "User": "", "Group": "",
                      "Environment": "COROSYNC_OPTIONS= OPTIONS=", **properties}
        self.write("unit", "".join(f"{name}={value}\n" for name, value in properties.items())
                   + "".join(f"EnvironmentFiles={self.root}/etc/{name} (ignore_errors=yes)\n"
                             for name in ("default/corosync", "sysconfig/corosync", "more/*")))

    def refusal(self, word, **environment):
        done = subprocess.run([self.root / "version-check", word], capture_output=True, text=True,
                              env={"PATH": f"{self.root}/bin:{os.environ['PATH']}",
                                   **environment})
        self.assertEqual(done.returncode, int(bool(done.stderr)), done.stderr)
        return done.stderr


class Scripts(Machine):
    def calls(self, script="postinst", words=("configure", "3.1.7-1")):
        calls = self.write("calls", "")
        done = subprocess.run([self.root / script, *words], capture_output=True, text=True,
                              env={"PATH": f"{self.root}/bin:{os.environ['PATH']}"}, timeout=100)
        self.said = done.stderr
        self.assertEqual(done.returncode, 0, self.said)
        return calls.read_text().splitlines()

    def assert_restarts(self, restart=RESTART):
        self.assertEqual((self.calls(), self.said), ([restart, STALE], ""))

    def assert_keeps(self, cause, *how):
        self.assertEqual(self.calls(*how), [])
        self.assertIn(str(cause), self.said)
        self.assertIn("NOT restarted", self.said)

    def test_a_good_file_restarts(self):
        self.assert_restarts()

    def test_the_file_of_options_is_made_once(self):
        self.assert_restarts()
        options = self.root / "etc/default/corosync"
        self.assertIn("\n#OPTIONS=", options.read_text())
        options.write_text("OPTIONS=-p\n")
        self.assert_restarts()
        self.assertEqual(options.read_text(), "OPTIONS=-p\n")

    def test_a_refused_file_does_not(self):
        self.conf.write_text(BROKEN)
        for action in "configure", "abort-upgrade", "abort-deconfigure", "abort-remove":
            self.assert_keeps(f"{self.conf}:14", "postinst", (action, "3.99+0.6.0-1"))
        self.assertIn("complete the upgrade", self.said)
        self.assertNotIn("Corosync 3", self.said)

    def test_the_key_is_checked(self):
        key = self.root / "key"
        self.conf.write_text(ENCRYPTED)
        self.unit(Environment=f'"A=b c" COROSYNC_TOTEM_AUTHKEY_FILE={key}')
        self.assert_keeps(key)
        self.write("key", "short")
        self.assert_keeps(key)
        key.write_bytes(bytes(range(256)))
        self.assert_restarts()

    def test_a_daemon_that_would_wait_is_no_replacement(self):
        self.conf.write_text(CLEAR.replace(
            "nodelist {", "nodelist {\nnode {\nnodeid: 2\nring0_addr: 203.0.113.252\n}"))
        self.assert_keeps("would wait")

    def test_a_program_that_would_end_keeps_the_daemon(self):
        for policy in "restart quorum", "quit":
            self.write("keys", f"resources.process.7.policy (str) = {policy}\n")
            self.assert_restarts()
        self.write("keys", "resources.process.7.policy (str) = quit quorum\n")
        self.assert_keeps("(process 7) has SAM's policy QUORUM_QUIT")

    def test_the_advice_over_corosync_3(self):
        self.conf.write_text(BROKEN)
        with open(self.write("libknet.so.1", "x"), "r+b") as file, mmap.mmap(file.fileno(), 1):
            self.assert_keeps(self.conf)
        for text in ("no program can connect anew", "all nodes must switch together",
                     "corosync-setup switch"):
            self.assertIn(text, self.said)
        guide = (TOP / "docs/from-the-distribution.md").read_text()
        self.assertIn("\n## " + re.search(r'see "(.*?)"', self.said)[1] + "\n", guide)

    def test_the_options_of_environment_files_count(self):
        for name, text in (("default/corosync", 'COROSYNC_OPTIONS="-p -c @"\n'),
                           ("default/corosync", " OPTIONS = -p \\\n -c @ \r\n#OPTIONS=\n"),
                           ("default/corosync", "OPTIONS='-c \"@\"'\nexport OPTIONS=\n"),
                           ("sysconfig/corosync", 'A="\nB=c"\nCOROSYNC_MAIN_CONFIG_FILE=@'),
                           ("more/file", 'OPTIONS=-p\nOPTIONS="-c \\"@\\""')):
            with self.subTest(text):
                self.conf.write_text(GOOD)
                path = self.write(f"etc/{name}", text.replace("@", str(self.broken)))
                self.assert_keeps(self.broken)
                self.conf.write_text(BROKEN)
                self.broken.write_text(GOOD)
                self.assert_restarts()
                self.broken.write_text(BROKEN)
                path.unlink()

    def test_a_refused_option_counts(self):
        self.write("etc/default/corosync", "OPTIONS=--unknown")
        self.assert_keeps("--unknown")

    def test_drop_ins_count(self):
        self.program("bin/wrapper", f"echo wrapper >> {self.root}/calls")
        for command in ("DAEMON -f -c broken.conf", "DAEMON -f --config=${NAME}.conf",
                        f"{self.root}/bin/wrapper -c 1 DAEMON -f $OPTIONS",
                        f"{self.root}/bin/wrapper start"):
            with self.subTest(command):
                self.unit(command, WorkingDirectory=self.root,
                          Environment='NAME=broken "OPTIONS=-c broken.conf"')
                self.assert_keeps("broken.conf:14")

    def test_a_failed_check_does_not_restart(self):
        self.unit(User="no-such-user")
        self.assert_keeps("no-such-user")
        self.unit()
        self.program("usr/sbin/corosync", "kill -KILL $$")
        self.assert_keeps("status -9")

    def test_nothing_is_checked_without_a_running_daemon(self):
        self.conf.write_text(BROKEN)
        self.unit(MainPID=0)
        self.assert_restarts()
        self.assertEqual(self.calls("postinst", ("configure", "")),
                         ["deb-systemd-invoke start corosync.service", STALE])

    def test_without_systemd(self):
        (self.root / "run/systemd/system").rmdir()
        daemon = subprocess.Popen([shutil.copy(shutil.which("cat"), self.root / "corosync")],
                                  stdin=subprocess.PIPE)
        self.addCleanup(daemon.communicate)
        self.write("run/corosync.pid", f"{daemon.pid}\n")
        self.assert_restarts("invoke-rc.d corosync restart")
        for text in 'OPTIONS="-p -c $A"', "export COROSYNC_MAIN_CONFIG_FILE=$A":
            self.write("etc/default/corosync", f"A={self.broken}\n{text}\n")
            self.assert_keeps(self.broken)
        self.write("run/corosync.pid", f"{os.getpid()}\n")
        self.assert_restarts("invoke-rc.d corosync restart")

    def test_only_a_removal_stops_the_daemon(self):
        for action in "upgrade", "failed-upgrade", "deconfigure":
            self.assertEqual(self.calls("prerm", (action, "1")), [])
        self.assertEqual(self.calls("prerm", ("remove",)),
                         ["deb-systemd-invoke stop corosync.service"])

    def test_rpm_keeps_the_options_that_the_old_package_deletes(self):
        spec = (TOP / "packaging/corosync.spec").read_text()
        self.script("post", "#!/bin/sh\n" + re.search(r"%post\n.*?\n(.*?)\n\n", spec, re.S)[1])
        for text, is_deleted in itertools.product((None, "COROSYNC_OPTIONS=-p\n"), (True, False)):
            file = self.write("etc/sysconfig/corosync", text or "")
            if text is None:
                file.unlink()
            self.calls("post", ["2"])
            if is_deleted:
                file.unlink(missing_ok=True)
            self.calls("posttrans", ["2"])
            self.assertEqual([each.read_text() for each in file.parent.iterdir()],
                             [text] if text else [])

    def test_a_purge_stays_in_its_image_and_survives_a_mount_point(self):
        script = (TOP / "debian/corosync.postrm").read_text()
        postrm = self.write("postrm", re.sub("/var/|/etc/", rf"{self.root}\g<0>", script), 0o755)
        image = self.root / "image"
        names = ("var/lib/corosync/ringid_1", "var/log/corosync/a", "var/log/cluster/corosync.log",
                 "etc/corosync/corosync.conf.dpkg-before")
        # For a mount point, rm deletes the content and then fails.
        self.program("bin/rm", f'{shutil.which("rm")} "$@"; [ "$1" != -rf ]')
        host = [self.write(name, "") for name in names]
        inside = [self.write(f"{image}{self.root}/{name}", "") for name in names]
        subprocess.run([postrm, "purge"], check=True, env={
            "DPKG_ROOT": image, "PATH": f"{self.root}/bin:{os.environ['PATH']}"})
        self.assertEqual([file for file in host + inside if file.exists()], host)

    def test_rpm_only_warns(self):
        self.assertEqual(self.calls("posttrans"), [STALE])
        self.conf.write_text(BROKEN)
        self.assert_keeps(self.conf, "posttrans")

    def daemon_start(self, banner):
        """Returns the pid of a process whose program has this text, and has been deleted."""
        path = self.root / "corosync"
        path.write_bytes(Path(shutil.which("cat")).read_bytes() + b"\0" + banner.encode() + b"\0")
        path.chmod(0o755)
        daemon = subprocess.Popen([path], stdin=subprocess.PIPE)
        self.addCleanup(daemon.communicate)
        path.unlink()
        return daemon.pid

    def test_a_daemon_before_0_6_0_is_not_restarted(self):
        for banner in OLD_BANNERS:
            self.unit(MainPID=self.daemon_start(banner))
            self.assert_keeps("older than 0.6.0")
            self.assert_keeps("older than 0.6.0", "posttrans")
        for banner in OTHER_BANNERS:
            self.unit(MainPID=self.daemon_start(banner))
            self.assert_restarts()

    def settings_omit(self):
        """The preinst runs the installed script to find the file, but these tests have none."""
        self.write("usr/share/corosync/restart-check", "raise SystemExit\n")

    def test_nothing_overrides_a_running_daemon_before_0_6_0(self):
        self.settings_omit()
        self.program("bin/dpkg-query", "echo installed 3.99+0.6.0-1")
        for banner in *OLD_BANNERS, *OTHER_BANNERS:
            pid = self.daemon_start(banner)
            for of_unit, of_file in (pid, ""), (0, pid):
                self.program("bin/systemctl", f'[ "$SYSTEMD_OFFLINE" = 1 ] || echo {of_unit}')
                self.write("run/corosync.pid", f"{of_file}\n")
                for word in "upgrade", "2":
                    said = self.refusal(word, SYSTEMD_OFFLINE="1", **OVERRIDE, **CONFIRMED)
                    self.assertEqual("is running on this node" in said, banner in OLD_BANNERS)
                self.assertEqual(self.refusal("abort-upgrade"), "")

    def test_rpm_judges_the_installed_daemon(self):
        self.settings_omit()
        self.program("bin/systemctl", "echo 0")
        for version in "0.1.0", "3.99+0.2.0", "3.99+0.5.0", "3.99+0.6.0", "3.99+0.10.0", "3.1.9":
            self.program("usr/sbin/corosync", f'echo "{BANNER.format(version)}"')
            self.assertEqual(f"Version {version} is installed" in self.refusal("2", **CONFIRMED),
                             version in ("0.1.0", "3.99+0.2.0", "3.99+0.5.0"))
            self.assertEqual(self.refusal("2", **OVERRIDE, **CONFIRMED), "")
        (self.root / "usr/sbin/corosync").unlink()
        self.assertEqual(self.refusal("1"), "")

    def test_each_rpm_package_makes_the_check(self):
        spec = (TOP / "packaging/corosync.spec").read_text()
        self.assertCountEqual(re.findall(r"^%pre(.*) -f scriptlet$", spec, re.M),
                              re.findall(r"^%files(.*)", spec, re.M))
        self.assertNotIn("%", PREINST)


def file_draw(draw: random.Random, key: str) -> tuple[str, bool]:
    """Returns a file in the spellings that 0.6.0 accepts, and whether it names a watchdog."""
    def name(word: str) -> str:
        return draw.choice([word] * 6 + [word.title()])

    def line(key: str, value: str) -> str:
        value = draw.choice([value] * 4 + [f'"{value}"'])
        return f"{name(key)}: {value}" + draw.choice([""] * 4 + [" # secauth: on", "\r"])

    def some(chance: float, key: str, *values: str) -> list[str]:
        return [line(key, draw.choice(values))
                for likely in (chance, chance / 8) if draw.random() < likely]

    def section(word: str, lines: list[str]) -> list[str]:
        if len(lines) == 1 and not re.search("[#\r]|: $", lines[0]):
            return [draw.choice(["{} {{ {} }}", "{} {{\n{}\n}}"]).format(name(word), lines[0])]
        return [name(word) + draw.choice([" {", " {", "{", "\n{"]), *lines, "}"]

    addresses = draw.choice([
        ["127.0.0.1"], ["localhost"], ["::1"], ["[0:0::1]"], ["127.0.0.1", "127.0.3.2"],
        ["203.0.113.1"], ["203.0.113.1", "203.0.113.2"], ["2001:db8::1"], ["1::1", "::11"]])
    shape = draw.choice(["nodes", "nodes", "members", "multicast"])
    totem = ["version: 2", "cluster_name: test", "# crypto_cipher: none",
             *some(.15, "secauth", "on", "off", "No", ""),
             *some(.2, "crypto_cipher", "none", "aes256", ""),
             *some(.15, "crypto_hash", "NONE", "sha256", ""), *some(.1, "crypto_type", "nss"),
             *some(.1, "cryptocipher", "none"), *some(.15, "key", "k" * 200),
             *some(.15, "keyfile", key)]
    link = [line("bindnetaddr", draw.choice(["127.0.0.0", "127.0.0.0/8", "203.0.113.0", "lo"])),
            *some(.2, "broadcast", "yes", "no", "On")]
    lines = []
    if shape == "nodes":
        second = draw.choice([[]] * 4 + [["127.0.1.{}"], ["198.51.100.{}"]])
        lines += section("nodelist", [each for i, address in enumerate(addresses, 1) for each in
                                      section("node", [
                                          f"nodeid: {i}", line("ring0_addr", address),
                                          *(line("ring1_addr", a.format(i)) for a in second)])])
        totem += some(.2, "transport", "udp", "udpu", "knet")
        totem += section("interface", link) if draw.random() < .3 else []
    elif shape == "members":
        totem += [*some(.8, "transport", "udpu", "UDPU", "udp"), *section("interface", link + [
            each for address in addresses
            for each in section("member", [line("memberaddr", address)])])]
    else:
        totem += [*some(.3, "transport", "udp"), *section("interface", link)]
    quorum = some(.7, "provider", *["corosync_votequorum"] * 6, "Corosync_VoteQuorum", "none",
                  "None", "corosync_ykd", "corosync_votequorom", "votequorum", "testquorum", "")
    quorum += some(.3, "expected_votes", "3", "0")
    lines += section("totem", totem) + (section("quorum", quorum) if quorum else [])
    device = draw.choice([None] * 8 + ["off", "OFF", "", "/nonexistent/watchdog"])
    if device is not None:
        lines += section("resources", [line("watchdog_device", device)])
    return "\n".join(lines) + "\n", "/" in (device or "")


class Refusals(Machine):
    def steps(self, **environment: str) -> set[str]:
        said = self.refusal("2", **environment)
        named = {case for case, text in STEPS.items() if text in said}
        self.assertEqual(bool(said), bool(named), said)
        return named


@unittest.skipUnless((RELEASE / "built").exists(), "The upgrade tests have not built the release.")
class OverTheRelease(Refusals):
    def setUp(self) -> None:
        super().setUp()
        self.script("usr/share/corosync/restart-check",
                    (RELEASE / "packaging/restart-check").read_text())
        self.key = self.write("etc/corosync/authkey", "k" * 256)
        self.variables = " ".join(f"{name}=${{{name}-{path}}}" for name, path in (
            ("COROSYNC_TOTEM_AUTHKEY_FILE", self.key), ("COROSYNC_MAIN_CONFIG_FILE", self.conf)))
        self.program("usr/sbin/corosync", f"""{self.variables} exec {RELEASE}/corosync \\
            --run-dir {self.root}/run "$@\"""")
        self.program("bin/systemctl", f"""cd {self.root}; case $* in
            *daemon-reload) cp unit loaded ;;
            *--property*) [ "$SYSTEMD_OFFLINE" = 1 ] || cat loaded ;; esac""")
        self.unit(MainPID=0)

    def view_of(self, daemon: Path) -> dict:
        line = f"{self.variables} {daemon} --json --run-dir {self.root}/run -e {self.root}/none"
        return json.loads(subprocess.run(line, shell=True, capture_output=True).stdout)

    def differences(self, names_watchdog: bool) -> set[str]:
        old, new = self.view_of(RELEASE / "corosync"), self.view_of(Path("corosync").resolve())
        if not old["starts"]:
            return set()
        provider = ("corosync_votequorum" if old["quorum"] else
                    "testquorum" if "only for tests" in str(old["reports"]) else "none")
        is_silent = new["encryption"]["is_default"]
        is_exposed = new["encryption"]["key_file"] and self.key.stat().st_mode & 0o022
        found = {case for case, holds in {
            "encryption": is_silent and not new["on_loopback"],
            "provider": new["provider"]["name"] != provider,
            "key": is_exposed and not is_silent, "watchdog": names_watchdog
        }.items() if holds}
        # On loopback, a key that was not in use matters to no other machine.
        self.assertTrue(found or new["starts"] or is_silent and is_exposed, new["reports"])
        return found

    def test_the_package_refuses_just_where_the_daemons_differ(self) -> None:
        seen = []
        for seed in range(int(os.environ.get("FILE_COUNT", 40))):
            draw = random.Random(seed)
            text, names_watchdog = file_draw(draw, str(self.key))
            self.conf.write_text(text)
            self.key.chmod(draw.choice([0o400, 0o644, 0o660, 0o602]))
            with self.subTest(seed=seed):
                seen.append(self.differences(names_watchdog))
                self.assertEqual(self.steps(), seen[-1], text)
        self.assertIn(set(), seen)
        self.assertEqual(set().union(*seen), set(STEPS))

    def test_an_encoding_that_only_the_release_reads(self) -> None:
        for data in saved_variants(CLEAR):
            self.conf.write_bytes(data)
            with self.subTest(data=data):
                self.assertTrue(self.view_of(RELEASE / "corosync")["starts"])
                self.assertEqual("as UTF-8" in self.refusal("2"),
                                 not self.view_of(Path("corosync").resolve())["starts"])

    def test_the_confirmations(self) -> None:
        self.conf.write_text(SILENT.replace("votequorum", "ykd")
                             + "resources {\nwatchdog_device: /nonexistent/watchdog\n}\n")
        self.assertEqual(self.steps(), {"encryption", "provider", "watchdog"})
        self.assertEqual(self.steps(**OVERRIDE), {"watchdog"})
        self.assertEqual(self.steps(**CONFIRMED), set())

    def test_the_refusal_names_the_version(self) -> None:
        self.conf.write_text(SILENT)
        self.assertIn("Version 3.99+0.6.0 is installed", self.refusal("2"))

    def test_the_file_of_the_service_counts(self) -> None:
        self.assertEqual(self.steps(), set())
        silent = self.write("silent.conf", SILENT)
        self.unit(f"DAEMON -f --config={silent}", MainPID=0)
        self.assertEqual(self.steps(SYSTEMD_OFFLINE="1"), {"encryption"})
        (self.root / "run/systemd/system").rmdir()
        self.assertEqual(self.steps(), set())
        self.write("etc/default/corosync", f"OPTIONS='-c {silent}'\n")
        self.assertEqual(self.steps(), {"encryption"})
        silent.unlink()
        self.assertEqual(self.steps(), set())

    def test_an_engine_from_elsewhere_is_a_provider(self) -> None:
        self.conf.write_text(CLEAR.replace("corosync_votequorum", "Mine"))
        self.unit("DAEMON -f -e engines", WorkingDirectory=self.root, MainPID=0)
        self.assertEqual(self.steps(), {"provider"})
        self.write("engines/Mine.so", "")
        self.assertEqual(self.steps(), set())


class OverTheDistribution(Refusals):
    def steps_with(self, text: str, version: str = "3.1.9", features: str = "watchdog",
                   more: str = "") -> set[str]:
        self.program("usr/sbin/corosync", f"""echo "Corosync Cluster Engine, version '{version}'"
            echo "Built-in features: dbus {features}"; echo {more}""")
        self.conf.write_text(text)
        return self.steps()

    def test_encryption(self) -> None:
        self.assertEqual(self.steps_with(SILENT), {"encryption"})
        self.assertEqual(self.steps(**OVERRIDE), set())
        self.assertEqual(self.steps(**CONFIRMED), set())
        self.assertEqual(self.steps_with(SILENT.replace("version: 2", "# secauth: on")),
                         {"encryption"})
        for ciphers, steps in ("aes256", set()), ("none aes256", {"encryption"}):
            more = f"Available crypto ciphers: {ciphers}"
            self.assertEqual(self.steps_with(SILENT, "3.2.0", more=more), steps)
            self.assertEqual(self.steps_with(SILENT.replace("provider", "#"), "3.2.0", more=more),
                             {*steps, "provider"})
        for text in GOOD, CLEAR, SILENT.replace("version: 2", "secauth:on"):
            self.assertEqual(self.steps_with(text), set())

    def test_restarts_are_blocked_while_dpkg_runs(self) -> None:
        self.program("bin/dpkg-query", "echo installed 3.1.7-1")
        self.program("bin/systemd-run", f'shift 4; echo "$1" > {self.root}/later')
        self.steps_with(SILENT)
        self.assertFalse([*self.root.glob("run/systemd/system/*")])
        self.assertTrue(self.refusal("upgrade", DPKG_MAINTSCRIPT_PACKAGE="libcpg4"))
        [drop_in] = self.root.glob("run/systemd/system/corosync.service.d/*")
        self.assertIn("RefuseManualStart=yes", drop_in.read_text())
        self.assertRegex((self.root / "later").read_text(),
                         rf"--pid={os.getpid()} .*\s+rm -f {drop_in}")

    def test_provider(self) -> None:
        self.assertEqual(self.steps_with(CLEAR.replace("provider", "#")), {"provider"})

    def test_watchdog(self) -> None:
        text = CLEAR + "resources {\nwatchdog_device: /nonexistent/watchdog\n}\n"
        self.assertEqual(self.steps_with(text), set())
        self.assertEqual(self.steps_with(text, features="snmp"), {"watchdog"})

    def test_key(self) -> None:
        self.write("etc/corosync/authkey", "k" * 256, 0o666)
        self.assertEqual(self.steps_with(ENCRYPTED), {"key"})
        self.assertEqual(self.steps_with(CLEAR), set())
        self.assertEqual(self.steps_with(ENCRYPTED.replace("version: 2", "key: secret")), set())

    def test_the_file_of_the_service_counts(self) -> None:
        silent = self.write("silent.conf", SILENT)
        self.write("etc/sysconfig/corosync", f'#OPTIONS="-c {silent}"\n')
        self.assertEqual(self.steps_with(CLEAR), set())
        self.write("etc/sysconfig/corosync", f'COROSYNC_OPTIONS="-c {silent}"\n')
        self.assertEqual(self.steps(), {"encryption"})


@unittest.skipUnless(shutil.which("dpkg"), "dpkg is not installed.")
class Conffile(Machine):
    """dpkg runs the real scripts of a package that has only the sample."""

    PATH = "etc/corosync/corosync.conf"
    THEIRS = GOOD.replace("test", "debian")

    def setUp(self) -> None:
        super().setUp()
        self.conf.unlink()
        self.old = Path(f"{self.conf}.dpkg-old")
        self.dpkg = dpkg_in(self.root)
        self.program("usr/share/corosync/restart-check", "exit 0")
        scripts = {f"DEBIAN/{name}": re.sub('(?<=[ "])/var/', f"{self.root}/var/",
                                            self.moved(text))
                   for name, text in {
            "preinst": PREINST
            + (TOP / "debian/corosync.preinst.tail").read_text(),
            "postinst": (TOP / "debian/corosync.postinst").read_text(),
            "postrm": (TOP / "debian/corosync.postrm").read_text()}.items()}
        places = re.findall(r"^debian/corosync.conf (.*)",
                            (TOP / "debian/corosync.install").read_text(), re.M)
        self.ours = self.package("3.99+0.99.0-1", {
            **scripts, **{f"{place}/corosync.conf": SAMPLE for place in places}})

    def package(self, version: str, files: dict[str, str]) -> str:
        """debhelper makes each file in /etc a conffile."""
        listed = "".join(f"/{path}\n" for path in files if path.startswith("etc/"))
        return package_build(self.root / version, "corosync", version,
                             {**files, "DEBIAN/conffiles": listed})

    def run_dpkg(self, *words: str, answer: str = "") -> int:
        calls = self.write("calls", "")
        done = subprocess.run([*self.dpkg, *words], input=answer, capture_output=True, text=True,
                              env={"PATH": f"{self.root}/bin:{os.environ['PATH']}", **CONFIRMED})
        self.said = done.stdout + done.stderr
        self.acts = re.findall(r"invoke (\w+)", calls.read_text())
        return done.returncode

    def install(self, package: str, *options: str, answer: str = "") -> None:
        """Fails if dpkg asks without an answer being given."""
        self.assertEqual(self.run_dpkg(*options, "--install", package, answer=answer), 0, self.said)

    def begin_with(self, origin: str, text: str | None) -> None:
        self.doCleanups()
        self.setUp()
        if origin == "release":
            self.install(self.package("3.99+0.6.0-1", {}))
        elif origin == "distribution":
            self.install(self.package("3.1.7-1", {self.PATH: self.THEIRS}))
        self.conf.unlink(missing_ok=True)
        if text is not None:
            self.conf.write_text(text)

    def assert_has(self, text: str | None, acts: list[str]) -> None:
        self.assertEqual((self.conf.read_text() if self.conf.exists() else None, self.acts),
                         (text, acts), self.said)
        self.assertFalse([*self.conf.parent.glob("*.dpkg-[ab]*")])
        self.run_dpkg("--verify", "corosync")
        self.assertEqual(bool(re.search(f" /{self.PATH}$", self.said, re.M)), text != SAMPLE)

    def test_the_sample_leaves_encryption_and_timeouts_alone(self) -> None:
        self.assertNotRegex(SAMPLE, "crypto_|secauth|token|timeout")

    def test_the_life_of_a_new_installation(self) -> None:
        self.install(self.ours)
        self.assert_has(SAMPLE, ["start"])
        self.install(self.ours)
        self.assert_has(SAMPLE, ["restart"])
        self.conf.write_text(CLEAR)
        self.assertEqual(self.run_dpkg("--remove", "corosync"), 0)
        self.install(self.ours)
        self.assert_has(CLEAR, ["restart"])
        self.conf.unlink()
        self.install(self.ours)
        self.assert_has(None, ["restart"])
        self.install(self.ours, "--force-confmiss")
        self.assert_has(SAMPLE, [])
        self.assertEqual(self.run_dpkg("--purge", "corosync"), 0)
        self.assertFalse([*self.root.glob("etc/corosync/*")])

    def test_a_configured_file_stays_unless_that_is_the_answer(self) -> None:
        for origin in "nothing", "release", "distribution":
            act = "start" if origin == "nothing" else "restart"
            with self.subTest(origin):
                self.begin_with(origin, CLEAR)
                self.assertNotEqual(self.run_dpkg("--install", self.ours), 0)
                self.assertEqual((self.conf.read_text(), self.acts), (CLEAR, []))
                self.assertEqual(self.run_dpkg("--configure", "corosync", answer="\n"), 0)
                self.assert_has(CLEAR, [act])
                self.begin_with(origin, CLEAR)
                self.install(self.ours, "--force-confold")
                self.assert_has(CLEAR, [act])
                self.begin_with(origin, CLEAR)
                for answer in "y\n", "":
                    self.install(self.ours, answer=answer)
                    self.assertIn(f"mv {self.old} {self.conf}", self.said)
                    self.assert_has(SAMPLE, [])
                self.old.replace(self.conf)
                self.install(self.ours)
                self.assert_has(CLEAR, ["restart"])

    def test_the_release_is_upgraded_without_a_question(self) -> None:
        for text in SAMPLE, None:
            self.begin_with("release", text)
            self.install(self.ours)
            self.assert_has(text, ["restart"])

    def test_the_sample_of_the_distribution_stays_under_a_running_daemon(self) -> None:
        self.begin_with("distribution", self.THEIRS)
        self.install(self.ours)
        self.assert_has(self.THEIRS, ["restart"])
        self.begin_with("distribution", self.THEIRS)
        self.program("bin/systemctl", "exit 3")
        self.install(self.ours)
        self.assert_has(SAMPLE, [])
        self.assertEqual(self.old.read_text(), self.THEIRS)

    def test_a_deleted_file_of_the_distribution(self) -> None:
        for answer, text, acts in ("n\n", None, ["restart"]), ("y\n", SAMPLE, []):
            self.begin_with("distribution", None)
            self.install(self.ours, answer=answer)
            self.assert_has(text, acts)

    def test_the_way_back(self) -> None:
        for version, files in ("3.99+0.6.0-1", {}), ("3.1.7-1", {self.PATH: self.THEIRS}):
            self.begin_with("nothing", CLEAR)
            self.install(self.ours, "--force-confold")
            self.install(self.package(version, files), "--force-confold")
            self.assertEqual(self.conf.read_text(), CLEAR)
            self.install(self.ours, "--force-confold")
            self.assert_has(CLEAR, ["restart"])

    def test_proxmox_gets_no_sample(self) -> None:
        for sign in "etc/pve/x", "usr/bin/pmxcfs":
            self.begin_with("nothing", None)
            self.write(sign, "")
            self.install(self.ours)
            self.assert_has(None, ["start"])
            self.install(self.ours, "--force-confmiss")
            self.assert_has(None, ["restart"])


@unittest.skipUnless(shutil.which("apt-get"), "apt is not installed.")
class Installations(unittest.TestCase):
    """The new stand-ins have the relations of debian/control, and the real preinst."""

    NEW = "3.99+0.99.0-1"

    @classmethod
    def setUpClass(cls):
        cls.top = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.top)
        cls.new = [cls.package(name, cls.NEW, cls.relations(name), "preinst",
                               PREINST)
                   for name in ("corosync", *LIBRARIES)]

    @classmethod
    def relations(cls, name):
        def ours(field):
            entries = CONTROL[name].get(field, "").replace("${binary:Version}", cls.NEW).split(",")
            return ", ".join(each.strip() for each in entries if re.match(r"\s*(lib|coro)", each))

        return "".join(f"{field}: {ours(field)}\n" for field in ("Depends", "Breaks", "Conflicts")
                       if ours(field))

    @classmethod
    def package(cls, name, version, relations, script, text):
        return package_build(Path(tempfile.mkdtemp(dir=cls.top)), name, version, {
            f"DEBIAN/{script}": text, f"{name}.version": version, f"{name}.conf": "",
            "DEBIAN/conffiles": f"/{name}.conf\n"}, relations)

    def system_make(self, version=None):
        """The postinst of each release restarts the daemon, also after a failed upgrade."""
        self.root = Path(tempfile.mkdtemp(dir=self.top))
        for path in ("var/cache/apt/archives/partial", "var/log/apt", "etc/apt/apt.conf.d",
                     "etc/apt/preferences.d"):
            (self.root / path).mkdir(parents=True)
        self.dpkg = dpkg_in(self.root)
        (self.root / "apt.conf").write_text(
            f'Dir "{self.root}"; Dpkg::Use-Pty "false";\n'
            + "".join(f'DPkg::Options:: "{option}";\n' for option in self.dpkg[1:]))
        if version:
            relations = f"Depends: libcorosync-common4 (= {version}), libcpg4\n"
            self.assertTrue(self.succeeds(*self.dpkg, "--install", *(
                self.package(name, version, relations * (name == "corosync"), "postinst",
                             '#!/bin/sh\necho "$1" > "$DPKG_ROOT/$DPKG_MAINTSCRIPT_PACKAGE.ran"\n')
                for name in ("corosync", "libcorosync-common4", "libcpg4", "libsam4"))))

    def succeeds(self, *words, **environment):
        done = subprocess.run(words, capture_output=True, text=True, timeout=100, env={
            "PATH": os.environ["PATH"], "APT_CONFIG": f"{self.root}/apt.conf", **environment})
        self.said = done.stdout + done.stderr
        return done.returncode == 0

    def apt_installs(self, **environment):
        return self.succeeds("apt-get", "--yes", "--no-remove", "install", *self.new, **environment)

    def dpkg_installs(self):
        return self.succeeds(*self.dpkg, "--auto-deconfigure", "--install", *self.new)

    def assert_has(self, version):
        said, files = self.said, self.root.glob("*.version")
        self.assertEqual({path.read_text() for path in files}, {version}, said)
        self.succeeds("dpkg-query", f"--root={self.root}", "-Wf", "${db:Status-Status} ")
        self.assertEqual(set(self.said.split()) - {"not-installed"}, {"installed"}, said)

    def test_the_daemon_needs_0_6_0_of_all_libraries(self):
        bounds = re.findall(r"(lib\S+) \((?:>=|<<) 3\.99\+0\.6\.0\)", self.relations("corosync"))
        self.assertCountEqual([*bounds, "libcorosync-common4"], LIBRARIES)

    def test_a_release_before_0_6_0_stays_as_it_is(self):
        for version in TOO_OLD:
            self.system_make(version)
            for installs in self.apt_installs, self.dpkg_installs:
                with self.subTest(version=version, tool=installs.__name__):
                    self.assertFalse(installs())
                    for text in f"Version {version} is installed", "to 0.6.0 first", *OVERRIDE:
                        self.assertIn(text, self.said)
                    self.assert_has(version)
                    self.assertEqual((self.root / "corosync.ran").read_text(), "configure\n")

    def test_a_refusal_over_0_6_0_restarts_nothing(self):
        self.new = [self.package(name, self.NEW, self.relations(name), "preinst",
                                 "#!/bin/sh\nexit 1\n") for name in ("corosync", *LIBRARIES)]
        self.system_make(version := "3.99+0.6.0-1")
        for installs in self.apt_installs, self.dpkg_installs:
            self.assertFalse(installs())
            self.assert_has(version)
            self.assertEqual((self.root / "corosync.ran").read_text(), "configure\n")

    def test_a_private_build_before_0_6_0_stays_installed(self):
        self.system_make(version := "3.99+0.5.0-1+mine1")
        self.assertFalse(self.apt_installs())
        self.assert_has(version)

    def test_the_override_installs_all_packages(self):
        self.system_make(TOO_OLD[-1])
        self.assertFalse(self.apt_installs())
        self.assertTrue(self.apt_installs(**OVERRIDE), self.said)
        self.assert_has(self.NEW)

    def test_other_versions_are_replaced(self):
        for version in None, *NEW_ENOUGH:
            for installs in self.apt_installs, self.dpkg_installs:
                with self.subTest(version=version, tool=installs.__name__):
                    self.system_make(version)
                    # Unlike apt, dpkg does not find the order that Conflicts demands.
                    self.new = type(self).new[::-1 if version == "3.99+0.6.0-1" else 1]
                    self.assertTrue(installs(), self.said)
                    self.assert_has(self.NEW)

    def test_corosync_3_returns_in_the_order_of_the_switch(self):
        self.system_make()
        self.assertTrue(self.dpkg_installs(), self.said)
        theirs = [self.package(name, "3.1.7-1", "", "postinst", "#!/bin/sh\n")
                  for name in (*LIBRARIES, "corosync")]
        self.assertTrue(self.succeeds(*self.dpkg, "--install", *theirs), self.said)
        self.assert_has("3.1.7-1")

    def test_a_removed_version_does_not_count(self):
        self.system_make(TOO_OLD[-1])
        self.assertTrue(self.succeeds(*self.dpkg, "--remove", "corosync"))
        self.assertTrue(self.apt_installs(), self.said)
        self.assert_has(self.NEW)


if __name__ == "__main__":
    unittest.main()
