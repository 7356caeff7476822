"""Renews a session on the control route while its own stream cannot get it confirmed."""

from __future__ import annotations

import asyncio
import contextlib

from .._errors import ConnectionLossError, GroveError
from .._proto import coordination_pb2 as pb
from .._session.monitor import FRESH_AGE
from .._session.session import Session
from .cluster import Cluster
from .runtime import now

_REPORT_DELAY = 0.2
"""Seconds that a replica needs to get a renewal confirmed."""


async def keep_alive(cluster: Cluster, session: Session) -> None:
    """Gets one fresh confirmation from any replica, and returns when the next is due. The stream reports errors."""
    timeout = session.monitor.timeout
    request = pb.KeepAliveRequest(session_id=session.id, session_secret=session.secret).SerializeToString()
    session_id, deadline = session.id, now() + timeout / 2
    retries = cluster.retries(deadline)
    with contextlib.suppress(GroveError):
        while True:
            await cluster.control.recover(cluster.metadata(), deadline)
            link = cluster.link(cluster.control)
            try:
                # A response has the confirmation of earlier activity, so only the second one is certain to be fresh.
                for _ in range(2):
                    sent, limit = now(), retries.attempt_timeout(1)
                    received = await link.unary("KeepAlive", request, cluster.metadata(), limit, "", silence=1)
                    # The response's zxid is ignored, because earlier events may still be on their way.
                    age = pb.KeepAliveResponse.FromString(received).confirmed_ms_ago / 1000
                    with cluster.mutex:
                        if session.id == session_id:
                            session.monitor.keep_alive(sent, age, now())
                    if age <= min(FRESH_AGE, timeout / 4):
                        break
                    await asyncio.sleep(_REPORT_DELAY)
                else:
                    raise ConnectionLossError("the leader does not confirm the session through this replica")
                break
            except GroveError as error:
                await retries.after(error, link, cluster.credentials.token)
    await asyncio.sleep(min(timeout / 8, FRESH_AGE / 2))
