"""How the blocking API waits for the background loop. `aio/_bridge.py` is its counterpart."""

from __future__ import annotations

import concurrent.futures
import time
from typing import TypeVar

from .._core.hold import LockKeeper
from .._types import Data

T = TypeVar("T")

UpdatedData = Data

_SIGNAL_CHECK_INTERVAL = 0.2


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
