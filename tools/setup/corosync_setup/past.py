# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What a machine keeps from an earlier cluster.

Pacemaker's configuration (the CIB) can fence other machines, or replace that of the cluster.
Stored voters can replace the cluster's, and the note of a loose witness would get that witness
erased.  Leases and ring numbers stay, because they only make the daemon careful.
"""
from .common.checks import Check, Refusal, offer
from .common.cib import CIB, Cib
from .common.witness import NOTE_FILE
from .host import Host, call_all
from .options import Options
from .run import Run, say
from .settings import Settings

CIB_REMEDY = (f"mv -T --backup=numbered {CIB} {CIB}.old && "
              f"install -d -o hacluster -g haclient -m 750 {CIB}")
BY_HAND = ("systemctl disable --now pacemaker; systemctl disable --now corosync; "
           "mv /etc/corosync/corosync.conf /etc/corosync/corosync.conf.old; rm -f /etc/corosync/"
           f"authkey /etc/corosync/{NOTE_FILE} /var/lib/corosync/votequorum*; {CIB_REMEDY}")


def _state(file: Settings) -> str:
    return file.all.get("system.state_dir", "/var/lib/corosync")


def harm(cib: Cib, names: set[str], ours: Cib | None, rival: Cib | None) -> str | None:
    """Says what a new host's CIB would do.  `ours` is the cluster's, and `rival` a new host's."""
    if ours and cib.is_kin(ours):
        if cib.version <= ours.version or cib.nodes and cib.nodes == ours.nodes:
            return None
        if ours.resources:
            return "It is newer than that of this cluster, and would replace it."
    if cib.resources and (strangers := sorted(set(cib.nodes.values()) - names)):
        return f"Pacemaker would fence {', '.join(strangers)}, and start their resources."
    for other in filter(None, (ours, rival)):
        # One with resources is a danger also while it is older, if its Pacemaker starts first.
        can_win = cib.resources or cib.version >= other.version
        if other.resources and can_win and not cib.is_kin(other):
            return "It could replace the configuration of the other nodes."
    return None


def check(file: Settings, new: list[Host], members: list[Host], options: Options) -> bool:
    """Refuses new hosts whose CIB would do harm.  Returns whether such a CIB was accepted."""
    hosts = [*new, *members]
    cibs = {host: Cib(*cib) for host, cib in zip(hosts, call_all(hosts, "past_cib")) if cib}
    names = {name.lower() for node in file.nodes for name in node.names}
    names |= {host.hostname.lower() for host in hosts if host in cibs}

    def newest(among: list[Host]) -> Cib | None:
        found = [cibs[host] for host in among if host in cibs]
        return max(found, key=lambda cib: (bool(cib.resources), cib.version)) if found else None

    faults = [f"{host.name} still has a Pacemaker configuration from earlier use. {fault}"
              for host in new if host in cibs and (fault := harm(
                  cibs[host], names, newest(members), newest([h for h in new if h is not host])))]
    if faults and not options.accepts(Check.FOREIGN_CIB):
        raise Refusal(Check.FOREIGN_CIB, "\n".join([
            *faults, f"To move it to a backup directory, run there: {CIB_REMEDY}",
            f"Nothing was changed. {offer(Check.FOREIGN_CIB)} keeps that configuration."]))
    for fault in faults:
        say(f"Warning: {fault}")
    return bool(faults)


def set_aside(run: Run, file: Settings, hosts: list[Host]) -> None:
    """The daemons of these hosts are stopped, and get this file next."""
    for host in run.step("rename the quorum state files of any earlier cluster to *.old", hosts):
        run.way_back += [(host, "past_restore", (path,))
                         for path in host.call("past_set_aside", _state(file))]


def file_set_aside(run: Run, files: list[Settings]) -> None:
    """Keeps the daemons of these hosts from starting again, whichever unit asks for that."""
    run.step("rename corosync.conf, so that corosync cannot start", [file.host for file in files])
    for file in [] if run.dry else files:
        file.host.call("past_file_set_aside", file.text)


def leave(run: Run, files: list[Settings]) -> None:
    """The hosts of these files have left the cluster.  There is no way back."""
    run.step("keep corosync.conf, the quorum state files and Pacemaker's configuration "
             "only as backups, and delete the key", [file.host for file in files])
    for file in [] if run.dry else files:
        keys = [file.key_path] * file.has_key_file
        if place := file.host.call("past_leave", file.text, _state(file), keys):
            say(f"Note: {file.host.name} keeps Pacemaker's old configuration in {place}.")
