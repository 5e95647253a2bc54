# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Makes the files of a cluster, and the steps of about a minute in its life, from a seed."""
import itertools
import random

KINDS = ("plain", "two_node", "ffsplit", "lms", "wait_for_all", "last_man_standing",
         "auto_tie_breaker", "votes", "tokens", "versions")
SIZES = {"two_node": (2,), "ffsplit": (2, 2, 2, 4), "lms": (2, 2, 3),
         "last_man_standing": (3, 4, 5), "auto_tie_breaker": (2, 3, 4, 4)}
LAST_EPISODE_S = 45
WINDOW_S = 3        # of last_man_standing


def section(name, *lines):
    body = "\n".join(filter(None, lines)).replace("\n", "\n\t")
    return f"{name} {{\n\t{body}\n}}"


class History:
    """`steps` has tuples of a time, a step of the script `side`, and its arguments."""

    kinds, sizes, totem = KINDS, (2, 3, 3, 3, 4, 5), ("secauth: off",)
    sizes_of = SIZES

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.pick = pick = self.random.choice
        self.kind = kind = self.kinds[seed % len(self.kinds)]
        self.nodes = list(range(1, pick(self.sizes_of.get(kind, self.sizes)) + 1))
        self.title = f"seed {seed}, {len(self.nodes)} nodes, {kind}"
        self.witness = len(self.nodes) + 1 if kind in ("ffsplit", "lms") else None
        self.machines = self.nodes + ([self.witness] if self.witness else [])
        self.device_ms = pick((6000, 10000, 10000)) if self.witness else 0
        self.votes = {n: pick((1, 1, 2, 3)) if kind == "votes" else 1 for n in self.nodes}
        token = pick((1000, 1000, 2000, None, None, None, 5000))
        self.tokens = {n: pick((1000, None, 6000)) if kind == "tokens" else token
                       for n in self.nodes}
        self.quorum = self.quorum_lines()
        self.listed, self.version = list(self.nodes), 1
        self.steps, self.files, self.now = [], {}, 0
        self.survived_s = []        # since when, and the silence by the least and longest token
        self.down, self.off, self.paths = set(self.nodes), set(), set()
        self.episodes = []
        self.additions = []         # the time, the new node, and the nodes that ran
        self.live()

    def live(self):
        self.files_write(self.nodes)
        if self.witness:
            self.step("witness", self.witness)
        self.start(*self.nodes)
        self.now += 4 + self.token_s(max)
        episodes = [self.reboot, self.reboot, self.restart, self.absence, self.absence,
                    self.comeback, self.blackout, self.pause, self.snapshot, self.outage,
                    self.split, self.dead_path, self.reload, self.command, self.resize]
        episodes += [self.witness_outage, self.device_restart] * bool(self.witness)
        episodes += [self.newer_file, self.outage] * 3 * (self.kind == "versions")
        episodes += [self.absence] * 4 * (self.kind == "last_man_standing")
        while self.now < LAST_EPISODE_S:
            episode, began = self.pick(episodes + [self.comeback] * len(self.down)), self.now
            count = len(self.steps)
            episode()
            if len(self.steps) > count:
                self.episodes.append((began, episode.__name__))
                self.now += self.random.uniform(3, 5) + self.device_ms / 2000
        self.now += 2
        self.step("end")

    def text(self):
        lines = [(at, f"# {name}") for at, name in self.episodes]
        lines += [(at, " ".join(map(str, words))) for at, *words in self.steps]
        lines.sort(key=lambda line: round(line[0], 1))
        return "".join(f"{at:5.1f} {line}\n" for at, line in lines)

    # Files

    def quorum_lines(self):
        if self.witness:
            net = section("net", f"host: 10.77.0.{self.witness}", f"algorithm: {self.kind}",
                          "tls: off")
            return [section("device", "model: net", self.kind == "ffsplit" and "votes: 1",
                            f"timeout: {self.device_ms}", net)]
        more = {
            "two_node": ("", "", "wait_for_all: 0", "expected_votes: 1", "expected_votes: 2"),
            "wait_for_all": ("",),
            "last_man_standing": (f"last_man_standing_window: {WINDOW_S * 1000}",),
            "auto_tie_breaker": ("", "auto_tie_breaker_node: highest"),
        }.get(self.kind)
        return [f"{self.kind}: 1", self.pick(more)] if more else []

    def files_write(self, nodes):
        listed = [section("node", f"ring0_addr: 10.77.0.{n}", f"name: n{n}", f"nodeid: {n}",
                          f"quorum_votes: {self.votes[n]}") for n in self.listed]
        for node in nodes:
            name, token = f"n{node}.{self.version}.conf", self.tokens[node]
            self.files[name] = "\n".join((
                section("totem", "version: 2", "cluster_name: twin", "transport: knet",
                        f"config_version: {self.version}", token and f"token: {token}",
                        *self.totem),
                section("nodelist", *listed),
                section("quorum", "provider: corosync_votequorum", *self.quorum),
                # So many daemons with real-time priority can starve everything else.
                section("system", "sched_rr: no"),
                section("logging", "to_stderr: yes", "to_syslog: no", "timestamp: hires"), ""))
            self.step("file", node, name)
        self.survived_s.append((self.now, 1.5 * self.token_s(min), 1.5 * self.token_s(max)))

    def files_reload(self):
        self.version += 1
        self.files_write(self.listed)
        self.step("run", self.pick(self.up()), "corosync-cfgtool", "-R")

    # Times

    def token_s(self, choose):
        token_ms = choose(token or 3000 for token in self.tokens.values())
        return (token_ms + 650 * (len(self.listed) - 2)) / 1000

    def noticed_s(self):
        """After this time both daemons have dealt with a silent node."""
        return max(2.2 * self.token_s(max), 1.3 * self.device_ms / 1000) + 3

    def silence_wait(self):
        self.now += self.pick((self.random.uniform(0.3, 1.3) * self.token_s(min),
                               1.45 * self.token_s(min), self.noticed_s()))

    # Steps

    def step(self, *words):
        self.steps.append((round(self.now, 1), *words))

    def up(self):
        return [n for n in self.nodes if n not in self.down]

    def cut(self):
        """A machine without power must not even refuse packets."""
        self.step("cut", *(f"{a}-{b}" for a, b in itertools.combinations(self.machines, 2)
                           if {a, b} & self.off or {(a, b), (b, a)} & self.paths))

    def cut_awhile(self, paths, wait=None):
        self.paths = set(paths)
        self.cut()
        (wait or self.silence_wait)()
        self.paths = set()
        self.cut()

    def start(self, *nodes):
        if self.off & set(nodes):
            self.off -= set(nodes)
            self.cut()
        for node in nodes:
            self.down.remove(node)
            self.step("start", node)
            self.now += 0.3
        if self.witness:
            self.now += 1.5
            for node in nodes:
                self.step("device", node)

    def stop(self, node):
        if self.witness:
            self.step("device_stop", node)
            self.now += 0.5
        self.down.add(node)
        self.step("stop", node)
        self.now += 2
        self.step("kill", node)

    def power_off(self, *nodes):
        self.down.update(nodes)
        self.off.update(nodes)
        self.cut()
        for step in "off", "boot":
            for node in nodes:
                self.step(step, node)
        self.now += 1 + len(nodes) / 2

    def leave(self):
        node = self.pick(self.up())
        if self.pick((True, False)):
            self.stop(node)
        self.power_off(node)
        return node

    # Episodes.  One that does not suit the moment adds no step.

    def reboot(self):
        node = self.leave()
        self.silence_wait()
        self.start(node)

    def restart(self):
        node = self.pick(self.up())
        if self.pick((True, False)):
            self.stop(node)
        else:
            self.down.add(node)
            self.step("kill", node)
        self.now += self.pick((1, 3))
        self.start(node)

    def absence(self):
        if len(self.up()) > 1:
            self.leave()
            self.now += self.noticed_s() - 4 + WINDOW_S * (self.kind == "last_man_standing")

    def comeback(self):
        absent = [n for n in self.listed if n in self.down]
        if absent:
            self.start(self.pick(absent))

    def blackout(self):
        self.power_off(*self.up())
        self.now += 2
        self.start(*self.random.sample(self.listed, len(self.listed) - self.pick((0, 1))))

    def pause(self, nodes=None):
        nodes = nodes or [self.pick(self.up())]
        for node in nodes:
            self.step("pause", node)
        self.silence_wait()
        for node in nodes:
            self.step("resume", node)
            self.now += self.pick((0, 0.5))

    def snapshot(self):
        self.pause(self.random.sample(self.up(), len(self.up())))

    def outage(self):
        self.cut_awhile(itertools.combinations(self.machines, 2))

    def split(self):
        side = self.random.sample(self.nodes, self.random.randint(1, len(self.nodes) // 2))
        others = set(self.pick((self.nodes, self.machines))) - set(side)
        self.cut_awhile(itertools.product(side, others))

    def dead_path(self):
        if len(self.up()) > 2:
            self.cut_awhile([tuple(self.random.sample(self.up(), 2))],
                            self.pick((None, None, self.reboot)))

    def witness_outage(self):
        self.cut_awhile((n, self.witness) for n in self.pick((self.nodes, self.up()[:1])))

    def device_restart(self):
        node = self.pick(self.up())
        self.step("device_stop", node)
        self.now += 2
        self.step("device", node)

    def reload(self):
        change = self.pick(("nothing", "version", "token"))
        if change == "nothing":
            self.step("run", self.pick(self.up()), "corosync-cfgtool", "-R")
            return
        if change == "token":
            self.tokens = dict.fromkeys(self.nodes, self.pick((1000, 2000, 4000)))
        self.files_reload()

    def newer_file(self):
        node = self.pick(self.up())
        self.stop(node)
        self.version += 1
        self.files_write([node])
        self.now += 0.5
        self.start(node)

    def resize(self):
        last = self.nodes[-1]
        if last not in self.listed:
            self.additions.append((self.now, last, self.up()))
            self.listed.append(last)
            self.files_reload()
            self.now += 2
            self.start(last)
        elif last > 2 and not self.witness and self.up() != [last]:
            if last not in self.down:
                self.stop(last)
            self.listed.remove(last)
            self.files_reload()

    def command(self):
        present = sum(self.votes[n] for n in self.up()) + bool(self.witness)
        commands = [("corosync-quorumtool", "-e", sum(self.votes.values()) + self.pick((1, 2)))]
        if self.down:
            commands += [("corosync-quorumtool", "-e", present)] * 3
        if self.down and self.kind in ("two_node", "wait_for_all"):
            commands += [("corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", 1)]
        if self.kind not in ("ffsplit", "last_man_standing"):
            commands += [("corosync-quorumtool", "-v", 2, "-n", self.pick(self.up()))]
        self.step("run", self.pick(self.up()), *self.pick(commands))
