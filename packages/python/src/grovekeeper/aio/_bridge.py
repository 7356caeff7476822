"""How the asyncio API waits for the background loop. `_blocking/_bridge.py` is its counterpart."""

import asyncio
import concurrent.futures
import contextlib
import functools
import math
from collections.abc import Callable, Coroutine, Generator
from contextlib import AbstractAsyncContextManager
from types import TracebackType
from typing import Any

from .._core.connection import Connection
from .._core.exchange import Exchange
from .._core.runtime import CLEANUP_LIMIT, check_running, done_within, finish_before_exit, may_wait
from .._core.runtime import resolve as resolve_future
from .._core.wakeups import wakeable_future
from .._core.watch import EventBuffer
from .._recipes.participant import HoldKeeper
from .._types import Data, State

UpdatedData = Data | Coroutine[Any, Any, Data]

CALLS_OVERLAP = True
"""Tasks are ordered by their start, so a call that is awaited can be followed by others."""

StopEvent = asyncio.Event

current_caller = asyncio.current_task


def _completion[T](future: concurrent.futures.Future[T]) -> asyncio.Future[None]:
    """Unlike `asyncio.wrap_future`, this logs no error if the application's loop is closed first."""
    loop = asyncio.get_running_loop()
    completion: asyncio.Future[None] = loop.create_future()

    def on_done(_: object) -> None:
        with contextlib.suppress(RuntimeError):
            loop.call_soon_threadsafe(resolve_future, completion, None)

    future.add_done_callback(on_done)
    return completion


async def wait[T](future: concurrent.futures.Future[T]) -> T:
    try:
        await _completion(future)
        return future.result()
    finally:
        future.cancel()


async def wait_for_cleanup(future: concurrent.futures.Future[None], extra: float = 0) -> None:
    """If the wait is impossible or interrupted, the cleanup continues in the background."""
    finish_before_exit(future, CLEANUP_LIMIT + extra)
    # A coroutine that is finalized outside an event loop must not suspend.
    if asyncio._get_running_loop() is None or not may_wait():
        return
    if await done_within(_completion(future), CLEANUP_LIMIT + extra):
        future.result()


async def wait_directly(future: concurrent.futures.Future[None], limit: float) -> bool:
    """Waits without the background loop. Returns False at once if the caller must not wait."""
    if asyncio._get_running_loop() is None or not may_wait():
        return False
    await done_within(_completion(future), limit)
    return True


async def finish(exchange: Exchange) -> None:
    check_running()
    try:
        await exchange.future()
    except BaseException:
        exchange.give_up()
        raise


async def wait_for_event(buffer: EventBuffer, limit: float) -> bool:
    """Returns False if neither an event nor the end of the watch has arrived within `limit` seconds."""
    woken, wake = wakeable_future()
    try:
        buffer.add_consumer(wake)
        if math.isfinite(limit):
            return await done_within(woken, limit)
        await woken
        return True
    finally:
        buffer.remove_consumer(wake)


def wait_for_capacity(connection: Connection) -> None:
    """Does nothing, because the event loop must not block."""


async def sleep(seconds: float) -> None:
    await asyncio.sleep(seconds)


async def resolve(value: UpdatedData) -> Data:
    """Returns the result of a callback, which may be a coroutine function."""
    return await value if isinstance(value, Coroutine) else value


def checked_work[T](function: T) -> T:
    return function


def spawner() -> Callable[[Callable[[Any], Coroutine[Any, Any, None]], Any], concurrent.futures.Future[None]]:
    """Returns a function with which any thread can start a call in a task of the running loop."""
    loop = asyncio.get_running_loop()
    return lambda function, argument: asyncio.run_coroutine_threadsafe(function(argument), loop)


class Opening[H: AbstractAsyncContextManager[Any, None]](Coroutine[Any, Any, H]):
    """A coroutine that returns a closable object, and that also works directly with `async with`."""

    def __init__(self, coroutine: Coroutine[Any, Any, H]) -> None:
        self._coroutine = coroutine

    def __await__(self) -> Generator[Any, None, H]:
        return self._coroutine.__await__()

    def send(self, value: Any) -> Any:
        return self._coroutine.send(value)

    def throw(self, *arguments: Any) -> Any:
        return self._coroutine.throw(*arguments)

    def close(self) -> None:
        self._coroutine.close()

    async def __aenter__(self) -> H:
        self._opened = await self._coroutine
        await self._opened.__aenter__()
        return self._opened

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        await self._opened.__aexit__(kind, error, traceback)


def opener[**P, H: AbstractAsyncContextManager[Any, None]](
    function: Callable[P, Coroutine[Any, Any, H]],
) -> Callable[P, Opening[H]]:
    @functools.wraps(function)
    def open_(*arguments: P.args, **options: P.kwargs) -> Opening[H]:
        return Opening(function(*arguments, **options))

    return open_


class BodyGuard:
    """Cancels the current task when a lock is lost, until `finish` is called."""

    def __init__(self, keeper: HoldKeeper) -> None:
        task = asyncio.current_task()
        assert task is not None
        self._task = task
        self._active = True
        self._cancelled = False
        self._earlier_cancellations = task.cancelling()
        keeper.on_loss = self._on_loss
        if keeper.loss() is not None:
            self._on_loss()

    def finish(self, error: BaseException | None) -> bool:
        """Returns True if `error` is the guard's own cancellation, and nobody else has cancelled the task."""
        self._active = False
        if not self._cancelled:
            return False
        if self._task.uncancel() > self._earlier_cancellations:
            return False
        return isinstance(error, asyncio.CancelledError)

    def is_interruption(self, error: BaseException) -> bool:
        """Returns True if the body was asked to stop. It can also raise CancelledError by awaiting a cancelled task."""
        is_cancelled = self._task.cancelling() > self._earlier_cancellations
        return is_cancelled or not isinstance(error, Exception | asyncio.CancelledError)

    def _on_loss(self) -> None:
        # The application's loop may be closed already.
        with contextlib.suppress(RuntimeError):
            self._task.get_loop().call_soon_threadsafe(self._cancel)

    def _cancel(self) -> None:
        if self._active and not self._cancelled:
            self._cancelled = self._task.cancel()


def state_reporter(listener: Callable[[State], object]) -> Callable[[State | None], None]:
    """Returns a function that schedules a call of the listener on the running loop. None ends the reports."""
    loop = asyncio.get_running_loop()

    def report(state: State | None) -> None:
        # The application's loop may be closed already.
        with contextlib.suppress(RuntimeError):
            if state is not None:
                loop.call_soon_threadsafe(listener, state)

    return report
