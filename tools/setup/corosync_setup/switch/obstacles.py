# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds the obstacles to a switch in the CIB.  Each reason also says what to do."""
from typing import Iterator
from xml.etree.ElementTree import Element

from ..common.cib import remote_nodes


def of_pacemaker(cib: Element, units: set[str]) -> Iterator[str]:
    """The units are those that are restarted with the daemon."""
    if remote := remote_nodes(cib):
        yield (f"Pacemaker has remote nodes: {', '.join(remote)}. Their connections end with "
               "Pacemaker, which would then recover or fence them. Remove them first, or stop "
               "Pacemaker on all nodes.")
    for each in cib.iterfind("status/tickets/ticket_state[@granted='true']"):
        yield (f"The ticket {each.get('id')} is granted, and Pacemaker forgets that when it stops. "
               "Move it to another site, or revoke it first.")
    for each in cib.iterfind("configuration/resources//primitive"):
        if each.get("class") != "ocf" and {each.get("type"), f"{each.get('type')}.service"} & units:
            yield (f"The resource {each.get('id')} uses corosync, and would be restarted with it. "
                   "Stop it first.")
