"""A Watch stream that resumes on another replica after a failure."""

import math
from collections.abc import Awaitable, Callable

from .._errors import GroveError, OperationTimeoutError
from .._proto import coordination_pb2 as pb
from .connection import Connection
from .link import Link
from .retries import SLOW_ATTEMPT

_HEARTBEAT_MS = 500
_SILENCE = 1.5
"""Seconds without progress after which a replica counts as hung. The time that a consumer takes is not counted."""


async def follow_changes(
    connection: Connection, request: pb.WatchRequest, on_response: Callable[[pb.WatchResponse], Awaitable[None]]
) -> None:
    """Passes on every response once, in order. Ends only with an error that a retry cannot fix."""
    request.bookmark_interval_ms = _HEARTBEAT_MS
    retries, route = connection.retries(math.inf), connection.data

    async def consume(link: Link, message: bytes | None) -> None:
        if message is None:
            raise OperationTimeoutError(f"{link.endpoint} sent no message in time")
        response = connection.decode(pb.WatchResponse, message)
        connection.saw_cluster(response.cluster_id, link.endpoint)
        connection.saw(max(response.zxid, response.events[-1].zxid if response.events else 0))
        await on_response(response)
        request.start_cursor = response.cursor

    while True:
        await route.recover(connection.metadata(), math.inf)
        request.call.min_zxid = connection.queue.zxid
        encoded, revision, link = connection.encode(request), connection.credentials.revision, connection.link(route)
        try:
            await link.open(_SILENCE)
            with connection.stream(link, "Watch", encoded, request.path) as stream:
                await consume(link, await stream.read_first(_SILENCE, SLOW_ATTEMPT))
                while True:
                    await consume(link, await stream.read(_SILENCE))
                    retries.reset()
        except GroveError as error:
            failure = error
        await retries.after(failure, link, revision)
