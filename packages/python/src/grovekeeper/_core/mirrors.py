"""Local copies of cluster state that follow its changes."""

from .._errors import GroveError
from .connection import Connection
from .resource import Resource


class Mirror(Resource):
    """After its first load, a mirror survives errors: `error` is set until a later attempt succeeds."""

    def __init__(self, connection: Connection, path: str) -> None:
        super().__init__(connection, path)
        self._is_live = False
        self.revision = 0
        self.denial: GroveError | None = None
        """Set while a part of the copy is kept although it has become unreadable. Unlike `error`, it fails no read."""

    @property
    def live(self) -> bool:
        session = self.connection.main.core
        is_following = self._is_live and self.denial is None and session.has_leader and session.watches.is_restored
        stall_end, _ = self.connection.stalls.last()
        return is_following and session.monitor.fresh_at > stall_end

    async def follow(self) -> None:
        raise NotImplementedError

    async def run(self) -> None:
        while True:
            try:
                await self.follow()
            except GroveError as error:
                if not self.ready:
                    raise
                self.error, self._is_live = error, False
                self.notify()
                await self.pause_after(error, "follow")

    async def await_revision(self, previous: int) -> None:
        """Waits for a later revision, or for an error that is not temporary."""
        is_temporary = self.connection.is_temporary
        await self.until(lambda: self.revision > previous or (self.error is not None and not is_temporary(self.error)))

    def on_stop(self, reason: str) -> None:
        self._is_live = False

    def publish(self, changed: bool) -> None:
        self._is_live = True
        if changed or not self.ready or self.error is not None:
            self.ready, self.error, self.refusal = True, None, None
            self.revision += 1
            self.notify()
