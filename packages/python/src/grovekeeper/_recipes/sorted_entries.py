"""A sorted copy of the names in a queue's directory, which is refreshed without listing all of them."""

from __future__ import annotations

import asyncio
import bisect
import math
import re
from collections.abc import Callable
from itertools import islice
from typing import NamedTuple

from .._core.connection import Connection
from .._errors import NoAuthError, NoNodeError
from .._proto import coordination_pb2 as pb
from .lock_rules import sequence_distance
from .queue_rules import ENTRY
from .znodes import PAGE_SIZE, child_of, read_stat

_FIRST_PAGE = 16
"""The size of the first page of a refresh, which usually has all new children."""
_MAX_CHECKS = 256


class Entry(NamedTuple):
    rank: int
    sequence: int
    """Relative to another entry, so that the order holds when sequence numbers wrap around."""
    name: str


class SortedEntries:
    """Children are listed newest first, so a refresh reads only those that were created since the previous one.

    A refresh does not see deletions. The copy can contain entries that are gone, until they come first or outnumber
    the others.
    """

    def __init__(self, path: str, rank_of: Callable[[re.Match[str], pb.Child], int | None]) -> None:
        """`rank_of` receives the match of ENTRY, and returns None for a child that is ignored."""
        self.path = path
        self.entries: list[Entry] = []
        self.by_name: dict[str, Entry] = {}
        self._rank_of = rank_of
        self._origin = 0
        self._listed_zxid = 0
        """The copy has every existing child that was created up to this zxid."""
        self._is_invalid = self._may_have_deleted = False
        self._refreshing = asyncio.Lock()

    async def refresh(self, connection: Connection) -> None:
        async with self._refreshing:
            if self._is_invalid:
                self._is_invalid, self._listed_zxid = False, 0
            try:
                await self._add_new(connection)
            except NoNodeError:
                self._clear()

    async def first_existing(self, connection: Connection, count: int, skipped: set[str]) -> list[str]:
        """Returns the first `count` names that are not skipped, and forgets the deleted entries that precede them."""
        checks = 2 * count
        while True:
            first = existing = list(islice((entry for entry in self.entries if entry.name not in skipped), checks))
            if self._may_have_deleted:
                exist = await asyncio.gather(*(self._exists(connection, entry) for entry in first))
                existing = [entry for entry, exists in zip(first, exist, strict=True) if exists]
            if len(existing) >= count or len(first) < checks:
                return [entry.name for entry in existing[:count]]
            checks = min(2 * checks, _MAX_CHECKS)

    def invalidate(self) -> None:
        """Makes the next refresh list all children."""
        self._is_invalid = True

    def forget(self, entry: Entry | None) -> None:
        """Does nothing if the name has been listed again, because it may belong to another znode now."""
        if entry is not None and self.by_name.get(entry.name) is entry:
            del self.by_name[entry.name]
            del self.entries[bisect.bisect_left(self.entries, entry)]

    async def _exists(self, connection: Connection, entry: Entry) -> bool:
        try:
            if await read_stat(connection, child_of(self.path, entry.name)) is not None:
                return True
        except NoAuthError:
            return True
        self.forget(entry)
        return False

    async def _add_new(self, connection: Connection) -> None:
        request = pb.Request(get_children=pb.GetChildrenRequest(path=self.path, page_size=_FIRST_PAGE, with_stat=True))
        page = first = (await connection.read(request, self.path, math.inf)).get_children
        # Start again if that costs nothing, or if most of the copy is gone.
        is_new_start = not first.next_page_token or len(self.entries) > 2 * first.stat.num_children
        since = 0 if is_new_start else self._listed_zxid
        children: list[pb.Child] = []
        while True:
            new = [child for child in page.entries if not child.HasField("stat") or child.stat.czxid > since]
            children += new
            if len(new) < len(page.entries) or not page.next_page_token:
                break
            request.get_children.page_token = page.next_page_token
            request.get_children.page_size = _MAX_CHECKS if since else PAGE_SIZE
            page = (await connection.read(request, self.path, math.inf)).get_children
        if not since:
            self._clear()
        for child in reversed(children):
            self._insert(child)
        # An unreadable child is listed again, because it may become readable.
        if all(child.HasField("stat") for child in children):
            self._listed_zxid = first.stat.pzxid
        self._may_have_deleted = since > 0

    def _insert(self, child: pb.Child) -> None:
        if (match := ENTRY.match(child.name)) is None or (rank := self._rank_of(match, child)) is None:
            return
        self.forget(self.by_name.get(child.name))
        if not self.entries:
            self._origin = int(match[3])
        entry = self.by_name[child.name] = Entry(rank, sequence_distance(int(match[3]), self._origin), child.name)
        bisect.insort(self.entries, entry)

    def _clear(self) -> None:
        self.entries, self.by_name, self._listed_zxid = [], {}, 0
