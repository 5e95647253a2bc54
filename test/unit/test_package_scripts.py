#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The scripts of the packages never stop a running daemon if the new one would not start.

The scripts run with their paths moved into a temporary directory.  The daemon of this build
checks the files, and the service manager is a mock.  test/package has the tests with real packages.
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


class Scripts(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        (self.root / "run/systemd/system").mkdir(parents=True)
        for name in "postinst", "prerm":
            self.script(name, (TOP / f"debian/corosync.{name}").read_text())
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
            self.assert_keeps(f"{self.conf}:11", "postinst", (action, "3.99+0.5.0-1"))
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


if __name__ == "__main__":
    unittest.main()
