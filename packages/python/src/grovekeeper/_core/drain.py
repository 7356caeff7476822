"""Lets the writes that the application has not waited for finish before their session closes."""

import asyncio
import math
from collections.abc import Sequence
from concurrent.futures import Future

from .._errors import OutcomeUnknownError
from .._session.queue import Request, Sender
from .cluster import Cluster
from .runtime import log, now

_BRIEF_WAIT = 1.0
"""Seconds that a close waits for writes if it is hurried."""
_RELEASE_WAIT = 3.0
"""Seconds that a normal close waits for releases. It covers a failover."""


class Drain:
    def __init__(self, cluster: Cluster, session: Sender | None = None) -> None:
        """Drains one session, or else all."""
        self.timeout = cluster.settings.timeout
        self._cluster = cluster
        self._session = session
        self._hurried_until = math.inf

    def hurry(self) -> None:
        """Ends the wait soon. Safe in any thread."""
        self._hurried_until = min(self._hurried_until, now() + _BRIEF_WAIT)

    async def wait(self, writes: list[Request], releases: Sequence[Future[None]] = ()) -> float:
        """Returns for how many seconds the cluster has left the wait without an answer."""
        started = answered = now()
        for write in [write for write in writes if write.is_ordered and self._session in (None, write.session)]:
            while not write.finished and now() < min(started + self.timeout, self._hurried_until):
                await asyncio.sleep(0.005)
            answered = answered if write.answer is None else now()
        # The releases follow the writes.
        release_deadline = answered + _RELEASE_WAIT
        for release in releases:
            while not release.done() and now() < min(release_deadline, self._hurried_until):
                await asyncio.sleep(0.005)
            answered = now() if release.done() else answered
        return now() - answered

    def report(self) -> None:
        """Raises an error for the writes that have no answer, once. It must follow the end of their sessions."""
        with self._cluster.mutex:
            unknown, unsent = self._cluster.dropped.take(self._session)
        if unknown or unsent:
            detail = (
                f"{unknown + unsent} pipelined writes did not complete before the close: {unknown} have an "
                f"unknown outcome, and {unsent} were never sent"
            )
            # A close that continues in the background has no caller.
            log.error("%s", detail)
            raise OutcomeUnknownError(detail)
