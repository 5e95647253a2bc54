# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Recognises a host that is up, but does not let the user in.

Another address of that host would only repeat the failure, and sshd may then refuse this machine
for a while (PerSourcePenalties).
"""
import re
from typing import NamedTuple

REMEDIES = {
    r"sudo: a password is required":
        "Let the user run sudo without a password on each node (NOPASSWD in sudoers), or use the "
        "account root.",
    # Without the list of methods, these words come from a firewall.
    r"Permission denied \(|Too many authentication failures":
        "Give the account your public key on each node, for example with ssh-copy-id, or name "
        "another account with --user."}


class Denial(NamedTuple):
    line: str
    remedy: str


def denial_find(errors: str) -> Denial | None:
    """Returns the last line in which ssh or sudo denies the login, with its remedy.

    The search runs backwards, because the output may begin with the banner of the host.
    """
    for line in reversed(errors.splitlines()):
        for pattern, remedy in REMEDIES.items():
            if re.search(pattern, line) and not line.startswith("debug"):
                return Denial(line, remedy)
    return None
