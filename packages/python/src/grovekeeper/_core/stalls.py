"""Detects that this process has not run for a while, for example after SIGSTOP or while native code held the GIL."""

import math

from .._session.monitor import Monitor
from .runtime import now

_MIN_STALL = 1.0


class Stalls:
    """Queries are safe in any thread, and include a stall that no tick has followed yet."""

    def __init__(self) -> None:
        self._last_tick = math.inf
        self._last = -math.inf, 0.0

    def last(self) -> tuple[float, float]:
        """Returns the end and the duration of the latest stall."""
        last_tick, time = self._last_tick, now()
        return (time, time - last_tick) if time - last_tick >= _MIN_STALL else self._last

    def tick(self) -> None:
        self._last = self.last()
        self._last_tick = now()

    def blame(self, monitor: Monitor) -> str | None:
        """Describes the stall that has kept a session from being confirmed, if there was one."""
        end, duration = self.last()
        is_cause = end > monitor.confirmed and duration >= monitor.timeout / 3
        return f"this process stalled for {duration:.1f} s, and could not renew its session" if is_cause else None
