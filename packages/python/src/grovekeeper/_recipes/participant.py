"""Waits for an item of a queue or a place in a group, which the server keeps under a random ID."""

import asyncio
import math
import uuid
from collections.abc import Awaitable, Callable
from typing import Any

from .._core.connection import Connection
from .._core.owned_node import DELETED, MAX_REMOVAL_PAUSE, RELEASED, OwnedNode
from .._core.status import FinalOutcomeUnknownError
from .._errors import BadArgumentsError, GroveError, UnimplementedError
from .._proto import recipe_pb2 as pb
from .recipe import HoldKeeper
from .service import session_options


class _ServedNode(OwnedNode):
    """Stands for an ID from before its first call, because a call without a response may have created znodes."""

    def __init__(self, connection: Connection, release: Callable[[], Awaitable[object]], on_end: Callable[[], None]):
        super().__init__(connection.nodes, on_end)
        self._connection = connection
        self._release = release
        with connection.mutex:
            connection.nodes.owned.add(self)

    def remove(self) -> None:
        self.is_unwanted = True
        self.end(RELEASED)
        if not self.settled.done() and self._first_removal.acquire(blocking=False):
            self._connection.scope.shielded(self._keep_releasing())

    def forget(self, reason: str) -> None:
        if reason == DELETED:
            # The ID can have another znode.
            self.end(reason)
            self.remove()
        else:
            super().forget(reason)

    async def _keep_releasing(self) -> None:
        pause = 0.125
        await self._connection.settle_writes(math.inf)
        while not self.settled.done():
            try:
                await self._release()
            except BadArgumentsError, UnimplementedError:
                pass  # The first call was rejected for the same reason.
            except GroveError:
                await asyncio.sleep(pause := min(2 * pause, MAX_REMOVAL_PAUSE))
                continue
            with self._connection.mutex:
                self.forget(RELEASED)


class Participant(HoldKeeper):
    caller: dict[str, Any]
    """The fields that all requests of the current ID share."""
    first_zxid: int
    """A zxid from before the ID's first call. It keeps a call that is delayed beyond the release from taking effect."""

    async def enter(self) -> pb.TakeItemResponse | pb.EnterBarrierResponse:
        raise NotImplementedError

    async def leave(self) -> None:
        raise NotImplementedError

    async def try_acquire(self) -> bool:
        # An earlier ID must be gone, so that a barrier does not count this caller twice.
        self.on_stop(RELEASED)
        await self.clean_up()
        await self.connection.settle_writes(math.inf)
        options = await session_options(self.connection)
        self.caller = {"path": self.path, "id": uuid.uuid4().hex, "call": options}
        self.node = _ServedNode(self.connection, self.leave, self.on_node_end)
        self.first_zxid = self.connection.queue.zxid
        try:
            while (response := await self.enter()).state == pb.HOLD_STATE_QUEUED:
                self.note_blocked()
        except FinalOutcomeUnknownError:
            return False
        if response.state != pb.HOLD_STATE_HELD:
            return False
        chroot = self.connection.chroot
        self.node.token, self.node.znode = (
            response.token,
            chroot.to_client(response.znode) if chroot else response.znode,
        )
        await self.connection.catch_up()
        return await self.await_grant()
