# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The kinds of storage on which a witness is known to stall after the death of a node."""
from .host import Host
from .run import say

CEPH_FUSE = ("is on CephFS. If any program looks at this file just after a node has died, even 'ls "
             "-l' or a backup, the survivor waits for a minute. Give the file a directory that "
             "nothing else uses. Ceph must survive the failure of either half of the nodes.")
CEPH_KERNEL = ("is mounted by the kernel's client of CephFS, so the survivor of a dead node can "
               "wait for a minute. Mount it with ceph-fuse.")
SMB = ("is on SMB, where the lease of a dead node can block the survivor, and a cache can hide a "
       "replaced file. Mount it with the options nolease,cache=none,actimeo=0.")
RBD = ("is an RBD image. With the feature exclusive-lock, the survivor waits until the lock of a "
       "dead node is broken. Make the image with 'rbd create --image-shared'.")


def _stall(host: Host, path: str) -> str | None:
    if path.startswith("/dev/"):
        return RBD if path.startswith("/dev/rbd") else None
    kind, *words = host.call("witness_mount", path)
    if kind in ("cifs", "smb3"):
        return None if {"nolease", "cache=none", "actimeo=0"} <= set(words) else SMB
    return {"fuse.ceph-fuse": CEPH_FUSE, "ceph": CEPH_KERNEL}.get(kind)


def warn(hosts: list[Host], path: str) -> None:
    for stall in dict.fromkeys(filter(None, (_stall(host, path) for host in hosts))):
        say(f"Warning: {path} {stall}")
