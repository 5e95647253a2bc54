# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command status: one screen about the whole cluster, within a fixed time."""
import gc
import json
import os
import subprocess
import tempfile
import time
from pathlib import Path

from .. import Failure
from ..common import delays
from ..common.words import either, some
from ..denial import denial_find
from ..findings import TOO_SLOW, Findings
from ..options import Commands, Options
from ..run import Run, reason, say
from . import failover_screen
from .census import Census
from .failover import Failover
from .unchecked import MORE_TIME, name_problems
from .verdict import Report, Verdict

LEVELS = "ok", "warning", "critical", "unknown"     # as the plugins of Nagios count them
# The parts of the time after which the hosts, and then their records, are given up.
HOSTS_SHARE, RECORDS_SHARE = 0.72, 0.86
ROWS_MAX, PROBLEMS_MAX, REMARKS_MAX = 8, 8, 4
STATES = {"apart": "separate partition", "hung": "not responding"}
NO_CLUSTER = "This machine is in no cluster. Run the command on a member."


def _began() -> float:
    """The start of Python counts, but not a long life of a shell that has ended with exec."""
    ticks = int(Path("/proc/self/stat").read_text().rpartition(")")[2].split()[19])
    age = time.clock_gettime(time.CLOCK_BOOTTIME) - ticks / os.sysconf("SC_CLK_TCK")
    return time.monotonic() - min(max(age, 0), 1.5)


def _census(options: Options, began: float) -> Census:
    census = Census(options, began + options.wait * HOSTS_SHARE,
                    began + options.wait * RECORDS_SHARE)
    census.take()
    return census


def _local_name_problems(local: Findings) -> list[str]:
    return [text.replace("{}", "this machine", 1) for text in name_problems(local)]


def _why_no_nodes(local: Findings) -> str:
    if local.answers.get("file") == (1, ""):
        return NO_CLUSTER
    if local.failed("file"):
        return "This machine cannot read its corosync.conf."
    if problems := _local_name_problems(local):
        return " ".join(problems)
    is_parsed = local.file or local.failed("parsed")
    if is_parsed and "votes" in local.answers:
        return "Neither corosync.conf nor the running daemon lists the nodes. Run: corosync -t"
    return f"The node list of this machine could not be read in time. {MORE_TIME}"


def _report(options: Options) -> Report:
    delays.output = lambda text: None
    if os.access("/dev/shm", os.W_OK):
        tempfile.tempdir = "/dev/shm"       # The disk may be full, or hang.
    census = _census(options, _began())
    if (not census.local.answers and census.local.error.startswith("sudo:") and os.isatty(0)
            and subprocess.call(["sudo", "-v"]) == 0):
        census = _census(options, time.monotonic())
    if not census.local.answers:
        denial = denial_find(census.local.error)
        raise Failure(f"This machine cannot be asked: {census.local.error}"
                      + (f". {denial.remedy}" if denial else "")
                      + f" {MORE_TIME}" * (census.local.error == TOO_SLOW))
    if not census.nodes:
        raise Failure(_why_no_nodes(census.local))
    if census.local.file and census.local.file.is_example:
        raise Failure(NO_CLUSTER)
    verdict = Verdict(census.nodes, census.found, options.line)
    report = verdict.report()
    if report["status"] != "ok" and census.local not in census.found.values():
        report["problems"][:0] = _local_name_problems(census.local)
    if "nodes" not in report:
        return report
    if any(found is census.local and n not in verdict.names for n, found in census.found.items()):
        report["problems"].append("This machine is no longer in the node list of the others.")
        report["status"] = "critical" if report["status"] == "critical" else "warning"
    if options.failover:
        return {**report, "failover": Failover(verdict, report["nodes"]).report(),
                "records_read": False, "last_incident": None}
    incidents = census.incidents()
    last = next((each for each in reversed(incidents or []) if not each.get("minor")), None)
    return {**report, "records_read": incidents is not None, "last_incident": last}


def _table(nodes: list[Report]) -> list[str]:
    """In a large cluster, nodes that are alike share a row."""
    groups: dict[tuple[str, ...], list[str]] = {}
    for node in nodes:
        cells = (node["id"] if len(nodes) <= ROWS_MAX else None,
                 STATES.get(node["state"], node["state"]) + ", standby" * node["standby"],
                 node["version"], node["config_version"])
        groups.setdefault(tuple("-" if cell is None else str(cell) for cell in cells),
                          []).append(node["name"])
    rows = [("Node", "Id", "State", "Version", "config_version"),
            *((some(names), *cells) for cells, names in groups.items())]
    widths = [max(map(len, column)) for column in zip(*rows)]
    return ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]


def _quorum(quorum: Report) -> str:
    text = "forced" if quorum["forced"] else "yes" if quorum["quorate"] else "no"
    count = quorum["failures_borne"]
    if quorum["votes"] is not None:
        text += f", {quorum['votes']} of {quorum['expected']} votes, {quorum['needed']} needed"
    if quorum["quorate"]:
        text += f"; tolerates {count or 'no'} node failure{'s' * (count > 1)}"
    if quorum["waits_for"]:
        text += f"; wait_for_all waits for {some(quorum['waits_for'])}"
    return text


def _first(lines: list[str], most: int, noun: str) -> list[str]:
    if len(lines) <= most:
        return lines
    return [*lines[:most - 1], f"--json lists all {len(lines)} {noun}."]


def _device(device: Report | None) -> str:
    if not device:
        return "none"
    count = device["votes"]
    return (f"{device['host']} ({device['algorithm']}) gives {count} vote{'s' * (count != 1)}"
            + "; quorum depends on it" * bool(device["needed"]))


def _witness(witness: Report, has_absent: bool) -> str:
    return f"{witness['path'] or 'The previous witness'}; " + (
        "this half has its vote, and quorum depends on that; replicas need their own majority"
        if witness["has_vote"] else
        "each half would stay quorate if the other failed" if witness["protects"] else
        f"only a {'complete ' * has_absent}half with {either(witness['able'])} would stay quorate"
        if witness["able"] else "no half of these members would stay quorate")


def _paths(paths: list[Report]) -> str:
    groups: dict[str, list[str]] = {}
    for path in paths:
        ends = groups.setdefault(f"link {path['link']} " * (path["link"] is not None)
                                 + path["fault"], [])
        if (back := f"{path['to']} -> {path['from']}") in ends:
            ends[ends.index(back)] = f"{path['to']} <-> {path['from']}"
        else:
            ends.append(f"{path['from']} -> {path['to']}")
    return some([f"{fault} ({some(ends)})" for fault, ends in groups.items()]) or "none"


def _incident(report: Report) -> str:
    if last := report["last_incident"]:
        return f"{time.strftime('%F %T', time.localtime(last['time']))} {last['title']}"
    return "none recorded" if report["records_read"] else (
        "unknown; try 'corosync-fplay --explain --cluster'")


def screen(report: Report) -> list[str]:
    head, problems = report["status"].upper(), report["problems"]
    if "nodes" not in report:
        return [f"{head}: {problems[0]}", *(f"  {problem}" for problem in problems[1:])]
    nodes, quorum = report["nodes"], report["quorum"]

    def faults(found: list[Report]) -> str:
        return some([f"{each['node']}: {each['fault']}" for each in found]) or (
            "the same on all nodes" + " that answered" * (not all(n["compared"] for n in nodes)))

    rows = {"Quorum": _quorum(quorum), "Device": _device(report["device"]),
            **({"Witness": _witness(report["witness"], len(quorum["members"]) < len(nodes))}
               if "witness" in report else {}),
            "Bad paths": _paths(report["bad_paths"]), "Files": faults(report["files"]),
            "Keys": "none, so no encryption" if report["keys"] is None else faults(report["keys"]),
            "Last incident": _incident(report)}
    if all(node["config_version"] is None for node in nodes):
        rows.update(Device="unknown", Keys="unknown")
    body = failover_screen.screen(report["failover"]) if "failover" in report else [
        *_table(nodes), "", *(f"{label + ':':15}{text}" for label, text in rows.items())]
    return [f"{head}: {report['cluster'] or 'The cluster'} has {'no ' * (not quorum['quorate'])}"
            f"quorum, with {len(quorum['members'])} of {len(nodes)} nodes.",
            *(f"  {problem}" for problem in _first(problems, PROBLEMS_MAX, "problems")), "", *body,
            *(f"{'Remark:':15}{text}"
              for text in _first(report["remarks"], REMARKS_MAX, "remarks")),
            *(f"{'Not checked:':15}{remark}" for remark in report["not_checked"])]


def status(options: Options, run: Run) -> int:
    try:
        report = _report(options)
    except (Failure, OSError, KeyboardInterrupt) as error:
        report = {"status": "unknown", "problems": [reason(error)]}
    say(json.dumps(report, indent=2) if options.json else "\n".join(
        line.replace("\n", " ") for line in screen(report)))
    gc.freeze()     # This shortens the end of Python, which counts towards the time.
    return LEVELS.index(report["status"])


def commands_add(commands: Commands) -> None:
    def seconds(word: str) -> float:
        if not 1 <= float(word) <= 3600:
            raise ValueError(word)
        return float(word)

    parser = commands.add("status", status, "show the state of the whole cluster", None)
    parser.add_argument("--failover", action="store_true",
                        help="show how long a failover takes, and which silence_timeout would be "
                             "safe")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    parser.add_argument("--wait", type=seconds, default=5, metavar="SECONDS",
                        help="wait for the nodes this long instead of 5 s")
