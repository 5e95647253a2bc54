#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The scripts of the packages never stop a running daemon if the new one would not start, and
refuse to replace a version before 0.6.0.

The scripts run with their paths moved into a temporary directory.  The daemon of this build
checks the files, and the service manager is a mock.  dpkg and apt install stand-in packages into
another temporary directory.  test/package has the tests with real packages.
"""
import mmap
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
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
"""
BROKEN = GOOD + "}\n"
ENCRYPTED = GOOD.replace("version: 2", "version: 2\ncrypto_cipher: aes256\ncrypto_hash: sha256")
MOVED = r"/etc/|/run/|/usr/share/corosync|/usr/sbin/corosync|/usr/bin/pmxcfs"
RESTART = "deb-systemd-invoke restart corosync.service"
STALE = "stale-programs"
OVERRIDE = {"COROSYNC_ALL_NODES_STOPPED": "yes"}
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


class Scripts(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        (self.root / "run/systemd/system").mkdir(parents=True)
        for name in "postinst", "prerm":
            self.script(name, (TOP / f"debian/corosync.{name}").read_text())
        self.script("version-check", (TOP / "packaging/version-check").read_text())
        spec = (TOP / "packaging/corosync.spec").read_text().replace("%{_datadir}", "/usr/share")
        self.script("posttrans", "#!/bin/sh\n" + re.search(r"%posttrans\n(.*?)\n\n", spec, re.S)[1])
        self.script("usr/share/corosync/restart-check", re.sub(
            "#!.*", "#!/usr/bin/env python3", (TOP / "packaging/restart-check").read_text(), 1))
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
        self.broken = self.write("broken.conf", BROKEN)
        self.unit()

    def write(self, name, text, mode=0o600):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)
        return path

    def script(self, name, text):
        self.write(name, re.sub(MOVED, lambda found: f"{self.root}{found[0]}", text), 0o755)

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

    def test_a_refused_file_does_not(self):
        self.conf.write_text(BROKEN)
        for action in "configure", "abort-upgrade", "abort-deconfigure", "abort-remove":
            self.assert_keeps(f"{self.conf}:11", "postinst", (action, "3.99+0.6.0-1"))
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
        self.conf.write_text(GOOD.replace("127.0.0.1", "203.0.113.251").replace(
            "nodelist {", "nodelist {\nnode {\nnodeid: 2\nring0_addr: 203.0.113.252\n}"))
        self.assert_keeps("would wait")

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
                self.assert_keeps("broken.conf:11")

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

    def refusal(self, word, **environment):
        done = subprocess.run([self.root / "version-check", word], capture_output=True, text=True,
                              env={"PATH": f"{self.root}/bin:{os.defpath}", **environment})
        self.assertEqual(done.returncode, int(bool(done.stderr)), done.stderr)
        return done.stderr

    def test_a_daemon_before_0_6_0_is_not_restarted(self):
        for banner in OLD_BANNERS:
            self.unit(MainPID=self.daemon_start(banner))
            self.assert_keeps("older than 0.6.0")
            self.assert_keeps("older than 0.6.0", "posttrans")
        for banner in OTHER_BANNERS:
            self.unit(MainPID=self.daemon_start(banner))
            self.assert_restarts()

    def test_nothing_overrides_a_running_daemon_before_0_6_0(self):
        self.program("bin/dpkg-query", "echo installed 3.99+0.6.0-1")
        for banner in *OLD_BANNERS, *OTHER_BANNERS:
            pid = self.daemon_start(banner)
            for of_unit, of_file in (pid, ""), (0, pid):
                self.program("bin/systemctl", f'[ "$SYSTEMD_OFFLINE" = 1 ] || echo {of_unit}')
                self.write("run/corosync.pid", f"{of_file}\n")
                for word in "upgrade", "2":
                    said = self.refusal(word, SYSTEMD_OFFLINE="1", **OVERRIDE)
                    self.assertEqual("is running on this node" in said, banner in OLD_BANNERS)
                self.assertEqual(self.refusal("abort-upgrade"), "")

    def test_rpm_judges_the_installed_daemon(self):
        self.program("bin/systemctl", "echo 0")
        for version in "0.1.0", "3.99+0.2.0", "3.99+0.5.0", "3.99+0.6.0", "3.99+0.10.0", "3.1.9":
            self.program("usr/sbin/corosync", f'echo "{BANNER.format(version)}"')
            self.assertEqual(f"Version {version} is installed" in self.refusal("2"),
                             version in ("0.1.0", "3.99+0.2.0", "3.99+0.5.0"))
            self.assertEqual(self.refusal("2", **OVERRIDE), "")
        (self.root / "usr/sbin/corosync").unlink()
        self.assertEqual(self.refusal("1"), "")

    def test_each_rpm_package_makes_the_check(self):
        spec = (TOP / "packaging/corosync.spec").read_text()
        self.assertCountEqual(re.findall(r"^%pre(.*) -f packaging/version-check$", spec, re.M),
                              re.findall(r"^%files(.*)", spec, re.M))


@unittest.skipUnless(shutil.which("apt-get"), "apt is not installed.")
class Installations(unittest.TestCase):
    """The new stand-ins have the relations of debian/control, and the real preinst."""

    NEW = "3.99+0.99.0-1"

    @classmethod
    def setUpClass(cls):
        cls.top = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.top)
        cls.new = [cls.package(name, cls.NEW, cls.relations(name), "preinst",
                               (TOP / "packaging/version-check").read_text())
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
        tree = Path(tempfile.mkdtemp(dir=cls.top))
        (tree / "DEBIAN").mkdir()
        (tree / "DEBIAN").chmod(0o755)
        (tree / "DEBIAN/control").write_text(
            f"Package: {name}\nVersion: {version}\nArchitecture: all\n{relations}"
            "Maintainer: none\nDescription: none\n")
        (tree / "DEBIAN" / script).write_text(text)
        (tree / "DEBIAN" / script).chmod(0o755)
        (tree / f"{name}.version").write_text(version)
        (tree / f"{name}.conf").touch()
        (tree / "DEBIAN/conffiles").write_text(f"/{name}.conf\n")
        subprocess.run(["dpkg-deb", "-Znone", "--root-owner-group", "--build", tree, f"{tree}.deb"],
                       check=True, stdout=subprocess.DEVNULL)
        return f"{tree}.deb"

    def system_make(self, version=None):
        """The postinst of each release restarts the daemon, also after a failed upgrade."""
        self.root = Path(tempfile.mkdtemp(dir=self.top))
        for path in ("var/lib/dpkg", "var/cache/apt/archives/partial", "var/log/apt",
                     "etc/apt/apt.conf.d", "etc/apt/preferences.d"):
            (self.root / path).mkdir(parents=True)
        (self.root / "var/lib/dpkg/status").touch()
        self.dpkg = ["dpkg", f"--root={self.root}", f"--log={self.root}/log", "--force-not-root",
                     "--force-script-chrootless", "--force-unsafe-io", "--force-bad-path"]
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
