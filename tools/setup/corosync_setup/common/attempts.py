# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Runs pieces of work of which none may prevent the later ones."""
from typing import Callable

from .. import Failure


class Attempts:
    def __init__(self) -> None:
        self.errors: list[str] = []

    def make(self, work: Callable[..., object], *arguments: object) -> bool:
        """Returns whether the work has succeeded."""
        try:
            work(*arguments)
        except (Failure, OSError) as error:
            self.errors.append(str(error))
            return False
        return True

    def check(self) -> None:
        """A host that is lost gives the same error for each attempt, which is reported once."""
        if self.errors:
            raise Failure("\n".join(dict.fromkeys(self.errors)))
