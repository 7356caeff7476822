"""Calls to a cluster: failover, retries, the cluster ID and the order of reads."""

from __future__ import annotations

import asyncio
import math
import os
import random
from collections.abc import Awaitable, Callable
from typing import Any, Protocol, TypeVar

from google.protobuf.message import Message

from .. import _errors as errors
from .._arguments import checked_duration
from .._proto import coordination_pb2 as pb
from .._settings import Settings
from .credentials import Credentials
from .link import Link, Metadata
from .runtime import Scope, done_within, log, now
from .status import was_never_sent

R = TypeVar("R", bound=Message)

SILENCE = 1.5
"""Seconds without a response or an answer to a ping after which a call moves to the next replica."""
_SLOW_ATTEMPT = 10.0
"""Seconds after which a call moves on although its replica answers pings."""
_PROBE_GRACE = 0.25
"""Seconds that `open` waits for the other endpoints after the first one has responded."""
_CLOSE_TIMEOUT = 3.0

UNAVAILABLE = (
    errors.ConnectionLossError,
    errors.OperationTimeoutError,
    errors.OutcomeUnknownError,
    errors.NotReadOnlyError,
)
TRANSIENT = (*UNAVAILABLE, errors.ThrottledError)
_MISCONFIGURED = (errors.WrongClusterError, errors.TlsError)


class Stoppable(Protocol):
    def stop(self, reason: str) -> Awaitable[None]: ...


class Retries:
    """Decides whether and when a failed attempt is repeated."""

    def __init__(self, connection: Connection, deadline: float) -> None:
        self._connection = connection
        self._deadline = deadline
        self._round_length = max(3, len(connection.settings.endpoints))
        self._failures = 0
        self._misconfigured = 0
        self._renewals = 0

    def reset(self) -> None:
        self._failures = self._misconfigured = self._renewals = 0

    def scaled(self, seconds: float) -> float:
        """Doubles a limit after each round of failed attempts, so that calls succeed on a slow network."""
        return seconds * (1 << min(self._failures // self._round_length, 3))

    def attempt_timeout(self, least: float) -> float:
        """Returns the limit for one attempt, which leaves time for another replica if possible."""
        remaining = self._deadline - now()
        return min(remaining, max(least, min(self.scaled(_SLOW_ATTEMPT), remaining / 2)))

    async def after(self, error: errors.GroveError, link: Link, token: str | None) -> None:
        """Waits until the next attempt is due. Raises `error` if it is final or the deadline has passed."""
        if isinstance(error, errors.AuthFailedError) and self._renewals < 2:
            self._renewals += 1
            if await self._connection.credentials.renew(token, min(self._deadline, now() + 10)):
                return
        if not isinstance(error, TRANSIENT + _MISCONFIGURED):
            raise error
        if not isinstance(error, errors.ThrottledError):
            self._connection.abandon(link, error)
        self._failures += 1
        self._misconfigured = self._misconfigured + 1 if isinstance(error, _MISCONFIGURED) else 0
        if self._misconfigured >= self._round_length:
            raise error
        pause = 0.0
        if isinstance(error, errors.ThrottledError) or self._failures % self._round_length == 0:
            backoff = min(1.0, 0.05 * 2 ** min(self._failures // self._round_length, 5))
            pause = max(error.retry_after, backoff * random.uniform(0.5, 1))
        await asyncio.sleep(min(pause, self._deadline - now()))
        if now() >= self._deadline:
            raise error


class Connection:
    """All calls of a client use one link until a call on it fails. The next link leads to the next endpoint."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.scope = Scope()
        self.credentials = Credentials(settings)
        self.cluster_id = settings.cluster_id
        self.info = pb.GetServerInfoResponse()
        self.resources: set[Stoppable] = set()
        self.zxid = 0
        """The highest zxid that the client has seen. No read is served from an older state."""
        self.history_failures: dict[str, float] = {}
        """The endpoints that did not answer their last history call, with the time of that failure."""
        self._grants = 0
        self._grants_synced = 0
        self._index = 0
        self._link: Link | None = None
        self._closing: asyncio.Task[None] | None = None

    @property
    def endpoint(self) -> str:
        return self.settings.endpoints[self._index]

    def link(self) -> Link:
        if self._closing is not None and self._closing.done():
            raise errors.ClosedError("the client was closed")
        if self._link is None:
            self._link = Link(self.endpoint, self.settings.tls)
        return self._link

    def abandon(self, link: Link, error: errors.GroveError) -> None:
        if link is self._link:
            log.info("leaving %s: %s", link.endpoint, error)
            link.retire()
            self._link = None
            self._index = (self._index + 1) % len(self.settings.endpoints)

    def metadata(self) -> Metadata:
        return () if self.cluster_id is None else (("grove-cluster-id", self.cluster_id),)

    def saw(self, zxid: int) -> None:
        self.zxid = max(self.zxid, zxid)

    def saw_grant(self) -> None:
        """Makes the next read linearizable. A grant has no zxid, yet reads must see the previous holder's writes."""
        self._grants += 1

    def saw_cluster(self, cluster_id: str, endpoint: str) -> None:
        self.cluster_id = self.cluster_id or cluster_id or None
        if cluster_id and cluster_id != self.cluster_id:
            raise errors.WrongClusterError(
                f"{endpoint} belongs to cluster {cluster_id}, not {self.cluster_id}; "
                "correct the endpoints or the cluster ID"
            )

    def deadline(self, timeout: float | None = None) -> float:
        return now() + (self.settings.timeout if timeout is None else checked_duration("timeout", timeout))

    def granted_timeout(self, requested: float) -> float:
        """Returns the session timeout, in seconds, that the server grants for a request."""
        return min(max(requested * 1000, self.info.min_session_timeout_ms), self.info.max_session_timeout_ms) / 1000

    def encode(self, request: Any) -> bytes:
        """Serializes a request with the current credentials."""
        if hasattr(request, "call"):
            del request.call.credentials[:]
            request.call.credentials.extend(self.credentials.messages())
        encoded: bytes = request.SerializeToString()
        if 0 < self.info.max_frame_bytes < len(encoded):
            raise errors.DataTooLargeError(
                f"the request has {len(encoded)} bytes, but the limit is {self.info.max_frame_bytes}; send less data",
                getattr(request, "path", ""),
            )
        return encoded

    async def open(self, timeout: float) -> None:
        deadline = now() + timeout
        await self.credentials.load(deadline)
        try:
            if len(self.settings.endpoints) > 1:
                await self._compare_endpoints(deadline)
            await self.refresh_info(deadline)
            await self.read("WhoAmI", pb.WhoAmIRequest(), pb.WhoAmIResponse, deadline)
            if self.cluster_id is None:
                # A replica that had not caught up before the read knows the ID now.
                await self.refresh_info(deadline)
        except UNAVAILABLE as error:
            raise errors.ConnectionLossError(
                f"no replica was available within {timeout:g} s (last error: {error.detail or error.code}); "
                "check the endpoints, and whether the cluster requires TLS or a client certificate"
            ) from None

    async def refresh_info(self, deadline: float) -> pb.GetServerInfoResponse:
        info = await self.call("GetServerInfo", pb.GetServerInfoRequest(), pb.GetServerInfoResponse, deadline)
        self.saw_cluster(info.cluster_id, self.endpoint)
        self.info = info
        return info

    async def require_expected_mzxid(self, path: str, deadline: float) -> None:
        """Fails unless every replica checks `expected_mzxid`. Grove 0.1.0 would delete the znode regardless."""
        if self.info.feature_level < 4 and (await self.refresh_info(deadline)).feature_level < 4:
            raise errors.UnimplementedError("expected_mzxid needs feature level 4; run `grove member raise`", path)

    async def call(
        self,
        method: str,
        request: Message,
        response_type: type[R],
        deadline: float,
        *,
        silence: float = SILENCE,
        server_wait: float = 0,
        on_send: Callable[[], None] = lambda: None,
        on_failure: Callable[[errors.GroveError], None] = lambda _: None,
    ) -> R:
        """Sends an idempotent request until a replica answers it or the deadline passes."""
        retries = Retries(self, deadline)
        path = getattr(request, "path", "")
        while True:
            encoded, token, link = self.encode(request), self.credentials.token, self.link()
            metadata = self.metadata() + (self.credentials.header() if method == "OpenSession" else ())
            timeout = retries.attempt_timeout(server_wait + silence)
            if timeout <= 0:
                raise errors.OperationTimeoutError("the timeout elapsed before a replica responded", path)
            on_send()
            try:
                received = await link.unary(
                    method, encoded, metadata, timeout, path, silence=retries.scaled(silence), server_wait=server_wait
                )
            except errors.GroveError as error:
                failure = error
            else:
                response = response_type.FromString(received)
                self.saw(getattr(response, "zxid", 0))
                return response
            if not isinstance(failure, errors.WrongClusterError):
                self.saw(failure.zxid)
            on_failure(failure)
            await retries.after(failure, link, token)

    async def read(self, method: str, request: Any, response_type: type[R], deadline: float) -> R:
        grants = self._grants
        if grants > self._grants_synced:
            request.call.consistency = pb.CONSISTENCY_LINEARIZABLE
        request.call.min_zxid = max(request.call.min_zxid, self.zxid)
        response = await self.call(method, request, response_type, deadline)
        self._grants_synced = max(self._grants_synced, grants)
        return response

    async def write(self, method: str, request: Any, response_type: type[R], deadline: float) -> R:
        """Applies a write exactly once: every attempt has the same request ID."""
        request.call.request_id = os.urandom(16)
        # A retry after the cluster has forgotten the ID would apply the write again.
        deadline = min(deadline, now() + self.info.request_id_kept_ms / 2000)
        path = getattr(request, "path", "")
        unanswered = 0

        def on_send() -> None:
            nonlocal unanswered
            unanswered += 1

        def on_failure(error: errors.GroveError) -> None:
            nonlocal unanswered
            if not isinstance(error, UNAVAILABLE) or was_never_sent(error):
                unanswered -= 1

        def unknown(cause: str) -> errors.OutcomeUnknownError:
            return errors.OutcomeUnknownError(
                f"the outcome of the write is unknown, because {cause}; read the znode to find out", path
            )

        try:
            return await self.call(method, request, response_type, deadline, on_send=on_send, on_failure=on_failure)
        except UNAVAILABLE as error:
            raise unknown(f"no replica reported it in time (last error: {error.detail or error.code})") from None
        except (errors.ThrottledError, errors.AuthFailedError, errors.SessionExpiredError, *_MISCONFIGURED) as error:
            # These errors can precede the server's check of the request ID, so an earlier attempt may have succeeded.
            if unanswered:
                raise unknown(f"a retry was rejected ({error})") from error
            raise
        except asyncio.CancelledError:
            if self.scope.closed and unanswered:
                raise unknown("the client was closed") from None
            raise

    async def close(self) -> None:
        if self._closing is None:
            self.scope.close()
            stops = [resource.stop("the client was closed") for resource in list(self.resources)]
            self._closing = asyncio.create_task(self._finish_closing(stops))
        await done_within(self._closing, math.inf)

    async def _finish_closing(self, stops: list[Awaitable[None]]) -> None:
        stopping = asyncio.gather(*stops, return_exceptions=True)
        if not await done_within(stopping, _CLOSE_TIMEOUT):
            log.warning("closed without reaching the cluster; locks and sessions remain until they expire")
            for stop in stops:
                asyncio.ensure_future(stop).cancel()
        if self._link is not None:
            self._link.retire()

    async def _compare_endpoints(self, deadline: float) -> None:
        """Checks that the endpoints that respond belong to one cluster, and selects the first of them."""
        links = [Link(endpoint, self.settings.tls) for endpoint in self.settings.endpoints]
        timeout = min(SILENCE, (deadline - now()) / 2)

        async def cluster_of(link: Link) -> str | None:
            try:
                response = await link.unary("GetServerInfo", b"", (), timeout, "")
            except errors.GroveError:
                return None
            return pb.GetServerInfoResponse.FromString(response).cluster_id

        probes = [asyncio.create_task(cluster_of(link)) for link in links]
        try:
            pending = set(probes)
            while pending and not any(task.done() and task.result() is not None for task in probes):
                _, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
            await asyncio.wait(probes, timeout=_PROBE_GRACE)
            for index, task in enumerate(probes):
                if task.done() and (cluster_id := task.result()) is not None:
                    self.saw_cluster(cluster_id, links[index].endpoint)
                    if self._link is None:
                        self._index, self._link = index, links[index]
        finally:
            for link, task in zip(links, probes, strict=True):
                task.cancel()
                if link is not self._link:
                    link.retire()
