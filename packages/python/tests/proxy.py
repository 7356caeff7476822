"""A TCP proxy on loopback that imitates a load balancer with faulty backends."""

import contextlib
import math
import socket
import threading
import time


class Proxy:
    def __init__(self, endpoint: str) -> None:
        self._port = int(endpoint.rpartition(":")[2])
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self._listener.getsockname()[1]}"
        self.connections = 0
        self._sockets: list[socket.socket] = []
        self._muted: set[int] = set()
        self._stalled_until = 0.0
        self.down = False
        """While True, no data is forwarded in either direction."""
        self.bytes_per_second = math.inf
        """Limits each direction of each connection."""
        self.down_after: bytes | None = None
        """Sets `down` when a request contains these bytes."""
        threading.Thread(target=self._accept, daemon=True).start()

    def drop_responses(self) -> None:
        """Existing connections still deliver requests, but no responses. New connections work."""
        self._muted.update(range(self.connections))

    def stall(self, seconds: float) -> None:
        """Existing connections pause for this long. New connections get no responses."""
        self._stalled_until = time.monotonic() + seconds
        self._muted.update(range(self.connections, self.connections + 1000))

    def close(self) -> None:
        for each in [self._listener, *self._sockets]:
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)
            each.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                server = socket.create_connection(("127.0.0.1", self._port))
                self._sockets += [client, server]
                threading.Thread(target=self._copy, args=(client, server, None), daemon=True).start()
                threading.Thread(target=self._copy, args=(server, client, self.connections), daemon=True).start()
                self.connections += 1

    def _copy(self, source: socket.socket, target: socket.socket, number: int | None) -> None:
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16 if math.isinf(self.bytes_per_second) else 1 << 12):
                time.sleep(len(data) / self.bytes_per_second)
                time.sleep(max(0, self._stalled_until - time.monotonic()))
                if self.down_after is not None and self.down_after in data:
                    self.down = True
                if not self.down and number not in self._muted:
                    target.sendall(data)
            target.shutdown(socket.SHUT_WR)
