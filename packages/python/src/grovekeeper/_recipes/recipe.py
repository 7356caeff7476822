"""What the recipes share: waiting for other clients, and owning an ephemeral znode."""

import asyncio
import math
import uuid
from collections.abc import Awaitable, Callable

from .._core.connection import Connection
from .._core.owned_node import DELETED, RELEASED, OwnedNode
from .._core.resource import Resource
from .._core.runtime import done_within, log, now
from .._errors import GroveError, LockLostError, NoNodeError, WaitTimeoutError
from .._proto import coordination_pb2 as pb
from .._session.queue import TRY_TIMEOUT, RecipeDeadline
from .changes import POLL_INTERVAL, Changes
from .znodes import child_of, create_containers, is_session_end, read_stat


class Recipe(Resource):
    goal = "the wait did not end"
    obstacle = "another caller holds it"
    """These complete the message of a timeout."""

    def __init__(self, connection: Connection, path: str, wait: float = math.inf) -> None:
        super().__init__(connection, path)
        self.node: OwnedNode | None = None
        self.wait_limit = wait
        self.give_up_at = now() + wait
        self.deadline = RecipeDeadline(now() + max(wait + 0.25, TRY_TIMEOUT))
        """The limit for `start`."""
        self.is_blocked = False
        self.is_established = False
        """True if the recipe continues an earlier one, or has begun to wait. It then outlasts refusals."""
        self._refusals = 0

    def start_timed_out(self) -> GroveError:
        cause = self.describe_refusal() or (self.obstacle if self.is_blocked else "no replica responded")
        return WaitTimeoutError(f"{self.goal} within {self.wait_limit:g} s, because {cause}", self.path)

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

    def note_blocked(self) -> None:
        """Raises WaitTimeoutError if the caller does not wait any longer for other clients."""
        self.is_blocked, self.is_established, self.refusal = True, True, None
        if now() >= self.give_up_at:
            raise self.start_timed_out()

    def wait_ms(self) -> int:
        """Returns how long a call may block. The first one returns at once, which establishes the wait."""
        return math.ceil(1000 * min(5, max(0.001, self.give_up_at - now()))) if self.is_blocked else 1

    async def keep_trying(self, attempt: Callable[[], Awaitable[bool]]) -> None:
        """Repeats `attempt` until it returns True, in new sessions if necessary."""
        while True:
            try:
                if await attempt():
                    return
            except GroveError as error:
                if is_session_end(error):
                    continue
                if not self.outlasts(error):
                    raise
                if self.node is not None:
                    # A waiter that cannot take its turn would block those behind it.
                    self.node.remove()
                await self.pause_after(error, "wait at", self.give_up_at - now())
                if now() >= self.give_up_at:
                    raise self.start_timed_out() from None

    def outlasts(self, error: GroveError) -> bool:
        return self.is_established and self.connection.is_temporary(error)

    async def await_change(self, changes: Changes, is_due: Callable[[], bool] = lambda: False) -> None:
        """Also returns if the recipe's node has ended. Before the recipe is ready, its time limit applies."""
        node, timeout = self.node, POLL_INTERVAL if changes.is_refused else math.inf

        def has_changed() -> bool:
            return changes.has_fired or is_due() or (node is not None and node.end_reason() is not None)

        if self.ready:
            await self.until(has_changed, timeout)
            return
        self.note_blocked()
        if not await self.until(has_changed, min(timeout, self.give_up_at - now())):
            self.note_blocked()

    def start_sequential_node(self, tag: str, data: bytes = b"", parents: bool = False) -> OwnedNode:
        """Safe in any thread. The names are Curator's."""
        request = pb.Request()
        create = request.create
        create.path, create.data, create.parents = child_of(self.path, f"_c_{uuid.uuid4()}-{tag}"), data, parents
        create.kind, create.sequential, create.for_recipe = pb.NODE_KIND_EPHEMERAL, True, True
        if self.node is not None:
            self.node.remove()
        node = OwnedNode(self.connection.nodes, self.on_node_end)
        node.create(request, self.path)
        self.node = node
        return node

    async def is_created(self, node: OwnedNode) -> bool:
        """Waits for the creation. Returns False if the caller must try again with a new node."""
        await node.creation.future()
        with self.connection.mutex:
            node.creation.retries = self._refusals
        if await node.creation.await_retry():
            self._refusals += 1
            return False
        try:
            node.creation.outcome()
        except NoNodeError:
            await create_containers(self.connection, self.path)
        else:
            await self.connection.catch_up()
        return node.end_reason() is None

    async def watch_node(self, node: OwnedNode, is_due: Callable[[], bool] = lambda: False) -> None:
        """Ends the node if it has been deleted. Otherwise waits until that must be checked again."""
        with Changes(self, node.znode) as changes:
            # Another client may have created a znode with the same name before the watch was set.
            if (stat := await read_stat(self.connection, node.znode)) is not None and stat.czxid == node.token:
                await self.await_change(changes, is_due=is_due)
                if not changes.count:
                    return
        with self.connection.mutex:
            if node.end_reason() is None:
                node.forget(DELETED)


class HoldKeeper(Recipe):
    """Acquires something that is held through an ephemeral znode, and reports its loss."""

    node: OwnedNode
    on_loss: Callable[[], None] | None = None
    is_election = False
    _is_watched = False

    async def try_acquire(self) -> bool:
        """Returns True after `grant`, and False in order to be called again."""
        raise NotImplementedError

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
        return self.node.is_granted and self.held

    async def await_grant(self) -> bool:
        """After a long pause, only the leader's confirmation shows that the session is still alive."""
        while not self.grant() and self.held:
            await asyncio.sleep(0.05)
        return self.held

    async def acquire(self) -> None:
        self._is_watched = True
        if not self.ready:
            await self.keep_trying(self.try_acquire)
        self.ready = True
        self.notify()

    def watch(self) -> None:
        """Starts `run` for a hold that was granted without it."""
        self._is_watched = True
        if self._task is None and not self.stopped and self.node.end_reason() != RELEASED:
            self.launch()

    async def await_end(self, timeout: float) -> bool:
        self.watch()
        return await self.until(lambda: not self.held, timeout)

    async def run(self) -> None:
        await self.acquire()
        node = self.node
        try:
            while self.held:
                await self.watch_node(node)
        except GroveError as error:
            node.end(f"its path or lock node cannot be read ({error})")
        self.connection.resources.discard(self)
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
