"""Locks and service registrations, on top of the Hold RPC."""

from __future__ import annotations

import asyncio
import math
import secrets
from collections.abc import Callable

from .._errors import AuthFailedError, ClosedError, DataTooLargeError, GroveError, LockLostError, WaitTimeoutError
from .._proto import recipe_pb2 as recipe
from .connection import Connection
from .lease import EXPIRED, Lease
from .resource import Resource
from .retries import TRANSIENT
from .runtime import done_within, log, now

_REGISTER_RETRY = 2.0
_TRY_TIMEOUT = 2.0
_RELEASE_SILENCE, _ACQUIRE_SILENCE, _RENEWAL_SILENCE = 1.0, 1.5, 2.0
"""Seconds for which a replica may be silent. No caller waits for a renewal, so it has the longest limit, which an
overloaded cluster is most likely to meet."""
_DISPLACED = "it is no longer first in the queue"


class _LockNode:
    """One attempt to acquire a lock. Its ID is never reused after the lock node is lost."""

    def __init__(self, connection: Connection, template: recipe.HoldRequest) -> None:
        self._connection = connection
        self.request = recipe.HoldRequest()
        self.request.CopyFrom(template)
        self.request.id = secrets.token_hex(16)
        self.timeout = template.timeout_ms / 1000
        self.sent_at = 0.0
        self.answered = False
        self._rejected = False

    @property
    def renewal_interval(self) -> float:
        return min(1.0, self.timeout / 8)

    async def hold(self, deadline: float, wait: float = 0, silence: float = _RENEWAL_SILENCE) -> recipe.HoldResponse:
        """Creates or renews the lock node. While it is queued, the server responds after `wait` seconds."""
        self.request.wait_ms = max(1, round(wait * 1000))
        try:
            response = await self._call(deadline, wait, silence)
        except AuthFailedError:
            self._rejected = True
            raise
        self._rejected = False
        self.request.token = response.token or self.request.token
        self.answered = True
        return response

    async def renew(self, lease: Lease) -> recipe.HoldResponse:
        """Extends the lease with every grant, including a late one: in a slow cluster, a retry is no faster."""

        def extend(response: recipe.HoldResponse, sent_at: float) -> None:
            if response.state == recipe.HOLD_STATE_HELD:
                lease.extend(sent_at + response.valid_ms / 1000)

        self.request.wait_ms = 1
        return await self._call(lease.valid_until, 0, _RENEWAL_SILENCE, extend)

    async def release(self) -> None:
        if self._rejected and not self.answered:
            # The server would reject the release too, after another slow password check.
            return
        self.request.release = True
        self.request.ClearField("data")
        await self._call(now() + self.timeout, 0, _RELEASE_SILENCE)

    async def _call(
        self,
        deadline: float,
        wait: float,
        silence: float,
        on_response: Callable[[recipe.HoldResponse, float], None] | None = None,
    ) -> recipe.HoldResponse:
        return await self._connection.call(
            "Hold",
            self.request,
            recipe.HoldResponse,
            deadline,
            route=self._connection.control,
            silence=min(silence, self.timeout / 5),
            server_wait=wait,
            on_send=self._note_send,
            on_response=on_response,
        )

    def _note_send(self) -> None:
        self.sent_at = now()


class LockKeeper(Resource):
    """Acquires a lock, and renews it until it is released or lost."""

    def __init__(self, connection: Connection, template: recipe.HoldRequest, wait: float) -> None:
        super().__init__(connection, template.path)
        self._template = template
        self._wait = wait
        self._node = _LockNode(connection, template)
        self._lease = Lease(-math.inf)
        self._released = False
        self._verify_until = -math.inf
        self._late_loss: str | None = None
        """The reason for a loss that was detected only during the release."""
        self.token = 0
        self.znode = ""
        self.on_loss: Callable[[], None] | None = None

    @property
    def start_timeout(self) -> float:
        """The limit for `start`. A short wait is extended, so that the cluster has time to report a free lock."""
        return max(self._wait + 0.25, _TRY_TIMEOUT)

    @property
    def held(self) -> bool:
        return self._lease.end_reason() is None

    def loss(self) -> LockLostError | None:
        """Returns the error to raise if the lock ended other than by its release. Safe in any thread."""
        if self.connection.scope.is_exiting():
            return None
        # A release sets `_released` before it ends the lease, so the lease must be read first.
        reason = self._lease.end_reason()
        if self._released:
            reason = self._late_loss
        if reason is None:
            return None
        return LockLostError(f"the lock was lost: {reason}. Stop the work that it protects", self.path)

    def start_timed_out(self) -> GroveError:
        cause = "another caller holds it" if self._node.answered else "no replica responded"
        return WaitTimeoutError(f"the lock was not acquired within {self._wait:g} s, because {cause}", self.path)

    async def run(self) -> None:
        await self._acquire()
        reason = "its renewal was interrupted"
        try:
            reason = await self._renew_until_lost()
        except GroveError as error:
            reason = f"its renewal was rejected ({error})"
        finally:
            self._end(reason)
        log.warning("the lock %r was lost: %s", self.path, reason)

    async def release(self, verify: bool, wait: float) -> None:
        if self.held:
            self._released = True
            if verify:
                # After the lease has ended, a missing lock node proves nothing.
                self._verify_until = min(now() + wait, self._lease.valid_until)
        await self.close(wait)

    def on_stop(self, reason: str) -> None:
        self._end(reason)

    async def clean_up(self) -> None:
        if self.ready:
            await self._verify()
            await self._outlast_writes()
        await self._node.release()

    async def _outlast_writes(self) -> None:
        """Renews the lock until the holder's writes are settled, so that none takes effect under the next holder."""
        node, settling = self._node, asyncio.create_task(self.connection.settle_writes())
        try:
            while not await done_within(settling, node.renewal_interval):
                if (await node.hold(now() + node.timeout)).state != recipe.HOLD_STATE_HELD:
                    return
        finally:
            settling.cancel()

    async def _acquire(self) -> None:
        give_up_at = now() + self._wait
        while True:
            node = self._node
            wait = min(node.renewal_interval, max(0, give_up_at - now()))
            response = await node.hold(math.inf, wait, _ACQUIRE_SILENCE)
            if response.state == recipe.HOLD_STATE_LOST:
                self._node = _LockNode(self.connection, self._template)
                await asyncio.sleep(0.05)
            elif response.state == recipe.HOLD_STATE_QUEUED:
                if now() >= give_up_at:
                    raise self.start_timed_out()
            elif node.sent_at + response.valid_ms / 1000 - now() > node.timeout / 4:
                # A grant that arrives with less validity than this is renewed before the caller sees it.
                break
        self._lease = Lease(node.sent_at + response.valid_ms / 1000)
        self.token, self.znode = response.token, response.znode
        self.connection.saw(response.token)
        self.connection.saw_grant()
        self.ready = True
        self.notify()

    async def _renew_until_lost(self) -> str:
        node = self._node
        while True:
            # The interval counts from the last request, so that slow responses do not make renewals rarer.
            due_in = node.sent_at + node.renewal_interval - now()
            await asyncio.sleep(min(due_in, (self._lease.valid_until - now()) / 4))
            if not self.held:
                return EXPIRED
            try:
                response = await node.renew(self._lease)
            except TRANSIENT:
                # A late grant may have extended the lease beyond the deadline of this call.
                continue
            if response.state != recipe.HOLD_STATE_HELD:
                return response.reason or _DISPLACED

    async def _verify(self) -> None:
        """Detects a deletion of the lock node since the last renewal, which the release itself does not report."""
        if now() >= self._verify_until:
            return
        try:
            response = await self._node.hold(self._verify_until, silence=_RELEASE_SILENCE)
        except (*TRANSIENT, ClosedError) as error:
            log.info("could not verify the lock %r before releasing it: %s", self.path, error)
        except GroveError as error:
            self._late_loss = f"its renewal was rejected ({error})"
        else:
            if response.state != recipe.HOLD_STATE_HELD:
                self._late_loss = response.reason or _DISPLACED

    def _end(self, reason: str) -> None:
        self._lease.end(reason)
        self.notify()
        callback, self.on_loss = self.on_loss, None
        if callback is not None and not self._released:
            callback()


class InstanceKeeper(Resource):
    """Keeps a service instance registered, and registers it again whenever its lock node is lost."""

    def __init__(self, connection: Connection, template: recipe.HoldRequest) -> None:
        super().__init__(connection, template.path)
        self._template = template
        self._node = _LockNode(connection, template)
        self._requested = 0
        self._stored = 0
        self.znode: str | None = None

    async def run(self) -> None:
        while True:
            try:
                await self._renew()
            except GroveError as error:
                if not self.ready:
                    raise
                if self.error is None:
                    log.warning("cannot keep the instance of %r registered, and will retry: %s", self.path, error)
                self.error, self.znode = error, None
                self.notify()
                await asyncio.sleep(_REGISTER_RETRY)

    async def update(self, data: bytes, deadline: float) -> None:
        if self.stopped:
            self.raise_error()
        if len(data) > self.connection.info.max_data_bytes:
            raise DataTooLargeError("", self.path)
        self._template.data = data
        self._requested += 1
        requested = self._requested
        self.notify()
        await self.wait(lambda: self._stored >= requested, deadline - now())

    def on_stop(self, reason: str) -> None:
        self.znode = None

    async def clean_up(self) -> None:
        await self._node.release()

    async def _renew(self) -> None:
        requested = self._requested
        self._node.request.data = self._template.data
        response = await self._node.hold(math.inf)
        if response.state == recipe.HOLD_STATE_LOST:
            log.info("registering the instance of %r again: %s", self.path, response.reason)
            self.znode = None
            self._node = _LockNode(self.connection, self._template)
            await asyncio.sleep(0.05)
            return
        self.connection.saw(response.token)
        if self._stored < requested:
            self.connection.saw_grant()
        self.znode, self.error, self.ready, self._stored = response.znode, None, True, requested
        self.notify()
        await self.until(lambda: self._requested > requested, self._node.renewal_interval)
