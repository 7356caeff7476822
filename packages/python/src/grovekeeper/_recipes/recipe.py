"""What the recipes share: waiting for other clients, within a time limit and across refusals."""

import math
from collections.abc import Awaitable, Callable

from .._core.connection import Connection
from .._core.owned_node import OwnedNode
from .._core.resource import Resource
from .._core.runtime import now
from .._errors import GroveError, WaitTimeoutError
from .._session.queue import TRY_TIMEOUT, RecipeDeadline
from .changes import POLL_INTERVAL, Changes
from .znodes import is_session_end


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

    def start_timed_out(self) -> GroveError:
        cause = self.describe_refusal() or (self.obstacle if self.is_blocked else "no replica responded")
        return WaitTimeoutError(f"{self.goal} within {self.wait_limit:g} s, because {cause}", self.path)

    def note_blocked(self) -> None:
        """Raises WaitTimeoutError if the caller does not wait any longer for other clients."""
        self.is_blocked, self.is_established, self.refusal = True, True, None
        if now() >= self.give_up_at:
            raise self.start_timed_out()

    def wait_ms(self, limit: float | None = None) -> int:
        """Returns how long a call may block. By default, the first one returns at once, which establishes the wait."""
        limit = limit or (5 if self.is_blocked else 0)
        return max(1, math.ceil(1000 * min(limit, self.give_up_at - now())))

    async def keep_trying(self, attempt: Callable[[], Awaitable[bool]]) -> None:
        """Repeats `attempt` until it returns True, in new sessions if necessary."""
        while True:
            try:
                if await attempt():
                    return
            except GroveError as error:
                if is_session_end(error):
                    continue
                if not (self.is_established and self.connection.is_temporary(error)):
                    raise
                if self.node is not None:
                    # A waiter that cannot take its turn would block those behind it.
                    self.node.remove()
                await self.pause_after(error, "wait at", self.give_up_at - now())
                if now() >= self.give_up_at:
                    raise self.start_timed_out() from None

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
