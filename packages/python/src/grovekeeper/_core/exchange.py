"""One request on a session, from its submission to its answer or exception."""

import asyncio
import copy
import math
import random
from collections.abc import Callable, Sequence
from contextvars import ContextVar
from functools import partial

from .. import _errors as errors
from .._chroot import Chroot
from .._proto import coordination_pb2 as pb
from .._session.queue import Request
from .retries import UNAVAILABLE
from .runtime import now
from .session_stream import SessionStream
from .wakeups import wakeable_future

_RETRIED = (pb.ERROR_CODE_THROTTLEDOP, pb.ERROR_CODE_NOTREADONLY)

on_refusal: ContextVar[Callable[[errors.GroveError | None], None]] = ContextVar("on_refusal", default=lambda _: None)
"""Receives each refusal that the current task outwaits, and None once the repeated request is no longer refused."""


class Exchange(Request):
    parts: Sequence[str] = ()
    """The paths of the operations of a multi."""
    allows_missing = False
    """Makes NONODE a result instead of an error."""
    retries = 0

    def __init__(self, stream: SessionStream, operation: pb.Request, path: str, is_write: bool, deadline: float):
        self.session = stream.core
        self.operation = operation.SerializeToString()
        self.is_write = is_write
        self.deadline = deadline
        self.stream = stream
        self.path = path

    def give_up(self) -> None:
        self.deadline = -math.inf

    def notify_on_finish(self, callback: Callable[[], None]) -> None:
        """The caller must check `finished` afterwards, because the request may have finished already."""
        earlier = self.on_finish
        self.on_finish = callback if earlier is None else lambda: [each() for each in (earlier, callback)]

    def future(self) -> asyncio.Future[None]:
        """Returns a future of the running loop that is resolved when the request has finished."""
        future, wake = wakeable_future()
        self.notify_on_finish(wake)
        if self.finished:
            future.set_result(None)
        return future

    def outcome(self) -> pb.Answer:
        """Returns the answer of a finished request, or raises its error."""
        answer = self.answer
        if answer is None:
            raise self._failure()
        if answer.code and not (self.allows_missing and answer.code == pb.ERROR_CODE_NONODE):
            # The replica's message for LOCKEXPIRED names a field of the protocol.
            message = "" if answer.code == pb.ERROR_CODE_LOCKEXPIRED else answer.message
            error = errors.error_for_number(answer.code, message, self.path)
            error.zxid, error.retry_after = answer.zxid, answer.retry_after_ms / 1000
            error.part = next((index for index, part in enumerate(answer.multi.results) if part.code), None)
            if error.part is not None:
                error.path = self.parts[error.part]
            raise error
        return answer

    def retry_delay(self) -> float | None:
        """Returns when to repeat a request that the replica has refused for now, or None if it is not repeated."""
        if self.answer is None or self.answer.code not in _RETRIED:
            return None
        backoff = min(1.0, 0.05 * 2 ** min(self.retries, 5)) * random.uniform(0.5, 1)
        delay = max(self.answer.retry_after_ms / 1000, backoff)
        return delay if now() + delay < self.session.queue.due(self.deadline) else None

    async def await_retry(self) -> bool:
        """Returns True after `retry_delay`, or False if the request is not repeated."""
        if (delay := self.retry_delay()) is None:
            if self.retries:
                on_refusal.get()(None)
            return False
        try:
            self.outcome()
        except errors.GroveError as refusal:
            on_refusal.get()(refusal)
        await asyncio.sleep(delay)
        return True

    def again(self) -> Exchange:
        """Returns a copy that can be submitted."""
        repeated = copy.copy(self)
        repeated.finished, repeated.is_settled, repeated.answer, repeated.on_finish = False, False, None, None
        repeated.sequence, repeated.retries = 0, self.retries + 1
        repeated.next_write_sequence = 0
        return repeated

    def _failure(self) -> errors.GroveError:
        error = copy.copy(self.error or errors.OperationTimeoutError("no replica responded in time"))
        if self.given_up and isinstance(error, errors.SessionExpiredError):
            error = errors.ConnectionLossError("no replica responded in time")
        error.path = self.path
        if not (self.sequence or (self.is_write and isinstance(error, UNAVAILABLE))):
            return error
        advice = "a later read by this client shows the final outcome"
        if isinstance(error, errors.ClosedError):
            advice = "it is final once the session is closed or has expired"
        cause = error.detail or error.code
        unknown = errors.OutcomeUnknownError(f"the outcome of the write is unknown ({cause}); {advice}", self.path)
        unknown.__cause__ = error
        return unknown


class RootedExchange(Exchange):
    """The exchange of a client with a chroot."""

    def __init__(
        self, chroot: Chroot, stream: SessionStream, operation: pb.Request, path: str, is_write: bool, deadline: float
    ) -> None:
        super().__init__(stream, chroot.request(operation), path, is_write, deadline)
        self._chroot = chroot

    def finish(self, answer: pb.Answer | None, error: errors.GroveError | None = None) -> None:
        if answer is not None:
            self._chroot.response(answer)
        super().finish(answer, error)

    def outcome(self) -> pb.Answer:
        try:
            return super().outcome()
        except errors.GroveError as error:
            self._chroot.explain(error)
            raise


def exchange_factory(chroot: Chroot | None) -> Callable[[SessionStream, pb.Request, str, bool, float], Exchange]:
    """Returns the constructor of a client's exchanges."""
    return Exchange if chroot is None else partial(RootedExchange, chroot)
