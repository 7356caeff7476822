"""Barriers, and double barriers."""

from __future__ import annotations

import contextlib
import json
import math
from functools import partial

from .._core.connection import Connection
from .._errors import BadVersionError, NodeExistsError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._session.watches import parent_of
from .changes import Changes
from .recipe import HoldKeeper, Recipe
from .znodes import child_of, create_containers, list_children, read_stat, read_znode

_MEMBER_TAG = "member-"


async def raise_barrier(connection: Connection, path: str, deadline: float) -> None:
    with contextlib.suppress(NodeExistsError):
        while True:
            try:
                await connection.send(
                    connection.new_write(pb.Request(create=pb.CreateRequest(path=path)), path, deadline)
                )
                return
            except NoNodeError:
                await create_containers(connection, parent_of(path), deadline)


class DeletionWait(Recipe):
    """Becomes ready once each of the znodes has been absent."""

    goal, obstacle = "the barrier did not open", "other callers keep it closed"

    def __init__(self, connection: Connection, path: str, wait: float, znodes: list[str]) -> None:
        super().__init__(connection, path, wait)
        self._znodes = znodes

    async def run(self) -> None:
        for znode in self._znodes:
            await self.keep_trying(partial(self._is_deleted, znode))
        self.ready = True

    async def _is_deleted(self, znode: str) -> bool:
        with Changes(self, znode) as changes:
            # The znode may just have been created through another replica.
            if await read_stat(self.connection, znode, linearizable=True) is None:
                return True
            await self.await_change(changes)
            return changes.count > 0


class MemberKeeper(HoldKeeper):
    """A member of a double barrier.

    One multi writes the list of a group's members into their znodes, and fails if any of them is gone or already in a
    group. A group therefore starts with all its members or not at all, and the next one can form meanwhile.
    """

    goal, obstacle = "the group did not form", "too few members have arrived"

    def __init__(self, connection: Connection, path: str, wait: float, size: int) -> None:
        super().__init__(connection, path, wait)
        self._size = size
        self.members: list[str] = []

    async def try_acquire(self) -> bool:
        if not await self.is_created(node := self.start_sequential_node(_MEMBER_TAG)):
            return False
        while self.held:
            with Changes(self, node.znode, (pb.EVENT_TYPE_NODE_DELETED, pb.EVENT_TYPE_NODE_DATA_CHANGED)) as changes:
                if (own := await read_znode(self.connection, node.znode)) is None:
                    break
                if own.data:
                    self.members = [child_of(self.path, name) for name in json.loads(own.data)]
                    return await self.await_grant()
                if not await self._form_group():
                    await self.await_change(changes)
        return False

    async def _form_group(self) -> bool:
        """Returns False if too few members are waiting."""
        children = (await list_children(self.connection, self.path, with_data=True)).entries
        waiting = [each for each in children if _MEMBER_TAG in each.name and each.stat.czxid and not each.stat.version]
        names = [each.name for each in sorted(waiting, key=lambda each: each.stat.czxid)[: self._size]]
        if len(names) < self._size:
            # Another member may have formed this caller's group since its znode was read.
            return all(child_of(self.path, each.name) != self.node.znode for each in waiting)
        request, data = pb.Request(), json.dumps(names).encode()
        for name in names:
            request.multi.parts.add(set_data=pb.SetDataRequest(path=child_of(self.path, name), data=data, version=0))
        with contextlib.suppress(NoNodeError, BadVersionError):
            await self.connection.write(request, self.path, math.inf)
        return True
