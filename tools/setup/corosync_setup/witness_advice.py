# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What should change in Pacemaker's configuration when a witness comes or goes."""
import re
from typing import Iterator
from xml.etree.ElementTree import Element

from .common.fencing import Fencing, options_section, with_options


def _option(cib: Element, name: str) -> str | None:
    return next((pair.get("value", "").lower() for pair in
                 cib.iterfind(f"configuration/crm_config//nvpair[@name='{name}']")), None)


def _devices(cib: Element) -> list[Element]:
    return cib.findall("configuration/resources//primitive[@class='stonith']")


def _delayed(cib: Element, name: str) -> list[str]:
    """Returns the fencing devices on which this delay is not 0."""
    return [device.get("id", "") for device in _devices(cib)
            if any(re.search("[1-9]", pair.get("value", ""))
                   for pair in device.iterfind(f".//nvpair[@name='{name}']"))]


def _choosers(cib: Element) -> list[str]:
    """Returns the settings that let a certain node win the race to fence."""
    has_priority = re.search("[1-9]", _option(cib, "priority-fencing-delay") or "")
    return (["priority-fencing-delay"] * bool(has_priority)
            + ["pcmk_delay_base"] * bool(_delayed(cib, "pcmk_delay_base")))


def with_witness(cib: Element) -> Iterator[str]:
    if not with_options(Fencing(), options_section(cib)).fences:
        yield "Fencing remains necessary with a witness, and Pacemaker has it switched off."
    if _option(cib, "no-quorum-policy") == "ignore":
        yield ("With no-quorum-policy=ignore, the half without the witness's vote continues and "
               "fences too. Keep the fence delays until you have run: crm_attribute --name "
               "no-quorum-policy --update stop")
        return
    for device in _delayed(cib, "pcmk_delay_max"):
        yield ("Only the half with the witness's vote fences, so pcmk_delay_max only slows the "
               "failover. Restore it before you remove the witness or change the nodes. To delete "
               f"it, run: crm_resource --resource {device} --delete-parameter pcmk_delay_max")
    for name in _choosers(cib):
        yield f"{name} no longer chooses the survivor of a split. The option --preferred does."


def with_two_node(cib: Element) -> Iterator[str]:
    for device in [] if _choosers(cib) or _delayed(cib, "pcmk_delay_max") else _devices(cib):
        yield ("After a split, both nodes can fence each other at once. Run: crm_resource "
               f"--resource {device.get('id')} --set-parameter pcmk_delay_max --parameter-value 30")
