"""An ephemeral znode of a recipe, from its creation to its certain deletion."""

import asyncio
import concurrent.futures
import math
import threading
from collections.abc import Awaitable, Callable

from .._errors import (
    AuthFailedError,
    BadArgumentsError,
    ClosedError,
    GroveError,
    SessionExpiredError,
    UnimplementedError,
)
from .._proto import coordination_pb2 as pb
from .cluster import Cluster
from .exchange import Exchange, exchange_factory
from .runtime import now
from .session_stream import SessionStream

RELEASED = "it was released"
DELETED = "its lock node was deleted"
_MAX_REMOVAL_PAUSE = 10.0


class OwnedNodes:
    """The ephemeral znodes of the recipes, and the session that owns them."""

    def __init__(self, cluster: Cluster, stream: SessionStream) -> None:
        self.cluster = cluster
        self.stream = stream
        self.new_exchange = exchange_factory(cluster.chroot)
        self.owned: set[OwnedNode] = set()
        """The nodes that may exist. Requires the mutex."""
        self.in_blocks: set[OwnedNode] = set()
        """The nodes of the locks whose `with` blocks are running. Any thread may change the set."""
        stream.core.on_loss = self._on_session_loss
        # Unwanted znodes do not count, so that they expire if their deletion cannot be delivered.
        stream.core.is_holder = lambda: any(not node.is_unwanted for node in self.owned)
        stream.core.monitor.may_hold_locks = True
        # The session is opened by its first request.
        stream.core.owns_znodes = stream.core.dormant = True

    def check_validity(self) -> None:
        """Ends the granted nodes if the session is no longer confirmed."""
        if now() >= self.stream.core.monitor.valid_until:
            with self.cluster.mutex:
                for node in self.owned:
                    node.end_reason()

    def describe_suspension(self) -> str:
        session = self.stream.core
        if session.is_closing:
            return "its session was closed by an operator"
        cause = "" if session.last_error is None else f" (last error: {session.last_error})"
        return self.cluster.stalls.blame(session.monitor) or f"the cluster did not confirm it in time{cause}"

    def _on_session_loss(self, error: GroveError) -> None:
        for node in list(self.owned):
            if isinstance(error, AuthFailedError) and node.is_granted and not node.is_unwanted:
                # The holder has as long to stop as it would have before the expiry of its session.
                self.stream.close_after = now() + self.stream.core.monitor.timeout / 3
            node.on_session_end(error)


class OwnedNode:
    """Stands for an ID from before its first call, because a call without a response may have created znodes.

    Unless a method says otherwise, it is safe in any thread and in a signal handler, because it takes no lock.
    """

    def __init__(
        self, nodes: OwnedNodes, on_end: Callable[[], None], release: Callable[[], Awaitable[None]], is_deletable: bool
    ) -> None:
        """Runs on the background loop. `on_end` must be safe in any thread.

        `release` makes the server remove the ID's znodes. If `is_deletable`, a delete of `znode` does the same.
        """
        self._nodes = nodes
        self._cluster = nodes.cluster
        self._session = nodes.stream.core
        self._on_end = on_end
        self._release = release
        self._is_deletable = is_deletable
        self.znode = ""
        self.token = 0
        self.is_granted = False
        """True once the node stands for a lock, which ends as soon as the session is suspended."""
        self.is_leading = False
        """True while the block of a leadership is running. The node then stays, even after a loss."""
        self.is_claim = False
        """True for a take from a queue. The end of its session would count as a crash, so a close removes it first."""
        self.late_loss: str | None = None
        """The reason for a loss that was detected only during the release."""
        self.settled: concurrent.futures.Future[None] = concurrent.futures.Future()
        """Done once the node is gone."""
        self.settled.set_running_or_notify_cancel()
        self.is_unwanted = False
        """True once a removal has begun. It is set first, so a close that follows the end of a lock sees it."""
        self._end: str | None = None
        self._is_gone = False
        self._first_removal = threading.Lock()
        self._write: Exchange | None = None
        with self._cluster.mutex:
            nodes.owned.add(self)

    def end_reason(self) -> str | None:
        """Returns why the node no longer counts, or None. After it has returned a reason, it always does."""
        if self._cluster.scope.inherited:
            return "it belongs to the parent process"
        if self.is_granted and now() >= self._session.monitor.valid_until:
            self._set_end(self._nodes.describe_suspension())
        # This is read last, because it is set before the next session can raise `valid_until`.
        return self._end

    def end(self, reason: str) -> None:
        if self.end_reason() is None:
            self._set_end(reason)

    def remove(self) -> None:
        """Deletes the znode after the client's earlier writes, and keeps trying for as long as the session lasts."""
        self.is_unwanted = True
        self.end(RELEASED)
        if self._is_gone or not self._first_removal.acquire(blocking=False):
            return
        if self._is_deletable and self.znode:
            self._delete(0.125, is_conditional=True)
        else:
            self._cluster.scope.shielded(self._keep_releasing())

    def on_deleted(self) -> None:
        """The removal shows whether the session has ended, and covers any other znode of the ID."""
        self.end(DELETED)
        self.remove()

    def forget(self, reason: str) -> None:
        """Records that the znode does not exist. Requires the mutex."""
        if not self._is_gone:
            self._is_gone = True
            self.end(reason)
            self._nodes.owned.discard(self)
            if self._write is not None:
                self._write.finish(None, SessionExpiredError())
            self.settled.set_result(None)

    def on_session_end(self, error: GroveError) -> None:
        """Requires the mutex."""
        reason = error.detail if isinstance(error, ClosedError) else f"its session has ended ({error})"
        if isinstance(error, SessionExpiredError):
            reason = f"its session was closed or has expired ({error})"
            # The other session can report the deletion first.
            self._end = reason if self._end == DELETED else self._end
            # After the validity has ended, a missing session proves nothing about the time of the release.
            if now() < self._session.monitor.valid_until:
                self.late_loss = reason
        self.forget(reason)

    def _set_end(self, reason: str) -> None:
        if self._end is None:
            self._cluster.held.mark_lost(self)
            self._end = reason
            self._on_end()

    async def _keep_releasing(self) -> None:
        pause = 0.125
        while not self._is_gone:
            try:
                await self._release()
            except BadArgumentsError, UnimplementedError:
                pass  # The first call was rejected for the same reason.
            except GroveError:
                await asyncio.sleep(pause := min(2 * pause, _MAX_REMOVAL_PAUSE))
                continue
            with self._cluster.mutex:
                self.forget(RELEASED)

    def _delete(self, pause: float, is_conditional: bool = False) -> None:
        request = pb.Request(delete=pb.DeleteRequest(path=self.znode, as_owner=True))
        if is_conditional:
            request.delete.expected_mzxid = self.token
        deletion = self._nodes.new_exchange(self._nodes.stream, request, self.znode, True, math.inf)

        def on_finish() -> None:
            if (answer := deletion.answer) is None:
                return
            if answer.code == pb.ERROR_CODE_NONODE:
                self.late_loss = DELETED
            if answer.code in (0, pb.ERROR_CODE_NONODE):
                self.forget(RELEASED)
            elif answer.code == pb.ERROR_CODE_BADVERSION:
                self._cluster.scope.call_soon(lambda: self._delete_unless_replaced(pause))
            else:
                self._cluster.scope.call_soon(lambda: self._retry_deletion(answer, pause))

        deletion.on_finish = on_finish
        # `forget` withdraws the deletion, because the path can belong to another client in a later session.
        self._write = deletion
        if not self._is_gone:
            self._nodes.stream.submit(deletion)

    def _delete_unless_replaced(self, pause: float) -> None:
        """The znode has new data, or another client has deleted it and created one with the same name."""
        request = pb.Request(exists=pb.ExistsRequest(path=self.znode))
        read = self._nodes.new_exchange(self._nodes.stream, request, self.znode, False, math.inf)

        def on_finish() -> None:
            if (answer := read.answer) is not None and not answer.code and answer.exists.stat.czxid != self.token:
                self.late_loss = DELETED
                self.forget(RELEASED)
            else:
                self._cluster.scope.call_soon(lambda: self._delete(pause))

        read.on_finish = on_finish
        self._nodes.stream.submit(read)

    def _retry_deletion(self, refusal: pb.Answer, pause: float) -> None:
        delay = max(pause, refusal.retry_after_ms / 1000)
        asyncio.get_running_loop().call_later(delay, self._delete, min(2 * pause, _MAX_REMOVAL_PAUSE))
