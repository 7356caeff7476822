"""Tells a message that is slow to arrive from a silent replica. gRPC shows only complete messages."""

from collections.abc import Callable

from .runtime import now
from .socket_counter import SocketCounter

UPLOAD_BYTES = 8 << 10
"""The size of the requests in flight from which a ping can be stuck behind them."""
_PROGRESS_BYTES = 1024
"""The least growth that counts as progress. It exceeds the control frames of HTTP/2."""
_MESSAGE_OVERHEAD = 64
"""The usual limit for the framing of a small message by gRPC, HTTP/2 and TLS."""
_RESEND_WINDOW = 5.0
"""Seconds after a timeout within which the next link reaches the message that caused it."""
_PRESUMED_TRANSFER = 120.0
"""Seconds for which that message is presumed to be in transit, on a system that cannot count bytes."""


class Meter:
    """Counts the bytes that a link has received for messages that are still incomplete.

    Complete messages are subtracted: behind a proxy, one stream can be busy while another leads to a hung replica.
    """

    def __init__(self, count_responses: Callable[[], int] | None) -> None:
        """`count_responses` polls a second link to the same replica, which exists if the previous link timed out."""
        self.counter = SocketCounter()
        self._count_responses = count_responses
        self.delivered = 0
        self._created = self._last_delivery = now()

    def deliver(self, size: int, parts: int = 1) -> None:
        """Safe in any thread. A lost update only looks like progress once."""
        self.delivered += size + parts * _MESSAGE_OVERHEAD
        if self._count_responses is not None:
            self._last_delivery = now()

    def pending(self) -> int | None:
        if (received := self.counter.read()) is not None:
            return received - self.delivered
        # A lost connection and a slow message look the same without a counter, so the first silence ends a link. If
        # the next link falls silent at once too, each response of its replica on another connection counts.
        is_resend = self.delivered and self._last_delivery - self._created < _RESEND_WINDOW
        if self._count_responses is None or not is_resend or now() - self._last_delivery > _PRESUMED_TRANSFER:
            return None
        return self._count_responses() * _PROGRESS_BYTES


class Gauge:
    """One waiter's view of a meter. Its first poll sets the baseline."""

    def __init__(self, meter: Meter) -> None:
        self._meter = meter
        self._mark = None if meter.delivered else 0

    def advanced(self, is_uploading: bool = False) -> bool:
        """Returns whether there was progress since it last returned True."""
        if (pending := self._meter.pending()) is None:
            return False
        # A handshake, and a replica's acknowledgement of a partial request, consist of small frames.
        threshold = 1 if is_uploading or not self._meter.delivered else _PROGRESS_BYTES
        has_advanced = self._mark is not None and pending - self._mark >= threshold
        if has_advanced or self._mark is None or pending < self._mark:
            self._mark = pending
        return has_advanced
