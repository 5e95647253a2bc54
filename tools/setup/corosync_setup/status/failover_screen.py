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
PACEMAKER = {"fences": "and the times of the fence agent and of the resources' start",
             "no fencing": "and the time of the resources' start; Pacemaker does not fence",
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
    if not report["long_silence_ms"]:
        return ""
    until = report["patience_until"]
    return f"with patience {seconds(report['long_silence_ms'])}, which " + (
        f"lasts until {_date(until)}" if until else "is off now")


def _parts(report: Report) -> list[str]:
    if not report["parts"]:
        return ["The times of a failover are unknown, because no member has told them."]
    if report["total_ms"] is None:
        return ["A dead host stops the cluster, because no quorum remains."]
    rows = [(part["name"], seconds(part["ms"]) if part["counts"] else f"({seconds(part['ms'])})",
             part["note"] or _patience(report)) for part in report["parts"]]
    rows.append(("Total", seconds(report["total_ms"]), PACEMAKER[report["pacemaker"]]))
    if (report["patience_until"] or report["has_long_leases"]) and report["patient_total_ms"]:
        rows.append(("Total now", seconds(report["patient_total_ms"]), "while patience lasts"
                     if report["patience_until"] else "until the long leases have ended"))
    but = f" other than {some(report['vital'])}" * bool(report["vital"])
    return [f"A dead host{but} costs at most:", *_columns(rows, 1)]


def _evidence(report: Report) -> Iterator[str]:
    if report["watched_s"] is not None:
        rows = [(f"{each['length_ms']} ms", some(each["nodes"]), _date(each["time"]),
                 OUTCOMES.get(kind, kind), each["cause"]) for kind, most in ROWS_MAX.items()
                for each in [s for s in report["silences"] if s["outcome"] == kind][:most]]
        watched = f"in {_span(report['watched_s'])} of watching"
        yield f"The longest silences {watched}:" if rows else f"No member was silent {watched}."
        if rows:
            yield from _columns([("Length", "Node", "Began", "Outcome", "Cause"), *rows], 0)
    absent = report["without_evidence"]
    for why in dict.fromkeys(absent.values()):
        yield f"No evidence from {some([n for n in absent if absent[n] == why])}, which {why}."


def _suggestion(suggestion: Report) -> list[str]:
    if not (value := suggestion["silence_ms"]):
        return textwrap.wrap(f"No silence_timeout is suggested. {suggestion['reason']}", 100,
                             subsequent_indent="  ", break_on_hyphens=False)
    total_ms = suggestion["total_ms"]
    return [f"Suggestion: silence_timeout: {value}", *(f"  {line}" for line in (
        suggestion["reason"],
        *([f"A dead host would cost {seconds(total_ms)}."] if total_ms else []),
        f"A longer pause than {value} ms would cost a fence, unless patience lasts.",
        *suggestion["remarks"],
        *([f"To set it, run: {suggestion['command']}"] if suggestion["command"] else [])))]


def screen(report: Report) -> list[str]:
    return [*_parts(report), "", *_evidence(report), "", *_suggestion(report["suggestion"])]
