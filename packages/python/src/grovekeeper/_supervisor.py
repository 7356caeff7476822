"""Runs `grove start` with a temporary data directory until stdin closes or SIGTERM arrives.

The operating system closes the pipe even if the test process is killed, so no replica or data is left behind.
"""

import contextlib
import os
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


def main() -> None:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())

    def watch_parent() -> None:
        os.read(0, 1)
        stopping.set()

    threading.Thread(target=watch_parent, daemon=True).start()
    with tempfile.TemporaryDirectory(prefix="grove-") as data:
        grove = subprocess.Popen(
            [*sys.argv[1:], "--data", data], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )
        assert grove.stdout is not None
        relaying = threading.Thread(target=relay, args=(grove.stdout.fileno(),), daemon=True)
        relaying.start()
        while grove.poll() is None and not stopping.wait(0.1):
            pass
        # The first signal requests a graceful shutdown, and the second makes `grove start` kill its replica.
        for stop in (grove.terminate, grove.terminate, grove.kill):
            stop()
            try:
                grove.wait(3)
                break
            except subprocess.TimeoutExpired:
                continue
        relaying.join(1)


if __name__ == "__main__":
    main()
