"""Connects a session to the network and the clock."""

import asyncio
import contextlib
import math
import queue
from collections.abc import Awaitable, Callable, Iterator
from typing import Any

import grpc

from .._errors import AuthFailedError, ConnectionLossError, GroveError, SessionExpiredError
from .._proto import coordination_pb2 as pb
from .._session.monitor import TICK_INTERVAL
from .._session.queue import Queue, Request
from .._session.session import RetirementError, Session
from .cluster import Cluster
from .keep_alive import keep_alive, renew_everywhere
from .link import Link
from .progress import UPLOAD_BYTES, Gauge
from .retries import RETRY_INTERVAL
from .runtime import done_within, in_thread, now, resolve

_LOOKUP_TIMEOUT = 1.5
_START_PROBE_INTERVAL = 0.5
"""Seconds between the pings of a replica at which the session has not started yet."""
_START_LIMIT = 10.0
"""Seconds for which a session waits for its start at a responsive replica."""
_RELOAD_TIMEOUT = 1.0
"""Seconds that a new session waits for the current password, before it uses the previous one."""
_IDLE_RETRY_INTERVAL = 4.0
"""The longest pause of a session that has failed, if no request waits for it."""


class SessionStream:
    """Frames are built in gRPC's sending thread and handled in a receiving thread, both under `cluster.mutex`."""

    link: Link
    failure: asyncio.Future[GroveError]
    """The link of the latest connection, and why that connection has ended."""

    def __init__(self, cluster: Cluster, timeout: float, renewable: bool, requests: Queue | None = None) -> None:
        self._cluster = cluster
        self._renewable = renewable
        self.core = Session(requests or cluster.queue, timeout, cluster.settings.credentials, renewable, self.wake)
        self.core.allows_read_only = renewable and cluster.settings.allow_read_only
        self.endpoint: str | None = None
        """The endpoint of the current connection."""
        self.on_tick: Callable[[], None] = lambda: None
        """Called on the background loop at each tick, without the mutex."""
        self.before_close: Callable[[float], Awaitable[None]] | None = None
        """Awaited with a deadline before a session is closed. After an error, the session is left to expire."""
        self.close_after = -math.inf
        """The time before which a replaced session is not closed, unless the client is."""
        self._wakeups: queue.SimpleQueue[None] = queue.SimpleQueue()
        self.calls: set[grpc.Future[bytes]] = set()
        """The unary calls in progress on the current connection."""
        self._gauge: Gauge | None = None
        """Follows the current connection."""
        self._keep_alive: asyncio.Task[None] | None = None
        self._renewal: asyncio.Task[None] | None = None
        self._retirement: asyncio.Task[bool] | None = None
        self._resumed = asyncio.Event()
        self._is_waiting_for_demand = False
        self._is_used = False

    def submit(self, request: Request) -> None:
        """Safe in any thread. It takes no lock, so that a signal handler can call the client."""
        self._cluster.inbox.append(request)
        self._is_used = True
        if self.core.ended is None:
            self.wake()
        else:
            with self._cluster.mutex:
                self._cluster.empty_inbox()

    def wake(self) -> None:
        if self._is_waiting_for_demand:
            self._cluster.scope.call_soon(self._resumed.set)
        elif self._wakeups.empty():
            self._wakeups.put(None)

    def start_call(self, method: str, request: bytes, timeout: float | None = None) -> grpc.Future[bytes]:
        """Starts a unary call on the connection of the session, which must be ready. The call ends with the stream."""
        call = self.link.start(method, request, self._cluster.metadata(), timeout)
        self.calls.add(call)
        call.add_done_callback(self.calls.discard)
        return call

    async def run(self, on_ready: Callable[[], None] = lambda: None) -> None:
        """Makes one connection after another. Unless the session is renewable, it raises the error that ends it."""
        cluster, core = self._cluster, self.core
        retries = cluster.retries(math.inf)
        await self._await_demand()
        ticking = asyncio.create_task(self._tick())
        is_new = True
        try:
            while True:
                await self._await_demand()
                if is_new:
                    await cluster.credentials.others.reload(now() + _RELOAD_TIMEOUT)
                await cluster.data.recover(cluster.metadata(), math.inf)
                link, revision, started = cluster.link(cluster.data), cluster.credentials.revision, now()
                error = await self._serve(link, on_ready)
                if is_new := isinstance(error, RetirementError):
                    continue
                if now() - started > 1:
                    retries.reset()
                try:
                    if isinstance(error, SessionExpiredError) and not core.id:
                        error = ConnectionLossError(error.detail)
                    await retries.after(error, link, revision)
                except GroveError as final:
                    await self._recover(final)
                    # A login check has just read the credentials.
                    is_new = not isinstance(final, AuthFailedError)
                    retries.reset()
        finally:
            ticking.cancel()
            self._set_renewal(False)
            if self._keep_alive is not None:
                self._keep_alive.cancel()

    def end(self, error: GroveError) -> None:
        """Fails all requests. The task of `run` must be cancelled too."""
        with self._cluster.mutex:
            self.core.end(error, now())
            self._cluster.empty_inbox()

    async def close(self) -> None:
        """Closes the ended session, which also keeps its writes in flight from taking effect later."""
        cluster, core = self._cluster, self.core
        assert core.ended is not None
        try:
            if core.id and not isinstance(core.ended, SessionExpiredError):
                request = pb.CloseSessionRequest(session_id=core.id, session_secret=core.secret)
                # The client's later requests wait until the outcome of these writes is final.
                limit = core.monitor.timeout if core.owns_znodes or not self._renewable else 1
                await self._close_session(request, math.inf if core.has_writes else now() + limit)
            if self._retirement is not None:
                await self._retirement
        finally:
            with cluster.mutex:
                core.expire(core.ended, now())

    async def _close_session(self, request: pb.CloseSessionRequest, deadline: float) -> None:
        if self.before_close is not None:
            await self.before_close(deadline)
        with contextlib.suppress(SessionExpiredError):
            await self._cluster.call("CloseSession", request, pb.CloseSessionResponse, deadline, silence=1)

    async def _close_replaced(self, request: pb.CloseSessionRequest) -> bool:
        """Returns False after a failure. The session then expires instead."""
        while now() < self.close_after and self.core.ended is None:
            await asyncio.sleep(TICK_INTERVAL)
        with contextlib.suppress(GroveError):
            await self._close_session(request, now() + 2)
            return True
        return False

    async def _recover(self, error: GroveError) -> None:
        """Returns when the next connection is due. Raises `error` unless the session is renewable."""
        if self._renewable and isinstance(error, AuthFailedError):
            await self._await_login(error)
            await self._settle_writes()
            return
        if isinstance(error, SessionExpiredError) and (stall := self._cluster.stalls.blame(self.core.monitor)):
            error = SessionExpiredError(stall)
        with self._cluster.mutex:
            (self.core.expire if isinstance(error, SessionExpiredError) else self.core.fail)(error, now())
        if not self._renewable:
            raise error
        await self._await_demand(_IDLE_RETRY_INTERVAL)

    async def _await_login(self, error: AuthFailedError) -> None:
        """Retires the session, and waits until the cluster accepts the credentials.

        A rejected attempt fails only the requests that preceded it, because the cause may have gone since it began.
        """
        cluster, core = self._cluster, self.core
        since, pause = now(), RETRY_INTERVAL
        requests: list[Request] = []

        def note_requests() -> None:
            with cluster.mutex:
                cluster.empty_inbox()
                requests[:] = core.unfinished()

        with cluster.mutex:
            core.end_login(error, since)
        rejection: GroveError | None = error
        if core.pending_logins:
            cluster.login.note_rejection(error)
            note_requests()
        else:
            # The cluster has ended an earlier login, which does not show that the credentials are invalid.
            rejection = await cluster.login.rejection(since, note_requests)
        while rejection is not None:
            with cluster.mutex:
                core.fail(rejection, now(), requests)
            await self._await_demand(pause)
            pause = min(2 * pause, _IDLE_RETRY_INTERVAL)
            rejection = await cluster.login.rejection(since, note_requests)

    async def _settle_writes(self) -> None:
        """A session whose login has ended cannot be resumed, so only its end makes its unanswered writes final."""
        core = self.core
        with self._cluster.mutex:
            request = pb.CloseSessionRequest(session_id=core.id, session_secret=core.secret)
            has_writes = core.has_writes
        if has_writes and await self._close_replaced(request):
            with self._cluster.mutex:
                core.expire(SessionExpiredError("the cluster has ended the login of the session"), now())

    async def _await_demand(self, timeout: float = math.inf) -> None:
        """Waits until the session is no longer dormant, which it stays for at most `timeout` seconds."""
        timer = None if math.isinf(timeout) else asyncio.get_running_loop().call_later(timeout, self.core.resume)
        self._is_waiting_for_demand = True
        try:
            while True:
                self._resumed.clear()
                with self._cluster.mutex:
                    self._cluster.empty_inbox()
                if not self.core.dormant:
                    self._is_waiting_for_demand = False
                    return
                await self._resumed.wait()
        finally:
            if timer is not None:
                timer.cancel()

    async def _tick(self) -> None:
        cluster, core = self._cluster, self.core
        while True:
            # The ticks are most of an idle client's CPU time.
            is_idle = core.monitor.is_quiet and not core.is_busy and not core.queue.waiting
            await asyncio.sleep(2 * TICK_INTERVAL if is_idle else TICK_INTERVAL)
            cluster.stalls.tick()
            self.on_tick()
            if self._is_used:
                self._is_used = False
                cluster.credentials.token.refresh()
            is_uploading = core.bytes_in_flight >= UPLOAD_BYTES
            if self._gauge is not None and core.monitor.is_overdue(now()) and self._gauge.advanced(is_uploading):
                core.monitor.last_progress = now()
            try:
                with cluster.mutex:
                    if cluster.empty_inbox():
                        self.wake()
                    core.set_token(cluster.credentials.token.value)
                    self._set_renewal(core.needs_renewal_everywhere(self._renewal is not None, now()))
                    core.tick(now(), has_calls=bool(self.calls))
            except GroveError as error:
                resolve(self.failure, error)
            else:
                if (self._keep_alive is None or self._keep_alive.done()) and core.needs_keep_alive(now()):
                    self._keep_alive = asyncio.create_task(keep_alive(cluster, core))

    def _set_renewal(self, is_needed: bool) -> None:
        if self._renewal is not None and (not is_needed or self._renewal.done()):
            self._renewal.cancel()
            self._renewal = None
        elif is_needed and self._renewal is None:
            self._renewal = asyncio.create_task(renew_everywhere(self._cluster, self.core))

    async def _await_start(self, link: Link, failure: asyncio.Future[GroveError]) -> None:
        """Keeps the session at a responsive replica until it has started, which takes a commit, however slow."""
        monitor, deadline = self.core.monitor, now() + _START_LIMIT
        while not await done_within(failure, _START_PROBE_INTERVAL) and not monitor.is_started and now() < deadline:
            ping = link.ping()
            outcomes: list[asyncio.Future[Any]] = [failure, ping]
            await asyncio.wait(outcomes, return_when=asyncio.FIRST_COMPLETED)
            if ping.done() and ping.result():
                monitor.last_progress = now()

    async def _serve(self, link: Link, on_ready: Callable[[], None]) -> GroveError:
        """Runs one stream, and returns why it has ended."""
        cluster, core, info = self._cluster, self.core, self._cluster.info
        try:
            await link.open(_LOOKUP_TIMEOUT)
        except GroveError as unresolved:
            with cluster.mutex:
                core.disconnect(unresolved, now())
            return unresolved
        metadata, token = cluster.metadata(), cluster.credentials.token.value
        if token is not None and core.id and token.isascii() and token.isprintable():
            # A session whose token has expired can be resumed only with a new one.
            metadata += (("authorization", f"Bearer {token}"),)
        failure = self.failure = asyncio.get_running_loop().create_future()
        self.link = link
        with cluster.mutex:
            wakeups = self._wakeups = queue.SimpleQueue()
            core.set_credentials(cluster.credentials.others.value)
            core.set_token(token)
            replaced = core.connect(info.max_frame_bytes, info.max_outstanding_requests, now())
        if replaced is not None:
            self._retirement = asyncio.create_task(self._close_replaced(replaced))

        def fail(error: GroveError) -> None:
            """Requires the mutex. Later frames of this stream are ignored."""
            if self._wakeups is wakeups:
                self._wakeups = queue.SimpleQueue()
                core.disconnect(error, now())
                wakeups.put(None)
                cluster.scope.call_soon(lambda: resolve(failure, error))

        def frames() -> Iterator[bytes]:
            while True:
                with cluster.mutex:
                    if self._wakeups is not wakeups:
                        return
                    cluster.empty_inbox()
                    try:
                        frame = core.next_frame(now())
                    except GroveError as error:
                        return fail(error)
                if frame:
                    yield frame
                else:
                    wakeups.get()

        def receive(messages: Iterator[bytes]) -> None:
            error: GroveError = ConnectionLossError(f"{link.endpoint} ended the stream")
            try:
                for message in messages:
                    frame, was_ready = pb.SessionResponse.FromString(message), core.is_ready
                    cluster.saw_cluster(frame.cluster_id, link.endpoint)
                    with cluster.mutex:
                        if self._wakeups is not wakeups:
                            return
                        core.receive(frame, now())
                    if core.is_ready and not was_ready:
                        link.has_served |= not core.monitor.is_read_only
                        cluster.scope.call_soon(on_ready)
            except GroveError as raised:
                error = raised
            finally:
                with cluster.mutex:
                    fail(error)

        error: GroveError = ConnectionLossError("the session was stopped")
        try:
            with link.exchange("Session", frames(), metadata) as messages:
                self.endpoint, self._gauge = link.endpoint, Gauge(link.meter)
                in_thread(lambda: receive(messages))
                try:
                    await self._await_start(link, failure)
                    error = await failure
                finally:
                    # This precedes the cancellation of the call, which would replace the error.
                    with cluster.mutex:
                        fail(error)
                    for call in self.calls.copy():
                        call.cancel()
        except GroveError as closed:
            with cluster.mutex:
                fail(error := closed)
        self.endpoint = self._gauge = None
        return error
