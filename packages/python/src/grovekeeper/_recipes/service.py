"""Calls to RecipeService. They use the connection of the recipes' session, and so need no failover of their own."""

import math
from typing import Any

from google.protobuf.message import Message

from .._core.connection import Connection
from .._core.exchange import on_refusal
from .._core.link import end_of
from .._core.retries import Retries
from .._core.status import FinalOutcomeUnknownError
from .._errors import ConnectionLossError, GroveError, SessionExpiredError, ThrottledError
from .._proto import coordination_pb2 as pb


def current_options(connection: Connection, follows_writes: bool = False) -> pb.CallOptions | None:
    """Returns the options of a call in the recipes' session, or None if the call must wait. See `session_options`."""
    core = connection.owner.core
    is_early = follows_writes and (connection.unsettled_writes() or core.is_busy or core.queue.waiting)
    if is_early or not core.is_ready or core.is_retiring:
        return None
    return pb.CallOptions(session_id=core.id, session_secret=core.secret)


async def session_options(connection: Connection, follows_writes: bool = False) -> pb.CallOptions:
    """Opens or reconnects the recipes' session if necessary, and returns the options of a call in it.

    `follows_writes` also waits until the client's earlier writes and releases can no longer take effect.
    """
    while (options := current_options(connection, follows_writes)) is None:
        read = connection.new_exchange(connection.owner, pb.Request(who_am_i=pb.WhoAmIRequest()), "", False, math.inf)
        read.needs_leader, read.follows_writes, follows_writes = True, follows_writes, False
        await connection.send(read)
    return options


async def call[R: Message](
    connection: Connection, method: str, request: Any, response_type: type[R], timeout: float | None = None
) -> R:
    """Repeats a call until it has a result. Raises SessionExpiredError once the session in `request.call` has ended."""
    retries = Retries(connection.credentials, lambda *_: None, 1, math.inf)
    while (await session_options(connection)).session_id == request.call.session_id:
        link, revision = connection.owner.link, connection.credentials.revision
        attempt = connection.owner.start_call(method, connection.encode(request), timeout)
        try:
            await end_of(attempt)
            response: Any = response_type.FromString(link.result_of(attempt))
            connection.saw(response.zxid)
            return response  # type: ignore[no-any-return]
        except GroveError as error:
            error.path = request.path
            if isinstance(error, FinalOutcomeUnknownError):
                raise
            if isinstance(error, ThrottledError):
                on_refusal.get()(error)
            # The session's own stream reports its end, and replaces it.
            await retries.after(
                ConnectionLossError() if isinstance(error, SessionExpiredError) else error, link, revision
            )
        finally:
            attempt.cancel()
    raise SessionExpiredError("", request.path)
