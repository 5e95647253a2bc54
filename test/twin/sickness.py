# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Makes a history in which one node is sick, while another stops, crashes, starts or reloads."""
from typing import Callable

from history import History

FAULT_S = 40


class Sickness(History):
    """`faults` has the times at which a fault or a change begins.  `silences` has the spans in
    which the node `sick` is paused or cut off, and `lost` its lasting loss in percent.

    A pair of values is about what that node sends and what it receives.
    """

    kinds = ("plain",) * 7 + ("votes", "auto_tie_breaker", "two_node")
    sizes = (3, 3, 4, 5, 5)

    def live(self) -> None:
        bypass = self.pick(("yes", "yes", "no"))
        self.totem = ("crypto_cipher: aes256", "crypto_hash: sha256", f"bypass: {bypass}")
        self.sick = self.pick([1] + self.nodes)
        self.others = [n for n in self.nodes if n != self.sick]
        self.silence_s = 1.5 * self.token_s(min)
        self.lost, self.round_trip_s = (0, 0), 0.0
        self.silences: list[tuple[float, float]] = []
        self.files_write(self.nodes)
        self.step("lines")
        self.now = 2
        self.start(*self.nodes)
        self.begin = round(self.now + 8 + self.token_s(max), 1)
        self.end = self.begin + FAULT_S
        self.faults = [self.begin]
        lasting = [self.loss, self.delay, self.pick((self.slow_line, self.shared_line))]
        faults = self.pick(([], [self.loss], *(self.random.sample(lasting, n) for n in (1, 1, 2))))
        if not faults or self.random.random() < 0.25:
            faults.append(self.pick((self.outages, self.outages, self.pauses)))
        for fault in faults:
            fault()
        self.title += f", bypass: {bypass}, node {self.sick} has " + " and ".join(
            fault.__name__ for fault in faults)
        self.change()
        self.step_at(self.end + self.noticed_s(), "end")
        self.steps.sort(key=lambda step: step[0])

    def step_at(self, at: float, *words: object) -> None:
        self.now = at
        self.step(*words)

    def scaled(self, low: int, high: int) -> int:
        """Each order of magnitude is equally likely."""
        return round(low * (high / low) ** self.random.random())

    def directions(self, draw: Callable[[], int]) -> tuple[int, int]:
        value = draw()
        return self.pick(((value, 0), (0, value), (value, value), (value, draw())))

    # Lasting faults

    def loss(self) -> None:
        self.lost = self.directions(lambda: self.random.randint(self.pick((0, 0, 80)), 100))
        self.step_at(self.begin, "loss", self.sick, *self.lost)
        self.step_at(self.end, "loss", self.sick, 0, 0)
        if 100 in self.lost:
            self.silences.append((self.begin, self.end))

    def delay(self) -> None:
        delays_ms = self.directions(lambda: self.scaled(10, 1000))
        self.round_trip_s += sum(delays_ms) / 1000
        self.step_at(0, "detour", self.sick, *delays_ms)
        self.step_at(self.begin, "delay")
        self.step_at(self.end, "delay_end")

    def line_limit(self, kbits: tuple[int, int]) -> None:
        queue_ms = self.scaled(50, 500)
        queue_bytes = queue_ms * min(filter(None, kbits)) // 8
        self.round_trip_s += queue_ms / 1000
        self.step_at(self.begin, "rate", self.sick, *kbits, queue_bytes)
        self.step_at(self.end, "rate", self.sick, 0, 0, queue_bytes + 1000000)

    def slow_line(self) -> None:
        self.line_limit(self.directions(lambda: self.scaled(1000, 10000)))
        self.step_at(self.begin, "load", self.pick(self.nodes), self.scaled(10000, 100000), FAULT_S)

    def shared_line(self) -> None:
        kbit, other = self.scaled(2000, 20000), self.pick(self.others)
        self.line_limit((kbit, kbit))
        self.step_at(self.begin, "stream", *self.random.sample((self.sick, other), 2), FAULT_S)

    # Faults that come and go

    def silences_add(self, first: tuple[object, ...], last: tuple[object, ...]) -> None:
        at, longest_s = self.begin + 1, self.silence_s * self.pick((0.3, 0.9, 0.9, 2))
        while (until := at + self.random.uniform(0.2, longest_s)) < self.end - 1:
            self.step_at(at, *first)
            self.step_at(until, *last)
            self.faults.append(at)
            self.silences.append((at, until))
            at = until + self.round_trip_s + self.random.uniform(1, 10)

    def outages(self) -> None:
        lost = map(max, self.lost, self.pick(((100, 0), (0, 100), (100, 100))))
        self.silences_add(("loss", self.sick, *lost), ("loss", self.sick, *self.lost))

    def pauses(self) -> None:
        self.silences_add(("freeze", self.sick), ("resume", self.sick))

    def change(self) -> None:
        """Half of the changes come just after a fault has begun."""
        node, count = self.pick(self.others), len(self.steps)
        self.now = self.pick((self.pick(self.faults[:3]) + self.random.uniform(0.1, 1),
                              self.begin + self.random.uniform(1, FAULT_S / 2)))
        change = self.pick(("none", "reload", "stop", "stop", "kill", "off"))
        if change == "reload":
            self.step("run", node, "corosync-cfgtool", "-R")
        elif change == "off":
            self.power_off(node)
        elif change == "stop":
            self.stop(node)
        elif change == "kill":
            self.down.add(node)
            self.step("kill", node)
        self.faults += [step[0] for step in self.steps[count:count + 1]]
        if change in ("stop", "kill") and self.pick((True, True, False)):
            self.now += self.pick((1, 3, 10))
            self.faults.append(self.now)
            self.start(node)
