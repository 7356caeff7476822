"""How the blocking API waits for the background loop. `aio/_bridge.py` is its counterpart."""

import concurrent.futures
import contextlib
import inspect
import math
import queue
import threading
import time
from collections.abc import Callable
from typing import Any

from .._core.connection import Connection
from .._core.exchange import Exchange
from .._core.runtime import CLEANUP_LIMIT, check_running, finish_before_exit, is_cleanup_overdue, may_wait, now
from .._core.watch import EventBuffer
from .._recipes.participant import HoldKeeper
from .._types import Data, State

UpdatedData = Data
StopEvent = threading.Event

CALLS_OVERLAP = False
"""No other call is ordered after a call that still blocks."""


_SIGNAL_CHECK_INTERVAL = 0.2
_MAX_UNSENT = 10_000


def current_caller() -> object:
    return threading.current_thread()


def _check_interval() -> float:
    """An unlimited wait misses Ctrl-C on Windows, or if the signal is delivered to another thread.

    Other threads receive no signals, and thousands of them may be waiting.
    """
    return _SIGNAL_CHECK_INTERVAL if threading.get_ident() == threading.main_thread().ident else CLEANUP_LIMIT


def _await_done[T](
    future: concurrent.futures.Future[T], gives_up: Callable[[], bool] = lambda: False, limit: float = math.inf
) -> bool:
    """Waits outside the future's own code, so that a signal handler can wait for a cleanup (see `may_wait`)."""
    done = threading.Lock()
    done.acquire()
    future.add_done_callback(lambda _: done.release())
    return _acquire(done, gives_up, limit)


def _acquire(done: threading.Lock, gives_up: Callable[[], bool] = lambda: False, limit: float = math.inf) -> bool:
    deadline = now() + limit
    while not done.acquire(timeout=max(0, min(_check_interval(), deadline - now()))):
        check_running()
        if gives_up() or now() >= deadline:
            return False
    return True


def wait[T](future: concurrent.futures.Future[T]) -> T:
    try:
        _await_done(future)
        return future.result()
    finally:
        future.cancel()


def wait_for_cleanup(future: concurrent.futures.Future[None], extra: float = 0) -> None:
    """If the wait is impossible or interrupted, the cleanup continues in the background."""
    finish_before_exit(future, CLEANUP_LIMIT + extra)
    if may_wait() and _await_done(future, is_cleanup_overdue):
        future.result()


def wait_directly(future: concurrent.futures.Future[None], limit: float) -> bool:
    """Waits without the background loop. Returns False at once if the caller must not wait."""
    if not may_wait():
        return False
    _await_done(future, limit=limit)
    return True


def finish(exchange: Exchange) -> None:
    finished = threading.Lock()
    finished.acquire()
    exchange.notify_on_finish(finished.release)
    try:
        while not exchange.finished:
            check_running()
            finished.acquire(timeout=_check_interval())
    except BaseException:
        exchange.give_up()
        raise


def wait_for_event(buffer: EventBuffer, limit: float) -> bool:
    """Returns False if neither an event nor the end of the watch has arrived within `limit` seconds."""
    woken = threading.Lock()
    woken.acquire()

    def wake() -> None:
        # Two threads can wake a consumer at once.
        with contextlib.suppress(RuntimeError):
            woken.release()

    try:
        buffer.add_consumer(wake)
        return _acquire(woken, limit=limit)
    finally:
        buffer.remove_consumer(wake)


def wait_for_capacity(connection: Connection) -> None:
    while len(connection.inbox) + len(connection.queue.waiting) >= _MAX_UNSENT and not connection.scope.closed:
        connection.scope.check_usable()
        time.sleep(0.001)


def sleep(seconds: float) -> None:
    time.sleep(seconds)


def resolve(value: UpdatedData) -> Data:
    return value


def checked_work[A, T](function: Callable[[A], T]) -> Callable[[A], T]:
    """Rejects a callback whose body would never run, because nothing awaits it."""
    refusal = "the blocking client cannot run an async function; pass a plain function, or use grovekeeper.aio"
    if inspect.iscoroutinefunction(function):
        raise TypeError(refusal)

    def work(argument: A) -> T:
        if inspect.iscoroutine(result := function(argument)):
            result.close()
            raise TypeError(refusal)
        return result

    return work


def spawner() -> Callable[[Callable[[Any], None], Any], concurrent.futures.Future[None]]:
    """Returns a function that starts a call in a daemon thread, so that a hung call cannot delay the exit."""

    def spawn(function: Callable[[Any], None], argument: Any) -> concurrent.futures.Future[None]:
        def run() -> None:
            try:
                function(argument)
            finally:
                done.set_result(None)

        done = concurrent.futures.Future[None]()
        threading.Thread(target=run, name="grovekeeper-worker", daemon=True).start()
        return done

    return spawn


def opener[T](function: T) -> T:
    return function


class BodyGuard:
    """Does nothing, because a thread cannot be interrupted safely. The body calls `Lock.check` instead."""

    def __init__(self, keeper: HoldKeeper) -> None:
        pass

    def finish(self, error: BaseException | None) -> bool:
        return False

    def is_interruption(self, error: BaseException) -> bool:
        return not isinstance(error, Exception)


def state_reporter(listener: Callable[[State], object]) -> Callable[[State | None], None]:
    """Returns a function that schedules a call of the listener in a thread of its own. None ends the reports."""
    states: queue.SimpleQueue[State | None] = queue.SimpleQueue()

    def deliver() -> None:
        while (state := states.get()) is not None:
            listener(state)
            if state == "CLOSED":
                return

    threading.Thread(target=deliver, name="grovekeeper-listener", daemon=True).start()
    return states.put
