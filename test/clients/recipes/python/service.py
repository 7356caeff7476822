"""A service instance that registers itself and runs for leader. Prints the instances and the leader whenever they change."""

import sys
from threading import Thread
from time import sleep

import grpc
from grove.v1.recipe_pb2 import HOLD_KIND_INSTANCE
from grove.v1.recipe_pb2_grpc import RecipeServiceStub
from holders import holders
from lock import lock


def report(what, path, limit=0):
    before = None
    for present in holders(stubs, path, limit):
        names = sorted(each.data.decode() for each in present)
        if names != before:
            print(what, *names, flush=True)
        before = names


def lead():
    while True:
        with lock(stubs, "/service/leader", data=name) as (held, token):
            while held():
                sleep(0.1)  # do the leader's work here


name = sys.argv[2].encode()
stubs = [
    RecipeServiceStub(grpc.insecure_channel(each)) for each in sys.argv[1].split(",")
]
Thread(target=report, args=("instances", "/service/instances"), daemon=True).start()
Thread(target=report, args=("leader", "/service/leader", 1), daemon=True).start()
Thread(target=lead, daemon=True).start()
with lock(stubs, "/service/instances", kind=HOLD_KIND_INSTANCE, data=name):
    sys.stdin.read()  # run until standard input closes
