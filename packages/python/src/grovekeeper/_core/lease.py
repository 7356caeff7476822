"""The period during which a lock may be used."""

from __future__ import annotations

import os
import threading

from .runtime import now

EXPIRED = "the cluster did not confirm it in time, because it was unreachable or this process was paused"


class Lease:
    """Thread-safe. Once any check has found the lease invalid, no renewal makes it valid again."""

    def __init__(self, valid_until: float) -> None:
        self.valid_until = valid_until
        self._pid = os.getpid()
        # A signal handler or a finalizer may release the lock during a check.
        self._mutex = threading.RLock()
        self._end: str | None = None

    def end_reason(self) -> str | None:
        """Returns why the lease has ended, or None if it is valid now."""
        if self._pid != os.getpid():
            return "it belongs to the parent process"
        with self._mutex:
            if self._end is None and now() >= self.valid_until:
                self._end = EXPIRED
            return self._end

    def extend(self, valid_until: float) -> None:
        with self._mutex:
            if now() < self.valid_until:
                self.valid_until = max(self.valid_until, valid_until)

    def end(self, reason: str) -> None:
        with self._mutex:
            self._end = self._end or (reason if now() < self.valid_until else EXPIRED)
