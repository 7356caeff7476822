"""A worker's claim on an item of a queue."""

import asyncio
import math

from .._core.cluster import CLOSED
from .._core.connection import Connection
from .._core.owned_node import DELETED, RELEASED
from .._core.resource import STOPPED
from .._core.runtime import done_within, now
from .._errors import ClosedError, GroveError, LockExpiredError, OutcomeUnknownError
from .._proto import recipe_pb2 as pb
from .._proto.coordination_pb2 import CallOptions
from ..op import Operation
from .participant import HoldKeeper
from .service import call

_MAX_ERROR_LENGTH = 200


class ClaimKeeper(HoldKeeper):
    """A removal of the node hands the item back, unless `failure` is set or the claim has been lost."""

    goal, obstacle = "no item was taken", "none is available"
    item: pb.TakeItemResponse
    failure: str | None = None
    """Why the attempt has failed. It may be set only while the item is held, or by the completion."""
    _completing: asyncio.Task[None] | None = None

    def __init__(self, connection: Connection, wait: float, take: pb.TakeItemRequest, release: pb.ReleaseItemRequest):
        """`take` and `release` have the fields that are the same for every ID."""
        super().__init__(connection, take.path, wait)
        self._take, self._release = take, release

    def begin(self, options: CallOptions) -> None:
        # A close hands back only the IDs that exist when it begins.
        if self.connection.scope.closed:
            raise ClosedError(CLOSED, self.path)
        super().begin(options)
        self.node.is_claim = True

    async def enter(self) -> pb.TakeItemResponse:
        request = pb.TakeItemRequest(**self.caller, wait_ms=self.wait_ms())
        request.MergeFrom(self._take)
        request.call.zxid_before_first_attempt = self.first_zxid
        self.item = await call(self.connection, "TakeItem", request, pb.TakeItemResponse)
        return self.item

    def grant(self) -> bool:
        """Also starts the processing timeout, so it must run on the background loop."""
        if super().grant() and self._take.processing_timeout_ms:
            timer = asyncio.get_running_loop().call_later(self._take.processing_timeout_ms / 1000, self._time_out)
            self.node.settled.add_done_callback(lambda _: self.connection.scope.call_soon(timer.cancel))
        return self.ready

    def _time_out(self) -> None:
        if self.held:
            self.node.end("the processing timeout has passed")
            self.node.remove()

    async def leave(self) -> None:
        # The work is done, so a cancellation or a close must not hand the item back ahead of its completion.
        if self._completing is not None:
            await done_within(self._completing, math.inf)
        request, reason = pb.ReleaseItemRequest(**self.caller), self.node.end_reason()
        request.MergeFrom(self._release)
        failure = self.failure if reason in (RELEASED, STOPPED, CLOSED) else reason
        if self.ready and failure is not None:
            request.token, request.error = (
                self.node.token,
                failure[:_MAX_ERROR_LENGTH].encode(errors="replace").decode(),
            )
        await call(self.connection, "ReleaseItem", request, pb.ReleaseItemResponse)

    async def complete(self, operations: list[Operation]) -> None:
        """Removes the item after the client's earlier writes, unless the claim has been lost."""
        if not self.held:
            self.node.remove()
            return
        self._completing = asyncio.current_task()
        self.node.end(RELEASED)
        connection, deadline = self.connection, self.connection.deadline()
        completion = asyncio.create_task(self._send_completion(operations))
        try:
            while not await done_within(completion, connection.queue.due(deadline) - now()):
                if now() >= connection.queue.due(deadline):
                    raise OutcomeUnknownError("no replica responded in time, so the item may be retried", self.path)
            completion.result()
            with connection.mutex:
                self.node.forget(RELEASED)
            await connection.catch_up(deadline)
        except LockExpiredError:
            self.failure = self.node.late_loss = DELETED
        except GroveError as error:
            error.path = error.path if error.part is None else operations[error.part].path
            self.failure = str(error)
            if not self.node.settled.done():
                raise
            self.node.late_loss = f"its session has ended ({error})"
        finally:
            completion.cancel()
            self.node.remove()

    async def _send_completion(self, operations: list[Operation]) -> None:
        await self.connection.settle_writes(math.inf)
        request = pb.CompleteItemRequest(**self.caller, token=self.node.token, item=self.item.item)
        request.parts.extend(operation._part for operation in operations)
        await call(self.connection, "CompleteItem", request, pb.CompleteItemResponse)
