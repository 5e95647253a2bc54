# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Connections to the daemons of all nodes from one process, and the record of their callbacks."""
import ctypes
import os
import struct
from ctypes import c_char_p, c_size_t, c_uint32 as u32, c_uint64 as u64, c_void_p as pointer

from record import OK, Named, Out, call, functions, note, pids, quiet, ring, text, until

ONE, ALL, BLOCKING, NONBLOCKING = 1, 2, 3, 4
CURRENT, CHANGES, CHANGES_ONLY = 1, 2, 4
AGREED = 2

nodes = {}      # the network namespace and the instance of each node
running = {}    # the connection for barrier() of each node whose daemon runs
clients = []


class Ring(ctypes.Structure):
    _fields_ = [("node", u32), ("number", u64)]

    def __repr__(self):
        return f"{self.node}.{ring(self.number)}"


class Value(ctypes.Structure):
    _fields_ = [("type", u32), ("length", c_size_t), ("data", pointer)]

    def __repr__(self):
        data = text(ctypes.string_at(self.data, self.length)) if self.data else "NULL"
        return f"type {self.type}, {self.length} bytes, {data}"


def enter(node):
    """New connections go to this node."""
    namespace, os.environ["COROSYNC_INSTANCE"] = nodes[node]
    with open(namespace) as file:
        assert functions.setns(file.fileno(), 0) == 0


def words(address, count):
    return list(struct.unpack(f"{count}I", ctypes.string_at(address, 4 * count)))


def processes(address, count):
    found = struct.iter_unpack("3I", ctypes.string_at(address, 12 * count))
    return " ".join(f"{node}/{pids.get(pid, pid)}/{reason}" for node, pid, reason in found)


def group(name, length=None, fill=b"\0"):
    return Named(text(name) + (f"[:{length}]" if length else ""), ctypes.create_string_buffer(
        struct.pack("I128s", length or len(name), name.ljust(128, fill))))


def vector(*parts):
    result = Named("+".join(map(text, parts)), b"".join(
        struct.pack("PN", ctypes.cast(part, pointer).value, len(part)) for part in parts))
    result.parts = parts
    return result


class Client:
    """A connection.  client.join(...) calls PREFIX_join(handle, ...)."""
    prefix = ""

    def __init__(self, node, how=call, omitted=(), **options):
        """The callbacks named in `omitted` are NULL.  With "table", their table is."""
        self.omitted = omitted
        self.name, self.how, self.events, self.kept = f"n{node}", how, [], []
        self.hook = lambda: None
        self.out = Out("opaque:Q")
        enter(node)
        self.is_open = self.connect(**options) == OK
        self._as_parameter_ = u64(self.out["opaque"])
        if self.is_open and how is call:
            clients.append(self)

    def __repr__(self):
        return self.name

    def __getattr__(self, name):
        return lambda *arguments: self.how(f"{self.prefix}_{name}", self, *arguments)

    def callback(self, method, *types):
        def called(handle, *arguments):
            fields = dict(method(*arguments), own_handle=handle == self.out["opaque"])
            self.events.append((method.__name__, fields))
            self.hook()
        if method.__name__ in self.omitted:
            return 0
        self.kept.append(ctypes.CFUNCTYPE(None, u64, *types)(called))
        return ctypes.cast(self.kept[-1], pointer).value

    def drain(self):
        quiet(f"{self.prefix}_dispatch", self, ALL)
        return self.events

    def events_note(self):
        what = f"{self.prefix} {self} callback"
        note(what, "order", " ".join(name for name, _ in self.events))
        for name, fields in self.events:
            for field, value in fields.items():
                note(what, f"{name}.{field}", value)
        self.events.clear()

    def close(self):
        if self in clients:
            clients.remove(self)
        self.finalize()

    def table(self, layout, *values):
        if "table" in self.omitted:
            return None
        return Named("callbacks", ctypes.create_string_buffer(struct.pack(layout, *values), 64))


class Cpg(Client):
    prefix = "cpg"
    members = None      # of the last ring

    def connect(self, model=None, flags=0):
        both = (self.callback(self.deliver, pointer, u32, u32, pointer, c_size_t),
                self.callback(self.confchg, pointer, *[pointer, c_size_t] * 3))
        if model is None:
            return self.how("cpg_initialize", self.out, self.table("PP", *both))
        totem = self.callback(self.totem, Ring, u32, pointer)
        data = self.table("IPPPI", model, *both, totem, flags)
        return self.how("cpg_model_initialize", self.out, model, data, 77)

    @staticmethod
    def named(name):
        length, value = struct.unpack("I128s", ctypes.string_at(name, 132))
        return dict(group=text(value[:length]), behind_group=text(value[length:]))

    def deliver(self, name, node, pid, data, length):
        return dict(self.named(name), node=node, pid=pids.get(pid, pid), alignment=data % 8,
                    data=text(ctypes.string_at(data, length)))

    def confchg(self, name, *lists):
        return dict(self.named(name), members=processes(*lists[:2]), left=processes(*lists[2:4]),
                    joined=processes(*lists[4:]))

    def totem(self, ring_id, count, members):
        self.members = words(members, count)
        return dict(ring=repr(ring_id) if self.how is call else "", members=self.members)


class Cfg(Client):
    prefix = "corosync_cfg"

    def connect(self):
        return self.how("corosync_cfg_initialize", self.out,
                        self.table("P", self.callback(self.shutdown, u32)))

    def shutdown(self, flags):
        return dict(flags=flags)


class Cmap(Client):
    prefix = "cmap"

    def connect(self, which=None):
        self.tracks = {}
        self.notify = Named("callback", pointer(
            self.callback(self.changed, u64, u32, c_char_p, Value, Value, pointer)))
        if which is None:
            return self.how("cmap_initialize", self.out)
        return self.how("cmap_initialize_map", self.out, which)

    def track(self, key, kinds):
        out = Out("opaque:Q")
        self.track_add(key, kinds, self.notify, 55, out)
        self.tracks[out["opaque"]] = key
        return Named("track", u64(out["opaque"]))

    def changed(self, track, event, key, new, old, user_data):
        return dict(track=self.tracks[track], event=event, key=text(key), new=repr(new),
                    old=repr(old), user_data=user_data)


class Quorum(Client):
    prefix = "quorum"

    def connect(self, model=None):
        old = self.callback(self.state, u32, u64, u32, pointer)
        new = (self.callback(self.quorum, u32, Ring, u32, pointer),
               self.callback(self.nodelist, Ring, *[u32, pointer] * 3))
        if model is None:
            return self.how("quorum_initialize", self.out, self.table("P", old), Out("type:I"))
        data = self.table("IPP", model, *new) if model else self.table("IP", model, old)
        return self.how("quorum_model_initialize", self.out, model, data, Out("type:I"), 77)

    def state(self, quorate, number, count, members):
        return dict(quorate=quorate, ring=ring(number), members=words(members, count))

    def quorum(self, quorate, ring_id, count, members):
        return dict(quorate=quorate, ring=repr(ring_id), members=words(members, count))

    def nodelist(self, ring_id, count, members, joined_count, joined, left_count, left):
        return dict(ring=repr(ring_id), members=words(members, count),
                    joined=words(joined, joined_count), left=words(left, left_count))


class Votes(Client):
    prefix = "votequorum"

    def connect(self, model=None):
        old = (self.callback(self.quorum, u64, u32, u32, pointer),
               self.callback(self.expected, u64, u32),
               self.callback(self.nodelist, u64, Ring, u32, pointer))
        if model is None:
            return self.how("votequorum_initialize", self.out, self.table("PPP", *old))
        data = self.table("IPPPP", model, *old, self.callback(self.extra, u64, u32, u32, pointer))
        return self.how("votequorum_model_initialize", self.out, data)

    def extra(self, context, node, size, data):
        return dict(context=context, node=node, data=text(ctypes.string_at(data, size)))

    def quorum(self, context, quorate, count, states):
        found = list(struct.iter_unpack("II", ctypes.string_at(states, 8 * count)))
        return dict(context=context, quorate=quorate, is_sorted=found == sorted(found),
                    **{f"node{node}": state for node, state in found})

    def expected(self, context, votes):
        return dict(context=context, votes=votes)

    def nodelist(self, context, ring_id, count, members):
        self.ring_id = Ring(ring_id.node, ring_id.number)
        return dict(context=context, ring=repr(ring_id), members=words(members, count))


def barrier():
    """Returns when all nodes have handled what any node has sent so far, and the replies to it."""
    for member in list(running.values()) * 3:
        member.events.clear()
        member.mcast_joined(AGREED, vector(b"?"), 1)
        until(lambda: "deliver" in dict(member.drain()))


def settle():
    """Records all callbacks that are due."""
    barrier()
    for client in clients:
        client.drain()
        client.events_note()


def all_close():
    for client in clients[:]:
        client.close()
