"""Calls that return without waiting for their results."""

from collections.abc import Callable, Iterable
from typing import Any

from .. import op
from .._arguments import checked_condition, checked_data, checked_flag, checked_path
from .._conversion import encode_acl, stat_of
from .._core.connection import Connection
from .._core.exchange import Exchange
from .._proto import coordination_pb2 as pb
from .._transactions import checked_operations, result_of, session_of
from .._types import Acl, Data, PutResult, Stat, WriteResult, Znode
from ._bridge import CALLS_OVERLAP, finish, sleep, wait_for_capacity
from ._handles import Session


class Pending[T]:
    """The future result of a call of a `Pipeline`."""

    def __init__(
        self, connection: Connection, exchange: Exchange, decode: Callable[[pb.Answer], T], _is_ordered: bool = True
    ) -> None:
        exchange.is_ordered = _is_ordered
        self._connection = connection
        self._exchange = exchange
        self._decode = decode
        wait_for_capacity(connection)
        connection.submit(exchange)

    async def result(self) -> T:
        """Returns the result or raises the error, within the call's `timeout`. An interruption gives the call up."""
        if not self._exchange.finished:
            await finish(self._exchange)
        return await self._deliver(self._exchange)

    async def _repeated(self) -> T:
        """Like `result`, but repeats a throttled request, provided that it then overtakes no later one."""
        self._connection.mark_awaited(self._exchange, CALLS_OVERLAP)
        while True:
            exchange = self._exchange
            if not exchange.finished:
                await finish(exchange)
            if (delay := exchange.retry_delay()) is None or not self._may_repeat():
                break
            await sleep(delay)
            if not self._may_repeat():
                break
            self._exchange = exchange.again()
            self._connection.submit(self._exchange)
        return await self._deliver(exchange)

    async def _deliver(self, exchange: Exchange) -> T:
        connection = self._connection
        if exchange.is_dropped:
            connection.dropped.withdraw(exchange)
        answer = exchange.outcome()
        # Watches and caches use the main session, and must have the changes that the result shows.
        if exchange.stream is not connection.main and (read := connection.start_catch_up(exchange.deadline)):
            await finish(read)
        return self._decode(answer)

    def _may_repeat(self) -> bool:
        return not CALLS_OVERLAP or self._connection.last_submitted is self._exchange


def _stat_if_exists(answer: pb.Answer) -> Stat | None:
    return None if answer.code else stat_of(answer.exists.stat)


class Pipeline:
    """The methods of `Client` that are a single request. Each sends its request, and returns a `Pending` at once.

    All requests of a client take effect in the order of their calls. A request that fails does not stop the later ones.
    A pipelined request is not repeated after ThrottledError, because it would then follow the later ones.
    A read never returns the effect of a later write, even after a failover.
    """

    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    def get(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> Pending[Znode]:
        """Starts `Client.get`."""
        request, connection = pb.Request(), self._connection
        request.get_data.path = checked_path(path)
        exchange = connection.new_read(request, path, connection.deadline(timeout), linearizable, min_zxid)

        def decode(answer: pb.Answer) -> Znode:
            found = answer.get_data
            return Znode(path, found.data, stat_of(found.stat))

        return Pending(connection, exchange, decode)

    def exists(
        self, path: str, *, linearizable: bool = False, min_zxid: int = 0, timeout: float | None = None
    ) -> Pending[Stat | None]:
        """Starts `Client.exists`."""
        request, connection = pb.Request(), self._connection
        request.exists.path = checked_path(path)
        exchange = connection.new_read(request, path, connection.deadline(timeout), linearizable, min_zxid)
        exchange.allows_missing = True
        return Pending(connection, exchange, _stat_if_exists)

    def create(
        self,
        path: str,
        data: Data = b"",
        *,
        ephemeral: Session | None = None,
        sequential: bool = False,
        container: bool = False,
        ttl: float | None = None,
        parents: bool = False,
        acl: Iterable[Acl] | None = None,
        timeout: float | None = None,
    ) -> Pending[WriteResult]:
        """Starts `Client.create`."""
        operation = op.create(
            path,
            data,
            ephemeral=ephemeral,
            sequential=sequential,
            container=container,
            ttl=ttl,
            parents=parents,
            acl=acl,
        )
        request, connection = pb.Request(create=operation._part.create), self._connection
        exchange = connection.new_write(request, path, connection.deadline(timeout), session_of([operation]))
        return Pending(connection, exchange, lambda a: WriteResult(a.create.path, stat_of(a.create.stat), a.zxid))

    def set(
        self, path: str, data: Data, *, version: int | None = None, timeout: float | None = None
    ) -> Pending[WriteResult]:
        """Starts `Client.set`."""
        request, connection = pb.Request(), self._connection
        write = request.set_data
        write.path, write.data = checked_path(path), checked_data(data)
        if (version := checked_condition("version", version)) is not None:
            write.version = version
        exchange = connection.new_write(request, path, connection.deadline(timeout))
        return Pending(connection, exchange, lambda a: WriteResult(path, stat_of(a.set_data.stat), a.zxid))

    def put(
        self,
        path: str,
        data: Data,
        *,
        expected_mzxid: int | None = None,
        parents: bool = False,
        acl: Iterable[Acl] | None = None,
        timeout: float | None = None,
    ) -> Pending[PutResult]:
        """Starts `Client.put`."""
        write = pb.PutRequest(
            path=checked_path(path),
            data=checked_data(data),
            expected_mzxid=checked_condition("expected_mzxid", expected_mzxid),
            parents=checked_flag("parents", parents),
            acl=encode_acl(acl),
        )
        return self._put(write, self._connection.deadline(timeout))

    def _put(self, write: pb.PutRequest, deadline: float) -> Pending[PutResult]:
        path = write.path
        exchange = self._connection.new_write(pb.Request(put=write), path, deadline)
        return Pending(
            self._connection, exchange, lambda a: PutResult(path, stat_of(a.put.stat), a.zxid, a.put.created)
        )

    def delete(
        self,
        path: str,
        *,
        version: int | None = None,
        expected_mzxid: int | None = None,
        subtree: bool = False,
        break_locks: bool = False,
        timeout: float | None = None,
    ) -> Pending[int]:
        """Starts `Client.delete`."""
        write = op.delete(
            path, version=version, expected_mzxid=expected_mzxid, subtree=subtree, break_locks=break_locks
        )._part.delete
        exchange = self._connection.new_write(pb.Request(delete=write), path, self._connection.deadline(timeout))
        return Pending(self._connection, exchange, lambda answer: answer.delete.deleted)

    def multi(self, operations: Iterable[op.Operation], *, timeout: float | None = None) -> Pending[list[Any]]:
        """Starts `Client.multi`."""
        parts, connection = checked_operations(operations), self._connection
        request = pb.Request(multi=pb.MultiRequest(parts=[part._part for part in parts]))
        exchange = connection.new_write(request, "", connection.deadline(timeout), session_of(parts))
        exchange.parts = [part.path for part in parts]

        def decode(answer: pb.Answer) -> list[op.Result]:
            results = zip(parts, answer.multi.results, strict=True)
            return [result_of(part, result, answer.zxid) for part, result in results]

        return Pending(connection, exchange, decode)
