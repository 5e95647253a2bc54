# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds the resources that have outlived the Pacemaker of this host.

Neither systemd nor the other nodes know them reliably, so their agents are asked.
"""
import os
import re
import shutil
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Iterator
from xml.etree.ElementTree import Element

from .. import Failure
from ..common.cib import CIB_FILE, xml_read
from ..common.programs import command, command_within, ending
from .core import Agent, Requests
from .pacemaker import status_xml

RUN_DIRECTORY = "/run/crm"      # Pacemaker creates it when it starts
LOG_LINES_MAX = 1000
NOT_STARTED = re.compile("^Dependency failed for |failed with result 'dependency'")
PROBES_S = 60
PROBES_AT_ONCE = 4
# The exit codes of an agent.  Pacemaker also counts a probe as stopped if the node lacks the
# software (5), or a file that a parameter names (2).
STOPPED_CODES, RUNNING_CODES = ("7", "5", "2"), ("0", "8", "190", "191")


def has_run() -> bool:
    """Whether Pacemaker has started since the boot.  The journal alone may have been rotated.

    systemd also logs for the unit when it cannot start it, because corosync has failed.
    """
    if os.path.exists(RUN_DIRECTORY):
        return True
    lines = command("journalctl", "--boot", "--quiet", "--unit=pacemaker", "--output=cat",
                    f"--lines={LOG_LINES_MAX}").stdout.splitlines()
    return len(lines) >= LOG_LINES_MAX or not all(map(NOT_STARTED.search, lines))


def failed_units() -> list[str]:
    """Names the services whose failure may have kept Pacemaker from stopping its resources."""
    return [unit for unit in (("corosync", "pacemaker") if has_run() else ()) if command(
        "systemctl", "show", "--value", "--property=Result", unit).stdout.strip()
        not in ("", "success")]


class Probes:
    """Each method returns whether a resource runs, or raises an error if that stays unknown."""

    def __init__(self, cib_file: str) -> None:
        self.cib_file, self.end = cib_file, time.monotonic() + PROBES_S

    def _run(self, *words: str) -> subprocess.CompletedProcess[str]:
        return command_within(max(0, self.end - time.monotonic()), *words, CIB_file=self.cib_file)

    def _listing(self, *words: str) -> list[str]:
        done = self._run(*words)
        if done.returncode != 0:
            raise Failure(f"{words[0]} failed: {done.stderr.strip() or ending(done)}")
        return done.stdout.split()

    def _unit(self, unit: str) -> bool:
        state = self._listing("systemctl", "show", "--value", "--property=ActiveState", "--", unit)
        return state not in (["inactive"], ["failed"])

    def _agent(self, name: str) -> bool:
        done = self._run("crm_resource", "--output-as=xml", "--force-check", f"--resource={name}")
        for status in xml_read(done.stdout).iterfind(".//agent-status"):
            if status.get("code") in (*STOPPED_CODES, *RUNNING_CODES):
                return status.get("code") in RUNNING_CODES
        raise Failure(f"'crm_resource --force-check' has the exit status {done.returncode}.")

    def primitive(self, name: str, agent: str) -> bool:
        """crm_resource cannot check a unit.  The class service prefers an init script."""
        standard, _, kind = agent.partition(":")
        is_unit = standard == "systemd" or (standard == "service"
                                            and not os.path.exists(f"/etc/init.d/{kind}"))
        return self._unit(kind) if is_unit else self._agent(name)

    def bundle_part(self, name: str, agent: str) -> bool:
        """crm_resource cannot check these either.  A container has the name of its resource."""
        kind = agent.rpartition(":")[2]
        if kind == "IPaddr2":
            return bool(self._listing("ip", "address", "show", "to", name.rpartition("-ip-")[2]))
        return bool(shutil.which(kind)) and name in self._listing(kind, "ps", "--format={{.Names}}")


def _resources(tree: Element) -> Iterator[tuple[str, str, bool]]:
    """Yields the name and agent of each resource on the machine, and whether a bundle has made it.

    Fence devices and the connections to remote nodes end with Pacemaker.
    """
    bundles = {each: bundle.get("id") for bundle in tree.iterfind("resources/bundle")
               for each in bundle.iter("resource")}
    for each in tree.iterfind("resources//resource"):
        name, agent = each.get("id", ""), each.get("resource_agent", "")
        is_part = bool(re.match(rf"{re.escape(bundles.get(each) or '')}-(ip|docker|podman|rkt)-",
                                name))
        is_internal = agent.startswith("stonith:") or agent.endswith(":pacemaker:remote")
        if not is_internal and (is_part or each not in bundles):
            yield name, agent, is_part


def find() -> dict[str, str]:
    """Returns the resources that are not known to be stopped.  Pacemaker must not be running.

    The value is empty for one that runs, and otherwise says why its state is unknown.
    """
    if not (has_run() and os.path.exists(CIB_FILE) and shutil.which("crm_resource")):
        return {}

    def probe(resource: tuple[str, str, bool]) -> str | None:
        name, agent, is_part = resource
        runs = probes.bundle_part if is_part else probes.primitive
        try:
            return "" if runs(name, agent) else None
        except subprocess.TimeoutExpired:
            return f"The check has not ended within {PROBES_S} s."
        except (Failure, OSError) as error:
            return str(error)

    # Agents write attributes into the CIB, so they get a copy.
    with tempfile.TemporaryDirectory() as directory, ThreadPoolExecutor(PROBES_AT_ONCE) as pool:
        copy = shutil.copy(CIB_FILE, directory)
        resources = [*dict.fromkeys(_resources(xml_read(status_xml(CIB_file=copy))))]
        probes = Probes(copy)
        return {name: state for (name, _, _), state in zip(resources, pool.map(probe, resources))
                if state is not None}


def requests(agent: Agent) -> Requests:
    return {"leftovers": find, "leftovers_failed_units": failed_units}
