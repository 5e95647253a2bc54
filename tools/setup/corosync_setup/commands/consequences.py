# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Says what a change of the settings does to the cluster."""
from typing import Iterator

from ..settings import Settings


def _is_pair(file: Settings) -> bool:
    """Whether two_node is in effect with this file.

    Without a node list the daemon cannot tell, so the answer is then derived from the file.
    """
    is_written = file.is_on("quorum.two_node") and len(file.nodes) == 2
    return bool(file.quorum.get("two_node", is_written and not file.has_device))


def _of_times(old: Settings, new: Settings) -> Iterator[str]:
    before, after = old.remarks, new.remarks
    if after.silence_ms < before.silence_ms:
        yield (f"A node that pauses for more than {after.silence_ms / 1000:.1f} s will be "
               f"excluded, and fenced if Pacemaker runs. The limit was "
               f"{before.silence_ms / 1000:.1f} s. For that long after this command, a failover "
               "can still take the old time, so wait before you test it.")
    elif after.silence_ms > before.silence_ms:
        yield (f"A failed node will be excluded only after {after.excluded_ms / 1000:.1f} s "
               f"instead of {before.excluded_ms / 1000:.1f} s, and a failover waits for "
               "that.")


def _of_quorum(old: Settings, new: Settings) -> Iterator[str]:
    if not new.has_provider:
        yield "Without a quorum provider, each partition stays in service after a split."
    elif _is_pair(old) and not _is_pair(new):
        yield "Without two_node, the failure of one node can cost the other one its quorum."
    elif _is_pair(new) and not _is_pair(old):
        yield "With two_node, both nodes keep quorum after a split. That needs fencing."
    elif old.quorum["wait_for_all"] and not new.quorum["wait_for_all"]:
        first = "a node that starts alone" if _is_pair(new) else "a majority that starts first"
        yield f"Without wait_for_all, {first} has quorum, and Pacemaker fences the absent nodes."


def consequences(old: Settings, new: Settings) -> Iterator[str]:
    yield from _of_times(old, new)
    if old.has_provider:
        yield from _of_quorum(old, new)
    if old.is_encrypted and not new.is_encrypted:
        yield ("Without encryption, any machine on the network can read and forge the cluster's "
               "messages.")
