# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The C libraries, through ctypes.

Only functions, structures and sonames that all libraries of the 3.x generation share are used, so
the package works with this project's libraries and with those of the distribution.  Only replicas
need this project's.  A library is loaded when it is first used.
"""

from __future__ import annotations

import ctypes
from collections.abc import Callable
from ctypes import POINTER, Structure, c_char, c_char_p, c_int, c_int32, c_size_t
from ctypes import c_uint, c_uint8, c_uint32, c_uint64, c_void_p
from typing import Any

MAX_NAME_BYTES = 128
MAX_MEMBERS = 128

DISPATCH_ALL = 2
DISPATCH_ONE_NONBLOCKING = 4

TRACK_CHANGES = 2

Handle = c_uint64
HandlePointer = POINTER(c_uint64)


class IoVec(Structure):
    """struct iovec"""

    _fields_ = [("base", c_char_p), ("length", c_size_t)]


class CpgName(Structure):
    """struct cpg_name"""

    _fields_ = [("length", c_uint32), ("value", c_uint8 * MAX_NAME_BYTES)]

    def to_bytes(self) -> bytes:
        """Return the name, which may contain zero bytes."""
        return bytes(self.value[:self.length])


class CpgAddress(Structure):
    """struct cpg_address"""

    _fields_ = [("node", c_uint32), ("pid", c_uint32), ("reason", c_uint32)]


class CpgDescription(Structure):
    """struct cpg_iteration_description_t"""

    _fields_ = [("group", CpgName), ("node", c_uint32), ("pid", c_uint32)]


CpgDeliver = ctypes.CFUNCTYPE(
    None, c_uint64, c_void_p, c_uint32, c_uint32, c_void_p, c_size_t)
CpgChange = ctypes.CFUNCTYPE(
    None, c_uint64, c_void_p, POINTER(CpgAddress), c_size_t, POINTER(CpgAddress), c_size_t,
    POINTER(CpgAddress), c_size_t)


class CpgRing(Structure):
    """struct cpg_ring_id"""

    _fields_ = [("node", c_uint32), ("number", c_uint64)]


CpgRingChange = ctypes.CFUNCTYPE(None, c_uint64, CpgRing, c_uint32, POINTER(c_uint32))


class CpgModel(Structure):
    """cpg_model_v1_data_t"""

    _fields_ = [("model", c_int), ("deliver", CpgDeliver), ("change", CpgChange),
                ("ring", CpgRingChange), ("flags", c_uint)]


class CmapValue(Structure):
    """struct cmap_notify_value"""

    _fields_ = [("type", c_int), ("length", c_size_t), ("data", c_void_p)]


CmapNotify = ctypes.CFUNCTYPE(
    None, c_uint64, c_uint64, c_int32, c_char_p, CmapValue, CmapValue, c_void_p)

QuorumNotify = ctypes.CFUNCTYPE(
    None, c_uint64, c_uint32, c_uint64, c_uint32, POINTER(c_uint32))


class QuorumCallbacks(Structure):
    """quorum_callbacks_t"""

    _fields_ = [("notify", QuorumNotify)]


class VoteInfo(Structure):
    """struct votequorum_info"""

    _fields_ = [(name, c_uint) for name in (
        "node", "state", "votes", "expected", "highest_expected", "total", "quorum", "flags",
        "device_votes")] + [("device_name", c_char * 255)]


class ReplicaStatus(Structure):
    """struct replica_status"""

    _fields_ = [
        *((name, c_uint64) for name in ("term", "leader_until_ns", "applied", "stranger_messages")),
        *((name, c_uint32) for name in ("state", "node", "leader", "count", "present",
                                        "stranger_node", "stranger_pid", "reserved")),
        ("reason", c_char * 192),
        *((name, c_uint64) for name in ("origin", "durable_from", "failed")),
        *((name, c_uint32) for name in ("durable", "lowest_version", "cause", "start")),
        ("spare", c_uint64 * 8)]


ReplicaDigest = ctypes.CFUNCTYPE(c_int, c_void_p, c_void_p)


class ReplicaOptions(Structure):
    """struct replica_options"""

    _fields_ = [("count", c_uint32), ("lease_ms", c_uint32), ("restart", c_uint32),
                ("wait_if_lost", c_uint32), ("reserved", c_uint32 * 4), ("directory", c_char_p),
                ("digest", ReplicaDigest), ("version", c_uint32)]


ReplicaApply = ctypes.CFUNCTYPE(c_int, c_void_p, c_void_p, c_size_t, c_void_p)
ReplicaSnapshot = ctypes.CFUNCTYPE(c_int, c_void_p, c_int)
ReplicaRestore = ctypes.CFUNCTYPE(c_int, c_void_p, c_void_p, c_size_t)
ReplicaDone = ctypes.CFUNCTYPE(None, c_void_p, c_void_p, c_int)
ReplicaChanged = ctypes.CFUNCTYPE(None, c_void_p, POINTER(ReplicaStatus))


class ReplicaCallbacks(Structure):
    """replica_callbacks_t"""

    _fields_ = [("apply", ReplicaApply), ("snapshot", ReplicaSnapshot),
                ("restore", ReplicaRestore), ("done", ReplicaDone), ("changed", ReplicaChanged)]


class Library:
    """A C library.  `library.name(...)` calls its function PREFIX_name and returns cs_error_t."""

    def __init__(self, soname: str, prefix: str, functions: dict[str, tuple[Any, ...]],
                 loader: type[ctypes.CDLL] = ctypes.CDLL) -> None:
        self._loader = loader
        self._soname = soname
        self._prefix = prefix
        self._functions: dict[str, tuple[Any, ...]] = {
            "finalize": (Handle,),
            "fd_get": (Handle, POINTER(c_int)),
            "dispatch": (Handle, c_int),
            **functions,
        }

    def __getattr__(self, name: str) -> Callable[..., int]:
        if name not in self._functions:
            raise AttributeError(name)
        function = getattr(self._loader(self._soname), self._prefix + name)
        function.argtypes = self._functions[name]
        function.restype = c_int
        setattr(self, name, function)
        return function  # type: ignore[no-any-return]


cpg = Library("libcpg.so.4", "cpg_", {
    "initialize": (HandlePointer, c_void_p),
    "model_initialize": (HandlePointer, c_int, POINTER(CpgModel), c_void_p),
    "max_atomic_msgsize_get": (Handle, POINTER(c_uint32)),
    "membership_get": (Handle, POINTER(CpgName), POINTER(CpgAddress), POINTER(c_int)),
    "join": (Handle, POINTER(CpgName)),
    "leave": (Handle, POINTER(CpgName)),
    "local_get": (Handle, POINTER(c_uint)),
    "mcast_joined": (Handle, c_int, POINTER(IoVec), c_uint),
    "iteration_initialize": (Handle, c_int, POINTER(CpgName), HandlePointer),
    "iteration_next": (Handle, POINTER(CpgDescription)),
    "iteration_finalize": (Handle,),
})
cmap = Library("libcmap.so.4", "cmap_", {
    "initialize_map": (HandlePointer, c_int),
    "get": (Handle, c_char_p, c_void_p, POINTER(c_size_t), POINTER(c_int)),
    "set": (Handle, c_char_p, c_void_p, c_size_t, c_int),
    "delete": (Handle, c_char_p),
    "inc": (Handle, c_char_p),
    "dec": (Handle, c_char_p),
    "iter_init": (Handle, c_char_p, HandlePointer),
    "iter_next": (Handle, Handle, c_char_p, POINTER(c_size_t), POINTER(c_int)),
    "iter_finalize": (Handle, Handle),
    "track_add": (Handle, c_char_p, c_int32, CmapNotify, c_void_p, HandlePointer),
})
quorum = Library("libquorum.so.5", "quorum_", {
    "initialize": (HandlePointer, POINTER(QuorumCallbacks), POINTER(c_uint32)),
    "getquorate": (Handle, POINTER(c_int)),
    "trackstart": (Handle, c_uint),
})
votequorum = Library("libvotequorum.so.8", "votequorum_", {
    "initialize": (HandlePointer, c_void_p),
    "getinfo": (Handle, c_uint, POINTER(VoteInfo)),
    "setexpected": (Handle, c_uint),
    "setvotes": (Handle, c_uint, c_uint),
})
replica = Library("libcorosync_replica.so.1", "replica_", {
    "initialize_2": (HandlePointer, c_char_p, POINTER(ReplicaCallbacks), POINTER(ReplicaOptions),
                     c_void_p),
    "close": (Handle, c_int, POINTER(c_int)),
    "resign": (Handle,),
    "restart": (Handle,),
})

# These calls do not wait, and keep the interpreter's lock.  Otherwise each of them, and each
# callback, would wait 5 ms for that lock while another thread computes.
cpg_quick = Library("libcpg.so.4", "cpg_", {}, ctypes.PyDLL)
quorum_quick = Library("libquorum.so.5", "quorum_", {}, ctypes.PyDLL)
replica_quick = Library("libcorosync_replica.so.1", "replica_", {
    "submit": (Handle, c_char_p, c_size_t, c_int, c_void_p),
    "barrier": (Handle, c_int, c_void_p),
    "snapshot_async": (Handle, ReplicaSnapshot, c_void_p),
    "digest_async": (Handle, ReplicaDigest, c_void_p),
    "leading_term": (Handle, POINTER(c_uint64)),
    "status_get_2": (Handle, POINTER(ReplicaStatus)),
}, ctypes.PyDLL)
replica_hooks = Library("libcorosync_replica.so.1", "corosync_replica_", {
    "release": (Handle,),
    "stop": (Handle, c_char_p),
    "warn": (Handle, c_char_p),
}, ctypes.PyDLL)
