"""A watch that wakes a recipe."""

from collections.abc import Sequence

from .._core.resource import Resource
from .._errors import GroveError
from .._proto import coordination_pb2 as pb
from .._session.position import Position
from .._session.watches import Subscription

DELETIONS = (pb.EVENT_TYPE_NODE_DELETED,)
POLL_INTERVAL = 1.0
"""Seconds between the reads that replace a watch which the cluster has refused."""


class Changes:
    """Watches a znode while its block runs. A read inside the block is served after the watch has been set."""

    def __init__(self, owner: Resource, path: str, types: Sequence[pb.EventType] = DELETIONS) -> None:
        request = pb.AddWatchRequest(path=path, mode=pb.WATCH_MODE_PERSISTENT, types=types)
        self._subscription = Subscription(request, self)
        self._owner = owner
        self._types = types
        self.has_event = False
        self.has_fired = False
        """True after an event, and if one may have been missed."""
        self.is_refused = False
        """True if no events will arrive, for example because the session has too many watches."""

    def __enter__(self) -> Changes:
        with self._owner.connection.mutex:
            self._owner.connection.main.core.watches.subscribe(self._subscription)
        return self

    def __exit__(self, *_: object) -> None:
        with self._owner.connection.mutex:
            self._owner.connection.main.core.watches.unsubscribe(self._subscription)

    def on_start(self, position: Position) -> None:
        pass

    def on_event(self, event: pb.WatchEvent) -> None:
        if event.type in self._types:
            self.has_event = self.has_fired = True
            self._owner.notify_soon()

    def on_access_change(self) -> None:
        self.has_fired = True
        self._owner.notify_soon()

    def on_end(self, error: GroveError) -> None:
        if self._subscription.is_started:
            self.on_access_change()
        else:
            self.is_refused = True
