"""Reads "acquire ID Semaphore PATH" and "release ID" from stdin. Prints "held ID" and "released ID"."""

import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1])
client.start()
semaphores = {}
for line in sys.stdin:
    action, name, *arguments = line.split()
    if action == "acquire":
        semaphores[name] = client.Semaphore(arguments[1], max_leases=2)
        semaphores[name].acquire()
        print("held", name, flush=True)
    else:
        semaphores.pop(name).release()
        print("released", name, flush=True)
client.stop()
