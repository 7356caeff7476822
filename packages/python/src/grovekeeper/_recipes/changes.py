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
    """Counts events while its block runs. A read inside the block is served after the watch has been set."""

    def __init__(
        self,
        owner: Resource,
        path: str,
        types: Sequence[pb.EventType] = DELETIONS,
        *,
        recursive: bool = False,
    ) -> None:
        mode = pb.WATCH_MODE_PERSISTENT_RECURSIVE if recursive else pb.WATCH_MODE_PERSISTENT
        self._subscription = Subscription(pb.AddWatchRequest(path=path, mode=mode, types=types), self)
        self._owner = owner
        self._types = types
        self._may_have_missed = False
        self.count = 0
        self.needed = 1
        self.is_refused = False
        """True if no events will arrive, for example because the session has too many watches."""

    @property
    def has_fired(self) -> bool:
        return self._may_have_missed or self.count >= self.needed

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
            self.count += 1
            if self.has_fired:
                self._owner.notify_soon()

    def on_access_change(self) -> None:
        self._may_have_missed = True
        self._owner.notify_soon()

    def on_end(self, error: GroveError) -> None:
        if self._subscription.is_started:
            self.on_access_change()
        else:
            self.is_refused = True
