#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Checks the verdict on a stop of n1 for each kind of constraint with each kind of obstacle.

The resources start on n1.  The constraints allow some of n2 and n3, and an obstacle blocks some of
them.  The expected verdict follows from these two sets alone.  This needs Pacemaker's tools.
"""
import functools
import itertools
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tools/setup"))
from corosync_setup.agent import pacemaker as agent_pacemaker, scheduler  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.services import pacemaker  # noqa: E402

KINDS = "ban", "opt-in", "rule", "colocation", "group", "promotion"
SPECIAL = "single", "single with peer fence", "peer fence", "bundle", "promoted bundle"
OBSTACLES = {"standby": "on", "maintenance": "true", "#health-disk": "red", "cpu": "0",
             "fail-count-a#start_0": "INFINITY", "master-a": "-INFINITY", "pingd": "0",
             "offline": None}
OTHERS = {2, 3}
ids = (f'id="x{number}"' for number in itertools.count())


def pairs(tag, values):
    text = "".join(f'<nvpair {next(ids)} name="{name}" value="{value}"/>'
                   for name, value in values.items())
    return f"<{tag} {next(ids)}>{text}</{tag}>"


def resources(kind):
    a, b = (f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Stateful">'
            f'{pairs("utilization", {"cpu": 1})}</primitive>' for name in "ab")
    if kind == "remote":
        return a.replace("Stateful", "remote")
    if kind.endswith("bundle"):
        promoted = int(kind == "promoted bundle")
        meta = pairs("meta_attributes", {"container-attribute-target": "host"})
        return (f'<bundle id="top"><podman image="i" replicas="3" promoted-max="{promoted}"/>'
                f'<network ip-range-start="192.0.2.1"/>{meta}{a}</bundle>')
    if kind in ("promotion", "peer fence") or kind.startswith("single"):
        meta = {"promotable": "true", "clone-max": 1 if kind.startswith("single") else 3}
        return f'<clone id="top">{pairs("meta_attributes", meta)}{a}</clone>'
    return {"group": f'<group id="top">{a}{b}</group>', "colocation": a + b}.get(kind, a)


def rule(target, attribute, value, operation="eq"):
    return (f'<rsc_location {next(ids)} {target}><rule {next(ids)} score="-INFINITY">'
            f'<expression {next(ids)} attribute="{attribute}" operation="{operation}" '
            f'value="{value}"/></rule></rsc_location>')


def constraints(kind, allowed):
    target = {"group": 'rsc="top"', "promotion": 'rsc="top" role="Promoted"',
              "colocation": 'rsc="b"'}.get(kind, 'rsc="top"' if kind in SPECIAL else 'rsc="a"')
    scores = {1: 1000}
    text = rule(target.split()[0], "pingd", 0)
    if kind == "opt-in":
        scores.update(dict.fromkeys(allowed, 0))
    elif kind == "rule":
        text += rule(target, "fits", False)
    else:
        scores.update(dict.fromkeys(OTHERS - allowed, "-INFINITY"))
    if kind.endswith("peer fence"):     # This is the constraint of DRBD's crm-fence-peer.9.sh.
        text += rule(target, "#uname", "n1", "ne").replace("<rule ", '<rule role="Promoted" ')
    if kind == "attribute":
        text += rule(target, "holder", "true", "ne")
    if kind == "colocation":
        text += f'<rsc_colocation {next(ids)} rsc="b" with-rsc="a" score="INFINITY"/>'
    return text + "".join(f'<rsc_location {next(ids)} {target} node="n{node}" score="{score}"/>'
                          for node, score in scores.items())


def cib_start(path, kind, allowed):
    """Returns the CIB of a cluster that has started its resources."""
    options = {"stonith-enabled": "false", "symmetric-cluster": str(kind != "opt-in").lower(),
               "node-health-strategy": "migrate-on-red", "placement-strategy": "utilization",
               "shutdown-lock": str(kind == "lock").lower(), "maintenance-mode": "false"}
    nodes = states = ""
    for node in 1, 2, 3:
        lasting = {"fits": node in allowed | {1}, "standby": "off", "maintenance": "false"}
        transient = {"#health-disk": "green", "fail-count-a#start_0": 0, "pingd": 1,
                     "holder": str(node == 1).lower()}
        if not kind.startswith("single") or node == 1:
            transient["master-a"] = 9 if node == 1 else 5
        nodes += (f'<node id="{node}" uname="n{node}">{pairs("instance_attributes", lasting)}'
                  f'{pairs("utilization", {"cpu": 2})}</node>')
        states += (f'<node_state id="{node}" uname="n{node}" in_ccm="true" crmd="online" '
                   f'join="member" expected="member"><transient_attributes id="{node}">'
                   f'{pairs("instance_attributes", transient)}</transient_attributes></node_state>')
    path.write_text(
        '<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0" '
        'crm_feature_set="3.2.0" have-quorum="1" dc-uuid="2"><configuration><crm_config>'
        f'{pairs("cluster_property_set", options)}</crm_config><nodes>{nodes}</nodes>'
        f'<resources>{resources(kind)}</resources><constraints>{constraints(kind, allowed)}'
        f'</constraints></configuration><status>{states}</status></cib>')
    for _ in range(2 if kind.endswith("bundle") else 1):
        subprocess.run(["crm_simulate", "--quiet", "--simulate", f"--xml-file={path}",
                        f"--save-output={path}"], check=True, stdout=subprocess.DEVNULL)
    return path.read_text()


def forecast(node, premise):
    answer = scheduler.forecast([node], premise)
    assert "status" in answer, answer
    return pacemaker.status_parse(answer["status"])


def block(cib, node, obstacle):
    if obstacle == "offline":
        state = cib.find(f"status/node_state[@id='{node}']")
        state[:] = []
        state.attrib.update(in_ccm="false", crmd="offline", join="down", expected="down")
    else:
        pair = cib.find(f".//*[@uname='n{node}']//nvpair[@name='{obstacle}']")
        pair.set("value", OBSTACLES[obstacle])


def verdict(path, started, obstacle="", blocked=(), leaver="n1"):
    cib = ElementTree.fromstring(started)
    for node in blocked:
        block(cib, node, obstacle)
    path.write_bytes(ElementTree.tostring(cib))
    now = pacemaker.status_parse(agent_pacemaker.status_xml())
    assert all("n1" in (each.promoted or each.running) for each in now.all.values()), now.all
    dangers = list(now.forecast_dangers(functools.cache(functools.partial(forecast, leaver)),
                                        {leaver}))
    if not dangers:
        return "accept"
    refusals = [each for each in dangers if not each.is_mild]
    assert all(each.check is Check.LAST_INSTANCE for each in refusals), refusals
    # These obstacles are on only one of two nodes, so no cause is certain.
    assert not any("because" in each.text for each in refusals), refusals
    return "refuse" if refusals else "warn"


def restart_verdict(path, started, maintenance):
    path.write_text(started.replace('name="maintenance-mode" value="false"',
                                    f'name="maintenance-mode" value="{maintenance}"'))
    now = pacemaker.status_parse(agent_pacemaker.status_xml())
    return "refuse" if list(now.lost_connections([1])) else "accept"


def numbered(started, nodes, scores):
    """The status keeps the instance numbers of a clone that was once globally unique."""
    cib = ElementTree.fromstring(started)
    for node in nodes:
        cib.find(f"status/node_state[@id='{node}']//lrm_resource").set("id", f"a:{3 - node}")
        if scores:
            score = cib.find(f"status/node_state[@id='{node}']//nvpair[@name='master-a']")
            score.set("name", f"master-a:{3 - node}")
    return ElementTree.tostring(cib)


def cases(path):
    """Yields the name, the verdict and the expected verdict of each case."""
    for kind, allowed in itertools.product(KINDS, (set(), {3}, OTHERS)):
        started = cib_start(path, kind, allowed)
        for obstacle, blocked in itertools.product(OBSTACLES, ({2}, {3})):
            is_harmless = obstacle == "master-a" and kind != "promotion"
            has_place = allowed if is_harmless else allowed - blocked
            is_tied = not allowed and kind != "promotion"
            expected = "accept" if has_place else "warn" if is_tied else "refuse"
            yield (f"{kind} allows {sorted(allowed)}, {obstacle} on {blocked}",
                   verdict(path, started, obstacle, blocked), expected)
    for kind, expected in (("single", "warn"), ("single with peer fence", "refuse"),
                           ("peer fence", "refuse"), ("lock", "refuse"), ("attribute", "refuse")):
        yield kind, verdict(path, cib_start(path, kind, OTHERS)), expected
    for kind, expected in ("promotion", "accept"), ("peer fence", "refuse"):
        started = cib_start(path, kind, OTHERS)
        for nodes, scores in itertools.product(({1}, {2}, {2, 3}, {1, 2, 3}), (False, True)):
            yield (f"{kind} with numbered history on {nodes}, numbered scores: {scores}",
                   verdict(path, numbered(started, nodes, scores)), expected)
    for kind in "remote", "bundle", "ban":
        started = cib_start(path, kind, OTHERS)
        for maintenance in "true", "false":
            is_lost = kind != "ban" and maintenance == "true"
            yield (f"a restart with {kind} and maintenance-mode={maintenance}",
                   restart_verdict(path, started, maintenance), "refuse" if is_lost else "accept")
    for kind, alone in ("bundle", "warn"), ("promoted bundle", "refuse"):
        started = cib_start(path, kind, OTHERS)
        for leaver in "n1", "n2", "n3":
            yield f"{kind} without {leaver}", verdict(path, started, leaver=leaver), "accept"
        yield f"{kind} on one node", verdict(path, cib_start(path, kind, set())), alone
        yield (f"{kind} on two nodes, one of them offline",
               verdict(path, cib_start(path, kind, {2}), "offline", {2}), "refuse")


def main():
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "cib.xml")
        os.environ["CIB_file"] = str(path)
        results = list(cases(path))
    wrong = [f"# {name}: {got}, not {expected}" for name, got, expected in results
             if got != expected]
    print(*wrong, f"# {len(wrong)} of {len(results)} verdicts are wrong.", sep="\n")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main())
