"""The persistent watches of a session, which are restored on each connection."""

from collections.abc import Callable
from typing import Protocol

from .._chroot import Chroot
from .._errors import CompactedError, GroveError, ThrottledError, error_for_number
from .._proto import coordination_pb2 as pb
from .position import Position, after, cursor_of, position_of
from .queue import Request
from .state import SessionState

_MAX_BYTES = 2 << 20
"""The limit for the size of a session's watches, because one request must restore all of them."""


class Subscriber(Protocol):
    def on_start(self, position: Position) -> None:
        """Called once. Every event after the position follows, once and in order."""

    def on_event(self, event: pb.WatchEvent) -> None:
        """The event can have another type, and more data, than the subscriber has requested."""

    def on_access_change(self) -> None:
        """Called if permissions may have changed. Events for unreadable znodes are omitted."""

    def on_end(self, error: GroveError) -> None:
        """Called if the watch is refused or cannot continue. It is not called after `unsubscribe`."""


class Subscription:
    def __init__(self, request: pb.AddWatchRequest, subscriber: Subscriber) -> None:
        self.request = request
        self.subscriber = subscriber
        self.key = (request.path, request.mode == pb.WATCH_MODE_PERSISTENT_RECURSIVE)
        self.bytes = request.ByteSize() + 8
        self.adding: Request | None = None
        """The addWatch request that has no answer yet."""
        self.is_active = self.is_started = False
        self.permitted_until = after(0)
        """The position of the last change of permissions. If that has denied access, later events were omitted."""


def parent_of(path: str) -> str:
    """The root is its own parent."""
    return path.rpartition("/")[0] or "/"


class Watches:
    def __init__(self, session: SessionState) -> None:
        self._session = session
        self._by_key: dict[tuple[str, bool], tuple[Subscription, ...]] = {}
        self.chroot: Chroot | None = None
        """Applies to the messages. Subscriptions have the application's paths."""
        self.bytes = 0
        self.position = after(0)
        """The position up to which the started subscriptions have received their events."""
        self.is_restored = False
        """False until this connection has replayed the missed events."""
        self._is_access_change_due = False
        self.at_end_of_zxid: list[Callable[[], None]] = []
        """Called once, as soon as all events with the zxid of `position` have arrived. They can span frames."""

    def subscribe(self, subscription: Subscription) -> None:
        """Sets the watch, in order with the other requests."""
        subscription.bytes += 0 if self.chroot is None else len(self.chroot.root.encode())
        if self.bytes + subscription.bytes > _MAX_BYTES:
            subscription.subscriber.on_end(ThrottledError("the paths of the client's watches are too long in total"))
            return
        subscription.is_active = True
        self.bytes += subscription.bytes
        self._by_key[subscription.key] = (*self._by_key.get(subscription.key, ()), subscription)
        self.authorize(subscription)

    def authorize(self, subscription: Subscription) -> None:
        """Sets the watch again, which ends the subscription if the client may no longer see its path."""
        if subscription.adding is not None or not subscription.is_active:
            return

        def on_finish() -> None:
            subscription.adding, answer = None, request.answer
            if answer is None:
                self._end(subscription, request.error or GroveError())
            elif answer.code:
                self._end(subscription, error_for_number(answer.code, answer.message))
            elif subscription.is_active and not subscription.is_started:
                subscription.is_started = True
                subscription.subscriber.on_start(after(answer.zxid))

        request = Request(self._session, self._rooted(pb.Request(add_watch=subscription.request)).SerializeToString())
        subscription.adding, request.needs_leader, request.on_finish = request, True, on_finish
        self._session.queue.submit(request)
        self._session.wake()

    def unsubscribe(self, subscription: Subscription) -> None:
        if not subscription.is_active:
            return
        subscription.is_active = False
        self.bytes -= subscription.bytes
        if subscription.adding is not None:
            subscription.adding.finish(None)
        path, recursive = key = subscription.key
        if others := tuple(other for other in self._by_key.pop(key) if other is not subscription):
            self._by_key[key] = others
        elif self._session.has_leader:
            # A later connection starts without the watch. A later addWatch is sent after this request.
            kind = pb.WATCHER_TYPE_PERSISTENT_RECURSIVE if recursive else pb.WATCHER_TYPE_PERSISTENT
            removal = pb.Request(remove_watches=pb.RemoveWatchesRequest(path=path, type=kind))
            self._session.send_control(self._rooted(removal))

    def end_started(self, error: GroveError) -> None:
        """The other subscriptions end with their addWatch requests."""
        for subscription in self._all():
            if subscription.is_started:
                self._end(subscription, error)

    def access_changed(self, since: Position | None = None) -> None:
        """Tells the subscriptions that permissions may have changed, as soon as they are restored."""
        self._is_access_change_due = not self.is_restored
        for subscription in self._all() if self.is_restored else ():
            if subscription.adding is None:
                subscription.permitted_until = since or self.position
            if subscription.is_started:
                subscription.subscriber.on_access_change()

    def restore(self) -> None:
        """Resumes the started subscriptions on a new connection. If that fails, they end with COMPACTED."""
        started = [subscription for subscription in self._all() if subscription.is_started]
        self.is_restored = not started
        if not started:
            self._is_access_change_due = False
            return
        position, zxid = self.position, self.position[0]
        request = pb.SetWatchesRequest(
            relative_zxid=zxid, persistent_watches=[pb.PersistentWatch(watch=each.request) for each in started]
        )
        if self.position != after(zxid):
            request.relative_zxid, request.cursor = zxid - 1, cursor_of(self.position)

        def on_answer(answer: pb.Answer) -> None:
            for subscription in started if answer.code else ():
                self._end(subscription, CompactedError("the watch could not be resumed"))
            self.is_restored = True
            self.advance(answer.zxid)
            if self._is_access_change_due:
                self.access_changed(position)

        self._session.send_control(self._rooted(pb.Request(set_watches=request)), on_answer)

    def advance(self, zxid: int) -> None:
        """Records that the replica has sent all events up to a zxid."""
        if self.is_restored and zxid >= self.position[0]:
            self.position = after(zxid)
            self.end_zxid()

    def dispatch(self, event: pb.WatchEvent) -> None:
        if event.zxid > self.position[0]:
            self.end_zxid()
        if self.chroot is not None:
            event.path = self.chroot.to_client(event.path)
        path = event.path
        matches = self._by_key.get((path, False), ())
        while event.type != pb.EVENT_TYPE_NODE_CHILDREN_CHANGED:
            matches += self._by_key.get((path, True), ())
            if path == "/":
                break
            path = parent_of(path)
        for subscription in matches:
            if subscription.is_started and subscription.is_active:
                subscription.subscriber.on_event(event)
        self.position = max(self.position, position_of(event.cursor))

    def end_zxid(self) -> None:
        while self.at_end_of_zxid:
            self.at_end_of_zxid.pop()()

    def _rooted(self, request: pb.Request) -> pb.Request:
        return request if self.chroot is None else self.chroot.request(request)

    def _all(self) -> list[Subscription]:
        return [subscription for subscriptions in self._by_key.values() for subscription in subscriptions]

    def _end(self, subscription: Subscription, error: GroveError) -> None:
        if subscription.is_active:
            self.unsubscribe(subscription)
            subscription.subscriber.on_end(error)
