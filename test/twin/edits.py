# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Draws a history of edits and reloads from a seed.  Its steps have an order, but no times."""
from __future__ import annotations

import random
from typing import Any

from configuration import Configuration

KINDS = ("network", "closed_network", "address", "late_link", "port", "loopback_names", "key",
         "remove_node", "votes", "add_link", "closed_port", "wrong_address", "remove_link",
         "names", "version", "add_node", "minority_votes", "expected_votes", "remove_last_path")
NOT_FOR_PAIRS = ("remove_node", "add_node", "votes", "minority_votes", "expected_votes")
EPISODES = 2


class Edits:
    """`steps` has tuples of a step of the Administrator and its arguments.

    Each episode begins and ends with all listed nodes running and connected.
    """

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.pick = pick = self.random.choice
        kinds = [KINDS[seed % len(KINDS)]]
        size = pick((3, 3, 4) if kinds[0] in NOT_FOR_PAIRS else (2, 3, 3, 3, 3, 4))
        kinds += self.random.sample([kind for kind in KINDS if kind not in kinds
                                     and (size > 2 or kind not in NOT_FOR_PAIRS)], EPISODES - 1)
        self.machines = list(range(1, size + 1))
        self.listed = self.machines[:-1] if "add_node" in kinds else self.machines[:]
        self.title = f"edits {seed}, {size} nodes, {', '.join(kinds)}"
        self.first = Configuration(
            self.machines, dict.fromkeys(self.listed, 1), version=pick((0, 10, 10)),
            has_bypass=pick((True, True, False)), cipher=pick(("none", "aes256")))
        needs_links = {"remove_link", "remove_last_path"} & set(kinds)
        for network in range(2 if needs_links else pick((1, 1, 1, 1, 2))):
            self.first.edit_add_link(network, pick(("literal", "literal", "name")), 0)
        self.files = {"first.conf": self.first.text()}
        self.steps: list[tuple[Any, ...]] = []
        self.absent, self.absence = 0, ""
        self.step("equip", *self.machines)
        self.step("copy", *self.machines)
        self.checked("start", *self.listed)
        # Each episode has a number of its own for new networks, hosts, ports and keys.
        for self.fresh, kind in enumerate(kinds, 2):
            if kind != kinds[0]:
                self.checked("repair")
            getattr(self, kind)()

    def text(self) -> str:
        return "".join(f"{number:3} {' '.join(map(str, step))}\n"
                       for number, step in enumerate(self.steps))

    # Steps

    def step(self, *words: Any) -> None:
        self.steps.append(words)

    def checked(self, *words: Any) -> None:
        self.step(*words)
        self.step("check")

    def present(self) -> list[int]:
        return [n for n in self.listed if n != self.absent]

    def link(self) -> int:
        return self.pick((0, 0, -1))

    def edit(self, *words: Any, unequipped: int = 0) -> None:
        self.step("edit", *words)
        self.step("version", self.pick((1, 1, 1, 1, 1, 0)))
        self.step("equip", *(n for n in self.machines if n != unequipped))

    def restart(self, node: int) -> None:
        self.checked("stop", node)
        self.checked("start", node)

    def leave(self, absences: tuple[str, ...] = ("", "", "stop", "isolate")) -> None:
        self.absence = self.pick(absences) if len(self.listed) > 1 else ""
        if self.absence:
            self.absent = self.pick(self.listed)
            self.checked(self.absence, self.absent)

    def come_back(self) -> None:
        """The absent node gets the file before or after its return."""
        node, self.absent = self.absent, 0
        if not node:
            return
        is_late = self.pick((True, True, False))
        if not is_late:
            self.step("copy", node)
        if self.absence == "stop":
            self.checked("start", node)
            if not is_late:
                return
        else:
            self.checked("heal")
        self.step("copy", node)
        if self.pick((True, True, False)):
            self.checked("reload", node)
        else:
            self.restart(node)

    def load(self, detours: tuple[str, ...] = ("",)) -> None:
        """A detour is a reload while only some nodes have the file, or a restart with it."""
        askers = self.present()
        detour = self.pick(detours) if len(askers) > 1 else ""
        if detour == "some":
            self.step("copy", *self.random.sample(askers, self.random.randrange(1, len(askers))))
            self.checked("reload", self.pick(askers))
        self.step("copy", *askers)
        if detour == "restart":
            self.restart(askers.pop(self.random.randrange(len(askers))))
        self.checked("reload", self.pick(askers))
        self.step("restore_if_refused")

    def undo(self) -> None:
        self.step("undo")
        self.step("copy", *self.present())
        self.checked("reload", self.pick(self.present()))
        self.step("open")

    def finish(self) -> None:
        self.come_back()
        self.checked("retire")
        if self.pick((True, False)):
            self.restart(self.pick(self.listed))

    def correct(self, *words: Any) -> None:
        self.leave()
        self.edit(*words)
        self.load(("", "", "", "some", "restart"))
        self.finish()

    def mistaken(self, *words: Any, is_closed: bool = False, unequipped: int = 0) -> None:
        self.leave()
        self.edit(*words, unequipped=unequipped)
        if is_closed:
            self.step("close_new", *self.pick((self.machines, [self.pick(self.present())])))
        self.load(("", "", "", "some"))
        self.undo()
        self.finish()

    def fail_over(self) -> None:
        self.checked("close_old_links")
        self.checked("open")

    # Episodes

    def network(self) -> None:
        self.correct("network", self.link(), self.fresh, self.pick(("literal", "name")))

    def loopback_names(self) -> None:
        self.correct("network", self.link(), self.fresh, "loopback")

    def names(self) -> None:
        self.correct("form", self.link(), self.pick(("literal", "name", "loopback", "loopback")))

    def closed_network(self) -> None:
        form = self.pick(("literal", "literal", "name", "loopback"))
        self.mistaken("network", self.link(), self.fresh, form, is_closed=True)

    def address(self) -> None:
        self.correct("address", self.link(), self.pick(self.listed), 10 * self.fresh,
                     self.pick(("literal", "name")))

    def wrong_address(self) -> None:
        node = self.pick(self.listed)
        self.mistaken("address", self.link(), node, 10 * self.fresh,
                      self.pick(("literal", "unknown")), unequipped=node)

    def port(self) -> None:
        self.correct("port", self.link(), 5400 + 10 * self.fresh)

    def closed_port(self) -> None:
        self.mistaken("port", self.link(), 5400 + 10 * self.fresh, is_closed=True)

    def add_link(self) -> None:
        self.correct("add_link", self.fresh, self.pick(("literal", "name")),
                     self.pick((0, 5400 + 10 * self.fresh)))
        self.fail_over()

    def late_link(self) -> None:
        """The new link works only after the reload."""
        self.leave()
        unequipped = self.pick((0, *self.listed))
        self.edit("add_link", self.fresh, "literal", 0, unequipped=unequipped)
        if not unequipped:
            self.step("close_new", *self.machines)
        self.load()
        self.step("equip", *self.machines)
        self.checked("open")
        self.finish()
        self.fail_over()

    def remove_link(self) -> None:
        self.correct("remove_link", self.link())

    def remove_last_path(self) -> None:
        self.checked("close_old_links")
        self.mistaken("remove_link", -1)

    def key(self) -> None:
        self.correct("key", self.fresh, self.pick(("aes256", "aes256", "aes128", "none")))

    def version(self) -> None:
        self.leave(("", "stop", "isolate"))
        self.step("edit", "nothing")
        self.step("version", self.pick((-1, 5)))
        self.load(("", "some", "restart"))
        self.finish()

    def votes(self) -> None:
        self.correct("votes", self.pick(self.listed), self.pick((0, 2, 2, 4)))

    def expected_votes(self) -> None:
        self.mistaken("expected_votes", len(self.listed) + self.pick((1, 5)))

    def minority_votes(self) -> None:
        """A node that is cut off gives itself the majority, and the others never get that file."""
        node = self.pick(self.listed)
        self.checked("isolate", node)
        self.edit("votes", node, 9)
        self.step("copy", node)
        self.checked("reload", node)
        self.checked("outlast_leases")
        self.checked("heal")
        self.undo()
        self.checked("reload", node)

    def remove_node(self) -> None:
        node = self.pick(self.listed)
        self.checked("stop", node)
        self.listed.remove(node)
        self.leave(("", "stop", "isolate", "isolate"))
        self.edit("remove_node", node)
        self.load(("", "", "some"))
        self.finish()

    def add_node(self) -> None:
        node = self.machines[-1]
        self.leave()
        self.edit("votes", node, 1)
        self.load(("", "", "some"))
        self.listed.append(node)
        self.step("copy", node)
        self.checked("start", node)
        self.finish()
