# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The settings of a file, as `corosync --print` reports them, and changes of its node list."""
from __future__ import annotations

import functools
import json
import os
import re
from dataclasses import dataclass
from typing import Any, Container, Iterable, Mapping, Sequence

from . import Failure, fallback
from .addresses import NUMERIC, Addresses, End
from .common import probe
from .common.checks import Check, Refusal
from .common.constants import SEALING_KEYS, VOTEQUORUM
from .common.edit import COMMENT, ONE_PER_LINE, Text
from .common.remarks import Remarks
from .fallback import WITNESS_NODES_MAX
from .host import Host

LINKS_MAX = 8
OFF = {"", "none", "off", "no", "0", "false"}
# Each node may have its own value of these keys.  The daemon also lets the next ones differ.
OWN_KEYS = re.compile(r"totem\.(nodeid|keyfile|interface\.\d+\.bindnetaddr)")
FREE_KEYS = re.compile(r"totem\.(netmtu|knet_mtu|link_mode|rrp_mode|bypass\w*|ip_dscp|udp_offload|"
                       r"iba_service_level|socket_buffer|interface\.\d+\.knet_link_priority)")
LOOPBACK = re.compile(r"127\.[0-9.]+|::1|localhost")
WITNESS, WITNESS_ID = "quorum.witness", "quorum.witness_id"
WITNESS_PREFERRED, WITNESS_TIMEOUT = "quorum.witness_preferred", "quorum.witness_timeout"
WAS_TWO_NODE = "# 'corosync-setup device remove' brings two_node back."
FIRST_FILE = """\
# This file is the same on all nodes.  corosync.conf(5) describes its keys.
totem {{
\tversion: 2
\tcluster_name: {name}
\tconfig_version: 1
\tcrypto_cipher: aes256
\tcrypto_hash: sha256
}}

quorum {{
\tprovider: corosync_votequorum
}}

nodelist {{
}}

logging {{
\tto_syslog: yes
}}
"""


def _number(keys: dict[str, str], key: str, default: str = "") -> int:
    """The daemon accepts any value of a key that it does not use."""
    value = keys.get(key, "")
    if not (value.isdecimal() or default):
        raise Failure(f"The configuration needs a number in {key}, not {value!r}.")
    return int(value if value.isdecimal() else default)


def _difference(ours: dict[str, str], theirs: dict[str, str], is_strict: bool) -> str | None:
    return next((key for key in {**ours, **theirs} if ours.get(key) != theirs.get(key)
                 and (is_strict or not FREE_KEYS.fullmatch(key))), None)


def without_two_node_comment(text: str) -> str:
    """That comment belongs to the quorum device, and is deleted with it."""
    return text.replace(WAS_TWO_NODE + Text(text).newline, "")


@dataclass
class Node:
    keys: dict[str, str]

    @classmethod
    def make(cls, name: str, number: int, addresses: dict[int, str]) -> Node:
        return cls({"name": name, "nodeid": str(number),
                    **{f"ring{link}_addr": address for link, address in addresses.items()}})

    @property
    def id(self) -> int:
        if "nodeid" not in self.keys:
            name = next(iter(self.addresses.values()))
            raise Failure(f"{self.names[0]} has no nodeid, and no IPv4 address to make one from. "
                          + ("" if probe.resolve(name) else probe.unresolved(name)))
        return _number(self.keys, "nodeid")

    @property
    def addresses(self) -> dict[int, str]:
        found = {link: self.keys[f"ring{link}_addr"] for link in range(LINKS_MAX)
                 if f"ring{link}_addr" in self.keys}
        # An entry can have only an id.  No resolver knows the domain "invalid".
        return found or {0: self.keys.get("name") or f"node{self.keys.get('nodeid')}.invalid"}

    @property
    def is_placeholder(self) -> bool:
        """Such an entry only reserves an id and its votes."""
        return not any(re.fullmatch(r"name|ring\d_addr", key) for key in self.keys)

    @property
    def names(self) -> list[str]:
        """All that the node may be called, the best first."""
        return [*filter(None, [self.keys.get("name")]), *self.addresses.values()]

    def number(self, key: str, default: int) -> int:
        return _number(self.keys, key, str(default))

    def lines(self) -> list[str]:
        return ["node {", *(f"\t{key}: {value}" for key, value in self.keys.items()), "}"]


def nodes_parse(text: str | bytes) -> list[Node]:
    """Reads a JSON list of the keys of nodes.  Raises ValueError for anything else."""
    try:
        return [Node({"nodeid": str(int(entry["nodeid"])),
                      **{key: str(value) for key, value in entry.items() if key != "nodeid"}})
                for entry in json.loads(text)]
    except (TypeError, LookupError, OverflowError, RecursionError) as error:
        raise ValueError(error) from None


class Settings:
    """Holds a text that the daemon of a host accepts, and the keys that all nodes share.

    The members stand for the node list if the text has none.
    """

    def __init__(self, host: Host, text: str, printed: str = "", members: Sequence[Node] = ()
                 ) -> None:
        self.host, self.text, self.members = host, text, members
        self.keys: dict[str, str] = {}
        nodes: dict[int, Node] = {}
        printed = printed or host.call("parse", text)
        self.all: dict[str, str] = dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", printed, re.M))
        # The object of `corosync -t --json`.  A switch has only the keys.
        self.said: dict[str, Any] = (json.loads(printed.partition("\n")[0])
                                     if printed.startswith("{") else {})
        for key, value in self.all.items():
            if found := re.fullmatch(r"nodelist\.node\.(\d+)\.(.*)", key):
                nodes.setdefault(int(found[1]), Node({})).keys[found[2]] = value
            elif key.startswith(("totem.", "quorum.")):
                self.keys[key] = value
        self.nodes = [nodes[number] for number in sorted(nodes)] or [*members]
        self.has_list = bool(nodes)
        # Version 0.6.0 does not tell this, and encrypts only if the file says so.
        self.encrypts_by_default: bool = self.said.get("encryption", {}).get("is_on", False)

    @classmethod
    def first(cls, host: Host, name: str, nodes: list[Node], two_node: bool) -> Settings:
        text = Text(FIRST_FILE.format(name=name))
        text.append("nodelist", [line for node in nodes for line in node.lines()])
        text.assign("quorum.two_node", "1" if two_node else None)
        result = cls(host, text.text)
        result.validity_check()
        if result.keys.get("totem.cluster_name") != name or result.nodes != nodes:
            raise Failure(f"The name {name!r} cannot be written into corosync.conf as it is.")
        return result

    def _invalid(self) -> list[str]:
        """Returns the warnings about invalid settings, without their line numbers."""
        return [re.sub(r" at line \d+", "", report["text"])
                for report in self.said.get("reports", []) if report.get("invalid")]

    def validity_check(self, *earlier: Settings) -> None:
        """The daemon runs with the invalid settings of Corosync 3, but no command adds one."""
        known = [text for file in earlier for text in file._invalid()]
        for text in self._invalid():
            if text not in known:
                raise Refusal(Check.INVALID_SETTING, f"The daemon would warn: {text}")

    def flat(self) -> dict[str, str]:
        return {**{key: value for key, value in self.keys.items() if not OWN_KEYS.fullmatch(key)},
                **({"totem.key": "here"} if self.is_encrypted and not self.has_key_file else {}),
                **{f"{key} of node {node.id}": value for node in self.nodes
                   for key, value in node.keys.items()}}

    @functools.cached_property
    def remarks(self) -> Remarks:
        """The changes are those against the daemon that runs on the host."""
        return Remarks(*(self.said[name] for name in Remarks._fields))

    @functools.cached_property
    def quorum(self) -> dict[str, Any]:
        """Without a node list, the daemon does not know the nodes of a file."""
        said = self.said.get("quorum")
        if said and self.has_list:
            return {**said, "votes": {int(number): n for number, n in said["votes"].items()}}
        return {**fallback.quorum_of(self), "spec": said["spec"] if said else ""}

    @functools.cached_property
    def at_start(self) -> Addresses | None:
        """The choice of a daemon that starts on the host.  A switch does not know it."""
        return Addresses.read(self.said["addresses"]["start"]) if self.said else None

    @functools.cached_property
    def at_reload(self) -> Addresses | None:
        """None: no daemon of ours runs, or it would not find itself in this file."""
        said = self.said and self.said["addresses"]["reload"]
        return Addresses.read(said) if said else None

    def number(self, key: str, default: int = 0) -> int:
        return _number(self.keys, key, str(default))

    def is_on(self, key: str) -> bool:
        return self.all.get(key, "").lower() not in OFF

    def _put(self, text: Text, key: str, value: str | None) -> None:
        """The daemon decides whether the sign # begins a comment behind the old value."""
        text.assign(key, value, has_comment=key in self.all and "#" not in self.all[key])

    def difference(self, other: Settings, is_strict: bool = False) -> str | None:
        """Returns the name of a key that differs.  Strictly, also one that may differ."""
        return _difference(self.flat(), other.flat(), is_strict)

    def _meaning(self) -> dict[str, str]:
        keys = self.flat()
        if not self.is_encrypted:
            keys.update(dict.fromkeys(SEALING_KEYS, "none"))
        return {**keys, "quorum.provider": VOTEQUORUM if self.has_provider else "none"}

    def start_difference(self, other: Settings) -> str | None:
        """Like difference(), but a default of one version equals the same value in the file.

        Such nodes form one cluster during an upgrade, although they cannot reload.
        """
        return _difference(self._meaning(), other._meaning(), is_strict=False)

    def place(self, key: str) -> str:
        """Names the line of a key for a message.  The line itself could hold a secret."""
        for position, node in enumerate(self.nodes):
            key = re.sub(f"(.*) of node {node.keys.get('nodeid')}$",
                         rf"nodelist.node.{position}.\1", key)
        return f"line {Text(self.text).line(key)} of corosync.conf on {self.host.name}"

    def node(self, name: str) -> Node | None:
        names = {name, *([] if self.has_list else probe.resolve(name))}
        return next((node for node in self.nodes if names & set(node.names)), None)

    def list_check(self) -> None:
        if not self.has_list:
            raise Refusal(Check.NO_NODE_LIST,
                          f"The cluster has no node list, and {self.place('totem.interface.0')} "
                          "names only a network. First write a node list.")

    def has(self, node: Node) -> bool:
        """Whether a node of another file is in this one, perhaps with other links."""
        return any(ours.id == node.id and set(ours.names) & set(node.names) for ours in self.nodes)

    def port(self, link: int, node: Node) -> int:
        told = self.at_start and self.at_start.sockets.get((node.id, link))
        return told[0].port if told else fallback.port(self, link, node)

    @functools.cached_property
    def ends(self) -> dict[End, tuple[str, int]]:
        """The written address and the port for each node and link."""
        return {(node.id, link): (address, self.port(link, node))
                for node in self.nodes for link, address in node.addresses.items()}

    def host_names(self, nodes: Container[int]) -> dict[End, str]:
        return {end: name for end, (name, _) in self.ends.items()
                if end[0] in nodes and not NUMERIC.fullmatch(name)}

    @property
    def version(self) -> int:
        return _number(self.keys, "totem.config_version", "0")

    @property
    def has_device(self) -> bool:
        return "quorum.device.model" in self.keys

    @property
    def has_provider(self) -> bool:
        """The daemon prints the provider in effect.  Version 0.6.0 starts even without votes."""
        has_votes = self.has_list or self.is_on("quorum.expected_votes")
        return has_votes and self.keys.get("quorum.provider", "").lower() == VOTEQUORUM

    @property
    def votes(self) -> dict[int, int]:
        return dict(self.quorum["votes"])

    @property
    def expected(self) -> int:
        is_pair = self.is_on("quorum.two_node") and not self.has_list
        return max(_number(self.keys, "quorum.expected_votes", "0"), 2 * is_pair)

    def device_removal(self) -> dict[str, str | None]:
        """Returns the changes for that.  expected_votes may include the votes of the device."""
        return dict.fromkeys(["quorum.device", "quorum.expected_votes"] * self.has_device)

    def witness_obstacle(self) -> str | None:
        """Says why these nodes cannot have a witness."""
        obstacle = self.quorum["witness_obstacle"]
        if not obstacle:
            return None
        if obstacle == "count":
            return (f"A witness needs an even number of nodes up to {WITNESS_NODES_MAX}, and the "
                    f"cluster has {len(self.nodes)}.")
        if self.has_device:
            return ("A witness cannot be combined with a quorum device. First run 'corosync-setup "
                    "device remove'.")
        for key in filter(self.is_on, ("quorum.last_man_standing", "quorum.allow_downscale")):
            return (f"A witness cannot be combined with {key}. First run 'corosync-setup set "
                    f"{key}=', and 'corosync-setup restart'.")
        return ("A witness needs the provider corosync_votequorum, one vote for each node, and "
                "no other expected_votes than their sum.")

    @property
    def has_witness(self) -> bool:
        """Whether the file has a witness that counts."""
        return bool(self.quorum["witness"] == "counts")

    def witness_removal(self) -> dict[str, str | None]:
        return dict.fromkeys(key for key in self.keys if key.startswith(WITNESS))

    def _device_changes(self, node_count: int) -> dict[str, str | None]:
        """A single node would only depend on a device.  The votes of lms follow the nodes."""
        if node_count == 1:
            return self.device_removal()
        is_lms = self.keys.get("quorum.device.net.algorithm") == "lms"
        return dict.fromkeys(["quorum.device.votes", "quorum.expected_votes"] * is_lms)

    def is_majority(self, ids: Iterable[int], with_device: bool = True) -> bool:
        """Whether these nodes have most of all votes.  That says nothing about quorum."""
        votes, nodes, device = self.votes, set(ids), int(self.quorum["device_votes"])
        own = sum(votes.get(number, 0) for number in nodes) + device * with_device
        return bool(nodes) and 2 * own > max(sum(votes.values()) + device, self.expected)

    @property
    def is_example(self) -> bool:
        """Whether this is the file that a package writes when there is none."""
        return (self.keys.get("totem.cluster_name") == "debian"
                and [node.addresses for node in self.nodes] == [{0: "127.0.0.1"}])

    @property
    def names_encryption(self) -> bool:
        """Whether the file turns it on or off."""
        return any(self.keys.get(key) for key in SEALING_KEYS)

    @property
    def is_encrypted(self) -> bool:
        if not self.names_encryption:
            return self.encrypts_by_default
        named = [self.keys.get(f"totem.crypto_{key}", "").lower() for key in ("cipher", "hash")]
        secauth = self.keys.get("totem.secauth", "no").lower() not in OFF
        return bool(set(named) - OFF) or (secauth and "" in named)

    @property
    def cipher(self) -> str:
        return self.keys.get("totem.crypto_cipher", "aes256") if self.is_encrypted else "none"

    @property
    def key_path(self) -> str | None:
        """The service runs in the root directory.  None stands for the usual file."""
        named = self.keys.get("totem.keyfile")
        return os.path.join("/", named) if named else None

    @functools.cached_property
    def has_key_file(self) -> bool:
        return self.is_encrypted and ("totem.keyfile" in self.keys
                                      or not Text(self.text).find("totem.key"))

    def assigned(self, changes: Mapping[str, str | None]) -> Settings:
        """Returns the file with these keys and the next version, or this one if it has them.

        The keys have the names that the daemon prints.  None deletes a key or a section.
        """
        text = Text(self.text)
        for key, value in changes.items():
            self._put(text, key, value)
            written = {text.value(item) for item in text.find(key)}
            if {each if each == value else COMMENT.sub("", each) for each in written} != (
                    {value} - {None}):
                raise Failure(f"The value {value!r} cannot be written at {self.place(key)}. "
                              + ONE_PER_LINE)
        if text.text == self.text:
            return self
        self._put(text, "totem.config_version", str(self.version + 1))
        result = Settings(self.host, text.text, members=self.members)
        result.validity_check(self)
        meant = tuple(f"{key}." for key in [*changes, "totem.config_version"])
        wrong = [key for key, _ in self.all.items() ^ result.all.items()
                 if not f"{key}.".startswith(meant) and not key.endswith(".subsys")]
        # The daemon prints the default of the provider, and nothing for "none".
        wrong += [key for key, value in changes.items()
                  if (key in result.all) == (value is None) and key != "quorum.provider"]
        if wrong:
            raise Failure(f"The daemon would not read {wrong[0]} as intended. Change "
                          f"{self.place(wrong[0])} by hand, and run 'corosync-setup sync'.")
        return result

    def _filled(self, position: int, node: Node, two_node: bool) -> Settings:
        """The voters stay the same when a placeholder gets its name and addresses."""
        changes = {f"nodelist.node.{position}.{key}": value for key, value in node.keys.items()
                   if key not in self.nodes[position].keys}
        if two_node:
            changes["quorum.two_node"] = "1"
        return self.assigned(changes)

    def changed(self, node: Node, present: bool, two_node: bool) -> Settings:
        """Returns the file with or without the node, which is this one if it is so already."""
        ids = [other.id for other in self.nodes]
        if present and node.id in ids and self.nodes[ids.index(node.id)].is_placeholder:
            return self._filled(ids.index(node.id), node, two_node)
        if (node.id in ids) == present:
            return self
        text, nodes = Text(self.text), [other for other in self.nodes if other.id != node.id]
        sections = text.find("nodelist.node")
        if len(sections) != len(ids):
            raise Failure(f"The sections at {self.place('nodelist')} are not the nodes that the "
                          "daemon reads. " + ONE_PER_LINE)
        if present:
            text.append("nodelist", node.lines())
            nodes.append(node)
        else:
            text.delete(sections[ids.index(node.id)])
        changes: dict[str, str | None] = {"totem.config_version": str(self.version + 1)}
        if two_node or len(nodes) != 2:
            changes["quorum.two_node"] = "1" if two_node else None
        if expected := _number(self.keys, "quorum.expected_votes", "0"):
            votes = _number(node.keys, "quorum_votes", "1")
            # A number below the votes of the list would give quorum to two partitions.
            is_low = (expected < sum(self.votes.values())
                      and not self.is_on("quorum.allow_downscale"))
            changes["quorum.expected_votes"] = None if is_low else str(
                max(1, expected + (votes if present else -votes)))
        changes.update({**self._device_changes(len(nodes)), **self.witness_removal()})
        for key, value in changes.items():
            self._put(text, key, value)
        if "quorum.device" in changes:
            text.text = without_two_node_comment(text.text)
        result = Settings(self.host, text.text)
        result.validity_check(self)
        keys = {key: value for key, value in self.keys.items()
                if not f"{key}.".startswith(tuple(f"{changed}." for changed in changes))}
        keys.update((key, value) for key, value in changes.items() if value is not None)
        if result.keys != keys or result.nodes != nodes:
            wrong = min(dict(result.keys.items() ^ keys.items()), default="nodelist")
            raise Failure(f"The edit at {self.place(wrong)} is not safe. {ONE_PER_LINE}")
        return result
