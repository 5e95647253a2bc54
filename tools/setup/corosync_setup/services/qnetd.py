# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The host of corosync-qnetd.  It needs neither this package nor Python, so it gets no agent."""
import re
import shlex
import subprocess

from .. import Failure
from ..common.checks import Check, Refusal
from ..common.constants import AUTHORITY
from ..host import PATIENCE_S, Host, Unreachable, as_root
from ..run import Run

DATABASE = "/etc/corosync/qnetd/nssdb"
BEGIN = "corosync-setup begins"
# The daemon may run as a user of its own, who must read the database.
DATABASE_MAKE = f"""corosync-qnetd-certutil -i -G
user=$(systemctl show --value --property=User corosync-qnetd)
chgrp -R "$(id -g "${{user:-root}}")" {DATABASE}"""
LOOK = f"""echo "address=$3"
command -v corosync-qnetd-certutil > /dev/null || exit 0
echo "active=$(systemctl is-active corosync-qnetd)"
echo "enabled=$(systemctl is-enabled corosync-qnetd)"
[ ! -e {DATABASE}/cert9.db ] && [ ! -e {DATABASE}/cert8.db ] || echo database=yes"""


class Qnetd(Host):
    """It may serve other clusters, so nothing there is ever stopped or replaced."""

    def command_make(self) -> list[str]:
        return as_root(self.ssh, "sh -es $SSH_CONNECTION")

    def start(self) -> None:
        self.facts = dict(re.findall(r"^(\w+)=(.*)$", self.shell(LOOK), re.M))
        self.ssh_address = self.facts.get("address")

    def shell(self, script: str, **variables: str) -> str:
        lines = [f"{name}={shlex.quote(value)}" for name, value in variables.items()]
        lines += ["export PATH=$PATH:/usr/sbin LC_ALL=C", f"echo {BEGIN}",
                  "{", script, "} < /dev/null\n"]
        try:
            done = subprocess.run(self.command, input="\n".join(lines), capture_output=True,
                                  encoding="utf-8", errors="surrogateescape", timeout=PATIENCE_S)
        except subprocess.TimeoutExpired:
            raise Unreachable(f"{self.name} has not answered in time.") from None
        _, begun, output = done.stdout.partition(BEGIN + "\n")
        if not begun:
            raise Unreachable(f"{done.stderr.strip()}\nThe command must log in on {self.name}, as "
                              "root or with sudo. Start that machine, or name another one.")
        if done.returncode != 0:
            raise Failure(f"{self.name}: {(done.stderr or output).strip()}")
        return output

    def prepare(self, run: Run) -> bool:
        """Returns whether the daemon runs, which it may not in a dry run."""
        if "active" not in self.facts:
            raise Refusal(Check.DEVICE_PACKAGE,
                          f"Install the package corosync-qnetd on {self.name} first.")
        runs = self.facts["active"] == "active"
        for is_done, text, script in (
                (runs or "database" in self.facts, "make a certificate authority", DATABASE_MAKE),
                (runs, "start corosync-qnetd", "systemctl start corosync-qnetd"),
                (self.facts["enabled"] == "enabled", "enable corosync-qnetd",
                 "systemctl enable corosync-qnetd")):
            if not is_done and run.step(text, [self]):
                self.shell(script)
        return runs or not run.dry

    def service(self, cluster: str) -> tuple[str, str | None, list[str]]:
        """Returns the port, the authority if there is TLS, and the clients with that name."""
        text = self.shell(f"""corosync-qnetd-tool -s; corosync-qnetd-tool -l -c "$name"
            [ ! -e {DATABASE}/{AUTHORITY} ] || cat {DATABASE}/{AUTHORITY}""", name=cluster)
        port = re.search(r"^QNetd address:.*:(\d+)$", text, re.M)
        authority = re.search(r"^-----BEGIN.*", text, re.M | re.S)
        if re.search(r"^TLS:\s*Unsupported", text, re.M):
            authority = None
        elif not authority:
            raise Failure(f"{self.name} uses TLS, but has no {DATABASE}/{AUTHORITY}.")
        return (port[1] if port else "5403", authority[0] if authority else None,
                re.findall(r"^\s+Client address:\s*(?:::ffff:)?([\da-f.:]+):\d+$", text, re.M))

    def sign(self, request: str) -> str:
        """Both are in base64.  The name that the tool gets is only that of its output file."""
        return self.shell(f"""file=$(mktemp); signed={DATABASE}/cluster-setup.$$.crt
            trap 'rm -f "$file" "$signed"' EXIT
            echo "$request" | base64 -d > "$file"
            corosync-qnetd-certutil -s -c "$file" -n setup.$$ >&2
            base64 "$signed" """, request=request)
