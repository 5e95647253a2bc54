# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""One exception for each error code of the C libraries.

All of them are a `CorosyncError`.  Many are also the exception of Python that means the same, so
`except PermissionError` and `except TimeoutError` work as usual.
"""

from __future__ import annotations

from typing import ClassVar

CS_OK = 1
CS_ERR_LIBRARY = 2
CS_ERR_TIMEOUT = 5
CS_ERR_TRY_AGAIN = 6
CS_ERR_INVALID_PARAM = 7
CS_ERR_ACCESS = 11
CS_ERR_NOT_EXIST = 12
CS_ERR_EXIST = 14
CS_ERR_BAD_OPERATION = 20
CS_ERR_FAILED_OPERATION = 21
CS_ERR_NO_SECTIONS = 27


class CorosyncError(Exception):
    """A call failed.  `code` is the number that the C library returned."""

    name: ClassVar[str] = "unknown error"
    reason: ClassVar[str] = "the library returned an unknown error"

    def __init__(self, what: str, code: int = 0, reason: str | None = None) -> None:
        super().__init__(f"{what}: {reason or self.reason} ({self.name})")
        self.code = code
        self._arguments = (what, code, reason)

    def __reduce__(self) -> tuple[type[CorosyncError], tuple[str, int, str | None]]:
        """Make the same exception again in another process, as `concurrent.futures` does."""
        return type(self), self._arguments


class NoDaemonError(CorosyncError, ConnectionError):
    """No daemon runs, it ended, or it has disconnected a program that did not read its events.

    Make a new object to connect again.
    """

    name = "CS_ERR_LIBRARY"
    reason = "the daemon is not running, or has exited"


class VersionError(CorosyncError):
    """The libraries and the daemon belong to different products."""

    name = "CS_ERR_VERSION"
    reason = "the libraries and the running daemon do not belong together"


class InitError(CorosyncError):
    """The service could not start."""

    name = "CS_ERR_INIT"
    reason = "the service could not start"


class TimedOutError(CorosyncError, TimeoutError):
    """The daemon did not answer in time.  It may still carry out the call."""

    name = "CS_ERR_TIMEOUT"
    reason = "the daemon did not answer in time"


class TryAgainError(CorosyncError, TimeoutError):
    """The call was not possible within its timeout, and nothing was done."""

    name = "CS_ERR_TRY_AGAIN"
    reason = "this is not possible now; try again later"


class InvalidParameterError(CorosyncError, ValueError):
    """A value is out of its range."""

    name = "CS_ERR_INVALID_PARAM"
    reason = "a value is not valid"


class NoMemoryError(CorosyncError, MemoryError):
    """There is not enough memory, here or in the daemon."""

    name = "CS_ERR_NO_MEMORY"
    reason = "there is not enough memory"


class BadHandleError(CorosyncError, ValueError):
    """The object was closed, or belongs to the parent process of a fork()."""

    name = "CS_ERR_BAD_HANDLE"
    reason = "it was closed, or belongs to the parent process"


class BusyError(CorosyncError):
    """Another operation is in progress."""

    name = "CS_ERR_BUSY"
    reason = "another operation is in progress"


class AccessError(CorosyncError, PermissionError):
    """The daemon does not permit this to the user.  See `uidgid` in corosync.conf(5)."""

    name = "CS_ERR_ACCESS"
    reason = ("the daemon does not permit it to this user: run it as root, or see uidgid in "
              "corosync.conf(5)")


class NotExistError(CorosyncError, LookupError):
    """There is no such thing, or this process is not a member of the group."""

    name = "CS_ERR_NOT_EXIST"
    reason = "it does not exist"


class NameTooLongError(CorosyncError, ValueError):
    """The length of the name, or one of its characters, is not allowed."""

    name = "CS_ERR_NAME_TOO_LONG"
    reason = "its length or one of its characters is not allowed"


class ExistError(CorosyncError):
    """It exists already, or this process is already a member of the group."""

    name = "CS_ERR_EXIST"
    reason = "it exists already"


class NoSpaceError(CorosyncError):
    """The database is full."""

    name = "CS_ERR_NO_SPACE"
    reason = "there is no space left"


class InterruptError(CorosyncError, InterruptedError):
    """The call was interrupted."""

    name = "CS_ERR_INTERRUPT"
    reason = "it was interrupted"


class NameNotFoundError(CorosyncError, LookupError):
    """There is no node or service with this name or number."""

    name = "CS_ERR_NAME_NOT_FOUND"
    reason = "there is no such name or number"


class NoResourcesError(CorosyncError):
    """There are too many connections, groups or open files."""

    name = "CS_ERR_NO_RESOURCES"
    reason = ("there are too many connections (system.client_limit in corosync.conf), group "
              "members or open files")


class NotSupportedError(CorosyncError, NotImplementedError):
    """The daemon does not offer this."""

    name = "CS_ERR_NOT_SUPPORTED"
    reason = "the daemon does not offer it"


class BadOperationError(CorosyncError):
    """The operation is not allowed in this state."""

    name = "CS_ERR_BAD_OPERATION"
    reason = "it is not allowed in this state"


class FailedOperationError(CorosyncError):
    """The operation was tried and failed."""

    name = "CS_ERR_FAILED_OPERATION"
    reason = "it was tried and failed"


class MessageError(CorosyncError):
    """A message between the library and the daemon was not valid."""

    name = "CS_ERR_MESSAGE_ERROR"
    reason = "a message was not valid"


class QueueFullError(CorosyncError):
    """A queue is full."""

    name = "CS_ERR_QUEUE_FULL"
    reason = "a queue is full"


class QueueNotAvailableError(CorosyncError):
    """A queue is not available."""

    name = "CS_ERR_QUEUE_NOT_AVAILABLE"
    reason = "a queue is not available"


class BadFlagsError(CorosyncError, ValueError):
    """A flag is not known."""

    name = "CS_ERR_BAD_FLAGS"
    reason = "a flag is not known"


class TooBigError(CorosyncError, ValueError):
    """The message or value is too large."""

    name = "CS_ERR_TOO_BIG"
    reason = "it is too large"


class NoSectionsError(CorosyncError):
    """An iteration is at its end."""

    name = "CS_ERR_NO_SECTIONS"
    reason = "there are no more"


class ContextNotFoundError(CorosyncError, LookupError):
    """The context is not known."""

    name = "CS_ERR_CONTEXT_NOT_FOUND"
    reason = "the context is not known"


class TooManyGroupsError(CorosyncError):
    """There are too many groups."""

    name = "CS_ERR_TOO_MANY_GROUPS"
    reason = "there are too many groups"


class SecurityError(CorosyncError, PermissionError):
    """The caller could not be identified."""

    name = "CS_ERR_SECURITY"
    reason = "the caller could not be identified"


class NotAppliedError(TryAgainError):
    """No replica has applied the command, and none ever will.  It can be submitted again."""

    reason = "the request was not applied"


class OutcomeUnknownError(CorosyncError):
    """The command is applied once by all replicas, or by none.  A read after a barrier tells.

    This is no `TimeoutError`, because a program that retries after one could apply it twice.
    """

    name = "CS_ERR_TIMEOUT"
    reason = "it is unknown whether the request is applied"


class ReplicaStoppedError(FailedOperationError):
    """The replica has stopped.  `__cause__` is the exception of its callback, if any."""

    reason = "it has stopped"


_CLASSES: dict[int, type[CorosyncError]] = {
    2: NoDaemonError,
    3: VersionError,
    4: InitError,
    CS_ERR_TIMEOUT: TimedOutError,
    CS_ERR_TRY_AGAIN: TryAgainError,
    CS_ERR_INVALID_PARAM: InvalidParameterError,
    8: NoMemoryError,
    9: BadHandleError,
    10: BusyError,
    CS_ERR_ACCESS: AccessError,
    CS_ERR_NOT_EXIST: NotExistError,
    13: NameTooLongError,
    CS_ERR_EXIST: ExistError,
    15: NoSpaceError,
    16: InterruptError,
    17: NameNotFoundError,
    18: NoResourcesError,
    19: NotSupportedError,
    CS_ERR_BAD_OPERATION: BadOperationError,
    CS_ERR_FAILED_OPERATION: FailedOperationError,
    22: MessageError,
    23: QueueFullError,
    24: QueueNotAvailableError,
    25: BadFlagsError,
    26: TooBigError,
    CS_ERR_NO_SECTIONS: NoSectionsError,
    28: ContextNotFoundError,
    30: TooManyGroupsError,
    100: SecurityError,
}


def error_from(code: int, what: str) -> CorosyncError:
    """Return the exception for an error code.  `what` says what was tried."""
    return _CLASSES.get(code, CorosyncError)(what, code)


def check(code: int, what: str) -> None:
    """Raise the exception for `code` unless it is CS_OK."""
    if code != CS_OK:
        raise error_from(code, what)
