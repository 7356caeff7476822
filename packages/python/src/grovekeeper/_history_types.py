"""Immutable values that `Client.history` accepts and returns."""

from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from ._errors import NoAuthError
from ._types import Acl, Identity, Stat, _Decodable

Moment = int | datetime
"""A state of the tree: the one after the write with a zxid, or at a time. A naive datetime is local time."""

ChangeType = Literal["created", "deleted", "changed", "acl_changed", "sequence_advanced"]
ChangeCause = Literal["write", "session_closed", "session_expired", "cluster"]
RestoreAction = Literal[
    "create", "overwrite", "delete", "keep_changed", "keep_newer", "skip_ephemeral", "conflict", "failed"
]


@dataclass(frozen=True)
class HistoryPoint:
    """A state of the tree."""

    zxid: int
    time: datetime


@dataclass(frozen=True)
class HistoryRange:
    """A period, including both ends."""

    first: HistoryPoint
    last: HistoryPoint


@dataclass(frozen=True)
class HistoryInfo:
    """What one replica retains."""

    replica: int
    ranges: list[HistoryRange]
    """The retained periods, oldest first."""
    disk_bytes: int
    inactive_reason: str
    """Why the replica is not recording history; empty while it is recording."""


@dataclass(frozen=True)
class PastZnode(_Decodable):
    """A znode as it was at some moment. If it is `unreadable`, `text` and `json()` raise NoAuthError."""

    path: str
    data: bytes
    stat: Stat | None
    """None if the client may know the znode's name but may not read it."""
    acl: list[Acl]
    """The ACL, without credential hashes."""

    @property
    def unreadable(self) -> bool:
        """True if the client may not read the znode. Then `data` and `acl` are empty, and `stat` is None."""
        return self.stat is None

    def _bytes(self) -> bytes:
        if self.unreadable:
            raise NoAuthError("the client may not read this state of the znode; check `unreadable` first", self.path)
        return self.data


@dataclass(frozen=True)
class Change:
    """One change to one znode. The changes of one write share its zxid."""

    type: ChangeType
    path: str
    zxid: int
    time: datetime
    cause: ChangeCause
    session_id: int
    """The session that made the change, or 0."""
    identities: list[Identity]
    """The writer's identities, if they are known and the client had ADMIN permission on the znode."""
    before: PastZnode | None
    """None for a creation."""
    after: PastZnode | None
    """None for a deletion."""
    cursor: bytes
    """Pass it as `before` to list the older changes."""


@dataclass(frozen=True)
class ChangePage:
    """The result of `History.changes`."""

    changes: list[Change]
    """The changes, newest first."""
    range: HistoryRange
    """The period that was searched."""
    has_more: bool
    """True if the limit ended the page and there are older changes."""


@dataclass(frozen=True)
class Difference:
    """A znode that was created, deleted or recreated between two moments, or whose data or ACL differs."""

    path: str
    before: PastZnode | None
    after: PastZnode | None
    data_differs: bool
    acl_differs: bool


@dataclass(frozen=True)
class RestoreStep:
    """What a restore did, or would do, with one znode."""

    path: str
    action: RestoreAction
    reason: str


@dataclass(frozen=True)
class RestoreResult:
    """The result of `History.restore`."""

    steps: list[RestoreStep]
    range: HistoryRange
    """`first` is the restored state, and `last` is the state with which it was compared."""

    @property
    def unrestored(self) -> list[RestoreStep]:
        """The znodes that still differ from the moment because they changed since, or could not be written."""
        return [step for step in self.steps if step.action in ("keep_changed", "conflict", "failed")]
