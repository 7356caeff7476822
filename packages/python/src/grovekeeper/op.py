"""Operations for `Client.multi` and `Client.multi_read`. The arguments are those of the client's methods.

client.multi([op.check("/stock", version=3), op.set("/stock", "0"), op.create("/order-", sequential=True)])
"""

import math
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Protocol

from ._arguments import checked_condition, checked_data, checked_duration, checked_flag, checked_path
from ._conversion import encode_acl
from ._core.session_stream import SessionStream
from ._proto import coordination_pb2 as pb
from ._types import Acl, Data, Stat, WriteResult, Znode

__all__ = ["Operation", "Result", "check", "check_not_exists", "children", "create", "delete", "exists", "get", "set"]

Result = WriteResult | Znode | Stat | list[str] | int | None
"""The result of an operation: what the client's method of the same name returns, or None for a check."""


class _SessionHandle(Protocol):
    def _stream(self) -> SessionStream: ...


@dataclass(frozen=True, repr=False)
class Operation:
    """One operation of a transaction. Build it with a function of this module."""

    path: str
    _part: pb.MultiPart
    _session: _SessionHandle | None = None


def create(
    path: str,
    data: Data = b"",
    *,
    ephemeral: _SessionHandle | None = None,
    sequential: bool = False,
    container: bool = False,
    ttl: float | None = None,
    parents: bool = False,
    acl: Iterable[Acl] | None = None,
) -> Operation:
    """Creates a znode. All ephemeral znodes of one transaction must belong to the same session."""
    if ephemeral is not None and not hasattr(ephemeral, "_stream"):
        raise TypeError("ephemeral must be the Session that owns the znode; open one with client.session()")
    chosen = {
        pb.NODE_KIND_EPHEMERAL: ephemeral is not None,
        pb.NODE_KIND_CONTAINER: checked_flag("container", container),
        pb.NODE_KIND_TTL: ttl is not None,
    }
    kinds = [kind for kind, is_chosen in chosen.items() if is_chosen]
    if len(kinds) > 1:
        raise ValueError("a znode has one kind; pass only one of ephemeral, container and ttl")
    request = pb.CreateRequest(
        path=checked_path(path),
        data=checked_data(data),
        kind=kinds[0] if kinds else pb.NODE_KIND_PERSISTENT,
        sequential=checked_flag("sequential", sequential),
        ttl_ms=0 if ttl is None else math.ceil(checked_duration("ttl", ttl) * 1000),
        acl=encode_acl(acl),
        parents=checked_flag("parents", parents),
    )
    return Operation(path, pb.MultiPart(create=request), ephemeral)


def set(path: str, data: Data, *, version: int | None = None) -> Operation:
    """Replaces the data of a znode."""
    request = pb.SetDataRequest(
        path=checked_path(path), data=checked_data(data), version=checked_condition("version", version)
    )
    return Operation(path, pb.MultiPart(set_data=request))


def delete(
    path: str,
    *,
    version: int | None = None,
    expected_mzxid: int | None = None,
    subtree: bool = False,
    break_locks: bool = False,
) -> Operation:
    """Deletes a znode."""
    request = pb.DeleteRequest(
        path=checked_path(path),
        version=checked_condition("version", version),
        expected_mzxid=checked_condition("expected_mzxid", expected_mzxid),
        subtree=checked_flag("subtree", subtree),
        break_locks=checked_flag("break_locks", break_locks),
    )
    return Operation(path, pb.MultiPart(delete=request))


def check(path: str, *, version: int | None = None) -> Operation:
    """Fails the transaction unless the znode exists and, if `version` is given, has that version."""
    return Operation(
        path,
        pb.MultiPart(check=pb.CheckRequest(path=checked_path(path), version=checked_condition("version", version))),
    )


def check_not_exists(path: str) -> Operation:
    """Fails the transaction if the znode exists."""
    return Operation(path, pb.MultiPart(check_not_exists=pb.CheckNotExistsRequest(path=checked_path(path))))


def get(path: str) -> Operation:
    """Reads a znode."""
    return Operation(path, pb.MultiPart(get_data=pb.GetDataRequest(path=checked_path(path))))


def children(path: str) -> Operation:
    """Reads the sorted names of a znode's children."""
    return Operation(path, pb.MultiPart(get_children=pb.GetChildrenRequest(path=checked_path(path))))


def exists(path: str) -> Operation:
    """Reads a znode's Stat. Unlike `Client.exists`, it fails with NoNodeError if the znode is missing."""
    return Operation(path, pb.MultiPart(exists=pb.ExistsRequest(path=checked_path(path))))
