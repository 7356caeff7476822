"""Lets the writes that the application has not waited for finish before their session closes."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Sequence
from concurrent.futures import Future

from .._errors import OutcomeUnknownError
from .._session.queue import Request
from .._settings import Settings
from .runtime import log, now

_BRIEF_WAIT = 1.0
"""Seconds that a close waits for writes if it is hurried."""
_RELEASE_WAIT = 3.0
"""Seconds that a normal close waits for releases, and for the next answer to a coroutine. It covers a failover."""


class Drain:
    def __init__(self, settings: Settings) -> None:
        self.timeout = settings.timeout
        self._is_strict = settings.strict_close
        self._hurried_until = math.inf
        self._writes: list[Request] = []

    def hurry(self) -> None:
        """Ends the wait soon, and keeps `report` from raising. Safe in any thread."""
        self._hurried_until = min(self._hurried_until, now() + _BRIEF_WAIT)

    async def wait(self, writes: list[Request], releases: Sequence[Future[None]] = ()) -> float:
        """Returns for how many seconds the cluster has left the wait without an answer."""
        self._writes = [write for write in writes if write.is_ordered and not write.finished]
        started = answered = now()
        for write in self._writes:
            # A coroutine reports the failure to its own caller, so an outage need not delay the close.
            limit = math.inf if write.is_strict or self._is_strict else answered + _RELEASE_WAIT
            while not write.finished and now() < min(started + self.timeout, limit, self._hurried_until):
                await asyncio.sleep(0.005)
            answered = answered if write.answer is None else now()
        for release in releases:
            while not release.done() and now() < min(started + _RELEASE_WAIT, self._hurried_until):
                await asyncio.sleep(0.005)
            answered = now() if release.done() else answered
        return now() - answered

    def report(self) -> None:
        """Reports the writes that have no answer, once. It must follow the end of their sessions."""
        failed, self._writes = [write for write in self._writes if write.answer is None], []
        unknown = sum(write.sequence > 0 for write in failed)
        detail = (
            f"{len(failed)} pipelined writes did not complete before the close: {unknown} have an "
            f"unknown outcome, and {len(failed) - unknown} were never sent"
        )
        if failed and self._is_strict and math.isinf(self._hurried_until):
            raise OutcomeUnknownError(detail)
        if failed:
            log.warning("%s", detail)
