"""The changes of a cache that one consumer has not read yet."""

import threading
from collections import deque

from .._types import CacheChange

_MERGE_THRESHOLD = 256


class ChangeFeed:
    """Thread-safe. A long backlog is merged into one change per path, so it grows no faster than the subtree."""

    def __init__(self) -> None:
        self._mutex = threading.Lock()
        self._changes: deque[CacheChange] = deque()
        self._limit = _MERGE_THRESHOLD

    def add(self, change: CacheChange) -> None:
        with self._mutex:
            self._changes.append(change)
            if len(self._changes) > self._limit:
                self._merge()

    def take(self) -> CacheChange | None:
        with self._mutex:
            return self._changes.popleft() if self._changes else None

    def _merge(self) -> None:
        merged: dict[str, CacheChange] = {}
        for change in self._changes:
            first = merged.pop(change.path, change)
            if change.node is not None or first.previous is not None:
                merged[change.path] = CacheChange(change.path, change.node, first.previous)
        self._changes = deque(merged.values())
        self._limit = max(_MERGE_THRESHOLD, 2 * len(merged))
