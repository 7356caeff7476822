"""The life cycle of everything that works in the background: sessions, watches, caches and locks."""

import asyncio
import copy
import math
from collections.abc import Callable

from .._errors import ClosedError, GroveError, OperationTimeoutError, WaitTimeoutError
from .connection import Connection
from .exchange import on_refusal
from .retries import RETRY_INTERVAL
from .runtime import done_within, log, now

STOPPED = "it was closed"


class Resource:
    """Other threads may read the attributes. Methods run on the background loop unless they say otherwise."""

    def __init__(self, connection: Connection, path: str) -> None:
        self.connection = connection
        self.path = path
        self.ready = False
        self.error: GroveError | None = None
        self.stopped = False
        self.refusal: GroveError | None = None
        """The error that the resource is waiting out. The resource clears it once it works again."""
        self._waiters: set[asyncio.Future[None]] = set()
        self._is_notify_due = False
        self._task: asyncio.Task[None] | None = None
        self._cleanup: asyncio.Task[None] | None = None

    async def run(self) -> None:
        """Does the background work. It sets `ready` once the resource is usable, and a GroveError ends it."""
        raise NotImplementedError

    async def clean_up(self) -> None:
        """Releases what the resource holds in the cluster."""

    def on_stop(self, reason: str) -> None:
        """Invalidates the resource. This precedes `clean_up`."""

    def start_timed_out(self) -> GroveError:
        cause = self.describe_refusal() or "no replica responded in time; check that the cluster is available"
        return OperationTimeoutError(cause, self.path)

    def describe_refusal(self) -> str | None:
        return None if self.refusal is None else f"the cluster refuses it ({self.refusal})"

    def launch(self) -> None:
        self.connection.resources.add(self)
        self._task = asyncio.create_task(self._run())

    async def start(self, deadline: float) -> None:
        self.launch()
        due = self.connection.queue.due
        while not await self.until(lambda: self.ready or self.error is not None, due(deadline) - now()):
            if now() >= due(deadline):
                raise self.start_timed_out()
        if not self.ready:
            self.raise_error()

    def stop(self, reason: str) -> asyncio.Task[None]:
        if self._cleanup is None:
            self.stopped = True
            if self._task is not None:
                self._task.cancel()
            self.on_stop(reason)
            self.error = ClosedError(reason, self.path)
            self.notify()
            self._cleanup = asyncio.create_task(self._stop())
        return self._cleanup

    async def close(self, wait: float) -> None:
        """Stops the resource, and waits at most `wait` seconds for the cleanup, which then continues."""
        await done_within(self.stop(STOPPED), wait)

    async def pause_after(self, error: GroveError, activity: str, limit: float = math.inf) -> None:
        """Logs a new cause, and waits until the next attempt is due, or for `limit` seconds."""
        self._note_refusal(error, activity)
        await asyncio.sleep(min(RETRY_INTERVAL, limit))

    def _note_refusal(self, error: GroveError | None, activity: str = "use") -> None:
        if error is not None and (self.refusal is None or self.refusal.code != error.code):
            log.warning("cannot %s %r, and will retry: %s", activity, self.path, error)
        self.refusal = error

    def raise_error(self) -> None:
        """Raises a copy of `error`, if it is set, so that tracebacks do not accumulate. Safe in any thread."""
        if (error := self.error) is not None:
            raise copy.copy(error) from error.__cause__

    def notify_soon(self) -> None:
        """Safe in any thread."""
        if not self._is_notify_due:
            self._is_notify_due = True
            self.connection.scope.call_soon(self.notify)

    def notify(self) -> None:
        self._is_notify_due = False
        for waiter in self._waiters:
            if not waiter.done():
                waiter.set_result(None)

    async def until(self, condition: Callable[[], bool], timeout: float = math.inf) -> bool:
        """Waits until `condition` holds after a `notify`. Returns False after the timeout."""
        deadline = now() + timeout
        while not condition():
            waiter = asyncio.get_running_loop().create_future()
            self._waiters.add(waiter)
            try:
                if not await done_within(waiter, deadline - now()):
                    return condition()
            finally:
                self._waiters.discard(waiter)
        return True

    async def wait(self, condition: Callable[[], bool], timeout: float) -> None:
        """Waits until `condition` holds. Raises the resource's error, or WaitTimeoutError."""
        if not await self.until(lambda: condition() or self.error is not None, timeout):
            raise WaitTimeoutError("the wait timed out", self.path)
        if not condition():
            self.raise_error()

    async def _run(self) -> None:
        on_refusal.set(self._note_refusal)
        try:
            await self.run()
        except GroveError as error:
            self.error = error
        except Exception as error:
            self.error = GroveError(f"internal error: {error!r}", self.path)
            self.error.__cause__ = error
        self.notify()

    async def _stop(self) -> None:
        try:
            if self._task is not None:
                await done_within(self._task, math.inf)
            await self.clean_up()
        except GroveError as error:
            log.info("the cleanup of %r failed, so it is left to expire: %s", self.path, error)
        finally:
            self.connection.resources.discard(self)
