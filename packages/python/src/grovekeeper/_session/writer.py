"""Builds the frames of one connection: numbers the requests, batches them, and limits how many are in flight."""

from collections import deque

from .._errors import DataTooLargeError
from .._proto import coordination_pb2 as pb
from .position import varint
from .queue import Request, first_usable
from .state import SessionState

_MAX_IN_FLIGHT = 2000
_MAX_BYTES_IN_FLIGHT = 8 << 20
_FRAME_BYTES = 1 << 20
"""The target size of a frame. A larger request has a frame of its own."""
_ENVELOPE_BYTES = 1024
"""The space in a frame for the fields around one operation."""
_HEADER_BYTES = 48
"""An upper bound for the fields that precede an operation."""
_PLACEHOLDER = pb.Request(set_data=pb.SetDataRequest()).SerializeToString()
"""Replaces a write that was given up after it was sent. If the write was applied, the replica returns its stored
answer. Otherwise the placeholder uses up the sequence number, and fails."""

# These fields are written by hand, so that a request is encoded once and a resend only copies bytes.
_REQUESTS, _ACKNOWLEDGED = b"\x1a", b"\x20"
_ID, _SEQUENCE, _LINEARIZABLE, _MIN_ZXID, _LOCK_SESSION_ID = b"\x08", b"\x10", b"\x18\x02", b"\x20", b"\x28"
_NEXT_WRITE_SEQUENCE = b"\x30"


class Writer:
    def __init__(self, session: SessionState, start: bytes, max_frame_bytes: int, max_requests: int) -> None:
        """A limit of 0 selects the default."""
        self._session = session
        self._start = start
        self.max_frame_bytes = max_frame_bytes or 4 << 20
        self._max_in_flight = min(max_requests or _MAX_IN_FLIGHT, _MAX_IN_FLIGHT)
        self._last_id = self._acknowledged = 0
        self.control: deque[Request] = deque()
        self.bytes_in_flight = 0

    def next_frame(self, now: float) -> bytes:
        session = self._session
        if not session.monitor.is_started:
            start, self._start = self._start, b""
            return start
        parts: list[bytes] = []
        size, limit = 0, self.max_frame_bytes - _ENVELOPE_BYTES
        target = min(_FRAME_BYTES, limit)
        while (source := self._next_source(now)) is not None:
            request = source[0]
            if request.finished:
                request.operation = _PLACEHOLDER
            length = len(request.operation)
            if length > limit:
                detail = f"the request has {length} bytes, but the limit is {limit}; send less data"
                request.finish(None, DataTooLargeError(detail))
            elif size and size + length > target:
                break
            else:
                header = self._put_in_flight(source.popleft())
                parts += (_REQUESTS, varint(len(header) + length), header, request.operation)
                size += length + _HEADER_BYTES
        if (parts or session.monitor.is_ping_due) and session.acknowledged > self._acknowledged:
            self._acknowledged = session.acknowledged
            parts += (_ACKNOWLEDGED, varint(session.acknowledged))
        if session.monitor.is_ping_due:
            parts.append(pb.SessionRequest(ping=session.monitor.ping()).SerializeToString())
        return b"".join(parts)

    def _next_source(self, now: float) -> deque[Request] | None:
        """Returns the queue whose first request may be sent now."""
        session = self._session
        queue = session.queue
        if self.control and first_usable(self.control, now) is not None:
            return self.control
        is_full = len(session.in_flight) >= self._max_in_flight or self.bytes_in_flight >= _MAX_BYTES_IN_FLIGHT
        if is_full or session.pending_logins:
            return None
        source = session.resend
        if not source or (request := first_usable(source, now)) is None:
            source, request = queue.waiting, queue.peek(session, now)
            if request is None or session.is_retiring:
                return None
        if session.monitor.is_read_only:
            is_local = not (request.is_write or request.needs_leader or self._is_linearizable(request))
            return source if is_local and max(request.min_zxid, queue.main.zxid) <= session.zxid else None
        if request.is_write and not request.sequence and now >= session.monitor.valid_until:
            # If the session has expired, sending the write would only make its outcome unknown.
            return None
        return source

    def _is_linearizable(self, request: Request) -> bool:
        return request.linearizable or self._session.queue.syncs_requested > self._session.queue.syncs_done

    def _put_in_flight(self, request: Request) -> bytes:
        """Returns the encoded fields that precede the operation."""
        session = self._session
        queue = session.queue
        request.id = self._last_id = self._last_id + 1
        self.bytes_in_flight += len(request.operation)
        session.in_flight.append(request)
        header = _ID + varint(request.id)
        if request.is_control:
            return header
        queue.active = session
        if request.is_write:
            if not request.sequence:
                request.sequence = session.sequence = session.sequence + 1
            if request.lock_session_id:
                header += _LOCK_SESSION_ID + varint(request.lock_session_id)
            return header + _SEQUENCE + varint(request.sequence)
        if self._is_linearizable(request):
            request.syncs = queue.syncs_requested
            header += _LINEARIZABLE
        if request.next_write_sequence:
            # What the client has seen since that write is no lower bound for the read.
            header += _NEXT_WRITE_SEQUENCE + varint(request.next_write_sequence) + _MIN_ZXID + varint(request.min_zxid)
        elif request.min_zxid > session.zxid or queue.main.zxid > session.zxid:
            header += _MIN_ZXID + varint(max(request.min_zxid, queue.main.zxid))
        return header
