"""Immutable values that the client accepts and returns."""

import enum
import json
from dataclasses import dataclass
from typing import Any, Literal

Data = str | bytes | bytearray | memoryview
"""The data of a znode. A string is stored as UTF-8."""

EventType = Literal["created", "deleted", "changed", "children"]
"""The type of a change. Only a watch that is not recursive reports `children`."""

LockNaming = Literal["curator", "kazoo"]
"""The library that must wait for a lock if it uses the same path. Grove's own locks wait for either."""

State = Literal["CONNECTING", "CONNECTED", "CONNECTED_READ_ONLY", "SUSPENDED", "EXPIRED", "AUTH_FAILED", "CLOSED"]
"""The state of a client's session. See `Client.state`."""

NodeKind = Literal["persistent", "ephemeral", "container", "ttl"]


class _Decodable:
    def _bytes(self) -> bytes:
        raise NotImplementedError

    @property
    def text(self) -> str:
        """The data, decoded as UTF-8. Raises UnicodeDecodeError if it is not valid UTF-8."""
        return self._bytes().decode()

    def json(self) -> Any:
        """Parses the data as JSON. Raises ValueError if it is not valid JSON."""
        return json.loads(self._bytes())


@dataclass(frozen=True)
class Stat:
    """The metadata of a znode."""

    czxid: int
    """The zxid of the creation."""
    mzxid: int
    """The zxid of the last data change."""
    pzxid: int
    """The zxid at which a child was last created or deleted."""
    ctime_ms: int
    """The creation time, in milliseconds since the Unix epoch."""
    mtime_ms: int
    """The time of the last data change, in milliseconds since the Unix epoch."""
    version: int
    """The number of data changes."""
    cversion: int
    """The number of changes to the list of children."""
    aversion: int
    """The number of ACL changes."""
    kind: NodeKind
    owner_session_id: int
    """The session that owns an ephemeral znode; otherwise 0."""
    ttl_ms: int
    """The time to live of a TTL znode; otherwise 0."""
    data_length: int
    num_children: int


@dataclass(frozen=True)
class Znode(_Decodable):
    """A znode as it was read. Null data, which ZooKeeper clients can store, reads as empty data."""

    path: str
    data: bytes
    stat: Stat

    @property
    def name(self) -> str:
        """The last component of the path."""
        return self.path.rpartition("/")[2]

    def _bytes(self) -> bytes:
        return self.data


@dataclass(frozen=True)
class WriteResult:
    """The result of a write to one znode."""

    path: str
    """The path, including the suffix of a sequential znode."""
    stat: Stat
    zxid: int
    """The zxid of the write. Another client can pass it as `min_zxid` to be sure to see the write."""


@dataclass(frozen=True)
class PutResult(WriteResult):
    """The result of `put`."""

    created: bool
    """True if the znode was created, False if it was updated."""


@dataclass(frozen=True)
class Subtree:
    """The result of `get_subtree`."""

    nodes: dict[str, Znode]
    """The readable znodes by path. A parent precedes its children."""
    unreadable: list[str]
    """The znodes that the client may not read. If an ACL denies READ, the descendants are not listed either."""
    cursor: bytes
    """A recursive watch from this cursor reports every change that `nodes` may lack, and may repeat some."""


@dataclass(frozen=True)
class Event(_Decodable):
    """One change that a watch reports. `text` and `json()` raise ValueError if `data` is None."""

    type: EventType
    path: str
    zxid: int
    cursor: bytes
    """The position after this event, from which any client can resume the watch."""
    data: bytes | None
    """The new data; None if it was not requested, if the event has none, or if `data_absent` is set."""
    stat: Stat | None
    """The Stat after the change, if the event has data."""
    previous_data: bytes | None
    """The data before the change, if it was requested and the server still retains it."""
    data_absent: bool
    """True if the data was requested but the server no longer retains it. Read the znode instead."""

    def _bytes(self) -> bytes:
        if self.data is None:
            cause = "the server no longer retains it" if self.data_absent else "it needs a write and with_data=True"
            raise ValueError(f"the event for {self.path} has no data: {cause}")
        return self.data


@dataclass(frozen=True)
class CacheChange:
    """A change to one znode of a cache."""

    path: str
    node: Znode | None
    """The znode after the change; None if it was deleted or is no longer readable."""
    previous: Znode | None
    """The znode before the change; None if it is new."""


@dataclass(frozen=True)
class Holder(_Decodable):
    """A leader or a service instance."""

    znode: str
    """The path of its lock node."""
    token: int
    """Its fencing token."""
    data: bytes

    def _bytes(self) -> bytes:
        return self.data


class Permission(enum.IntFlag):
    """The permissions of an ACL entry. Combine them with `|`."""

    READ = 1
    WRITE = 2
    CREATE = 4
    DELETE = 8
    ADMIN = 16
    ALL = 31


@dataclass(frozen=True)
class Identity:
    """An identity of the caller, such as `Identity("user", "bob")`."""

    scheme: str
    id: str


@dataclass(frozen=True)
class Acl:
    """An ACL entry, such as `Acl("world", "anyone", Permission.READ)`."""

    scheme: str
    id: str
    permissions: Permission


@dataclass(frozen=True)
class AclResult:
    """The result of `get_acl`."""

    acl: list[Acl]
    stat: Stat


@dataclass(frozen=True, kw_only=True)
class Quota:
    """Limits on the number of znodes and the data size of a subtree. None means unlimited. A soft limit only warns."""

    count_hard: int | None = None
    count_soft: int | None = None
    bytes_hard: int | None = None
    bytes_soft: int | None = None


@dataclass(frozen=True)
class QuotaUsage:
    """A quota and the current usage of its subtree."""

    path: str
    quota: Quota
    count: int
    bytes: int


@dataclass(frozen=True)
class ServerInfo:
    """The version and main limits of a replica."""

    version: str
    feature_level: int
    replica: int
    cluster_id: str | None
    max_data_bytes: int
    max_frame_bytes: int
    max_multi_parts: int
    max_subtree_deletions: int
    min_session_timeout_ms: int
    max_session_timeout_ms: int
