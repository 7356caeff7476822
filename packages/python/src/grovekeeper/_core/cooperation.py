"""Adapts the background threads to libraries that replace threads with greenlets."""

import asyncio
import importlib
import os
import sys
import threading
import traceback
from collections.abc import Callable
from typing import Any

import grpc

_REQUIRED_PATCHES = ("threading", "time", "queue")

_open_channels = 0
_reserved_threads = 0
_threads_at_fork: list[threading.Thread] = []


def uses_gevent() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return monkey is not None and _is_patched(monkey, "threading")


def _is_patched(monkey: Any, module: str) -> bool:
    # Another thread may still be importing `gevent.monkey`.
    return hasattr(monkey, "is_module_patched") and bool(monkey.is_module_patched(module))


def uses_eventlet() -> bool:
    patched = getattr(sys.modules.get("eventlet.patcher"), "already_patched", ())
    return "thread" in patched or "socket" in patched


def check_support() -> None:
    """Raises RuntimeError if the process is patched in a way that would make a client hang."""
    if uses_eventlet():
        raise RuntimeError(
            "Grove's client cannot run under eventlet, because gRPC would block it; use gevent or threads"
        )
    monkey = sys.modules.get("gevent.monkey")
    missing = [module for module in _REQUIRED_PATCHES if not _is_patched(monkey, module)]
    if missing and (uses_gevent() or _is_patched(monkey, "socket")):
        raise RuntimeError(
            f"gevent has not patched {' and '.join(missing)}, so Grove's client would block all greenlets; "
            "call monkey.patch_all() with its default arguments"
        )


def is_in_hub() -> bool:
    """Returns True in gevent's event loop, which runs signal handlers and finalizers, but cannot wait."""
    return uses_gevent() and isinstance(sys.modules["gevent"].getcurrent(), sys.modules["gevent.hub"].Hub)


def adopt_channel() -> None:
    """Adapts gevent to a channel that has just been created."""
    global _open_channels, _reserved_threads
    if not uses_gevent():
        return
    _open_channels += 1
    if _open_channels > _reserved_threads:
        # gRPC polls each channel in a thread of gevent's pool, which has only 10 threads and also resolves host names.
        _reserved_threads += 1
        sys.modules["gevent"].get_hub().threadpool.maxsize += 1
    # While gRPC counts a channel, a thread waits for credential plugins, which Grove does not use. A forked child
    # would hang at its exit, in the destructor of the condition variable that this thread waits for.
    _call_grpc_internal("gevent_decrement_channel_count")


def close_channel(channel: grpc.Channel) -> None:
    global _open_channels
    channel.close()
    if uses_gevent():
        _open_channels -= 1
        _call_grpc_internal("gevent_increment_channel_count")


def _call_grpc_internal(name: str) -> None:
    getattr(sys.modules.get("grpc._cython.cygrpc"), name, lambda: None)()


def run_in_background(function: Callable[[], object]) -> bool:
    """Runs the body of a background thread. Returns False if the exception of a signal handler has interrupted it.

    Under gevent, a signal handler runs in any greenlet. Its exception is passed on to the main greenlet.
    """
    try:
        function()
    except (KeyboardInterrupt, SystemExit) as error:
        if not uses_gevent():
            raise
        _raise_in_main_greenlet(error)
        return False
    return True


def _raise_in_main_greenlet(error: BaseException) -> None:
    hub = sys.modules["gevent"].get_hub()
    hub.loop.run_callback(hub.handle_system_error, type(error), error)


def _forward_exits_of_grpc_threads() -> None:
    """Does for gRPC's threads what `run_in_background` does for the client's. `threading` would drop the exception."""
    previous = threading.excepthook

    def hook(failure: threading.ExceptHookArgs) -> None:
        modules = (frame.f_globals.get("__name__") for frame, _ in traceback.walk_tb(failure.exc_traceback))
        if isinstance(failure.exc_value, KeyboardInterrupt | SystemExit) and "grpc._channel" in modules:
            _raise_in_main_greenlet(failure.exc_value)
        else:
            previous(failure)

    threading.excepthook = hook


def _record_threads() -> None:
    _threads_at_fork[:] = threading.enumerate()


def _let_inherited_threads_end() -> None:
    """gRPC may cancel the parent's calls in a forked child, which ends their threads.

    Those threads are greenlets and survive fork(), but `threading` has forgotten them, and would raise KeyError.
    """
    for thread in _threads_at_fork:
        if thread is not threading.current_thread():
            vars(thread)["_delete"] = lambda: None
    _threads_at_fork.clear()


class GeventLoop(asyncio.SelectorEventLoop):
    """An event loop in a greenlet that is invisible to other greenlets.

    asyncio keeps the running loop per native thread. Django and `asyncio.run` refuse to work if they see this loop, so
    it is the running loop only while its own greenlet runs.
    """

    def __init__(self) -> None:
        if not importlib.import_module("gevent").get_hub().main_hub:
            raise RuntimeError(
                "under gevent, the first Grove client cannot be created in a native thread, which would not run its "
                "background greenlets; call connect() in a greenlet of the main thread"
            )
        importlib.import_module("grpc.experimental.gevent").init_gevent()
        _forward_exits_of_grpc_threads()
        if sys.platform != "win32":
            os.register_at_fork(
                before=_record_threads,
                after_in_parent=_threads_at_fork.clear,
                after_in_child=_let_inherited_threads_end,
            )
        self._greenlets = importlib.import_module("greenlet")
        self._pid = os.getpid()
        self._application_loop: asyncio.AbstractEventLoop | None = None
        self._application_tracer: Callable[[str, Any], None] | None = None
        self._application_hooks: Any = None
        selector = importlib.import_module("gevent.selectors").GeventSelector()
        self._select, selector.select = selector.select, self._select_hidden
        super().__init__(selector)

    def run_forever(self) -> None:
        self._greenlet = self._greenlets.getcurrent()
        while not run_in_background(self._run_visible):
            pass

    def _run_visible(self) -> None:
        self._application_hooks = sys.get_asyncgen_hooks()
        self._show()
        asyncio._set_running_loop(None)
        try:
            super().run_forever()
        finally:
            self._hide()

    def _select_hidden(self, timeout: float | None = None) -> Any:
        if self._application_hooks is not None:
            # `run_forever` has claimed the application's asynchronous generators.
            sys.set_asyncgen_hooks(*self._application_hooks)
            self._application_hooks = None
        self._hide()
        try:
            return self._select(timeout)
        finally:
            while self._pid != os.getpid():
                # Greenlets survive fork(), but the child must not renew the parent's locks.
                importlib.import_module("gevent").sleep(3600)
            self._show()

    def _show(self) -> None:
        self._application_loop = asyncio._get_running_loop()
        asyncio._set_running_loop(self)
        # A callback also switches greenlets, for example when it starts a thread.
        self._application_tracer = self._greenlets.settrace(self._on_switch)

    def _hide(self) -> None:
        self._greenlets.settrace(self._application_tracer)
        asyncio._set_running_loop(self._application_loop)

    def _on_switch(self, event: str, greenlets: tuple[object, object]) -> None:
        origin, target = greenlets
        if origin is self._greenlet:
            asyncio._set_running_loop(self._application_loop)
        elif target is self._greenlet:
            self._application_loop = asyncio._get_running_loop()
            asyncio._set_running_loop(self)
        if self._application_tracer is not None:
            self._application_tracer(event, greenlets)
