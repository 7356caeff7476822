"""Local copies of cluster state that follow its changes: a subtree, or the holders of a path."""

from __future__ import annotations

import asyncio
import contextlib
import math
import threading
import weakref

from .._conversion import stat_of
from .._errors import CompactedError, GroveError, NoAuthError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._proto import recipe_pb2 as recipe
from .._types import CacheChange, Holder, Znode
from .change_feed import ChangeFeed
from .connection import Connection
from .resource import Resource
from .runtime import log, now
from .streams import follow_changes, follow_holders
from .subtree import read_subtree

_RETRY_INTERVAL = 2.0
_AUDIT_INTERVAL = 5.0
_AUDIT_COST_FACTOR = 50
"""The interval between audits is at least this multiple of the duration of an audit."""


class Mirror(Resource):
    """After its first load, a mirror survives errors: `error` is set until a later attempt succeeds."""

    def __init__(self, connection: Connection, path: str) -> None:
        super().__init__(connection, path)
        self.live = False
        self.revision = 0

    async def follow(self) -> None:
        raise NotImplementedError

    async def run(self) -> None:
        while True:
            try:
                await self.follow()
            except GroveError as error:
                if not self.ready:
                    raise
                if self.error is None:
                    log.warning("cannot follow %r, and will retry: %s", self.path, error)
                self.error, self.live = error, False
                self.notify()
                await asyncio.sleep(_RETRY_INTERVAL)

    def on_stop(self, reason: str) -> None:
        self.live = False

    def interrupted(self) -> None:
        self.live = False

    def publish(self, changed: bool) -> None:
        self.live = True
        if changed or not self.ready or self.error is not None:
            self.ready, self.error = True, None
            self.revision += 1
            self.notify()


class HolderMirror(Mirror):
    def __init__(self, connection: Connection, path: str, limit: int) -> None:
        super().__init__(connection, path)
        self._limit = limit
        self.holders: list[Holder] = []

    async def follow(self) -> None:
        request = recipe.FollowHoldersRequest(path=self.path, limit=self._limit)
        await follow_holders(self.connection, request, self._replace, self.interrupted)

    def _replace(self, response: recipe.FollowHoldersResponse) -> None:
        holders = [Holder(holder.znode, holder.token, holder.data) for holder in response.holders if holder.holds]
        changed, self.holders = holders != self.holders, holders
        self.publish(changed)


class _ReloadNeeded(Exception):
    pass


def _version_of(node: Znode | None) -> tuple[int, int] | None:
    return None if node is None else (node.stat.mzxid, node.stat.version)


class SubtreeMirror(Mirror):
    def __init__(self, connection: Connection, path: str) -> None:
        super().__init__(connection, path)
        self._mutex = threading.Lock()
        self._nodes: dict[str, Znode] = {}
        self._children: dict[str, dict[str, Znode]] = {}
        self._feeds: weakref.WeakSet[ChangeFeed] = weakref.WeakSet()
        self._zxid = 0
        self._differs = False

    def get(self, path: str) -> Znode | None:
        with self._mutex:
            return self._nodes.get(path)

    def children(self, path: str) -> list[Znode]:
        with self._mutex:
            return list(self._children.get(path, {}).values())

    def snapshot(self) -> dict[str, Znode]:
        with self._mutex:
            return dict(self._nodes)

    def subscribe(self) -> ChangeFeed:
        """Returns a feed that receives every later change, for as long as the caller keeps a reference to it."""
        feed = ChangeFeed()
        with self._mutex:
            self._feeds.add(feed)
        return feed

    async def follow(self) -> None:
        subtree = await read_subtree(self.connection, pb.GetSubtreeRequest(path=self.path), math.inf)
        gone = [(path, None) for path in reversed(self._nodes) if path not in subtree.nodes]
        changed = self._store_all([*gone, *subtree.nodes.items()])
        self._differs = False
        self.publish(changed)
        request = pb.WatchRequest(path=self.path, recursive=True, with_data=True, start_cursor=subtree.cursor)
        audit = asyncio.create_task(self._audit())
        try:
            await follow_changes(self.connection, request, self._apply, self.interrupted)
        except (CompactedError, _ReloadNeeded):
            self.live = False
            await asyncio.sleep(0.05)
        finally:
            audit.cancel()

    async def _apply(self, response: pb.WatchResponse) -> None:
        if self._differs:
            raise _ReloadNeeded
        changes: list[tuple[str, Znode | None]] = []
        reread: set[str] = set()
        for event in response.events:
            cached = self._nodes.get(event.path)
            # An equal zxid is applied, because one multi can change a znode twice.
            if event.path in reread or (cached is not None and event.zxid < cached.stat.mzxid):
                continue
            if event.type == pb.EVENT_TYPE_NODE_DELETED:
                changes.append((event.path, None))
            elif event.data_absent or not event.HasField("stat"):
                # The read is at least as new as every event of this response.
                reread.add(event.path)
                changes.append((event.path, await self._read(event.path)))
            else:
                changes.append((event.path, Znode(event.path, event.data, stat_of(event.stat))))
        self._zxid = response.zxid
        self.publish(self._store_all(changes))

    async def _read(self, path: str) -> Znode | None:
        try:
            found = await self.connection.read("GetData", pb.GetDataRequest(path=path), pb.GetDataResponse, math.inf)
        except (NoNodeError, NoAuthError):
            return None
        return Znode(path, found.data, stat_of(found.stat))

    def _store_all(self, changes: list[tuple[str, Znode | None]]) -> bool:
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
        parent = "" if path == "/" else path.rpartition("/")[0] or "/"
        siblings = self._children.setdefault(parent, {})
        if node is not None:
            self._nodes[path] = siblings[path] = node
            return
        self._nodes.pop(path, None)
        siblings.pop(path, None)
        if not siblings:
            del self._children[parent]

    async def _audit(self) -> None:
        """Compares the copy with a listing at intervals, because a watch does not report changes of permissions."""
        duration = 0.0
        with contextlib.suppress(GroveError):
            while True:
                await asyncio.sleep(max(_AUDIT_INTERVAL, min(duration, 5) * _AUDIT_COST_FACTOR))
                started, zxid = now(), self._zxid
                request = pb.GetSubtreeRequest(path=self.path, without_data=True)
                listed = (await read_subtree(self.connection, request, math.inf)).nodes
                duration = now() - started
                if self._lacks_changes(listed, zxid):
                    break
        self._differs = True

    def _lacks_changes(self, listed: dict[str, Znode], zxid: int) -> bool:
        """Returns True for a difference that events after `zxid` may not explain."""
        for path, node in listed.items():
            cached = self._nodes.get(path)
            if node.stat.mzxid <= zxid and (cached is None or cached.stat.mzxid < node.stat.mzxid):
                return True
        return any(path not in listed and node.stat.czxid <= zxid for path, node in self._nodes.items())
