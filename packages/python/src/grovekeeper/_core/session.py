"""A session that is kept alive with KeepAlive calls."""

from __future__ import annotations

import asyncio
import math

from .._errors import GroveError, SessionExpiredError
from .._proto import coordination_pb2 as pb
from .connection import SILENCE, Connection
from .resource import Resource
from .runtime import log, now


class SessionKeeper(Resource):
    def __init__(self, connection: Connection, timeout: float) -> None:
        super().__init__(connection, "")
        self.timeout = connection.granted_timeout(timeout)
        self.id = 0
        self.secret = b""
        self._confirmed_at = -math.inf
        self._sent_at = 0.0
        self._unconfirmed = 0

    @property
    def alive(self) -> bool:
        is_confirmed = now() - self._confirmed_at < self.timeout * 2 / 3
        return is_confirmed and self.error is None and not self.connection.scope.inherited

    async def run(self) -> None:
        request = pb.OpenSessionRequest(timeout_ms=round(self.timeout * 1000))
        opened = await self.connection.call(
            "OpenSession", request, pb.OpenSessionResponse, math.inf, on_send=self._note_send
        )
        self.id, self.secret, self.timeout = opened.session_id, opened.session_secret, opened.timeout_ms / 1000
        self._confirmed_at = self._sent_at
        self.ready = True
        self.notify()
        try:
            while True:
                # A response reports the previous confirmation, which is one interval old. An interval of a third of
                # the timeout would therefore reach the limit of two thirds.
                await asyncio.sleep(min(0.2, self.timeout / 8) if self._unconfirmed else self.timeout / 8)
                await self._keep_alive()
        except GroveError as error:
            log.warning("session %d has ended: %s", self.id, error)
            raise

    async def clean_up(self) -> None:
        if self.id:
            request = pb.CloseSessionRequest(session_id=self.id, session_secret=self.secret)
            try:
                await self.connection.call(
                    "CloseSession", request, pb.CloseSessionResponse, now() + self.timeout, silence=1
                )
            except SessionExpiredError:
                return

    async def _keep_alive(self) -> None:
        response = await self.connection.call(
            "KeepAlive",
            pb.KeepAliveRequest(session_id=self.id, session_secret=self.secret),
            pb.KeepAliveResponse,
            math.inf,
            silence=min(SILENCE, self.timeout / 6),
            on_send=self._note_send,
        )
        self._confirmed_at = max(self._confirmed_at, self._sent_at - response.confirmed_ms_ago / 1000)
        # The first response after a failover can report an old confirmation. Several in a row show that the replica is
        # cut off from the leader.
        self._unconfirmed = self._unconfirmed + 1 if response.confirmed_ms_ago / 1000 > self.timeout / 4 else 0
        if self._unconfirmed >= 3:
            self._unconfirmed = 0
            self.connection.abandon(self.connection.link(), GroveError("the leader has not confirmed the session"))

    def _note_send(self) -> None:
        self._sent_at = now()
