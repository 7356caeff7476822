"""The credentials of a client, including a token that a callback renews."""

from __future__ import annotations

import asyncio
import math

from .._errors import AuthFailedError
from .._proto import coordination_pb2 as pb
from .._settings import Settings
from .runtime import done_within, in_thread, log, now

_TOKEN_REUSE = 5.0
"""Seconds after which the callback is asked for the current token again."""


class Credentials:
    def __init__(self, settings: Settings) -> None:
        self._fixed = settings.credentials
        self._source = settings.token_source
        self._fetched_at = -math.inf
        self._fetching: asyncio.Task[None] | None = None
        self._failure: Exception | None = None
        self.token: str | None = None

    def refresh(self) -> None:
        """Renews an old token in the background, so that calls do not wait."""
        if self._source is not None and now() - self._fetched_at > _TOKEN_REUSE:
            self._fetch()

    def messages(self) -> list[pb.Credential]:
        """Returns the credentials for a unary call."""
        self.refresh()
        return [pb.Credential(scheme=scheme, credential=secret.encode()) for scheme, secret in self._pairs()]

    async def load(self, deadline: float) -> None:
        """Fetches the first token."""
        if self._source is not None and not await self.renew(None, deadline):
            cause = "did not return in time" if self._failure is None else f"failed: {self._failure!r}"
            raise AuthFailedError(f"the token callback {cause}") from self._failure

    async def renew(self, rejected: str | None, deadline: float) -> bool:
        """Returns True if a token other than `rejected` is available."""
        if self._source is not None and self.token == rejected:
            await done_within(self._fetch(), deadline - now())
        return self.token != rejected

    def _pairs(self) -> list[tuple[str, str]]:
        return self._fixed if self.token is None else [*self._fixed, ("bearer", self.token)]

    def _fetch(self) -> asyncio.Task[None]:
        if self._fetching is None or self._fetching.done():
            self._fetching = asyncio.create_task(self._call_source())
        return self._fetching

    async def _call_source(self) -> None:
        assert self._source is not None
        try:
            token = await in_thread(self._source)
            if not isinstance(token, str) or not token.strip():
                raise TypeError("the token callback must be a plain function that returns a str that is not empty")
            self.token = token.strip()
        except Exception as error:
            self._failure = error
            if self.token is not None:
                log.warning("the token callback failed, so the previous token stays in use: %r", error)
        self._fetched_at = now()
