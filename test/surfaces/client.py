# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""usage: client.py start SIGNAL DAEMON... | client.py member

This program runs on a node, with the libraries of either product.

start   Starts the daemon and waits for the signal.  Then one process for each service makes its
        first calls, without any retry, and prints each call with its result.
member  Joins the group "surfaces", and sends as many messages as each line of its input says.
"""
import contextlib
import ctypes
import os
import select
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from ctypes import byref, c_int, c_size_t, c_uint32, c_uint64, create_string_buffer
from typing import Any

OK, TRY_AGAIN = 1, 6
LIMIT_S = 60
LIBRARIES = {"cmap": 4, "corosync_cfg": 7, "cpg": 4, "quorum": 5, "votequorum": 8, "sam": 4}
SERVICES = ("cmap", "corosync_cfg", "cpg", "quorum", "votequorum")
SIGNALS = (*SERVICES, "fork", "READY=1")
GROUP = create_string_buffer(bytes(c_uint32(8)) + b"surfaces", 136)
MESSAGE = create_string_buffer(1000)
VECTOR = (c_size_t * 2)(ctypes.addressof(MESSAGE), len(MESSAGE))
NO_CALLBACKS = create_string_buffer(64)
DISPATCH_ALL, AGREED, TRACK_CHANGES = 2, 2, 2
loaded: dict[str, ctypes.CDLL] = {}
Results = Iterator[tuple[str, int]]


def call(name: str, *arguments: Any) -> tuple[str, int]:
    library = next(loaded[prefix] for prefix in loaded if name.startswith(prefix))
    return name, getattr(library, name)(*arguments)


def connect(service: str, handle: c_uint64) -> tuple[str, int]:
    return call(f"{service}_initialize", byref(handle), NO_CALLBACKS, byref(c_uint32()))


def keys_list(handle: c_uint64) -> set[str]:
    iteration, name, names = c_uint64(), create_string_buffer(256), set()
    call("cmap_iter_init", handle, None, byref(iteration))
    while call("cmap_iter_next", handle, iteration, name, None, None)[1] == OK:
        names.add(name.value.decode())
    return names


def use_keys(number: int) -> Results:
    """Each key that exists a second later is a result, except those of connections."""
    handle = c_uint64()
    yield f"cmap_initialize_map({number})", call("cmap_initialize_map", byref(handle), number)[1]
    early = keys_list(handle)
    time.sleep(1)
    for key in keys_list(handle):
        if not key.startswith(("stats.ipcs.service", "resources.process.")) \
                and ".members.2." not in key:
            yield f"key {key}", OK if key in early else 0


def use_cfg() -> Results:
    handle, number, room = c_uint64(), c_uint32(), create_string_buffer(8192)
    yield connect("corosync_cfg", handle)
    yield call("corosync_cfg_local_get", handle, byref(number))
    yield call("corosync_cfg_get_node_addrs", handle, 1, c_size_t(8), byref(number), room)
    yield call("corosync_cfg_node_status_get", handle, 1, 1, room)
    yield call("corosync_cfg_trackstart", handle, 0)


def use_cpg() -> Results:
    handle, number = c_uint64(), c_uint32(128)
    yield connect("cpg", handle)
    yield call("cpg_join", handle, GROUP)
    yield call("cpg_mcast_joined", handle, AGREED, VECTOR, 1)
    yield call("cpg_membership_get", handle, GROUP, create_string_buffer(2048), byref(number))
    yield call("cpg_local_get", handle, byref(number))
    yield "the local id is 1", number.value == 1


def use_quorum() -> Results:
    handle, quorate = c_uint64(), c_int()
    yield connect("quorum", handle)
    yield call("quorum_getquorate", handle, byref(quorate))
    yield "the node is quorate", quorate.value == 1
    yield call("quorum_trackstart", handle, TRACK_CHANGES)


def use_votequorum() -> Results:
    handle, info = c_uint64(), (c_uint32 * 128)()
    yield connect("votequorum", handle)
    yield call("votequorum_getinfo", handle, 0, info)
    yield "the node is a member", (info[0], info[1]) == (1, 1)
    yield "the node has votes", info[2] == 1 and info[5] >= 1
    yield call("votequorum_trackstart", handle, c_uint64(), TRACK_CHANGES)


def use_sam() -> Results:
    quit_with_quorum_and_cmap = 0x19
    yield call("sam_initialize", 0, quit_with_quorum_and_cmap)
    yield call("sam_register", byref(c_uint32()))
    yield call("sam_finalize")


def user_fork(use: Callable[[], Results], gate: tuple[int, int]) -> int:
    """The child makes its calls when the parent closes the gate."""
    pid = os.fork()
    if pid != 0:
        return pid
    os.close(gate[1])
    os.read(gate[0], 1)
    signal.alarm(LIMIT_S)
    for name, result in use():
        os.write(1, f"{name}\t{'ok' if result == OK else f'result {int(result)}'}\n".encode())
    os._exit(0)


def daemon_await(awaited: str, command: list[str]) -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind("/run/notify")
        manager.settimeout(LIMIT_S)
        daemon = subprocess.Popen(command if awaited == "fork" else [*command, "-f"],
                                  env={**os.environ, "NOTIFY_SOCKET": "/run/notify"},
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        if awaited == "fork":
            assert daemon.wait() == 0
        while awaited == "READY=1" and b"READY=1" not in manager.recv(4096):
            pass
        end = time.monotonic() + LIMIT_S
        while awaited in SERVICES and connect(awaited, c_uint64())[1] != OK:
            assert time.monotonic() < end and daemon.poll() is None
            time.sleep(0.002)


def start(awaited: str, command: list[str]) -> None:
    gate = os.pipe()
    users = [user_fork(use, gate) for use in (lambda: use_keys(0), lambda: use_keys(1), use_cfg,
                                              use_cpg, use_quorum, use_votequorum, use_sam)]
    try:
        daemon_await(awaited, command)
    finally:
        os.close(gate[1])
        for pid in users:
            os.waitpid(pid, 0)
        with contextlib.suppress(FileNotFoundError), open("/run/corosync.pid") as file:
            pid = int(file.read())
            process = os.pidfd_open(pid)
            os.kill(pid, signal.SIGKILL)
            select.select([process], [], [], LIMIT_S)


def insist(name: str, *arguments: Any) -> None:
    end = time.monotonic() + LIMIT_S
    while (result := call(name, *arguments)[1]) == TRY_AGAIN and time.monotonic() < end:
        time.sleep(0.01)
    assert result == OK, f"{name} returns {result}"


def member() -> None:
    handle = c_uint64()
    insist("cpg_initialize", byref(handle), NO_CALLBACKS)
    insist("cpg_join", handle, GROUP)
    while True:
        insist("cpg_dispatch", handle, DISPATCH_ALL)
        if not select.select([sys.stdin], [], [], 0.1)[0]:
            continue
        if not (line := sys.stdin.readline()):
            return
        for _ in range(int(line)):
            insist("cpg_mcast_joined", handle, AGREED, VECTOR, 1)
            time.sleep(0.01)
        print("done", flush=True)


if __name__ == "__main__":
    loaded.update({name: ctypes.CDLL(f"lib{name.removeprefix('corosync_')}.so.{version}")
                   for name, version in LIBRARIES.items()})
    if sys.argv[1] == "start":
        start(sys.argv[2], sys.argv[3:])
    else:
        member()
