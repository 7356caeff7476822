"""The state that a session shares with its writer and its watches."""

from collections import deque
from collections.abc import Callable
from itertools import chain

from .._proto import coordination_pb2 as pb
from .monitor import Monitor
from .queue import Queue, Request, Sender


class SessionState(Sender):
    def __init__(self, queue: Queue, timeout: float, wake: Callable[[], None]) -> None:
        super().__init__(queue, wake)
        self.sequence = self.acknowledged = 0
        """The numbers of the last write that was sent, and of the last one that was answered."""
        self.zxid = 0
        self.monitor = Monitor()
        self.control: deque[Request] | None = None
        """The current connection's control requests that have not been sent. None while there is no connection."""
        self.pending_logins = 0
        """The logins on this connection that have no answer. Other requests wait for them."""
        self._timeout = timeout
        self.is_retiring = False
        """True if the session takes no more requests, and is replaced as soon as all earlier ones are answered."""

    @property
    def has_leader(self) -> bool:
        return self.control is not None and self.monitor.is_started and not self.monitor.is_read_only

    @property
    def has_writes(self) -> bool:
        """True if the session has sent a write that can still take effect."""
        return any(request.sequence for request in chain(self.in_flight, self.resend))

    def send_control(self, operation: pb.Request, on_answer: Callable[[pb.Answer], None] | None = None) -> None:
        """Sends a request ahead of the others, on this connection only."""
        assert self.control is not None
        request = Request(self, operation.SerializeToString())
        request.is_control = True
        if on_answer is not None:
            request.on_finish = lambda: on_answer(request.answer or pb.Answer(code=pb.ERROR_CODE_DATATOOLARGE))
        self.control.append(request)
        self.wake()
