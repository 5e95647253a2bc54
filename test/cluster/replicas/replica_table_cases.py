# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The cases of replica_table.test that are no cells, each for some languages."""
import os
import re
import signal
import time

from replica_table_group import NODES, require, until

CASES = {}
NOBODY = 65534
STEADY_LEASE_MS = 8000      # With this lease a busy machine does not change the leader.
START_FIRST, START_LOST = " start 1 ", " start 2 "


class Skip(Exception):
    pass


def case(*languages):
    def register(function):
        CASES.update({f"{function.__name__}/{language}": function for language in languages})
    return register


def output_of(program):
    return lambda: "".join(program.lines)


def all_report(group, text):
    until(f"all report{text}", lambda: all(text in each.status for each in group.programs.values()))


@case("c", "threads")
def slow_donors(group):
    """A wiped replica gets the first snapshot that completes, although all donors are slow."""
    group.options = []
    group.begin()
    for node in NODES:
        group.fault_set(node, "snapshot", "slow")

    def snapshot_count():
        return sum(line.count(" fault ") for _, program in group.runs for line in program.lines)

    def join():
        group.snapshots_expire()
        earlier, (_, wiped, _) = snapshot_count(), group.roles()
        group.wipe(wiped)
        group.start(wiped)
        group.serve()
        count = snapshot_count() - earlier
        require(count <= 2, f"The two donors have made {count} snapshots for one replica.")
        return count > 0

    for _ in range(4):
        until("a donor makes a snapshot", join)


@case("c", "threads", "asyncio")
def long_lease(group):
    """The next leader waits for no lease, although the voters have restarted."""
    lease = 60
    group.options += ["-l", lease * 1000]
    group.begin()
    for _ in range(2):
        leader, *voters = group.roles()
        for node in voters:
            group.close(node)
            restart_time = time.monotonic()
            group.start(node)
            group.serve()
        group.close(leader)
        until("another replica leads", group.leader)
        require(time.monotonic() < restart_time + lease, "The group has waited for a lease.")
        group.start(leader)
        group.serve()


@case("c", "threads", "asyncio")
def failed_first_start(group):
    """The first snapshot() fails.  That is shown, and the corrected programs start as FIRST."""
    for node in NODES:
        group.fault_set(node, "snapshot", "failing")
    group.start(*NODES)
    group.shows("snapshot.* has failed", lambda: group.tool_status() + group.log())
    group.close(*NODES)
    for node in NODES:
        group.fault_clear(node)
    group.begin()
    all_report(group, START_FIRST)


@case("threads", "asyncio")
def exit_in_changed(group):
    """The program ends, and the judge sees that the next leader has waited for its lease."""
    group.options += ["-l", STEADY_LEASE_MS]
    group.begin()
    leader, *_ = group.roles()
    program = group.programs[leader]
    group.fault_set(leader, "changed", "exiting")
    program.process.send_signal(signal.SIGUSR2)
    until("the program ends", lambda: program.has_ended)
    require(program.process.returncode != 0, "The program has ended without an error.")
    until("another replica leads", group.leader)
    group.fault_clear(leader)
    group.start(leader)
    group.serve()


@case("threads", "asyncio")
def exception_in_changed(group):
    """The replica goes on as a leader, and its status warns."""
    group.options += ["-l", STEADY_LEASE_MS]
    group.begin()
    leader, *voters = group.roles()
    for node in voters:
        group.fault_set(node, "changed", "raising")
    group.programs[leader].process.send_signal(signal.SIGUSR2)
    successor = until("a voter leads", lambda: group.leader() in voters and group.leader())
    warning = "ready, but its callback changed has raised RuntimeError"
    group.shows(warning)
    group.shows(f" status ready .*{warning}", output_of(group.programs[successor]))
    group.serve()


@case("c", "threads")
def mistyped_path(group):
    """Replicas wait for their state.  Without wait_if_lost they begin empty, and say so."""
    group.options = ["-E"]
    group.begin()
    group.close(*NODES)
    group.store = "stroe"
    group.start(*NODES, options=["-w", 0, "-h", os.devnull])
    all_report(group, START_LOST)
    group.shows("wait_if_lost", group.log)
    group.shows("(?i:lost)")
    group.close(*NODES)
    group.options, group.store = [], "sotre"
    group.start(*NODES)
    group.shows("LOST. Check the paths")
    group.close(*NODES)
    group.store = "store"
    group.begin()


@case("c")
def no_dispatch(group):
    """A new replica whose program never dispatches says so."""
    group.begin()
    _, voter, _ = group.roles()
    group.wipe(voter)
    group.start(voter, options=["-D"])
    group.shows("has not called replica_dispatch")
    group.programs[voter].kill()
    group.start(voter)
    group.serve()


@case("c")
def directory_of_root(group):
    """The service's user gets a directory that root has used.  Each refusal names a file."""
    if os.environ.get("IN_USER_NAMESPACE"):
        raise Skip("The case needs a second user.")
    # Reading is allowed, because that user must reach the programs in any build directory.
    as_nobody = ["setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups",
                 "--inh-caps", "+dac_read_search", "--ambient-caps", "+dac_read_search"]
    group.begin()
    (group.home / "history").chmod(0o666)
    _, voter, _ = group.roles()
    directory = group.directory(voter)
    group.close(voter)
    os.chown(directory, NOBODY, NOBODY)
    for attempt in range(len(os.listdir(directory)) + 1):
        group.start(voter, prefix=as_nobody)
        program, serves = group.programs[voter], group.serving()
        until("the replica serves or stops", lambda: program.has_ended or serves())
        if not program.has_ended:
            break
        reason = group.shows("Permission denied", output_of(program))[0]
        named = [path for path in directory.iterdir()
                 if re.search(rf"{re.escape(path.name)}\b", reason)]
        require(named, "The reason names no file.")
        for path in named:
            os.chown(path, NOBODY, NOBODY)
    require(attempt > 0, "The files of root were no obstacle.")
    group.serve()
