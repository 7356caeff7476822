"""Runs a closed loop with a Python client, and prints its calls per second and its CPU microseconds per call.

Usage: main.py ENDPOINT read|write|lock|watch|idle-lock COUNT SECONDS PATH [blocking|asyncio|kazoo]

COUNT is the number of calls in flight. With `watch` and `idle-lock`, it is the number of idle watches or held locks,
and the output is the CPU usage in percent of a core and the number of threads. `lock` counts a lock and its release as
one call. The lock operations support `blocking` and `kazoo`.
"""

import asyncio
import contextlib
import importlib
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from typing import Any

import grovekeeper

WARM_UP_SECONDS = 0.5
DATA = bytes(100)


class Meter:
    def __init__(self, seconds: float) -> None:
        self._start: float | None = None
        self._seconds = seconds
        self._calls = 0
        self._cpu = 0.0
        self.is_done = False

    def count(self) -> None:
        now = time.monotonic()
        if self._start is None:
            self._start = now + WARM_UP_SECONDS
        if now < self._start or self.is_done:
            return
        if not self._cpu:
            self._start, self._cpu = now, time.process_time()
            return
        self._calls += 1
        elapsed = now - self._start
        if elapsed >= self._seconds:
            self.is_done = True
            print(self._calls / elapsed, (time.process_time() - self._cpu) * 1e6 / self._calls)


def pipeline(meter: Meter, count: int, start: Callable[[], Callable[[], object]]) -> None:
    """`start` sends a request, and returns the function that waits for its result."""
    in_flight = deque(start() for _ in range(count))
    while not meter.is_done:
        in_flight.popleft()()
        meter.count()
        in_flight.append(start())
    for wait in in_flight:
        wait()


def run_blocking(endpoint: str, writes: bool, count: int, seconds: float, path: str) -> None:
    with grovekeeper.connect(endpoint) as client:
        meter, calls = Meter(seconds), client.pipeline
        if count > 1:
            pipeline(meter, count, lambda: (calls.set(path, DATA) if writes else calls.get(path)).result)
        while not meter.is_done:
            client.set(path, DATA) if writes else client.get(path)
            meter.count()


def run_kazoo(endpoint: str, writes: bool, count: int, seconds: float, path: str) -> None:
    client: Any = importlib.import_module("kazoo.client").KazooClient(endpoint)
    client.start()
    pipeline(Meter(seconds), count, lambda: (client.set_async(path, DATA) if writes else client.get_async(path)).get)
    client.stop()


def run_asyncio(endpoint: str, writes: bool, count: int, seconds: float, path: str) -> None:
    async def loop(client: grovekeeper.aio.Client, meter: Meter) -> None:
        while not meter.is_done:
            await (client.set(path, DATA) if writes else client.get(path))
            meter.count()

    async def run() -> None:
        async with grovekeeper.aio.connect(endpoint) as client:
            meter = Meter(seconds)
            await asyncio.gather(*(loop(client, meter) for _ in range(count)))

    asyncio.run(run())


def measure_idle(seconds: float) -> None:
    time.sleep(WARM_UP_SECONDS)
    before = time.process_time()
    time.sleep(seconds)
    print((time.process_time() - before) * 100 / seconds, threading.active_count())


def watch(endpoint: str, count: int, seconds: float, path: str) -> None:
    with grovekeeper.connect(endpoint) as client:
        for number in range(count):
            client.watch(f"{path}/{number}")
        measure_idle(seconds)


@contextlib.contextmanager
def lockers(endpoint: str, library: str, paths: list[str]) -> Iterator[list[Callable[[], Any]]]:
    """Creates the paths as persistent znodes. Yields a function for each, which returns the lock as a context."""
    if library == "kazoo":
        kazoo: Any = importlib.import_module("kazoo.client").KazooClient(endpoint)
        kazoo.start()
        for path in paths:
            kazoo.ensure_path(path)
        # kazoo checks the path only at the first use of a Lock object, so the object is reused.
        yield [lambda lock=lock: lock for lock in map(kazoo.Lock, paths)]
        kazoo.stop()
    elif library == "blocking":
        with grovekeeper.connect(endpoint) as client:
            for path in paths:
                client.put(path, b"", parents=True)
            yield [lambda path=path: client.lock(path) for path in paths]
    else:
        raise ValueError(f"the lock operations support blocking and kazoo, not {library}")


def lock(endpoint: str, library: str, seconds: float, path: str) -> None:
    with lockers(endpoint, library, [f"{path}-lock"]) as (locker,):
        meter = Meter(seconds)
        while not meter.is_done:
            with locker():
                pass
            meter.count()


def idle_lock(endpoint: str, library: str, count: int, seconds: float, path: str) -> None:
    paths = [f"{path}-idle-locks/{number}" for number in range(count)]
    with lockers(endpoint, library, paths) as all_lockers, contextlib.ExitStack() as held:
        for locker in all_lockers:
            held.enter_context(locker())
        measure_idle(seconds)


def main(endpoint: str, operation: str, count: str, seconds: str, path: str, library: str = "blocking") -> None:
    if operation == "watch":
        watch(endpoint, int(count), float(seconds), path)
    elif operation == "lock":
        lock(endpoint, library, float(seconds), path)
    elif operation == "idle-lock":
        idle_lock(endpoint, library, int(count), float(seconds), path)
    else:
        run = {"blocking": run_blocking, "asyncio": run_asyncio, "kazoo": run_kazoo}[library]
        run(endpoint, operation == "write", int(count), float(seconds), path)


if __name__ == "__main__":
    main(*sys.argv[1:])
