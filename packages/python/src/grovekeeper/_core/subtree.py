"""Collects the pages of a subtree."""

from .._conversion import stat_of
from .._proto import coordination_pb2 as pb
from .._types import Subtree, Znode


class SubtreePages:
    def __init__(self, request: pb.GetSubtreeRequest) -> None:
        self.request = pb.Request(get_subtree=request)
        """The request for the next page."""
        self._nodes: dict[str, Znode] = {}
        self._unreadable: list[str] = []

    def add(self, answer: pb.Answer) -> Subtree | None:
        """Returns the subtree after its last page."""
        page = answer.get_subtree
        for node in page.nodes:
            if node.unreadable:
                self._unreadable.append(node.path)
            else:
                self._nodes[node.path] = Znode(node.path, node.data, stat_of(node.stat))
        self.request.get_subtree.page_token = page.next_page_token
        return None if page.next_page_token else Subtree(self._nodes, self._unreadable, page.cursor)
