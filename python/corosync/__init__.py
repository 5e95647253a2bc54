# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Replicated state, process groups, database and quorum of a cluster.

    from corosync import Group, Message

    with Group("first") as group:
        group.send(b"hello")
        for event in group:
            if isinstance(event, Message):
                print(event.sender.node, event.data)

`corosync.aio` has the same for asyncio.
"""

from ._status import ReplicaCause, ReplicaClosed, ReplicaStart, ReplicaState, ReplicaStatus
from .database import Change, ChangeKind, Changes, Database, KeyMissingError, Type, Value
from .errors import AccessError, BadFlagsError, BadHandleError, BadOperationError, BusyError
from .errors import ContextNotFoundError, CorosyncError, ExistError, FailedOperationError
from .errors import InitError, InterruptError, InvalidParameterError, MessageError
from .errors import NameNotFoundError, NameTooLongError, NoDaemonError, NoMemoryError
from .errors import NoResourcesError, NoSectionsError, NoSpaceError, NotExistError
from .errors import NotSupportedError, QueueFullError, QueueNotAvailableError, SecurityError
from .errors import TimedOutError, TooBigError, TooManyGroupsError, TryAgainError, VersionError
from .errors import NotAppliedError, OutcomeUnknownError, ReplicaStoppedError
from .group import Group, GroupEvent, Member, Membership, Message, QuorumGroup, Reason, groups
from .quorum import Quorum, QuorumState, VoteFlags, VoteInfo, Votes
from .replica import Replica

__version__ = "0.7.0"

__all__ = [
    "AccessError", "BadFlagsError", "BadHandleError", "BadOperationError", "BusyError", "Change",
    "ChangeKind", "Changes", "ContextNotFoundError", "CorosyncError", "Database", "ExistError",
    "FailedOperationError", "Group", "GroupEvent", "InitError", "InterruptError",
    "InvalidParameterError", "KeyMissingError", "Member", "Membership", "Message", "MessageError",
    "NameNotFoundError", "NameTooLongError", "NoDaemonError", "NoMemoryError", "NoResourcesError",
    "NoSectionsError", "NoSpaceError", "NotAppliedError", "NotExistError", "NotSupportedError",
    "OutcomeUnknownError", "QueueFullError", "QueueNotAvailableError", "Quorum", "QuorumGroup",
    "QuorumState", "Reason", "Replica", "ReplicaCause", "ReplicaClosed", "ReplicaStart",
    "ReplicaState", "ReplicaStatus", "ReplicaStoppedError", "SecurityError", "TimedOutError",
    "TooBigError", "TooManyGroupsError", "TryAgainError", "Type", "Value", "VersionError",
    "VoteFlags", "VoteInfo", "Votes", "groups",
]
