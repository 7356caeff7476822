"""Calls to HistoryService. Each replica has its own history, so a call tries every endpoint."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Any, TypeVar

from google.protobuf.message import Message

from .. import _errors as errors
from .._proto import history_pb2 as pb
from .connection import SILENCE, TRANSIENT, Connection
from .link import Link, StreamEndedError
from .runtime import now

R = TypeVar("R", bound=Message)

_REFUSALS = (errors.CompactedError, errors.UnimplementedError, errors.WrongClusterError, errors.TlsError)
_PRECEDENCE = (errors.ThrottledError, *_REFUSALS[:2], *TRANSIENT, *_REFUSALS[2:])
"""A busy replica is worth waiting for. One that is down is not, if another one has refused the call."""
_PAUSE = 0.25
_PING_TIMEOUT = 3.0


async def collect(
    connection: Connection,
    method: str,
    request: Any,
    response_type: type[R],
    timeout: float,
    on_response: Callable[[R], None] = lambda _: None,
) -> list[R]:
    """Returns the responses of the first attempt that completes. `timeout` also limits the wait for each response."""
    deadline = now() + timeout
    endpoints = connection.settings.endpoints
    while True:
        failures: list[errors.GroveError] = []
        for endpoint in dict.fromkeys([connection.endpoint, *endpoints]):
            token, link = connection.credentials.token, Link(endpoint, connection.settings.tls)
            try:
                return await _attempt(connection, link, method, request, response_type, timeout, on_response)
            except errors.AuthFailedError as error:
                if not await connection.credentials.renew(token, deadline):
                    raise
                failures.append(errors.ConnectionLossError(str(error), error.path))
            except _PRECEDENCE as error:
                failures.append(error)
            finally:
                link.retire()
            if now() >= deadline:
                break
        failure = next(each for kind in _PRECEDENCE for each in failures if isinstance(each, kind))
        pause = max(_PAUSE, failure.retry_after)
        if isinstance(failure, _REFUSALS) or now() + pause >= deadline:
            raise failure
        await asyncio.sleep(pause)


async def _attempt(
    connection: Connection,
    link: Link,
    method: str,
    request: Any,
    response_type: type[R],
    timeout: float,
    on_response: Callable[[R], None],
) -> list[R]:
    path = getattr(request, "path", "")
    responses: list[R] = []
    with link.stream(method, connection.encode(request), connection.metadata(), path) as stream:
        deadline = now() + timeout
        while now() < deadline:
            try:
                message = await stream.read(min(SILENCE, deadline - now()))
            except StreamEndedError:
                if not responses:
                    raise
                return responses
            if message is not None:
                responses.append(response_type.FromString(message))
                on_response(responses[-1])
                deadline = now() + timeout
            elif now() < deadline:
                # A query can take seconds, so ask whether the replica is still running.
                await link.unary("GetServerInfo", b"", (), min(_PING_TIMEOUT, deadline - now()), path)
    raise errors.OperationTimeoutError(f"{link.endpoint} did not respond in time", path)


async def list_changes(
    connection: Connection, request: pb.ListChangesRequest, timeout: float
) -> list[pb.ListChangesResponse]:
    """Lists changes. A replica whose history does not reach back to `since` counts as COMPACTED."""

    def check_range(response: pb.ListChangesResponse) -> None:
        first, since = response.range.first, request.since
        field = since.WhichOneof("moment")
        if field is not None and first.zxid > 0 and getattr(first, field) > getattr(since, field):
            detail = f"the history begins at zxid {first.zxid}; omit `since` to list the retained changes"
            raise errors.CompactedError(detail, request.path)

    return await collect(connection, "ListChanges", request, pb.ListChangesResponse, timeout, check_range)


async def restore(
    connection: Connection, request: pb.RestoreRequest, timeout: float
) -> tuple[list[pb.RestoreStep], pb.HistoryRange]:
    """Runs a restore. If a replica fails, another one continues."""
    seen: list[pb.RestoreResponse] = []

    def on_response(response: pb.RestoreResponse) -> None:
        seen.append(response)
        # A later attempt must not overwrite what has changed since the first one started.
        request.at.zxid = seen[0].range.first.zxid
        request.previewed_zxid = request.previewed_zxid or seen[0].range.last.zxid

    if request.dry_run:
        seen = await collect(connection, "Restore", request, pb.RestoreResponse, timeout)
    else:
        await write(connection, "Restore", request, pb.RestoreResponse, timeout, on_response)
    return list({step.path: step for response in seen for step in response.steps}.values()), seen[0].range


async def write(
    connection: Connection,
    method: str,
    request: Any,
    response_type: type[R],
    timeout: float,
    on_response: Callable[[R], None] = lambda _: None,
) -> list[R]:
    """Like `collect`, for a call that changes the tree or the history and is safe to repeat."""
    try:
        return await collect(connection, method, request, response_type, timeout, on_response)
    except TRANSIENT as error:
        detail = f"the call may have taken effect in part; repeat it (last error: {error})"
        raise errors.OutcomeUnknownError(detail, error.path) from None
    finally:
        # The responses have no zxid, so the next read must be linearizable in order to see the writes.
        connection.saw_grant()
