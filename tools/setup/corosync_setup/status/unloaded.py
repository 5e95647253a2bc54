# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The dangers of files that the daemons have not loaded.

Any reload applies these files, for example one by configuration management.
"""
from typing import Callable

from ..judge import Picture, weigh
from ..settings import Settings


def _of_lost_members(picture: Picture, host: str, lost: list[str], line: Callable[..., str]) -> str:
    has_fencing = picture.fences and any(each.manages for each in picture.machines.values())
    fence = ", and Pacemaker would fence it" if has_fencing else ""
    return (f"corosync.conf on {host} lacks the member {', '.join(lost)}, so a reload would stop "
            f"corosync on that member{fence}. Restore the previous file on {host}, and run "
            f"'{line('sync', '--from', host)}'. If 'corosync-setup remove' was interrupted, repeat "
            "that instead.")


def dangers(picture: Picture, source: int, file: Settings, members: dict[int, str],
            line: Callable[..., str]) -> list[str]:
    """Judges the file of the node `source`.  `members` has the names by the ids."""
    machine, listed = picture.machines[source], {node.id for node in file.nodes}
    lost = [name for number, name in members.items() if number not in listed]
    if lost and file.has_list:
        return [_of_lost_members(picture, machine.name, lost, line)]
    new = weigh(picture, [picture.loaded(machine.rules, machine.key)])[0]
    return [f"A reload of corosync.conf would lead to this: {each.text}" for each in new]
