# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The screen of status --failover."""
import textwrap
import time
from typing import Iterator, Sequence

from ..common.words import some
from .failover import seconds
from .verdict import Report

ROWS_MAX = {"survived": 5, "returned": 3, "excluded": 2, "announced": 3}
OUTCOMES = {"returned": "excluded, came back"}
PACEMAKER = {"fences": "plus the time to fence the node and to start the resources",
             "no fencing": "plus the time to start the resources; Pacemaker does not fence",
             "absent": "Pacemaker does not run",
             "unknown": "without Pacemaker, which has not answered"}


def _date(when: int) -> str:
    return time.strftime("%F %T", time.localtime(when))


def _span(count: int) -> str:
    """Rounds seconds down, so that less than a week never reads as 7 days."""
    unit, size = ("day", 86400) if count >= 86400 else ("hour", 3600) if count >= 3600 else (
        "minute", 60)
    return f"{count // size} {unit}{'s' * (count // size != 1)}"


def _columns(rows: Sequence[Sequence[str]], right: int) -> list[str]:
    widths = [max(map(len, column)) for column in zip(*rows)]
    return [("  " + "  ".join(cell.rjust(widths[i]) if i == right else cell.ljust(widths[i])
                              for i, cell in enumerate(row))).rstrip() for row in rows]


def _patience(report: Report) -> str:
    long_ms, until = report["long_silence_ms"], report["patience_until"]
    if until and long_ms:
        return f"extended to {seconds(long_ms)} until {_date(until)}"
    can_extend = long_ms and long_ms > report["silence_ms"]
    return f"corosync-cfgtool --patience can extend it to {seconds(long_ms)}" if can_extend else ""


def _parts(report: Report) -> list[str]:
    if not report["parts"]:
        return ["The failover time is unknown, because no member has reported its timeouts."]
    if report["total_ms"] is None:
        return ["The failure of a host stops the cluster, because no quorum remains."]
    rows = [(part["name"], seconds(part["ms"]) if part["counts"] else f"({seconds(part['ms'])})",
             part["note"] or _patience(report)) for part in report["parts"]]
    rows.append(("Total", seconds(report["total_ms"]), PACEMAKER[report["pacemaker"]]))
    if (report["patience_until"] or report["has_long_leases"]) and report["patient_total_ms"]:
        why = ("while the extended timeout applies" if report["patience_until"] else
               "a shorter timeout takes effect only after the old one has passed once")
        rows.append(("Total now", seconds(report["patient_total_ms"]), why))
    but = f" other than {some(report['vital'])}" * bool(report["vital"])
    return [f"A failover from a failed host{but} takes at most:", *_columns(rows, 1)]


def _evidence(report: Report) -> Iterator[str]:
    if report["watched_s"] is not None:
        rows = [(f"{each['length_ms']} ms", some(each["nodes"]), _date(each["time"]),
                 OUTCOMES.get(kind, kind), each["cause"]) for kind, most in ROWS_MAX.items()
                for each in [s for s in report["silences"] if s["outcome"] == kind][:most]]
        watched = f"in {_span(report['watched_s'])} of observation"
        yield (f"The longest outages {watched}:" if rows else
               f"No member was unresponsive {watched}.")
        if rows:
            yield from _columns([("Length", "Node", "Began", "Outcome", "Cause"), *rows], 0)
    absent = report["without_evidence"]
    for why in dict.fromkeys(absent.values()):
        yield (f"No outage records from {some([n for n in absent if absent[n] == why])}, which "
               f"{why}.")


def _suggestion(suggestion: Report) -> list[str]:
    if not (value := suggestion["silence_ms"]):
        return textwrap.wrap(f"No silence_timeout is suggested. {suggestion['reason']}", 100,
                             subsequent_indent="  ", break_on_hyphens=False)
    total_ms = suggestion["total_ms"]
    return [f"Suggestion: silence_timeout: {value}", *(f"  {line}" for line in (
        suggestion["reason"],
        *([f"A failover would then take {seconds(total_ms)}."] if total_ms else []),
        f"A node that pauses for more than {value} ms would be fenced, unless the extended timeout "
        "applies.",
        *suggestion["remarks"],
        *([f"To set it, run: {suggestion['command']}"] if suggestion["command"] else [])))]


def screen(report: Report) -> list[str]:
    return [*_parts(report), "", *_evidence(report), "", *_suggestion(report["suggestion"])]
