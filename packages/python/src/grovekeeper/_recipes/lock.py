"""Locks, semaphores and elections, whose queue the server keeps."""

import contextlib
from collections.abc import Callable, Hashable
from concurrent.futures import Future
from functools import partial

import grpc

from .._core.connection import Connection
from .._core.link import Link
from .._core.owned_node import OwnedNode
from .._errors import BadArgumentsError, GroveError
from .._proto import recipe_pb2 as pb
from .changes import Changes
from .participant import HoldKeeper, Participant
from .service import call, current_options
from .znodes import is_chroot_known, read_stat

_FIRST_WAIT = 0.1
"""Seconds that the first call blocks, so that a short contention costs one call."""
_LATER_WAIT = 50.0
_CALL_TIMEOUT = _LATER_WAIT + 5
_MAX_DIRECT_CALLS = 16
"""With more waiters, a first response wakes no caller. Hundreds of woken threads would starve the loop of the GIL."""
_REENTRY = "locks are not reentrant, and this thread or task already holds this one; release it first"


class HoldCaller(Participant):
    """Creates its znode with the Hold RPC."""

    is_deletable = True
    request: pb.HoldRequest
    """The kind of znode, and its data."""

    def next_request(self) -> pb.HoldRequest:
        request = pb.HoldRequest(**self.caller, token=self.node.token, keeps_session_alive=True)
        request.MergeFrom(self.request)
        request.call.zxid_before_first_attempt = self.first_zxid
        request.wait_ms = self.wait_ms(_LATER_WAIT if request.token else _FIRST_WAIT)
        if request.token:
            request.ClearField("data")
        return request

    async def enter(self) -> pb.HoldResponse:
        # The first call has no deadline, because its data can take any time on a slow link.
        timeout = _CALL_TIMEOUT if self.node.token else None
        return await call(self.connection, "Hold", self.next_request(), pb.HoldResponse, timeout)

    async def leave(self) -> None:
        await call(self.connection, "Hold", pb.HoldRequest(**self.caller, release=True), pb.HoldResponse)


class LockKeeper(HoldCaller, HoldKeeper):
    """The first call needs no task, and its response wakes the caller directly. `start` continues if necessary."""

    goal = "the lock was not acquired"
    _first = pb.HoldResponse()
    """The response to the first call. It is empty until that has succeeded."""
    _is_begun = False

    def __init__(self, connection: Connection, request: pb.HoldRequest, wait: float, holder: Hashable) -> None:
        """`holder` is the calling thread or task. Raises BadArgumentsError if that would wait for itself."""
        self._locks, self._key = connection.locks, (holder, request.path)
        held = [other for other in self._locks.get(self._key, ()) if wait and other.held]
        # A second read lock would wait only for a writer, which waits for the first.
        self._is_second_reader = bool(held) and request.kind == pb.HOLD_KIND_READ
        super().__init__(connection, request.path, 0 if self._is_second_reader else wait)
        self.request, self.is_election = request, request.election
        if not all(self._admits(other) for other in held):
            raise BadArgumentsError(_REENTRY, self.path)

    def start_timed_out(self) -> GroveError:
        is_reentry = self._is_second_reader and self.is_blocked
        return BadArgumentsError(_REENTRY, self.path) if is_reentry else super().start_timed_out()

    def send_first_call(self) -> Future[None]:
        """Safe in any thread. The future is done after the response, or at once if the call would have to wait."""
        connection, done = self.connection, Future[None]()

        def send() -> None:
            with contextlib.suppress(GroveError):
                options = current_options(connection, follows_writes=True)
                if options is not None and is_chroot_known(connection) and not connection.scope.closed:
                    self.begin(options)
                    self._is_begun = True
                    attempt = connection.owner.start_call("Hold", connection.encode(self.next_request()))
                    attempt.add_done_callback(partial(receive, connection.owner.link))
                    return
            done.set_result(None)

        def receive(link: Link, attempt: grpc.Future[bytes]) -> None:
            # After an error, `start` repeats the call.
            with contextlib.suppress(GroveError):
                response = pb.HoldResponse.FromString(link.result_of(attempt))
                connection.saw(response.zxid)
                self._first = response
            done.set_result(None)

        if len(connection.owner.calls) < _MAX_DIRECT_CALLS:
            connection.scope.call_soon(send)
        else:
            done.set_result(None)
        return done

    def is_held_at_once(self) -> bool:
        """Safe in any thread, before `start`."""
        if is_held := self._first.state == pb.HOLD_STATE_HELD:
            self.note_node(self._first)
        return is_held

    async def try_enter(self) -> bool:
        is_begun, self._is_begun = self._is_begun, False
        if not is_begun:
            return await super().try_enter()
        if self._first.state == pb.HOLD_STATE_QUEUED:
            self.note_node(self._first)
            self.note_blocked()
        return await self.await_turn()

    def _admits(self, other: LockKeeper) -> bool:
        """Returns whether the two locks can be held at the same time."""
        are_readers = self.request.kind == other.request.kind == pb.HOLD_KIND_READ
        return are_readers or min(self.request.permits, other.request.permits) > 1

    def begin_use(self) -> None:
        super().begin_use()
        self._locks[self._key] = (*self._locks.get(self._key, ()), self)

    def end_use(self) -> None:
        super().end_use()
        if others := tuple(other for other in self._locks.pop(self._key, ()) if other is not self):
            self._locks[self._key] = others

    async def watch_node(self, node: OwnedNode, is_due: Callable[[], bool] = lambda: False) -> None:
        """Also raises NoAuthError once the client may no longer read the path of the lock."""
        # The lock node has an ACL of its own, and the cluster reports ACL changes only for znodes with a watch.
        with Changes(self, self.path) as access:
            await read_stat(self.connection, self.path)
            await super().watch_node(node, lambda: access.has_fired or is_due())
