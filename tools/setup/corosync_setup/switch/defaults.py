# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds what a file leaves to defaults in which the two daemons differ.

A switch edits no corosync.conf, because a rollback needs it, and it may belong to Proxmox.
"""
import re
import secrets

from .. import Failure
from ..cluster import keys_read
from ..common.checks import Check, Refusal
from ..common.constants import VOTEQUORUM
from ..common.edit import Text
from ..common.sides import OURS
from ..options import Options
from ..run import names
from ..settings import Settings
from ..steps.load import KEY_BYTES


def _refusal(text: str) -> Refusal:
    return Refusal(Check.SWITCH_OBSTACLE, f"{text}\nNothing was changed.")


def key_find(files: list[Settings]) -> str | None:
    """Returns the key for the nodes that lack it, or None if they need none.

    Corosync 3 may not use the key of a file that leaves encryption to the default.
    """
    if not files[0].has_key_file:
        return None
    keys = dict(zip((file.host for file in files), keys_read(files)))
    holders = [host for host in keys if keys[host] is not None]
    for host in holders:
        if keys[host] != keys[holders[0]]:
            raise _refusal(f"The keys of {holders[0].name} and {host.name} differ. Copy the right "
                           "one to all nodes.")
    lacking = [host for host in keys if host not in holders]
    if not lacking:
        return None
    if files[0].names_encryption:
        raise _refusal(f"The key file is missing on {names(lacking)}. " + (
            f"Copy it from {holders[0].name}." if holders
            else "Create it with corosync-keygen on one node, and copy it to the others."))
    return keys[holders[0]] if holders else secrets.token_hex(KEY_BYTES)


def _encrypts_by_default(banner: str) -> bool:
    """The banner is from `corosync -v`.  Only a build that cannot run without a cipher does."""
    ciphers = re.search(r"crypto ciphers:(.*)", banner)
    return ciphers is not None and "none" not in ciphers[1].split()


def _their_value(text: Text, key: str) -> str | None:
    """For Corosync 3, keys are case-sensitive, and quotes and comments belong to the value."""
    items = [item for item in text.find(f"totem.{key}") if item.name == key]
    return text.value(items[-1]) if items else None


def _theirs_encrypts(file: Settings, banner: str) -> bool:
    text = Text(file.text)
    if (cipher := _their_value(text, "crypto_cipher")) is not None:
        return cipher != "none"
    return _their_value(text, "secauth") == "on" or (
        _encrypts_by_default(banner) and file.keys.get("totem.transport", "knet") == "knet")


def encryption_check(file: Settings, their_banner: str) -> None:
    """Refuses a way back that would end the encryption for which the file asks."""
    if file.names_encryption and file.is_encrypted and not _theirs_encrypts(file, their_banner):
        raise _refusal(f"The file of {file.host.name} asks for encryption in a spelling that the "
                       "distribution's daemon ignores, so it would not encrypt. In the section "
                       "totem, write exactly 'crypto_cipher: aes256' and 'crypto_hash: sha256' on "
                       "all nodes, or none for both.")


def encryption_remark(file: Settings, their_banner: str, goal: str) -> str | None:
    if file.names_encryption or not file.is_encrypted or _theirs_encrypts(file, their_banner):
        return None
    if goal == OURS:
        return "Note: corosync.conf says nothing about encryption, so the new daemon encrypts."
    return ("Warning: corosync.conf says nothing about encryption, so the distribution's daemon "
            "does not encrypt. With knet, 'crypto_cipher: aes256' and 'crypto_hash: sha256' in the "
            "section totem prevent that.")


def provider_check(options: Options, content: str) -> bool:
    """Returns whether only our daemon uses votequorum with this file."""
    text = Text(content)
    written = [text.bare_value(item) for item in text.find("quorum.provider")]
    name = written[-1] if written else None
    if name not in (None, VOTEQUORUM, "corosync_ykd"):
        raise _refusal(f"The distribution's daemon does not start with the quorum provider "
                       f"{name!r}. Write 'provider: {VOTEQUORUM}' on all nodes, or delete the "
                       "line.")
    with options.checking(Check.CHANGED_PROVIDER):
        if name != VOTEQUORUM:
            theirs = "uses YKD" if name else "gives quorum to each partition"
            raise Failure(f"With this file, the distribution's daemon {theirs}, but ours uses "
                          "votequorum, which stops the programs of a minority. For votequorum with "
                          f"both, write 'provider: {VOTEQUORUM}' in the section quorum on all "
                          "nodes.")
    return name != VOTEQUORUM
