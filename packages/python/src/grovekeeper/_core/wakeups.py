"""Wakes the application's event loops from the client's threads."""

import asyncio
import contextlib
import weakref
from collections import deque
from collections.abc import Callable
from functools import partial


class _Wakeups:
    """Resolves the futures of one event loop. A whole frame of answers or events wakes that loop once."""

    def __init__(self) -> None:
        self._futures: deque[asyncio.Future[None]] = deque()
        self._is_scheduled = False

    def add(self, future: asyncio.Future[None]) -> None:
        self._futures.append(future)
        if not self._is_scheduled:
            self._is_scheduled = True
            # The application's loop may be closed already.
            with contextlib.suppress(RuntimeError):
                future.get_loop().call_soon_threadsafe(self._resolve)

    def _resolve(self) -> None:
        self._is_scheduled = False
        for _ in range(len(self._futures)):
            if not (future := self._futures.popleft()).done():
                future.set_result(None)


_wakeups: weakref.WeakKeyDictionary[asyncio.AbstractEventLoop, _Wakeups] = weakref.WeakKeyDictionary()


def wakeable_future() -> tuple[asyncio.Future[None], Callable[[], None]]:
    """Returns a future of the running loop, and a function that resolves it from any thread."""
    loop = asyncio.get_running_loop()
    future = loop.create_future()
    wakeups = _wakeups.get(loop) or _wakeups.setdefault(loop, _Wakeups())
    return future, partial(wakeups.add, future)
