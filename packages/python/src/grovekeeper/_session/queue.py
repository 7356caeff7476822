"""Requests, and their order across the sessions of one client."""

import math
from collections import deque
from collections.abc import Callable
from itertools import chain

from .._errors import GroveError
from .._proto import coordination_pb2 as pb
from .monitor import PAUSE

TRY_TIMEOUT = 2.0
"""Seconds that the cluster has to respond to a recipe, however short the wait for other clients is."""


class DefaultDeadline(float):
    """A deadline that the caller has not chosen. It does not count the time that a slow link takes; see `Queue.due`."""

    __slots__ = ("congestion",)
    congestion: float
    """The value of `Queue.congestion` when the deadline was set."""


class RecipeDeadline(float):
    """A deadline that does not pass while the recipe waits for earlier writes of its client that make progress."""

    __slots__ = ()


class Sender:
    """The part of a session that its requests and the queue use."""

    def __init__(self, queue: Queue, wake: Callable[[], None]) -> None:
        self.queue = queue
        self.wake = wake
        """Called if `next_frame` may have a frame, or if `dormant` has become False."""
        self.last_error: GroveError | None = None
        """Why the last connection ended. None while the session is connected."""
        self.dormant = False
        """True if the session needs no connection, because it has failed and has had no request since."""
        self.ended: GroveError | None = None
        self.in_flight: deque[Request] = deque()
        self.resend: deque[Request] = deque()
        """The requests that an earlier connection has left unanswered."""

    @property
    def is_busy(self) -> bool:
        return bool(self.in_flight or self.resend)

    def resume(self) -> None:
        self.dormant = False
        self.wake()


class Request:
    """One operation, which must not be submitted twice. The class attributes are defaults."""

    linearizable = False
    min_zxid = 0
    needs_leader = False
    """Keeps a read from being served by a replica that has no leader."""
    follows_writes = False
    """Makes a read in a `SideQueue` wait like a write."""
    is_control = False
    """Marks a request that belongs to one connection, and is not resent."""
    is_ordered = False
    """True if the caller may issue further requests before this one has finished, and relies on their order."""
    next_write_sequence = 0
    """For an ordered read that is resent: the sequence number of the first write that was sent after it, if any."""
    on_finish: Callable[[], object] | None = None
    finished = False
    answer: pb.Answer | None = None
    error: GroveError | None = None
    """Why there is no answer. If `given_up` is set, this is the session's last error, if any."""
    given_up = False
    id = 0
    sequence = 0
    """Not 0 once a write has been sent. Without an answer, it may then have been applied."""
    is_settled = False
    """True once a write that was sent can no longer take effect."""
    syncs = 0
    lock_session_id = 0
    """The cluster refuses the write if this session has ended. 0 if the client held no lock when the write began."""
    lock_epoch: object = None
    """See `HeldLocks`."""
    on_drop: Callable[[Request], None] | None = None
    is_dropped = False
    """`on_drop` is called if there is no answer. See `DroppedWrites`."""
    awaited: list[Request]
    """For a write in a `SideQueue`: the earlier writes of the main queue that may still take effect."""

    def __init__(self, session: Sender, operation: bytes, is_write: bool = False, deadline: float = math.inf) -> None:
        self.session = session
        self.operation = operation
        """An encoded `pb.Request` that has only its operation set."""
        self.is_write = is_write
        self.deadline = deadline
        """Any thread may lower the deadline in order to give the request up."""

    def finish(self, answer: pb.Answer | None, error: GroveError | None = None) -> None:
        """A write that was sent keeps its place, so every later request is executed after its outcome is final."""
        if not self.finished:
            self.answer, self.error = answer, error
            if answer is None and self.on_drop is not None:
                self.on_drop(self)
            # Another thread may set `on_finish` and then check `finished`, so the order matters.
            self.finished = True
            if self.on_finish is not None:
                self.on_finish()

    @property
    def can_take_effect(self) -> bool:
        """For a write: False once its outcome is final."""
        return not self.is_settled and (self.sequence > 0 or not self.finished)

    def is_withdrawn(self, now: float = -math.inf) -> bool:
        """Gives up an overdue request. Returns True if it can be dropped without a gap in the sequence numbers."""
        if now >= self.deadline and not self.finished and now >= self.session.queue.due(self.deadline):
            self.given_up = True
            self.finish(None, self.session.last_error)
        return self.finished and not self.sequence


def first_usable(requests: deque[Request], now: float) -> Request | None:
    """Drops withdrawn requests from the head, and returns the first other request."""
    while requests:
        if not requests[0].is_withdrawn(now):
            return requests[0]
        requests.popleft()
    return None


def without_withdrawn(requests: deque[Request], now: float) -> deque[Request]:
    # A callback may append to the queue, so the requests are given up before it is rebuilt.
    for request in [request for request in requests if now >= request.deadline]:
        request.is_withdrawn(now)
    return deque([request for request in requests if not request.finished or request.sequence])


class Queue:
    """Orders the requests of several sessions of one client. Only one session at a time has requests outstanding."""

    def __init__(self) -> None:
        self.main = self
        """The queue that has the client's zxid, pending syncs and congestion."""
        self.side: SideQueue | None = None
        self.zxid = 0
        """The highest zxid that the client has seen. No read is served from an older state."""
        self.waiting: deque[Request] = deque()
        """The requests that have never been sent."""
        self.active: Sender | None = None
        """The session that took the last request."""
        self.syncs_requested = 0
        self.syncs_done = 0
        self.congestion = 0.0
        """The total time for which a slow link has delayed the answers of a responsive replica."""
        self._congested = -math.inf
        self.side_waited = -math.inf
        """When a frame last arrived while a write of the side queue was waiting for this queue."""

    def note_congestion(self, now: float) -> None:
        """Counts the tick that ends now, once for all sessions."""
        self.congestion += min(now - self._congested, PAUSE)
        self._congested = now

    def default_deadline(self, time: float) -> float:
        deadline = DefaultDeadline(time)
        deadline.congestion = self.congestion
        return deadline

    def due(self, deadline: float) -> float:
        """Returns the time at which a deadline currently passes."""
        if isinstance(deadline, DefaultDeadline):
            return deadline + self.main.congestion - deadline.congestion
        if isinstance(deadline, RecipeDeadline):
            return max(deadline, self.main.side_waited + TRY_TIMEOUT)
        return deadline

    def submit(self, request: Request) -> None:
        session, active = request.session, self.active
        if session.ended is not None:
            request.finish(None, session.ended)
            return
        self.waiting.append(request)
        if session.dormant:
            session.resume()
        if active is not session and active is not None and active.dormant and active.is_busy:
            active.resume()

    def require_sync(self) -> None:
        """Makes the next read linearizable, after a call that reports no zxid."""
        self.syncs_requested += 1

    def unsettled_writes(self) -> list[Request]:
        """Returns the writes that can still take effect."""
        sent = () if self.active is None else chain(self.active.in_flight, self.active.resend)
        return [request for request in chain(sent, self.waiting) if request.is_write and not request.is_withdrawn()]

    def peek(self, session: Sender | None, now: float) -> Request | None:
        """Returns the next request if `session` may send it. If another session may, wakes that session."""
        request, active = first_usable(self.waiting, now), self.active
        if request is None or (active is not request.session and active is not None and active.is_busy):
            return None
        if request.session is session:
            return request
        request.session.wake()
        return None


class SideQueue(Queue):
    """Its writes follow the earlier writes of the main queue, but no request of the main queue waits for it."""

    def __init__(self, main: Queue) -> None:
        super().__init__()
        self.main, main.side = main, self

    def submit(self, request: Request) -> None:
        request.awaited = self.main.unsettled_writes() if request.is_write or request.follows_writes else []
        super().submit(request)

    def peek(self, session: Sender | None, now: float) -> Request | None:
        request = first_usable(self.waiting, now)
        while request is not None and request.awaited:
            if (write := request.awaited[-1]).can_take_effect:
                # Only a connection can settle the write.
                if write.session.dormant and write.session.ended is None:
                    write.session.resume()
                return None
            request.awaited.pop()
        return super().peek(session, now)
