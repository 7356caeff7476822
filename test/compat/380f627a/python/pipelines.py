"""A program written for the Python client of 0.6.0. Never edit it: it must keep running unchanged.

Usage: pipelines.py ENDPOINT. The replica must be empty.
"""

import asyncio
import sys

import grovekeeper
from grovekeeper import op

SOON = 20


def equal(actual, expected):
    assert actual == expected, f"expected {expected!r}, received {actual!r}"


def pipeline_order(client):
    writes = [client.pipeline.put("/progress", str(n)) for n in range(100)]
    read = client.pipeline.get("/progress")
    equal([write.result().stat.version for write in writes], list(range(100)))
    equal(read.result().text, "99")


def pipeline_calls(client):
    pipeline = client.pipeline
    created = pipeline.create("/app/db", "one", parents=True)
    changed = pipeline.set("/app/db", "two", version=0)
    both = pipeline.multi([op.check("/app/db", version=1), op.create("/app/name")])
    deleted = pipeline.delete("/app/db")
    missing = pipeline.exists("/app/db")
    equal((created.result().path, changed.result().stat.version, len(both.result())), ("/app/db", 1, 2))
    deleted.result()
    equal(missing.result(), None)


def pipeline_errors(client):
    failed = client.pipeline.create("/none/child")
    later = client.pipeline.create("/later")
    try:
        failed.result()
    except grovekeeper.NoNodeError:
        equal(later.result().path, "/later")
    else:
        raise AssertionError("expected NoNodeError")


def writer_filter(client):
    client.put("/written", "anonymously")
    with grovekeeper.connect(sys.argv[1], auth=["digest:ann:secret"]) as ann:
        ann.put("/written", "by ann")
        changes = ann.history.changes("/written", writer="digest:ann").changes
    equal([change.after.text for change in changes], ["by ann"])


async def with_asyncio(endpoint):
    async with grovekeeper.aio.connect(endpoint) as client:
        results = await asyncio.gather(*(client.put("/gathered", str(n)) for n in range(100)))
        equal([result.stat.version for result in results], list(range(100)))


with grovekeeper.connect(sys.argv[1], session_timeout=SOON) as connected:
    for part in (pipeline_order, pipeline_calls, pipeline_errors, writer_filter):
        part(connected)
        print("ok", part.__name__)
asyncio.run(with_asyncio(sys.argv[1]))
print("ok asyncio")
