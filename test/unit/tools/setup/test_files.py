#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The edits of all commands work on each file that the daemon accepts.

usage: test_files.py [COUNT [SEED]], in the build tree

The files are the samples of the project, and COUNT generated ones.  Each goes through the agent's
disk, and the daemon reads each result.  Only the refusals in REFUSED may occur, and name a line.
Each line that an edit does not concern must keep its bytes.
"""
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
TOP = Path(__file__).resolve().parents[4]
sys.path.insert(0, str(TOP / "tools/setup"))
from corosync_setup import Failure, Places  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.agent.files import text_read  # noqa: E402
from corosync_setup.cluster import machines_check  # noqa: E402
from corosync_setup.commands import configure, device  # noqa: E402
from corosync_setup.picture import rules_of  # noqa: E402
from corosync_setup.settings import Node, Settings  # noqa: E402

SAMPLES = ("conf/corosync.conf.example*", "debian/corosync.conf",
           "test/unit/exec/config/[cs]*/*.conf")
REFUSED = re.compile(r"(no node list, and|does not support; see) line \d+ of corosync.conf")
ENCODINGS = "utf-8", "utf-8", "utf-8-sig", "latin-1"
# The edits change or delete these lines.  They also extend a section that ends behind a key, and
# leave the comment behind the brace of a deleted node.
EDITED = re.compile(rb"^[^#]*(token|debug|config_version|two_node|_votes|witness|:.*\})"
                    rb"|^[^#}]*# end", re.I)
os.environ["RES_OPTIONS"] = "attempts:0"


class Here:
    name = "here"

    def __init__(self, directory):
        self.agent = Agent(Places(os.getcwd(), directory), [])

    def call(self, request, text):
        return self.agent.parse(text)


def address(file, link, number):
    """Returns an address of the family that the link has."""
    if ":" in file.nodes[0].addresses.get(link, "") or file.keys.get("totem.ip_version") == "ipv6":
        return f"2001:db8:{link}::{number}"
    return f"198.51.{100 + link}.{number}"


def key_set(file):
    result = file.assigned({"totem.token": "4321", "logging.debug": "on"})
    assert result.keys["totem.token"] == "4321" and result.version == file.version + 1
    return result.assigned({"logging.debug": None})


def node_add(file):
    file.list_check()
    machines_check(file)
    addresses = {link: address(file, link, 77) for link in file.nodes[0].addresses}
    return file.changed(Node.make("new", 777, addresses), True, False)


def node_remove(file):
    file.list_check()
    return file.changed(file.nodes[-1], False, False) if len(file.nodes) > 1 else file


def link_add_and_remove(file):
    file.list_check()
    addresses = {node.id: address(file, 7, i + 1) for i, node in enumerate(file.nodes)}
    result = file.assigned(configure._link_changes(file, 7, addresses))
    assert {node.id: node.addresses[7] for node in result.nodes} == addresses
    return result.assigned(configure._link_changes(result, 7, {}))


def device_add_and_remove(file):
    try:
        net = {"algorithm": device._algorithm(file, None), "host": "192.0.2.99"}
    except Failure:
        return file     # The cluster cannot have a device, whatever its file looks like.
    return device._without(device._with(file, net, {}), False)


def daemon_keys(path):
    done = subprocess.run(["./corosync", "--print", "-c", path], capture_output=True)
    return done.stdout.decode(errors="surrogateescape") if done.returncode == 0 else None


def is_part(lesser, greater):
    """Whether the second file has all other lines of the first, in the same order."""
    lines = iter(greater.split(b"\n"))
    *whole, last = lesser.split(b"\n")
    return all(line in lines for line in whole if not EDITED.search(line)) and (
        EDITED.search(last) or any(line.startswith(last) for line in lines))


def faults(data, directory):
    """Returns None if the daemon does not accept the file.  It is behind a symbolic link."""
    here, real = Here(directory), Path(directory, "real")
    real.write_bytes(data)
    if (keys := daemon_keys(real)) is None:
        return None
    file = Settings(here, text_read(here.agent.file))
    if not all("nodeid" in node.keys for node in file.nodes):
        return None     # Its ids need a name server, so the daemon would not start here.
    found = [] if file.all == Settings(here, "", keys).all else ["The agent reads other keys."]
    for edit in key_set, node_add, node_remove, link_add_and_remove, device_add_and_remove:
        try:
            result = edit(file)
            rules_of(result, 0)
            here.agent.text_write(result.text, 0o644, file.text)
            assert here.agent.file.is_symlink() and here.agent.file_before.read_bytes() == data
            assert Settings(here, "", daemon_keys(real)).all == result.all
            pair = data, real.read_bytes()
            deletes = edit is node_remove or (edit is device_add_and_remove and file.has_device)
            if not is_part(*reversed(pair) if deletes else pair):
                found.append(f"{edit.__name__}: Other bytes have changed.")
        except Failure as error:
            found += [f"{edit.__name__}: {error}"] * (not REFUSED.search(str(error)))
    return found


def lines_make(rng, items, depth, blank):
    """A section is a pair with a list, and stands on one line now and then."""
    for name, value in items:
        name = rng.choice([name] * 6 + [name.upper(), name.title()])
        if rng.random() < 0.15:
            noise = rng.randbytes(40).replace(b"\n", b"\0").decode("ascii", "surrogateescape")
            yield rng.choice(["", "# f\xfcnf {", f"{blank}# node }}", f"#{name}: 1", f"#{noise}"])
        if not isinstance(value, list):
            behind = rng.choice(["", "", " ", " # why" * isinstance(value, int)])
            yield f"{blank * depth}{name}{rng.choice([': ', ':', ' : '])}{value}{behind}"
        elif rng.random() < 0.2 and not any(isinstance(inner, list) for _, inner in value):
            yield f"{blank * depth}{name} {{ {'; '.join(f'{k}: {v}' for k, v in value)} }}"
        else:
            yield from rng.choice([[f"{blank * depth}{name} {{"]] * 4
                                  + [[name, "{"], [name + "{"], [name + ": { # why"]])
            yield from lines_make(rng, value, depth + 1, blank)
            yield blank * depth + rng.choice(["}", "}", "} # end"])


def generated(rng):
    def some(*items):
        return [item for item in rng.sample(items, len(items)) if rng.random() < 0.5]

    count, links = rng.randint(1, 4), rng.randint(1, 2)
    nodes = [("node", [(f"ring{link}_addr", f"192.0.{2 + link}.{i}") for link in range(links)]
              + some(("nodeid", i), ("name", f"n{i}"), ("port", 6000 + i), ("quorum_votes", 1)))
             for i in range(1, count + 1)]
    interface = ("interface", [("linknumber", 0), ("bindnetaddr", "192.0.2.0")]
                 + some(("mcastport", 5500)))
    sections = [("totem", [("version", 2), ("cluster_name", "shop"), ("secauth", "off")] + some(
                    ("token", 2000), ("config_version", 7), ("keyfile", "etc/key"), interface)),
                ("quorum", [("provider", "corosync_votequorum"), ("expected_votes", count)]),
                *some(("logging", [("debug", "off")]), ("totem", [("netmtu", 1400)]))]
    cut = rng.choice([count, count, count, 1, 0])
    sections += [("nodelist", part) for part in (nodes[:cut], nodes[cut:]) if part and cut]
    end = rng.choice(["\n", "\n", "\r\n"])
    lines = lines_make(rng, rng.sample(sections, len(sections)), 0,
                       rng.choice(["\t", "  ", "", "\xa0"]))
    return (end.join(lines) + rng.choice([end, ""])).encode(rng.choice(ENCODINGS),
                                                            "surrogateescape")


def main(count=40, seed=1):
    files = {path.name: path.read_bytes() for each in SAMPLES for path in sorted(TOP.glob(each))}
    files.update({f"seed {n}": generated(random.Random(n)) for n in range(seed, seed + count)})
    with tempfile.TemporaryDirectory() as directory:
        key = Path(directory, "usual.key")
        key.write_bytes(b"k" * 128)
        key.chmod(0o400)
        os.environ["COROSYNC_TOTEM_AUTHKEY_FILE"] = str(key)
        os.symlink("real", f"{directory}/corosync.conf")
        results = {name: found for name, data in files.items()
                   if (found := faults(data, directory)) is not None}
    for name, found in results.items():
        for fault in found:
            print(f"FAIL: {name}: {fault}")
    print(f"The daemon accepts {len(results)} of {len(files)} files.")
    return any(results.values()) or len(results) < len(files) // 2


sys.exit(main(*map(int, sys.argv[1:])))
