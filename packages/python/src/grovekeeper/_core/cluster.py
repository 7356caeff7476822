"""What all calls of a client share: the routes, the credentials, the cluster ID and the request queue."""

import asyncio
import contextlib
import math
import threading
from collections import deque
from collections.abc import Iterator
from typing import Any

from google.protobuf.message import Message

from .. import _errors as errors
from .._proto import coordination_pb2 as pb
from .._session.queue import Queue, Request
from .._settings import Settings
from .credentials import RENEWAL_TIMEOUT, Credentials
from .dropped_writes import DroppedWrites
from .held_locks import HeldLocks
from .link import Link, Metadata, Stream
from .login_check import LoginCheck
from .renewal_links import RenewalLinks
from .retries import Retries
from .route import Route
from .runtime import Scope, now
from .stalls import Stalls

SILENCE = 1.5
"""Seconds without a response or an answer to a ping after which a call moves to the next replica."""
CLOSED = "the client was closed"
_REFUSALS = (errors.NoAuthError, errors.QuotaExceededError, errors.NotReadOnlyError, errors.ThrottledError)


class Cluster:
    """Makes the calls that need no session, with failover. Sessions are built on it."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.chroot = settings.chroot
        self.scope = Scope()
        self.credentials = Credentials(settings)
        self.login = LoginCheck(self._log_in)
        self.cluster_id = settings.cluster_id
        self.info = pb.GetServerInfoResponse()
        self.mutex = threading.Lock()
        """Guards `queue`, its sessions and their subscribers."""
        self.queue = Queue()
        self.inbox: deque[Request] = deque()
        """The requests that other threads have submitted, on their way to the queues of their sessions."""
        self.held = HeldLocks()
        self.stalls = Stalls()
        self.dropped = DroppedWrites()
        self.data = Route(settings)
        self.control = Route(settings, guide=self.data)
        """Carries the calls that keep a session alive while its own stream is stuck behind large messages."""
        self.renewals = RenewalLinks(self.control)
        self._closing: asyncio.Task[None] | None = None

    @property
    def endpoint(self) -> str:
        return self.data.endpoint

    def link(self, route: Route) -> Link:
        if self._closing is not None and self._closing.done():
            raise errors.ClosedError(CLOSED)
        return route.link()

    def abandon(self, link: Link, error: errors.GroveError) -> None:
        self.data.abandon(link, error)
        self.control.abandon(link, error)

    def retries(self, deadline: float) -> Retries:
        return Retries(self.credentials, self.abandon, len(self.settings.endpoints), deadline)

    def is_temporary(self, error: errors.GroveError) -> bool:
        """Returns True for a refusal that can end without help from the application. Safe in any thread."""
        cause = error.__cause__ if isinstance(error, errors.OutcomeUnknownError) else error
        is_renewable = isinstance(cause, errors.AuthFailedError) and self.credentials.is_renewable
        return is_renewable or isinstance(cause, _REFUSALS)

    def metadata(self) -> Metadata:
        name = ("grove-client-name", self.settings.client_name_header)
        return (name,) if self.cluster_id is None else (name, ("grove-cluster-id", self.cluster_id))

    def saw(self, zxid: int) -> None:
        with self.mutex:
            self.queue.zxid = max(self.queue.zxid, zxid)

    def require_sync(self) -> None:
        with self.mutex:
            self.queue.require_sync()

    def saw_cluster(self, cluster_id: str, endpoint: str) -> None:
        self.cluster_id = self.cluster_id or cluster_id or None
        if cluster_id and cluster_id != self.cluster_id:
            raise errors.WrongClusterError(
                f"{endpoint} belongs to cluster {cluster_id}, not {self.cluster_id}; "
                "correct the endpoints or the cluster ID"
            )

    def empty_inbox(self) -> bool:
        """Requires the mutex. Returns True if there was a request."""
        count = len(self.inbox)
        for _ in range(count):
            request = self.inbox.popleft()
            if self.held.admits(request) or request.session.ended is not None:
                request.session.queue.submit(request)
            else:
                request.finish(pb.Answer(code=pb.ERROR_CODE_LOCKEXPIRED))
        return count > 0

    def encode(self, request: Any) -> bytes:
        """Serializes a request with the current credentials."""
        if hasattr(request, "call"):
            del request.call.credentials[:]
            request.call.credentials.extend(self.credentials.messages())
        encoded: bytes = (request if self.chroot is None else self.chroot.request(request)).SerializeToString()
        if 0 < self.info.max_frame_bytes < len(encoded):
            raise errors.DataTooLargeError(
                f"the request has {len(encoded)} bytes, but the limit is {self.info.max_frame_bytes}; send less data",
                getattr(request, "path", ""),
            )
        return encoded

    def decode[R: Message](self, response_type: type[R], received: bytes) -> R:
        response = response_type.FromString(received)
        if self.chroot is not None:
            self.chroot.response(response)
        return response

    @contextlib.contextmanager
    def stream(self, link: Link, method: str, encoded: bytes, path: str) -> Iterator[Stream]:
        """Starts a server stream, and translates the path of its error."""
        chroot = self.chroot
        try:
            with link.stream(method, encoded, self.metadata(), "") as stream:
                yield stream
        except errors.GroveError as error:
            if chroot is not None:
                error.path = chroot.to_client(error.path)
                chroot.explain(error)
            error.path = error.path or path
            raise

    async def call[R: Message](
        self,
        method: str,
        request: Message,
        response_type: type[R],
        deadline: float,
        *,
        is_patient: bool = False,
        may_renew: bool = True,
        silence: float = SILENCE,
    ) -> R:
        """Sends an idempotent request until a replica answers it or the deadline passes.

        A patient call stays at a responsive replica until the deadline, because a failover would restart its work.
        With `may_renew`, a rejected request is repeated if other credentials are available.
        """
        retries = self.retries(deadline)
        while True:
            await self.data.recover(self.metadata(), deadline)
            encoded, revision, link = self.encode(request), self.credentials.revision, self.link(self.data)
            timeout = retries.attempt_timeout(math.inf if is_patient else silence)
            if timeout <= 0:
                raise errors.OperationTimeoutError("the timeout elapsed before a replica responded")
            try:
                received = await link.unary(method, encoded, self.metadata(), timeout, "", silence=silence)
            except errors.GroveError as error:
                failure = error
            else:
                response = response_type.FromString(received)
                self.saw(getattr(response, "zxid", 0))
                return response
            if not isinstance(failure, errors.WrongClusterError):
                self.saw(failure.zxid)
            await retries.after(failure, link, revision if may_renew else None)

    async def _log_in(self) -> None:
        """Unlike the login of a session, this writes nothing, and fails if the cluster refuses anonymous clients."""
        await self.credentials.renew(self.credentials.revision, now() + RENEWAL_TIMEOUT)
        await self.call("WhoAmI", pb.WhoAmIRequest(), pb.WhoAmIResponse, math.inf, is_patient=True, may_renew=False)
