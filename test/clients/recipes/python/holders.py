"""Who holds below a path: the instances of a service, or who leads."""

from itertools import cycle
from time import sleep

from grpc import RpcError
from grove.v1.recipe_pb2 import FollowHoldersRequest


def holders(stubs, path, limit=0):
    """Yields the whole list: at once, after each change, and every few seconds. `limit`: the first ones alone; 0 for all."""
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
