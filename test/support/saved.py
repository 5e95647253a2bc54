# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A corosync.conf as editors save it."""


def saved_variants(text: str) -> list[bytes]:
    """The text must have the value corosync_votequorum."""
    quoted = text.replace("corosync_votequorum", "\u201ccorosync_votequorum\u201d")
    assert quoted != text
    commented = f"# note: \u201cold\u201d\n{text}"
    return [*(text.replace("\n", end).encode() for end in ("\r\n", "\r")),
            *(text.encode(name) for name in ("utf-8-sig", "utf-16", "utf-16-be")),
            *(each.encode(name) for each in (quoted, commented) for name in ("utf-8", "cp1252"))]
