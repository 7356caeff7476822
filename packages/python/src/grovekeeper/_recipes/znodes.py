"""Reads and writes that several recipes need."""

import contextlib
import math

from .._core.connection import Connection
from .._errors import GroveError, NoAuthError, NodeExistsError, NoNodeError, SessionExpiredError
from .._proto import coordination_pb2 as pb

PAGE_SIZE = 5000


def child_of(path: str, name: str) -> str:
    return f"/{name}" if path == "/" else f"{path}/{name}"


def name_of(path: str) -> str:
    return path.rpartition("/")[2]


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


async def list_children(connection: Connection, path: str, with_stat: bool = False) -> pb.GetChildrenResponse:
    """Merges all pages. The result is empty if the znode does not exist."""
    listing = pb.GetChildrenRequest(path=path, page_size=PAGE_SIZE, with_stat=with_stat)
    request, merged = pb.Request(get_children=listing), pb.GetChildrenResponse()
    with contextlib.suppress(NoNodeError):
        while True:
            page = (await connection.read(request, path, math.inf)).get_children
            merged.MergeFrom(page)
            if not page.next_page_token:
                break
            request.get_children.page_token = page.next_page_token
    return merged


async def list_ephemeral(connection: Connection, path: str) -> list[str]:
    """Returns the names of the readable children that are ephemeral."""
    children = (await list_children(connection, path, with_stat=True)).entries
    return [child.name for child in children if child.stat.kind == pb.NODE_KIND_EPHEMERAL]


async def create_containers(connection: Connection, path: str, deadline: float = math.inf) -> None:
    """Creates a path and its missing ancestors. An empty container can be deleted at any time, so callers retry."""
    if connection.chroot:
        create = pb.CreateRequest(path="/", parents=True, for_recipe=True)
        # A missing chroot must stay. The caller may lack the permission to create it, and it then usually exists.
        with contextlib.suppress(NodeExistsError, *([] if path == "/" else [NoAuthError])):
            await connection.write(pb.Request(create=create), path, deadline)
    if path != "/":
        create = pb.CreateRequest(path=path, kind=pb.NODE_KIND_CONTAINER, parents=True, for_recipe=True)
        with contextlib.suppress(NodeExistsError):
            await connection.write(pb.Request(create=create), path, deadline)
