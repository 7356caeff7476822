"""The two APIs behind one interface. The blocking API is called from threads, and the asyncio API from tasks."""

import asyncio
import collections
import concurrent.futures
import contextlib
import threading
import time
from collections.abc import Callable, Coroutine, Iterator
from typing import Any

import grovekeeper

from messages import Json, emit, encode

Granted = concurrent.futures.Future[Any]


HANG_SECONDS = 60


def _begin_job(handle: int, item: Any) -> str:
    """Reports a job, and returns what its handler must do."""
    emit({"handle": handle, "event": "job", "data": encode(item.data), "attempt": item.attempt})
    action: str = item.text[:4]
    if action == "fail":
        raise RuntimeError("poison")
    return "" if action == "hang" and item.attempt > 1 else action


class Candidacy:
    campaigns: asyncio.Task[None]
    is_leading = is_stopped = False

    def __init__(self, linger: float) -> None:
        self.linger = linger


class Tally:
    """Counts the grants of one lock."""

    def __init__(self) -> None:
        self.tokens: list[int] = []
        self.overlaps: list[int] = []
        self._holders: set[int] = set()

    @contextlib.contextmanager
    def holding(self, token: int) -> Iterator[None]:
        self._holders.add(token)
        if len(self._holders) > 1 or (self.tokens and token <= self.tokens[-1]):
            self.overlaps.append(token)
        self.tokens.append(token)
        yield
        self._holders.discard(token)


class Blocking:
    connect: Any = staticmethod(grovekeeper.connect)
    is_exiting = False

    def __init__(self) -> None:
        self._stops = collections.defaultdict[int, threading.Event](threading.Event)

    async def call(self, function: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
        result: concurrent.futures.Future[Any] = concurrent.futures.Future()
        result.set_running_or_notify_cancel()

        def work() -> None:
            try:
                result.set_result(function(*arguments, **options))
            except Exception as error:
                result.set_exception(error)

        threading.Thread(target=work, daemon=True).start()
        return await asyncio.wrap_future(result)

    async def run_alone(self, coroutine: Coroutine[Any, Any, Any]) -> Any:
        """Runs a coroutine that awaits only `direct`, and therefore never suspends, in one thread."""

        def drive() -> Any:
            try:
                coroutine.send(None)
            except StopIteration as end:
                return end.value
            raise RuntimeError("the coroutine was suspended")

        return await self.call(drive)

    async def direct(self, result: Any) -> Any:
        """Returns the value of a call that was made in the current thread or task."""
        return result

    async def each(self, source: Any, consume: Callable[[Any], None]) -> None:
        def iterate() -> None:
            for item in source:
                consume(item)

        await self.call(iterate)

    async def hold(self, handle: int, acquire: Callable[[], Any], granted: Granted, release: Granted) -> None:
        def block() -> None:
            with contextlib.suppress(KeyboardInterrupt), acquire() as lock:
                granted.set_result(lock)
                while not release.done():
                    if lock.wait_lost(0.02):
                        emit({"handle": handle, "event": "lost"})
                        # A closed client keeps its locks until the block has ended.
                        while not release.done() and not lock._scope.closed:
                            time.sleep(0.02)
                        if not release.done():
                            return
                if (ending := release.result()) is not None:
                    ending()

        await self.call(block)

    def interrupt(self, block: asyncio.Task[None], release: Granted) -> None:
        release.set_exception(KeyboardInterrupt())

    async def work(self, handle: int, queue: Any, **options: Any) -> None:
        def handler(item: grovekeeper.QueueItem) -> None:
            match _begin_job(handle, item):
                case "hang":
                    time.sleep(HANG_SECONDS)
                case "wait":
                    item.wait_lost()
                    item.check()
                case "slow":
                    time.sleep(1)

        await self.call(queue.work, handler, stop=self._stops[handle], **options)

    def stop_work(self, worker: asyncio.Task[None], handle: int) -> None:
        self._stops[handle].set()

    async def lead(self, handle: int, client: Any, path: str, data: bytes, candidacy: Candidacy) -> None:
        def work(leadership: grovekeeper.Lock) -> None:
            candidacy.is_leading = True
            if not candidacy.is_stopped:
                emit({"handle": handle, "event": "leading", "token": leadership.token})
            while not candidacy.is_stopped:
                if leadership.wait_lost(0.02):
                    candidacy.is_leading = False
                    emit({"handle": handle, "event": "lost"})
                    break
            time.sleep(candidacy.linger)
            emit({"handle": handle, "event": "ended"})

        await self.call(client.lead, path, work, data)

    async def resign(self, candidacy: Candidacy) -> None:
        """A thread cannot be cancelled, so a candidate that is still waiting resigns as soon as it is elected."""
        if candidacy.is_leading:
            await candidacy.campaigns

    async def nest(self, outer: Callable[[], Any], inner: Callable[[], Any], after_release: bool) -> None:
        with contextlib.ExitStack() as held:
            held.enter_context(outer())
            if after_release:
                held.close()
            held.enter_context(inner())

    async def contend(self, client: Any, path: str, tally: Tally) -> None:
        with client.lock(path) as lock, tally.holding(lock.token):
            time.sleep(0)

    def hold_until_interrupted(self, options: Json, path: str) -> None:
        with grovekeeper.connect(**options) as client, client.lock(path):
            emit({"event": "held"})
            while True:
                time.sleep(0.1)


class Asyncio:
    connect: Any = staticmethod(grovekeeper.aio.connect)
    is_exiting = False

    async def call(self, function: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
        return await function(*arguments, **options)

    async def run_alone(self, coroutine: Coroutine[Any, Any, Any]) -> Any:
        return await coroutine

    async def direct(self, result: Any) -> Any:
        return await result

    async def each(self, source: Any, consume: Callable[[Any], None]) -> None:
        async for item in source:
            consume(item)

    async def hold(self, handle: int, acquire: Callable[[], Any], granted: Granted, release: Granted) -> None:
        async with acquire() as lock:
            granted.set_result(lock)
            try:
                ending = await asyncio.shield(asyncio.wrap_future(release))
            except asyncio.CancelledError:
                if not lock.held:
                    emit({"handle": handle, "event": "lost"})
                    # Stay in the block, like the other drivers and like a task that cleans up after its cancellation.
                    while not release.done() and not lock._scope.closed:
                        await asyncio.sleep(0.02)
                raise
            if ending is not None:
                await ending()

    def interrupt(self, block: asyncio.Task[None], release: Granted) -> None:
        block.cancel()

    async def work(self, handle: int, queue: Any, **options: Any) -> None:
        async def handler(item: grovekeeper.aio.QueueItem) -> None:
            match _begin_job(handle, item):
                case "hang":
                    end = time.monotonic() + HANG_SECONDS
                    while not self.is_exiting and time.monotonic() < end:
                        with contextlib.suppress(asyncio.CancelledError):
                            await asyncio.sleep(end - time.monotonic())
                case "wait":
                    await asyncio.Event().wait()
                case "slow":
                    await asyncio.sleep(1)

        await queue.work(handler, **options)

    def stop_work(self, worker: asyncio.Task[None], handle: int) -> None:
        worker.cancel()

    async def lead(self, handle: int, client: Any, path: str, data: bytes, candidacy: Candidacy) -> None:
        async def work(leadership: grovekeeper.aio.Lock) -> None:
            emit({"handle": handle, "event": "leading", "token": leadership.token})
            try:
                await asyncio.Event().wait()
            except asyncio.CancelledError:
                if not leadership.held:
                    emit({"handle": handle, "event": "lost"})
                await asyncio.sleep(candidacy.linger)
                emit({"handle": handle, "event": "ended"})
                raise

        await client.lead(path, work, data)

    async def resign(self, candidacy: Candidacy) -> None:
        candidacy.campaigns.cancel()
        await asyncio.wait([candidacy.campaigns])

    async def nest(self, outer: Callable[[], Any], inner: Callable[[], Any], after_release: bool) -> None:
        async with contextlib.AsyncExitStack() as held:
            await held.enter_async_context(outer())
            if after_release:
                await held.aclose()
            await held.enter_async_context(inner())

    async def contend(self, client: Any, path: str, tally: Tally) -> None:
        async with client.lock(path) as lock:
            with tally.holding(lock.token):
                await asyncio.sleep(0)

    def hold_until_interrupted(self, options: Json, path: str) -> None:
        async def main() -> None:
            async with grovekeeper.aio.connect(**options) as client, client.lock(path):
                emit({"event": "held"})
                await asyncio.Event().wait()

        asyncio.run(main())
