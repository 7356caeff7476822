"""Reading all pages of a subtree."""

from __future__ import annotations

from .._conversion import stat_of
from .._proto import coordination_pb2 as pb
from .._types import Subtree, Znode
from .connection import Connection


async def read_subtree(connection: Connection, request: pb.GetSubtreeRequest, deadline: float) -> Subtree:
    nodes: dict[str, Znode] = {}
    unreadable: list[str] = []
    while True:
        page = await connection.read("GetSubtree", request, pb.GetSubtreeResponse, deadline)
        for node in page.nodes:
            if node.unreadable:
                unreadable.append(node.path)
            else:
                nodes[node.path] = Znode(node.path, node.data, stat_of(node.stat))
        if not page.next_page_token:
            return Subtree(nodes, unreadable, page.cursor)
        request.page_token = page.next_page_token
