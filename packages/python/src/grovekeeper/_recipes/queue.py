"""A worker's claim on an item of a queue."""

import asyncio
import math

from .._core.connection import Connection
from .._core.owned_node import DELETED, RELEASED
from .._core.runtime import done_within, now
from .._errors import GroveError, LockExpiredError, OutcomeUnknownError
from .._proto import recipe_pb2 as pb
from .participant import HoldKeeper
from .service import call


class ClaimKeeper(HoldKeeper):
    goal, obstacle = "no item was taken", "none is available"
    item: pb.TakeItemResponse

    def __init__(self, connection: Connection, path: str, wait: float, backoff: tuple[float, float]) -> None:
        """`backoff` has the first and the longest delay of a retry, in seconds."""
        super().__init__(connection, path, wait)
        self._backoff = backoff

    async def enter(self) -> pb.TakeItemResponse:
        request = pb.TakeItemRequest(**self.caller, wait_ms=self.wait_ms())
        request.call.zxid_before_first_attempt = self.first_zxid
        self.item = await call(self.connection, "TakeItem", request, pb.TakeItemResponse)
        return self.item

    async def leave(self) -> None:
        request = pb.ReleaseItemRequest(**self.caller, token=self.node.token if self.ready else 0)
        request.retry_delay_ms, request.max_retry_delay_ms = (math.ceil(delay * 1000) for delay in self._backoff)
        await call(self.connection, "ReleaseItem", request, pb.ReleaseItemResponse)

    async def complete(self) -> None:
        """Removes the item after the client's earlier writes, unless the claim has been lost."""
        if not self.held:
            self.node.remove()
            return
        self.node.end(RELEASED)
        connection, deadline = self.connection, self.connection.deadline()
        completion = asyncio.create_task(self._send_completion())
        try:
            while not await done_within(completion, connection.queue.due(deadline) - now()):
                if now() >= connection.queue.due(deadline):
                    raise OutcomeUnknownError("no replica responded in time, so the item may be retried", self.path)
            completion.result()
            with connection.mutex:
                self.node.forget(RELEASED)
            await connection.catch_up(deadline)
        except LockExpiredError:
            self.node.late_loss = DELETED
        except GroveError as error:
            if not self.node.settled.done():
                raise
            self.node.late_loss = f"its session has ended ({error})"
        finally:
            completion.cancel()
            self.node.remove()

    async def _send_completion(self) -> None:
        await self.connection.settle_writes(math.inf)
        request = pb.CompleteItemRequest(**self.caller, token=self.node.token, item=self.item.item)
        await call(self.connection, "CompleteItem", request, pb.CompleteItemResponse)
