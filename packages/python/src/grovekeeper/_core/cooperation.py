"""Adapts the background threads to libraries that replace threads with greenlets."""

from __future__ import annotations

import asyncio
import importlib
import selectors
import sys
from typing import Any


def _uses_gevent() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return monkey is not None and bool(monkey.is_module_patched("threading"))


def new_event_loop() -> asyncio.AbstractEventLoop:
    """Returns the loop for the background thread. Under gevent, it also makes gRPC's waits cooperative."""
    if not _uses_gevent():
        return asyncio.new_event_loop()
    importlib.import_module("grpc.experimental.gevent").init_gevent()

    class Selector(selectors.PollSelector):
        """All greenlets share asyncio's running loop. Django and `asyncio.run` refuse to work if they see ours."""

        def select(self, timeout: float | None = None) -> Any:
            asyncio._set_running_loop(None)
            try:
                return super().select(timeout)
            finally:
                asyncio._set_running_loop(loop)

    class Loop(asyncio.SelectorEventLoop):
        uses_gevent = True

    loop = Loop(Selector())
    return loop


def check_support(loop: asyncio.AbstractEventLoop | None) -> None:
    """Raises RuntimeError where a client would hang. `loop` is the background loop, if it exists already."""
    patcher = sys.modules.get("eventlet.patcher")
    if patcher is not None and patcher.is_monkey_patched("thread"):
        raise RuntimeError(
            "Grove's client cannot run under eventlet, because gRPC would block it; use gevent or threads"
        )
    if loop is not None and _uses_gevent() and not hasattr(loop, "uses_gevent"):
        raise RuntimeError("gevent patched this process after its first Grove client; call monkey.patch_all() first")
