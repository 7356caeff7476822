"""Keeps a read that is resent from returning the effect of a later write."""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterator
from typing import Any

from google.protobuf.message import Message

from .._proto import coordination_pb2 as pb
from .queue import Request

_POLICY = "/zookeeper/access/"
_QUOTAS = "/zookeeper/quota/"
_WITHOUT_ZXID = ("set_acl", "advance_sequence", "policy")
"""The writes that can change a result without raising a zxid in its Stats."""
_CREATE_OR_DELETE = ("create", "put", "delete")
_READS_OF_ONE_ZNODE = ("exists", "get_data", "get_acl", "get_children")
"""The reads whose result has no data or Stat of another znode."""
_WITHOUT_EFFECT = (*_READS_OF_ONE_ZNODE, "check", "check_not_exists")


def mark_overtaken(unanswered: deque[Request], last_sequence: int) -> None:
    """Marks the reads that precede a write with a sequence number up to `last_sequence`."""
    later: set[tuple[str, str]] = set()
    for request in reversed(unanswered):
        if 0 < request.sequence <= last_sequence:
            for kind, prefix in _targets_of(pb.Request.FromString(request.operation)):
                later.add(("policy", "") if prefix == _POLICY else (kind, prefix))
        elif later and request.is_ordered and not request.is_write:
            request.overtaken_by = (*later.union(request.overtaken_by),)


def predates_later_writes(read: Request, answer: pb.Answer, zxid: int) -> bool:
    """Returns True if the answer cannot show a write that has overtaken the read. `zxid` precedes all those writes."""
    targets = list(_targets_of(pb.Request.FromString(read.operation)))
    results: list[Any] = list(answer.multi_read.results) or [answer] * len(targets)
    for (kind, prefix), result in zip(targets, results, strict=False):
        prefix = "" if prefix.startswith(_QUOTAS) else prefix
        if not read.is_strict and not _may_be_changed(read, kind, prefix):
            continue
        stats = list(_stats_of(result))
        if any(max(stat.mzxid, stat.pzxid) > zxid for stat in stats):
            return False
        # Without a Stat, nothing shows when the result last changed.
        kinds = _CREATE_OR_DELETE if kind == "get_ephemerals" else _WITHOUT_ZXID if stats else None
        if _has_related_write(read, prefix, kinds):
            return False
    # The usage of an ancestor's quota also changes with writes beside the path of the read.
    undated = [each.path for each in answer.list_quotas.quotas]
    undated += [node.path for node in answer.get_subtree.nodes if node.unreadable]
    prefixes = [_subtree_prefix(path) for path in undated]
    prefixes += [f"{targets[0][1]}{each.name}/" for each in answer.get_children.entries if not each.HasField("stat")]
    return not any(_has_related_write(read, prefix, None) for prefix in prefixes)


def _may_be_changed(read: Request, read_kind: str, prefix: str) -> bool:
    """Returns True if a later write can itself have changed the result of one operation."""
    needs_same_path = read_kind in _READS_OF_ONE_ZNODE and prefix != ""
    return any(
        prefix == written if kind == "set_data" and needs_same_path else _are_related(prefix, written)
        for kind, written in read.overtaken_by
        if kind not in _WITHOUT_EFFECT
    )


def _has_related_write(read: Request, prefix: str, kinds: Collection[str] | None) -> bool:
    return any((kinds is None or kind in kinds) and _are_related(prefix, path) for kind, path in read.overtaken_by)


def _are_related(first: str, second: str) -> bool:
    return first.startswith(second) or second.startswith(first)


def _subtree_prefix(path: str) -> str:
    return f"{path.rstrip('/')}/"


def _targets_of(request: Any) -> Iterator[tuple[str, str]]:
    """Yields the kind of each operation, and a prefix of the paths that it concerns, each followed by a slash."""
    kind = request.WhichOneof("operation")
    operation = getattr(request, kind)
    if kind in ("multi", "multi_read"):
        for part in operation.parts:
            yield from _targets_of(part)
    elif kind == "get_ephemerals":
        yield kind, operation.prefix
    elif kind == "get_children" and (operation.with_data or operation.with_stat):
        yield "get_children_with_stats", _subtree_prefix(operation.path)
    else:
        path = getattr(operation, "path", "")
        yield kind, path if getattr(operation, "sequential", False) else _subtree_prefix(path)


def _stats_of(message: object) -> Iterator[pb.Stat]:
    if isinstance(message, pb.Stat):
        yield message
    elif isinstance(message, Message):
        for field, value in message.ListFields():
            if field.message_type is not None:
                for each in [value] if isinstance(value, Message) else value:
                    yield from _stats_of(each)
