"""Barriers, and double barriers."""

import contextlib
import uuid

from .._core.connection import Connection
from .._errors import NodeExistsError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._proto import recipe_pb2
from .._session.watches import parent_of
from .changes import Changes
from .participant import HoldKeeper
from .recipe import Recipe
from .service import call, session_options
from .znodes import create_chroot, read_stat


async def raise_barrier(connection: Connection, path: str, deadline: float) -> None:
    request, parent = pb.Request(create=pb.CreateRequest(path=path, for_recipe=True)), parent_of(path)
    containers = pb.CreateRequest(path=parent, kind=pb.NODE_KIND_CONTAINER, parents=True, for_recipe=True)
    with contextlib.suppress(NodeExistsError):
        # An empty container can be deleted at any time.
        while True:
            try:
                await connection.send(connection.new_write(request, path, deadline))
                return
            except NoNodeError:
                await create_chroot(connection, deadline)
                with contextlib.suppress(NodeExistsError):
                    await connection.write(pb.Request(create=containers), parent, deadline)


class DeletionWait(Recipe):
    """Becomes ready once the znode has been absent."""

    goal, obstacle = "the barrier did not open", "other callers keep it closed"

    async def run(self) -> None:
        await self.keep_trying(self.is_open)
        self.ready = True

    async def is_open(self) -> bool:
        with Changes(self, self.path) as changes:
            # The znode may just have been created through another replica.
            if await read_stat(self.connection, self.path, linearizable=True) is None:
                return True
            await self.await_change(changes)
            return changes.has_event


class MemberKeeper(HoldKeeper):
    """A member of a double barrier."""

    goal, obstacle = "the group did not form", "too few members have arrived"
    group: int

    def __init__(self, connection: Connection, path: str, wait: float, size: int) -> None:
        super().__init__(connection, path, wait)
        self._size = size

    async def enter(self) -> recipe_pb2.EnterBarrierResponse:
        request = recipe_pb2.EnterBarrierRequest(**self.caller, members=self._size, wait_ms=self.wait_ms())
        request.call.zxid_before_first_attempt = self.first_zxid
        response = await call(self.connection, "EnterBarrier", request, recipe_pb2.EnterBarrierResponse)
        self.group = response.group
        return response

    async def leave(self) -> None:
        request = recipe_pb2.LeaveBarrierRequest(**self.caller)
        await call(self.connection, "LeaveBarrier", request, recipe_pb2.LeaveBarrierResponse)


class DepartureWait(DeletionWait):
    """Becomes ready once the whole group of a member has left."""

    def __init__(self, member: MemberKeeper) -> None:
        super().__init__(member.connection, member.path, member.wait_limit)
        self.is_established = True
        # The member's own ID could make it leave before its writes have taken effect.
        self._request = recipe_pb2.LeaveBarrierRequest(path=self.path, id=uuid.uuid4().hex, group=member.group)

    async def is_open(self) -> bool:
        self._request.call.CopyFrom(await session_options(self.connection))
        self._request.wait_ms = self.wait_ms()
        if (await call(self.connection, "LeaveBarrier", self._request, recipe_pb2.LeaveBarrierResponse)).remaining:
            self.note_blocked()
            return False
        await self.connection.catch_up()
        return True
