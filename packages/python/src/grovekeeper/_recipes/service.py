"""Calls to RecipeService. They use the connection of the recipes' session, and so need no failover of their own."""

import asyncio
import math
from typing import Any

from google.protobuf.message import Message

from .._core.connection import Connection
from .._core.exchange import on_refusal
from .._core.retries import Retries
from .._core.status import FinalOutcomeUnknownError
from .._errors import ConnectionLossError, GroveError, SessionExpiredError, ThrottledError
from .._proto import coordination_pb2 as pb


async def session_options(connection: Connection) -> pb.CallOptions:
    """Opens or reconnects the recipes' session if necessary, and returns the options of a call in it."""
    owner, core = connection.owner, connection.owner.core
    while not core.is_ready or core.is_retiring:
        read = connection.new_exchange(owner, pb.Request(who_am_i=pb.WhoAmIRequest()), "", False, math.inf)
        read.needs_leader = True
        await connection.send(read)
    return pb.CallOptions(session_id=core.id, session_secret=core.secret)


async def call[R: Message](connection: Connection, method: str, request: Any, response_type: type[R]) -> R:
    """Repeats a call until it has a result. Raises SessionExpiredError once the session in `request.call` has ended."""
    retries = Retries(connection.credentials, lambda *_: None, 1, math.inf)
    while (await session_options(connection)).session_id == request.call.session_id:
        link, disconnected, revision = connection.owner.link, connection.owner.failure, connection.credentials.revision
        attempt = asyncio.create_task(
            link.unary(method, connection.encode(request), connection.metadata(), math.inf, "")
        )
        outcomes: list[asyncio.Future[Any]] = [attempt, disconnected]
        try:
            await asyncio.wait(outcomes, return_when=asyncio.FIRST_COMPLETED)
            if attempt.done():
                response: Any = response_type.FromString(attempt.result())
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
