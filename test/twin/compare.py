# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds what the distribution's side of a history had and ours lacked, and two sides with quorum.

A side maps each node to its Record.
"""
import collections
import itertools

import safety
from counters import tally
from record import Record, latest

TICKS = 10      # in a second
TOLERATED_S = 1
PROBATION_S = 20

Finding = collections.namedtuple("Finding", "begin end node what reason", defaults=[""])
Moment = collections.namedtuple("Moment", "at healthy started reach gone holders dead_paths")


def moments(history):
    """Yields the truth at each tick.

    A node is healthy while it runs and is not paused.  For each node, `gone` has those that it may
    exclude: they have ended, or have been silent for too long.  A dead path leads from one
    healthy node to another that it could reach through a third.  `holders` has for each node those
    that may have counted on it when it last lost power.
    """
    steps = collections.deque(history.steps)
    started, paused, cut, heard, holders = {}, set(), set(), {}, {}
    for tick in range(round(steps[-1][0] * TICKS)):
        at = tick / TICKS
        while steps[0][0] <= at:
            _, step, *words = steps.popleft()
            if step == "off":
                since = at - latest(history.survived_s, at)[2] - 1
                holders = {**holders, words[0]: {
                    b for (a, b), last in heard.items() if a == words[0] and last > since}}
            if step == "start":
                started = {**started, words[0]: at}
            elif step in ("stop", "kill", "off"):
                started = {n: since for n, since in started.items() if n != words[0]}
            elif step in ("pause", "resume"):
                paused ^= {words[0]}
            elif step == "cut":
                cut = {frozenset(map(int, pair.split("-"))) for pair in words}
        healthy = started.keys() - paused
        near = {a: {b for b in healthy if {a, b} not in cut} for a in healthy}
        reach = [(a, b) for a in healthy for b in healthy if near[a] & near[b]]
        heard.update(dict.fromkeys(reach, at))
        limit = at - latest(history.survived_s, at)[1]
        gone = {a: {b for b in history.nodes if b not in started or heard.get((a, b), 0) < limit}
                for a in healthy}
        yield Moment(at, healthy, started, reach, gone, holders,
                     [(a, b) for a, b in reach if b not in near[a]])


def is_majority(history, nodes, at=0):
    """Counts the votes of the file, and those that `-v VOTES -n NODE` has set before that time."""
    votes = {**history.votes, **{step[-1]: step[-3] for step in history.steps
                                 if "-v" in step and step[0] < at}}
    return 2 * sum(votes[n] for n in nodes) > sum(votes.values())


def has_quorum(history, record, at, gone):
    """Quorum that rests on nodes which are gone only shows that a daemon is slow to notice."""
    members = record.view(at).members
    if not record.quorate(at) or not members & gone:
        return record.quorate(at)
    following = record.next_ring(at)
    return following.quorate and (following.members <= members - gone
                                  or is_majority(history, members - gone, at))


def is_other_choice(moment, theirs, side):
    """Either end of a dead path may be left out, so a ring that is as good is no difference."""
    def worth(record):
        members = record.view(moment.at).members & moment.healthy
        return record.quorate(moment.at), len(members)

    return moment.dead_paths and (not theirs.delivers(moment.at) or any(
        worth(side[node]) >= worth(theirs) for node in moment.healthy))


def wants(node, at, theirs, ours):
    """Yields all that their node has and ours has not."""
    if theirs.delivers(at):
        tally.checked("delivery")
        if not ours.delivers(at):
            yield "delivery"
    if theirs.quorate(at):
        tally.checked("quorum")
        if not ours.quorate(at):
            yield "quorum"
        elif theirs.delivers(at) and not theirs.hesitates(at):
            tally.checked("an answer")
            if ours.hesitates(at):
                yield "an answer"
    for member in theirs.view(at).members - {node}:
        tally.checked("members")
        if member not in ours.view(at).members:
            yield f"member {member}"


def quorum_is_excused(history, moment, node, theirs):
    at, gone, view = moment.at, moment.gone[node], theirs.view(moment.at)
    restarted = {n for n, since in moment.started.items() if since > view.at}
    if not has_quorum(history, theirs, at, gone | restarted):
        return tally.excused("their quorum rests on nodes that are gone")
    # A join ends forced quorum with both daemons, but a short visit may have reached only ours.
    visitors = (restarted & gone) - view.members
    is_forced = not is_majority(history, view.members) and any(
        "-e" in step and step[0] < at for step in history.steps)
    if visitors and is_forced:
        return tally.excused("a visit has ended forced quorum")
    return False


def may_be_on_probation(history, at, member, side):
    """A quorate ring has lost that daemon twice, and its last outage or pause has just ended."""
    def last(*steps):
        return max((step[0] for step in history.steps if step[0] <= at and step[1] in steps
                    and (step[1] == "cut" or step[2] == member)), default=-PROBATION_S)

    def keeps_out(record):
        losses = sum(member in old.members - new.members and last("start") < new.at <= at
                     for old, new in zip(record.views, record.views[1:]) if new.members)
        return losses > 1 and record.quorate(at) and member not in record.view(at).members

    is_recent = at < last("cut", "resume") + PROBATION_S
    return history.kind != "two_node" and is_recent and any(map(keeps_out, side.values()))


def is_excused(history, moment, node, what, theirs, ours, side):
    # Both daemons wait for a silent member.  That only ours has it is no loss.
    has_more = any((node, member) not in moment.reach or moment.dead_paths
                   for member in ours.view(moment.at).members - theirs.view(moment.at).members)
    if has_more and what in ("delivery", "an answer"):
        return tally.excused("only our ring waits for a silent member")
    if what == "delivery":
        return False
    concerned = [n for n in side if n == node or what == f"member {n}"]
    if any(may_be_on_probation(history, moment.at, n, side) for n in concerned):
        return tally.excused("a flapping node is on probation")
    if is_other_choice(moment, theirs, side):
        return tally.excused("the other end of a dead path is left out")
    if what in ("quorum", "an answer"):
        return quorum_is_excused(history, moment, node, theirs)
    if what in (f"member {member}" for member in moment.gone[node]):
        return tally.excused("the member has ended or was silent for too long")
    return False


def lacks(history, moment, node, theirs, side):
    at, ours = moment.at, side[node]
    if theirs.view(at).at < moment.started[node]:
        return []
    if ours.view(at).at < moment.started[node]:
        ours = Record([])
    return [what for what in wants(node, at, theirs, ours)
            if not is_excused(history, moment, node, what, theirs, ours, side)]


def differences(history, theirs, ours):
    times = collections.defaultdict(list)
    for tick, moment in enumerate(moments(history)):
        for node in moment.healthy:
            for what in lacks(history, moment, node, theirs[node], ours):
                reason = safety.reason(history, moment, node, what, theirs[node], ours)
                spans = times[node, what, reason]
                if not spans or spans[-1][1] != tick:
                    spans.append([tick, tick])
                spans[-1][1] += 1
    found = []
    for (node, what, reason), spans in times.items():
        for begin, end in spans:
            if end - begin <= TOLERATED_S * TICKS:
                tally.excused("the lack lasts at most a second")
                continue
            if reason:
                tally.excused(reason)
            found.append(Finding(begin / TICKS, end / TICKS, node, what, reason))
    return sorted(found)


def all_overlaps(side: dict[int, Record]) -> list[Finding]:
    """Finds nodes that say "quorate" while another one does so in a ring that has left them out."""
    found = []
    for node, other in itertools.permutations(side, 2):
        for old, new in itertools.product(side[node].claims, side[other].claims):
            begin, end = max(old.begin, new.begin), min(old.end, new.end)
            if begin < end and node not in new.members and old.ring <= new.ring:
                found.append(Finding(begin, end, node, f"node {other}"))
    return found


def overlaps(history, side):
    """Of the exceptions in quorum_overview(3), histories only have two_node."""
    found = all_overlaps(side)
    if history.kind != "two_node":
        tally.checked("two sides")
    elif found:
        tally.excused("two_node allows two sides")
        return []
    return found
