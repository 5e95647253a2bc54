# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Recognises the waits that prevent two sides with quorum, as docs/from-the-distribution.md lists
them.  A wait counts only with its cause, within its time, and if the log has explained it.
"""
from record import latest

DEVICE_LINE = "The vote of the quorum device counts in"
BOOT_LINE = "Quorum waits until absent nodes can no longer count on these members."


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


def reason(history, moment, node, what, theirs, side):
    """Returns why a node may lack something, or an empty text."""
    if what.startswith("member"):
        return ""
    if waits_for_device(history, moment.at, node, what, theirs, side):
        return "the device has just begun to vote"
    if waits_after_boot(history, moment, side[node]):
        return "a member has just booted"
    return ""
