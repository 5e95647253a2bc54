# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads the packages that the command sends to the hosts."""
import base64
from pathlib import Path

from .. import Failure


def directory_read(directory: Path) -> dict[str, str]:
    """Returns the packages in base64, by the names of their files."""
    try:
        return {file.name: base64.b64encode(file.read_bytes()).decode()
                for file in directory.iterdir()
                if file.suffix == ".deb" and "-dbgsym_" not in file.name}
    except OSError as error:
        raise Failure(f"{error.filename} cannot be read: {error.strerror}.") from None
