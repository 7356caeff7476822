"""Lists the holders of a path, such as service instances or the leader."""

from itertools import cycle
from time import sleep

from grpc import RpcError
from grove.v1.recipe_pb2 import FollowHoldersRequest


def holders(stubs, path, limit=0):
    """Yields the full list immediately, on each change, and every few seconds. `limit` caps its length; 0 means no limit."""
    for stub in cycle(stubs):
        try:
            # The timeout fails over from a hung replica. The next stream starts with the current
            # list.
            for answer in stub.FollowHolders(
                FollowHoldersRequest(path=path, limit=limit), timeout=10
            ):
                yield answer.holders
        except RpcError:
            sleep(0.05)
