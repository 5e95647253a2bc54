# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Names the checks and the exemptions of the comparison, and counts the runs that reach each."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from tally import Tally  # noqa: E402

CHECKS = ("delivery", "quorum", "an answer", "members", "two sides", "crashes",
          "costs of a sickness", "the bounds", "a lasting loss is paid for once")
EXEMPTIONS = (
    # compare.py
    "only our ring waits for a silent member",
    "the other end of a dead path is left out",
    "the member has ended or was silent for too long",
    "their quorum rests on nodes that are gone",
    "a flapping node is on probation",
    "a visit has ended forced quorum",
    "the lack lasts at most a second",
    "two_node allows two sides",
    # safety.py
    "the device has just begun to vote",
    "a member has just booted",
    "a node was added without quorum",
    # bounds.py
    "a stall begins with the last rotation",
    "the healthy nodes could not have quorum",
    "a slow member, a device or a later fault prolongs the deadline",
    # costs.py
    "a restart has come late",
    "one wait for each sick node is within the bound",
    "the bounds keep a member that they have excluded",
    "the sick node was silent for too long",
    "the sick node returns with a back-off",
    "a starting node has no quorum yet",
    "they notice a loss of quorum late",
    "a cost is higher by at most a second",
    # stalls.py
    "a stall can have caused the difference",
    "a stall has disturbed an earlier command",
    "the machine has stalled often",
    # twin
    "their ring is not whole before the sickness",
    "they never had quorum",
    "the repeats do not confirm a broken bound",
    "the repeats do not confirm a higher cost")

tally = Tally(CHECKS, EXEMPTIONS)

# outcomes.py
edits_tally = Tally(
    ("members", "quorum", "an accepted reload excludes no listed member",
     "nodes with the same correct file are together", "one quorum in a partition"),
    ("a node has started without an edit that only we accept",
     "the members have no majority by the votes of an absent node",
     "a ring without quorum has files with different votes",
     "two_node allows two quorums in a partition",
     "the machine has stalled for a token time"))
