"""Carries requests across connections: in order, with each write applied once, and without going back in time."""

from collections import deque
from collections.abc import Callable, Iterable
from itertools import chain

from .._errors import (
    ConnectionLossError,
    GroveError,
    ReadOvertakenError,
    SessionExpiredError,
    error_for_number,
)
from .._proto import coordination_pb2 as pb
from .._types import State
from .queue import Queue, Request, without_withdrawn
from .state import SessionState
from .watches import Watches
from .writer import Writer

_NOT_EXECUTED = (pb.ERROR_CODE_GAP, pb.ERROR_CODE_SESSIONMOVED, pb.ERROR_CODE_CONNECTIONLOSS)
_NOT_SYNCED = (pb.ERROR_CODE_THROTTLEDOP, pb.ERROR_CODE_BADARGUMENTS)
_OVERTAKEN = "the session expired before the read was answered, and a later write may have been applied"
_READ_ONLY_AFTER = 2
"""The number of failed connections after which `allows_read_only` accepts a replica without a leader."""


class RetirementError(ConnectionLossError):
    """Ends the connection of a session that is due to be replaced. The replica is not at fault."""


class Session(SessionState):
    """A connection lasts from `connect` to `disconnect`. An error from `receive` or `tick` requires a `disconnect`."""

    def __init__(
        self,
        queue: Queue,
        timeout: float,
        credentials: Iterable[tuple[str, str]],
        renewable: bool,
        wake: Callable[[], None],
    ) -> None:
        """A renewable session continues as a new one after it has expired."""
        super().__init__(queue, timeout, wake)
        self.id = 0
        self.secret = b""
        self.watches = Watches(self)
        self.token: str | None = None
        self.is_ready = False
        """True if the session is connected to a replica that has a leader, and has logged in."""
        self.is_closing = False
        """True if an operator has closed the session, which only waits for its expiry."""
        self.on_loss: Callable[[GroveError], None] = lambda _: None
        """Called when the session's ephemeral znodes can no longer be relied on."""
        self.on_state: Callable[[float], None] = lambda _: None
        """Called with the current time whenever `state` may have changed."""
        self._has_expired = self._is_login_refused = False
        self.allows_read_only = False
        self.owns_znodes = False
        """True for the session of the recipes."""
        self.is_holder: Callable[[], bool] = lambda: not renewable
        """Returns whether the session is explicit, or has a znode that a recipe still wants."""
        self.monitor.may_hold_locks = not renewable
        self._credentials = list(credentials)
        self._missing = list(self._credentials)
        """The credentials that the session has not logged in with yet. The cluster keeps accepted identities."""
        self._renewable = renewable
        self._failures = 0
        self._is_restore_sent = False
        self._writer: Writer | None = None

    @property
    def bytes_in_flight(self) -> int:
        return 0 if self._writer is None else self._writer.bytes_in_flight

    def state(self, now: float) -> State:
        """Safe in any thread."""
        if self.ended is not None:
            return "CLOSED"
        if self._is_login_refused:
            return "AUTH_FAILED"
        if self._has_expired:
            return "EXPIRED"
        if self._writer is not None and self.monitor.is_read_only:
            return "CONNECTED_READ_ONLY"
        if self.monitor.timeout and now >= self.monitor.valid_until:
            return "SUSPENDED"
        # A planned replacement is not reported.
        return "CONNECTED" if self.has_leader or isinstance(self.last_error, RetirementError) else "CONNECTING"

    def retire(self, reason: GroveError) -> None:
        self.is_retiring = True
        self.on_loss(reason)
        self.wake()

    def end_login(self, reason: GroveError, now: float) -> None:
        """Records that the cluster does not accept the login of the session, which must be disconnected."""
        self._is_login_refused = True
        self.retire(reason)
        self.on_state(now)

    def set_credentials(self, credentials: Iterable[tuple[str, str]]) -> None:
        """Applies to later sessions, and to this one unless it has logged in. The session must be disconnected."""
        previous, self._credentials = self._credentials, list(credentials)
        tokens = [each for each in self._missing if each not in previous]
        if not self.id or tokens != self._missing:
            self._missing = self._credentials + tokens

    def set_token(self, token: str | None) -> None:
        """Logs in with a bearer token before further requests are sent."""
        if token is None or token == self.token:
            return
        self._missing = [each for each in self._missing if each != ("bearer", self.token)] + [("bearer", token)]
        self.token = token
        if self._writer is not None and self.monitor.is_started:
            self._log_in(("bearer", token))

    def connect(self, max_frame_bytes: int, max_requests: int, now: float) -> pb.CloseSessionRequest | None:
        """Returns the request that closes the previous session, if the new connection replaces it."""
        closing = None
        if self.id and self.is_retiring and not self.has_writes:
            closing = pb.CloseSessionRequest(session_id=self.id, session_secret=self.secret)
            self._start_over()
        start = pb.SessionRequest(event_cursors=True)
        read_only = self.allows_read_only and self._failures >= _READ_ONLY_AFTER
        if self.id:
            start.attach.CopyFrom(
                pb.AttachSession(
                    session_id=self.id,
                    session_secret=self.secret,
                    last_zxid_seen=self.queue.main.zxid,
                    allow_read_only=read_only,
                )
            )
        else:
            self.is_retiring = False
            start.open.CopyFrom(pb.OpenSession(timeout_ms=round(self._timeout * 1000), allow_read_only=read_only))
        self._writer = Writer(self, start.SerializeToString(), max_frame_bytes, max_requests)
        self.control = self._writer.control
        self.monitor.connect(now)
        self.pending_logins = 0
        return closing

    def next_frame(self, now: float) -> bytes:
        """Returns the next encoded `pb.SessionRequest`. Call it until the result is empty."""
        if self.is_retiring and self.monitor.is_started and not self.is_busy:
            raise RetirementError("the session is being replaced")
        return b"" if self._writer is None else self._writer.next_frame(now)

    def disconnect(self, error: GroveError, now: float) -> None:
        self._writer, self.control, self.last_error = None, None, error
        self.is_ready = self._is_restore_sent = self.watches.is_restored = False
        self._failures += not isinstance(error, RetirementError)
        unanswered = chain(self.in_flight, self.resend)
        self.resend = deque(request for request in unanswered if not request.is_control and not request.is_withdrawn())
        self.in_flight = deque()
        next_write = 0
        for request in reversed(self.resend):
            next_write = request.sequence or next_write
            if request.is_ordered and not request.is_write:
                request.next_write_sequence = next_write
        self.queue.peek(None, now)
        if not isinstance(error, SessionExpiredError):
            self.on_state(now)

    def unfinished(self) -> list[Request]:
        requests = chain(self.in_flight, self.resend, self.queue.waiting)
        return [each for each in requests if each.session is self and not each.is_control and not each.finished]

    def fail(self, error: GroveError, now: float, requests: list[Request] | None = None) -> None:
        """Completes the watches and `requests` (default: all) with an error. Without others, the session is dormant."""
        if self.owns_znodes:
            # Nothing renews the session from now on, and a create without an answer may have left a znode.
            self.retire(error)
        self.watches.end_started(error)
        for request in self.unfinished() if requests is None else requests:
            request.finish(None, error)
        self.resend = without_withdrawn(self.resend, now)
        self.dormant = not self.unfinished()
        self.on_state(now)
        self.queue.peek(None, now)

    def end(self, error: GroveError, now: float) -> None:
        """Like `fail`, and also fails all later requests. Other sessions wait for its writes until `expire`."""
        self.ended = self.ended or error
        self.fail(self.ended, now)

    def expire(self, error: GroveError, now: float) -> None:
        """Records that the cluster has ended the session, which must be disconnected. None of its writes can follow."""
        self.on_loss(error)
        for request in self.resend:
            if request.sequence:
                request.finish(None, error)
                request.is_settled = True
            elif request.next_write_sequence:
                # The position of the later write was known only to the session.
                request.finish(None, ReadOvertakenError(_OVERTAKEN))
        self.resend = deque(request for request in self.resend if not request.finished)
        if self._renewable:
            self._start_over()
        else:
            self.end(error, now)
        self._has_expired = True
        self.on_state(now)
        # The next read must see the writes that did take effect.
        self.queue.main.require_sync()
        self.queue.peek(None, now)

    def tick(self, now: float, has_calls: bool = False) -> None:
        """Gives up overdue requests, and checks the connection. It must be called about every TICK_INTERVAL.

        `has_calls` is True if unary calls wait on the connection, and rely on its pings.
        """
        self.on_state(now)
        queue = self.queue
        is_waited_on = self.is_busy or bool(queue.waiting)
        if is_waited_on:
            without_withdrawn(self.in_flight, now)
            self.resend = without_withdrawn(self.resend, now)
            queue.waiting = without_withdrawn(queue.waiting, now)
            queue.peek(None, now)
        if self._writer is not None:
            self.monitor.tick(self._writer.bytes_in_flight, is_waited_on or has_calls or self.watches.bytes > 0, now)
            if self.monitor.is_ping_due:
                self.wake()
            if self.monitor.is_congested(now):
                queue.main.note_congestion(now)

    def needs_keep_alive(self, now: float) -> bool:
        return self._writer is not None and self.id != 0 and self.ended is None and self.monitor.needs_keep_alive(now)

    def needs_renewal_everywhere(self, is_renewing: bool, now: float) -> bool:
        """Returns whether KeepAlive must be called at every endpoint, whatever the state of the connection."""
        is_wanted = self.id != 0 and self.ended is None and not self.is_retiring and not self.dormant
        return is_wanted and self.monitor.is_aging(is_renewing, now) and self.is_holder()

    def receive(self, frame: pb.SessionResponse, now: float) -> None:
        self.monitor.last_frame = now
        for item in frame.items:
            kind = item.WhichOneof("item")
            if kind == "answer":
                self._answer(item.answer)
            elif kind == "event":
                self._observe(item.event.zxid)
                self.watches.dispatch(item.event)
            elif kind == "pong":
                self._observe(item.pong.zxid)
                self.watches.advance(item.pong.zxid)
                self.monitor.pong(item.pong, now)
            elif kind == "bookmark":
                self.watches.advance(item.bookmark.zxid)
                if item.bookmark.access_changed:
                    self.watches.access_changed()
            elif kind == "started":
                self._start(item.started, now)
            elif kind == "ended":
                self.is_closing |= item.ended.cause == "SESSION_CLOSING"
                # Only this client has the secret, so SESSIONMOVED means that one of its own attaches took effect late.
                code = item.ended.code if item.ended.code not in (0, *_NOT_EXECUTED) else pb.ERROR_CODE_CONNECTIONLOSS
                raise error_for_number(code, item.ended.message)
        if self.watches.at_end_of_zxid and self.watches.is_restored:
            if frame.items and frame.items[-1].HasField("event"):
                self.watches.end_zxid()
            else:
                # A bookmark for the previous zxid means that more events may follow. If none do, the pong shows that.
                self.monitor.ensure_ping(now)
        if self.resend or self.queue.waiting or self.is_retiring or self.monitor.is_ping_due:
            self.wake()
        if (side := self.queue.side) is not None and side.waiting:
            if side.waiting[0].awaited:
                self.queue.side_waited = now
            side.peek(None, now)

    def _start_over(self) -> None:
        self.id, self.secret, self.sequence, self.acknowledged = 0, b"", 0, 0
        self.is_closing = False
        self._missing = self._credentials + ([] if self.token is None else [("bearer", self.token)])

    def _observe(self, zxid: int) -> None:
        if zxid > self.zxid:
            self.zxid = zxid
            self.queue.main.zxid = max(self.queue.main.zxid, zxid)

    def _start(self, started: pb.SessionStarted, now: float) -> None:
        if started.read_only and started.zxid < self.queue.main.zxid:
            raise ConnectionLossError("the replica has no leader, and is behind the state that the client has seen")
        self._observe(started.zxid)
        self.monitor.start(started, now)
        self._is_login_refused = False
        if self._writer is not None and started.max_frame_bytes:
            self._writer.max_frame_bytes = started.max_frame_bytes
        if not started.read_only:
            self._failures, self.last_error, self._has_expired = 0, None, False
            if not self.id:
                self.id, self.secret = started.session_id, started.session_secret
        self.on_state(now)
        for credential in self._missing:
            self._log_in(credential)
        self._restore_if_logged_in()

    def _log_in(self, credential: tuple[str, str]) -> None:
        """Sends a credential without a sequence number, which a replica without a leader accepts too."""

        def on_answer(answer: pb.Answer) -> None:
            if answer.code:
                raise error_for_number(answer.code, answer.message)
            self.pending_logins -= 1
            if not self.monitor.is_read_only:
                self._missing = [each for each in self._missing if each != credential]
            self.watches.access_changed()
            self._restore_if_logged_in()

        self.pending_logins += 1
        message = pb.Credential(scheme=credential[0], credential=credential[1].encode())
        self.send_control(pb.Request(add_auth=pb.AddAuthRequest(credential=message)), on_answer)

    def _restore_if_logged_in(self) -> None:
        if not self.pending_logins and not self._is_restore_sent:
            self._is_restore_sent, self.is_ready = True, not self.monitor.is_read_only
            self.watches.restore()

    def _answer(self, answer: pb.Answer) -> None:
        if not self.in_flight or self.in_flight[0].id != answer.id or self._writer is None:
            raise ConnectionLossError(f"the replica answered request {answer.id} out of order")
        code, zxid = answer.code, answer.zxid
        if code in _NOT_EXECUTED:
            raise ConnectionLossError(f"the replica did not execute a request ({error_for_number(code).code})")
        if code == pb.ERROR_CODE_SESSIONEXPIRED:
            raise error_for_number(code, answer.message)
        request = self.in_flight.popleft()
        self._writer.bytes_in_flight -= len(request.operation)
        if request.sequence:
            self.acknowledged, request.is_settled = request.sequence, True
        elif request.syncs and code not in _NOT_SYNCED:
            self.queue.syncs_done = max(self.queue.syncs_done, request.syncs)
        self.monitor.was_used = True
        self._observe(zxid)
        self.watches.advance(zxid)
        if code == pb.ERROR_CODE_READOVERTAKEN:
            request.finish(None, ReadOvertakenError(answer.message))
        request.finish(answer)
