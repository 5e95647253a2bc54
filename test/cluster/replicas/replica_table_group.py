# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A group of three workers for replica_table.test, which describes its cluster in variables."""
import os
import re
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

NODES = (1, 2, 3)
WORK = Path(os.environ["TABLE_WORK"])
LIMIT_TIME = int(os.environ["TABLE_LIMIT"])
PYTHON_WORKER = [sys.executable, Path(__file__).parents[2] / "replica" / "worker.py"]
WORKERS = {"c": [os.environ["TABLE_WORKER"], "-u", "resign"], "threads": PYTHON_WORKER,
           "asyncio": [*PYTHON_WORKER, "-A"]}
REQUEST_PAUSE_US = 200_000
REQUESTS_PER_READ = 4
FACT_BYTES, FACT_LEAD = 48, 5       # See history.h.  A fact begins with the low byte of its kind.
OFFER_TIME = 3      # A donor keeps its snapshot until nobody has asked for 2 s.


class Failure(Exception):
    pass


def require(condition, text):
    if not condition:
        raise Failure(text)


def until(text, condition, pause=0.05):
    """Returns the first true result.  The limit only ends a test that has failed."""
    deadline = time.monotonic() + LIMIT_TIME
    while not (result := condition()):
        require(time.monotonic() < deadline, f"The wait has not ended: {text}.")
        time.sleep(pause)
    return result


def client_start(node, command):
    """The client ends with this process, even if that is killed."""
    namespace, instance = os.environ["TABLE_NODES"].split()[node - 1].split(",")
    prefix = ["setpriv", "--pdeathsig", "KILL", "nsenter", f"--net={namespace}", "--"]
    return subprocess.Popen([*prefix, *map(str, command)],
                            env=dict(os.environ, COROSYNC_INSTANCE=instance), text=True,
                            errors="replace", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT)


def tool_run(*arguments):
    """Returns whether corosync-replicatool has succeeded, and its output."""
    process = client_start(1, [os.environ["TABLE_TOOL"], *arguments])
    output = process.communicate()[0]
    return process.returncode == 0, output


class Program:
    """One run of a worker, and what it has said."""

    def __init__(self, node, command):
        self.lines, self.status, self.acknowledged = [], "", 0
        self.process = client_start(node, command)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        for line in self.process.stdout:
            words = line.split()
            if words[1:2] == ["progress"]:
                self.acknowledged = int(words[4])
                continue
            if words[1:2] == ["status"]:
                self.status = line
            self.lines.append(line)
        self.process.wait()

    def said(self, pattern, since=0):
        return re.search(pattern, "".join(self.lines[since:]))

    @property
    def has_ended(self):
        return not self.reader.is_alive()

    @property
    def leads(self):
        return " leads term " in self.status and not self.has_ended

    def kill(self):
        self.process.kill()
        self.reader.join()


class Group:
    def __init__(self, name, language):
        self.name, self.language = name.replace("/", "-"), language
        self.home = WORK / self.name
        self.home.mkdir()
        self.idle_path = self.home / "idle"
        self.options = ["-g"]
        self.store = "store"        # the beginning of the directories' names, or None
        self.programs, self.runs = {}, []
        self.notes, self.order_said = [], ""

    def directory(self, node):
        return self.home / f"{self.store}{node}"

    def start(self, *nodes, options=(), prefix=()):
        for node in nodes:
            self.programs[node] = Program(node, [
                *prefix, *WORKERS[self.language], "-n", self.name, "-w", 1,
                "-p", REQUEST_PAUSE_US, "-h", self.home / "history", "-i", self.idle_path,
                "-F", self.home / f"fault{node}", *self.options, *options,
                *(["-d", self.directory(node)] if self.store else [])])
            self.runs.append((node, self.programs[node]))

    def begin(self):
        self.start(*NODES)
        self.serve()

    def close(self, *nodes):
        """A worker takes signals when it has a status."""
        for program in map(self.programs.get, nodes):
            until("a program starts", lambda: program.status or program.has_ended)
            program.process.send_signal(signal.SIGTERM)
        until("a program closes", lambda: all(self.programs[n].has_ended for n in nodes))

    def wipe(self, node):
        self.programs[node].kill()
        subprocess.run(["rm", "-rf", self.directory(node)], check=True)

    def snapshots_expire(self):
        time.sleep(OFFER_TIME)

    def fault_set(self, node, callback, fault):
        (self.home / "draft").write_text(f"{callback} {fault}\n")
        (self.home / "draft").rename(self.home / f"fault{node}")

    def fault_clear(self, node):
        (self.home / f"fault{node}").unlink(missing_ok=True)

    def leader(self):
        return next((node for node, program in self.programs.items() if program.leads), None)

    def roles(self):
        """Returns the leader and the two voters."""
        leader = until("a replica leads", self.leader)
        return leader, *(node for node in NODES if node != leader)

    def serving(self):
        """Returns the condition that a replica has led, and all have new acknowledgements."""
        goals = {program: program.acknowledged + 2 for program in self.programs.values()}
        return lambda: self.leader() and all(
            program.acknowledged >= max(goal, REQUESTS_PER_READ) and not program.has_ended
            for program, goal in goals.items())

    def serve(self):
        until("the group serves", self.serving())

    def order(self, command, *arguments):
        succeeds, self.order_said = tool_run(command, self.name, *arguments)
        return succeeds

    def tool_status(self):
        return tool_run("status", self.name)[1]

    def log(self):
        """Returns the lines of the daemons about this group."""
        return "".join(line for node in NODES
                       for line in (WORK / f"n{node}/daemon.log").read_text().splitlines(True)
                       if re.search(rf"{self.name}(?![\w-])", line))

    def shows(self, pattern, source=None):
        """Waits until the status of the tool, or another source of text, matches."""
        def search():
            text = (source or self.tool_status)().replace(self.name, "NAME")
            return re.search(f".*(?:{pattern}).*", text)

        match = until(f"the operator reads {pattern!r}", search, 0.5)
        self.notes.append(" ".join(match[0].split()))
        return match

    def lead_is_recorded(self):
        """A worker prints that it leads before it writes that fact."""
        history = (self.home / "history").read_bytes()
        return FACT_LEAD in (history[at] for at in range(0, len(history), FACT_BYTES))

    def judge(self):
        until("the history has a leader", self.lead_is_recorded)
        self.end()
        with open(self.home / "history") as facts:
            verdict = subprocess.run([os.environ["TABLE_JUDGE"]], stdin=facts, text=True,
                                     stdout=subprocess.PIPE)
        require(verdict.returncode == 0, f"The history is wrong: {verdict.stdout}")

    def describe(self):
        if self.order_said:
            self.notes += ["The last order of the tool said:", *self.order_said.splitlines()]
        self.notes += self.tool_status().splitlines() + self.log().splitlines()[-8:]
        for node, program in self.runs[-6:]:
            self.notes += [f"{node}.{program.process.pid}: {line.rstrip()}"
                           for line in program.lines[-8:]]

    def end(self):
        for _, program in self.runs:
            program.kill()
