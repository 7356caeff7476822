"""Follows the leader of an election."""

import math
import re

from .._core.mirrors import Mirror
from .._proto import coordination_pb2 as pb
from .._types import Holder
from .changes import POLL_INTERVAL, Changes
from .znodes import child_of, list_children, read_znode

_SEQUENCE = r"(-[0-9]{9,10}|[0-9]{10})\Z"
_CANDIDATE = re.compile(r"(?:lock-|latch-|__(?:r?lock|READ|WRIT)__|permits-[0-9]{1,10}-)" + _SEQUENCE)
_INSTANCE = re.compile("instance-" + _SEQUENCE)


def _oldest(pattern: re.Pattern[str], names: list[str]) -> str | None:
    """Compares the differences of sequence numbers as int32, which keeps their order when they wrap around."""
    nodes = [(int(match[1]), name) for name in names if (match := pattern.search(name))]
    return min(nodes, key=lambda node: (node[0] - nodes[0][0] + 2**31) % 2**32)[1] if nodes else None


class LeaderMirror(Mirror):
    """While there is a leader, only its lock node is watched, so other candidates cost nothing."""

    leader: Holder | None = None

    async def follow(self) -> None:
        with Changes(self, self.path, (pb.EVENT_TYPE_NODE_CHILDREN_CHANGED,)) as arrivals:
            names = await list_children(self.connection, self.path)
            if (name := _oldest(_CANDIDATE, names)) is None:
                # The oldest instance of a service stands in for the leader, until a candidate arrives.
                await self._follow_holder(_oldest(_INSTANCE, names), arrivals)
                return
        await self._follow_holder(name)

    async def _follow_holder(self, name: str | None, *others: Changes) -> None:
        if name is None:
            await self._show(None, *others)
            return
        znode = child_of(self.path, name)
        with Changes(self, znode, (pb.EVENT_TYPE_NODE_DELETED, pb.EVENT_TYPE_NODE_DATA_CHANGED)) as changes:
            if (found := await read_znode(self.connection, znode)) is not None:
                await self._show(Holder(znode, found.stat.czxid, found.data), changes, *others)

    async def _show(self, leader: Holder | None, *watches: Changes) -> None:
        """Publishes the leader, and waits for the next change."""
        changed, self.leader = leader != self.leader, leader
        self.publish(changed)
        timeout = POLL_INTERVAL if any(each.is_refused for each in watches) else math.inf
        await self.until(lambda: any(each.has_fired for each in watches), timeout)
