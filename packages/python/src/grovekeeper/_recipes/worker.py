"""The rules of `Queue.work`, for both APIs."""

import asyncio
import math
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass

from .._core.runtime import done_within
from .._errors import BadArgumentsError, GroveError
from .queue import ClaimKeeper

_FIRST_PAUSE, _MAX_PAUSE = 1.0, 30.0
"""Seconds for which a slot pauses after a take has failed."""
_STOP_CHECK_INTERVAL = 0.1
_RELEASE_WAIT = 3.0
"""Seconds for which a slot waits until its item is released. The release then continues in the background."""


@dataclass
class Worker:
    """Runs on the background loop. Each slot is a task that processes one item after another."""

    new_claim: Callable[[], ClaimKeeper]
    handle: Callable[[ClaimKeeper], Future[None]]
    """Starts the handler in a thread or task of the application. It ends the item, and reports all but a loss."""
    report: Callable[[Exception], Future[None]]
    """Starts the error callback in a thread or task of the application."""
    is_stopping: Callable[[], bool]
    stop_timeout: float

    async def run(self, concurrency: int) -> None:
        """Returns after a graceful stop. Raises BadArgumentsError, because no retry can help."""
        slots = [asyncio.create_task(self._run_slot()) for _ in range(concurrency)]
        while not self.is_stopping() and not any(slot.done() for slot in slots):
            await asyncio.sleep(_STOP_CHECK_INTERVAL)
        for slot in slots:
            slot.cancel()
        for outcome in await asyncio.gather(*slots, return_exceptions=True):
            if isinstance(outcome, Exception):
                raise outcome

    async def _run_slot(self) -> None:
        pause = _FIRST_PAUSE
        while not self.is_stopping():
            claim = self.new_claim()
            try:
                await claim.start(math.inf)
                error: GroveError | None = None if self.is_stopping() else await self._process(claim)
            except BadArgumentsError:
                raise
            except GroveError as refusal:
                error = refusal
            finally:
                await claim.close(_RELEASE_WAIT)
            if error is not None and not claim.connection.scope.closed:
                # While a handler blocks the application's event loop, further items would time out without an attempt.
                await done_within(asyncio.wrap_future(self.report(error)), math.inf)
            await asyncio.sleep(0 if claim.ready else pause)
            pause = _FIRST_PAUSE if claim.ready else min(2 * pause, _MAX_PAUSE)

    async def _process(self, claim: ClaimKeeper) -> GroveError | None:
        """Waits until the handler has ended or the item is lost. Returns the loss."""
        handler = self.handle(claim)
        handler.add_done_callback(lambda _: claim.notify_soon())
        try:
            await claim.until(lambda: handler.done() or claim.loss() is not None)
        finally:
            # If a stop has cancelled the slot, the handler may still finish.
            grace = 0 if claim.connection.scope.closed else self.stop_timeout
            await claim.until(lambda: handler.done() or claim.loss() is not None, grace)
        return claim.loss()
