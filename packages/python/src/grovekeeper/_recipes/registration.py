"""The registration of a service instance."""

import math

from .._core.connection import Connection
from .._core.owned_node import OwnedNode
from .._core.resource import Resource
from .._core.runtime import now
from .._errors import DataTooLargeError, GroveError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._proto import recipe_pb2
from .changes import Changes
from .lock import HoldCaller
from .znodes import is_session_end, read_znode


class InstanceKeeper(HoldCaller):
    """Keeps a service instance registered, and restores its znode whenever that is lost or overwritten."""

    start_timed_out = Resource.start_timed_out

    def __init__(self, connection: Connection, path: str, data: bytes) -> None:
        super().__init__(connection, path)
        self.request = recipe_pb2.HoldRequest(kind=recipe_pb2.HOLD_KIND_INSTANCE, data=data)
        self._requested = self._stored = 0

    @property
    def znode(self) -> str | None:
        node = self.node
        return None if node is None or node.end_reason() is not None else node.znode or None

    async def run(self) -> None:
        while True:
            try:
                if await self._store():
                    self.ready = True
                    self.notify()
                    await self._watch_data(self.node)
            except GroveError as error:
                if is_session_end(error):
                    continue
                if not self.ready:
                    raise
                self.error = error
                self.notify()
                await self.pause_after(error, "keep an instance registered at")

    async def update(self, data: bytes, deadline: float) -> None:
        if self.stopped:
            self.raise_error()
        if len(data) > self.connection.info.max_data_bytes:
            raise DataTooLargeError("", self.path)
        self.request.data = data
        self._requested += 1
        requested = self._requested
        self.notify()
        await self.wait(lambda: self._stored >= requested, deadline - now())

    async def _watch_data(self, node: OwnedNode) -> None:
        """Returns once the node has ended, or its data must be stored or checked again."""
        with Changes(self, node.znode, (pb.EVENT_TYPE_NODE_DELETED, pb.EVENT_TYPE_NODE_DATA_CHANGED)) as changes:
            found = await read_znode(self.connection, node.znode)
            self.error = self.refusal = None
            if found is None or found.stat.czxid != node.token:
                node.on_deleted()
            elif found.data != self.request.data:
                self._requested += 1
            else:
                await self.await_change(changes, is_due=lambda: self._stored < self._requested)

    async def _store(self) -> bool:
        """Returns True once the znode has the latest data, or False in order to be called again."""
        requested = self._requested
        if self.znode is None:
            if not await self.try_enter():
                return False
        elif self._stored < requested:
            request = pb.Request(set_data=pb.SetDataRequest(path=self.node.znode, data=self.request.data))
            try:
                await self.connection.write(request, self.path, math.inf)
            except NoNodeError:
                self.node.on_deleted()
                return False
        self._stored = requested
        return True
