# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Runs one case with both daemons, and names each way in which ours would surprise a user.

A finding is one line: its kind, the case, and the details.
"""
import json
import re

from cases import Case
from keys import VALUES

# Corosync 3 needs two pings of each link to form a ring.  Ours gets more time, so that a busy
# machine can hide a difference but cannot invent one.
THEIR_LIMIT_S = 12
OUR_LIMIT_S = 40
# These tune the ring, and have other defaults here.
OWN_DEFAULTS = ("window_size", "seqno_unchanged_const")
WIRE = ("ports", "groups", "class", "encrypted")
MEANING = ("silence_ms", "excluded_ms", "nodeids", "quorum", "addresses")


def first_error(result):
    status, _, errors = result
    found = re.search(r"^error: (?:/\S+: )?(.*)", errors, re.M)
    return found[1] if found else f"status {status}: {errors[-200:]}"


def meaning(result):
    said = json.loads(result[1])
    is_encrypted = any("are encrypted with" in report["text"] for report in said["reports"])
    is_encrypted = said.get("encryption", {}).get("is_on", is_encrypted)
    return {"encrypted": is_encrypted, **{name: said[name] for name in MEANING}}


def check(site, products, case):
    """Asks each daemon with -t.  Returns who accepts the files, and the findings."""
    site.write(case)
    results = {name: site.check(product) for name, product in products.items()}
    accepts = {name: result[0] == 0 for name, result in results.items()}
    ours, release = results["ours"], results.get("release")
    findings = []
    if ours[0] not in (0, 8):
        findings.append(f"crash: {case} {first_error(ours)}")
    elif accepts.get("release") and not accepts["ours"]:
        findings.append(f"no longer accepted: {case} {first_error(ours)}")
    elif accepts.get("release"):
        findings += differing("meaning changed", case, meaning(release), meaning(ours), "before")
    elif release and accepts["ours"] and not accepts["theirs"]:
        findings += leniency_findings(site, products, case, release)
    return {"accepts": accepts, "findings": findings,
            "refusal": "" if accepts["ours"] else first_error(ours)}


def only_release_accepts(site, products, case):
    site.write(case)
    return site.check(products["theirs"])[0] != 0 and site.check(products["release"])[0] == 0


def leniency_findings(site, products, case, release):
    """A value that Corosync 3 and the release both refuse must stay refused.

    The two may refuse a case for different causes.  Then only Corosync 3 refuses a simpler case:
    one edit alone, also in a file that names a log file, or all edits with one ordinary value.
    """
    parts = [Case(base, (edit,)) for edit in case.edits for base in (case.base, "udpu")]
    parts += [case._replace(edits=(*case.edits, (key, VALUES[key][0]))) for key, _ in case.edits
              if len(case.edits) > 1]
    if any(only_release_accepts(site, products, part) for part in parts):
        return []
    return [f"no longer refused: {case} {first_error(release)}"]


def differing(kind, case, expected, found, where="there"):
    return [f"{kind}: {case} {name} is {value} {where}, and {found.get(name)} here"
            for name, value in expected.items() if found.get(name) != value]


def settings(keys):
    """The values in use, without those that the file leaves to a default that differs here."""
    prefix = "runtime.config.totem."
    used = {key[len(prefix):]: value for key, value in keys.items() if key.startswith(prefix)}
    return {name: value for name, value in used.items()
            if not re.match(r"interface\.|knet_compression", name)
            and (name not in OWN_DEFAULTS or keys.get(f"totem.{name}", "0") != "0")}


def timeout_findings(case, theirs, ours):
    """A node must survive each pause that is below the token."""
    token = int(theirs["runtime.config.totem.token"])
    timeout = int(ours["runtime.config.totem.silence_timeout"])
    if timeout < token:
        return [f"timeout: {case} {timeout} ms is less than the token of {token} ms"]
    return []


def start(site, products, case, checked):
    """Starts both daemons.  Returns how far each got, and the findings."""
    theirs = site.start(products["theirs"], case, THEIR_LIMIT_S)
    ours = site.start(products["ours"], case, OUR_LIMIT_S if theirs["ring"] else 2)
    findings = []
    if checked["accepts"]["ours"] and not ours["runs"] and ours["has_exited"]:
        findings.append(f"exit: {case} {ours['log']}")
    elif theirs["ring"] and not ours["runs"]:
        findings.append(f"refused: {case} {checked['refusal'] or ours['log']}")
    elif theirs["ring"] and not ours["ring"]:
        findings.append(f"no ring: {case} {ours['log']}")
    elif theirs["ring"]:
        findings += differing("votes", case, theirs["votes"], ours["votes"])
        findings += differing("wire", case, {name: theirs[name] for name in WIRE}, ours)
    if theirs["runs"] and ours["runs"]:
        findings += differing("setting", case, settings(theirs["keys"]), {
            key.rpartition("totem.")[2]: value for key, value in ours["keys"].items()
            if key.startswith("runtime.config.")})
        findings += timeout_findings(case, theirs["keys"], ours["keys"])
    return {"findings": findings, "their_log": theirs["log"],
            "reached": {name: "ring" if seen["ring"] else "start" if seen["runs"] else "refusal"
                        for name, seen in (("theirs", theirs), ("ours", ours))}}


def reload(site, products, before, after):
    """What a reload changes there, it must change here."""
    theirs = site.reload(products["theirs"], before, after, OUR_LIMIT_S)
    ours = site.reload(products["ours"], before, after, OUR_LIMIT_S)
    key = after.edits[0][0]
    old, new = settings(theirs["old"]), settings(theirs["keys"])
    is_rejected = theirs["keys"].get("config.reload_status", "0") not in ("0", "1")
    is_applied = theirs["ring"] and theirs["status"] == 0 and not is_rejected
    changed = {name: value for name, value in new.items() if old.get(name) != value}
    is_visible = changed or any(theirs["old"].get(name) != value
                                for name, value in theirs["keys"].items()
                                if name.endswith(key.rpartition(".")[2]))
    findings = []
    if theirs["ring"] and not ours["ring"]:
        findings.append(f"reload: {after} the ring breaks")
    elif is_applied and is_visible and ours["status"] != 0:
        findings.append(f"reload: {after} fails: {ours['said']}")
    elif is_applied and is_visible:
        findings += differing("reload", after, changed, settings(ours["keys"]))
        findings += differing("reload", after, theirs["votes"], ours["votes"])
    return {"findings": findings, "applied": bool(is_applied and is_visible)}
