"""Counts the writes that have ended without an answer, and whose errors the application has not received."""

import math
from collections import Counter, deque

from .._session.queue import Request, Sender


class DroppedWrites:
    def __init__(self) -> None:
        self.is_closing = False
        """Once True, a write counts even if its caller receives the error, so the result of a close is no race."""
        self._counts: Counter[tuple[Sender, bool]] = Counter()
        """By session, and by whether the write was sent."""
        self._received: deque[tuple[Sender, bool]] = deque()

    def add(self, write: Request) -> None:
        """Requires the mutex. A blocking call reports its own error, and so does a call that was cancelled."""
        if write.is_ordered and write.deadline > -math.inf:
            write.is_dropped = True
            self._counts[write.session, write.sequence > 0] += 1
            self._subtract_received()

    def withdraw(self, write: Request) -> None:
        """Records that the application has received the error of a dropped write. Safe in any thread."""
        if not self.is_closing:
            write.is_dropped = False
            self._received.append((write.session, write.sequence > 0))

    def take(self, session: Sender | None) -> tuple[int, int]:
        """Requires the mutex. Removes the writes of a session, or all. Returns how many were sent, and how many not."""
        self._subtract_received()
        taken: Counter[bool] = Counter()
        for key in [key for key in self._counts if session in (None, key[0])]:
            taken[key[1]] += self._counts.pop(key)
        return taken[True], taken[False]

    def _subtract_received(self) -> None:
        while self._received:
            self._counts -= Counter([self._received.popleft()])
