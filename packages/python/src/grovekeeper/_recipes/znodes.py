"""Reads and writes that several recipes need."""

import contextlib
import math

from .._core.connection import Connection
from .._core.runtime import now
from .._errors import GroveError, NoAuthError, NodeExistsError, NoNodeError, SessionExpiredError
from .._proto import coordination_pb2 as pb

_PAGE_SIZE = 5000
_CHROOT_CHECK_INTERVAL = 1.0
"""Seconds for which a chroot is presumed to exist, so that frequent locks need no further read."""


def child_of(path: str, name: str) -> str:
    return f"/{name}" if path == "/" else f"{path}/{name}"


def is_session_end(error: GroveError) -> bool:
    return isinstance(error, SessionExpiredError) or isinstance(error.__cause__, SessionExpiredError)


async def read_znode(connection: Connection, path: str) -> pb.GetDataResponse | None:
    try:
        return (await connection.read(pb.Request(get_data=pb.GetDataRequest(path=path)), path, math.inf)).get_data
    except NoNodeError:
        return None


async def read_stat(connection: Connection, path: str, linearizable: bool = False) -> pb.Stat | None:
    request = pb.Request(exists=pb.ExistsRequest(path=path))
    try:
        return (await connection.read(request, path, math.inf, linearizable=linearizable)).exists.stat
    except NoNodeError:
        return None


async def list_children(connection: Connection, path: str) -> list[str]:
    """Merges all pages. The result is empty if the znode does not exist."""
    request = pb.Request(get_children=pb.GetChildrenRequest(path=path, page_size=_PAGE_SIZE))
    names: list[str] = []
    with contextlib.suppress(NoNodeError):
        while True:
            page = (await connection.read(request, path, math.inf)).get_children
            names += page.children
            if not page.next_page_token:
                break
            request.get_children.page_token = page.next_page_token
    return names


def is_chroot_known(connection: Connection) -> bool:
    return connection.chroot is None or now() - connection.chroot_seen_at < _CHROOT_CHECK_INTERVAL


async def create_chroot(connection: Connection, deadline: float = math.inf) -> None:
    """Creates a missing chroot as a persistent znode, because a recipe would create it as a container."""
    if is_chroot_known(connection):
        return
    # The caller may lack the permission to read or create the chroot, which then usually exists.
    with contextlib.suppress(NodeExistsError, NoAuthError):
        try:
            await connection.read(pb.Request(exists=pb.ExistsRequest(path="/")), "/", deadline)
        except NoNodeError:
            create = pb.CreateRequest(path="/", parents=True, for_recipe=True)
            await connection.write(pb.Request(create=create), "/", deadline)
    connection.chroot_seen_at = now()
