# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Gets the packages of a switch onto the hosts."""
import base64
import os
import sys
from pathlib import Path

from .. import Failure
from ..host import Host, call_all
from ..options import Options
from ..run import names, say

CHUNK = 2 ** 17     # An agent ends if one request takes longer than host.SILENCE_S to arrive.


def directory_read(directory: Path) -> dict[str, str]:
    """Returns the packages in base64, by the names of their files."""
    try:
        return {file.name: base64.b64encode(file.read_bytes()).decode()
                for file in directory.iterdir()
                if file.suffix == ".deb" and "-dbgsym_" not in file.name}
    except OSError as error:
        raise Failure(f"{error.filename} cannot be read: {error.strerror}.") from None


class Collection:
    """Each host collects its own packages.  Those that it cannot get come from the other hosts."""

    def __init__(self, options: Options) -> None:
        self.directory = Path(options.packages or os.path.dirname(os.path.realpath(sys.argv[0])))
        self.given: set[str] = set()
        self.failures: dict[Host, str | None] = {}      # of each host that has tried

    @property
    def lacking(self) -> list[Host]:
        return [host for host, failure in self.failures.items() if failure]

    def _collect(self, hosts: list[Host]) -> None:
        self.failures.update(zip(hosts, call_all(hosts, "switch_collect")))

    def attempt(self, hosts: list[Host]) -> None:
        say(f"Step: collect both sets of packages on {names(hosts)}.")
        call_all(hosts, "switch_draft")
        for name, data in directory_read(self.directory).items():
            self.given.add(name)
            for at in range(0, len(data), CHUNK):
                call_all(hosts, "switch_receive", name, data[at:at + CHUNK])
        self._collect(hosts)

    def _share(self, lacking: list[Host]) -> None:
        hosts = list(self.failures)
        offers = {name: (host, size) for host, offer in zip(hosts, call_all(hosts, "switch_offer"))
                  for name, size in offer.items() if name not in self.given}
        say(f"Step: copy the packages of the other nodes to {names(lacking)}.")
        for name, (host, size) in offers.items():
            for at in range(0, size, CHUNK):
                call_all(lacking, "switch_receive", name, host.call("switch_part", name, at, CHUNK))
        self._collect(lacking)

    def check(self) -> None:
        if self.lacking:
            raise Failure("\n".join(f"{host.name}: {self.failures[host]}" for host in self.lacking))

    def complete(self, hosts: list[Host]) -> None:
        if new := [host for host in hosts if host not in self.failures]:
            self.attempt(new)
        if self.lacking and len(hosts) > 1:
            self._share(self.lacking)
        self.check()
