"""Checks that an old kazoo survives rejected requests. Usage: kazoo_refusals.py HOST:PORT [HOST:PORT ...].

In releases before 2.11, an error code from ZooKeeper 3.6 or later permanently kills the connection thread.
"""
import sys
import uuid

import kazoo
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

root = "/kazoo-old-" + uuid.uuid4().hex[:8]
client = KazooClient(hosts=",".join(sys.argv[1:]), timeout=4.0)
client.start(timeout=20)
client.create(root)
client.create(root + "/within", b"x")

# The second value exceeds what a Java client can read.
for data in (b"x" * 1_048_487, b"x" * 1_048_488):
    try:
        client.set(root + "/within", data)
    except KazooException as error:
        assert len(data) > 1_048_487, error
client.set(root + "/within", b"alive")
assert client.get(root + "/within")[0] == b"alive"
print("ok the connection outlives data at the limit")

client.delete(root, recursive=True)
client.stop()
print("ok kazoo " + kazoo.__version__)
