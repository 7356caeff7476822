"""Calls to HistoryService. Each replica has its own history, so a call tries every endpoint."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from google.protobuf.message import Message

from .. import _errors as errors
from .._history_conversion import range_of
from .._proto import history_pb2 as pb
from .cluster import SILENCE
from .connection import Connection
from .link import Link, StreamEndedError
from .retries import TRANSIENT, UNAVAILABLE
from .runtime import now

_REFUSALS = (errors.CompactedError, errors.UnimplementedError, errors.WrongClusterError, errors.TlsError)
_PRECEDENCE = (errors.ThrottledError, *_REFUSALS[:2], *TRANSIENT, *_REFUSALS[2:])
"""A busy replica is worth waiting for. One that is down is not, if another one has refused the call."""
_PAUSE = 0.25
_PING_TIMEOUT = 3.0


@dataclass
class _Delivery:
    """The state that the attempts of one write share."""

    unrefused: int = 0
    """The number of attempts that were sent, and that the replica did not refuse before its first response."""


async def collect[R: Message](
    connection: Connection,
    method: str,
    request: Any,
    response_type: type[R],
    timeout: float,
    on_response: Callable[[R], None] = lambda _: None,
    delivery: _Delivery | None = None,
) -> list[R]:
    """Returns the responses of the first attempt that completes. `timeout` also limits each silence."""
    deadline = now() + timeout
    while True:
        failures: list[errors.GroveError] = []
        endpoints = _endpoints(connection)
        for endpoint in endpoints:
            revision, link = connection.credentials.revision, connection.data.new_link(endpoint)
            connection.history_failures.pop(endpoint, None)
            try:
                return await _attempt(connection, link, method, request, response_type, timeout, on_response, delivery)
            except errors.AuthFailedError as error:
                if not await connection.credentials.renew(revision, deadline):
                    raise
                failures.append(errors.ConnectionLossError(str(error), error.path))
            except _PRECEDENCE as error:
                failures.append(error)
                if isinstance(error, UNAVAILABLE):
                    connection.history_failures[endpoint] = now()
            finally:
                link.retire()
            if now() >= deadline:
                break
        failure = next(each for kind in _PRECEDENCE for each in failures if isinstance(each, kind))
        if isinstance(failure, errors.CompactedError) and len(failures) == len(endpoints):
            detail = f"every reachable replica was asked, and one reported: {failure.detail}"
            raise errors.CompactedError(detail, failure.path)
        pause = max(_PAUSE, failure.retry_after)
        if isinstance(failure, _REFUSALS) or now() + pause >= deadline:
            raise failure
        await asyncio.sleep(pause)


def _endpoints(connection: Connection) -> list[str]:
    """Returns the endpoints, starting with the one in use. Those that did not answer their last call come last."""
    endpoints = dict.fromkeys([connection.endpoint, *connection.settings.endpoints])
    return sorted(endpoints, key=lambda endpoint: connection.history_failures.get(endpoint, 0))


async def _attempt[R: Message](
    connection: Connection,
    link: Link,
    method: str,
    request: Any,
    response_type: type[R],
    timeout: float,
    on_response: Callable[[R], None],
    delivery: _Delivery | None,
) -> list[R]:
    path = getattr(request, "path", "")
    responses: list[R] = []
    encoded = connection.encode(request)
    await link.open(min(_PING_TIMEOUT, timeout))
    if delivery is not None:
        # Connect first, so that an unreachable replica cannot make the outcome of the write unknown.
        await link.unary("GetServerInfo", b"", (), min(_PING_TIMEOUT, timeout), path)
        delivery.unrefused += 1
    with connection.stream(link, method, encoded, path) as stream:
        deadline = now() + timeout
        while now() < deadline:
            try:
                message = await stream.read(min(SILENCE, deadline - now()))
            except errors.GroveError as error:
                if responses and isinstance(error, StreamEndedError):
                    return responses
                if delivery is not None and not responses and not isinstance(error, UNAVAILABLE):
                    delivery.unrefused -= 1
                raise
            if message is not None:
                responses.append(connection.decode(response_type, message))
                on_response(responses[-1])
                deadline = now() + timeout
            elif now() < deadline:
                # A query can take seconds, so ask whether the replica is still running.
                await link.unary("GetServerInfo", b"", (), min(_PING_TIMEOUT, deadline - now()), "")
    raise errors.OperationTimeoutError(f"{link.endpoint} did not respond in time", path)


async def list_changes(
    connection: Connection, request: pb.ListChangesRequest, timeout: float
) -> list[pb.ListChangesResponse]:
    """Lists changes. A replica whose history does not reach back to `since` counts as COMPACTED."""

    def check(response: pb.ListChangesResponse) -> None:
        first, since = response.range.first, request.since
        field = since.WhichOneof("moment")
        if field is not None and first.zxid > 0 and getattr(first, field) > getattr(since, field):
            time = range_of(response.range).first.time.isoformat(timespec="milliseconds")
            detail = f"the history begins at {time} (zxid {first.zxid}); omit `since` to list the retained changes"
            raise errors.CompactedError(detail)

    return await collect(connection, "ListChanges", request, pb.ListChangesResponse, timeout, check)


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
        request.call.lock_session_id = connection.held.session_of(connection.owner.core.id, request.path)
        await write(connection, "Restore", request, pb.RestoreResponse, timeout, on_response)
    return list({step.path: step for response in seen for step in response.steps}.values()), seen[0].range


async def write[R: Message](
    connection: Connection,
    method: str,
    request: Any,
    response_type: type[R],
    timeout: float,
    on_response: Callable[[R], None] = lambda _: None,
) -> list[R]:
    """Like `collect`, for a call that changes the tree or the history and is safe to repeat."""
    await connection.settle_writes(now() + timeout)
    delivery = _Delivery()

    def unknown(cause: object) -> errors.OutcomeUnknownError:
        detail = f"the call was interrupted after it was sent ({cause}), so it may have taken effect in part; repeat it"
        return errors.OutcomeUnknownError(detail, getattr(request, "path", ""))

    try:
        return await collect(connection, method, request, response_type, timeout, on_response, delivery)
    except errors.GroveError as error:
        if delivery.unrefused and not isinstance(error, errors.IncompleteError):
            raise unknown(error) from error
        raise
    except asyncio.CancelledError:
        if connection.scope.closed and delivery.unrefused:
            raise unknown("the client was closed") from None
        raise
    finally:
        # The responses have no zxid, so the next read must be linearizable in order to see the writes.
        connection.require_sync()
