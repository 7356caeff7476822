"""Which failures are retried, and when."""

import asyncio
import random
from collections.abc import Callable

from .. import _errors as errors
from .credentials import RENEWAL_TIMEOUT, Credentials
from .link import Link
from .runtime import now
from .status import PeerPortError

SLOW_ATTEMPT = 16.0
"""Seconds after which a call moves on although its replica answers pings."""

UNAVAILABLE = (
    errors.ConnectionLossError,
    errors.OperationTimeoutError,
    errors.OutcomeUnknownError,
    errors.NotReadOnlyError,
)
TRANSIENT = (*UNAVAILABLE, errors.ThrottledError)
RETRY_INTERVAL = 1.0
"""Seconds between the attempts of something that the cluster keeps refusing."""
_MISCONFIGURED = (errors.WrongClusterError, errors.TlsError, PeerPortError)


class Retries:
    """Decides whether and when a failed attempt is repeated."""

    def __init__(
        self,
        credentials: Credentials,
        abandon: Callable[[Link, errors.GroveError], None],
        endpoint_count: int,
        deadline: float,
    ) -> None:
        self._credentials = credentials
        self._abandon = abandon
        self._deadline = deadline
        self._round_length = max(3, endpoint_count)
        self._failures = 0
        self._misconfigured = 0
        self._renewals = 0

    def reset(self) -> None:
        self._failures = self._misconfigured = self._renewals = 0

    def attempt_timeout(self, minimum: float) -> float:
        """Returns the limit for one attempt, which leaves time for another replica if possible."""
        remaining = self._deadline - now()
        return min(remaining, max(minimum, min(SLOW_ATTEMPT, remaining / 2)))

    async def after(self, error: errors.GroveError, link: Link, revision: int | None) -> None:
        """Waits until the next attempt is due. Raises `error` if it is final or the deadline has passed.

        `revision` is that of the attempt's credentials. With None, only the TLS files are read again.
        """
        if isinstance(error, errors.AuthFailedError) and await self._renew(error, link, revision):
            return
        is_misconfigured = isinstance(error, _MISCONFIGURED)
        if not isinstance(error, TRANSIENT) and not is_misconfigured:
            raise error
        if not isinstance(error, errors.ThrottledError):
            self._abandon(link, error)
        self._failures += 1
        self._misconfigured = self._misconfigured + 1 if is_misconfigured else 0
        if self._misconfigured >= self._round_length:
            raise error
        pause = 0.0
        if isinstance(error, errors.ThrottledError) or self._failures % self._round_length == 0:
            backoff = min(1.0, 0.05 * 2 ** min(self._failures // self._round_length, 5))
            pause = max(error.retry_after, backoff * random.uniform(0.5, 1))
        await asyncio.sleep(min(pause, self._deadline - now()))
        if now() >= self._deadline:
            raise error

    async def _renew(self, error: errors.AuthFailedError, link: Link, revision: int | None) -> bool:
        """Returns True if the attempt is to be repeated with another certificate or other credentials."""
        tls = self._credentials.tls
        if has_new_files := tls is not None and tls.is_outdated(link.tls):
            self._abandon(link, error)
        self._renewals += 1
        if self._renewals > 2:
            return False
        deadline = min(self._deadline, now() + RENEWAL_TIMEOUT)
        return has_new_files or (revision is not None and await self._credentials.renew(revision, deadline))
