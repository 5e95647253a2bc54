# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""One product on the two machines of test/dropin/machines.py."""
import contextlib
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

import machines

HERE = os.path.dirname(os.path.abspath(__file__))
KEY = "/etc/corosync/authkey"


def configuration(count: int = 2, totem: str = "", quorum: str = "", names: bool = False) -> str:
    """Returns a file for two passive links.  Link 0 has the higher priority."""
    nodes = "".join(f"node {{\nnodeid: {i}\nname: n{i}\nring1_addr: 10.78.0.{i}\n"
                    f"ring0_addr: {f'n{i}' if names else f'10.77.0.{i}'}\n}}\n"
                    for i in range(1, count + 1))
    return ("totem {\nversion: 2\ncluster_name: surfaces\ncrypto_cipher: aes256\n"
            f"crypto_hash: sha256\nlink_mode: passive\n{totem}\n"
            "interface {\nlinknumber: 0\nknet_link_priority: 9\n}\n}\n"
            f"quorum {{\nprovider: corosync_votequorum\n{quorum}\n}}\n"
            f"logging {{\nto_stderr: yes\nto_syslog: no\n}}\nnodelist {{\n{nodes}}}\n")


def write(path: str, text: str) -> None:
    with open(path, "w") as file:
        file.write(text)


def until(condition: Callable[[], object], limit_s: float = 60) -> bool:
    end = time.monotonic() + limit_s
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.2)
    return True


class Cluster:
    def __init__(self, site: Any, product: Any) -> None:
        self.nodes, self.product = site.nodes, product
        self.first = self.nodes[0]
        # The devices are those of the host, so no tool may be able to change their modes.
        for node in self.nodes:
            subprocess.run([*node.enter, "sh", "-ec", 'for name in null zero full random urandom; '
                            'do mount -o remount,bind,ro /dev/$name; done'], check=True)
        write("/etc/hosts", "127.0.0.1 localhost\n10.77.0.1 n1\n10.77.0.2 n2\n")
        write(KEY, "k" * 256)
        os.chmod(KEY, 0o400)

    def has(self, tool: str) -> bool:
        """Debian has the simulator in a package of its own."""
        return tool != "corosync-vqsim" or self.product.is_ours or os.path.exists(
            f"{self.product.top}/usr/bin/{tool}")

    def run(self, tool: str, *arguments: str) -> tuple[int, str, str]:
        """Runs a tool on node 1, and returns its status and both outputs.  "q" ends a tracker."""
        if tool == "corosync-vqsim" and not self.product.is_ours:
            tool = f"../bin/{tool}"
        done = subprocess.run([*self.first.enter, *machines.TAME, *self.product.command(tool),
                               *arguments], env=self.product.environment, input="q\n", timeout=90,
                              capture_output=True, text=True, errors="backslashreplace")
        return done.returncode, done.stdout, done.stderr

    def client(self, node: Any, *arguments: str) -> subprocess.Popen[str]:
        return subprocess.Popen([*node.enter, *machines.TAME, sys.executable, "-B",
                                 f"{HERE}/client.py", *arguments], env=self.product.environment,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def has_members(self, count: int, node: Any = None) -> bool:
        output = (node or self.first).run(self.product, "corosync-quorumtool", "-s", "-i")[1]
        return re.search(rf"^Nodes: +{count}$", output, re.M) is not None

    def link_set(self, number: int, works: bool) -> None:
        """A failed link drops all packets, while both interfaces stay up."""
        for node, peer in zip(self.nodes, (2, 1)):
            subprocess.run([*node.enter, "ip", "neighbour", "del" if works else "replace",
                            f"10.7{7 + number}.0.{peer}", "lladdr", "02:00:00:00:00:01", "dev",
                            f"eth{number}"], check=True)

    @contextlib.contextmanager
    def running(self, text: str, nodes: list[Any]) -> Iterator[None]:
        """Starts daemons without any state, and waits until they are members of one ring."""
        write(machines.CONF, text)
        for node in self.nodes:
            node.wipe()
        try:
            for node in nodes:
                node.start(self.product)
            for node in nodes:
                assert until(lambda: self.has_members(len(nodes), node)), node.last_lines()
            yield
        finally:
            for node in nodes:
                node.daemon.kill()
                node.daemon.wait()
