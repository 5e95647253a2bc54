#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""worker.c in Python, with threads or with asyncio (-A).

The options, the output, the state and the facts for the judge are those of worker.c.  At most one
request is open.  With -m, the state also has records that take so many MB as JSON.  SIGUSR2
resigns, and SIGTERM closes the replica.

A `failing` callback returns the wrong type: text instead of bytes, or a coroutine.  The thread of a
`pinned` one computes instead of sleeping, so that it competes for the interpreter.
"""
import argparse
import contextlib
import itertools
import json
import logging
import os
import signal
import struct
import sys
import threading
import time

import corosync

APPLY, WRITE, READ, NOT_APPLIED, UNKNOWN, LEAD, RESIGN = range(7)      # enum fact_kind
WORDS = struct.Struct("<QQ")
WORD_MASK = (1 << 64) - 1
SLOW_TIME = 3
SLOW_APPLY_SHARE = 64
REPORT_PAUSE = 0.1
RECORD_BYTES = 100


def options_parse():
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("-n", dest="name", default="test")
    for letter, name in dict(d="directory", h="history", F="fault_path", i="idle_path").items():
        parser.add_argument("-" + letter, dest=name)
    for letter, name in dict(v="version", w="window", p="pause_us", m="mb").items():
        parser.add_argument("-" + letter, dest=name, type=int, default=0)
    parser.add_argument("-l", dest="lease_ms", type=int, default=1000)
    for letter, name in dict(g="digests", E="begins_empty", A="asyncio").items():
        parser.add_argument("-" + letter, dest=name, action="store_true")
    return parser.parse_args()


def say(text):
    os.write(1, f"{time.monotonic() * 1000:.3f} {text}\n".encode())


async def nothing():
    pass


def slowly(result):
    end = time.monotonic() + SLOW_TIME
    while time.monotonic() < end:
        pass
    return result


class Worker:
    def __init__(self, options):
        self.options = options
        self.state = (0, 0)         # the place and the hash
        self.records = {f"{i:09}": [i, f"{i:073}"]
                        for i in range(options.mb * 10**6 // RECORD_BYTES)}
        self.history = os.open(options.history or os.devnull,
                               os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
        self.id = (time.monotonic_ns() // 10**6 * 4096 + os.getpid() % 4096) & 0xffffffff
        self.numbers, self.slow_numbers = itertools.count(1), itertools.count()
        self.acknowledged = self.longest_ns = 0
        self.last_line = self.last_deadline = None
        self.is_idle = self.loop_ends = False
        self.lead_lock = threading.RLock()

    def arguments(self):
        options = self.options
        return dict(apply=self.apply, snapshot=self.snapshot, restore=self.restore,
                    changed=self.changed, digest=self.digest if options.digests else None,
                    lease=options.lease_ms / 1000, directory=options.directory,
                    version=options.version, wait_if_lost=not options.begins_empty)

    def fact_write(self, kind, command, end_ns=0, state=(0, 0)):
        os.write(self.history, struct.pack("<6Q", kind, *command, end_ns, *state))

    def fault_read(self, callback):
        try:
            with open(self.options.fault_path or "") as file:
                named, fault = file.read().split()
        except FileNotFoundError:
            return None
        return fault if named == callback else None

    def fails(self, callback):
        if self.fault_read(callback) == "waiting":
            say(f"waiting {callback}")
        while (fault := self.fault_read(callback)) == "waiting":
            time.sleep(0.01)
        if fault is not None:
            say(f"fault {callback}")
        if fault == "slow" and (callback != "apply"
                                or next(self.slow_numbers) % SLOW_APPLY_SHARE == 0):
            time.sleep(SLOW_TIME)
        if fault == "raising":
            raise RuntimeError("a bug")
        if fault == "exiting":
            self.loop_ends = self.options.asyncio
            sys.exit(1)
        return fault == "failing"

    def apply(self, data):
        self.fails("apply")
        command = WORDS.unpack_from(data)
        place, value = self.state
        self.state = (place + 1,
                      ((value ^ value >> 29 ^ command[0]) * 0x9e3779b97f4a7c15 + 1) & WORD_MASK)
        self.fact_write(APPLY, command, 0, self.state)
        return self.state

    def snapshot(self):
        if self.fails("snapshot"):
            return "text"
        begin = time.monotonic()
        data = WORDS.pack(*self.state) + (json.dumps(self.records).encode() if self.records
                                          else b"")
        say(f"snapshot {len(data)} {(time.monotonic() - begin) * 1000:.0f}")
        if self.fault_read("snapshot") == "pinned":
            return lambda file: file.write(slowly(data))
        return data

    def restore(self, data):
        if self.fails("restore"):
            return nothing()
        self.state = WORDS.unpack_from(data)
        self.records = {}
        self.records = json.loads(data[WORDS.size:] or "{}")

    def digest(self):
        data = "text" if self.fails("digest") else WORDS.pack(*self.state)
        return (lambda: slowly(data)) if self.fault_read("digest") == "pinned" else data

    def changed(self, status):
        """An exit that ends the event loop closes the replica, which then hands over."""
        self.status_print(status)
        if self.fails("changed"):
            return nothing()
        if self.loop_ends and not status.leader_until:
            self.step_down(lambda: None)

    def status_print(self, status):
        role = "leads" if status.leader_until else "follows" if status.leader else "alone"
        line = (f"status {status.state.name.lower().replace('_', '-')} {role} term {status.term} "
                f"count {status.replicas} durable {status.durable:d} "
                f"version {status.lowest_version} start {status.start:d} "
                f"failed {status.failed or 0} stranger 0: {status.reason}")
        if line != self.last_line:
            self.last_line = line
            say(line)

    def report(self, replica):
        with self.lead_lock, contextlib.suppress(corosync.BadHandleError):
            status, now_ns = replica.status, time.monotonic_ns()
            until_ns = int(status.leader_until * 1e9)
            if until_ns > now_ns and until_ns != self.last_deadline:
                self.fact_write(LEAD, (self.id, now_ns), until_ns, (status.term, 0))
            self.last_deadline = until_ns
            self.status_print(status)
        longest_ns, self.longest_ns = self.longest_ns, 0
        say(f"progress {self.state[0]} {self.state[1]:016x} {self.acknowledged} "
            f"{longest_ns / 1e6:.3f}")

    def step_down(self, call):
        """A program that exits in changed() never stops its work, so it keeps its deadline."""
        with self.lead_lock:
            if self.fault_read("changed") != "exiting":
                self.fact_write(RESIGN, (self.id, time.monotonic_ns()))
            return call()

    def request_next(self):
        """Returns a command and whether it stands for a read, or None during a pause."""
        pauses = self.options.window == 0 or os.path.exists(self.options.idle_path or "")
        if pauses and not self.is_idle:
            say("idle")
        self.is_idle = pauses
        if pauses:
            return None
        number = next(self.numbers)
        return (self.id << 32 | number, time.monotonic_ns()), number % 4 == 0

    def acknowledge(self, kind, command, state):
        now_ns = time.monotonic_ns()
        self.fact_write(kind, command, now_ns, state)
        self.longest_ns = max(self.longest_ns, now_ns - command[1])
        self.acknowledged += 1

    @contextlib.contextmanager
    def outcome_noted(self, command):
        try:
            yield
        except corosync.NotAppliedError:
            self.fact_write(NOT_APPLIED, command, time.monotonic_ns())
        except corosync.CorosyncError:
            self.fact_write(UNKNOWN, command, time.monotonic_ns())

    @property
    def request_pause(self):
        return REPORT_PAUSE if self.is_idle else self.options.pause_us / 1e6


def threads_run(worker):
    def request():
        if (due := worker.request_next()) is None:
            return
        command, reads = due
        with worker.outcome_noted(command):
            if reads:
                with replica.reading():
                    worker.acknowledge(READ, command, worker.state)
            else:
                worker.acknowledge(WRITE, command, replica.submit(WORDS.pack(*command)))

    def requests_make():
        while True:
            request()
            time.sleep(worker.request_pause)

    def reports_make():
        while True:
            worker.report(replica)
            time.sleep(REPORT_PAUSE)

    def close(*_):
        say(f"closed {worker.step_down(replica.close).name.lower()}")

    with corosync.Replica(worker.options.name, **worker.arguments()) as replica:
        signal.signal(signal.SIGTERM, close)
        signal.signal(signal.SIGUSR2, lambda *_: worker.step_down(replica.resign))
        for loop in requests_make, reports_make:
            threading.Thread(target=loop, daemon=True).start()
        replica.wait_closed()


def asyncio_run(worker):
    import asyncio
    import corosync.aio

    async def request(replica):
        if (due := worker.request_next()) is None:
            return
        command, reads = due
        with worker.outcome_noted(command):
            if reads:
                await replica.barrier()
                worker.acknowledge(READ, command, worker.state)
            else:
                worker.acknowledge(WRITE, command, await replica.submit(WORDS.pack(*command)))

    async def requests_make(replica):
        while True:
            await request(replica)
            await asyncio.sleep(worker.request_pause)

    async def reports_make(replica):
        while True:
            worker.report(replica)
            await asyncio.sleep(REPORT_PAUSE)

    async def close(replica):
        say(f"closed {(await worker.step_down(replica.close)).name.lower()}")

    async def main():
        async with corosync.aio.Replica(worker.options.name, **worker.arguments()) as replica:
            loop = asyncio.get_running_loop()
            tasks = [loop.create_task(make(replica)) for make in (requests_make, reports_make)]
            loop.add_signal_handler(signal.SIGTERM,
                                    lambda: tasks.append(loop.create_task(close(replica))))
            loop.add_signal_handler(signal.SIGUSR2, worker.step_down, replica.resign)
            await replica.wait_closed()

    asyncio.run(main())


if __name__ == "__main__":
    logging.basicConfig(format="0 log %(message)s")
    chosen = options_parse()
    (asyncio_run if chosen.asyncio else threads_run)(Worker(chosen))
