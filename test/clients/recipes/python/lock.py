"""A distributed lock that uses only the generated gRPC stubs. It is renewed while held.

with lock(stubs, "/locks/report") as (held, token):
    ...  # check held() before each step, and pass the fencing token to whatever you modify

`stubs`: one RecipeServiceStub per replica. `how`: additional HoldRequest fields, such as `kind` and `data`.
"""

from contextlib import contextmanager
from itertools import cycle
from threading import Thread
from time import monotonic, sleep
from uuid import uuid4

from grpc import RpcError, StatusCode
from grove.v1.recipe_pb2 import HoldRequest

FINAL = (StatusCode.INVALID_ARGUMENT, StatusCode.PERMISSION_DENIED)


@contextmanager
def lock(stubs, path, **how):
    place, stubs, until = HoldRequest(path=path, id=uuid4().hex, **how), cycle(stubs), 0

    def held():
        return monotonic() < until

    def call_while(wanted, pause=0.01):
        nonlocal until
        while held() == wanted:
            sleep(pause)
            sent = monotonic()
            try:
                answer = next(stubs).Hold(place, timeout=1.5)
                until, place.token = sent + answer.valid_ms / 1000, answer.token
                place.id = place.id if answer.token else uuid4().hex  # lost: requeue
            except RpcError as error:
                if error.code() in FINAL:
                    raise

    call_while(False)
    Thread(target=call_while, args=(True, 1), daemon=True).start()
    try:
        yield held, place.token
    finally:
        place.release = True
        call_while(True)
