"""Sessions, watches, locks and registrations."""

import sys
from collections.abc import Callable, Coroutine
from types import TracebackType
from typing import Any, Self

from .._arguments import checked_data, checked_wait
from .._core.drain import Drain
from .._core.resource import Resource
from .._core.runtime import Scope, is_interrupting, may_wait, now
from .._core.session import SessionKeeper
from .._core.session_stream import SessionStream
from .._core.watch import EventBuffer
from .._errors import ClosedError, GroveError, LockLostError, OutcomeUnknownError, WaitTimeoutError
from .._proto import coordination_pb2 as pb
from .._recipes.participant import HoldKeeper
from .._recipes.registration import InstanceKeeper
from .._types import Data, Event
from ._bridge import CALLS_OVERLAP, BodyGuard, finish, wait, wait_directly, wait_for_cleanup, wait_for_event

CLOSE_WAIT = 3.0
"""Seconds that closing waits for the cluster. The cleanup then continues in the background."""
ABORT_WAIT = 1.0
"""The same limit while an error or an interruption is on its way to the caller."""


async def close_after_writes(
    scope: Scope, drain: Drain, close: Callable[[], Coroutine[Any, Any, None]], is_hurried: bool
) -> None:
    if is_hurried := is_hurried or not may_wait():
        drain.hurry()
    in_progress = sys.exc_info()[1]
    try:
        await wait_for_cleanup(scope.shielded(close()), 0 if is_hurried else drain.timeout)
    except OutcomeUnknownError:
        # The error is logged. It must not replace Ctrl-C or a cancellation, which report an incomplete run themselves.
        if in_progress is None or isinstance(in_progress, Exception | SystemExit):
            raise
    finally:
        # If the wait was interrupted, no caller is left to wait for.
        drain.hurry()


class ResourceOwner[R: Resource]:
    """Starts and stops a resource from the application's thread or task."""

    def __init__(self, resource: R) -> None:
        self._resource = resource
        self._scope = resource.connection.scope

    async def _start(self, deadline: float) -> Self:
        try:
            await wait(self._scope.submit(self._resource.start(deadline)))
        except BaseException:
            await self._close(ABORT_WAIT)
            raise
        return self

    async def _close(self, limit: float) -> None:
        if not self._scope.detached:
            await wait_for_cleanup(self._scope.shielded(self._resource.close(limit)))


class Handle[R: Resource](ResourceOwner[R]):
    """A thread-safe object that works in the background until it or its client is closed."""

    async def close(self) -> None:
        """Stops the background work and releases what the object holds. Waits at most 3 s for the cluster."""
        await self._close(CLOSE_WAIT)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        await self._close(CLOSE_WAIT if error is None else ABORT_WAIT)


class Session(Handle[SessionKeeper]):
    """A session, which owns ephemeral znodes. Closing it deletes them. Returned by `Client.session`."""

    @property
    def id(self) -> int:
        """The session ID, as in `Stat.owner_session_id`."""
        return self._stream().core.id

    @property
    def timeout(self) -> float:
        """The timeout that the server granted, in seconds."""
        return self._stream().core.monitor.timeout

    @property
    def alive(self) -> bool:
        """True if the ephemeral znodes are certain not to have expired. False during an outage, and after the end."""
        return self._resource.alive

    @property
    def error(self) -> GroveError | None:
        """Why the session has ended, such as SessionExpiredError or ClosedError; None until then."""
        return self._resource.error

    async def wait_ended(self, timeout: float | None = None) -> bool:
        """Waits until the session has expired or was closed. Returns False after `timeout` seconds."""
        keeper, limit = self._resource, checked_wait(timeout)
        try:
            return await wait(self._scope.submit(keeper.until(lambda: keeper.error is not None, limit)))
        except ClosedError:
            return True

    async def ephemerals(self, prefix: str = "/", *, timeout: float | None = None) -> list[str]:
        """Returns the sorted paths of the session's ephemeral znodes that start with `prefix`."""
        connection = self._resource.connection
        request = pb.Request(get_ephemerals=pb.GetEphemeralsRequest(prefix=prefix))
        exchange = connection.new_exchange(self._stream(), request, "", False, connection.deadline(timeout))
        exchange.is_ordered = True
        connection.mark_awaited(exchange, CALLS_OVERLAP)
        connection.submit(exchange)
        await finish(exchange)
        return sorted(exchange.outcome().get_ephemerals.paths)

    async def close(self) -> None:
        """Waits for the pipelined writes that use this session, like `Client.close`, and then ends the session."""
        if not self._scope.detached:
            await self._close(ABORT_WAIT if is_interrupting() else CLOSE_WAIT)

    async def _close(self, limit: float) -> None:
        keeper = self._resource
        if not self._scope.detached:
            await close_after_writes(self._scope, keeper.drain, lambda: keeper.close(limit), limit == ABORT_WAIT)

    def _stream(self) -> SessionStream:
        return self._resource.stream


class Watch(Handle[EventBuffer]):
    """An iterator over changes, each reported once and in order. Returned by `Client.watch`.

    An event is available before any call of the same client returns a state that includes the change. That does not
    apply while the watch is catching up: after it has started from a cursor, or 4 MiB of events were left unread.

    Iteration ends when the watch or its client is closed. It raises CompactedError if the watch has fallen behind the
    retained history, NoAuthError if access was lost, and AuthFailedError if the cluster rejects credentials that the
    client cannot renew. After the last two, reading again tries to resume the watch where it has stopped.
    """

    @property
    def cursor(self) -> bytes:
        """The position after the last event that was returned. Pass it to `Client.watch` to resume."""
        return self._resource.cursor

    async def next(self, timeout: float | None = None) -> Event:
        """Returns the next event. Raises WaitTimeoutError after `timeout` seconds; the watch remains usable."""
        deadline = now() + checked_wait(timeout)
        while (event := self._resource.take()) is None:
            self._scope.check_usable()
            if self._resource.has_ended:
                await wait(self._scope.submit(self._resource.report_end()))
            elif not await wait_for_event(self._resource, deadline - now()):
                raise WaitTimeoutError("the wait timed out", self._resource.path)
        return event

    def __aiter__(self) -> Watch:
        return self

    async def __anext__(self) -> Event:
        try:
            return await self.next()
        except ClosedError:
            raise StopAsyncIteration from None


class Hold(ResourceOwner[HoldKeeper]):
    """What a lock and a queue item share: each is held through an ephemeral znode, and can be lost."""

    _guard: BodyGuard | None = None

    @property
    def path(self) -> str:
        """The path of the lock or the queue."""
        return self._resource.path

    @property
    def token(self) -> int:
        """The fencing token. Send it with every write to the protected resource, which must reject smaller tokens."""
        return self._resource.node.token

    @property
    def znode(self) -> str:
        """The path of the lock node, or of the znode that claims the item."""
        return self._resource.node.znode

    @property
    def held(self) -> bool:
        """True if the lock or item is held now. Each access reads the clock, so the result is correct after a pause."""
        return self._resource.held

    def check(self) -> None:
        """Raises LockLostError unless the lock or item is held now. Call it before each step of the work."""
        if not self.held:
            raise self._resource.loss() or LockLostError("the lock was already released", self.path)

    async def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the lock or item is no longer held. Returns False if it still is after `timeout` seconds."""
        keeper, limit = self._resource, checked_wait(timeout)
        try:
            return await wait(self._scope.submit(keeper.await_end(limit)))
        except ClosedError:
            return True

    async def _release(self, succeeded: bool) -> None:
        if self._scope.detached:
            return
        connection = self._resource.connection
        self._resource.end_use()
        # A throttled write must not be repeated behind the release.
        connection.last_submitted = None
        await self._remove(succeeded)
        if connection.is_release_deferred and not connection.nodes.in_blocks:
            await wait_for_cleanup(self._scope.shielded(connection.await_release()))

    async def _remove(self, succeeded: bool) -> None:
        limit = CLOSE_WAIT if succeeded else ABORT_WAIT
        deadline = now() + limit
        self._resource.node.remove()
        if not await wait_directly(self._resource.node.settled, limit):
            await self._close(limit)
        elif now() < deadline and (read := self._resource.connection.start_catch_up(deadline)) is not None:
            await finish(read)

    async def __aenter__(self) -> Self:
        if self._guard is not None:
            raise RuntimeError(f"a {type(self).__name__} can be entered only once; acquire a new one from the client")
        self._guard = BodyGuard(self._resource)
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        ended_by_loss = self._guard is not None and self._guard.finish(error)
        await self._release(succeeded=error is None)
        loss = self._resource.loss()
        if loss is None or isinstance(error, LockLostError):
            return
        # KeyboardInterrupt, SystemExit and the application's own cancellations take precedence over the loss.
        if error is None or ended_by_loss or isinstance(error, Exception):
            raise loss from error


class Lock(Hold):
    """A lock, semaphore permit or leadership that has been acquired. It is valid while its session is.

    Leaving its block releases it, and raises LockLostError if it was lost. With asyncio, a loss also cancels the block.
    A lost lock is never restored.

    Every write that the client begins before the release, in any thread or task, takes effect before the lock passes
    on, or raises LockExpiredError. A lost lock must therefore be released too.
    """

    async def _start(self, deadline: float) -> Self:
        await super()._start(deadline)
        self._resource.begin_use()
        return self

    async def release(self) -> None:
        """Releases the lock. Raises LockLostError if it was lost. If the cluster is unreachable, the lock expires."""
        await self._release(succeeded=True)
        if (loss := self._resource.loss()) is not None:
            raise loss

    async def close(self) -> None:
        """Releases the lock like `release`, but reports no loss."""
        await self._release(succeeded=False)

    async def __aenter__(self) -> Self:
        await super().__aenter__()
        self._resource.begin_block()
        return self


class Registration(Handle[InstanceKeeper]):
    """A service instance. It is registered again whenever its znode is lost. Returned by `Client.register`."""

    @property
    def znode(self) -> str | None:
        """The instance's znode; None while the instance is known not to be registered."""
        return self._resource.znode

    @property
    def error(self) -> GroveError | None:
        """Why the cluster rejects the registration, such as NoAuthError; otherwise None. The client keeps trying."""
        return self._resource.error

    async def update(self, data: Data, *, timeout: float | None = None) -> None:
        """Replaces the instance's data. After a WaitTimeoutError, the client still stores the data when it can."""
        deadline = self._resource.connection.deadline(timeout)
        await wait(self._scope.submit(self._resource.update(checked_data(data), deadline)))
