"""Keeps a read that is resent from returning the effect of a later write."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator

from google.protobuf.message import Message

from .._proto import coordination_pb2 as pb
from .queue import Request


def mark_overtaken(unanswered: deque[Request], last_sequence: int) -> None:
    """Marks the reads that precede a write with a sequence number up to `last_sequence`."""
    is_applied = is_hidden = False
    for request in reversed(unanswered):
        if 0 < request.sequence <= last_sequence:
            is_applied, is_hidden = True, is_hidden or request.hides_change
        elif is_applied and not request.is_write:
            request.is_overtaken = True
            request.hides_change |= is_hidden


def is_unchanged_since(answer: pb.Answer, zxid: int) -> bool:
    """Returns True if the Stats of an answer prove that the read would have had the same result at a zxid."""
    is_incomplete = (
        answer.code
        or any(part.code for part in answer.multi_read.results)
        or any(node.unreadable for node in answer.get_subtree.nodes)
        or (answer.HasField("get_acl") and answer.get_acl.stat.aversion)
    )
    return not is_incomplete and 0 <= max((max(s.mzxid, s.pzxid) for s in _stats_of(answer)), default=-1) <= zxid


def _stats_of(message: object) -> Iterator[pb.Stat]:
    if isinstance(message, pb.Stat):
        yield message
    elif isinstance(message, Message):
        for field, value in message.ListFields():
            if field.message_type is not None:
                for each in [value] if isinstance(value, Message) else value:
                    yield from _stats_of(each)
