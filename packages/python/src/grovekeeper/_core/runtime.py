"""The background event loop, its behaviour at fork and exit, and the clock."""

import asyncio
import atexit
import concurrent.futures
import contextlib
import logging
import math
import os
import signal
import sys
import threading
import time
import traceback
import weakref
from collections.abc import Callable, Coroutine
from types import FrameType
from typing import Any

import grpc

from .._errors import ClosedError
from .cooperation import (
    GeventLoop,
    adopt_channel,
    check_support,
    close_channel,
    is_in_hub,
    run_in_background,
    uses_eventlet,
    uses_gevent,
)

log = logging.getLogger("grovekeeper")

_loops: dict[int, asyncio.AbstractEventLoop] = {}
"""The loop of each process ID. A forked child inherits the parent's entry, but not the thread that runs it."""
_open_scopes: set[Scope] = set()
_cleanup_deadlines: dict[concurrent.futures.Future[None], float] = {}
_idle_channels: list[grpc.Channel] = []
_closing_channels: set[grpc.Channel] = set()

CLEANUP_LIMIT = 5.0
"""Seconds after which a wait for a cleanup ends. Cleanups return sooner, unless the waiting thread blocks them."""
_CRITICAL_MODULES = (f"{__package__}.", "grovekeeper._recipes.", "grpc._channel", "concurrent.futures._base")
"""The modules that run in the background threads, or hold mutexes that those threads need."""


def now() -> float:
    """Returns monotonic seconds that include time during which the machine was suspended."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    elif sys.platform == "darwin":
        return time.clock_gettime(time.CLOCK_MONOTONIC)
    else:
        return time.monotonic()


def _check_fork() -> None:
    """Fails if gRPC would hang or crash in this process, whose parent has used a client."""
    remedy = "connect only after forking, or use the spawn start method of multiprocessing"
    if uses_gevent():
        raise RuntimeError(f"under gevent, gRPC cannot work if the parent used a Grove client before fork(); {remedy}")
    # gRPC skips its fork handlers while a stream is open. The child then inherits the state of the polling thread.
    if _open_scopes:
        raise RuntimeError(
            "gRPC cannot work in this process, because its parent had an open Grove client at fork(); "
            f"close that client first, {remedy}"
        )


def _process_loop() -> asyncio.AbstractEventLoop:
    pid = os.getpid()
    check_support()
    if pid not in _loops and not sys.is_finalizing():
        if _loops.keys() - {pid}:
            _check_fork()
        loop = GeventLoop() if uses_gevent() else asyncio.new_event_loop()
        if _loops.setdefault(pid, loop) is loop:
            _keep_grpc_initialized()
            start_thread(loop.run_forever, "grovekeeper")
        else:
            loop.close()
    check_running()
    return _loops[pid]


def _keep_grpc_initialized() -> None:
    """gRPC shuts down in the background after its last channel is closed. A fork during that crashes or hangs."""
    _idle_channels.append(grpc.insecure_channel("never-connected"))
    adopt_channel()


def close_in_background(channel: grpc.Channel) -> None:
    """Closing waits for gRPC's polling thread, which must not delay the renewals on the event loop."""

    def close() -> None:
        try:
            close_channel(channel)
        finally:
            _closing_channels.discard(channel)

    _closing_channels.add(channel)
    start_thread(close, "grovekeeper-close")


def check_running() -> None:
    """Raises an error if the background loop will never complete a call."""
    if sys.is_finalizing():
        raise ClosedError("the interpreter is exiting")
    if (loop := _loops.get(os.getpid())) is None:
        raise _inherited_error()
    if _is_patched_late(loop):
        check_support()
        raise RuntimeError("gevent patched this process after its first Grove client; call monkey.patch_all() first")


def _is_patched_late(loop: asyncio.AbstractEventLoop) -> bool:
    return uses_eventlet() or (uses_gevent() and not isinstance(loop, GeventLoop))


def _inherited_error() -> RuntimeError:
    return RuntimeError("this Grove client was created before fork(); connect only after forking, in the child process")


def start_thread(function: Callable[[], object], name: str) -> None:
    threading.Thread(target=run_in_background, args=(function,), name=name, daemon=True).start()


def may_wait() -> bool:
    """Returns False if the caller must not wait for the background loop, because the loop may need this thread.

    That applies to a finalizer or a signal handler that has interrupted the client's own code, in any thread.
    """
    frame: FrameType | None = sys._getframe(1)
    while frame is not None:
        if str(frame.f_globals.get("__name__")).startswith(_CRITICAL_MODULES):
            return False
        frame = frame.f_back
    return not is_in_hub()


def is_interrupting() -> bool:
    """Returns True while an exception is being handled, and in a finalizer or a signal handler."""
    handlers = map(signal.getsignal, signal.valid_signals())
    codes = {getattr(getattr(handler, "func", handler), "__code__", None) for handler in handlers}
    for frame, _ in traceback.walk_stack(sys._getframe()):
        if frame.f_code.co_name == "__del__" or frame.f_code is weakref.finalize.__call__.__code__:
            return True
        # The application can also call its handler, but only a signal passes it the interrupted frame.
        for value in frame.f_locals.values() if frame.f_code in codes else ():
            if any(each is frame.f_back for each in (value if isinstance(value, tuple) else [value])):
                return True
    return sys.exc_info()[1] is not None


def finish_before_exit(cleanup: concurrent.futures.Future[None], limit: float) -> None:
    """Delays the exit of the interpreter for a cleanup that its caller cannot wait for."""
    _cleanup_deadlines[cleanup] = now() + limit
    cleanup.add_done_callback(lambda _: _cleanup_deadlines.pop(cleanup, None))


def is_cleanup_overdue() -> bool:
    """Returns True if the background loop appears to be stuck, so that waiting for another cleanup is futile."""
    return now() >= min(_cleanup_deadlines.copy().values(), default=math.inf)


@atexit.register
def _await_cleanups() -> None:
    while _cleanup_deadlines and not is_cleanup_overdue():
        time.sleep(0.002)


def _before_fork() -> None:
    """gRPC skips its fork handlers while a channel is closing, and then does not work in the child."""
    deadline = now() + CLEANUP_LIMIT
    while _closing_channels and not uses_gevent() and now() < deadline:
        time.sleep(0.002)


def _after_fork_in_child() -> None:
    _cleanup_deadlines.clear()
    _closing_channels.clear()


if sys.platform != "win32":
    os.register_at_fork(before=_before_fork, after_in_child=_after_fork_in_child)


def resolve(future: asyncio.Future[Any], value: object) -> None:
    if not future.done():
        future.set_result(value)


async def done_within(future: asyncio.Future[Any], seconds: float) -> bool:
    """Waits for a future without cancelling it. Unlike `asyncio.wait_for`, this never swallows a cancellation."""
    await asyncio.wait([future], timeout=None if math.isinf(seconds) else max(0, seconds))
    return future.done()


def in_thread[T](function: Callable[[], T]) -> asyncio.Future[T]:
    """Runs a blocking function in a daemon thread. An executor's thread would delay the exit of the interpreter."""
    result: concurrent.futures.Future[T] = concurrent.futures.Future()
    result.set_running_or_notify_cancel()

    def work() -> None:
        try:
            result.set_result(function())
        except Exception as error:
            result.set_exception(error)

    start_thread(work, "grovekeeper-callback")
    return asyncio.wrap_future(result)


class Scope:
    """Runs one client's coroutines on the background loop. `submit` and `shielded` may be called from any thread."""

    def __init__(self) -> None:
        self._loop = _process_loop()
        # A finalizer may run after the interpreter has cleared this module's globals.
        self.is_exiting = sys.is_finalizing
        self._pid = os.getpid()
        self._calls: set[asyncio.Task[Any]] = set()
        self._cleanups: set[asyncio.Task[Any]] = set()
        self.closed = False
        _open_scopes.add(self)

    @property
    def inherited(self) -> bool:
        """True in a forked child of the process that created the scope."""
        return self._pid != os.getpid()

    @property
    def detached(self) -> bool:
        """True if the background loop cannot work: at interpreter exit, after fork, and after a late monkey patch."""
        return self.is_exiting() or self.inherited or _is_patched_late(self._loop)

    def check_usable(self) -> None:
        if self.detached:
            check_running()
            raise _inherited_error()

    def call_soon(self, callback: Callable[[], object]) -> None:
        self._loop.call_soon_threadsafe(callback)

    def submit[T](self, coroutine: Coroutine[Any, Any, T]) -> concurrent.futures.Future[T]:
        """Starts a call. Cancelling the future cancels the call, and `close` makes it fail with ClosedError."""
        return self._start(coroutine, self._calls)

    def shielded[T](self, coroutine: Coroutine[Any, Any, T]) -> concurrent.futures.Future[T]:
        """Starts cleanup work that neither a cancellation nor `close` interrupts."""
        return self._start(coroutine, self._cleanups)

    def close(self) -> None:
        self.closed = True
        for task in self._calls:
            task.cancel()

    def mark_disconnected(self) -> None:
        """Records that the client's streams have ended, so that gRPC works in a child that is forked from now on."""
        _open_scopes.discard(self)

    def _start[T](
        self, coroutine: Coroutine[Any, Any, T], tasks: set[asyncio.Task[Any]]
    ) -> concurrent.futures.Future[T]:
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
                # A callback that captured `result` would form a reference cycle with it.
                result.add_done_callback(lambda done: done.cancelled() and self._loop.call_soon_threadsafe(task.cancel))

        self._loop.call_soon_threadsafe(begin)
        return result
