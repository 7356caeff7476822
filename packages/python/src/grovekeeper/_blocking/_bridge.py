"""How the blocking API waits for the background loop. `aio/_bridge.py` is its counterpart."""

from __future__ import annotations

import concurrent.futures
import threading
import time
from typing import TypeVar

from .._core.connection import Connection
from .._core.exchange import Exchange
from .._core.hold import LockKeeper
from .._core.runtime import is_collecting
from .._types import Data

T = TypeVar("T")

UpdatedData = Data

_SIGNAL_CHECK_INTERVAL = 0.2
_MAX_UNSENT = 10_000


def wait(future: concurrent.futures.Future[T]) -> T:
    try:
        while True:
            # An unlimited wait misses Ctrl-C on Windows, or if the signal is delivered to another thread.
            try:
                return future.result(_SIGNAL_CHECK_INTERVAL)
            except concurrent.futures.TimeoutError:
                if future.done():
                    return future.result()
    finally:
        future.cancel()


def wait_for_cleanup(future: concurrent.futures.Future[None]) -> None:
    """In a finalizer, the cleanup continues in the background, because it may need the thread that is waiting."""
    if not is_collecting():
        wait(future)


def finish(exchange: Exchange) -> None:
    finished = threading.Lock()
    finished.acquire()
    exchange.notify_on_finish(finished.release)
    try:
        while not exchange.finished:
            finished.acquire(timeout=_SIGNAL_CHECK_INTERVAL)
    except BaseException:
        exchange.give_up()
        raise


def make_room(connection: Connection) -> None:
    while len(connection.inbox) + len(connection.queue.waiting) >= _MAX_UNSENT and not connection.scope.closed:
        connection.scope.check_usable()
        time.sleep(0.001)


def may_repeat(connection: Connection, exchange: Exchange) -> bool:
    """No other call is ordered after a call that still blocks."""
    return True


def sleep(seconds: float) -> None:
    time.sleep(seconds)


def resolve(value: UpdatedData) -> Data:
    return value


def opener(function: T) -> T:
    return function


class BodyGuard:
    """Does nothing, because a thread cannot be interrupted safely. The body calls `Lock.check` instead."""

    def __init__(self, keeper: LockKeeper) -> None:
        pass

    def finish(self, error: BaseException | None) -> bool:
        return False
