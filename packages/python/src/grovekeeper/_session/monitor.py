"""When to ping, when to leave a replica, and until when the leader has confirmed the session."""

import math

from .._errors import ConnectionLossError, OperationTimeoutError
from .._proto import coordination_pb2 as pb

TICK_INTERVAL = 0.1
FRESH_AGE = 1.0
"""The greatest age of a confirmation from a replica that is in contact with its leader."""
PAUSE = 0.5
"""A gap between two ticks that shows that this process was paused."""

_PROBE_AFTER = 0.4
"""Seconds for which a replica that is waited on may be silent before it is pinged."""
_ACTIVE_INTERVAL = 0.6
"""Seconds between the pings of a session that is in use."""
_PONG_TIMEOUT = 1.0
"""Seconds for which a replica may be silent after a ping. Its last response time is added, up to the same again."""
_LEADER_TIMEOUT = 2.0
"""The limit for the silence while a session starts, and for its stay without a leader."""
_JITTER = 0.25
"""Allows for the different network delays of two pings."""


class Monitor:
    def __init__(self) -> None:
        self.timeout = 0.0
        self.valid_until = -math.inf
        """Two thirds of the timeout after the leader's last confirmation."""
        self.may_hold_locks = False
        """True for an explicit session, and for the session of the recipes."""
        self.was_used = False
        """True if a request was answered since the last ping."""
        self.confirmed = -math.inf
        self._ping_id = 0
        self._latency = 0.0
        """How long the last pong or the start of the session took."""
        self.connect(-math.inf)

    def connect(self, now: float) -> None:
        self._connected = self.last_frame = self._last_tick = self._last_ping = now
        self.last_progress = now
        """The time of the last sign that a frame is on its way, such as a part of it."""
        self.fresh_at = now
        """Once the watches are restored, they have all events that the replica had at this time."""
        self._pings: list[float] = []
        """The times at which the unanswered pings became due. The last one has the ID `_ping_id`."""
        self._unconfirmed_ping = now
        """The time of the oldest ping for which the leader's confirmation has not been seen."""
        self._is_doubted = False
        """True while this replica does not get the session confirmed."""
        self._confirmed_elsewhere = math.inf
        """When another replica last confirmed the session while this one was doubted."""
        self._behind = 0.0
        """How long the replica had been failing to keep up, according to its last pong."""
        self.is_started = self.is_read_only = self.is_ping_due = self._was_pong_late = False

    @property
    def _pong_timeout(self) -> float:
        return min(_PONG_TIMEOUT, self.timeout / 4)

    @property
    def is_quiet(self) -> bool:
        """True if no pong is awaited, and the session's timeout leaves room to skip a tick."""
        return self.is_started and not self._pings and self.timeout >= 50 * TICK_INTERVAL

    def is_overdue(self, now: float) -> bool:
        """Returns whether the replica has owed a frame for a tick, so that signs of progress matter."""
        return (bool(self._pings) or not self.is_started) and now - self.last_frame >= TICK_INTERVAL

    def is_congested(self, now: float) -> bool:
        """Returns whether pongs are late although bytes arrive."""
        is_late = self._was_pong_late or (bool(self._pings) and now - self._pings[0] >= self._pong_timeout)
        return is_late and now - max(self.last_frame, self.last_progress) < self._pong_timeout

    def needs_keep_alive(self, now: float) -> bool:
        """Returns whether the session must be renewed by other means, because its connection does not achieve that."""
        is_start_late = not self.is_started and now - self._connected >= _PONG_TIMEOUT
        return self._is_doubted or is_start_late or self.is_congested(now)

    def is_aging(self, was_aging: bool, now: float) -> bool:
        """Returns True from a confirmation's age of a third of the timeout until its age is below a sixth again.

        It is False once the session may have expired, so that renewals do not add to the reconnects after an outage.
        """
        return self.timeout / (6 if was_aging else 3) <= now - self.confirmed < self.timeout

    def start(self, started: pb.SessionStarted, now: float) -> None:
        self._latency = now - self._connected
        self.timeout, self.is_started, self.is_read_only = started.timeout_ms / 1000, True, started.read_only
        if not started.read_only:
            self._confirm(self._connected)

    def ping(self) -> pb.Ping:
        self.is_ping_due = False
        return pb.Ping(id=self._ping_id)

    def pong(self, pong: pb.Pong, now: float) -> None:
        index = len(self._pings) - 1 - (self._ping_id - pong.id)
        if not 0 <= index < len(self._pings):
            return
        sent = self.fresh_at = self._pings[index]
        del self._pings[: index + 1]
        self._latency, self._behind = now - sent, pong.behind_ms / 1000
        self._was_pong_late = self._latency >= self._pong_timeout
        if self.is_read_only:
            return
        # The age is counted from when the ping was sent, so it is never underestimated.
        confirmed = sent - pong.confirmed_ms_ago / 1000
        self._confirm(confirmed)
        # The ping of a late pong may have reached the replica late too, so an old confirmation is not its fault.
        if self._was_pong_late or confirmed + _JITTER > self._unconfirmed_ping:
            self._unconfirmed_ping, self._is_doubted = sent, False
        elif not self._is_doubted:
            self._is_doubted = sent - self._unconfirmed_ping >= min(FRESH_AGE, self.timeout / 6)
            self._confirmed_elsewhere = math.inf
        elif sent > self._confirmed_elsewhere or now >= self.valid_until:
            # If no replica confirms, a move would only add load. It is still needed in the end, to learn of an expiry.
            raise ConnectionLossError("the leader does not confirm the session through this replica")

    def keep_alive(self, sent: float, age: float, now: float) -> None:
        """Records the response to a KeepAlive call."""
        self._confirm(sent - age)
        if age <= FRESH_AGE:
            self._confirmed_elsewhere = now

    def tick(self, bytes_in_flight: int, is_waited_on: bool, now: float) -> None:
        if now - self._last_tick > PAUSE:
            # The replica's frames may still be unread.
            self.last_progress = now
        self._last_tick = now
        silence = now - max(self.last_frame, self.last_progress)
        # A ping waits behind the requests in flight. This allows one second per MiB.
        upload = bytes_in_flight / (1 << 20)
        # Requests have already waited for as long as the replica was behind.
        remaining = max(self._pong_timeout - self._behind, self._pong_timeout / 2)
        limit = min(remaining + min(self._latency + upload, _PONG_TIMEOUT), self.timeout / 3)
        if not self.is_started:
            if silence >= _LEADER_TIMEOUT:
                raise OperationTimeoutError("the session did not start in time")
        elif self.is_read_only and not bytes_in_flight and now - self._connected >= _LEADER_TIMEOUT:
            raise ConnectionLossError("the replica has no leader")
        elif self._pings and min(silence, now - self._pings[0]) >= limit:
            raise OperationTimeoutError("the replica did not respond in time")
        elif not self.is_ping_due and self._needs_ping(is_waited_on, now):
            self._add_ping(now)

    def ensure_ping(self, now: float) -> None:
        if not self._pings:
            self._add_ping(now)

    def _add_ping(self, now: float) -> None:
        # The ping counts from now, because flow control can keep it from being sent.
        self._ping_id += 1
        self._pings.append(now)
        self.is_ping_due, self._last_ping, self.was_used = True, now, False

    def _needs_ping(self, is_waited_on: bool, now: float) -> bool:
        # A pong confirms the previous ping, so a confirmation becomes two intervals old. That must stay well below two
        # thirds of the timeout, and for a holder below a third.
        if now - self._last_ping >= self.timeout / (10 if self.may_hold_locks else 6):
            return True
        is_active = is_waited_on or self.was_used or self._was_pong_late or self._is_doubted
        return not self._pings and (
            (is_active and now - self._last_ping >= _ACTIVE_INTERVAL)
            or (is_waited_on and now - self.last_frame >= _PROBE_AFTER)
            or (self._is_doubted and self._last_ping < self._confirmed_elsewhere <= now)
            or (not self.is_read_only and now >= self.valid_until)
        )

    def _confirm(self, at: float) -> None:
        self.confirmed = max(self.confirmed, at)
        self.valid_until = self.confirmed + self.timeout * 2 / 3
