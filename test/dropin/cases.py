# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Generates the cases: an ordinary configuration, and a few edits of it or of other files."""
import copy
import random
import re
from typing import NamedTuple

from keys import RELATED, VALUES

KEY_FILE = "/etc/corosync/authkey"
HOSTS = "127.0.0.1 localhost\n" + "".join(
    f"10.77.0.{i} n{i} n{i}.example\n10.78.0.{i} n{i}-b\n" for i in (1, 2, 3))


def nodes(count, *addresses, **more):
    def node(i):
        links = [(f"ring{link}_addr", text.format(i)) for link, text in enumerate(addresses)]
        return [("name", f"n{i}"), ("nodeid", str(i)), *links, *more.items()]
    return "nodelist", [("node", node(i)) for i in range(1, count + 1)]


def totem(*interfaces, **keys):
    return "totem", [("version", "2"), ("cluster_name", "site"), *keys.items(),
                     *(("interface", list(keys.items())) for keys in interfaces)]


def quorum(**keys):
    return "quorum", [("provider", "corosync_votequorum"), *keys.items()]


LOGGING = "logging", [("to_syslog", "yes"), ("logger_subsys", [("subsys", "QUORUM")])]
LOGGING_TO_FILE = "logging", [("to_logfile", "yes"), ("logfile", "/var/log/corosync.log"),
                              ("logger_subsys", [("subsys", "QUORUM"), ("debug", "off")])]

# A section is a list of pairs.  The second part of a pair is a value, a section, or None for a
# line that is written as it is.  Nodes 1 and 2 run.
BASES = {
    "knet": [totem(secauth="off"), nodes(3, "10.77.0.{}"), quorum(), LOGGING],
    "pair": [totem(transport="knet", crypto_cipher="aes256", crypto_hash="sha256"),
             nodes(2, "n{}", "n{}-b"), quorum(two_node="1"), LOGGING_TO_FILE],
    "links": [totem({"linknumber": "0"}, {"linknumber": "1"}, secauth="on", config_version="3",
                    ip_version="ipv4-6", link_mode="passive"),
              nodes(3, "10.77.0.{}", "10.78.0.{}", quorum_votes="1"), quorum(), LOGGING],
    "ipv6": [totem(secauth="off"), nodes(3, "fd77::{}"), quorum(), LOGGING],
    "udpu": [totem(transport="udpu", secauth="off"), nodes(3, "10.77.0.{}"), quorum(),
             LOGGING_TO_FILE],
    "udp": [totem({"ringnumber": "0", "bindnetaddr": "10.77.0.0", "mcastaddr": "239.255.1.1",
                   "mcastport": "5405", "ttl": "1"}, transport="udp", secauth="off"),
            nodes(3, "10.77.0.{}"), quorum(expected_votes="3"), LOGGING],
}


class File(NamedTuple):
    content: object = ""        # A text, None for no file, or [] for a directory.
    mode: int = 0o644
    owner: int = 0
    group: int = 0
    link: str = ""


def key_file(size=256, mode=0o400, **more):
    return File("k" * size, mode, **more)


def uidgid(content, name="site", **more):
    return {f"/etc/corosync/uidgid.d/{name}": File(content, **more)}


FILES = {
    **{f"key of {size} bytes": {KEY_FILE: key_file(size)}
       for size in (0, 31, 127, 128, 1024, 4096, 4097, 65536)},
    **{f"key with mode {mode:o}": {KEY_FILE: key_file(mode=mode, group=65534)}
       for mode in (0, 0o440, 0o644, 0o660, 0o666, 0o777)},
    "key of another user": {KEY_FILE: key_file(owner=65534)},
    "key missing": {KEY_FILE: File(None)},
    "key is a directory": {KEY_FILE: File([])},
    "key is a link": {KEY_FILE: File(link="otherkey")},
    "uidgid file": uidgid("uidgid {\n uid: nobody\n gid: nogroup\n}\n"),
    "uidgid file is empty": uidgid(""),
    "uidgid file with an unknown user": uidgid("uidgid {\n uid: ghost\n}\n"),
    "uidgid file with an unknown key": uidgid("uidgid {\n user: nobody\n}\n"),
    "uidgid file with text": uidgid("Put a file for each user here.\n", "README"),
    "uidgid file without its last brace": uidgid("uidgid {\n uid: nobody\n"),
    "uidgid file with settings": uidgid("totem {\n token: 9000\n}\n"),
    "uidgid file is hidden": uidgid("uidgid {\n uid: nobody\n}\n", ".site"),
    "uidgid file is a directory": uidgid([]),
    "uidgid file is a broken link": uidgid("", link="missing"),
    "uidgid file with 300 users": uidgid("".join(f"uidgid {{\n uid: {1000 + i}\n}}\n"
                                                 for i in range(300))),
    "uidgid file repeats a user": uidgid("uidgid {\n uid: nobody\n}\n" * 100),
    "service file": {"/etc/corosync/service.d/pcmk":
                     File("service {\n name: pacemaker\n ver: 1\n}\n")},
    "hosts without the cluster": {"/etc/hosts": File("127.0.0.1 localhost\n")},
    "hosts with both families": {"/etc/hosts": File(HOSTS + "".join(
        f"fd77::{i} n{i}\n" for i in (1, 2, 3)))},
    "hosts with two addresses for each name": {"/etc/hosts": File(HOSTS + "".join(
        f"10.78.0.{i} n{i}\n" for i in (1, 2, 3)))},
    "state of Corosync 3": {"/var/lib/corosync/ringid_1": File("\x08\x01" + "\0" * 6),
                            "/var/lib/corosync/ev_tracking": File("\x03\0\0\0")},
    "state file is empty": {"/var/lib/corosync/ringid_1": File("")},
    "state directory is open to all": {"/var/lib/corosync": File([], 0o777)},
    "state directory of another user": {"/var/lib/corosync": File([], 0o755, 65534)},
    "log file is a directory": {"/var/log/corosync.log": File([])},
}


def appended(text):
    return lambda file: file + text


def inside(section, text):
    return lambda file: file.replace(f"{section} {{\n", f"{section} {{\n{text}\n", 1)


def last_node(text):
    return lambda file: file.replace("}\nquorum {", f"node {{\n{text}\n}}\n}}\nquorum {{")


def without(pattern):
    return lambda file: re.sub(pattern, "", file, flags=re.M)


def more_nodes(count):
    return inside("nodelist", "".join(f"node {{\nnodeid: {i}\nring0_addr: 10.77.{i // 250}."
                                      f"{i % 250 + 1}\n}}\n" for i in range(10, 10 + count)))


LAYOUTS = {
    "no last newline": str.rstrip,
    "CRLF": lambda file: file.replace("\n", "\r\n"),
    "no blanks": lambda file: re.sub(r"[ \t]", "", file),
    "blanks before colons": lambda file: re.sub(r"^(\s*\w+):", r"\1 :", file, flags=re.M),
    "twice": lambda file: file * 2,
    "second totem section": appended("totem {\ntoken: 7000\n}\n"),
    "second nodelist section": appended("nodelist {\nnode {\nnodeid: 9\nring0_addr: 10.77.0.9\n"
                                        "}\n}\n"),
    "second quorum section": appended("quorum {\nexpected_votes: 5\n}\n"),
    "dotted key": appended("totem.token: 7000\n"),
    "dotted key in a section": inside("quorum", "device.votes: 1"),
    "dotted section": appended("totem.interface {\nknet_link_priority: 3\n}\n"),
    "key outside of sections": appended("compatibility: whitetank\n"),
    "unknown section": appended("site {\nowner: ops\nracks {\nrow: 1\n}\n}\n"),
    "section with a blank in its name": appended("my site {\nowner: ops\n}\n"),
    "deep sections": appended("a {\n" * 20 + "}\n" * 20),
    "key with a blank in its name": inside("totem", "my key: 1"),
    "key without a name": inside("totem", ": 1"),
    "key with a long name": inside("totem", "k" * 200 + ": 1"),
    "key in capitals": inside("totem", "TOKEN: 1000"),
    "key in the wrong section": inside("quorum", "token: 7000"),
    "repeated key": inside("totem", "token: 7000\ntoken: 8000"),
    "repeated encryption keys": inside("totem", "secauth: on\nsecauth: off"),
    "control character": inside("totem", "owner: a\x01b"),
    "long comment": appended("# " + "c" * 500 + "\n"),
    "very long comment": appended("# " + "c" * 9000 + "\n"),
    "comment with braces": inside("totem", "# interface {"),
    "comment with two slashes": inside("totem", "// see: the wiki"),
    "comment with a semicolon": inside("totem", "; token: 7000"),
    "empty interface section": inside("totem", "interface {\n}"),
    "two sections for one link": inside("totem", "interface {\nlinknumber: 0\nmcastport: 5415\n}\n"
                                        "interface {\nlinknumber: 0\nknet_link_priority: 2\n}"),
    "two sections without numbers": inside("totem", "interface {\nmcastport: 5415\n}\n"
                                           "interface {\nmcastport: 5417\n}"),
    "nine interface sections": inside("totem", "interface {\nlinknumber: 0\n}\n" * 9),
    "members": inside("totem", "interface {\nmember {\nmemberaddr: 10.77.0.1\n}\nmember {\n"
                      "memberaddr: 10.77.0.2\n}\n}"),
    "empty first node": inside("nodelist", "node {\n}"),
    "empty middle node": lambda file: file.replace("  node {\n    name: n2",
                                                   "node {\n}\nnode {\nname: n2"),
    "last node is commented out": last_node("# name: n9\n# nodeid: 9"),
    "last node has only a name": last_node("name: n9"),
    "last node has only an id": last_node("nodeid: 9"),
    "last node has only votes": last_node("quorum_votes: 1"),
    "first node has no address": inside("nodelist", "node {\nname: n9\nnodeid: 9\n}"),
    "no multicast address": without(r"^\s*mcastaddr: .*\n"),
    "node with unknown keys": inside("node", "site: east\nport: ssh"),
    "node with a port": inside("node", "port: 22"),
    "invalid key of this daemon": inside("totem", "bypass: maybe"),
    "empty subsystem section": inside("logging", "logger_subsys {\n}"),
    "40 subsystem sections": inside("logging", "logger_subsys {\nsubsys: CPG\n}\n" * 40),
    "logging of another daemon": inside("logging", "logging_daemon {\nname: other\ndebug: on\n}"),
    "logging of this daemon": inside("logging", "logging_daemon {\nname: corosync\ndebug: on\n}"),
    "empty device section": inside("quorum", "device {\n}"),
    "sections of 1.x": appended("amf {\nmode: disabled\n}\naisexec {\nuser: root\ngroup: root\n}\n"
                                "service {\nname: pacemaker\nver: 1\n}\n"),
    "nozzle": appended("nozzle {\nname: noz0\nipaddr: 192.168.9.0\nipprefix: 24\n}\n"),
    "no names": without(r"^\s*name: .*\n"),
    "no node ids": without(r"^\s*nodeid: .*\n"),
    "only addresses": without(r"^\s*(name|nodeid): .*\n"),
    "no addresses": without(r"^\s*ring._addr: .*\n"),
    "no addresses on link 0": without(r"^\s*ring0_addr: .*\n"),
    "no node list": without(r"^nodelist (.|\n)*?^}\n"),
    "no quorum section": without(r"^quorum (.|\n)*?^}\n"),
    "no logging section": without(r"^logging (.|\n)*?^}\n"),
    "32 nodes": more_nodes(29),
    "140 nodes": more_nodes(137),
}


def assign(section, path, value):
    """Sets a key in the last section of each name, and makes the sections that are missing."""
    name, _, rest = path.partition(".")
    if not rest:
        section[:] = [pair for pair in section if pair[0] != name]
        section.extend([] if value is None else [(name, value)])
        return
    inner = [content for found, content in section if found == name]
    if not inner and value is None:
        return
    if not inner:
        inner.append([])
        section.append((name, inner[0]))
    assign(inner[-1], rest, value)


def render(section, indent=""):
    return "".join(f"{indent}{name}: {content}\n" if isinstance(content, str)
                   else f"{indent}{name} {{\n{render(content, indent + '  ')}{indent}}}\n"
                   for name, content in section)


class Case(NamedTuple):
    base: str
    edits: tuple = ()       # Pairs of a key and its value.
    layout: str = ""
    variant: str = ""       # Of the other files.

    def __str__(self):
        def short(value):
            return value if len(value) < 40 else f"<{len(value)} characters>"
        edits = [f"{key} absent" if value is None else f"{key}={short(value)}"
                 for key, value in self.edits]
        return "; ".join(filter(None, [self.base, *edits, self.layout, self.variant])) + ";"

    def files(self):
        root = copy.deepcopy(BASES[self.base])
        for key, value in self.edits:
            assign(root, key, value)
        text = LAYOUTS.get(self.layout, str)(render(root))
        return {"/etc/corosync/corosync.conf": File(text), KEY_FILE: key_file(),
                "/etc/corosync/otherkey": File("o" * 256, 0o400), "/etc/hosts": File(HOSTS),
                **FILES.get(self.variant, {})}


def bases_for(key, dice):
    """Keys whose meaning depends on the transport get each base, and other keys a random one."""
    depends = re.search(r"interface\.(?!knet)|^nodelist|crypto_[ch]|secauth|\.key|transport$|"
                        r"ip_version|totem\.nodeid|cluster_name", key)
    return list(BASES) if depends else [dice.choice(list(BASES))]


def singles(dice):
    """Each value of each key, each layout, and each variant of the other files."""
    return [*(Case(base) for base in BASES),
            *(Case(base, ((key, value),)) for key, values in VALUES.items() for value in values
              for base in bases_for(key, dice)),
            *(Case(base, layout=name) for name in LAYOUTS
              for base in ("knet", "links", "udpu", "udp")),
            *(Case(base, variant=name) for name in FILES for base in ("pair", "udpu"))]


def combination(dice):
    """Two or three related keys.  Ordinary values are more likely, so that many files start."""
    def value(key):
        return dice.choice(VALUES[key][:4] + ["0", None] if dice.random() < 0.6 else VALUES[key])
    chosen = dice.sample(dice.choice(RELATED), dice.choice((2, 2, 3)))
    variant = "key missing" if "totem.secauth" in chosen and dice.random() < 0.3 else ""
    return Case(dice.choice(list(BASES)), tuple((key, value(key)) for key in chosen), "", variant)


def generate(seed, count):
    """Returns `count` different cases.  Up to two thirds have a single edit."""
    dice = random.Random(seed)
    found = singles(dice)
    cases = dict.fromkeys(dice.sample(found, min(len(found), count * 2 // 3)))
    for _ in range(10 * count):
        if len(cases) < count:
            cases[combination(dice)] = None
    return list(cases)


def reloads():
    """Returns for each key a running case, and the case that is then loaded."""
    def base(key):
        multicast = re.search(r"bindnetaddr|broadcast|mcastaddr|ttl|ringnumber", key)
        return "udp" if multicast else "links"
    return [(Case(base(key)), Case(base(key), ((key, values[0]),)))
            for key, values in VALUES.items()]
