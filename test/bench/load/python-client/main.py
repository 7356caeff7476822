"""Runs a closed loop with Grove's Python package, and prints the number of calls per second.

Usage: main.py ENDPOINT read|write CONCURRENCY SECONDS PATH
"""

import sys
import time
from concurrent.futures import ThreadPoolExecutor

import grovekeeper

WARM_UP_SECONDS = 0.3
DATA = bytes(100)


def loop(client: grovekeeper.Client, writes: bool, path: str, start: float, end: float) -> int:
    calls = 0
    while (now := time.monotonic()) < end:
        if writes:
            client.set(path, DATA)
        else:
            client.get(path)
        calls += now >= start
    return calls


def main(endpoint: str, operation: str, concurrency: str, seconds: str, path: str) -> None:
    with grovekeeper.connect(endpoint) as client, ThreadPoolExecutor(int(concurrency)) as pool:
        start = time.monotonic() + WARM_UP_SECONDS
        end = start + float(seconds)
        loops = [pool.submit(loop, client, operation == "write", path, start, end) for _ in range(int(concurrency))]
        print(sum(each.result() for each in loops) / float(seconds))


if __name__ == "__main__":
    main(*sys.argv[1:])
