"""The number of bytes that a gRPC channel has received, which gRPC does not report. Only Linux supplies it."""

import ctypes
import itertools
import os
import socket
import struct
import sys
import time

_DESCRIPTORS = "/proc/self/fd"
_TCP_INFO, _TCP_USER_TIMEOUT = 11, 18
_ESTABLISHED = 1
_BYTES_RECEIVED_OFFSET = 128
"""The position of `tcpi_bytes_received` in `struct tcp_info`."""
_KEEPALIVE_INTERVAL_MS = 7_200_000
_SCAN_COST_FACTOR = 20
"""The pause after a scan of the descriptors, as a multiple of its duration."""

_descriptors: dict[bytes, int] = {}
"""The connected socket of each marker at the last scan. One scan serves all channels of the process."""
_next_scan = 0.0
_numbers = itertools.count()
# Wrapping a descriptor in a Python socket could change the blocking mode of a socket that belongs to other code.
_libc = ctypes.CDLL(None) if sys.platform == "linux" else None


class SocketCounter:
    """Finds a channel's socket by its TCP_USER_TIMEOUT, which gRPC sets to the channel's keepalive timeout."""

    def __init__(self) -> None:
        # The values are about as long as the kernel's default, so they change no behaviour.
        marker = 900_001 + next(_numbers) % 900_000
        self.channel_options = [
            ("grpc.keepalive_time_ms", _KEEPALIVE_INTERVAL_MS),
            ("grpc.keepalive_timeout_ms", marker),
        ]
        self._marker = struct.pack("I", marker)

    def read(self) -> int | None:
        """Returns 0 while the channel is not connected, and None if the system has no such counter."""
        if _libc is None:
            return None
        try:
            if (info := self._info()) is None:
                _scan()
                if (info := self._info()) is None:
                    return 0
            # A sandbox such as gVisor leaves the counter at 0.
            return int(struct.unpack_from("Q", info, _BYTES_RECEIVED_OFFSET)[0]) or None
        except OSError, struct.error:
            return None

    def _info(self) -> bytes | None:
        # The descriptor may have been closed and reused since the scan.
        descriptor = _descriptors.get(self._marker, -1)
        return _connected_info(descriptor) if _marker_of(descriptor) == self._marker else None


def _scan() -> None:
    global _descriptors, _next_scan
    if time.monotonic() >= _next_scan:
        started = time.thread_time()
        markers = ((_marker_of(descriptor), descriptor) for descriptor in map(int, os.listdir(_DESCRIPTORS)))
        _descriptors = {marker: each for marker, each in markers if any(marker) and _connected_info(each)}
        _next_scan = time.monotonic() + (time.thread_time() - started) * _SCAN_COST_FACTOR


def _marker_of(descriptor: int) -> bytes:
    return _tcp_option(descriptor, _TCP_USER_TIMEOUT, 4)


def _connected_info(descriptor: int) -> bytes | None:
    info = _tcp_option(descriptor, _TCP_INFO, _BYTES_RECEIVED_OFFSET + 8)
    return info if info and info[0] == _ESTABLISHED else None


def _tcp_option(descriptor: int, option: int, size: int) -> bytes:
    """Returns no bytes if the descriptor is not a TCP socket."""
    assert _libc is not None
    value, length = ctypes.create_string_buffer(size), ctypes.c_uint32(size)
    has_failed = _libc.getsockopt(descriptor, socket.IPPROTO_TCP, option, value, ctypes.byref(length))
    return b"" if has_failed else value.raw[: length.value]
