# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The checks that can refuse a command.  corosync-setup-checks(7) has the same list.

Scripts pass the names to --accept, so a released name never changes.
"""
from contextlib import contextmanager
from enum import Enum, unique
from typing import Iterator

from .. import Failure

OVERRIDABLE, FINAL = True, False
LEAVE = {"remove", "restart", "stop", "upgrade"}
JOIN = {"restart", "start", "upgrade"}
RELOAD = {"add", "device", "key", "link", "remove", "set", "sync", "witness"}
ALL = LEAVE | JOIN | RELOAD | {"init", "switch"}


@unique
class Check(Enum):
    QUORUM = OVERRIDABLE, ALL, "The running nodes would have no quorum."
    EXPECTED_VOTES = OVERRIDABLE, ALL, (
        "Two partitions could have quorum, because expected_votes is too low.")
    UNLOADED_VOTES = OVERRIDABLE, LEAVE - {"remove"}, (
        "The members have not all loaded the same votes, so quorum is in doubt.")
    INQUORATE_REMOVAL = OVERRIDABLE, {"remove"}, (
        "A node would be removed from a cluster without quorum.")
    MINORITY = OVERRIDABLE, {"device", "remove", "sync"}, (
        "remove, device remove or sync would reach only a minority of the nodes.")
    SECOND_QUORUM = OVERRIDABLE, {"device", "remove"}, (
        "Removed or absent nodes could have a second quorum with their old files.")
    ABSENT_NODES = OVERRIDABLE, ALL, (
        "Absent nodes could not rejoin with their old corosync.conf or key, but could get quorum.")
    IDLE_WITNESS = OVERRIDABLE, ALL, "The witness would not fit the nodes or their votes."
    WHOLE_CLUSTER = OVERRIDABLE, {"stop"}, "All members would stop."
    PARTIAL_DISSOLVE = OVERRIDABLE, {"remove"}, (
        "An unreachable or unlisted node would keep the configuration of a dissolved cluster.")
    UNCHECKED_MEMBER = OVERRIDABLE, {"remove"}, (
        "A member would be removed although ssh does not reach it.")
    UNANSWERED = OVERRIDABLE, ALL, "corosync or Pacemaker has not answered in time."
    PATHS = OVERRIDABLE, JOIN | RELOAD, (
        "An address or a port that the nodes would use does not work.")
    LAST_PATH = OVERRIDABLE, RELOAD, (
        "A removed link is the last one that works between two members.")
    NO_RELAY = OVERRIDABLE, ALL, "No node would be left to relay between two members."
    HOST_NAMES = OVERRIDABLE, JOIN | RELOAD | {"init"}, (
        "The nodes would use different addresses for a host name.")
    NOT_LOADED = OVERRIDABLE, JOIN, (
        "A node would start with an address, port or key that the members have not loaded.")
    OUTDATED_DAEMON = OVERRIDABLE, {"start"}, (
        "A daemon runs outside the cluster, with other settings than its file.")
    EDITED_FILE = OVERRIDABLE, JOIN, "corosync.conf has changed since the command checked it."
    NO_PROVIDER = OVERRIDABLE, JOIN, "Pacemaker would start without a quorum provider."
    RENAMED_NODE = OVERRIDABLE, JOIN | RELOAD, "A node would get another name while Pacemaker runs."
    UNNAMED_NODE = OVERRIDABLE, RELOAD, (
        "An earlier edit changes the address on link 0 of a node without a name.")
    FOREIGN_CIB = OVERRIDABLE, {"add", "init"}, (
        "The CIB of a new host could fence nodes or replace that of the cluster.")
    NO_PLACE = OVERRIDABLE, ALL, "No node would be left that may run resources."
    LAST_INSTANCE = OVERRIDABLE, LEAVE, (
        "A resource would lose its last running or promoted instance.")
    BUSY_PACEMAKER = OVERRIDABLE, LEAVE, "Pacemaker is still busy before the first step."
    BLOCKED_STOP = OVERRIDABLE, LEAVE, "A resource would keep Pacemaker from stopping."
    PENDING_NODE = OVERRIDABLE, LEAVE, "A pending node could keep a resource from starting again."
    UNCHECKED_PLACEMENT = OVERRIDABLE, LEAVE, (
        "crm_simulate has failed, and the node runs resources.")
    SECOND_COPY = OVERRIDABLE, LEAVE, (
        "Pacemaker would start a second copy of an unmanaged resource.")
    REMOTE_CONNECTION = OVERRIDABLE, {"restart", "upgrade"}, (
        "Pacemaker would lose an unmanaged connection to a remote node.")
    UNFENCED = OVERRIDABLE, {"remove"}, "Pacemaker has yet to fence the node."
    FAILED_SERVICE = OVERRIDABLE, LEAVE, (
        "Pacemaker has failed or is down on the node, and resources may still run there.")
    STOPPING_PACEMAKER = OVERRIDABLE, {"remove"}, "Pacemaker is stopping on another node."
    STARTUP_FENCING = OVERRIDABLE, ALL, "Pacemaker would fence a stopped node."
    REPLICA_MAJORITY = OVERRIDABLE, LEAVE, "A replica group would lose its majority."
    REPLICA_STATE = OVERRIDABLE, LEAVE, "A replica group would lose a state that is only in memory."
    DRBD_LAST_COPY = OVERRIDABLE, LEAVE, (
        "A DRBD resource would have no UpToDate disk on the other nodes.")
    DRBD_QUORUM = OVERRIDABLE, LEAVE, "The Primary of a DRBD resource would have no DRBD quorum."
    UNCHECKED_DRBD = OVERRIDABLE, LEAVE, "drbdsetup has failed, and Pacemaker uses DRBD."
    PROXMOX_TIMEOUT = OVERRIDABLE, ALL, (
        "With a witness, a node could still run after its HA lock in Proxmox has expired.")
    SBD_TIMEOUT = OVERRIDABLE, ALL, (
        "The failure timeout, plus any witness_timeout, reaches the watchdog of diskless sbd.")
    SBD_SYNC_TIMEOUT = OVERRIDABLE, ALL, (
        "The device's sync_timeout exceeds the watchdog of diskless sbd.")
    SBD_TWO_NODE = OVERRIDABLE, ALL, "Diskless sbd would be combined with two_node."
    SBD_ALONE = OVERRIDABLE, ALL, "With two_node, sbd would reset the only remaining node."
    SBD_WAIT = OVERRIDABLE, ALL, "Pacemaker would not wait until sbd has reset a node."
    SBD_MSGWAIT = OVERRIDABLE, ALL, ("A node could still run after the msgwait of sbd's disk has "
                                     "passed.")
    SBD_OUTDATED = OVERRIDABLE, ALL, "A timeout would change while sbd runs with outdated settings."
    SBD_ELECTION = OVERRIDABLE, LEAVE, (
        "A node without sbd would be fenced when Pacemaker elects a new DC.")
    SBD_START = OVERRIDABLE, JOIN, (
        "Pacemaker would exit, because sbd is missing or its watchdog is too long.")
    SBD_DISK = OVERRIDABLE, JOIN, "A starting node cannot read the disk of sbd."
    SBD_WITHOUT_PACEMAKER = OVERRIDABLE, {"switch"}, (
        "Diskless sbd would start on a node whose Pacemaker is stopped.")
    QUITTING_PROGRAM = OVERRIDABLE, {"restart", "switch", "upgrade"}, (
        "A program with SAM's policy QUORUM_QUIT would be terminated.")
    LOCKED_OUT = OVERRIDABLE, {"switch", "upgrade"}, (
        "A connected client is not listed in uidgid, and could not connect again.")
    WATCHDOG_DEVICE = OVERRIDABLE, {"switch", "upgrade"}, (
        "Only the old or only the new daemon would feed resources.watchdog_device.")
    CHANGED_PROVIDER = OVERRIDABLE, {"switch"}, (
        "Only the old or only the new daemon would use votequorum.")

    UNREACHABLE_MEMBER = FINAL, ALL - {"init", "switch", "sync"}, (
        "ssh does not reach a member that stays.")
    INQUORATE = FINAL, {"add", "device", "witness"}, "The cluster has no quorum."
    MINORITY_CHANGE = FINAL, {"add", "device", "key", "link", "set", "witness"}, (
        "Any other change would reach only a minority of the nodes.")
    LOST_VOTES = FINAL, {"add", "device", "link", "remove", "set"}, (
        "The running nodes would have no quorum with the new votes.")
    CONCURRENT_COMMAND = FINAL, ALL, "Another corosync-setup is running on a host."
    PROXMOX = FINAL, ALL - {"switch", "witness"}, "A host is a node of Proxmox."
    OLD_VERSION = FINAL, ALL, (
        "A host is too old for a rolling upgrade, and upgrade has not found all nodes stopped.")
    SHARED_MACHINE = FINAL, ALL - {"init", "switch"}, "Two nodes share a machine."
    NO_NODE_LIST = FINAL, {"add", "device", "link", "remove", "switch", "witness"}, (
        "The cluster has no node list.")
    INVALID_SETTING = FINAL, ALL, "The daemon rejects the file, or warns of a new setting."
    DIFFERENT_FILES = FINAL, JOIN | RELOAD, "The nodes differ in settings that must be equal."
    DIFFERENT_KEYS = FINAL, JOIN | RELOAD | {"init"}, "The nodes have different secret keys."
    UNCLEAR_SOURCE = FINAL, {"sync"}, "It is unclear which node has the right files."
    FULL_STOP = FINAL, JOIN | RELOAD, "A setting can change only while all daemons are stopped."
    UNNAMED_NODE_EDIT = FINAL, {"link", "set"}, (
        "The command changes the address on link 0 of a node without a name.")
    DELETED_MEMBER = FINAL, RELOAD, "A reload would delete a member."
    LAST_NODE = FINAL, {"remove"}, "The last node would be removed."
    LAST_LINK = FINAL, {"link"}, "The last link would be removed."
    OTHER_CLUSTER = FINAL, {"add", "init", "remove"}, (
        "A host has the configuration of another cluster.")
    RUNNING_PACEMAKER = FINAL, {"add", "init"}, (
        "Pacemaker runs on a new host, and has resources or other nodes.")
    NEW_PATHS = FINAL, {"add", "init"}, "A link of a new node does not work."
    UNMANAGED_RESOURCE = FINAL, LEAVE | {"start", "sync"}, (
        "Unmanaged resources would be left behind, or sbd would reset their node.")
    DLM_LOCKSPACES = FINAL, LEAVE, "dlm has lockspaces that Pacemaker does not release."
    RECOVERY = FINAL, LEAVE | {"start"}, "The resources or replicas have not recovered."
    DEVICE_PACKAGE = FINAL, RELOAD, "A host lacks the package for the quorum device."
    DEVICE_PORT = FINAL, {"add", "device"}, "A node does not reach corosync-qnetd."
    DEVICE_SETTINGS = FINAL, {"device"}, (
        "The nodes, the settings or the cluster's name do not suit a quorum device.")
    WITNESS_SETTINGS = FINAL, {"witness"}, (
        "The nodes or the settings do not suit a witness, or a node is down.")
    WITNESS_STORAGE = FINAL, {"add", "remove", "witness"}, (
        "The nodes do not share the storage of a new witness.")
    DOWNGRADE = FINAL, {"upgrade"}, "A node has newer packages."
    UPGRADE_OBSTACLE = FINAL, {"upgrade"}, (
        "The new daemon would refuse a file or a key, or would read it differently.")
    SWITCH_OBSTACLE = FINAL, {"switch"}, "A node, a file or a service would not survive the switch."

    def __init__(self, is_overridable: bool, commands: set[str], refuses: str) -> None:
        self.is_overridable, self.commands, self.refuses = is_overridable, commands, refuses

    def __str__(self) -> str:
        return self.name.lower().replace("_", "-")


def offer(*checks: Check) -> str:
    """Returns the options that override these checks, the narrow ones first."""
    assert checks and all(check.is_overridable for check in checks)
    return " ".join(f"--accept {check!s}" for check in dict.fromkeys(checks)) + " or --force"


class Refusal(Failure):
    def __init__(self, check: Check, text: str) -> None:
        assert not check.is_overridable or offer(check) in text
        super().__init__(text)


def old_version_refusal(findings: list[str]) -> Refusal:
    return Refusal(Check.OLD_VERSION, "\n".join([
        *findings,
        "This version refuses nodes before 0.6.0, so the cluster would split, and Pacemaker would "
        "fence nodes. Nothing was changed.",
        "Upgrade to 0.6.0 first, with the corosync-setup of that version. Or stop Pacemaker and "
        "corosync on all nodes, and then run 'corosync-setup upgrade' of this version."]))


@contextmanager
def refusing(check: Check) -> Iterator[None]:
    """Makes each failure of the block a refusal that nothing overrides."""
    try:
        yield
    except Failure as error:
        raise Refusal(check, str(error)) from None
