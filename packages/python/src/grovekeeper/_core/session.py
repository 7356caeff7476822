"""A session that owns ephemeral znodes."""

from .._errors import ClosedError, GroveError
from .connection import Connection
from .drain import Drain
from .resource import Resource
from .runtime import log, now
from .session_stream import SessionStream


class SessionKeeper(Resource):
    def __init__(self, connection: Connection, timeout: float) -> None:
        super().__init__(connection, "")
        self.stream = SessionStream(connection, connection.granted_timeout(timeout), renewable=False)
        self.drain = Drain(connection, self.stream.core)

    @property
    def alive(self) -> bool:
        is_confirmed = now() < self.stream.core.monitor.valid_until
        return is_confirmed and self.error is None and not self.connection.scope.inherited

    async def run(self) -> None:
        try:
            await self.stream.run(self._on_ready)
        except GroveError as error:
            self.stream.end(error)
            if self.ready:
                log.warning("session %d has ended: %s", self.stream.core.id, error)
            self.error = error
            self.notify()
            await self.stream.close()

    async def close(self, wait: float) -> None:
        await self.drain.wait(self.connection.unsettled_writes())
        await super().close(wait)
        self.drain.report()

    def on_stop(self, reason: str) -> None:
        self.stream.end(ClosedError(reason))

    async def clean_up(self) -> None:
        await self.stream.close()

    def _on_ready(self) -> None:
        self.ready = True
        self.notify()
