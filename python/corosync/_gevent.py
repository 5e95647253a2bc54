# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""After gevent's monkey patching, the threads of this package are greenlets of the calling thread.

They share its signal mask, and the program's signal handlers run in whichever of them is active.
"""

from __future__ import annotations

import sys
from collections.abc import Callable

SIGNAL_EXCEPTIONS = (KeyboardInterrupt, SystemExit)


def has_patched_threads() -> bool:
    """Return whether `threading` starts greenlets."""
    monkey = sys.modules.get("gevent.monkey")
    return monkey is not None and bool(monkey.is_module_patched("threading"))


def call_in_hub(function: Callable[..., object], *arguments: object) -> None:
    """Call the function soon.  The hub raises its SystemExit in the main greenlet."""
    sys.modules["gevent"].get_hub().loop.run_callback(function, *arguments)


def run(function: Callable[[], object]) -> None:
    """Be the body of a thread, which would swallow the exception of a signal handler."""
    try:
        function()
    except SIGNAL_EXCEPTIONS as stop:
        sys.modules["gevent"].get_hub().handle_system_error(type(stop), stop)
