"""Follows the leader of an election."""

from __future__ import annotations

from .._core.cache import Changes, SubtreeMirror
from .._core.connection import Connection
from .._types import Holder, Znode
from .lock_rules import parse_lock_node


def _is_candidate(znode: Znode) -> bool:
    return (node := parse_lock_node(znode.name)) is not None and node.kind != "instance"


class LeaderMirror(SubtreeMirror):
    """Only a change of the leader or of its data counts as a change."""

    def __init__(self, connection: Connection, path: str) -> None:
        super().__init__(connection, path, children_only=True)
        self.leader: Holder | None = None

    def _store_all(self, changes: Changes) -> bool:
        super()._store_all(changes)
        previous = self.leader
        if previous is None or any(path == previous.znode for path, _ in changes):
            oldest_first = sorted(self.children(self.path), key=lambda znode: znode.stat.czxid)
            first = next(filter(_is_candidate, oldest_first), None)
            self.leader = None if first is None else Holder(first.path, first.stat.czxid, first.data)
        return self.leader != previous
