"""A local copy of a subtree, which the client's session keeps up to date."""

import asyncio
import copy
import math
import threading
import weakref
from collections.abc import Callable, Iterable
from typing import Any, NoReturn

from .._conversion import stat_of
from .._errors import CompactedError, GroveError, NoAuthError
from .._proto import coordination_pb2 as pb
from .._session.position import Position
from .._session.watches import Subscription, parent_of
from .._types import CacheChange, Holder, Znode
from .change_feed import ChangeFeed
from .connection import Connection
from .mirrors import Mirror
from .runtime import log, now
from .subtree import SubtreePages

_RELOAD_PAUSE = 0.05
_AUDIT_DELAY = 2.0
_AUDIT_COST_FACTOR = 100
"""A reload that is not urgent waits for this multiple of the duration of a load."""

Change = tuple[str, Znode | None]


def _version_of(node: Znode | None) -> tuple[int, int] | None:
    return None if node is None else (node.stat.mzxid, node.stat.version)


def _lacks_data(event: pb.WatchEvent) -> bool:
    """A replayed event can refer to data that is no longer available."""
    return event.type != pb.EVENT_TYPE_NODE_DELETED and not event.HasField("stat")


class _SharedList(list[Holder]):
    """A list that all readers share, and that therefore rejects changes. Unlike a tuple, it equals other lists."""

    def _reject(self, *args: Any, **kwargs: Any) -> NoReturn:
        raise TypeError("the list of instances is shared and read-only; change a copy, such as list(instances)")

    append = extend = insert = remove = pop = clear = sort = reverse = _reject
    __setitem__ = __delitem__ = __iadd__ = __imul__ = _reject

    def __reduce__(self) -> tuple[Any, ...]:
        return list, (list(self),)


class SubtreeMirror(Mirror):
    """Changes require `connection.mutex`. An event is applied before any answer that shows its change is delivered."""

    def __init__(self, connection: Connection, path: str, children_only: bool = False) -> None:
        super().__init__(connection, path)
        self._children_only = children_only
        self._watches = connection.main.core.watches
        self._mutex = threading.Lock()
        self._nodes: dict[str, Znode] = {}
        self._children: dict[str, dict[str, Znode]] = {}
        self._instances: list[Holder] | None = None
        """The result of `instances`, until the next change."""
        self._feeds: weakref.WeakSet[ChangeFeed] = weakref.WeakSet()
        self._subscription: Subscription | None = None
        self._interruption: GroveError | None = None
        """Why the subscription has ended."""
        self._backlog: list[pb.WatchEvent] | None = None
        """The events since the start of the load in progress."""
        self._transaction: list[pb.WatchEvent] = []
        """The events of a zxid that may still be incomplete."""
        self._has_gap = True
        """True if the copy lacks changes, so that applying later ones would yield a state that never existed."""
        self._is_stale = self._needs_audit = False

    @property
    def live(self) -> bool:
        return super().live and not self._is_stale and self._backlog is None

    def get(self, path: str) -> Znode | None:
        with self._mutex:
            return self._nodes.get(path)

    def children(self, path: str) -> list[Znode]:
        with self._mutex:
            return list(self._children.get(path, {}).values())

    def instances(self) -> list[Holder]:
        """Returns the children of the root, oldest first."""
        with self._mutex:
            if self._instances is None:
                nodes = sorted(
                    self._children.get(self.path, {}).values(), key=lambda node: (node.stat.czxid, node.path)
                )
                self._instances = _SharedList(Holder(node.path, node.stat.czxid, node.data) for node in nodes)
            return self._instances

    def snapshot(self) -> dict[str, Znode]:
        with self._mutex:
            return dict(self._nodes)

    def subscribe(self) -> ChangeFeed:
        """Returns a feed that receives every later change, for as long as the caller keeps a reference to it."""
        feed = ChangeFeed()
        with self._mutex:
            self._feeds.add(feed)
        return feed

    async def run(self) -> None:
        try:
            await super().run()
        finally:
            with self.connection.mutex:
                if self._subscription is not None:
                    self._watches.unsubscribe(self._subscription)

    async def follow(self) -> None:
        started = now()
        try:
            await self._load()
        except NoAuthError as error:
            if not self.ready:
                raise
            is_new, self.denial = self.denial is None, error
            self.publish(is_new)
            await self.pause_after(error, "follow")
            return
        finally:
            self._backlog = None
        audit_delay = max(_AUDIT_DELAY, min(now() - started, 1) * _AUDIT_COST_FACTOR)
        await self.until(lambda: self._is_stale or self._needs_audit)
        await self.until(lambda: self._is_stale, audit_delay)
        await asyncio.sleep(_RELOAD_PAUSE)

    async def _load(self) -> None:
        """The watch precedes the listing, so the backlog has every change that the pages may lack."""
        backlog: list[pb.WatchEvent] = []
        with self.connection.mutex:
            self._backlog = backlog
            self._interruption, self._is_stale, self._needs_audit = None, False, False
            if self._subscription is None:
                request = pb.AddWatchRequest(path=self.path, mode=pb.WATCH_MODE_PERSISTENT_RECURSIVE, with_data=True)
                self._subscription = Subscription(request, self)
                self._watches.subscribe(self._subscription)
        pages = SubtreePages(pb.GetSubtreeRequest(path=self.path, max_depth=1 if self._children_only else 0))
        while (subtree := pages.add(await self.connection.read(pages.request, self.path, math.inf))) is None:
            pass
        nodes = subtree.nodes
        with self.connection.mutex:
            if isinstance(self._interruption, CompactedError) or any(map(_lacks_data, backlog)):
                return
            if self._interruption is not None:
                raise self._interruption
            for event in backlog:
                for path, node in self._changes_for(event, nodes.get):
                    if node is None:
                        del nodes[path]
                    else:
                        nodes[path] = node
            denial = self._keep_unreadable(nodes, set(subtree.unreadable))
            is_denial_new, self.denial = (denial is None) != (self.denial is None), denial
            gone: list[Change] = [(path, None) for path in reversed(self._nodes) if path not in nodes]
            self._backlog, self._has_gap = None, False
            self.publish(self._store_all([*gone, *nodes.items()]) or is_denial_new)
        if denial is not None and is_denial_new:
            log.warning("cannot follow all of %r, and will retry: %s", self.path, denial)

    def _keep_unreadable(self, nodes: dict[str, Znode], unreadable: set[str]) -> NoAuthError | None:
        """Copies the cached znodes that a listing could not show into `nodes`. Returns an error if there are any."""
        denial = None
        for path in [path for path in self._nodes if path not in nodes]:
            hiding = path
            while hiding not in unreadable and hiding != self.path:
                hiding = parent_of(hiding)
            if hiding in unreadable:
                nodes[path] = self._nodes[path]
                denial = NoAuthError("the znode is no longer readable, so the cache keeps its last state", hiding)
                # The deletion of an unreadable znode has no event.
                self._needs_audit = True
        return denial

    def on_start(self, position: Position) -> None:
        pass

    def on_event(self, event: pb.WatchEvent) -> None:
        if not self._transaction:
            self._watches.at_end_of_zxid.append(self._commit)
        self._transaction.append(event)

    def _commit(self) -> None:
        events, self._transaction = self._transaction, []
        if (backlog := self._backlog) is not None:
            backlog += events
        if any(map(_lacks_data, events)):
            self._has_gap = True
            self.on_access_change()
        changes = (change for event in events for change in self._changes_for(event, self._nodes.get))
        if not self._has_gap and self._store_all(changes):
            self.revision += 1
            self.notify_soon()

    def on_access_change(self) -> None:
        self._is_stale = True
        self.notify_soon()

    def on_end(self, error: GroveError) -> None:
        self._subscription, self._interruption = None, copy.copy(error)
        self._interruption.path = self.path
        self._transaction, self._has_gap = [], True
        self.on_access_change()

    def _changes_for(self, event: pb.WatchEvent, get: Callable[[str], Znode | None]) -> list[Change]:
        path = event.path
        cached, is_root = get(path), path == self.path
        if self._children_only and not is_root and parent_of(path) != self.path:
            return []
        # A page can show a later state. An equal zxid is applied, because one multi can change a znode twice.
        if cached is not None and event.zxid < cached.stat.mzxid:
            return []
        if event.type == pb.EVENT_TYPE_NODE_DELETED:
            return [] if cached is None else [(path, None)]
        if cached is None and not is_root and get(parent_of(path)) is None:
            # The parent is unreadable or already deleted. Only a listing shows whether the znode is visible anyway.
            self._needs_audit = True
            self.notify_soon()
            return []
        return [(path, Znode(path, event.data, stat_of(event.stat)))]

    def _store_all(self, changes: Iterable[Change]) -> bool:
        """Applies the changes in one step. Returns True if any of them made a difference."""
        changed = False
        with self._mutex:
            feeds = list(self._feeds)
            for path, node in changes:
                previous = self._nodes.get(path)
                self._store(path, node)
                if _version_of(previous) != _version_of(node):
                    changed = True
                    for feed in feeds:
                        feed.add(CacheChange(path, node, previous))
        return changed

    def _store(self, path: str, node: Znode | None) -> None:
        self._instances = None
        parent = "" if path == "/" else path.rpartition("/")[0] or "/"
        siblings = self._children.setdefault(parent, {})
        if node is not None:
            self._nodes[path] = siblings[path] = node
            return
        self._nodes.pop(path, None)
        siblings.pop(path, None)
        if not siblings:
            del self._children[parent]
