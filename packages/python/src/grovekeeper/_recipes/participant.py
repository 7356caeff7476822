"""Waits for a lock, an item of a queue or a place in a group, which the server keeps under a random ID."""

import asyncio
import math
import secrets
from collections.abc import Callable
from typing import Any

from .._core.owned_node import RELEASED, OwnedNode
from .._core.runtime import done_within, log, now
from .._core.status import FinalOutcomeUnknownError
from .._errors import GroveError, LockLostError
from .._proto import recipe_pb2 as pb
from .._proto.coordination_pb2 import CallOptions
from .changes import Changes
from .recipe import Recipe
from .service import session_options
from .znodes import create_chroot, read_stat

Response = pb.HoldResponse | pb.TakeItemResponse | pb.EnterBarrierResponse


class Participant(Recipe):
    node: OwnedNode
    caller: dict[str, Any]
    """The fields that all requests of the current ID share."""
    first_zxid: int
    """A zxid from before the ID's first call. It keeps a call that is delayed beyond the release from taking effect."""
    is_deletable = False
    """See `OwnedNode`."""

    async def enter(self) -> Response:
        raise NotImplementedError

    async def leave(self) -> None:
        raise NotImplementedError

    def on_stop(self, reason: str) -> None:
        if self.node is not None:
            self.node.end(reason)
            self.node.remove()

    async def clean_up(self) -> None:
        if self.node is not None:
            await done_within(asyncio.wrap_future(self.node.settled), math.inf)
            await self.connection.catch_up()

    def on_node_end(self) -> None:
        """Runs in any thread."""
        self.notify_soon()

    def begin(self, options: CallOptions) -> None:
        """Chooses a new ID."""
        self.caller = {"path": self.path, "id": secrets.token_hex(16), "call": options}
        self.node = OwnedNode(self.connection.nodes, self.on_node_end, self._leave_after_writes, self.is_deletable)
        self.first_zxid = self.connection.queue.zxid

    def note_node(self, response: Response) -> None:
        chroot, node = self.connection.chroot, self.node
        node.token, node.znode = response.token, chroot.to_client(response.znode) if chroot else response.znode

    async def try_enter(self) -> bool:
        """Waits under a new ID until the server grants the request. Returns False in order to be called again."""
        # An earlier ID must be gone, so that this caller neither waits for it nor counts twice.
        self.on_stop(RELEASED)
        await self.clean_up()
        await create_chroot(self.connection)
        self.begin(await session_options(self.connection, follows_writes=True))
        return await self.await_turn()

    async def await_turn(self) -> bool:
        """Like `try_enter`, for the current ID."""
        try:
            while (response := await self.enter()).state == pb.HOLD_STATE_QUEUED:
                self.note_node(response)
                self.note_blocked()
        except FinalOutcomeUnknownError:
            return False
        if response.state != pb.HOLD_STATE_HELD:
            return False
        self.note_node(response)
        await self.connection.catch_up()
        return self.node.end_reason() is None

    async def _leave_after_writes(self) -> None:
        await self.connection.settle_writes(math.inf)
        await self.leave()


class HoldKeeper(Participant):
    """Acquires something that is held through an ephemeral znode, and reports its loss."""

    on_loss: Callable[[], None] | None = None
    is_election = False
    _is_watched = False

    @property
    def held(self) -> bool:
        return self.node.end_reason() is None

    def loss(self) -> LockLostError | None:
        """Returns the error to raise if the hold ended other than by its release. Safe in any thread."""
        if self.connection.scope.is_exiting():
            return None
        reason = self.node.end_reason()
        if (reason := self.node.late_loss if reason == RELEASED else reason) is None:
            return None
        return LockLostError(f"the lock was lost: {reason}. Stop the work that it protects", self.path)

    def begin_use(self) -> None:
        """Makes the application's writes depend on the hold. Safe in any thread."""
        self.connection.held.add(self.node)
        if not self.held:
            self.connection.held.mark_lost(self.node)

    def begin_block(self) -> None:
        """Keeps a close of the client from releasing the hold. Safe in any thread."""
        self.node.is_leading = self.is_election
        self.connection.nodes.in_blocks.add(self.node)

    def end_use(self) -> None:
        """Undoes `begin_use` and `begin_block`. Safe in any thread."""
        self.connection.held.remove(self.node)
        self.node.is_leading = False
        self.connection.nodes.in_blocks.discard(self.node)

    def grant(self) -> bool:
        """Returns False unless the session is confirmed for long enough to be of use. Safe in any thread."""
        monitor = self.connection.owner.core.monitor
        self.node.is_granted = monitor.valid_until - now() > monitor.timeout / 8
        self.ready = self.node.is_granted and self.held
        if self.ready:
            # A hold that ends before the next tick costs no watch.
            self.connection.deferred.append(self.watch)
        return self.ready

    async def try_acquire(self) -> bool:
        if not await self.try_enter():
            return False
        # After a long pause, only the leader's confirmation shows that the session is still alive.
        while not self.grant() and self.held:
            await asyncio.sleep(0.05)
        return self.ready

    def watch(self) -> None:
        """Starts to watch the znode of a granted hold. An earlier release finds a deletion by itself."""
        if not self._is_watched and not self.stopped and self.node.end_reason() != RELEASED:
            self._is_watched = True
            self.launch()

    async def await_end(self, timeout: float) -> bool:
        self.watch()
        return await self.until(lambda: not self.held, timeout)

    async def run(self) -> None:
        if self.ready:
            await self._await_loss()
        else:
            await self.keep_trying(self.try_acquire)
        self.connection.resources.discard(self)

    async def _await_loss(self) -> None:
        node = self.node
        try:
            while self.held:
                await self.watch_node(node)
        except GroveError as error:
            node.end(f"its path or lock node cannot be read ({error})")
        if (reason := node.end_reason()) != RELEASED and not self.connection.scope.closed:
            log.warning("the lock %r was lost: %s", self.path, reason)
            # The holder has as long to stop as it would have before the expiry of its session.
            asyncio.get_running_loop().call_later(self.connection.owner.core.monitor.timeout / 3, self._give_up)

    def _give_up(self) -> None:
        if not self.node.is_leading:
            self.node.remove()

    def on_node_end(self) -> None:
        if self._is_watched:
            self.notify_soon()
        if self.on_loss is not None and self.loss() is not None:
            self.on_loss()

    async def watch_node(self, node: OwnedNode, is_due: Callable[[], bool] = lambda: False) -> None:
        """Ends the node if it has been deleted. Otherwise waits until that must be checked again."""
        with Changes(self, node.znode) as changes:
            # Another client may have created a znode with the same name before the watch was set.
            if (stat := await read_stat(self.connection, node.znode)) is not None and stat.czxid == node.token:
                await self.await_change(changes, is_due=is_due)
                if not changes.has_event:
                    return
        if node.end_reason() is None:
            node.on_deleted()
