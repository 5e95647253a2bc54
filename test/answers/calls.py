# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The calls of each library, with right and wrong arguments, in a cluster that does not change.

Only nulls() passes null pointers where the distribution's libraries crash.
"""
import ctypes
import faulthandler
import os
import resource
import signal
import struct
import time

from clients import (AGREED, ALL, CHANGES, CHANGES_ONLY, CURRENT, NONBLOCKING, Cfg, Cmap, Cpg,
                     Quorum, Ring, Votes, all_close, clients, enter, group, settle, vector)
from record import (OK, PATIENCE_SECONDS, Named, Out, array, call, forked, functions, handle, note,
                    quiet, scene_begin, text, until)

KINDS = (Cpg, Cfg, Cmap, Quorum, Votes)
NODE_IDS = (0, 1, 2, 3, 9)
NUMBERS = dict(int8="b", uint8="B", int16="h", uint16="H", int32="i", uint32="I", int64="q",
               uint64="Q", float="f", double="d")
STRING, BINARY = 11, 12
MEMBERS = array("node:I pid:I reason:I", 3) + " rest:1500s"
ENTRY = "length:I name:128s node:I pid:I"
# An IPv4 address lies in `flow`.
ADDRESSES = array("length:i family:H port:H flow:4s rest:16s scope:4s", 3)
STATUS = ("version:I node:I reachable:B remote:B external:B onwire_min:B onwire_max:B onwire_ver:B "
          "padding:2s "
          + array("enabled:B connected:B dynconnected:B padding:B mtu:I from:256s to:256s", 8))
INFO = ("node:I state:I votes:I expected:I highest:I total:I quorum:I flags:I device_votes:I "
        "device:255s padding:B")


def common():
    scene_begin("common")
    for number in range(-140, 141):
        for function in ("cs_strerror", "qb_to_cs_error", "hdb_error_to_cs"):
            note(f"{function}({number})", "result", getattr(functions, function)(number))


def connections_try():
    for kind in KINDS:
        kind(1)
    all_close()


def basics(client):
    """Calls what all libraries have."""
    client.fd_get(Out("opaque:i"))
    client.dispatch(ALL)
    client.dispatch(NONBLOCKING)
    if not isinstance(client, Cfg):
        client.context_get(Out("context:P"))
        client.context_set(1234)
        client.context_get(Out("context:P"))


def unusable(cpg, cfg, cmap, quorum, votes):
    """Calls the functions with connections that have ended."""
    for client in (cpg, cfg, cmap, quorum, votes):
        basics(client)
    cpg.join(group(b"g"))
    cpg.mcast_joined(AGREED, vector(b"x"), 1)
    cpg.leave(group(b"g"))
    cpg_ask(cpg)
    cfg_ask(cfg, [1])
    cfg.kill_node(9, b"why")
    cfg.trackstart(0)
    cfg.trackstop()
    cfg.try_shutdown(0)
    cfg.replyto_shutdown(0)
    cfg.reload_config()
    cfg.reopen_log_files()
    key_change(cmap, b"t.key")
    cmap.iter_init(b"t.", Out("opaque:Q"))
    cmap.track(b"t.key", 7)
    quorum.getquorate(Out("quorate:i"))
    quorum.trackstart(CHANGES)
    quorum.trackstop()
    votes.getinfo(1, Out(INFO))
    votes.trackstart(5, CHANGES)
    votes.trackstop()
    votes.setexpected(3)
    votes.setvotes(1, 1)
    votes.qdevice_register(b"device")
    device_use(votes, b"device", Ring(1, 1))
    for client in (cpg, cfg, cmap, quorum, votes):
        client.close()


def handles():
    scene_begin("handles")
    opened = [kind(1) for kind in KINDS]
    Cpg(1, model=1), Cpg(1, model=2), Cpg(1, model=1, flags=2), Cmap(1, which=0), Cmap(1, which=9)
    Quorum(1, model=0), Quorum(1, model=1), Quorum(1, model=2)
    for client in clients:
        basics(client)
    all_close()
    for function, *arguments in (
            ("cpg_initialize", None), ("cpg_model_initialize", 1, None, None),
            ("corosync_cfg_initialize", None), ("quorum_initialize", None, Out("type:I")),
            ("quorum_model_initialize", 1, None, Out("type:I"), None),
            ("votequorum_initialize", None)):
        forked(lambda: call(function, Out("opaque:Q"), *arguments))
    scene_begin("finalized")
    unusable(*opened)
    scene_begin("other user")
    for kind in KINDS:
        client = kind(1, quiet)
        client.close()
        client.how, client.out = call, Out("opaque:Q")
        forked(lambda: (os.setgroups([]), os.setgid(65534), os.setuid(65534), client.connect()))


def null_try(prefix, name, arguments):
    """Runs in a process of its own, because the call may crash."""
    faulthandler.disable()
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    if not name.endswith(("initialize", "initialize_map")) or name.startswith("iteration"):
        client = next(kind for kind in KINDS if kind.prefix == prefix)(1, quiet)
        arguments = [client, *arguments]
    result = quiet(f"{prefix}_{name}", *arguments)
    os._exit(result)


def nulls():
    """Passes NULL for each pointer in turn.  Numbers are the only arguments that are none."""
    scene_begin("nulls")
    out, name, key, device = Out("room:9000s"), group(b"null"), b"totem.cluster_name", b"device"
    zeros = Named("zeros", ctypes.create_string_buffer(64))
    own = b"null.own"
    common = dict(fd_get=[out], context_get=[out], context_set=[out])
    for prefix, table in dict(
            cpg=dict(common, initialize=[out, zeros], model_initialize=[out, 1, zeros, out],
                     join=[name], leave=[name], mcast_joined=[AGREED, vector(b"x"), 1],
                     local_get=[out], max_atomic_msgsize_get=[out], flow_control_state_get=[out],
                     membership_get=[name, out, Out("count:i", 128)], zcb_alloc=[100, out],
                     iteration_initialize=[2, name, out]),
            corosync_cfg=dict(initialize=[out, zeros], fd_get=[out], local_get=[out],
                              ring_status_get=[out, out, out], node_status_get=[1, 1, out],
                              get_node_addrs=[1, 3, Out("count:i"), out], kill_node=[9, b"why"]),
            cmap=dict(common, initialize=[out], initialize_map=[out, 0], get_string=[key, out],
                      get=[key, out, Out("length:N", 99), Out("type:I")], iter_init=[key, out],
                      track_add=[b"null.key", 7, zeros, zeros, out], set=[own, zeros, 4, 6],
                      set_string=[own, b"text"], inc=[own], dec=[own], delete=[own],
                      **{f"set_{number}": [own, 1] for number in NUMBERS if "int" in number},
                      **{f"get_{number}": [b"t." + number.encode(), out] for number in NUMBERS}),
            quorum=dict(common, initialize=[out, zeros, Out("type:I")], getquorate=[out],
                        model_initialize=[out, 1, zeros, Out("type:I"), out]),
            votequorum=dict(common, initialize=[out, zeros], getinfo=[1, out],
                            qdevice_update=[device, device], qdevice_unregister=[device],
                            qdevice_register=[device], qdevice_master_wins=[device, 0])).items():
        for function, arguments in table.items():
            for i in (i for i, each in enumerate(arguments) if not isinstance(each, int)):
                given = [*arguments[:i], None, *arguments[i + 1:]]
                status = forked(lambda: null_try(prefix, function, given))
                note(f"{prefix}_{function}(NULL as {i})", "result",
                     status if status >= 0 else "crash")


# --- libcpg ---

def groups_list(cpg, kind, name):
    out = Out("opaque:Q")
    if not cpg.iteration_initialize(kind, name, out) or (name and kind != 2):
        return
    iteration = handle(f"kind {kind} of {name}", out["opaque"])
    entries = [Out(ENTRY)]
    while (result := quiet("cpg_iteration_next", iteration, entries[-1])) == OK:
        entries.append(Out(ENTRY))
    what = f"cpg_iteration_next({iteration})"
    note(what, "result", result)
    entries.pop().note(what, "failed.")
    ordered = sorted(entries, key=lambda entry: (entry["name"], entry["node"]))
    note(what, "is_sorted", entries == ordered)
    for entry in ordered:
        entry.note(what, "")
    call("cpg_iteration_next", iteration, None)
    for _ in range(2):
        call("cpg_iteration_finalize", iteration)
    call("cpg_iteration_next", iteration, Out(ENTRY))


def cpg_ask(cpg):
    cpg.local_get(Out("node:I"))
    cpg.max_atomic_msgsize_get(Out("size:I"))
    cpg.flow_control_state_get(Out("state:I"))
    cpg.membership_get(group(b"g"), Out(MEMBERS), Out("count:i", 128))
    groups_list(cpg, 2, group(b"g"))


def cpg_send(cpg):
    for guarantee in range(5):
        cpg.mcast_joined(guarantee, vector(b"kind ", b"", b"%d" % guarantee), 3)


def cpg_send_in_place(cpg):
    out = Out("opaque:P")
    cpg.zcb_alloc(100, out)
    buffer = Named("buffer", ctypes.c_void_p(out["opaque"]))
    ctypes.memmove(out["opaque"], b"no copy", 7)
    cpg.zcb_mcast_joined(AGREED, buffer, 7)
    cpg.zcb_free(buffer)


def groups():
    scene_begin("no member")
    first, second, third, other = Cpg(1, model=1, flags=1), Cpg(2), Cpg(3, model=1), Cpg(1)
    cpg_ask(first)
    cpg_send(first)
    cpg_send_in_place(first)
    for name in (group(b"g"), group(b"g", 129)):
        Cpg(1).leave(name)
        clients[-1].close()
    first.join(group(b"g", 129))
    first.membership_get(group(b"g", 129), Out(MEMBERS), Out("count:i", 128))
    first.membership_get(group(b"g"), None, Out("count:i", 128))
    first.membership_get(group(b"g"), Out(MEMBERS), None)
    for name in (group(b""), group(b"n" * 128), group(b"a\0b"), group(b"tail", fill=b"x")):
        scene_begin(f"name {name}")
        cpg = Cpg(1)
        for step in (cpg.join, lambda _: cpg.mcast_joined(AGREED, vector(b"x"), 1), cpg.leave):
            step(name)
            settle()
        cpg.close()
    scene_begin("joins")
    for client, name in ((third, b"g"), (first, b"g"), (second, b"g"), (first, b"g"),
                         (first, b"h"), (other, b"g"), (other, b"a")):
        client.join(group(name))
        settle()
    cpg_ask(second)
    for kind in range(5):
        for name in (None, group(b"g")):
            groups_list(third, kind, name)
    first.iteration_initialize(3, None, None)
    scene_begin("messages")
    cpg_send(first)
    settle()
    scene_begin("zero copy")
    cpg_send_in_place(first)
    settle()
    scene_begin("sizes")
    for parts in ([], [b""], [b"0123456789" * 7000], [b"0123456789" * 120000]):
        second.mcast_joined(AGREED, vector(*parts), len(parts))
        until(lambda: all([client.drain() for client in (first, second, third)]))
        settle()
    scene_begin("leaves")
    third.leave(group(b"g"))
    third.mcast_joined(AGREED, vector(b"late"), 1)
    settle()
    third.close()
    scene_begin("finalize")
    second.close()
    settle()
    scene_begin("exit")
    forked(lambda: (Cpg(2).join(group(b"g")), until(clients[-1].drain)))
    until(lambda: len(first.drain()) == 2)
    settle()
    scene_begin("wrong group")
    other.leave(group(b"h"))
    settle()
    other.mcast_joined(AGREED, vector(b"still a member"), 1)
    settle()
    first.membership_get(group(b"a"), Out(MEMBERS), Out("count:i", 128))
    all_close()


# --- libcfg ---

def cfg_ask(cfg, node_ids=NODE_IDS):
    cfg.local_get(Out("node:I"))
    names, states, count = Out("opaque:P"), Out("opaque:P"), Out("count:I")
    if cfg.ring_status_get(names, states, count):
        for field, out in (("names", names), ("states", states)):
            strings = ctypes.cast(out["opaque"], ctypes.POINTER(ctypes.c_char_p))
            note(f"corosync_cfg_ring_status_get({cfg})", field,
                 b" ".join(strings[:count["count"]]).decode())
    for node in node_ids:
        cfg.node_status_get(node, 1, Out(STATUS))
        cfg.get_node_addrs(node, 3, Out("count:i"), Out(ADDRESSES))


def orders():
    scene_begin("orders")
    cfg = Cfg(1)
    cfg.node_status_get(2, 2, Out(STATUS))
    cfg.node_status_get(2, 1, None)
    for room in (0, 1):
        cfg.get_node_addrs(2, room, Out("count:i"), Out(ADDRESSES))
    cfg.kill_node(9, b"why")
    cfg.kill_node(9, b"w" * 300)
    cfg.reopen_log_files()
    cfg.replyto_shutdown(1)
    for _ in range(2):
        cfg.trackstop()
        cfg.trackstart(0)
        cfg.trackstart(1)
    cfg.close()


# --- libcmap ---

def key_read(cmap, key, room=24):
    cmap.get(key, Out("value:24s"), Out("length:N", room), Out("type:I"))


def key_change(cmap, key):
    cmap.inc(key)
    cmap.dec(key)
    cmap.set_uint32(key, 7)
    key_read(cmap, key)
    cmap.delete(key)
    cmap.delete(key)


def keys_note(node, which, prefix=None):
    """Records the type and the value of each key of a map."""
    cmap, out = Cmap(node, quiet, which=which), Out("opaque:Q")
    cmap.iter_init(prefix, out)
    name = ctypes.create_string_buffer(256)
    while cmap.iter_next(handle("", out["opaque"]), name, None, None) == OK:
        value, length, kind = Out("data:999s"), Out("length:N", 999), Out("type:I")
        shown = name.value.decode()
        if shown.startswith("stats.ipcs.service"):      # These have a process and a connection.
            if shown.split(".")[2:4] != ["service2", str(os.getpid())]:
                continue
            shown = "stats.ipcs.service2." + shown.rpartition(".")[2]
        if cmap.get(name, value, length, kind) != OK:   # Its connection has ended meanwhile.
            continue
        data = value["data"][:length["length"]]
        data = text(data) if kind["type"] >= STRING else struct.unpack(
            list(NUMBERS.values())[kind["type"] - 1], data)[0]
        shown = "key " + shown.replace(f"process.{os.getppid()}.", "process.PID.")
        note(shown, "kind", kind["type"])
        note(shown, "value", data)
    cmap.close()


def values(cmap):
    for name, form in NUMBERS.items():
        key = b"t." + name.encode()
        number = getattr(ctypes, f"c_{name}")(-1)
        call(f"cmap_set_{name}", cmap, key, Named("-1", number))
        for step in (cmap.inc, cmap.dec):
            step(key)
            key_read(cmap, key)
        for other in (key, b"t.int8", b"t.none", b"totem.cluster_name"):
            call(f"cmap_get_{name}", cmap, other, Out(f"value:{form}"))
    for string in (b"", b"text", b"text", None):
        cmap.set_string(b"t.string", string)
    for key in (b"t.string", b"t.int8", b"t.none"):
        out = Out("opaque:P")
        if cmap.get_string(key, out):
            note("cmap_get_string()", "text", ctypes.string_at(out["opaque"]))
    for room in (0, 4, 5):
        key_read(cmap, b"t.string", room)
    cmap.get(b"t.string", None, Out("length:N"), Out("type:I"))
    cmap.get(b"t.string", None, None, None)
    cmap.get(b"t.string", Out("value:8s"), None, None)
    cmap.inc(b"t.string")


def keys():
    scene_begin("values")
    cmap = Cmap(1)
    track = cmap.track(b"t.", 15)
    values(cmap)
    settle()
    for _ in range(2):
        cmap.track_delete(track)
    scene_begin("raw values")
    for i, arguments in enumerate((
            (b"a\0b", 3, BINARY), (b"", 0, BINARY), (b"abc", 2, STRING), (b"abc", 4, STRING),
            (b"a\0b", 3, STRING), (b"abc", 3, 6), (b"a", 1, 0), (b"a", 1, 13), (None, 1, BINARY),
            (b"v" * 16384, 16384, BINARY), (b"v" * 16385, 16385, BINARY))):
        cmap.set(b"r.%d" % i, *arguments)
        key_read(cmap, b"r.%d" % i)
    scene_begin("key names")
    for key in (None, b"", b"ab", b"a b", b"a/:_-.", b"k" * 255, b"k" * 256, b"totem.cluster_name",
                b"runtime.config.new", b"runtime.members.new", b"runtime.services.new",
                b"runtime.votequorum.new", b"internal_configuration.new", b"uidgid.config.new",
                b"nodelist.local_node_pos", b"totem.transport", b"config.reload_in_progress"):
        key_change(cmap, key)
    for kinds in (0, 1, 2, 4, 7, 8, 16):
        scene_begin(f"tracking {kinds}")
        track = cmap.track(b"k.key", kinds)
        for key, number in ((b"k.key", 1), (b"k.key", 2), (b"k.key2", kinds)):
            cmap.set_uint8(key, number)
        cmap.delete(b"k.key")
        settle()
        cmap.track_delete(track)
    scene_begin("iteration")
    cmap.track_add(b"k.key", 7, None, None, Out("opaque:Q"))
    cmap.iter_init(b"t.", None)
    for prefix in (b"t.u", b"t.string", b"none"):
        out = Out("opaque:Q")
        cmap.iter_init(prefix, out)
        iteration = handle(prefix.decode(), out["opaque"])
        for _ in range(2):
            while cmap.iter_next(iteration, Out("name:256s"), Out("length:N"), Out("type:I")):
                pass
            cmap.iter_finalize(iteration)
    scene_begin("statistics")
    statistics = Cmap(1, which=1)
    for key in (b"stats.none", b"stats.knet.node2.link0.enabled", b"stats.clear.ipc"):
        key_change(statistics, key)
    for key, kinds in ((b"stats.knet.", 13), (b"stats.knet.", 15), (b"stats.srp.mcast_rx", 2)):
        statistics.track_delete(statistics.track(key, kinds))
    all_close()


# --- libquorum and libvotequorum ---

def device_use(votes, name, ring_id):
    votes.qdevice_poll(name, 1, Named("ring", ring_id))
    votes.qdevice_master_wins(name, 0)
    votes.qdevice_update(name, name)
    votes.qdevice_unregister(name)


def tracking():
    for flags in (0, CURRENT, CHANGES, CHANGES_ONLY, CURRENT | CHANGES, 8, 8 | CHANGES):
        scene_begin(f"flags {flags}")
        old, new, votes = Quorum(1), Quorum(2, model=1), Votes(1)
        for context in (5, 1 << 30):
            old.trackstart(flags)
            new.trackstart(flags)
            votes.trackstart(context, flags)
            settle()
            scene_begin(f"flags {flags} again")
        for client in clients * 2:
            client.trackstop()
        all_close()


# --- libsam ---

def sam_use():
    for function in ("sam_hc_send", "sam_stop", "sam_start", "sam_start", "sam_hc_send",
                     "sam_stop"):
        call(function)
    call("sam_hc_callback_register", None)
    call("sam_warn_signal_set", int(signal.SIGUSR1))
    call("sam_data_getsize", None)
    call("sam_data_restore", None, 8)
    for data in (None, b"kept"):
        call("sam_data_store", data, 4)
        call("sam_data_getsize", Out("size:N"))
        for room in (2, 8):
            call("sam_data_restore", Out("data:8s"), room)


def sam_life(policy):
    sam_use()
    call("sam_mark_failed")
    call("sam_register", Out("instance:I"))
    call("sam_finalize")
    if not call("sam_initialize", 60000, policy):
        return
    call("sam_initialize", 60000, policy)
    sam_use()
    instance = Out("instance:I")
    call("sam_register", instance)
    call("sam_register", None)
    call("sam_register", Out("instance:I"))
    call("sam_data_restore", Out("data:8s"), 8)
    sam_use()
    call("sam_data_store", b"for next", 8)
    call("sam_start")
    if policy & 16:
        keys_note(1, 0, b"resources.process.%d." % os.getppid())
    if instance["instance"] == 1:
        os._exit(3)
    if policy & 16:
        quiet("sam_mark_failed")
        time.sleep(PATIENCE_SECONDS)
    call("sam_mark_failed")
    call("sam_finalize")
    sam_use()
    os._exit(4)


def sam_sick():
    """The callback reports a failure, so the supervisor replaces the process."""
    callback = ctypes.CFUNCTYPE(ctypes.c_int)(lambda: 1)
    call("sam_initialize", 100, 2)
    instance = Out("instance:I")
    call("sam_register", instance)
    call("sam_hc_callback_register", Named("callback", callback))
    if instance["instance"] == 1:
        quiet("sam_start")
        time.sleep(PATIENCE_SECONDS)


def supervision():
    enter(1)
    for policy in (0, 1, 2, 3, 8, 9, 10, 17, 18, 26):
        scene_begin(f"policy {policy}")
        note("supervisor", "status", forked(lambda: sam_life(policy)))
    scene_begin("sick")
    note("supervisor", "status", forked(sam_sick))
