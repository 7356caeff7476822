"""Acquires the lock repeatedly. Reports each critical section on standard output and waits for the test's reply."""

import sys
import time

import grpc
from grove.v1.recipe_pb2_grpc import RecipeServiceStub
from lock import lock


def say(*words):
    print(*words, flush=True)
    return sys.stdin.readline().strip()


endpoints, path, work_ms = sys.argv[1].split(","), sys.argv[2], int(sys.argv[3])
stubs = [RecipeServiceStub(grpc.insecure_channel(each)) for each in endpoints]
while say("wants") == "go":
    with lock(stubs, path) as (held, token):
        say("enters", token)
        time.sleep(work_ms / 1000)
        say("works" if held() else "late", token)
        say("leaves", token)
