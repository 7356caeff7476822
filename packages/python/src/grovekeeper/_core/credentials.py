"""The credentials of a client, including those that a file or a callback renews."""

import asyncio
import math
from collections.abc import Callable
from functools import partial

from .._errors import AuthFailedError
from .._proto import coordination_pb2 as pb
from .._settings import Credential, Settings
from .runtime import done_within, in_thread, log, now

RENEWAL_TIMEOUT = 10.0
"""Seconds that a rejected login waits for a file or a callback."""
_REUSE = 5.0
"""Seconds after which a value that is in use is fetched again."""


class _Renewable[T]:
    """The last good result of a function that may block or fail. Without a function, the value is fixed."""

    def __init__(self, name: str, value: T, source: Callable[[], T] | None) -> None:
        self.value = value
        self.source = source
        self.changes = 0
        self._name = name
        self._fetched_at = -math.inf
        self._fetching: asyncio.Task[None] | None = None
        self._failure: Exception | None = None

    async def load(self, deadline: float) -> None:
        """Fetches the first value."""
        await self.reload(deadline)
        if self.source is not None and not self.changes:
            cause = "did not return in time" if self._failure is None else f"failed: {self._failure!r}"
            raise AuthFailedError(f"the {self._name} {cause}") from self._failure

    async def reload(self, deadline: float) -> None:
        if self.source is not None:
            await done_within(self._fetch(self.source), deadline - now())

    def refresh(self) -> None:
        """Renews an old value in the background, so that calls do not wait."""
        if self.source is not None and now() - self._fetched_at > _REUSE:
            self._fetch(self.source)

    def _fetch(self, source: Callable[[], T]) -> asyncio.Task[None]:
        if self._fetching is None or self._fetching.done():
            self._fetching = asyncio.create_task(self._call(source))
        return self._fetching

    async def _call(self, source: Callable[[], T]) -> None:
        try:
            value = await in_thread(source)
        except Exception as error:
            if self.value and repr(error) != repr(self._failure):
                log.warning("the %s failed, so its previous result stays in use: %r", self._name, error)
            self._failure = error
        else:
            self.changes += value != self.value
            self.value, self._failure = value, None
        self._fetched_at = now()


def _checked_token(source: Callable[[], str]) -> str:
    if not isinstance(token := source(), str) or not token.strip():
        raise TypeError("the token callback must be a plain function that returns a str that is not empty")
    return token.strip()


class Credentials:
    def __init__(self, settings: Settings) -> None:
        token_source = None if settings.token_source is None else partial(_checked_token, settings.token_source)
        self.token: _Renewable[str | None] = _Renewable("token callback", None, token_source)
        """A session logs in again whenever this changes, because tokens expire."""
        name = "reading of GROVE_AUTH_FILE" if settings.has_auth_file else "password callback"
        self.others = _Renewable(name, settings.credentials, settings.credential_source)
        """A session logs in with these once."""
        self.tls = settings.tls
        has_only_cert_file = self.tls is not None and self.tls.has_cert_file and not settings.credentials
        self.is_renewable = token_source is not None or settings.credential_source is not None or has_only_cert_file
        self._has_auth_file = settings.has_auth_file

    @property
    def revision(self) -> int:
        """Increases whenever a credential changes."""
        return self.token.changes + self.others.changes

    def messages(self) -> list[pb.Credential]:
        """Returns the credentials for a unary call."""
        self.token.refresh()
        self.others.refresh()
        bearer: list[Credential] = [] if self.token.value is None else [("bearer", self.token.value)]
        return [pb.Credential(scheme=each, credential=secret.encode()) for each, secret in self.others.value + bearer]

    async def load(self, deadline: float) -> None:
        """Gets the first results of the callbacks."""
        await self.token.load(deadline)
        if not self._has_auth_file:
            await self.others.load(deadline)

    async def renew(self, rejected: int, deadline: float) -> bool:
        """Returns True if credentials other than those of the revision `rejected` are available."""
        if self.revision == rejected:
            await asyncio.gather(self.token.reload(deadline), self.others.reload(deadline))
        return self.revision != rejected
