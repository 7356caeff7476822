"""When to ping, when to leave a replica, and until when the leader has confirmed the session."""

from __future__ import annotations

import math

from .._errors import ConnectionLossError, OperationTimeoutError
from .._proto import coordination_pb2 as pb

TICK_INTERVAL = 0.1

_PROBE_AFTER = 0.4
"""Seconds for which a replica that is waited on may be silent before it is pinged."""
_PONG_TIMEOUT = 1.0
"""Seconds that a replica has to answer a ping, in addition to one second per MiB in flight."""
_LEADER_TIMEOUT = 2.0
"""The limit for the start of a session, for its time without a confirmation, and for its stay without a leader."""
_PAUSE = 0.5
"""A gap between two ticks that shows that this process was paused."""
_JITTER = 0.25
"""Allows for the different network delays of two pings."""


class Monitor:
    def __init__(self) -> None:
        self.timeout = 0.0
        self.valid_until = -math.inf
        """Two thirds of the timeout after the leader's last confirmation."""
        self.silences = 0
        """The connections that timed out since the last answer. Each doubles the limits, for slow networks."""
        self._confirmed = -math.inf
        self._ping_id = 0
        self.connect(-math.inf)

    def connect(self, now: float) -> None:
        self._connected = self.last_frame = self._last_tick = self._last_ping = now
        self._unconfirmed_ping = now
        """The time of the oldest ping for which the leader's confirmation has not been seen."""
        self.is_started = self.is_read_only = self.is_ping_due = self._is_pinging = False

    def start(self, started: pb.SessionStarted) -> None:
        self.timeout, self.is_started, self.is_read_only = started.timeout_ms / 1000, True, started.read_only
        if not started.read_only:
            self._confirm(self._connected)

    def ping(self, now: float) -> pb.Ping:
        self._ping_id += 1
        self.is_ping_due, self._last_ping = False, now
        return pb.Ping(id=self._ping_id)

    def pong(self, pong: pb.Pong) -> None:
        if pong.id != self._ping_id:
            return
        self._is_pinging = False
        if self.is_read_only:
            return
        # The age is counted from when the ping was sent, so it is never underestimated.
        self._confirm(self._last_ping - pong.confirmed_ms_ago / 1000)
        if self._confirmed + _JITTER > self._unconfirmed_ping:
            self._unconfirmed_ping = self._last_ping
        elif self._last_ping - self._unconfirmed_ping > min(_LEADER_TIMEOUT, self.timeout / 3):
            raise ConnectionLossError("the leader does not confirm the session through this replica")

    def tick(self, bytes_in_flight: int, is_waited_on: bool, now: float) -> None:
        if now - self._last_tick > _PAUSE:
            # The replica's frames may still be unread.
            self.last_frame = now
        self._last_tick = now
        silence, factor = now - self.last_frame, 1 << min(self.silences, 3)
        is_settled = not bytes_in_flight and now - self._connected >= _LEADER_TIMEOUT
        if not self.is_started:
            self._expect(silence < _LEADER_TIMEOUT * factor, "the session did not start in time")
        elif self.is_read_only and is_settled:
            raise ConnectionLossError("the replica has no leader")
        elif self._is_pinging:
            limit = min(_PONG_TIMEOUT, self.timeout / 4) * factor + bytes_in_flight / (1 << 20)
            self._expect(min(silence, now - self._last_ping) < limit, "the replica did not respond in time")
        elif (
            # A confirmation can already be one interval old, so a third of the timeout would leave no margin.
            now - self._last_ping >= self.timeout / 6
            or (is_waited_on and silence >= _PROBE_AFTER)
            or (not self.is_read_only and now >= self.valid_until)
        ):
            # The time limit starts now, because flow control can keep the ping from being sent.
            self.is_ping_due, self._is_pinging, self._last_ping = True, True, now
        elif is_settled:
            self.silences = 0

    def _expect(self, is_in_time: bool, message: str) -> None:
        if not is_in_time:
            self.silences += 1
            raise OperationTimeoutError(message)

    def _confirm(self, at: float) -> None:
        self._confirmed = max(self._confirmed, at)
        self.valid_until = self._confirmed + self.timeout * 2 / 3
