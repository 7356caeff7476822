"""Locks, semaphores and elections: an ephemeral sequential lock node that waits for the nodes before it."""

import contextlib
import math
from collections.abc import Callable

from .._core.connection import Connection
from .._core.exchange import Exchange
from .._core.owned_node import OwnedNode
from .._errors import BadArgumentsError, NoAuthError, NoNodeError
from .._proto import coordination_pb2 as pb
from .._session.position import varint
from .changes import Changes
from .lock_rules import (
    CURATOR_LEASES,
    KAZOO_MUTEX_SUFFIX,
    Position,
    foreign_semaphore_clues,
    foreign_semaphore_refusal,
    parse_lock_node,
)
from .recipe import HoldKeeper
from .znodes import PAGE_SIZE, child_of, list_ephemeral, name_of, read_stat

_NEARBY_NODES = 8
"""The size of the first page of children, which lists the newest. A semaphore reads two more per further permit."""


def _token_up_to(zxid: int) -> bytes:
    """Returns a page token that skips the children created after a zxid."""
    return b"\x01" + varint(zxid + 1) + bytes(3)


class LockKeeper(HoldKeeper):
    goal = "the lock was not acquired"

    def __init__(
        self, connection: Connection, path: str, wait: float, tag: str, data: bytes = b"", is_persistent: bool = False
    ) -> None:
        """`is_persistent` creates a missing path as persistent znodes instead of containers."""
        super().__init__(connection, path, wait)
        self._template = tag, data, is_persistent
        self._first_read: Exchange | None = None

    def enqueue(self) -> Exchange:
        """Sends the create together with the first read, and returns that read. Safe in any thread."""
        self.start_sequential_node(*self._template)
        owner = self.connection.owner
        self._first_read = read = self.connection.new_exchange(owner, self._listing(), self.path, False, self.deadline)
        owner.submit(read)
        return read

    def grant_if_alone(self) -> bool:
        """Grants a free lock in the caller's thread, without the background loop.

        The watch on the lock node is set at the next tick. An earlier release finds a deletion by itself.
        """
        assert self._first_read is not None
        answer = self._first_read.answer
        if answer is not None and not answer.get_children.next_page_token:
            self.ready = answer.get_children.children == [name_of(self.node.znode)] and self.grant()
        if self.ready:
            self.connection.deferred.append(self.watch)
        return self.ready

    def on_stop(self, reason: str) -> None:
        super().on_stop(reason)
        if self._first_read is not None:
            self._first_read.give_up()

    async def try_acquire(self) -> bool:
        read = self._first_read or self.enqueue()
        await read.future()
        self._first_read = None
        if not await self.is_created(self.node):
            return False
        page = None if read.answer is None else read.answer.get_children
        while self.held and (position := await self._position(page)) is not None:
            if not position.ahead:
                return await self.await_grant()
            self.note_blocked()
            await self._await_turn(position)
            page = None
        return False

    async def watch_node(self, node: OwnedNode, is_due: Callable[[], bool] = lambda: False) -> None:
        """Also raises NoAuthError once the client may no longer read the path of the lock."""
        # The lock node has an ACL of its own, and the cluster reports ACL changes only for znodes with a watch.
        with Changes(self, self.path) as access:
            await read_stat(self.connection, self.path)
            await super().watch_node(node, lambda: access.has_fired or is_due())

    async def _await_turn(self, position: Position) -> None:
        if paths := [child_of(self.path, node.name) for node in position.watched]:
            with contextlib.ExitStack() as stack:
                watches = [stack.enter_context(Changes(self, path)) for path in paths]
                try:
                    for path in paths:
                        if await read_stat(self.connection, path) is None:
                            return
                except NoAuthError:
                    watches[0].is_refused = True
                polled = max(watches, key=lambda each: each.is_refused)
                await self.await_change(polled, lambda: any(each.has_fired for each in watches))
            return
        # Any holder can free a permit, so the children are read again only after enough deletions.
        with Changes(self, self.path, recursive=True) as changes:
            if (exact := await self._position(None, is_exact=True)) is not None and exact.ahead:
                changes.needed = exact.ahead
                await self.await_change(changes)

    async def _position(self, page: pb.GetChildrenResponse | None, is_exact: bool = False) -> Position | None:
        """Returns None if the lock node was deleted. Unless `is_exact`, the read stops at a page with a blocker."""
        own, request = parse_lock_node(name_of(self.node.znode)), self._listing()
        assert own is not None
        request.get_children.page_token = _token_up_to(self.node.token)
        names: list[str] = []
        if page is not None and own.name not in page.children:
            page = None
        while True:
            try:
                page = page or (await self.connection.read(request, self.path, math.inf)).get_children
            except NoNodeError:
                return None
            names += page.children
            position = Position(own, names, bool(page.next_page_token))
            if not page.next_page_token or (position.ahead and not is_exact):
                break
            request.get_children.page_token, request.get_children.page_size = page.next_page_token, PAGE_SIZE
            page = None
        if own.name not in names:
            return None
        if (refusal := position.refusal or await self._foreign_semaphore_refusal(names)) is not None:
            raise BadArgumentsError(refusal, self.path)
        return position

    async def _foreign_semaphore_refusal(self, names: list[str]) -> str | None:
        """The permits of other libraries are ephemeral. Other znodes with such names belong to the application."""
        clues, leases, has_mutex = foreign_semaphore_clues(names), [], False
        # A lock needs no permission to read the other children of its path.
        with contextlib.suppress(NoAuthError):
            if "hasKazooMutex" in clues and await read_stat(self.connection, self.path + KAZOO_MUTEX_SUFFIX):
                has_mutex = "hasKazooMutex" in foreign_semaphore_clues(await list_ephemeral(self.connection, self.path))
            if "leases" in clues:
                leases = await list_ephemeral(self.connection, child_of(self.path, CURATOR_LEASES))
        return foreign_semaphore_refusal(leases, has_mutex)

    def _listing(self) -> pb.Request:
        request, tag = pb.Request(), self._template[0]
        node = parse_lock_node(tag + "0" * 10)
        assert node is not None
        request.get_children.path = self.path
        request.get_children.page_size = _NEARBY_NODES + 2 * min(node.permits - 1, PAGE_SIZE)
        if node.kind == "read":
            # A reader never waits for other readers, so the server can omit them.
            request.get_children.skip_tag = tag
        return request
