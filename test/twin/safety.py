# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Recognises the waits that prevent two sides with quorum, as docs/quorum.md lists
them.  A wait counts only with its cause, within its time, and if the log has explained it.
"""
from record import latest

DEVICE_LINE = "The vote of the quorum device counts in"
BOOT_LINE = "Quorum waits until absent nodes can no longer count on these members."
VOTERS_LINE = "The new votes of the configuration do not count yet"


def waits_for_device(history, at, node, what, theirs, side):
    wait_s = history.device_ms / 1000 * 5 / 8
    # The wait may delay quorum, but must not interrupt it.
    if what == "quorum" and theirs.has_kept_quorum(at - 2 * wait_s, at):
        return False
    return any(side[member].has_logged(DEVICE_LINE, at - wait_s, at)
               for member in side[node].view(at).members)


def waits_after_boot(history, moment, ours):
    at, members = moment.at, ours.view(moment.at).members
    lease_s = latest(history.survived_s, at)[2] + 1
    return ours.has_logged(BOOT_LINE, at - lease_s, at) and any(
        at < moment.started[n] + lease_s and moment.holders.get(n, set()) - members
        for n in members & moment.started.keys())


def waits_for_old_voters(history, at, ours):
    def is_minority(nodes, added):
        votes = {**history.votes, added: 0}
        return 2 * sum(votes[n] for n in nodes) <= sum(votes.values())

    view = ours.view(at)
    return ours.has_logged(VOTERS_LINE, view.at - 1, at) and any(
        since < at and is_minority(present, added) and is_minority(view.members, added)
        for since, added, present in history.additions)


def reason(history, moment, node, what, theirs, side):
    """Returns why a node may lack something, or an empty text."""
    if what.startswith("member"):
        return ""
    if waits_for_device(history, moment.at, node, what, theirs, side):
        return "the device has just begun to vote"
    if waits_after_boot(history, moment, side[node]):
        return "a member has just booted"
    if what == "quorum" and waits_for_old_voters(history, moment.at, side[node]):
        return "a node was added without quorum"
    return ""
