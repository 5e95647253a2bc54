# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Makes a history in which nodes are sick, while another stops, crashes, starts or reloads."""
import dataclasses
from typing import Callable

from history import History


@dataclasses.dataclass
class Illness:
    """What one node suffers from `begin` on.  `silences` has the spans in which it is paused or
    cut off, and `lost` is its lasting loss in percent.

    A pair of values is about what that node sends and what it receives.
    """

    node: int
    begin: float
    lost: tuple[int, int] = (0, 0)
    round_trip_s: float = 0
    silences: list[tuple[float, float]] = dataclasses.field(default_factory=list)


class Sickness(History):
    """One node is sick for 40 s.  `sick` maps each sick node to its Illness, and `changes` has the
    times at which another node stops, starts or reloads.
    """

    kinds = ("plain",) * 7 + ("votes", "auto_tie_breaker", "two_node")
    sizes = (3, 3, 4, 5, 5)

    def live(self) -> None:
        bypass = self.pick(("yes", "yes", "no"))
        self.totem = ("crypto_cipher: aes256", "crypto_hash: sha256", f"bypass: {bypass}")
        self.title += f", bypass: {bypass}"
        patients = self.patients_draw()
        self.others = [n for n in self.nodes if n not in patients]
        self.silence_s = 1.5 * self.token_s(min)
        self.files_write(self.nodes)
        self.step("lines")
        if self.witness:
            self.step("witness", self.witness)
        self.now = 2
        self.start(*self.nodes)
        self.begin = round(self.now + 8 + self.token_s(max) + self.retries_s(), 1)
        self.end = self.begin + self.length_draw()
        self.sick: dict[int, Illness] = {}
        self.changes: list[float] = []
        for node in patients:
            delay_s = self.pick((0, 2, self.random.uniform(0, 20))) if self.sick else 0
            illness = self.sick[node] = Illness(node, round(self.begin + delay_s, 1))
            faults = self.faults_draw()
            for fault in faults:
                fault(illness)
            self.title += f", node {node} has " + " and ".join(fault.__name__ for fault in faults)
        self.change()
        self.step_at(self.end + self.noticed_s(), "end")
        self.steps.sort(key=lambda step: step[0])

    def patients_draw(self) -> list[int]:
        return [self.pick([1] + self.nodes)]

    def retries_s(self) -> float:
        return 0

    def length_draw(self) -> int:
        return 40

    def faults_draw(self) -> list[Callable[[Illness], None]]:
        lasting = [self.loss, self.delay, self.pick((self.slow_line, self.shared_line))]
        faults = self.pick(([], [self.loss], *(self.random.sample(lasting, n) for n in (1, 1, 2))))
        if not faults or self.random.random() < 0.25:
            faults.append(self.pick((self.outages, self.outages, self.pauses)))
        return faults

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

    def loss(self, ill: Illness) -> None:
        ill.lost = self.directions(lambda: self.random.randint(self.pick((0, 0, 80)), 100))
        self.step_at(ill.begin, "loss", ill.node, *ill.lost)
        self.step_at(self.end, "loss", ill.node, 0, 0)
        if 100 in ill.lost:
            ill.silences.append((ill.begin, self.end))

    def delays_add(self, ill: Illness, delays_ms: tuple[int, int]) -> None:
        ill.round_trip_s += sum(delays_ms) / 1000
        self.step_at(0, "detour", ill.node, *delays_ms)
        self.step_at(ill.begin, "delay", ill.node)
        self.step_at(self.end, "delay_end", ill.node)

    def delay(self, ill: Illness) -> None:
        self.delays_add(ill, self.directions(lambda: self.scaled(10, 1000)))

    def line_limit(self, ill: Illness, kbits: tuple[int, int]) -> None:
        queue_ms = self.scaled(50, 500)
        queue_bytes = queue_ms * min(filter(None, kbits)) // 8
        ill.round_trip_s += queue_ms / 1000
        self.step_at(ill.begin, "rate", ill.node, *kbits, queue_bytes)
        self.step_at(self.end, "rate", ill.node, 0, 0, queue_bytes + 1000000)

    def slow_line(self, ill: Illness) -> None:
        self.line_limit(ill, self.directions(lambda: self.scaled(1000, 10000)))
        self.step_at(ill.begin, "load", self.pick(self.nodes), self.scaled(10000, 100000),
                     round(self.end - ill.begin))

    def shared_line(self, ill: Illness) -> None:
        kbit, other = self.scaled(2000, 20000), self.pick(self.others)
        self.line_limit(ill, (kbit, kbit))
        self.step_at(ill.begin, "stream", *self.random.sample((ill.node, other), 2),
                     round(self.end - ill.begin))

    # Faults that come and go

    def silences_add(self, ill: Illness, first: tuple[object, ...], last: tuple[object, ...],
                     calm_s: tuple[float, float] = (1, 10)) -> None:
        at, longest_s = ill.begin + 1, self.silence_s * self.pick((0.3, 0.9, 0.9, 2))
        while (until := at + self.random.uniform(0.2, longest_s)) < self.end - 1:
            self.step_at(at, *first)
            self.step_at(until, *last)
            ill.silences.append((at, until))
            at = until + ill.round_trip_s + self.random.uniform(*calm_s)

    def outages(self, ill: Illness) -> None:
        lost = map(max, ill.lost, self.pick(((100, 0), (0, 100), (100, 100))))
        self.silences_add(ill, ("loss", ill.node, *lost), ("loss", ill.node, *ill.lost))

    def pauses(self, ill: Illness) -> None:
        self.silences_add(ill, ("freeze", ill.node), ("resume", ill.node))

    def change(self) -> None:
        """Half of the changes come just after a fault has begun."""
        node, count = self.pick(self.others), len(self.steps)
        faults = [self.begin] + sorted(at for ill in self.sick.values() for at, _ in ill.silences
                                       if at > self.begin)
        self.now = self.pick((self.pick(faults[:3]) + self.random.uniform(0.1, 1),
                              self.begin + self.random.uniform(1, (self.end - self.begin) / 2)))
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
        self.changes += [step[0] for step in self.steps[count:] if step[1] != "device_stop"][:1]
        if change in ("stop", "kill") and self.pick((True, True, False)):
            self.now += self.pick((1, 3, 10))
            self.changes.append(self.now)
            self.start(node)


class Outbreak(Sickness):
    """Up to half of two to nine nodes are sick for up to 100 s, with each kind of quorum."""

    kinds = ("plain", "plain", "plain", "votes", "auto_tie_breaker", "two_node", "ffsplit", "lms",
             "wait_for_all", "last_man_standing")
    sizes = (2, 3, 3, 4, 5, 5, 5, 6, 7, 9)
    sizes_of = {"two_node": (2,), "ffsplit": (2, 2, 2, 4, 6, 8), "lms": (2, 3, 3, 4, 5),
                "last_man_standing": (3, 4, 5, 7), "auto_tie_breaker": (2, 3, 4, 4, 6, 8)}

    def patients_draw(self) -> list[int]:
        most = len(self.nodes) // 2
        return self.random.sample(self.nodes, self.pick((most, self.random.randint(1, most))))

    def retries_s(self) -> float:
        """The distribution's daemon may need several attempts to form a larger ring."""
        return 7 + 3 * self.token_s(max)

    def length_draw(self) -> int:
        return self.pick((40, 40, 70, 100))

    def faults_draw(self) -> list[Callable[[Illness], None]]:
        """Only the first node can have a full line, because the programs that fill it are few."""
        if len(self.sick) == 1 and self.random.random() < 0.3:
            return super().faults_draw()
        return [self.pick((self.loss, self.loss, self.heavy_loss, self.flapping, self.flapping,
                           self.long_delay, self.delay, self.outages, self.pauses))]

    def heavy_loss(self, ill: Illness) -> None:
        """Rare answers keep the node from being silent."""
        ill.lost = self.directions(lambda: self.random.randint(90, 98))
        self.step_at(ill.begin, "loss", ill.node, *ill.lost)
        self.step_at(self.end, "loss", ill.node, 0, 0)

    def long_delay(self, ill: Illness) -> None:
        half_ms = round(500 * self.silence_s * self.random.uniform(0.3, 0.9))
        self.delays_add(ill, (half_ms, half_ms))

    def flapping(self, ill: Illness) -> None:
        self.silences_add(ill, ("loss", ill.node, 100, 100), ("loss", ill.node, 0, 0), (0.3, 1.5))


class Flapping(Outbreak):
    """One node is cut off again and again for 77 s, and another one may be slightly slow."""

    kinds = ("plain", "plain", "plain", "auto_tie_breaker", "wait_for_all")
    sizes = (3, 4, 4, 5)
    sizes_of: dict[str, tuple[int, ...]] = {}

    def patients_draw(self) -> list[int]:
        return self.random.sample(self.nodes, self.pick((1, len(self.nodes) // 2)))

    def length_draw(self) -> int:
        return 77

    def faults_draw(self) -> list[Callable[[Illness], None]]:
        return [self.regular_outages if len(self.sick) == 1 else self.short_delay]

    def short_delay(self, ill: Illness) -> None:
        self.delays_add(ill, (self.pick((50, 100, 200)),) * 2)

    def regular_outages(self, ill: Illness) -> None:
        down_s = round(self.silence_s * self.random.uniform(0.6, 1.6), 1)
        up_s = self.scaled(5, 50) / 10
        self.title += f", down {down_s} s and up {up_s} s, timeout {self.silence_s:.1f} s"
        at = ill.begin + 1
        while at + down_s < self.end:
            self.step_at(at, "loss", ill.node, 100, 100)
            self.step_at(at + down_s, "loss", ill.node, 0, 0)
            ill.silences.append((at, at + down_s))
            at += down_s + up_s

    def change(self) -> None:
        """All waits are due to the flapping node."""
