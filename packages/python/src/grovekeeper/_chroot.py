"""Translates the paths in messages between the application's view and the cluster's tree."""

from collections.abc import Iterator
from typing import Any

from google.protobuf.message import Message

from ._errors import GroveError, NoNodeError
from ._proto import coordination_pb2 as pb


def _with_paths(message: Any) -> Iterator[Any]:
    """Yields a message and its descendants, except for Stats, which are numerous and have no path."""
    yield message
    for field, value in message.ListFields():
        if field.message_type is not None and field.name != "stat":
            for each in [value] if isinstance(value, Message) else value:
                yield from _with_paths(each)


class Chroot:
    def __init__(self, root: str) -> None:
        self.root = root
        self._prefix = f"{root}/"

    def contains(self, path: str) -> bool:
        return path == self.root or path.startswith(self._prefix)

    def to_client(self, path: str) -> str:
        """A path outside the chroot, such as the ancestor that has denied a request, appears as the root."""
        return path[len(self.root) :] if path.startswith(self._prefix) else path and "/"

    def explain(self, error: GroveError) -> None:
        """Names the chroot in NONODE, because a common cause is a path that already includes it."""
        if isinstance(error, NoNodeError):
            cause = error.detail or "the znode or its parent does not exist"
            error.detail = f"{cause}; paths are relative to the chroot {self.root}"

    def request[M: Message](self, original: M) -> M:
        """Returns a translated copy."""
        translated = type(original)()
        translated.CopyFrom(original)
        for message in _with_paths(translated):
            if isinstance(message, pb.GetEphemeralsRequest):
                message.prefix = self.root + ("" if message.prefix == "/" else message.prefix)
            elif path := getattr(message, "path", ""):
                # The sequence number is appended to the path, and must not extend the chroot's own name.
                message.path = self.root + ("" if path == "/" and not getattr(message, "sequential", False) else path)
        return translated

    def response(self, received: Message) -> None:
        """Translates a message in place, and removes the entries of its lists that are outside the chroot."""
        for message in _with_paths(received):
            if isinstance(message, pb.GetEphemeralsResponse):
                message.paths[:] = [self.to_client(path) for path in message.paths if self.contains(path)]
            elif path := getattr(message, "path", ""):
                message.path = self.to_client(path)
            # Only these lists can name an ancestor.
            for entries in (getattr(message, "quotas", []), getattr(message, "steps", [])):
                for index in reversed(range(len(entries))):
                    if not self.contains(entries[index].path):
                        del entries[index]
