"""The client and `connect`."""

import inspect
from collections.abc import Awaitable, Callable, Iterable
from types import TracebackType
from typing import Any

from .._arguments import checked_data, checked_duration, checked_int, checked_path, checked_wait
from .._conversion import encode_event_types
from .._core.cache import SubtreeMirror
from .._core.connection import Connection
from .._core.runtime import is_interrupting, log, now
from .._core.session import SessionKeeper
from .._core.watch import EventBuffer
from .._errors import BadArgumentsError, LockLostError
from .._proto import coordination_pb2 as pb
from .._proto.recipe_pb2 import HOLD_KIND_READ, HOLD_KIND_SEMAPHORE, HOLD_KIND_WRITE, HoldRequest
from .._recipes.barriers import MemberKeeper
from .._recipes.leader import LeaderMirror
from .._recipes.lock import LockKeeper
from .._recipes.registration import InstanceKeeper
from .._settings import Password, Tls, Token, resolve_settings
from .._types import Data, EventType, Holder, LockNaming, State
from ._bridge import checked_work, current_caller, finish, opener, state_reporter, wait, wait_directly
from ._coordination import Barrier, Membership, Queue
from ._handles import ABORT_WAIT, Lock, Registration, Session, Watch, close_after_writes
from ._history import History
from ._tree import Tree
from ._views import Cache, Discovery, Observer


def _hold_request(path: str, data: Data, naming: LockNaming = "curator", **fields: Any) -> HoldRequest:
    if naming not in ("curator", "kazoo"):
        raise ValueError(f"naming must be 'curator' or 'kazoo', not {naming!r}")
    return HoldRequest(path=checked_path(path), data=checked_data(data), kazoo_naming=naming == "kazoo", **fields)


class Client(Tree):
    """A thread-safe connection to a cluster, which fails over between replicas. Returned by `connect`.

    Requests take effect in the order of their calls, and each write exactly once. A call is retried for `timeout`
    seconds, by default the `timeout` of `connect`. A write then raises OutcomeUnknownError, and a read raises
    ConnectionLossError or OperationTimeoutError.

    A read never returns a state older than one that this client has seen. With `linearizable=True`, it also sees
    every write that any client has completed. With `min_zxid`, it sees at least the write with that zxid.
    """

    @property
    def cluster_id(self) -> str | None:
        """The ID of the cluster, or None if the cluster has none yet."""
        return self._connection.cluster_id

    @property
    def endpoint(self) -> str:
        """The endpoint that the next call uses."""
        return self._connection.main.endpoint or self._connection.endpoint

    @property
    def state(self) -> State:
        """The state of the session that owns the client's locks and registrations, or else of its main session.

        - `CONNECTED`: connected, and the leader has confirmed the session recently.
        - `CONNECTING`: between two replicas. Locks are still valid.
        - `SUSPENDED`: the session has not been confirmed for two thirds of its timeout. All locks are lost.
        - `CONNECTED_READ_ONLY` (requires `allow_read_only`): the replica has no leader. Reads may be stale.
        - `EXPIRED`: the session has ended. `CONNECTED` follows once the client has replaced it.
        - `AUTH_FAILED`: the cluster has ended the login or rejected the credentials. The client keeps trying.
        - `CLOSED`: the client was closed.
        """
        return self._connection.state(now())

    def add_state_listener(self, listener: Callable[[State], object]) -> Callable[[], None]:
        """Calls `listener` with each new `state`, in order. Returns a function that removes the listener.

        The blocking API calls it in a thread of its own, and the asyncio API on the current event loop. Its exceptions
        are logged.
        """
        if not callable(listener) or inspect.iscoroutinefunction(listener):
            raise TypeError("the listener must be a plain function that takes the new state")
        listeners = self._connection.listeners

        def call(state: State) -> None:
            try:
                if report in listeners:
                    listener(state)
            except Exception:
                log.exception("a state listener has failed")

        def remove() -> None:
            listeners.pop(report, None)
            report(None)

        listeners[report := state_reporter(call)] = None
        if self.state == "CLOSED":
            report(None)
        return remove

    @property
    def history(self) -> History:
        """Queries about the past, and undo."""
        return History(self._connection)

    @opener
    async def session(self, *, timeout: float | None = None) -> Session:
        """Opens a session for ephemeral znodes, and keeps it alive until it is closed."""
        keeper = SessionKeeper(self._connection, self._connection.settings.session_timeout)
        return await Session(keeper)._start(self._connection.deadline(timeout))

    @opener
    async def watch(
        self,
        path: str,
        *,
        recursive: bool = False,
        cursor: bytes | None = None,
        types: Iterable[EventType] = (),
        with_data: bool = False,
        with_previous_data: bool = False,
        timeout: float | None = None,
    ) -> Watch:
        """Watches a znode, which need not exist. Every change after this call returns is reported.

        Args:
            recursive: Also report changes to descendants.
            cursor: Resume from the cursor of an event, a watch or a subtree. Raises CompactedError if it is too old.
            types: The event types to report. Default: all.
            with_data: Include the new data and Stat in events.
            with_previous_data: Include the previous data in events.
            timeout: The limit for establishing the watch, which then resumes after outages of any length.
        """
        request = pb.WatchRequest(
            path=checked_path(path),
            recursive=recursive,
            start_cursor=cursor,
            types=encode_event_types(types),
            with_data=with_data,
            with_previous_data=with_previous_data,
        )
        return await Watch(EventBuffer(self._connection, request))._start(self._connection.deadline(timeout))

    @opener
    async def cache(self, path: str, *, timeout: float | None = None) -> Cache:
        """Loads a subtree, which need not exist, and keeps the copy up to date."""
        mirror = SubtreeMirror(self._connection, checked_path(path))
        return await Cache(mirror)._start(self._connection.deadline(timeout))

    @opener
    async def lock(
        self, path: str, *, data: Data = b"", naming: LockNaming = "curator", timeout: float | None = None
    ) -> Lock:
        """Acquires an exclusive lock, which is not reentrant. Callers are served in order.

        Raises BadArgumentsError if the calling thread or task would wait for a lock that it holds itself, or if the
        path is in use by a recipe of another library that would ignore this lock.

        Args:
            data: Describes this caller to others.
            naming: The library whose locks on the same path must wait for this one.
            timeout: Raise WaitTimeoutError after this many seconds; 0 tries once. Default: wait without a limit.
                If the cluster does not respond, the error can take up to 3 s longer.
        """
        return await self._acquire(_hold_request(path, data, naming), timeout)

    @opener
    async def read_lock(
        self, path: str, *, data: Data = b"", naming: LockNaming = "curator", timeout: float | None = None
    ) -> Lock:
        """Acquires a lock that is shared with other readers and excludes `write_lock`. See `lock`."""
        return await self._acquire(_hold_request(path, data, naming, kind=HOLD_KIND_READ), timeout)

    @opener
    async def write_lock(
        self, path: str, *, data: Data = b"", naming: LockNaming = "curator", timeout: float | None = None
    ) -> Lock:
        """Acquires a lock that excludes readers and other writers. See `lock`."""
        return await self._acquire(_hold_request(path, data, naming, kind=HOLD_KIND_WRITE), timeout)

    @opener
    async def semaphore(self, path: str, permits: int, *, data: Data = b"", timeout: float | None = None) -> Lock:
        """Acquires one of `permits` permits. If callers pass different numbers, the smallest applies. See `lock`."""
        if not 0 < checked_int("permits", permits) < 2**31:
            raise BadArgumentsError(f"permits must be from 1 to {2**31 - 1}, not {permits}", path)
        return await self._acquire(_hold_request(path, data, kind=HOLD_KIND_SEMAPHORE, permits=permits), timeout)

    @opener
    async def campaign(
        self, path: str, data: Data = b"", *, naming: LockNaming = "curator", timeout: float | None = None
    ) -> Lock:
        """Waits until this caller is the leader of an election. Observers see `data`. See `lock`."""
        return await self._acquire(_hold_request(path, data, naming, election=True), timeout)

    async def lead[T](
        self,
        path: str,
        function: Callable[[Lock], Awaitable[T]],
        data: Data = b"",
        *,
        naming: LockNaming = "curator",
        timeout: float | None = None,
    ) -> T:
        """Campaigns, and calls `function` with the leadership. Resigns when it returns, and returns its result.

        If the leadership is lost first, `function` must stop, and is called again after a new campaign. With asyncio,
        the loss cancels it. The client never resigns before `function` has ended. `timeout` applies to each
        campaign.
        """
        if not callable(function):
            raise TypeError("pass the function that does the leader's work after the path, and then the data")
        work, request = checked_work(function), _hold_request(path, data, naming, election=True)
        leadership = await self._acquire(request, timeout)
        while True:
            try:
                async with leadership:
                    return await work(leadership)
            except LockLostError:
                if leadership._resource.loss() is None:
                    raise
            leadership = await self._acquire(request, timeout, is_established=True)

    @opener
    async def observe(self, path: str, *, timeout: float | None = None) -> Observer:
        """Follows the leader of an election without taking part in it."""
        mirror = LeaderMirror(self._connection, checked_path(path))
        return await Observer(mirror)._start(self._connection.deadline(timeout))

    async def leader(self, path: str, *, timeout: float | None = None) -> Holder | None:
        """Returns the current leader of an election, or else the oldest instance registered there, or else None."""
        deadline = self._connection.deadline(timeout)
        mirror = LeaderMirror(self._connection, checked_path(path))
        await self.sync(timeout=timeout)
        async with await Observer(mirror)._start(deadline) as observer:
            return observer.leader

    @opener
    async def register(self, path: str, data: Data = b"", *, timeout: float | None = None) -> Registration:
        """Registers an instance of the service at `path`, until the registration or the client is closed.

        If the cluster does not respond, the error can take about a second longer than `timeout`.
        """
        keeper = InstanceKeeper(self._connection, checked_path(path), checked_data(data))
        return await Registration(keeper)._start(self._connection.deadline(timeout))

    @opener
    async def discover(self, path: str, *, timeout: float | None = None) -> Discovery:
        """Loads the instances of the service at `path`, and keeps the list up to date."""
        mirror = SubtreeMirror(self._connection, checked_path(path), children_only=True)
        return await Discovery(mirror)._start(self._connection.deadline(timeout))

    def queue(self, path: str) -> Queue:
        """Returns the work queue at a path, which need not exist."""
        return Queue(self._connection, checked_path(path))

    def barrier(self, path: str) -> Barrier:
        """Returns the barrier at a path."""
        return Barrier(self._connection, checked_path(path))

    @opener
    async def double_barrier(self, path: str, members: int, *, timeout: float | None = None) -> Membership:
        """Waits until `members` callers have arrived. Leaving the block waits until all of them have left theirs.

        A member that crashes counts as having left. `timeout` applies to each of the two waits; see `lock`.
        """
        if checked_int("members", members) < 1:
            raise ValueError(f"members must be at least 1, not {members}")
        keeper = MemberKeeper(self._connection, checked_path(path), checked_wait(timeout), members)
        return await Membership(keeper)._start(keeper.deadline)

    async def close(self) -> None:
        """Waits for pipelined writes, ends every other call, and releases all locks, registrations and sessions.

        It waits for the writes for at most the `timeout` of `connect`, or for 1 s while an exception is being handled,
        and in a finalizer or a signal handler. The rest takes about 3 s at most.

        Locks count as lost at once. Locks and registrations are released only after the `with` blocks of all locks and
        the functions of `lead` have ended. If that takes more than 1 s, the call returns, and the release follows.

        Raises:
            OutcomeUnknownError: Writes of the pipeline or of coroutines got no answer, and their calls had not raised
                that before the close.
        """
        if not self._scope.detached:
            await self._close(is_interrupting())

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if not self._scope.detached:
            await self._close(error is not None)

    async def _close(self, is_hurried: bool) -> None:
        await close_after_writes(self._scope, self._connection.drain, self._connection.close, is_hurried)

    async def _acquire(self, request: HoldRequest, timeout: float | None, is_established: bool = False) -> Lock:
        keeper = LockKeeper(self._connection, request, checked_wait(timeout), current_caller())
        keeper.is_established = is_established
        lock = Lock(keeper)
        self._scope.check_usable()
        try:
            await wait_directly(keeper.send_first_call(), keeper.deadline - now())
            if keeper.is_held_at_once():
                if (read := self._connection.start_catch_up(keeper.deadline)) is not None:
                    await finish(read)
                if (read is None or (read.answer is not None and not read.answer.code)) and keeper.grant():
                    keeper.begin_use()
                    return lock
        except BaseException:
            await lock._close(ABORT_WAIT)
            raise
        return await lock._start(keeper.deadline)


@opener
async def connect(
    endpoints: str | Iterable[str] | None = None,
    *,
    chroot: str | None = None,
    cluster_id: str | None = None,
    client_name: str | None = None,
    user: str | None = None,
    password: Password | None = None,
    token: Token | None = None,
    auth: Iterable[str] = (),
    tls: Tls | None = None,
    timeout: float = 30,
    connect_timeout: float = 10,
    session_timeout: float = 10,
    allow_read_only: bool = False,
) -> Client:
    """Connects to a cluster, and verifies the cluster ID and the credentials.

    Args:
        endpoints: `host:port` addresses, as a list or separated by commas. If omitted, the endpoints, chroot,
            cluster ID, client name, credentials and TLS settings default to the `GROVE_*` variables of the `grove`
            command.
        chroot: The znode that this client sees as `/`. It can also follow the endpoints: `a:7411,b:7411/app`.
        cluster_id: Refuse replicas of any other cluster. Default: the cluster that responds first.
        client_name: The name that `grove sessions`, `grove holders`, `grove top` and the console show for this client.
            It is not an identity, and only its first 128 characters are sent. Default: the host, program and process
            ID, such as `web-1/server.py[4711]`.
        user: The user name that goes with `password`.
        password: The password, or a function that returns the current one. The function runs in a background thread,
            before each new session and after the cluster has rejected a login.
        token: A bearer token, or a function that returns the current one. The function runs in a background thread,
            every few seconds while the client is in use, and after the cluster has rejected a token.
        auth: Further credentials, such as `"digest:USER:PASSWORD"`.
        tls: TLS settings. Without them, all traffic is unencrypted, including credentials.
        timeout: Seconds for which a call is retried, unless it has its own `timeout`. The time that a slow link
            takes to carry messages does not count.
        connect_timeout: Seconds for which `connect` waits for a replica.
        session_timeout: Seconds without contact after which the client's sessions, locks and registrations expire.
            The server clamps the value, by default to between 4 and 40.
        allow_read_only: Allow reads from a replica that has no leader, which can be stale without a bound. By default,
            reads wait for a leader, like writes.

    Raises:
        ConnectionLossError, AuthFailedError, TlsError or WrongClusterError. RuntimeError under eventlet, and in a
        process whose parent had an open client at fork().
    """
    checked_duration("connect_timeout", connect_timeout)
    settings = resolve_settings(
        endpoints,
        chroot=chroot,
        cluster_id=cluster_id,
        client_name=client_name,
        user=user,
        password=password,
        token=token,
        auth=auth,
        tls=tls,
        timeout=timeout,
        session_timeout=session_timeout,
        allow_read_only=allow_read_only,
    )
    connection = Connection(settings)
    client = Client(connection)
    try:
        await wait(connection.scope.submit(connection.open(connect_timeout)))
    except BaseException:
        await client.close()
        raise
    return client
