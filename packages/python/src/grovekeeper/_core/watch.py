"""A watch with a bounded buffer of events.

The events come from the client's session. A watch that is behind that session, because it has started from a cursor or
its buffer was full, reads a Watch RPC until it has caught up.
"""

import asyncio
import contextlib
import copy
import math
import threading
from collections import deque
from collections.abc import Callable

from .._conversion import event_of
from .._errors import AuthFailedError, CompactedError, GroveError, NoAuthError, ThrottledError
from .._proto import coordination_pb2 as pb
from .._session.position import Position, cursor_of, position_of
from .._session.watches import Subscription
from .._types import Event
from .connection import Connection
from .resource import Resource
from .retries import RETRY_INTERVAL
from .runtime import now
from .streams import follow_changes

_BUFFER_BYTES = 4 << 20
_EVENT_OVERHEAD_BYTES = 200


class _StreamNotNeeded(Exception):
    pass


def _size_of(event: Event) -> int:
    return _EVENT_OVERHEAD_BYTES + len(event.path) + len(event.data or b"") + len(event.previous_data or b"")


class EventBuffer(Resource):
    """The methods of a subscriber, and all private fields except the buffer, require `connection.mutex`."""

    def __init__(self, connection: Connection, request: pb.WatchRequest) -> None:
        super().__init__(connection, request.path)
        self._request = request
        self._watches = connection.main.core.watches
        self._buffer_mutex = threading.Lock()
        self._events: deque[Event] = deque()
        self._bytes = 0
        self._consumers: set[Callable[[], None]] = set()
        """Wakes the waiting consumers. A task on the background loop would cost far more than the event itself."""
        self._cursor = request.start_cursor
        """The position before the buffered events."""
        self._position: Position | None = None
        """The position after the buffered events."""
        self._subscription: Subscription | None = None
        self._is_live = False
        """True while the subscription supplies the events."""
        self._handover: Position | None = None
        """The position from which the subscription can supply the events."""
        self._is_standalone = False
        """True after the session has proved unable to supply the events."""
        self._failure: GroveError | None = None
        self._ended_at = -math.inf
        self._is_reported = False
        """True after the consumer has received the error that has ended `run`."""

    @property
    def cursor(self) -> bytes:
        with self.connection.mutex, self._buffer_mutex:
            if self._events or self._position is None:
                return self._cursor
            return cursor_of(max(self._position, self._watches.position) if self._is_live else self._position)

    def take(self) -> Event | None:
        """Removes the next event. It runs in the consumer's thread, so a cancelled wait cannot lose an event."""
        with self._buffer_mutex:
            if not self._events or self.stopped:
                return None
            event = self._events.popleft()
            self._cursor = event.cursor
            self._bytes -= _size_of(event)
            return event

    @property
    def has_ended(self) -> bool:
        return self.error is not None or self.connection.scope.closed

    def add_consumer(self, wake: Callable[[], None]) -> None:
        """Calls `wake` at least once, in any thread, after an event or the end has arrived. Safe in any thread."""
        self._consumers.add(wake)
        if self._events or self.has_ended:
            wake()
        elif not self._is_live:
            # `_follow` waits until the buffer is empty.
            self.notify_soon()

    def remove_consumer(self, wake: Callable[[], None]) -> None:
        self._consumers.discard(wake)

    def notify(self) -> None:
        super().notify()
        if self.has_ended:
            self._wake_consumers()

    def _wake_consumers(self) -> None:
        for wake in self._consumers.copy():
            self._consumers.discard(wake)
            wake()

    async def report_end(self) -> None:
        """Raises the error once the buffer is empty. The next call resumes the watch, unless it is too old."""
        if self._is_reported and not self.stopped:
            self.error, self._is_reported = None, False
            self.launch()
        elif self.error is not None and (self.stopped or not self._events):
            if not self.stopped and not isinstance(self.error, CompactedError):
                self._is_reported = True
                self.connection.resources.discard(self)
            self.raise_error()

    async def run(self) -> None:
        while True:
            if (pause := self._ended_at + RETRY_INTERVAL - now()) > 0:
                await asyncio.sleep(pause)
            try:
                await self._follow()
            except AuthFailedError:
                if not self.ready:
                    raise
                await self._await_login()

    async def _await_login(self) -> None:
        since = now()
        while (rejection := await self.connection.login.rejection(since)) is not None:
            if not self.connection.is_temporary(rejection):
                self._ended_at, error = now(), copy.copy(rejection)
                error.path = self.path
                raise error

    async def _follow(self) -> None:
        try:
            self._subscribe()
            if not self._request.start_cursor:
                await self.until(lambda: self.ready or self._subscription is None)
            while True:
                await self.until(lambda: self._failure is not None or not (self._is_live or self._events))
                if self._failure is not None:
                    raise self._failure
                self._subscribe()
                if self._position is not None:
                    self._request.start_cursor = cursor_of(self._position)
                with contextlib.suppress(_StreamNotNeeded):
                    await follow_changes(self.connection, self._request, self._accept)
        finally:
            with self.connection.mutex:
                self._unsubscribe()
                self._failure, self._ended_at = None, now()

    def on_start(self, position: Position) -> None:
        self._handover = position
        if self._position is None and not self._request.start_cursor:
            self._cursor, self._position, self._is_live, self.ready = cursor_of(position), position, True, True
            self.notify_soon()

    def on_event(self, event: pb.WatchEvent) -> None:
        if self._request.types and event.type not in self._request.types:
            return
        position = position_of(event.cursor)
        if not self._is_live or self._position is None or self._bytes >= _BUFFER_BYTES:
            self._is_live, self._handover = False, position
            self.notify_soon()
        elif position > self._position:
            self._position = position
            self._buffer(event)

    def on_access_change(self) -> None:
        if self._subscription is not None:
            self._watches.authorize(self._subscription)

    def on_end(self, error: GroveError) -> None:
        if isinstance(error, ThrottledError):
            self._is_standalone = True
        elif not isinstance(error, CompactedError):
            self._failure = copy.copy(error)
            self._failure.path = self.path
        assert self._subscription is not None
        self._unsubscribe(self._subscription.permitted_until if isinstance(error, NoAuthError) else None)

    def _subscribe(self) -> None:
        request = self._request
        watch = pb.AddWatchRequest(
            path=self.path,
            mode=pb.WATCH_MODE_PERSISTENT_RECURSIVE if request.recursive else pb.WATCH_MODE_PERSISTENT,
            types=request.types,
            with_data=request.with_data,
            with_previous_data=request.with_previous_data,
        )
        with self.connection.mutex:
            if self._subscription is None and not self._is_standalone:
                self._subscription = Subscription(watch, self)
                self._watches.subscribe(self._subscription)

    def _unsubscribe(self, delivered: Position | None = None) -> None:
        if self._is_live and self._position is not None:
            self._position = max(self._position, delivered or self._watches.position)
        if self._subscription is not None:
            self._watches.unsubscribe(self._subscription)
        self._subscription, self._handover, self._is_live = None, None, False
        self.notify_soon()

    def _buffer(self, message: pb.WatchEvent) -> None:
        event = event_of(message, self._request)
        with self._buffer_mutex:
            self._events.append(event)
            self._bytes += _size_of(event)
        self._wake_consumers()

    async def _accept(self, response: pb.WatchResponse) -> None:
        with self.connection.mutex:
            if self._position is None:
                self._cursor, self.ready = response.cursor, True
                self.notify()
            for event in response.events:
                self._buffer(event)
            self._position = position_of(response.cursor)
            self._is_live = self._handover is not None and self._position >= self._handover
        if self._is_live or self._bytes >= _BUFFER_BYTES or self._failure is not None:
            raise _StreamNotNeeded
