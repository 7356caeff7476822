"""The background event loop and the clock."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import gc
import logging
import math
import os
import sys
import threading
import time
from collections.abc import Callable, Coroutine
from typing import Any, TypeVar

from .._errors import ClosedError
from .cooperation import check_support, new_event_loop

T = TypeVar("T")

log = logging.getLogger("grovekeeper")

_loops: dict[int, asyncio.AbstractEventLoop] = {}
"""The loop of each process ID. A forked child inherits the parent's entry, but not the thread that runs it."""


def now() -> float:
    """Returns monotonic seconds that include time during which the machine was suspended."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    elif sys.platform == "darwin":
        return time.clock_gettime(time.CLOCK_MONOTONIC)
    else:
        return time.monotonic()


def _process_loop() -> asyncio.AbstractEventLoop:
    pid = os.getpid()
    check_support(_loops.get(pid))
    if pid not in _loops:
        loop = new_event_loop()
        if _loops.setdefault(pid, loop) is loop:
            threading.Thread(target=loop.run_forever, name="grovekeeper", daemon=True).start()
        else:
            loop.close()
    return _loops[pid]


_collecting = threading.local()


def _note_collection(phase: str, _: object) -> None:
    _collecting.active = phase == "start"


gc.callbacks.append(_note_collection)


def is_collecting() -> bool:
    """Returns True in a finalizer that the garbage collector has called, possibly in one of the client's threads."""
    return bool(getattr(_collecting, "active", False))


def resolve(future: asyncio.Future[Any], value: object) -> None:
    if not future.done():
        future.set_result(value)


async def done_within(future: asyncio.Future[Any], seconds: float) -> bool:
    """Waits for a future without cancelling it. Unlike `asyncio.wait_for`, this never swallows a cancellation."""
    await asyncio.wait([future], timeout=None if math.isinf(seconds) else max(0, seconds))
    return future.done()


def in_thread(function: Callable[[], T]) -> asyncio.Future[T]:
    """Runs a blocking function in a daemon thread. An executor's thread would delay the exit of the interpreter."""
    result: concurrent.futures.Future[T] = concurrent.futures.Future()
    result.set_running_or_notify_cancel()

    def work() -> None:
        try:
            result.set_result(function())
        except Exception as error:
            result.set_exception(error)

    threading.Thread(target=work, name="grovekeeper-callback", daemon=True).start()
    return asyncio.wrap_future(result)


class Scope:
    """Runs one client's coroutines on the background loop. `submit` and `shielded` may be called from any thread."""

    def __init__(self) -> None:
        self._loop = _process_loop()
        self._pid = os.getpid()
        self._calls: set[asyncio.Task[Any]] = set()
        self._cleanups: set[asyncio.Task[Any]] = set()
        self.closed = False

    @property
    def inherited(self) -> bool:
        """True in a forked child of the process that created the scope."""
        return self._pid != os.getpid()

    @property
    def detached(self) -> bool:
        """True if the background thread does not run: in a forked child, and while the interpreter exits."""
        return sys.is_finalizing() or self._pid != os.getpid()

    def check_usable(self) -> None:
        if self.detached:
            if sys.is_finalizing():
                raise ClosedError("the interpreter is exiting")
            raise RuntimeError("this Grove client was created before fork(); call connect() in the child process")

    def call_soon(self, callback: Callable[[], object]) -> None:
        self._loop.call_soon_threadsafe(callback)

    def submit(self, coroutine: Coroutine[Any, Any, T]) -> concurrent.futures.Future[T]:
        """Starts a call. Cancelling the future cancels the call, and `close` makes it fail with ClosedError."""
        return self._start(coroutine, self._calls)

    def shielded(self, coroutine: Coroutine[Any, Any, T]) -> concurrent.futures.Future[T]:
        """Starts cleanup work that neither a cancellation nor `close` interrupts."""
        return self._start(coroutine, self._cleanups)

    def close(self) -> None:
        self.closed = True
        for task in self._calls:
            task.cancel()

    def _start(self, coroutine: Coroutine[Any, Any, T], tasks: set[asyncio.Task[Any]]) -> concurrent.futures.Future[T]:
        if self.detached:
            coroutine.close()
            self.check_usable()
        result: concurrent.futures.Future[T] = concurrent.futures.Future()

        def finish(task: asyncio.Task[T]) -> None:
            tasks.discard(task)
            error = ClosedError("the client was closed") if task.cancelled() else task.exception()
            with contextlib.suppress(concurrent.futures.InvalidStateError):
                if error is None:
                    result.set_result(task.result())
                else:
                    result.set_exception(error)

        def begin() -> None:
            task = self._loop.create_task(coroutine)
            tasks.add(task)
            task.add_done_callback(finish)
            if tasks is self._calls:
                if self.closed or result.cancelled():
                    task.cancel()
                result.add_done_callback(lambda _: result.cancelled() and self._loop.call_soon_threadsafe(task.cancel))

        self._loop.call_soon_threadsafe(begin)
        return result
