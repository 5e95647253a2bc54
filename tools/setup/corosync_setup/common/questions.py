# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The questions of the survey.  The agent asks them, and the command reads the answers."""
import json
import re
from contextlib import suppress
from enum import Enum, auto
from typing import Any, Callable, NamedTuple

from .constants import SILENCE_KEYS
from .fence_delays import Delays
from .fencing import Fencing
from .protocol import NOT_INSTALLED
from .recovery import Recovery
from .remarks import Remarks
from .witness import KEYS

ROW = re.compile(r"^ *([1-9]\d{0,9}) +(?:(\d{1,9}) +(NR|N?A,N?V,N?MW) +)?([^\s,]+)", re.M)
PID = "systemctl show --value --property=MainPID corosync"


class When(Enum):
    ALWAYS = auto()
    STATUS = auto()
    FAILOVER = auto()       # status --failover
    RECORDS = auto()        # status reads the flight records of this host
    FORECAST = auto()       # either of these two
    SWITCH = auto()         # the host has the journal of a switch
    REMOVAL = auto()        # the host has the record of a removal
    PROXMOX = auto()        # the host is a node of Proxmox


class Reply(NamedTuple):
    status: int = 0
    output: str = ""

    @property
    def text(self) -> str:
        return "" if self.status else self.output


class Method(NamedTuple):
    """Names a method of the agent's Survey.  It runs once, even if it answers several questions."""

    name: str


class Question(NamedTuple):
    source: str | Method                # a text is a command line
    parse: Callable[[Reply], Any]       # returns None if the reply is unreadable
    subject: str                        # status names it if the answer is missing
    needs_daemon: bool = False          # its failure is normal on a node that is no member
    when: When = When.ALWAYS
    is_needed: bool = False             # commands that change the cluster refuse without it
    is_optional: bool = False           # status can be OK without it


def json_read(text: str, kind: type) -> Any:
    """Returns None unless the text is JSON of this type."""
    with suppress(ValueError, RecursionError):
        if isinstance(value := json.loads(text), kind):
            return value
    return None


def _any_text(reply: Reply) -> str:
    return reply.text


def _asked(reply: Reply) -> list[str] | None:
    names = [*map(str, json_read(reply.text, list) or [])]
    return names if names and QUESTIONS.keys() >= set(names) else None


def _member_rows(reply: Reply) -> list[Any] | None:
    """The exit status of corosync-quorumtool only tells whether there is quorum."""
    return ROW.findall(reply.output.partition("Membership information")[2]) or None


def _links(reply: Reply) -> list[Any] | None:
    nodes = (json_read(reply.text, dict) or {}).get("nodes")
    return nodes if isinstance(nodes, list) else None


def _device(reply: Reply) -> str | None:
    is_stopped = reply.status != 0
    return reply.text if is_stopped or "State:" in reply.text else None


def _version(reply: Reply) -> str | None:
    found = re.search(r"\b(\d+\.\d[\w.+~-]*)", reply.text)
    return found[1] if found else None


def _keys(reply: Reply) -> str | None:
    return reply.text if ") = " in reply.text else None


def _keys_or_nothing(reply: Reply) -> str | None:
    """corosync-cmapctl prints nothing if the daemon has no such keys."""
    has_no_keys = not reply.output and reply.status != NOT_INSTALLED
    return "" if has_no_keys else _keys(reply)


def _loaded(reply: Reply) -> list[Any] | None:
    """The list is empty if the host has no copy that differs from its file."""
    return [] if reply.text == "null" else json_read(reply.text, list) or None


def _pid(reply: Reply) -> str | None:
    pid = reply.text.strip()
    return pid if pid.isdecimal() else None


def _node_names(reply: Reply) -> dict[int, str] | None:
    """crm_node fails while Pacemaker starts or stops."""
    rows = re.findall(r"^([0-9]{1,10}) (\S*)", reply.text, re.M)
    if reply.text and not rows:
        return None
    return {int(number): name for number, name in rows if name not in ("", "(null)")}


FIRST = Method("begin")     # It ends before the other questions are asked.
QUESTIONS: dict[str, Question] = {
    "asked": Question(FIRST, _asked, "the list of checks"),
    "file": Question(FIRST, _any_text, "the settings"),
    "votes": Question("corosync-quorumtool -s -p -i", _member_rows, "quorum",
                      needs_daemon=True, is_needed=True),
    "links": Question("corosync-cfgtool -s --json", _links, "the links",
                      needs_daemon=True, is_needed=True),
    "device": Question("corosync-qdevice-tool -s", _device, "the quorum device",
                       needs_daemon=True, when=When.STATUS),
    "installed": Question("corosync -v", _version, "the version", when=When.STATUS),
    "witness": Question(f"corosync-cmapctl {KEYS}", _keys_or_nothing, "the witness",
                        needs_daemon=True),
    "times": Question("corosync-cmapctl runtime.config.totem. runtime.patience. "
                      "runtime.votequorum.wait_for_all_status", _keys_or_nothing,
                      "the daemon's timeouts", needs_daemon=True),
    "silences": Question(f"corosync-cmapctl -m stats {SILENCE_KEYS}", _keys_or_nothing,
                         "the recorded outages", needs_daemon=True, when=When.FAILOVER),
    "test": Question(Method("test"), lambda reply: Remarks.read(reply.text), "the loaded settings",
                     is_needed=True),
    "loaded": Question(Method("test"), _loaded, "the loaded settings", is_needed=True),
    "pid": Question(Method("daemon"), _pid, "the version", when=When.STATUS),
    "running": Question(Method("daemon"), _version, "the version",
                        needs_daemon=True, when=When.STATUS),
    "names": Question(Method("names"), lambda reply: json_read(reply.text, dict), "the host names"),
    "keys": Question(Method("key"), _keys, "the settings"),
    "key": Question(Method("key"), _any_text, "the key"),
    "fencing": Question(Method("fencing"), lambda reply: Fencing.read(reply.text),
                        "Pacemaker and sbd", is_needed=True),
    "controller": Question(Method("controller"), _node_names, "Pacemaker's nodes",
                           when=When.STATUS),
    "resources": Question(Method("resources"), lambda reply: Recovery.read(reply.text),
                          "Pacemaker's resources", when=When.STATUS),
    "recovery": Question(Method("recovery"), lambda reply: Recovery.read(reply.text),
                         "the recovery of resources (crm_simulate)", when=When.STATUS),
    "libraries": Question(Method("libraries"), _any_text, "the libraries", when=When.STATUS),
    "space": Question(Method("space"), _any_text, "the state directory",
                      when=When.STATUS, is_optional=True),
    "switch": Question(Method("switch"), _any_text, "the switch", when=When.SWITCH),
    "removal": Question(Method("removal"), _any_text, "the removal", when=When.REMOVAL),
    "proxmox": Question(Method("proxmox"), _any_text, "Proxmox", when=When.PROXMOX),
    "forecast": Question(Method("forecast"), lambda reply: json_read(reply.text, dict) or None,
                         "quorum", when=When.FORECAST),
    "delays": Question(Method("delays"), lambda reply: Delays.read(reply.text), "the fence delays",
                       when=When.FAILOVER),
    "records": Question(Method("records"), _any_text, "the records",
                        when=When.RECORDS, is_optional=True),
}
NEEDED_ANSWERS = {name for name, question in QUESTIONS.items() if question.is_needed}
