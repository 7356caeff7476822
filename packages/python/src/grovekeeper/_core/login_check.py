"""Finds out when the cluster accepts a client's credentials again."""

import asyncio
import math
from collections.abc import Awaitable, Callable

from .._errors import GroveError
from .retries import RETRY_INTERVAL
from .runtime import done_within, log, now


class LoginCheck:
    """The sessions and watches of a client share its attempts, because a wrong password costs a replica 0.25 s."""

    def __init__(self, log_in: Callable[[], Awaitable[None]]) -> None:
        self._log_in = log_in
        self._attempt: asyncio.Task[GroveError | None] | None = None
        self._due = self._accepted_at = -math.inf
        self._logged: str | None = None

    async def rejection(self, since: float, on_start: Callable[[], None] = lambda: None) -> GroveError | None:
        """Returns None if a login has succeeded after the time `since`, and otherwise the outcome of the next attempt.

        `on_start` is called when that attempt begins.
        """
        if (previous := self._attempt) is not None:
            await done_within(previous, math.inf)
        if self._accepted_at > since:
            return None
        await asyncio.sleep(self._due - now())
        on_start()
        if self._attempt is None or self._attempt is previous:
            self._attempt = asyncio.create_task(self._try())
        return await asyncio.shield(self._attempt)

    def note_rejection(self, error: GroveError) -> None:
        self._due, self._accepted_at = now() + RETRY_INTERVAL, -math.inf
        if error.code != self._logged:
            self._logged = error.code
            log.warning("cannot log in, and will retry: %s", error)

    def close(self) -> None:
        if self._attempt is not None:
            self._attempt.cancel()

    async def _try(self) -> GroveError | None:
        try:
            await self._log_in()
        except GroveError as error:
            self.note_rejection(error)
            return error
        self._due, self._accepted_at, self._logged = now() + RETRY_INTERVAL, now(), None
        return None
