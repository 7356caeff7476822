"""The two APIs behind one interface. The blocking API is called from threads, and the asyncio API from tasks."""

from __future__ import annotations

import asyncio
import concurrent.futures
import threading
import time
from collections.abc import Callable, Coroutine
from typing import Any

import grovekeeper

from messages import Json, emit

Granted = concurrent.futures.Future[Any]


class Blocking:
    connect: Any = staticmethod(grovekeeper.connect)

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
            with acquire() as lock:
                granted.set_result(lock)
                while not release.done():
                    if lock.wait_lost(0.02):
                        emit({"handle": handle, "event": "lost"})
                        release.result()

        await self.call(block)

    def hold_until_interrupted(self, options: Json, path: str) -> None:
        with grovekeeper.connect(**options) as client, client.lock(path):
            emit({"event": "held"})
            while True:
                time.sleep(0.1)


class Asyncio:
    connect: Any = staticmethod(grovekeeper.aio.connect)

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
                await asyncio.shield(asyncio.wrap_future(release))
            except asyncio.CancelledError:
                if not lock.held:
                    emit({"handle": handle, "event": "lost"})
                raise

    def hold_until_interrupted(self, options: Json, path: str) -> None:
        async def main() -> None:
            async with grovekeeper.aio.connect(**options) as client, client.lock(path):
                emit({"event": "held"})
                await asyncio.Event().wait()

        asyncio.run(main())
