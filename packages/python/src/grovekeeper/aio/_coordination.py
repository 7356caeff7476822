"""Work queues and barriers."""

import contextlib
import inspect
import math
from collections.abc import Awaitable, Callable
from functools import partial
from types import TracebackType

from .. import op
from .._arguments import checked_duration, checked_int, checked_wait
from .._core.connection import Connection
from .._core.runtime import log
from .._errors import GroveError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._proto.recipe_pb2 import ReleaseItemRequest, TakeItemRequest
from .._recipes.barriers import DeletionWait, DepartureWait, MemberKeeper, raise_barrier
from .._recipes.queue import ClaimKeeper
from .._recipes.worker import Worker
from .._recipes.znodes import child_of
from .._transactions import checked_operations, session_of
from .._types import Data, Stat, _Decodable
from ._bridge import StopEvent, checked_work, opener, spawner, wait, wait_directly, wait_for_cleanup
from ._handles import Handle, Hold, Lock
from ._pipeline import Pending
from ._tree import Tree

_MAX_DELAY = 1e10
_MAX_PROCESSING_TIMEOUT = 2e6
"""Seconds. The protocol has 31 bits for the milliseconds."""


def _checked_ms(name: str, seconds: float, limit: float = _MAX_DELAY) -> int:
    if checked_wait(seconds, name) > limit:
        raise ValueError(f"{name} must be at most {limit:g} seconds, not {seconds}")
    return math.ceil(seconds * 1000)


def _checked_count(name: str, count: int) -> int:
    if not 0 < checked_int(name, count) < 2**31:
        raise ValueError(f"{name} must be from 1 to {2**31 - 1}, not {count}")
    return count


class QueueItem(Hold, _Decodable):
    """An item that this worker has claimed. Returned by `Queue.take`, and passed to the handler of `Queue.work`.

    An item is completed, failed or handed back, by the first call of `complete`, `fail` or `hand_back`. Without such a
    call, leaving its block completes it, and an exception fails it. A cancellation, KeyboardInterrupt, SystemExit or
    the close of the client hands it back.

    An item is lost at its processing timeout, or like a lock. Leaving the block then raises LockLostError, and with
    asyncio, the loss cancels the block. The client's writes do not depend on the item; pass those that must to
    `complete`.
    """

    _resource: ClaimKeeper

    @property
    def data(self) -> bytes:
        """The data of the item."""
        return self._resource.item.data

    @property
    def attempt(self) -> int:
        """The number of this attempt, from 1. Crashes count, but hand-backs and the attempts of kazoo do not."""
        return self._resource.item.attempt

    async def complete(self, *operations: op.Operation) -> None:
        """Removes the item from the queue, and applies `operations` in the same atomic write.

        If an operation fails, its error is raised as by `Client.multi`, and the attempt has failed. Raises
        LockLostError, and applies nothing, if the item is no longer held. Ephemeral znodes cannot be created.
        """
        parts, was_held = checked_operations(operations), self.held
        if session_of(parts) is not None:
            raise ValueError("the completion of an item cannot create an ephemeral znode; create it separately")
        if parts:
            # Like any write of the application, this one is refused while a lost lock is unreleased.
            self._resource.connection.held.session_of(0, self.path)
        await wait(self._scope.shielded(self._resource.complete(parts)))
        if not was_held or self._resource.loss() is not None:
            self.check()

    async def fail(self, error: BaseException | str) -> None:
        """Ends the attempt as failed. The item is retried, or becomes a dead letter, with the message of `error`."""
        self._note_failure(error)
        await self._release(succeeded=False)

    async def hand_back(self) -> None:
        """Makes the item available again at once. The attempt does not count."""
        await self._release(succeeded=False)

    def _bytes(self) -> bytes:
        return self.data

    def _note_failure(self, error: BaseException | str) -> None:
        if self.held:
            self._resource.failure = str(error) or repr(error)

    async def _remove(self, succeeded: bool) -> None:
        if succeeded and self.held:
            await wait(self._scope.shielded(self._resource.complete([])))
        else:
            await super()._remove(succeeded=False)

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if error is not None and self._guard is not None and not self._guard.is_interruption(error):
            self._note_failure(error)
        await super().__aexit__(kind, error, traceback)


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
        name, delay_ms = f"entry-{priority:03}-", _checked_ms("delay", delay)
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
        self,
        *,
        timeout: float | None = None,
        max_attempts: int | None = None,
        processing_timeout: float | None = None,
        retry_delay: float = 0.1,
        max_retry_delay: float = 60,
    ) -> QueueItem:
        """Waits for an item and claims it. Items are taken by priority, and then oldest first.

        Args:
            timeout: Raise WaitTimeoutError after this many seconds; 0 tries once. Default: wait without a limit.
            max_attempts: If this attempt fails, and the item has had this many, it becomes a dead letter. Default:
                retry without a limit.
            processing_timeout: Seconds after which the item is lost, and the attempt has failed. Default: no limit.
            retry_delay: Seconds until an item is available after its second failure. The delay doubles after each
                further failure, up to `max_retry_delay`. The first retry has no delay.
        """
        keeper = self._claims(timeout, max_attempts, processing_timeout, retry_delay, max_retry_delay)()
        return await QueueItem(keeper)._start(keeper.deadline)

    async def work(
        self,
        handler: Callable[[QueueItem], Awaitable[object]],
        *,
        concurrency: int = 1,
        stop: StopEvent | None = None,
        stop_timeout: float = 10,
        on_error: Callable[[Exception], object] | None = None,
        max_attempts: int | None = None,
        processing_timeout: float | None = None,
        retry_delay: float = 0.1,
        max_retry_delay: float = 60,
    ) -> None:
        """Calls `handler` for one item after another, inside the item's block, and in a thread or task of its own.

        The call returns after `stop` is set or the client is closed. A cancellation, KeyboardInterrupt or SystemExit
        also stops it, and is raised afterwards. The options of `take` apply to each item.

        Args:
            concurrency: The number of items that are processed at a time. A handler whose item is lost does not count.
            stop_timeout: Seconds that running handlers have to finish after a stop. Their items are then handed back
                and count as lost. The close of the client hands them back at once.
            on_error: A plain function that receives the errors of handlers and takes, and the loss of an item. After
                a failed take, the worker pauses for 1 s, doubling to 30 s. Default: log a warning.
        """
        if not callable(handler) or inspect.iscoroutinefunction(on_error):
            raise TypeError("the handler must be a function that takes the item, and on_error must not be async")
        new_claim = self._claims(None, max_attempts, processing_timeout, retry_delay, max_retry_delay)
        handle, scope, spawn = checked_work(handler), self._connection.scope, spawner()
        stops: list[BaseException | None] = []

        async def report(error: Exception) -> None:
            try:
                on_error(error) if on_error else log.warning("the worker of %r continues after %r", self.path, error)
            except Exception:
                log.exception("the on_error function of a worker has failed")

        async def process(claim: ClaimKeeper) -> None:
            try:
                async with QueueItem(claim) as item:
                    item.check()
                    try:
                        await handle(item)
                    except SystemExit as error:
                        # Handed back, an item whose handler exits would stop one worker after another.
                        await item.fail(repr(error))
                        raise
            except (KeyboardInterrupt, SystemExit) as interruption:
                stops.append(interruption)
            except Exception as error:
                if claim.loss() is None:
                    await report(error)

        def is_stopping() -> bool:
            return bool(stops) or scope.closed or (stop is not None and stop.is_set())

        grace = checked_wait(stop_timeout, "stop_timeout")
        worker = Worker(new_claim, partial(spawn, process), partial(spawn, report), is_stopping, grace)
        running = scope.shielded(worker.run(_checked_count("concurrency", concurrency)))
        try:
            await wait_directly(running, math.inf)
        finally:
            stops.append(None)
            await wait_for_cleanup(running, grace)
        if stops[0] is not None:
            raise stops[0]

    def _claims(
        self, timeout: float | None, attempts: int | None, processing: float | None, delay: float, max_delay: float
    ) -> Callable[[], ClaimKeeper]:
        """Validates the options of `take`, and returns a function that prepares one take."""
        take, release = TakeItemRequest(path=self.path), ReleaseItemRequest()
        if attempts is not None:
            take.max_attempts = _checked_count("max_attempts", attempts)
        if processing is not None:
            checked_duration("processing_timeout", processing)
            take.processing_timeout_ms = _checked_ms("processing_timeout", processing, _MAX_PROCESSING_TIMEOUT)
        release.retry_delay_ms = _checked_ms("retry_delay", delay)
        release.max_retry_delay_ms = _checked_ms("max_retry_delay", max_delay)
        return partial(ClaimKeeper, self._connection, checked_wait(timeout), take, release)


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
