"""Runs `grove start` with a temporary data directory until stdin closes or SIGTERM arrives.

The operating system closes the pipe even if the test process is killed, so no replica or data is left behind.
Each line on stdin restarts the replica with the same data. If the line is not empty, it is the superuser's digest.
"""

import contextlib
import os
import queue
import signal
import subprocess
import sys
import tempfile
import threading


def relay(source: int) -> None:
    """Copies output to the test process. A broken pipe would end `grove start` before it has stopped its replica."""
    while chunk := os.read(source, 4096):
        with contextlib.suppress(OSError):
            os.write(1, chunk)


def run(data: str, digest: str, orders: queue.SimpleQueue[str | None]) -> str | None:
    """Runs the replica until the next order, and returns that order. None means to exit."""
    environment = {**os.environ, "GROVE_SUPERUSER_DIGEST": digest} if digest else None
    grove = subprocess.Popen(
        [*sys.argv[1:], "--data", data],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        env=environment,
    )
    assert grove.stdout is not None
    relaying = threading.Thread(target=relay, args=(grove.stdout.fileno(),), daemon=True)
    relaying.start()
    try:
        while grove.poll() is None:
            with contextlib.suppress(queue.Empty):
                return orders.get(timeout=0.1)
        return None
    finally:
        # The first signal requests a graceful shutdown, and the second makes `grove start` kill its replica.
        for stop in (grove.terminate, grove.terminate, grove.kill):
            stop()
            try:
                grove.wait(3)
                break
            except subprocess.TimeoutExpired:
                continue
        relaying.join(1)


def main() -> None:
    orders: queue.SimpleQueue[str | None] = queue.SimpleQueue()
    signal.signal(signal.SIGTERM, lambda *_: orders.put(None))

    def watch_parent() -> None:
        while line := os.read(0, 4096):
            orders.put(line.decode().strip())
        orders.put(None)

    threading.Thread(target=watch_parent, daemon=True).start()
    with tempfile.TemporaryDirectory(prefix="grove-") as data:
        order: str | None = ""
        while order is not None:
            order = run(data, order, orders)


if __name__ == "__main__":
    main()
