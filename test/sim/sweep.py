#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""usage: sweep.py NAME [VARIABLE=VALUE...] COMMAND...

Runs a sweep of vs, vc or bounds, and separates known failures from new ones.  NAME selects the
rules of known/sweeps.ini.  The exit status is 0 if the sweep ran to its end without a new failure.
"""
import collections
import configparser
import math
import pathlib
import re
import subprocess
import sys

KNOWN = pathlib.Path(__file__).parent / "known"
FALSE_ALARM_PROBABILITY = 0.001
RECENT_MS = 5000

# Only a loss of availability can be known, whatever the lists say.
AVAILABILITY = re.compile(
    r"V14 liveness: |progress: |quorum: all nodes are there, and node \d+ has no quorum$"
    r"|bound \d: (wait too long|(no lease for|no lease from|bypass delays) sick node"
    r"|sick node excluded|merge without quorum drops sick node|late recovery),")


class Report:
    """The output of a sweep.  A history is a seed, or a script with its draw."""

    def __init__(self):
        self.violations = collections.defaultdict(list)  # by history
        self.replay_options = {}
        self.seed_count = 0
        self.failed_count = None  # until the last line has come

    def read(self, line):
        if match := re.fullmatch(r"FAILED (seed \d+): (.*)", line):
            self.violations[match[1]].append(match[2])
        elif match := re.fullmatch(r"(.*?): VIOLATED (.*?) \(.*", line):
            self.violations[pathlib.Path(match[1]).name].append(match[2])
        elif match := re.fullmatch(r" +replay: \S+ (--(seed \d+) .*)", line):
            self.replay_options[match[2]] = match[1].split()
        elif match := re.fullmatch(r"(\d+) passed, (\d+) failed", line):
            self.failed_count = int(match[2])
            self.seed_count = int(match[1]) + self.failed_count
        elif match := re.fullmatch(r"(\d+) of (\d+) seeds failed", line):
            self.failed_count, self.seed_count = int(match[1]), int(match[2])
        elif match := re.fullmatch(r"(\d+) runs of \d+ scripts failed", line):
            self.failed_count = int(match[1])

    def explains(self, status):
        expected_status = 1 if self.violations else 0
        return status == expected_status and self.failed_count == len(self.violations)


def rules_read(sweep):
    rules = configparser.ConfigParser(interpolation=None)
    rules.read_string((KNOWN / "sweeps.ini").read_text())
    return [rules[name] for name in rules.sections() if sweep in rules[name]["sweeps"].split()]


def is_listed(history, violations):
    lines = (KNOWN / "bounds.violations").read_text().splitlines()
    listed = [line for line in lines if line.startswith(f"{history}: ")]
    return listed == [f"{history}: {text}" for text in violations]


def trace_confirms(rule, replay):
    """Replays a seed if the rule demands the cause of its bug in the trace."""
    if "mode" not in rule and "recent_event" not in rule:
        return True
    trace = subprocess.run(replay, stdout=subprocess.PIPE, errors="replace").stdout
    failure = re.search(r"^\[ *([\d.]+) ms\] VIOLATED ", trace, re.MULTILINE)
    if failure is None:
        return False
    if "mode" in rule and f" mode {rule['mode']}\n" not in trace:
        return False
    if "recent_event" not in rule:
        return True
    times = re.findall(rf"^\[ *([\d.]+) ms\] - +{rule['recent_event']}$", trace, re.MULTILINE)
    return any(float(failure[1]) - float(at_ms) <= RECENT_MS for at_ms in times)


def rule_find(rules, text, replay):
    for rule in rules:
        pattern = rule["text"].replace("\n", " ")
        if re.fullmatch(pattern, text) and trace_confirms(rule, replay):
            return rule.name
    return None


def bugs_find(rules, history, violations, replay):
    """Returns the names of the bugs that explain all violations, or none."""
    if not all(AVAILABILITY.match(text) for text in violations):
        return set()
    if is_listed(history, violations):
        return {"listed in bounds.violations"}
    names = {rule_find(rules, text, replay) for text in violations}
    return set() if None in names else names


def count_limit(mean):
    """Returns the count that a Poisson distribution with this mean rarely exceeds."""
    limit, tail = 0, 1 - math.exp(-mean)
    while tail > FALSE_ALARM_PROBABILITY:
        limit += 1
        tail -= math.exp(limit * math.log(mean) - mean - math.lgamma(limit + 1))
    return limit


def failures_judge(report, rules, simulator):
    """Prints each failure as known or new.  Returns the number of new ones."""
    bugs, new = {}, {}
    for history, violations in report.violations.items():
        replay = simulator + report.replay_options.get(history, [])
        bugs[history] = bugs_find(rules, history, violations, replay)
        if not bugs[history]:
            new[history] = "; ".join(violations)
    for rule in rules:
        histories = [history for history in bugs if rule.name in bugs[history]]
        limit = count_limit(rule.getfloat("per_10000") * report.seed_count / 10000)
        if len(histories) > limit:
            reason = f"{rule.name} in {len(histories)} seeds, but at most {limit} are expected"
            new.update(dict.fromkeys(histories, reason))
    for history in bugs:
        if history not in new:
            print(f"KNOWN {history}: {'; '.join(sorted(bugs[history]))}")
    for history, reason in new.items():
        print(f"NEW {history}: {reason}")
    print(f"Failures: {len(bugs) - len(new)} known, {len(new)} new")
    return len(new)


def main():
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    rules, command, report = rules_read(sys.argv[1]), ["env", *sys.argv[2:]], Report()
    with subprocess.Popen(command, stdout=subprocess.PIPE, errors="replace") as sweep:
        for line in sweep.stdout:
            print(line, end="", flush=True)
            report.read(line.rstrip("\n"))
    if not report.explains(sweep.returncode):
        sys.exit(f"The sweep exited with status {sweep.returncode} and an incomplete report.")
    simulator = command[:command.index("--seeds")] if "--seeds" in command else command
    sys.exit(failures_judge(report, rules, simulator) > 0)


if __name__ == "__main__":
    main()
