"""Work queues and barriers."""

import contextlib
import math

from .. import op
from .._arguments import checked_int, checked_wait
from .._core.connection import Connection
from .._errors import GroveError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._recipes.barriers import DeletionWait, DepartureWait, MemberKeeper, raise_barrier
from .._recipes.queue import ClaimKeeper
from .._recipes.znodes import child_of
from .._types import Data, Stat, _Decodable
from ._bridge import opener, wait
from ._handles import Handle, Lock
from ._pipeline import Pending
from ._tree import Tree

_MAX_DELAY = 1e10


def _checked_delay(name: str, seconds: float) -> float:
    if checked_wait(seconds, name) > _MAX_DELAY:
        raise ValueError(f"{name} must be at most {_MAX_DELAY:g} seconds, not {seconds}")
    return seconds


class QueueItem(Lock, _Decodable):
    """An item that this worker has claimed. The claim is held like a lock. Returned by `Queue.take`.

    Leaving the block normally, or `release`, removes the item from the queue, or raises LockLostError if the claim was
    lost. After an exception, or `close`, the item becomes available again.
    """

    _resource: ClaimKeeper

    @property
    def data(self) -> bytes:
        """The data of the item."""
        return self._resource.item.data

    @property
    def attempt(self) -> int:
        """The number of this attempt, from 1. Attempts whose worker crashed count, but those of kazoo do not."""
        return self._resource.item.attempt

    def _bytes(self) -> bytes:
        return self.data

    async def _remove(self, succeeded: bool) -> None:
        if succeeded and self.held:
            await wait(self._scope.shielded(self._resource.complete()))
        else:
            await super()._remove(succeeded=False)


class Queue:
    """A priority queue with at-least-once delivery, so the work must be idempotent. Returned by `Client.queue`."""

    def __init__(self, connection: Connection, path: str) -> None:
        self._connection = connection
        self._tree = Tree(connection)
        self.path = path
        """The path of the queue."""

    async def put(self, data: Data, *, priority: int = 100, delay: float = 0, timeout: float | None = None) -> None:
        """Adds an item, which becomes available after `delay` seconds. Lower priorities, from 0 to 999, come first."""
        if not 0 <= checked_int("priority", priority) <= 999:
            raise ValueError(f"priority must be from 0 to 999, not {priority}")
        name, delay_ms = f"entry-{priority:03}-", math.ceil(_checked_delay("delay", delay) * 1000)
        path = child_of(self.path, f"delayed/{name}{delay_ms}ms-" if delay_ms else f"entries/{name}")
        create, connection = op.create(path, data, sequential=True, parents=True)._part.create, self._connection
        create.for_recipe = True
        exchange = connection.new_write(pb.Request(create=create), path, connection.deadline(timeout))
        await Pending(connection, exchange, lambda _: None)._repeated()

    async def size(self, *, timeout: float | None = None) -> int:
        """Returns the number of items, including claimed and delayed ones."""
        reads = [op.exists(child_of(self.path, directory)) for directory in ("entries", "delayed")]
        stats = await self._tree.multi_read(reads, timeout=timeout)
        for stat in stats:
            if isinstance(stat, GroveError) and not isinstance(stat, NoNodeError):
                raise stat
        return sum(stat.num_children for stat in stats if isinstance(stat, Stat))

    @opener
    async def take(
        self, *, timeout: float | None = None, retry_delay: float = 0.1, max_retry_delay: float = 60
    ) -> QueueItem:
        """Waits for an item and claims it. Items are taken by priority, and then oldest first.

        Args:
            timeout: Raise WaitTimeoutError after this many seconds; 0 tries once. Default: wait without a limit.
            retry_delay: Seconds until an item is available after its second failure. The delay doubles after each
                further failure, up to `max_retry_delay`. The first retry has no delay.
        """
        backoff = _checked_delay("retry_delay", retry_delay), _checked_delay("max_retry_delay", max_retry_delay)
        keeper = ClaimKeeper(self._connection, self.path, checked_wait(timeout), backoff)
        return await QueueItem(keeper)._start(keeper.deadline)


class Barrier:
    """Blocks its waiters for as long as its znode exists. Returned by `Client.barrier`."""

    def __init__(self, connection: Connection, path: str) -> None:
        self._connection = connection
        self.path = path
        """The path of the barrier's znode."""

    async def create(self, *, timeout: float | None = None) -> None:
        """Raises the barrier, unless it is raised already. It outlives this client."""
        connection = self._connection
        await wait(connection.scope.submit(raise_barrier(connection, self.path, connection.deadline(timeout))))

    async def remove(self, *, timeout: float | None = None) -> None:
        """Removes the barrier, if it exists, which releases all waiters."""
        with contextlib.suppress(NoNodeError):
            await Tree(self._connection).delete(self.path, timeout=timeout)

    async def wait(self, timeout: float | None = None) -> None:
        """Returns once the barrier does not exist. Raises WaitTimeoutError after `timeout` seconds."""
        await _await_deletions(DeletionWait(self._connection, self.path, checked_wait(timeout)))


class Membership(Lock):
    """A place in the group of a double barrier. It is held like a lock. Returned by `Client.double_barrier`.

    Leaving the block normally, or `release`, waits until all members have left. After an exception, or `close`, the
    member leaves without waiting.
    """

    _resource: MemberKeeper

    async def _release(self, succeeded: bool) -> None:
        keeper, was_held = self._resource, self.held
        await super()._release(succeeded)
        if succeeded and was_held and not self._scope.detached and keeper.loss() is None:
            await _await_deletions(DepartureWait(keeper))


async def _await_deletions(deletions: DeletionWait) -> None:
    handle = await Handle(deletions)._start(deletions.deadline)
    await handle.close()
