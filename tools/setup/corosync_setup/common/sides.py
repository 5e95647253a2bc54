# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The two sets of packages between which a cluster can switch."""
OURS, THEIRS = "executive", "distribution"
OTHER = {OURS: THEIRS, THEIRS: OURS}
TITLES = {OURS: "the cluster executive", THEIRS: "the distribution's corosync"}
HOME = "var/lib/corosync-switch"
PACEMAKER = "pacemaker.service"


def side_of(version: str) -> str:
    return OURS if version.startswith("3.99+") else THEIRS


def group_text(name: str) -> str:
    """The names of Pacemaker's process groups end with a NUL, which corosync-cpgtool prints."""
    return "'" + name.removesuffix("\\x00") + "'"
