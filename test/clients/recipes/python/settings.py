"""Follows live configuration stored in the children of a znode."""

from itertools import cycle
from time import sleep

from grpc import RpcError, StatusCode
from grove.v1.coordination_pb2 import CallOptions, GetChildrenRequest, WatchRequest

FINAL = (StatusCode.INVALID_ARGUMENT, StatusCode.PERMISSION_DENIED)


def settings(stubs, path):
    """Yields {name: data} immediately, on each change, and every few seconds, never going back in time. While `path` does not exist, the last state remains valid.

    `stubs`: one CoordinationServiceStub per replica.
    """
    seen = CallOptions()
    for stub in cycle(stubs):
        watch = WatchRequest(path=path, recursive=True, call=seen)
        try:
            # The timeout fails over from a hung replica. The next stream starts with the current
            # state.
            for news in stub.Watch(watch, timeout=10):
                seen.min_zxid = max(seen.min_zxid, news.zxid)
                request = GetChildrenRequest(path=path, with_data=True, call=seen)
                answer = stub.GetChildren(request, timeout=2)
                seen.min_zxid = answer.zxid
                yield {each.name: each.data for each in answer.entries}
        except RpcError as error:
            if error.code() in FINAL:
                raise
            sleep(0.05)
