# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Lists of names for sentences."""


def some(words: list[str]) -> str:
    return ", ".join(words[:4]) + f" and {len(words) - 4} more" * (len(words) > 4)


def either(words: list[str]) -> str:
    return " or ".join(words[:4]) + f" or one of {len(words) - 4} more" * (len(words) > 4)
