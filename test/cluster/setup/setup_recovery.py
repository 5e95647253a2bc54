#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Checks what status says about a failure of n1, in the clusters of setup_placement.py.

The expected answer follows from the nodes that the constraints allow and the obstacle blocks.
Further cases have fence devices and tickets.  This needs Pacemaker's tools.
"""
import functools
import itertools
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Iterator
from xml.etree import ElementTree

sys.dont_write_bytecode = True
from setup_placement import KINDS, OBSTACLES, OTHERS, block, cib_start, ids, pairs  # noqa: E402
from corosync_setup.agent import recovery  # noqa: E402

OK, LOST, UNFENCED = "^$", "^If {} fails, Pacemaker cannot", "^If {} fails, no fence device"
Case = tuple[str, str, str]     # the name, the answer, and a pattern for it


def run(*words: str) -> subprocess.CompletedProcess[str]:
    if words[0] == "corosync-cmapctl":
        return subprocess.CompletedProcess(words, 0, f"{words[-1]} (u32) = 1\n")
    return subprocess.run(words, capture_output=True, text=True, timeout=600)


def answer(path: Path, cib: ElementTree.Element, settles: bool = False) -> str:
    path.write_bytes(ElementTree.tostring(cib))
    if settles:
        run("crm_simulate", "--in-place", f"--xml-file={path}").check_returncode()
    words: list[str] = []
    query = functools.cache(run)
    for judge in recovery.Review.after_failure, recovery.Review.present:
        found = recovery.look(query, run, judge)
        if not found:
            return "There is no answer."
        words += [*found.problems, *found.remarks, *found.unchecked,
                  *map(str, found.fence_ms * any(found.fence_ms))]
    return " ".join(words)


def fenced(text: str) -> str:
    return text.replace('stonith-enabled" value="false', 'stonith-enabled" value="true')


def extended(text: str, **sections: str) -> ElementTree.Element:
    cib = ElementTree.fromstring(text)
    for name, content in sections.items():
        next(cib.iter(name)).extend(ElementTree.fromstring(f"<a>{content}</a>"))
    return cib


def placements(path: Path) -> Iterator[Case]:
    """n2 is the only other node that the constraints allow, or n3 is allowed too."""
    for kind, allowed in itertools.product(KINDS, ({2}, OTHERS)):
        started = cib_start(path, kind, allowed)
        for obstacle in OBSTACLES:
            block(cib := extended(started), 2, obstacle)
            has_place = 3 in allowed or (obstacle == "master-a" and kind != "promotion")
            has_failed_instance = kind == "promotion" and obstacle.startswith("fail-count")
            yield (f"{kind} allows {sorted(allowed)}, {obstacle} on n2", answer(path, cib, True),
                   LOST if not has_place else "has failed on n2" if has_failed_instance else OK)
    for kind, allowed, expected in (
            ("bundle", OTHERS, OK), ("bundle", set(), LOST), ("promoted bundle", OTHERS, OK),
            ("promoted bundle", set(), LOST), ("remote", OTHERS, OK), ("lock", OTHERS, OK),
            ("peer fence", OTHERS, LOST), ("single", OTHERS, "^Whether a would be promoted")):
        cib = extended(fenced(cib_start(path, kind, allowed)),
                       resources=device("d", pcmk_host_check="none"))
        yield f"{kind} allows {sorted(allowed)}", answer(path, cib, True), expected


def device(name: str, agent: str = "fence_test", **parameters: str) -> str:
    return (f'<primitive id="{name}" class="stonith" type="{agent}">'
            f'{pairs("instance_attributes", parameters)}</primitive>')


def topology(target: str, *levels: str) -> str:
    return "<fencing-topology>%s</fencing-topology>" % "".join(
        f'<fencing-level {next(ids)} index="{index}" {target} devices="{devices}"/>'
        for index, devices in enumerate(levels, 1))


def fences(path: Path) -> Iterator[Case]:
    started = fenced(cib_start(path, "ban", OTHERS))
    first, other = device("d", pcmk_host_list="n1", delay="3"), device("e", pcmk_host_list="n2,n10")
    watchdog = pairs("cluster_property_set", {"stonith-watchdog-timeout": 9, "have-watchdog": 1})
    template = first.replace("primitive", "template") + '<primitive id="f" template="d"/>'
    for sections, expected in (
            ({"resources": device("d", pcmk_host_list="n2;N1")}, OK),
            ({"resources": device("d", pcmk_host_map="n2:1;n1:2,3")}, OK),
            ({"resources": device("d", pcmk_host_map="n2:n1")}, UNFENCED),
            ({"resources": device("d", pcmk_host_list="n2", pcmk_host_check="none")}, OK),
            ({"resources": device("d")}, "^Whether the fence device d"),
            ({"resources": other}, UNFENCED), ({"resources": template}, "^3000 3000$"),
            ({"resources": device("d", pcmk_host_list="n1", pcmk_delay_max="1")}, OK),
            ({"resources": device("d", pcmk_host_list="n1", pcmk_delay_base="n2:9;n1:2s",
                                  pcmk_delay_max="1min")}, "^2000 59000$"),
            ({"resources": other, "crm_config": watchdog}, OK),
            ({"resources": device("watchdog", "fence_watchdog", pcmk_host_list="n2"),
              "crm_config": watchdog}, UNFENCED),
            *(({"resources": first + other, "configuration": topology(target, *levels)}, expected)
              for target in ('target="n1"', 'target-pattern="^n[0-9]"',
                             'target-attribute="fits" target-value="True"')
              for levels, expected in ((["d,e"], UNFENCED), (["e", "d"], "^3000 3000$"))),
            ({"resources": first + other, "configuration": topology('target="n2"', "e")}, "^3000"),
            ({"resources": first + '<primitive id="far" class="ocf" provider="pacemaker" '
              'type="remote"/>'}, "fence the remote node far")):
        yield str(sections), answer(path, extended(started, **sections), True), expected


def idle_resources(path: Path) -> Iterator[Case]:
    started = cib_start(path, "ban", OTHERS)
    service = '<primitive id="s" class="ocf" provider="pacemaker" type="Dummy">%s</primitive>'
    for meta, constraint, expected in (
            ({"target-role": "Stopped"}, "", OK),
            ({}, '<rsc_ticket id="t" rsc="s" ticket="site"/>', "^Pacemaker waits for a ticket"),
            ({}, '<rsc_location id="l" rsc="s"><rule id="r" score="-INFINITY"><expression id="e" '
             'attribute="#uname" operation="defined"/></rule></rsc_location>',
             "^No instance of s is running, because a location constraint")):
        cib = extended(started, resources=service % pairs("meta_attributes", meta),
                       constraints=constraint)
        yield f"{meta} {constraint}", answer(path, cib, True), expected


def main() -> bool:
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "cib.xml")
        os.environ["CIB_file"] = str(path)
        results = [*fences(path), *idle_resources(path), *placements(path)]
    wrong = [f"# {name}: '{got}' does not match '{expected}'" for name, got, expected in results
             if not re.search(expected, got)]
    print(*wrong, f"# {len(wrong)} of {len(results)} answers are wrong.", sep="\n")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main())
