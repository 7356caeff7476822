"""One gRPC channel to one endpoint.

The link uses gRPC's thread-based API, because `grpc.aio` does not work reliably if a process uses it from two event
loops, and the application may use it on its own loop.
"""

import asyncio
import contextlib
import math
import queue
from collections.abc import Callable, Iterator
from typing import Any

import grpc

from .._errors import ConnectionLossError, GroveError, NotReadOnlyError, OperationTimeoutError
from .._proto import coordination_pb2 as pb
from .._settings import LoadedTls
from .._version import __version__
from .cooperation import adopt_channel
from .progress import UPLOAD_BYTES, Gauge, Meter
from .resolver import Resolver
from .runtime import close_in_background, done_within, now, resolve, start_thread
from .status import error_of

Metadata = tuple[tuple[str, str], ...]

_OPTIONS: list[tuple[str, Any]] = [
    # A server can be configured for 64 MiB of data per znode, and an event can carry the old and the new data.
    ("grpc.max_receive_message_length", 160 << 20),
    # An error repeats its path, of up to 16 KiB, in the message and in the details.
    ("grpc.max_metadata_size", 256 << 10),
    # A new channel must open a new connection, without an earlier channel's backoff.
    ("grpc.use_local_subchannel_pool", 1),
    # Replicas are on the internal network.
    ("grpc.enable_http_proxy", 0),
    # The client has its own retries, and gRPC's cost CPU time in each call.
    ("grpc.enable_retries", 0),
    ("grpc.primary_user_agent", f"grovekeeper-python/{__version__}"),
]

_PING_LIMIT_AFTER_FAILURE = 0.25
"""Seconds that a replica has to answer a ping after another call on the same link has failed."""
PING = pb.SyncRequest(path="/").SerializeToString()
"""Only a replica that is in contact with its leader, and keeps up with it, answers a sync."""
_DOWN = (ConnectionLossError, NotReadOnlyError, OperationTimeoutError)
_POLL_INTERVAL = 0.25


_HISTORY_METHODS = ("GetHistoryInfo", "ListChanges", "ReadAt", "Diff", "Restore", "PurgeHistory")
_RECIPE_METHODS = ("Hold", "TakeItem", "CompleteItem", "ReleaseItem", "EnterBarrier", "LeaveBarrier")


class StreamEndedError(ConnectionLossError):
    """The replica ended a stream with an OK status."""


def _method_path(method: str) -> str:
    service = "History" if method in _HISTORY_METHODS else "Recipe" if method in _RECIPE_METHODS else "Coordination"
    return f"/grove.v1.{service}Service/{method}"


def end_of(call: grpc.Future[bytes]) -> asyncio.Future[None]:
    loop = asyncio.get_running_loop()
    finished = loop.create_future()

    def on_done(_: object) -> None:
        loop.call_soon_threadsafe(resolve, finished, None)

    call.add_done_callback(on_done)
    return finished


async def _first(futures: list[asyncio.Future[Any]], seconds: float) -> None:
    if not any(future.done() for future in futures):
        timeout = None if math.isinf(seconds) else seconds
        await asyncio.wait(futures, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)


class Link:
    """A channel that is never reused after a failure. It closes when it is retired and its last call has ended."""

    def __init__(
        self,
        resolver: Resolver,
        tls: LoadedTls | None,
        *,
        follows_timeout: bool = False,
        neighbour: Callable[[], Link | None] = lambda: None,
    ) -> None:
        """`neighbour` returns a link whose large messages can delay this one, by filling a queue in the network."""
        self.endpoint = resolver.endpoint
        self.tls = tls
        self._witness: Link | None = Link(resolver, tls) if follows_timeout else None
        self.meter = Meter(None if self._witness is None else self._witness.count_responses)
        self.has_served = False
        """True after a session that can write has been ready on this link."""
        self._resolver = resolver
        self._neighbour = neighbour
        self._calls = self._responses = 0
        self._retired: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._ping: asyncio.Task[bool] | None = None
        self._target: str | None = None
        self._channel: grpc.Channel

    async def open(self, timeout: float) -> None:
        """Creates the channel, which needs a name lookup. It must precede `stream` and `exchange`."""
        if self._target is not None:
            return
        with self._in_use(""):
            target = await self._resolver.target(timeout)
            if self._target is None:
                self._channel, self._target = self._new_channel(target), target

    def _new_channel(self, target: str) -> grpc.Channel:
        tls = self.tls
        name = ("grpc.default_authority", self.endpoint)
        if tls is not None and tls.server_name:
            name = ("grpc.ssl_target_name_override", tls.server_name)
        options = [*_OPTIONS, name, *self.meter.counter.channel_options]
        if tls is None:
            channel = grpc.insecure_channel(target, options)
        else:
            channel = grpc.secure_channel(target, grpc.ssl_channel_credentials(tls.ca, tls.key, tls.cert), options)
        adopt_channel()
        return channel

    def skip_address(self) -> None:
        """Makes later links to the same name prefer another address."""
        if self._target is not None:
            self._resolver.skip(self._target)

    def retire(self) -> None:
        if not self._retired.done():
            self._retired.set_result(None)
            self._close_if_unused()

    async def unary(
        self,
        method: str,
        request: bytes,
        metadata: Metadata,
        timeout: float,
        path: str,
        *,
        silence: float = math.inf,
    ) -> bytes:
        """Makes one call. It fails early if the replica answers no ping for `silence` seconds."""
        deadline = now() + timeout
        with self._in_use(path):
            await self.open(min(timeout, silence))
            call = self.start(method, request, metadata, None if math.isinf(timeout) else deadline - now())
            try:
                await self.supervise(end_of(call), path, silence, len(request) >= UPLOAD_BYTES)
                return self.result_of(call, path)
            finally:
                call.cancel()

    def result_of(self, call: grpc.Future[bytes], path: str = "") -> bytes:
        """Returns the response of a call that has ended, or raises its error. Safe in any thread."""
        try:
            response = call.result()
        except grpc.RpcError as failure:
            raise error_of(failure, self.endpoint, path) from None
        except grpc.FutureCancelledError:
            raise ConnectionLossError(f"the connection to {self.endpoint} was closed", path) from None
        # The headers and trailers have an overhead of their own.
        self.meter.deliver(len(response), parts=2)
        return response

    async def supervise(
        self, finished: asyncio.Future[Any], path: str, silence: float, is_upload: bool = False
    ) -> None:
        """Waits for a response for as long as bytes arrive or the replica answers pings.

        A failover would only repeat slow work, such as a password check or a commit.
        """
        own, neighbour = Gauge(self.meter), self._neighbour()
        other = None if neighbour is None else Gauge(neighbour.meter)

        def has_advanced() -> bool:
            return own.advanced(is_upload) | (other is not None and other.advanced())

        while True:
            await _first([finished] if self._retired.done() else [finished, self._retired], silence / 3)
            if finished.done():
                return
            had_advanced = has_advanced()
            # A new connection needs two round trips before its first byte.
            limit = silence * 2 / 3 if self.meter.delivered else silence
            if not await self._responds(finished, limit) and not has_advanced() and not had_advanced:
                raise OperationTimeoutError(f"{self.endpoint} did not respond in time", path)

    async def _responds(self, finished: asyncio.Future[Any], limit: float) -> bool:
        ping = self.ping()
        await _first([finished, ping, self._retired], limit)
        if self._retired.done():
            await _first([finished, ping], _PING_LIMIT_AFTER_FAILURE)
        return finished.done() or (ping.done() and ping.result())

    def ping(self) -> asyncio.Task[bool]:
        """Returns whether the replica is usable, once it has responded. Concurrent callers share one ping."""
        if self._ping is None or self._ping.done():
            self._ping = asyncio.create_task(self._send_ping())
        return self._ping

    def count_responses(self) -> int:
        """Keeps a ping in flight, and returns the number of answered ones."""
        self.ping()
        return self._responses

    async def _send_ping(self) -> bool:
        """A ping does not keep the link open, and ends with the channel."""
        try:
            await self.open(math.inf)
            with self._in_use(""):
                call = self.start("Sync", PING, (), None)
        except GroveError:
            return False
        await end_of(call)
        failure = None if call.cancelled() else call.exception()
        if call.cancelled() or (isinstance(failure, grpc.RpcError) and isinstance(error_of(failure, "", ""), _DOWN)):
            return False
        self.meter.deliver(0, parts=2)
        self._responses += 1
        return True

    def start(self, method: str, request: bytes, metadata: Metadata, timeout: float | None) -> grpc.Future[bytes]:
        """Starts a call, which shares the channel's polling thread. The link must be open, and in use."""
        stub: grpc.UnaryUnaryMultiCallable[bytes, bytes] = self._channel.unary_unary(_method_path(method))
        return stub.future(request, timeout=timeout, metadata=metadata)

    @contextlib.contextmanager
    def stream(self, method: str, request: bytes, metadata: Metadata, path: str) -> Iterator[Stream]:
        with self._in_use(path):
            stub: grpc.UnaryStreamMultiCallable[bytes, bytes] = self._channel.unary_stream(_method_path(method))
            call = stub(request, metadata=metadata)
            stream = Stream(call, self, path)
            try:
                yield stream
            finally:
                call.cancel()
                stream.close()

    @contextlib.contextmanager
    def exchange(self, method: str, requests: Iterator[bytes], metadata: Metadata) -> Iterator[Iterator[bytes]]:
        """Starts a bidirectional stream. gRPC reads `requests` in its own thread. Reading a response blocks."""

        def responses() -> Iterator[bytes]:
            try:
                for message in call:
                    self.meter.deliver(len(message))
                    yield message
            except grpc.RpcError as failure:
                raise error_of(failure, self.endpoint, "") from None

        with self._in_use(""):
            stub: grpc.StreamStreamMultiCallable[bytes, bytes] = self._channel.stream_stream(_method_path(method))
            call = stub(requests, metadata=metadata)
            try:
                yield responses()
            finally:
                call.cancel()

    @contextlib.contextmanager
    def _in_use(self, path: str) -> Iterator[None]:
        if self._retired.done() and self._calls == 0:
            raise ConnectionLossError(f"the connection to {self.endpoint} was closed", path)
        self._calls += 1
        try:
            yield
        finally:
            self._calls -= 1
            self._close_if_unused()

    def _close_if_unused(self) -> None:
        if self._retired.done() and self._calls == 0:
            if self._target is not None:
                close_in_background(self._channel)
            if self._witness is not None:
                self._witness.retire()


class Stream:
    """Reads a server stream in its own thread, one message per request, so that flow control limits the backlog."""

    def __init__(self, call: Iterator[bytes], link: Link, path: str) -> None:
        self._link = link
        self._endpoint = link.endpoint
        self._path = path
        self._loop = asyncio.get_running_loop()
        self._requests: queue.SimpleQueue[asyncio.Future[bytes | Exception] | None] = queue.SimpleQueue()
        self._pending: asyncio.Future[bytes | Exception] | None = None
        start_thread(lambda: self._serve(call), "grovekeeper-stream")

    async def read_first(self, silence: float, limit: float) -> bytes | None:
        """Like `read`, but also waits for up to `limit` seconds while the replica answers pings."""
        supervision = asyncio.create_task(self._link.supervise(self._request(), self._path, silence))
        try:
            if await done_within(supervision, limit):
                supervision.result()
        finally:
            supervision.cancel()
        return await self.read(silence)

    async def read(self, silence: float) -> bytes | None:
        """Returns the next message, or None after `silence` seconds without progress. Raises the stream's error."""
        pending, gauge, deadline = self._request(), Gauge(self._link.meter), now() + silence
        while not await done_within(pending, min(_POLL_INTERVAL, deadline - now())):
            if gauge.advanced():
                deadline = now() + silence
            # After a pause of this process, the timer fires before the reader thread has run. This wait lets it run.
            elif now() >= deadline and not await done_within(pending, 0.05):
                return None
        outcome, self._pending = pending.result(), None
        if isinstance(outcome, grpc.RpcError):
            raise error_of(outcome, self._endpoint, self._path)
        if isinstance(outcome, StopIteration):
            raise StreamEndedError(f"{self._endpoint} ended the stream", self._path)
        if isinstance(outcome, Exception):
            raise ConnectionLossError(f"{self._endpoint} ended the stream", self._path)
        self._link.meter.deliver(len(outcome))
        return outcome

    def _request(self) -> asyncio.Future[bytes | Exception]:
        if self._pending is None:
            self._pending = self._loop.create_future()
            self._requests.put(self._pending)
        return self._pending

    def close(self) -> None:
        self._requests.put(None)

    def _serve(self, call: Iterator[bytes]) -> None:
        while (request := self._requests.get()) is not None:
            outcome: bytes | Exception
            try:
                outcome = next(call)
            except Exception as error:
                outcome = error
            self._loop.call_soon_threadsafe(resolve, request, outcome)
