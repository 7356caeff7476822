"""Takes items from a work queue.

The layout is that of kazoo's LockingQueue, `entries/` and `taken/`, plus `delayed/` for the items that are not due,
`attempts/` for their attempt records, and `line/` for the waiting workers.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import uuid

from .. import _errors as errors
from .._core.connection import Connection
from .._core.owned_node import DELETED, RELEASED
from .._core.runtime import now
from .._proto import coordination_pb2 as pb
from .changes import Changes
from .lock import LockKeeper
from .lock_rules import lock_tag
from .queue_memory import QueueMemory, memory_of
from .queue_rules import ENTRY, Attempts, claim_order, decode_attempts, entry_prefix, in_order
from .recipe import HoldKeeper
from .sorted_entries import SortedEntries
from .znodes import child_of, list_children, read_znode

_CLOCK_VALIDITY = 60.0
"""Seconds for which a sample of the leader's clock is used. Clocks drift, and the leader can change."""
_CANDIDATES = 4
"""The untried entries that one search considers. It needs two: one to claim, and one that goes before a retry."""
_MOVES = 16
"""The number of due items that are read at once."""


def _multi(*parts: pb.MultiPart) -> pb.Request:
    return pb.Request(multi=pb.MultiRequest(parts=parts))


def _creation(path: str, data: bytes = b"", sequential: bool = False, ephemeral: bool = False) -> pb.MultiPart:
    kind = pb.NODE_KIND_EPHEMERAL if ephemeral else pb.NODE_KIND_PERSISTENT
    return pb.MultiPart(create=pb.CreateRequest(path=path, data=data, kind=kind, sequential=sequential, parents=True))


def _deletion(path: str, version: int | None = None) -> pb.MultiPart:
    return pb.MultiPart(delete=pb.DeleteRequest(path=path, version=version))


class _LineKeeper(LockKeeper):
    """A worker's place in line. The claim decides whether to wait after a refusal."""

    def outlasts(self, error: errors.GroveError) -> bool:
        return False


class ClaimKeeper(HoldKeeper):
    """A worker's claim on an entry: an ephemeral znode in `taken/`, and an attempt record."""

    goal, obstacle = "no item was taken", "none is available"

    def __init__(self, connection: Connection, path: str, wait: float, backoff: tuple[float, float]) -> None:
        """`backoff` has the first and the longest delay of a retry, in seconds."""
        super().__init__(connection, path, wait)
        self._backoff = backoff
        self._name = ""
        self._due_in = math.inf
        self._is_recorded = True
        """False if the worker may not use `attempts/`."""
        self.attempts = Attempts(0, 0, None, pb.Stat())
        self.data = b""

    async def try_acquire(self) -> bool:
        if not self.wait_limit:
            if not await self._claim_next():
                self.note_blocked()
            return await self.await_grant()
        # Only the first worker in line searches, so that a new item does not wake all of them.
        remaining = max(0, self.give_up_at - now())
        line = _LineKeeper(self.connection, self._path("line"), remaining, lock_tag("exclusive", "curator"))
        try:
            await line.acquire()
            line.on_loss = self.notify_soon
            self.drop_node()
            types = pb.EVENT_TYPE_NODE_CREATED, pb.EVENT_TYPE_NODE_DELETED
            while line.held:
                with Changes(self, self.path, types, recursive=True, ignored=(self._path("line/"),)) as changes:
                    if await self._claim_next():
                        return await self.await_grant()
                    await self.await_change(changes, min(self._due_in, _CLOCK_VALIDITY), lambda: not line.held)
            return False
        except errors.WaitTimeoutError:
            if line.is_blocked:
                self.is_blocked, self.refusal = True, None
            raise self.start_timed_out() from None
        finally:
            self.is_established |= line.is_established
            line.on_stop(RELEASED)

    async def complete(self) -> None:
        """Removes the entry, unless the claim has been lost."""
        if not self.held:
            return
        self.node.end(RELEASED)
        parts = [pb.MultiPart(delete=pb.DeleteRequest(path=self.node.znode, as_owner=True))]
        parts += [_deletion(self._path(f"{directory}/{self._name}")) for directory in ("entries", "attempts")]
        try:
            try:
                await self._write(*parts[: 3 if self._is_recorded else 2])
            except (errors.NoNodeError, errors.NoAuthError):
                await self._write(*parts[:2])
            with self.connection.mutex:
                self.node.forget(RELEASED)
            await self.connection.catch_up(self.connection.deadline())
        except errors.NoNodeError:
            self.node.late_loss = DELETED
        except errors.GroveError as error:
            if not self.node.settled.done():
                raise
            self.node.late_loss = f"its session has ended ({error})"
        finally:
            self.node.remove()

    async def give_back(self, wait: float) -> None:
        """Records the backoff after a failed attempt, and waits at most `wait` seconds for the end of the claim."""
        was_held = self.held
        self.node.end(RELEASED)
        (first, longest), attempts = self._backoff, self.attempts
        delay_ms = math.ceil(min(longest, first * 2.0 ** min(attempts.started - 2, 64)) * 1000)
        if was_held and self._is_recorded and attempts.started > 1:
            # The caller reports the failure of its work, so this write may fail silently.
            request = _multi(self._update(attempts._replace(delay_ms=delay_ms)))
            main = self.connection.main
            main.submit(self.connection.new_exchange(main, request, self.path, True, self.connection.deadline()))
        await self.close(wait)

    async def _claim_next(self) -> bool:
        """Claims an entry. If there is none, sets `_due_in` to the seconds until a delay or a backoff ends."""
        self._due_in, self._is_recorded = math.inf, True
        memory = memory_of(self.connection, self.path)
        await self._move_due(memory)
        while True:
            records = await self._read_records()
            await memory.ready.refresh(self.connection)
            taken = set((await self._list("taken")).children)
            await self._remove_orphans([name for name in records.keys() - taken if name not in memory.ready.by_name])
            first = await memory.ready.first_existing(self.connection, _CANDIDATES, taken | records.keys())
            retries = [name for name in records.keys() - taken if name in memory.ready.by_name]
            if await self._claim_one(memory, first + retries, records):
                return True
            # If other workers have claimed all candidates first, there may be more entries.
            if len(first) < _CANDIDATES:
                return False

    async def _remove_orphans(self, names: list[str]) -> None:
        """kazoo leaves the records of the entries that it consumes."""
        for name in names:
            is_gone = pb.MultiPart(check_not_exists=pb.CheckNotExistsRequest(path=self._path(f"entries/{name}")))
            with contextlib.suppress(errors.NoNodeError, errors.NodeExistsError, errors.NoAuthError):
                await self._write(is_gone, _deletion(self._path(f"attempts/{name}")))

    async def _claim_one(self, memory: QueueMemory, names: list[str], records: dict[str, Attempts]) -> bool:
        available = []
        for name in in_order(names):
            record = records.get(name)
            if record and record.delay_ms and (left_ms := record.remaining_backoff_ms(await self._leader_ms(memory))):
                self._due_in = min(self._due_in, left_ms / 1000)
            else:
                available.append(name)
        untried = dict.fromkeys(name for name in available if name not in records)
        for name in claim_order(available, records):
            untried.pop(name, None)
            if await self._claim(memory.ready, name, records.get(name), next(iter(untried), None)):
                return True
            self.drop_node()
        return False

    async def _claim(self, ready: SortedEntries, name: str, previous: Attempts | None, yield_to: str | None) -> bool:
        """Returns False if another worker has claimed or completed the entry since it was listed."""
        listed = ready.by_name.get(name)
        if (entry := await read_znode(self.connection, self._path(f"entries/{name}"))) is None:
            ready.forget(listed)
            return False
        # An older record belongs to an earlier entry, from before `entries/` was deleted and created again.
        started = previous.started if previous and previous.stat.czxid > entry.stat.czxid else 0
        self._name, self.data = name, entry.data
        self.attempts = Attempts(started + 1, 0, yield_to, previous.stat if previous else pb.Stat(version=-1))
        exists = pb.MultiPart(check=pb.CheckRequest(path=self._path(f"entries/{name}"), version=entry.stat.version))
        # The record is written with the claim, so that the attempt counts even if the worker crashes.
        created = _creation(self._path(f"attempts/{name}"), self.attempts.encode())
        parts = [_creation(self._path(f"taken/{name}"), ephemeral=True), exists]
        parts.append(self._update(self.attempts) if previous else created)
        self.attempts = self.attempts._replace(stat=pb.Stat(version=self.attempts.stat.version + 1))
        while True:
            try:
                if await self.is_created(self.start_node(_multi(*parts[: 3 if self._is_recorded else 2]))):
                    return True
            except (errors.NodeExistsError, errors.NoNodeError, errors.BadVersionError):
                return False
            except (errors.NoAuthError, errors.QuotaExceededError):
                if not self._is_recorded:
                    raise
                self._is_recorded = False

    async def _read_records(self) -> dict[str, Attempts]:
        with contextlib.suppress(errors.NoAuthError):
            records = (await self._list("attempts", with_data=True)).entries
            if all(record.HasField("stat") for record in records):
                return {record.name: decode_attempts(record.data, record.stat) for record in records}
        self._is_recorded = False
        return {}

    async def _move_due(self, memory: QueueMemory) -> None:
        """Moves the delayed items that are due into `entries/`."""
        delayed = memory.delayed
        await delayed.refresh(self.connection)
        while head := delayed.entries[:_MOVES]:
            leader_ms = await self._leader_ms(memory)
            if not (due := [entry for entry in head if entry.rank <= leader_ms]):
                self._due_in = (head[0].rank - leader_ms) / 1000
                return
            moves = await asyncio.gather(*(self._prepare_move(delayed, entry.name, leader_ms) for entry in due))
            for entry, parts in zip(due, moves, strict=True):
                if parts:
                    with contextlib.suppress(errors.NoNodeError):
                        await self._write(*parts)
                delayed.forget(entry)

    async def _prepare_move(self, delayed: SortedEntries, name: str, leader_ms: float) -> list[pb.MultiPart]:
        """Returns no parts if the item is unreadable, has been moved, or was replaced by one that is not due."""
        path, parsed = child_of(delayed.path, name), ENTRY.match(name)
        assert parsed is not None
        try:
            item = await read_znode(self.connection, path)
        except errors.NoAuthError:
            delayed.invalidate()
            return []
        if item is None or item.stat.ctime_ms + int(parsed[2] or 0) > leader_ms:
            return []
        target = self._path(f"entries/{entry_prefix(int(parsed[1]))}")
        return [_deletion(path), _creation(target, item.data, sequential=True)]

    async def _leader_ms(self, memory: QueueMemory) -> float:
        """Returns a lower bound for the leader's clock, from the creation time of a temporary znode."""
        if now() - memory.sampled_at > _CLOCK_VALIDITY:
            path = self._path(f"line/clock-{uuid.uuid4().hex}")
            answer = await self.connection.write(_multi(_creation(path), _deletion(path)), self.path, math.inf)
            memory.leader_ms, memory.sampled_at = answer.multi.results[0].create.stat.ctime_ms, now()
        return memory.leader_ms + (now() - memory.sampled_at) * 1000

    def _update(self, attempts: Attempts) -> pb.MultiPart:
        path, version = self._path(f"attempts/{self._name}"), attempts.stat.version
        return pb.MultiPart(set_data=pb.SetDataRequest(path=path, data=attempts.encode(), version=version))

    async def _write(self, *parts: pb.MultiPart) -> None:
        """After the claim, a write has the retry timeout, and is sent only in the session that has made the claim."""
        deadline, node = (self.connection.deadline(), self.node) if self.ready else (math.inf, None)
        await self.connection.write(_multi(*parts), self.path, deadline, node)

    async def _list(self, directory: str, with_data: bool = False) -> pb.GetChildrenResponse:
        return await list_children(self.connection, self._path(directory), with_data)

    def _path(self, relative: str) -> str:
        return child_of(self.path, relative)
