"""One gRPC channel to one endpoint.

The link uses gRPC's thread-based API, because `grpc.aio` does not work reliably if a process uses it from two event
loops, and the application may use it on its own loop.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import queue
from collections.abc import Iterator
from typing import Any

import grpc

from .._errors import ConnectionLossError, OperationTimeoutError
from .._settings import LoadedTls
from .._version import __version__
from .cooperation import adopt_channel
from .runtime import close_in_background, done_within, resolve, start_thread
from .status import error_of

Metadata = tuple[tuple[str, str], ...]

_OPTIONS: list[tuple[str, Any]] = [
    # A server can be configured for 64 MiB of data per znode, and an event can carry the old and the new data.
    ("grpc.max_receive_message_length", 160 << 20),
    # An error repeats its path, of up to 16 KiB, in the message and in the details.
    ("grpc.max_metadata_size", 256 << 10),
    # A new channel must open a new connection, to any address of a DNS name, without an earlier channel's backoff.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.service_config", '{"loadBalancingConfig":[{"pick_first":{"shuffleAddressList":true}}]}'),
    ("grpc.service_config_disable_resolution", 1),
    # Replicas are on the internal network.
    ("grpc.enable_http_proxy", 0),
    ("grpc.primary_user_agent", f"grovekeeper-python/{__version__}"),
]

_PING_LIMIT_AFTER_FAILURE = 0.25
"""Seconds that a replica has to answer a ping after another call on the same link has failed."""


_SERVICES = {
    **dict.fromkeys(("Hold", "FollowHolders"), "RecipeService"),
    **dict.fromkeys(("GetHistoryInfo", "ListChanges", "ReadAt", "Diff", "Restore", "PurgeHistory"), "HistoryService"),
}


class StreamEndedError(ConnectionLossError):
    """The replica ended a stream with an OK status."""


def _method_path(method: str) -> str:
    return f"/grove.v1.{_SERVICES.get(method, 'CoordinationService')}/{method}"


async def _first(futures: list[asyncio.Future[None]], seconds: float) -> None:
    if not any(future.done() for future in futures):
        timeout = None if math.isinf(seconds) else seconds
        await asyncio.wait(futures, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)


class Link:
    """A channel that is never reused after a failure. It closes when it is retired and its last call has ended."""

    def __init__(self, endpoint: str, tls: LoadedTls | None) -> None:
        self.endpoint = endpoint
        self.tls = tls
        self._calls = 0
        self._retired: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._ping: tuple[grpc.Future[bytes], asyncio.Future[None]] | None = None
        target = f"dns:///{endpoint}"
        if tls is None:
            self._channel = grpc.insecure_channel(target, _OPTIONS)
        else:
            name = [("grpc.ssl_target_name_override", tls.server_name)] if tls.server_name else []
            credentials = grpc.ssl_channel_credentials(tls.ca, tls.key, tls.cert)
            self._channel = grpc.secure_channel(target, credentials, _OPTIONS + name)
        adopt_channel()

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
        server_wait: float = 0,
    ) -> bytes:
        """Makes one call. After `server_wait`, it fails early if the replica answers no ping for `silence` seconds."""
        with self._in_use(path):
            call, finished = self._start(method, request, metadata, timeout)
            try:
                quiet = server_wait + silence / 3
                while not finished.done():
                    await _first([finished] if self._retired.done() else [finished, self._retired], quiet)
                    if not finished.done() and not await self._responds(finished, silence * 2 / 3):
                        raise OperationTimeoutError(f"{self.endpoint} did not respond in time", path)
                    quiet = silence / 3
                return call.result()
            except grpc.RpcError as failure:
                raise error_of(failure, self.endpoint, path) from None
            finally:
                call.cancel()

    async def _responds(self, finished: asyncio.Future[None], limit: float) -> bool:
        """Tells a slow call, such as a password check, from a hung replica. Concurrent calls share one ping."""
        if self._ping is None or self._ping[1].done():
            self._ping = self._start("GetServerInfo", b"", (), None)
        responses = [finished, self._ping[1]]
        await _first([*responses, self._retired], limit)
        if self._retired.done():
            await _first(responses, _PING_LIMIT_AFTER_FAILURE)
        return any(response.done() for response in responses)

    def _start(
        self, method: str, request: bytes, metadata: Metadata, timeout: float | None
    ) -> tuple[grpc.Future[bytes], asyncio.Future[None]]:
        loop = asyncio.get_running_loop()
        finished = loop.create_future()

        def on_done(_: object) -> None:
            loop.call_soon_threadsafe(resolve, finished, None)

        stub: grpc.UnaryUnaryMultiCallable[bytes, bytes] = self._channel.unary_unary(_method_path(method))
        call = stub.future(request, timeout=timeout, metadata=metadata)
        call.add_done_callback(on_done)
        return call, finished

    @contextlib.contextmanager
    def stream(self, method: str, request: bytes, metadata: Metadata, path: str) -> Iterator[Stream]:
        with self._in_use(path):
            stub: grpc.UnaryStreamMultiCallable[bytes, bytes] = self._channel.unary_stream(_method_path(method))
            call = stub(request, metadata=metadata)
            stream = Stream(call, self.endpoint, path)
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
                yield from call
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
            close_in_background(self._channel)


class Stream:
    """Reads a server stream in its own thread, one message per request, so that flow control limits the backlog."""

    def __init__(self, call: Iterator[bytes], endpoint: str, path: str) -> None:
        self._endpoint = endpoint
        self._path = path
        self._loop = asyncio.get_running_loop()
        self._requests: queue.SimpleQueue[asyncio.Future[bytes | Exception] | None] = queue.SimpleQueue()
        self._pending: asyncio.Future[bytes | Exception] | None = None
        start_thread(lambda: self._serve(call), "grovekeeper-stream")

    async def read(self, timeout: float) -> bytes | None:
        """Returns the next message, or None if none arrives in time. Raises the error that ended the stream."""
        if self._pending is None:
            self._pending = self._loop.create_future()
            self._requests.put(self._pending)
        # If this process was paused, the timer fires before the reader thread has run. The second wait lets it run.
        if not await done_within(self._pending, timeout) and not await done_within(self._pending, 0.05):
            return None
        outcome, self._pending = self._pending.result(), None
        if isinstance(outcome, grpc.RpcError):
            raise error_of(outcome, self._endpoint, self._path)
        if isinstance(outcome, StopIteration):
            raise StreamEndedError(f"{self._endpoint} ended the stream", self._path)
        if isinstance(outcome, Exception):
            raise ConnectionLossError(f"{self._endpoint} ended the stream", self._path)
        return outcome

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
