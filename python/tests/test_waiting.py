# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Each call that waits, in each context: it works, or it raises a clear error.

Each case has its own process, which an alarm ends if it hangs.  To run some contexts:

    python -m tests.test_waiting CONTEXT...
"""

from __future__ import annotations

import asyncio
import contextlib
import faulthandler
import functools
import itertools
import logging
import os
import signal
import subprocess
import sys
import threading
import time
import traceback
import unittest
from concurrent import futures
from unittest import mock

import corosync
from corosync import BadHandleError, BadOperationError, aio

from .test_replica import setUpModule

HANG_SECONDS = int(os.environ.get("HANG_SECONDS", 60))


def read(replica, **options):
    with replica.reading(**options):
        pass


def closed_wait(replica):
    threading.Timer(0.5, replica.close).start()
    replica.wait_closed()


def callback_wait(future):
    called = []
    future.add_done_callback(called.append)
    future.result()
    while not called:
        time.sleep(0.001)
    assert called == [future] and future.done()


FUTURE = {
    "result": lambda f: f.result(),
    "result_timeout": lambda f: f.result(1000),
    "exception": lambda f: f.exception(),
    "done_callback": callback_wait,
    "wait": lambda f: futures.wait([f]).done.remove(f),
    "as_completed": lambda f: list(futures.as_completed([f])).remove(f),
}
REPLICA = {
    "submit": lambda r: r.submit(b"a"),
    "barrier": lambda r: r.barrier(),
    "reading": read,
    "stale_reading": lambda r: read(r, barrier=False),
    "begin": lambda r: r.begin(b"a"),
    "wait_ready": lambda r: r.wait_ready(),
    **{name: lambda r, call=call: call(r.begin(b"a")) for name, call in FUTURE.items()},
}
WITH_END = {**REPLICA, "wait_closed": closed_wait, "close": lambda r: r.close(1000)}
NEED_NO_CALLBACK = ("stale_reading", "begin", "close")


async def aio_begin(replica):
    await (await replica.begin(b"a"))


AIO = {name: WITH_END[name] for name in ("submit", "barrier", "wait_ready", "close")}
AIO.update(begin=aio_begin, wait_closed=lambda r: asyncio.wait_for(r.wait_closed(), 1))
SOURCES = {"Group": ["contexts"], "QuorumGroup": ["contexts"], "Changes": ["none."], "Quorum": []}
SOURCE = {f"{kind}.{name}": (kind, name, [b"a"] * (name == "send")) for kind in SOURCES
          for name in ["receive", "close"] + ["send", "leave"] * ("Group" in kind)}
QUESTION = {"database": (corosync.Database, len), "votes": (corosync.Votes, lambda v: v.info()),
            "quorate": (corosync.Quorum, lambda q: q.quorate)}
CONTEXTS = {}


def context(calls, *variants):
    def register(function):
        CONTEXTS[function.__name__] = [functools.partial(function, name, call, *variant)
                                       for name, call in calls.items()
                                       for variant in itertools.product(*variants)]
    return register


def expect(error, function, *arguments):
    with unittest.TestCase().assertRaises(error) if error else contextlib.nullcontext():
        function(*arguments)


def spawn(function):
    if (child := os.fork()) != 0:
        return child
    try:
        signal.alarm(HANG_SECONDS)
        function()
        os._exit(0)
    except BaseException:
        traceback.print_exc()
    finally:
        os._exit(1)


def expect_in_child(*arguments):
    assert os.waitpid(spawn(lambda: expect(*arguments)), 0)[1] == 0


def start(kind=corosync.Replica, **options):
    return kind(f"contexts{os.getpid()}",
                **{"apply": len, "snapshot": bytes, "restore": len, "replicas": 1, **options})


def ready(**options):
    replica = start(**options)
    replica.barrier()
    return replica


def interrupt_everywhere(function, handler):
    """Repeat the function.  The profiler calls the handler each time at a later place."""
    def profile(_frame, event, _argument):
        if event in ("call", "c_return") and next(places) == wanted:
            handler()

    for wanted in range(300):
        signal.alarm(HANG_SECONDS)
        places = itertools.count()
        with contextlib.suppress(KeyboardInterrupt):
            try:
                sys.setprofile(profile)
                function()
            finally:
                sys.setprofile(None)
        if next(places) <= wanted:
            return


@context(WITH_END, [False, True])
def child(name, call, is_busy):
    entered = threading.Event()
    replica = ready(apply=lambda _: (entered.set(), time.sleep(1000)))
    if is_busy:
        replica.begin(b"a")
        entered.wait()
    works = name == "close" or name == "stale_reading" and not is_busy
    expect_in_child(None if works else BadHandleError, call, replica)


@context(FUTURE)
def child_with_future(_name, call):
    expect_in_child(BadHandleError, call, start(replicas=2).begin(b"a"))


@context(FUTURE)
def finished_future(_name, call):
    replica = ready()
    future = replica.begin(b"a")
    assert isinstance(future, futures.Future)
    with replica.reading():
        call(future)
        expect_in_child(None, call, future)


@context({"all": futures.ALL_COMPLETED, "exception": futures.FIRST_EXCEPTION})
def mixed_futures(_name, when):
    replica = ready()
    with futures.ThreadPoolExecutor(1) as pool:
        mixed = [replica.begin(b"a") for _ in range(200)] + [pool.submit(time.sleep, 0.05)]
        assert futures.wait(mixed, return_when=when).done == set(mixed)
    with replica.reading():
        future = replica.begin(b"a")
        assert futures.wait([future], 0.3, when).not_done == {future}
        expect(corosync.OutcomeUnknownError, future.result, 0)
        expect(corosync.OutcomeUnknownError, future.result, 0.5)


@context({"all": futures.wait, "as_completed": lambda fs: list(futures.as_completed(fs)),
          "exception": lambda fs: futures.wait(fs, None, futures.FIRST_EXCEPTION),
          "first": lambda fs: futures.wait(fs[:1], None, futures.FIRST_COMPLETED)})
def mixed_futures_that_cannot_end(_name, call):
    replica = ready()
    with futures.ThreadPoolExecutor(1) as pool, replica.reading():
        mixed = [replica.begin(b"a"), pool.submit(time.sleep, 0.4), pool.submit(int)]
        mixed[-1].cancel()
        expect(BadOperationError, call, mixed)


@context(WITH_END, ["reading", "apply", "changed", "done"])
def inside(name, call, place):
    def run(here):
        if here == place and armed and armed.pop():
            try:
                expect(None if name in NEED_NO_CALLBACK else BadOperationError, call, replica)
                outcome.set_result(None)
            except BaseException as failure:
                outcome.set_exception(failure)

    armed, outcome = [], futures.Future()
    replica = ready(apply=lambda _: run("apply"), changed=lambda _: run("changed"))
    with replica.reading():
        replica.begin(b"a").add_done_callback(lambda _: run("done"))
        armed.append(True)
        run("reading")
    while place == "changed" and armed:
        with contextlib.suppress(corosync.CorosyncError):
            replica.resign()
        time.sleep(0.05)
    outcome.result()


@context(REPLICA)
def handler(name, call):
    def handle(inner):
        with contextlib.suppress(*[BadOperationError] * ("reading" in name)):
            REPLICA[inner](replica)

    replica = ready()
    for inner in "submit", "stale_reading", *["wait"] * ("reading" not in name):
        interrupt_everywhere(lambda: call(replica), lambda: handle(inner))


@context(REPLICA)
def handler_in_submit(_name, call):
    replica = ready()
    interrupt_everywhere(lambda: replica.submit(b"a"), lambda: call(replica))


@context(REPLICA)
def handler_that_raises(_name, call):
    replica = ready()
    interrupt_everywhere(lambda: call(replica), lambda: signal.default_int_handler(0, None))
    replica.submit(b"a")


@context(AIO, ["closed", "idle", "running", "parent"])
@mock.patch("corosync._loops.STANDSTILL_TIME", 0.25)
def other_loop(name, call, first):
    loop = asyncio.new_event_loop()
    replica = loop.run_until_complete(start(aio.Replica).open())
    error = BadHandleError if first == "parent" else BadOperationError
    if first == "closed":
        loop.close()
    elif first == "running":
        threading.Thread(target=loop.run_forever).start()
        asyncio.run_coroutine_threadsafe(asyncio.sleep(0), loop).result()
    if name == "wait_ready" and first == "idle":
        replica = loop.run_until_complete(aio.Replica(
            "contexts.alone", apply=len, snapshot=bytes, restore=len, replicas=2).open())
    if name == "close" or first in ("closed", "running"):
        error = TimeoutError if name == "wait_closed" else None
    (expect_in_child if first == "parent" else expect)(error, lambda: asyncio.run(call(replica)))


@context({"submit": lambda r, timeout: r.submit(b"a", timeout), "barrier": aio.Replica.barrier})
def other_loop_that_ends(name, call):
    async def run():
        asyncio.get_running_loop().call_later(0.3, loop.close)
        await call(replica, None)

    loop = asyncio.new_event_loop()
    replica = loop.run_until_complete(start(aio.Replica).open())
    error = corosync.OutcomeUnknownError if name == "submit" else corosync.NotAppliedError
    with mock.patch("corosync._loops.STANDSTILL_TIME", 1000):
        expect(error, asyncio.run, call(replica, 0.1))
    asyncio.run(run())


@context({"replica": lambda: start(aio.Replica), "group": lambda: source_make(aio, "Group")})
def loops_in_threads(name, make):
    async def use(first):
        results = []
        for size in range(first, first + 200):
            if name == "replica":
                results.append(await shared.submit(bytes(size)))
            else:
                await shared.send(bytes(size))
                results.append(len((await shared.receive()).data))
        return results

    async def run():
        async with shared:
            if name == "group":
                await shared.receive()
            return await asyncio.gather(use(1), *(
                asyncio.to_thread(asyncio.run, use(first), debug=True) for first in (201, 401)))

    shared = make()
    assert sorted(itertools.chain(*asyncio.run(run(), debug=True))) == list(range(1, 601))


def source_make(module, kind):
    return getattr(module, kind)(*[f"{name}{os.getpid()}" for name in SOURCES[kind]])


@context(SOURCE, [False, True])
def child_with_source(_name, call, is_busy):
    kind, name, arguments = call
    source = source_make(corosync, kind)
    if is_busy:
        threading.Thread(target=list, args=[source]).start()
        time.sleep(0.05)
    expect_in_child(None if name == "close" else BadHandleError, getattr(source, name), *arguments)


@context(QUESTION, [None, 1000])
def child_with_question(_name, call, timeout):
    expect_in_child(BadHandleError, call[1], call[0](timeout=timeout))


@context(SOURCE)
def handler_in_receive(_name, call):
    def handle(*_):
        with contextlib.suppress(*[TimeoutError, BadOperationError] * (name == "receive")):
            getattr(source, name)(*([0.01] if name == "receive" else arguments))
        raise KeyboardInterrupt

    def receive():
        threading.Timer(0.1, signal.pthread_kill, [threading.get_ident(), signal.SIGUSR1]).start()
        list(source)

    kind, name, arguments = call
    source = source_make(corosync, kind)
    signal.signal(signal.SIGUSR1, handle)
    expect(KeyboardInterrupt, receive)


@context(SOURCE, [False, True])
def other_loop_with_source(_name, call, forks):
    async def drain():
        async for _ in source:
            pass

    async def run():
        if name != "receive":
            return await getattr(source, name)(*arguments)
        if "Group" in kind and not forks:
            sending = asyncio.create_task(source.send(b"a"))
            async for event in source:
                if isinstance(event, corosync.Message):
                    break
            await sending
        await asyncio.wait_for(drain(), 0.5)

    kind, name, arguments = call
    loop = asyncio.new_event_loop()
    source = loop.run_until_complete(source_make(aio, kind).open())
    draining = loop.create_task(drain())
    loop.run_until_complete(asyncio.wait([draining], timeout=0.05))
    error = BadHandleError if forks else TimeoutError if name == "receive" else None
    (expect_in_child if forks else expect)(None if name == "close" else error,
                                           lambda: asyncio.run(run()))
    if name == "close" and not forks:
        loop.run_until_complete(draining)


def main(names):
    """Most cases sleep, so some run at the same time."""
    setUpModule()
    logging.disable()
    faulthandler.register(signal.SIGALRM, chain=True)
    cases = [case for name in names or CONTEXTS for case in CONTEXTS[name]]
    running, failures = {}, 0
    print(len(cases), "cases", flush=True)
    while cases or running:
        if cases and len(running) < 12:
            case = cases.pop()
            running[spawn(case)] = case
            continue
        process, status = os.wait()
        case = running.pop(process)
        if status != 0:
            failures += 1
            print("FAILED:", case.func.__name__, case.args[0], *case.args[2:], flush=True)
    return failures != 0


class ContextsTest(unittest.TestCase):
    """The cases fork, so they start from a fresh interpreter."""

    def test_all_calls_in_all_contexts(self) -> None:
        subprocess.run([sys.executable, "-W", "ignore", "-m", __name__], check=True,
                       cwd=os.path.dirname(os.path.dirname(__file__)))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
