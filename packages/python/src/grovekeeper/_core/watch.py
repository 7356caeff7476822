"""A watch with a bounded buffer of events."""

from __future__ import annotations

import threading
from collections import deque

from .._conversion import event_of
from .._proto import coordination_pb2 as pb
from .._types import Event
from .connection import Connection
from .resource import Resource
from .streams import follow_changes

_BUFFER_BYTES = 256 << 10
"""The stream is paused once this much has been buffered, until the consumer has emptied the buffer."""


class EventBuffer(Resource):
    def __init__(self, connection: Connection, request: pb.WatchRequest) -> None:
        super().__init__(connection, request.path)
        self._request = request
        self._mutex = threading.Lock()
        self._events: deque[Event] = deque()
        self._bytes = 0
        self.cursor = request.start_cursor

    def take(self) -> Event | None:
        """Removes the next event. It runs in the consumer's thread, so a cancelled wait cannot lose an event."""
        with self._mutex:
            if not self._events or self.stopped:
                return None
            event = self._events.popleft()
            self.cursor = event.cursor
            return event

    async def fill(self, timeout: float) -> None:
        self.notify()
        await self.wait(lambda: bool(self._events) and not self.stopped, timeout)

    async def run(self) -> None:
        await follow_changes(self.connection, self._request, self._buffer)

    async def _buffer(self, response: pb.WatchResponse) -> None:
        events = [event_of(event, self._request) for event in response.events]
        with self._mutex:
            if not self._events:
                self._bytes = 0
                if not events:
                    self.cursor = response.cursor
            self._events.extend(events)
        if events or not self.ready:
            self.ready = True
            self._bytes += response.ByteSize()
            self.notify()
        if self._bytes > _BUFFER_BYTES:
            await self.until(lambda: not self._events)
