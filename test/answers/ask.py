# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""usage: ask.py LIBRARIES RECORD WORK NAMESPACE,INSTANCE...

Leads a cluster of three nodes through its life, and records the answers of the libraries in the
directory LIBRARIES.  Each line that it prints is an order to answers.test, such as "start 2".
"""
import os
import shutil
import socket
import sys
import threading

import calls
import record
from calls import INFO, KINDS, NODE_IDS, STATUS
from clients import (CHANGES, CURRENT, Cfg, Cmap, Cpg, Quorum, Ring, Votes, all_close, barrier,
                     group, nodes, running, settle)
from dispatch import dispatching
from record import Named, Out, note, quiet, scene_begin, until

REQUEST, REGARDLESS, IMMEDIATE = range(3)
PROVIDER = "provider: corosync_votequorum\n"
work = sys.argv[3]
# Corosync 3 has no quorum provider by default, and exits on this line.
NO_PROVIDER = "provider: none\n" if os.path.basename(sys.argv[2]) == "ours" else ""


def configure(quorum=PROVIDER, totem="", count=3, transport="knet",
              prefixes=("10.77.0.", "fd77::")):
    """Both daemons get this file.  Frequent pings let the distribution's links come up soon."""
    links = "".join(f"interface {{\nlinknumber: {link}\nknet_ping_interval: 200\n"
                    "knet_ping_timeout: 3000\nknet_pong_count: 1\n}\n"
                    for link in range(len(prefixes)))
    listed = "".join(f"node {{\nnodeid: {i}\nname: n{i}\n" + "".join(
        f"ring{link}_addr: {prefix}{i}\n" for link, prefix in enumerate(prefixes)) + "}\n"
        for i in range(1, count + 1))
    for node in nodes:
        state = f"{work}/n{node}/state"
        for directory in () if running else (state, f"{work}/n{node}/run"):
            shutil.rmtree(directory)
            os.mkdir(directory)
        with open(f"{work}/n{node}/corosync.conf", "w") as file:
            file.write("totem {\nversion: 2\ncluster_name: answers\ntoken: 2000\n"
                       "crypto_cipher: none\ncrypto_hash: none\n"
                       f"transport: {transport}\n{totem}{links}}}\n"
                       f"nodelist {{\n{listed}}}\nquorum {{\n{quorum}}}\n"
                       f"system {{\nstate_dir: {state}\n}}\n"
                       "logging {\nto_stderr: yes\nto_syslog: no\n}\n")


def ring_await():
    for member in running.values():
        until(lambda: member.drain() and member.members == sorted(running))


def quorum_await(wanted=1):
    for node in running:
        quorum, out = Quorum(node, quiet), Out("quorate:i")
        until(lambda: quorum.getquorate(out) and out["quorate"] == wanted)
        quorum.close()


def links_await():
    """Waits until node 1 has noticed the state of its links, and has measured them."""
    cfg, out = Cfg(1, quiet), Out(STATUS)
    for node, link in ((2, 0), (2, 1), (3, 0), (3, 1)):
        until(lambda: cfg.node_status_get(node, 1, out)
              and out[f"connected{link}"] == out["reachable"] == (node in running)
              and (node not in running or out[f"mtu{link}"] > 1400))
    cfg.close()


def start(node):
    def connects():
        running[node] = Cpg(node, quiet, model=1, flags=1)
        return running[node].is_open
    print("start", node, flush=True)
    until(connects)
    running[node].join(group(b"barrier %d" % node))
    until(running[node].drain)


def pid_of(node):
    """The descriptor of a connection is a socket whose peer is the daemon."""
    out = Out("descriptor:i")
    running[node].fd_get(out)
    with socket.socket(fileno=os.dup(out["descriptor"])) as connection:
        return connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED)


def end(node, function, *arguments):
    """Calls a function that ends the daemon of a node, and waits for that."""
    pid = pid_of(node)
    running.pop(node).close()
    function(*arguments)
    until(lambda: not os.path.exists(f"/proc/{pid}"))
    ring_await()


def stop(node):
    cfg = Cfg(node, quiet)
    end(node, cfg.try_shutdown, IMMEDIATE)
    cfg.close()


def all_kill():
    all_close()
    for node in list(running):
        pid = pid_of(node)
        running.pop(node).close()
        print("kill", node, flush=True)
        until(lambda: not os.path.exists(f"/proc/{pid}"))


def votes_ask():
    quorum, votes = Quorum(1, model=1), Votes(1)
    quorum.getquorate(Out("quorate:i"))
    for node in NODE_IDS if votes.is_open else ():
        votes.getinfo(node, Out(INFO))
    for client, arguments in ((quorum, [CURRENT]), (votes, [5, CURRENT])):
        if client.is_open:
            client.name = "current"
            client.trackstart(*arguments)
            barrier()
            client.drain()
            client.events_note()
            client.close()


def state_ask():
    links_await()
    cfg = Cfg(1)
    calls.cfg_ask(cfg)
    cfg.close()
    votes_ask()
    for prefix in (b"runtime.members.", b"runtime.votequorum."):
        calls.keys_note(1, 0, prefix)


def watch():
    """Follows all changes on node 1."""
    Cpg(1, model=1).join(group(b"g"))
    Quorum(1).trackstart(CHANGES)
    Quorum(1, model=1).trackstart(CHANGES)
    votes = Votes(1)
    votes.trackstart(5, CHANGES)
    settle()
    return votes


def step(name, function, *arguments):
    scene_begin(name)
    function(*arguments)
    settle()
    votes_ask()


def shutdown(node, flags, answer):
    asker, asked = Cfg(node), Cfg(node)
    asked.trackstart(0)
    thread = threading.Thread(target=asker.try_shutdown, args=[flags])
    thread.start()
    until(asked.drain)
    asked.events_note()
    asked.replyto_shutdown(answer)
    thread.join()
    asker.close()
    asked.close()


def changes():
    scene_begin("watch")
    votes, cfg = watch(), Cfg(1)
    for number in (0, 1, 9, 4, 3):
        step(f"expect {number}", votes.setexpected, number)
    for node, number in ((9, 1), (1, 2), (1, 1)):
        step(f"{number} votes for {node}", votes.setvotes, node, number)
    cmap = Cmap(1)
    for key in (b"config.reload_in_progress", b"totem.config_version"):
        cmap.track(key, 7)
    configure(totem="config_version: 2\n")
    step("reload", cfg.reload_config)
    cmap.close()
    configure(totem="broken {\n")
    step("wrong reload", cfg.reload_config)
    configure(totem="config_version: 2\n")
    step("refused shutdown", shutdown, 3, REQUEST, 0)
    scene_begin("member")
    Cpg(3, quiet).join(group(b"g"))
    settle()
    scene_begin("kill")
    end(3, cfg.kill_node, 3, b"why")
    settle()
    state_ask()
    cfg.kill_node(3, b"why")
    scene_begin("member of the stopping node")
    Cpg(2, quiet).join(group(b"g"))
    settle()
    step("no quorum", end, 2, shutdown, 2, REGARDLESS, 1)
    step("forced quorum", lambda: (votes.setexpected(1), quorum_await()))
    all_close()
    scene_begin("daemon gone")
    opened = [kind(1) for kind in KINDS]
    stop(1)
    calls.unusable(*opened)


def extra_information(votes):
    """Corosync 3.2 has added these calls."""
    scene_begin("extra information")
    peer = Votes(2, model=1)
    peer.trackstart(5, CHANGES)
    for data in (b"first", b"2nd", b""):
        votes.set_qdevice_extra_info(len(data), data)
        settle()
        for node in (1, 2, 9):
            peer.get_qdevice_extra_info(node, Out("size:I"), Out("data:4096s"))
    peer.close()


def device():
    scene_begin("device")
    configure(PROVIDER + "device {\nmodel: net\nvotes: 1\ntimeout: 60000\n}\n", count=2)
    start(1)
    start(2)
    ring_await()
    quorum_await()
    votes = watch()
    ring_id = Named("ring", votes.ring_id)
    step("device missing", calls.device_use, votes, b"one", votes.ring_id)
    step("device registers", votes.qdevice_register, b"one")
    scene_begin("device errs")
    for name in (b"one", b"two", b"", b"n" * 255):
        votes.qdevice_register(name)
    calls.device_use(votes, b"two", votes.ring_id)
    votes.qdevice_poll(b"one", 1, Named("other ring", Ring(9, 9)))
    settle()
    step("device votes", votes.qdevice_poll, b"one", 1, ring_id)
    step("device abstains", votes.qdevice_poll, b"one", 0, ring_id)
    step("device wins", votes.qdevice_master_wins, b"one", 1)
    step("device renamed", votes.qdevice_update, b"one", b"new")
    if os.environ["HAS_EXTRA_INFO"] != "0":
        extra_information(votes)
    step("device ends", votes.qdevice_unregister, b"new")
    all_kill()


def options():
    for name, count in (("two_node", 2), ("auto_tie_breaker last_man_standing wait_for_all", 3),
                        ("allow_downscale", 3), ("", 3)):
        scene_begin(name.partition(" ")[0] or "no provider")
        keys = "".join(f"{key}: 1\n" for key in name.split())
        configure(PROVIDER + keys if name else NO_PROVIDER, count=count)
        start(1)
        votes_ask()
        calls.keys_note(1, 0, b"runtime.votequorum.")
        if name:
            Votes(1).qdevice_register(b"one")
        all_kill()


def merge():
    """Two nodes start apart, with a member of the group each, and then meet."""
    scene_begin("apart")
    configure(PROVIDER + "two_node: 1\n", count=2)
    print("unplug 2", flush=True)
    start(1)
    start(2)
    Cpg(2).join(group(b"g"))
    watch()
    votes_ask()
    print("plug 2", flush=True)
    step("merge", lambda: (ring_await(), quorum_await()))
    all_kill()


def addresses():
    for transport, prefix in (("knet", "fd77::"), ("udpu", "10.77.0.")):
        scene_begin(f"only {transport}")
        configure(transport=transport, prefixes=[prefix])
        start(1)
        calls.cfg_ask(Cfg(1), (1, 2))
        all_kill()


def main():
    record.begin(*sys.argv[1:3])
    nodes.update(enumerate((node.split(",") for node in sys.argv[4:]), 1))
    calls.common()
    scene_begin("no daemon")
    calls.connections_try()
    scene_begin("alone")
    configure()
    start(1)
    state_ask()
    scene_begin("all")
    for node in (2, 3):
        start(node)
        ring_await()
    quorum_await()
    state_ask()
    scene_begin("keys")
    for which in (0, 1):
        calls.keys_note(1, which)
    for part in (calls.handles, dispatching, calls.groups, calls.orders, calls.keys,
                 calls.nulls, calls.tracking, calls.supervision, changes, device, options, merge,
                 addresses):
        part()
    note("record", "complete", True)


main()
