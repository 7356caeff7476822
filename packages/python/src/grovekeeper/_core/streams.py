"""Server streams that resume on another replica after a failure."""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable

from .._errors import GroveError, OperationTimeoutError
from .._proto import coordination_pb2 as pb
from .._proto import recipe_pb2 as recipe
from .connection import Connection
from .link import Link
from .retries import SLOW_ATTEMPT, Retries
from .route import Route
from .runtime import now

_HEARTBEAT_MS = 500
_SILENCE = 1.5
"""Seconds without progress after which a replica counts as hung. The time that a consumer takes is not counted."""
_SILENCE_WITHOUT_HEARTBEATS = 15.0


async def follow_changes(
    connection: Connection,
    request: pb.WatchRequest,
    on_response: Callable[[pb.WatchResponse], Awaitable[None]],
    on_interruption: Callable[[], None] = lambda: None,
) -> None:
    """Passes on every response once, in order. Ends only with an error that a retry cannot fix."""
    request.bookmark_interval_ms = _HEARTBEAT_MS

    async def consume(link: Link, message: bytes | None) -> None:
        if message is None:
            raise _silent(link, request.path)
        response = pb.WatchResponse.FromString(message)
        connection.saw_cluster(response.cluster_id, link.endpoint)
        connection.saw(max(response.zxid, response.events[-1].zxid if response.events else 0))
        await on_response(response)
        request.start_cursor = response.cursor

    await _follow(connection, connection.data, "Watch", request, consume, on_interruption)


async def follow_holders(
    connection: Connection,
    request: recipe.FollowHoldersRequest,
    on_response: Callable[[recipe.FollowHoldersResponse], None],
    on_interruption: Callable[[], None],
) -> None:
    """Passes on each list of holders. Ends only with an error that a retry cannot fix."""
    request.heartbeat_interval_ms = _HEARTBEAT_MS
    received_at = now()

    async def consume(link: Link, message: bytes | None) -> None:
        nonlocal received_at
        if message is not None:
            received_at = now()
            response = recipe.FollowHoldersResponse.FromString(message)
            connection.saw(response.zxid)
            on_response(response)
        elif now() - received_at > _SILENCE_WITHOUT_HEARTBEATS:
            raise _silent(link, request.path)
        else:
            # Grove 0.1.0 ignores the heartbeat interval, and long lists are sent less often, so ask the replica.
            await link.unary("GetServerInfo", b"", (), 0.5, request.path)

    await _follow(connection, connection.control, "FollowHolders", request, consume, on_interruption)


async def _follow(
    connection: Connection,
    route: Route,
    method: str,
    request: pb.WatchRequest | recipe.FollowHoldersRequest,
    consume: Callable[[Link, bytes | None], Awaitable[None]],
    on_interruption: Callable[[], None],
) -> None:
    retries = Retries(connection, math.inf)
    while True:
        await route.recover(connection.metadata(), math.inf)
        request.call.min_zxid = connection.queue.zxid
        encoded, token, link = connection.encode(request), connection.credentials.token, connection.link(route)
        try:
            await link.open(_SILENCE)
            with link.stream(method, encoded, connection.metadata(), request.path) as stream:
                message = await stream.read_first(_SILENCE, SLOW_ATTEMPT)
                if message is None:
                    raise _silent(link, request.path)
                await consume(link, message)
                while True:
                    await consume(link, await stream.read(_SILENCE))
                    retries.reset()
        except GroveError as error:
            failure = error
        on_interruption()
        await retries.after(failure, link, token)


def _silent(link: Link, path: str) -> GroveError:
    return OperationTimeoutError(f"{link.endpoint} sent no message in time", path)
