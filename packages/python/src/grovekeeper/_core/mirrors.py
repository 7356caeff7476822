"""Local copies of cluster state that follow its changes."""

from __future__ import annotations

import asyncio

from .._errors import GroveError
from .connection import Connection
from .resource import Resource
from .runtime import log

_RETRY_INTERVAL = 2.0


class Mirror(Resource):
    """After its first load, a mirror survives errors: `error` is set until a later attempt succeeds."""

    def __init__(self, connection: Connection, path: str) -> None:
        super().__init__(connection, path)
        self._is_live = False
        self.revision = 0

    @property
    def live(self) -> bool:
        return self._is_live

    async def follow(self) -> None:
        raise NotImplementedError

    async def run(self) -> None:
        while True:
            try:
                await self.follow()
            except GroveError as error:
                if not self.ready:
                    raise
                if self.error is None:
                    log.warning("cannot follow %r, and will retry: %s", self.path, error)
                self.error, self._is_live = error, False
                self.notify()
                await asyncio.sleep(_RETRY_INTERVAL)

    def on_stop(self, reason: str) -> None:
        self._is_live = False

    def publish(self, changed: bool) -> None:
        self._is_live = True
        if changed or not self.ready or self.error is not None:
            self.ready, self.error = True, None
            self.revision += 1
            self.notify()
