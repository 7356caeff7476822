"""Follows the leader of an election."""

from __future__ import annotations

import math

from .._core.mirrors import Mirror
from .._proto import coordination_pb2 as pb
from .._types import Holder
from .changes import POLL_INTERVAL, Changes
from .lock_rules import first_candidate
from .znodes import child_of, list_children, read_znode


class LeaderMirror(Mirror):
    """While there is a leader, only its lock node is watched, so other candidates cost nothing."""

    leader: Holder | None = None

    @property
    def live(self) -> bool:
        return super().live and self.connection.main.core.watches.is_restored

    async def follow(self) -> None:
        with Changes(self, self.path, (pb.EVENT_TYPE_NODE_CHILDREN_CHANGED,)) as arrivals:
            if (name := first_candidate((await list_children(self.connection, self.path)).children)) is None:
                await self._show(None, arrivals)
                return
        znode = child_of(self.path, name)
        with Changes(self, znode, (pb.EVENT_TYPE_NODE_DELETED, pb.EVENT_TYPE_NODE_DATA_CHANGED)) as changes:
            if (found := await read_znode(self.connection, znode)) is not None:
                await self._show(Holder(znode, found.stat.czxid, found.data), changes)

    async def _show(self, leader: Holder | None, changes: Changes) -> None:
        """Publishes the leader, and waits for the next change."""
        changed, self.leader = leader != self.leader, leader
        self.publish(changed)
        await self.until(lambda: changes.has_fired, POLL_INTERVAL if changes.is_refused else math.inf)
