"""Uses the client under gevent. Import this module after `monkey.patch_all()`."""

import asyncio
import contextlib
import os
import signal
import sys
import time

import gevent
import greenlet

import grovekeeper
from grovekeeper import aio, connect

from proxy import Proxy


def calls_and_views() -> None:
    with connect() as client, client.watch("/n", recursive=True) as watch, client.cache("/n") as cache:
        waiting = gevent.spawn(watch.next, 20)
        client.create("/n")
        assert waiting.get().path == "/n"
        pipeline = client.pipeline
        for pending in [pipeline.create(f"/n/{index}") for index in range(200)]:
            pending.result()
        cache.wait_for(lambda nodes: len(nodes) == 201, 20)
        with client.session() as session:
            client.create("/ephemeral", ephemeral=session)
        assert client.exists("/ephemeral") is None


def concurrent_greenlets() -> None:
    def increment() -> None:
        with client.lock("/counter-lock"):
            value = int(client.get("/counter").data)
            gevent.sleep(0.001)
            client.set("/counter", str(value + 1))

    with connect() as client:
        client.create("/counter", "0")
        gevent.joinall([gevent.spawn(increment) for _ in range(10)], raise_error=True)
        assert client.get("/counter").data == b"10"


def more_clients_than_pool_threads() -> None:
    with contextlib.ExitStack() as stack:
        for client in [stack.enter_context(connect()) for _ in range(12)]:
            client.get("/")
        gevent.with_timeout(5, gevent.get_hub().threadpool.apply, os.getpid)


def renewal_and_interruptions() -> None:
    with connect(session_timeout=3) as client, client.watch("/quiet") as watch:
        # A greenlet cannot wait for a lock that it has acquired itself.
        with gevent.spawn(client.lock, "/l").get() as lock:
            end = time.monotonic() + 4
            waiter = gevent.spawn(client.lock, "/l")
            while len(client.children("/l")) < 2:
                gevent.sleep(0.01)
            waiter.kill()
            for wait in (lambda: client.lock("/l"), watch.next, lambda: [client.get("/") for _ in range(100_000)]):
                assert gevent.with_timeout(0.2, wait, timeout_value="interrupted") == "interrupted"
            gevent.spawn(lambda: gevent.sleep(end - time.monotonic())).get()
            lock.check()
        client.lock("/l", timeout=0).release()


def reconnection() -> None:
    proxy = Proxy(os.environ["GROVE_ENDPOINTS"])
    with connect(proxy.endpoint) as client, client.watch("/r") as watch, client.lock("/r-lock"):
        proxy.drop_responses()
        client.create("/r")
        assert watch.next(20).path == "/r"
        assert proxy.connections > 1
    proxy.close()


def asyncio_application() -> None:
    async def main() -> None:
        loop = asyncio.get_running_loop()
        async with aio.connect() as client, client.lock("/asyncio"):
            assert asyncio.get_running_loop() is loop

    asyncio.run(main())
    assert tuple(sys.get_asyncgen_hooks()) == (None, None)


def close_in_a_signal_handler() -> None:
    client = connect()
    gevent.spawn(client.lock, "/signal").get()
    signal.signal(signal.SIGALRM, lambda *_: client.close())
    signal.setitimer(signal.ITIMER_REAL, 0.1)
    with contextlib.suppress(grovekeeper.ClosedError):
        client.lock("/signal")
    with connect() as other:
        other.lock("/signal", timeout=5)


def exit_from_a_signal_in_the_background_loop() -> None:
    with connect() as client, contextlib.suppress(SystemExit):
        signal.signal(signal.SIGALRM, lambda *_: sys.exit())
        client._scope.call_soon(lambda: signal.raise_signal(signal.SIGALRM))
        gevent.sleep(5)
        raise AssertionError("the signal was lost")


def run_all() -> None:
    seen = set()

    def note_running_loop(_: str, greenlets: tuple[object, object]) -> None:
        if greenlets[1] is gevent.get_hub():
            seen.add(asyncio._get_running_loop())

    greenlet.settrace(note_running_loop)
    calls_and_views()
    concurrent_greenlets()
    more_clients_than_pool_threads()
    gevent.joinall([gevent.spawn(renewal_and_interruptions), gevent.spawn(reconnection)], raise_error=True)
    assert seen == {None}, "the client's event loop was visible to other greenlets"
    asyncio_application()
    close_in_a_signal_handler()
    exit_from_a_signal_in_the_background_loop()
