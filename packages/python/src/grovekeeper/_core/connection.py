"""A client's connection to a cluster: opening and closing it, its two sessions, and their requests."""

import asyncio
import math
from collections import deque
from collections.abc import Awaitable, Callable, Hashable
from typing import Any, Protocol

from .. import _errors as errors
from .._arguments import checked_duration, checked_flag, checked_int
from .._proto import coordination_pb2 as pb
from .._session.position import after
from .._session.queue import Request, SideQueue
from .._settings import Settings
from .._types import State
from .cluster import CLOSED, SILENCE, Cluster
from .drain import Drain
from .exchange import Exchange, exchange_factory
from .keep_alive import keep_alive
from .link import Link
from .mistakes import await_mistakes, find_mistakes
from .owned_node import OwnedNodes
from .retries import UNAVAILABLE
from .runtime import done_within, log, now
from .session_stream import SessionStream

_MIN_FEATURE_LEVEL = 9
"""A cluster at a lower level may ignore a field, such as the condition of a write."""
_PROBE_GRACE = 0.25
"""Seconds that `open` waits for the other endpoints after the first one has responded."""
_CLOSE_TIMEOUT = 3.0
"""Seconds that a close waits for a silent cluster. The wait for writes counts, but leaves a sixth for the sessions."""
_BLOCK_WAIT = 1.0
"""Seconds that a close waits for the blocks of locks. The limit is needed, because the caller can be inside one."""


class Stoppable(Protocol):
    def notify(self) -> None: ...

    def stop(self, reason: str) -> Awaitable[None]: ...


class Connection(Cluster):
    """Adds the main session and the session of the recipes to the cluster, and owns the client's resources."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self.new_exchange = exchange_factory(self.chroot)
        self.resources: set[Stoppable] = set()
        self.last_submitted: Request | None = None
        self.deferred: deque[Callable[[], None]] = deque()
        """Work for the next tick. Any thread may add to it without waking the background loop."""
        # The session owns no znodes. It lasts as long as a request is retried, so that the outcome stays known.
        self.main = SessionStream(self, min(max(settings.timeout, settings.session_timeout), 3600), renewable=True)
        self.main.core.watches.chroot = self.chroot
        self.owner = SessionStream(self, min(settings.session_timeout, 3600), True, SideQueue(self.queue))
        """The session that creates and deletes the ephemeral znodes of the recipes."""
        self.owner.on_tick = self._tick
        self.owner.before_close = self._before_release
        self.nodes = OwnedNodes(self, self.owner)
        self.locks: dict[Hashable, tuple[Any, ...]] = {}
        """The keepers of the unreleased locks, by their thread or task and path."""
        self.chroot_seen_at = -math.inf
        self._tasks: dict[SessionStream, asyncio.Task[None]] = {}
        self.listeners: dict[Callable[[State], object], None] = {}
        """Called after each change of the state. They must return at once. Any thread may change the dictionary."""
        self._reported: State = "CONNECTING"
        self.main.core.on_state = self.owner.core.on_state = self._report_state
        self.history_failures: dict[str, float] = {}
        """The endpoints that did not answer their last history call, with the time of that failure."""
        self.drain = Drain(self)
        self._is_closed = asyncio.Event()
        """Set once `close` may return, which can precede the end of `_closing`."""

    def _tick(self) -> None:
        while self.deferred:
            self.deferred.popleft()()
        self.nodes.check_validity()

    def state(self, time: float) -> State:
        """Returns the state of the recipes' session if that has been opened. Safe in any thread."""
        stream = self.main if math.isinf(self.owner.core.monitor.valid_until) else self.owner
        return stream.core.state(time)

    def _report_state(self, time: float) -> None:
        if (state := self.state(time)) != self._reported:
            self._reported = state
            for listener in list(self.listeners):
                listener(state)

    def _on_main_ready(self) -> None:
        """The cluster accepts the credentials, so a session of the recipes that has failed can be replaced."""
        with self.mutex:
            if (owner := self.owner.core).monitor.timeout and owner.dormant and owner.ended is None:
                owner.resume()

    def deadline(self, timeout: float | None = None) -> float:
        if timeout is None:
            return self.queue.default_deadline(now() + self.settings.timeout)
        return now() + checked_duration("timeout", timeout)

    def granted_timeout(self, requested: float) -> float:
        """Returns the session timeout, in seconds, that the server grants for a request."""
        return min(max(requested * 1000, self.info.min_session_timeout_ms), self.info.max_session_timeout_ms) / 1000

    async def open(self, timeout: float) -> None:
        deadline = now() + timeout
        await self.credentials.load(deadline)
        endpoints = self.settings.endpoints
        opening = asyncio.create_task(self._open(timeout, deadline))
        mistakes = asyncio.create_task(await_mistakes(self.data, endpoints))
        try:
            await asyncio.wait([opening, mistakes], return_when=asyncio.FIRST_COMPLETED)
            if not opening.done():
                raise mistakes.result()
            opening.result()
        except (errors.TlsError, errors.UnimplementedError) as error:
            if opening.done() and isinstance(found := await find_mistakes(self.data, endpoints), type(error)):
                raise found from None
            raise
        finally:
            opening.cancel()
            mistakes.cancel()

    async def _open(self, timeout: float, deadline: float) -> None:
        try:
            if len(self.settings.endpoints) > 1:
                await self._compare_endpoints(deadline)
            await self.refresh_info(deadline)
            # A cluster that refuses anonymous clients still lets a session start, so that it can log in.
            login = pb.WhoAmIRequest(call=pb.CallOptions(allow_read_only=self.settings.allow_read_only))
            await self.call("WhoAmI", login, pb.WhoAmIResponse, deadline, is_patient=True)
            self._tasks[self.main] = asyncio.create_task(self.main.run(self._on_main_ready))
            self._tasks[self.owner] = asyncio.create_task(self.owner.run())
            await self.read(pb.Request(who_am_i=pb.WhoAmIRequest()), "", deadline, needs_leader=False)
            if self.info.feature_level < _MIN_FEATURE_LEVEL:
                await self._confirm_level(deadline)
        except UNAVAILABLE as error:
            raise errors.ConnectionLossError(
                f"no replica was available within {timeout:g} s (last error: {error.detail or error.code}); "
                "check the endpoints, that a leader exists, and whether TLS or a client certificate is required"
            ) from None

    async def _confirm_level(self, deadline: float) -> None:
        """Reads the feature level again, because a replica that is starting has not applied its log yet."""
        await self.read(pb.Request(sync=pb.SyncRequest(path="/")), "", deadline)
        if (level := (await self.refresh_info(deadline)).feature_level) < _MIN_FEATURE_LEVEL:
            raise errors.UnimplementedError(
                f"the cluster is at feature level {max(1, level)}, but this client requires level {_MIN_FEATURE_LEVEL};"
                " upgrade the replicas, and run `grove member raise`"
            )

    async def refresh_info(self, deadline: float) -> pb.GetServerInfoResponse:
        info = await self.call("GetServerInfo", pb.GetServerInfoRequest(), pb.GetServerInfoResponse, deadline)
        self.saw_cluster(info.cluster_id, self.endpoint)
        self.info = info
        return info

    def new_read(
        self, request: pb.Request, path: str, deadline: float, linearizable: bool = False, min_zxid: int = 0
    ) -> Exchange:
        exchange = self.new_exchange(self.main, request, path, False, deadline)
        if linearizable is not False or min_zxid != 0:
            exchange.linearizable = checked_flag("linearizable", linearizable)
            exchange.min_zxid = checked_int("min_zxid", min_zxid or 0)
        return exchange

    def new_write(
        self, request: pb.Request, path: str, deadline: float, owner: SessionStream | None = None
    ) -> Exchange:
        """Returns a write of the application, which depends on the locks that it holds now."""
        if owner is not None and owner.core.queue.main is not self.queue:
            raise ValueError("the session belongs to another client; open one with this client")
        write = self.new_exchange(owner or self.main, request, path, True, deadline)
        self.held.bind(write, self.owner.core.id)
        return write

    def mark_awaited(self, exchange: Exchange, calls_overlap: bool) -> None:
        """Relaxes the order of a request that its caller waits for. Blocking calls have no order among themselves."""
        exchange.is_ordered &= calls_overlap

    def submit(self, exchange: Exchange) -> None:
        """Safe in any thread."""
        self.scope.check_usable()
        self.last_submitted = exchange
        if self.scope.closed:
            exchange.finish(None, errors.ClosedError(CLOSED))
        else:
            if exchange.is_write:
                exchange.on_drop = self.dropped.add
            exchange.stream.submit(exchange)

    async def read(
        self, request: pb.Request, path: str, deadline: float, *, linearizable: bool = False, needs_leader: bool = True
    ) -> pb.Answer:
        """Reads on behalf of the background loop."""
        exchange = self.new_read(request, path, deadline, linearizable)
        exchange.needs_leader = needs_leader
        return await self.send(exchange)

    async def write(self, request: pb.Request, path: str, deadline: float) -> pb.Answer:
        """Writes on behalf of a recipe, whatever locks are held."""
        return await self.send(self.new_exchange(self.main, request, path, True, deadline))

    def start_catch_up(self, deadline: float) -> Exchange | None:
        """Safe in any thread. Returns a read after which watches and caches show all that the client has seen.

        Returns None if they do already. Otherwise they can lag behind the answers of the recipes' session.
        """
        watches = self.main.core.watches
        if not watches.bytes or watches.position >= after(self.queue.zxid):
            return None
        # Every read carries the client's zxid, and this one needs no permission.
        self.main.submit(read := self.new_read(pb.Request(who_am_i=pb.WhoAmIRequest()), "", deadline))
        return read

    async def catch_up(self, deadline: float = math.inf) -> None:
        while (read := self.start_catch_up(deadline)) is not None:
            await read.future()
            if not await read.await_retry():
                return

    async def send(self, exchange: Exchange) -> pb.Answer:
        while True:
            exchange.stream.submit(exchange)
            try:
                await exchange.future()
            except asyncio.CancelledError:
                exchange.give_up()
                raise
            if not await exchange.await_retry():
                return exchange.outcome()
            exchange = exchange.again()

    def unsettled_writes(self) -> list[Request]:
        with self.mutex:
            self.empty_inbox()
            return self.queue.unsettled_writes()

    async def _before_release(self, deadline: float) -> None:
        """Closing the recipes' session releases its locks, which must follow the leaders' tasks and earlier writes."""
        if any(node.is_leading and node.end_reason() is not None for node in list(self.nodes.in_blocks)):
            raise errors.OperationTimeoutError("the task of a leader is still running")
        await self.settle_writes(deadline)

    async def settle_writes(self, deadline: float) -> None:
        """Waits until none of the client's writes so far can still take effect."""
        writes, pause = self.unsettled_writes(), 0.001
        while writes := [write for write in writes if write.can_take_effect]:
            if now() >= deadline:
                raise errors.OperationTimeoutError("the outcome of an earlier write is still unknown")
            with self.mutex:
                if self.main.core.dormant:
                    self.main.core.resume()
            await asyncio.sleep(pause := min(2 * pause, 0.05))

    async def close(self) -> None:
        if self._closing is None:
            self.scope.close()
            for resource in list(self.resources):
                resource.notify()
            self.dropped.is_closing = True
            self._closing = asyncio.create_task(self._close())
            self._closing.add_done_callback(lambda _: self._is_closed.set())
        await self._is_closed.wait()
        self.drain.report()

    @property
    def is_release_deferred(self) -> bool:
        """True if `close` has returned, but has left the release to the end of the last block. Safe in any thread."""
        return self._is_closed.is_set() and self._closing is not None and not self._closing.done()

    async def await_release(self) -> None:
        assert self._closing is not None
        await done_within(self._closing, _CLOSE_TIMEOUT)

    async def _close_stream(self, stream: SessionStream) -> None:
        if stream in self._tasks:
            await done_within(self._tasks[stream], math.inf)
            await stream.close()

    async def _outlast_blocks(self) -> None:
        """Keeps the recipes' session alive after its stream has ended, until the blocks of all locks have ended."""
        deadline, renewal = now() + _BLOCK_WAIT, None
        while self.nodes.in_blocks and self.owner.core.id:
            if renewal is None or renewal.done():
                renewal = asyncio.create_task(keep_alive(self, self.owner.core))
            if now() >= deadline and not self._is_closed.is_set():
                log.info("the closed client keeps its locks until their blocks have ended")
                self._is_closed.set()
            await asyncio.sleep(0.02)
        if renewal is not None:
            renewal.cancel()

    async def _close(self) -> None:
        writes = self.unsettled_writes()
        with self.mutex:
            for node in self.nodes.owned:
                if node.is_granted:
                    node.end(CLOSED)
                if node.is_claim:
                    node.remove()
            releases = [node.settled for node in self.nodes.owned if node.is_unwanted]
        silence = await self.drain.wait(writes, releases)
        self.main.end(errors.ClosedError(CLOSED))
        self.owner.end(errors.ClosedError(CLOSED))
        for task in self._tasks.values():
            task.cancel()
        stops = [resource.stop(CLOSED) for resource in list(self.resources)]
        stops.append(asyncio.create_task(self._close_stream(self.main)))
        await self._outlast_blocks()
        stops.append(asyncio.create_task(self._close_stream(self.owner)))
        stopping = asyncio.gather(*stops, return_exceptions=True)
        if not await done_within(stopping, max(_CLOSE_TIMEOUT - silence, _CLOSE_TIMEOUT / 6)):
            log.warning("closed without reaching the cluster; locks and sessions remain until they expire")
            for stop in stops:
                asyncio.ensure_future(stop).cancel()
        self.login.close()
        self.data.close()
        self.control.close()
        self.scope.mark_disconnected()

    async def _compare_endpoints(self, deadline: float) -> None:
        """Checks that the endpoints that respond belong to one cluster, and selects the first of them."""
        links = [self.data.new_link(endpoint) for endpoint in self.settings.endpoints]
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
                    if self.data.current is None:
                        self.data.adopt(index, links[index])
        finally:
            for link, task in zip(links, probes, strict=True):
                task.cancel()
                if link is not self.data.current:
                    link.retire()
