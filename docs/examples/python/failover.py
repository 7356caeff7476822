"""Leads an election, writes under it and watches those writes with generated stubs, as docs/guides/grpc.md describes.

Usage: failover.py PROTO_DIRECTORY PATH
"""

import os
import secrets
import socket
import sys
import threading
import time
import traceback
from contextlib import suppress
from pathlib import Path

import grpc
from grove.v1 import coordination_pb2, recipe_pb2
from grove.v1.coordination_pb2_grpc import CoordinationServiceStub
from grove.v1.recipe_pb2_grpc import RecipeServiceStub

DEADLINE = 1.5


def resolve(endpoints):
    """Returns the IPv4 addresses of the endpoints. A replica that is down may have none."""
    addresses = set()
    for endpoint in endpoints:
        with suppress(socket.gaierror):
            addresses |= {f"{ip}:{port}" for *_, (ip, port) in socket.getaddrinfo(*endpoint.split(":"), socket.AF_INET)}
    return addresses


def open_channel(proto):
    addresses = resolve(os.environ["GROVE_ENDPOINTS"].split(","))
    target = "ipv4:" + ",".join(addresses)
    config = "service_config.json" if len(addresses) > 1 else "service_config_one_address.json"
    options = [
        ("grpc.default_authority", "grove.internal"),  # a name in every replica's certificate
        ("grpc.service_config", Path(proto, "grove/v1", config).read_text()),
        ("grpc.use_local_subchannel_pool", 1),
        ("grpc.keepalive_time_ms", 10_000),
        ("grpc.keepalive_timeout_ms", 5_000),
        ("grpc.http2.ping_timeout_ms", 5_000),
        ("grpc.http2.max_pings_without_data", 0),
        ("grpc.keepalive_permit_without_calls", 1),
        ("grpc.max_receive_message_length", 128 << 20),
    ]
    if "GROVE_TLS_CA" not in os.environ:
        return grpc.insecure_channel(target, options)
    ca, key, cert = (Path(os.environ[f"GROVE_TLS_{name}"]).read_bytes() for name in ("CA", "KEY", "CERT"))
    return grpc.secure_channel(target, grpc.ssl_channel_credentials(ca, key, cert), options)


class Connection:
    """A channel that is replaced after a failure. Each thread needs its own Connection."""

    def __init__(self, proto):
        self.open = lambda: open_channel(proto)
        self.channel = self.open()

    def call(self, attempt):
        """Repeats attempt(channel), which must set a deadline and always send the same request."""
        give_up = time.monotonic() + 30
        while True:
            try:
                return attempt(self.channel)
            except grpc.RpcError as error:
                self.recover(error)
                if time.monotonic() > give_up:
                    raise

    def recover(self, error):
        """Prepares the next attempt, or raises the error if it must not be retried."""
        trailers = dict(error.trailing_metadata() or ())
        if "grove-error" in trailers and "grove-retry-after-ms" not in trailers:
            raise error
        self.channel.close()
        time.sleep(int(trailers.get("grove-retry-after-ms", 100)) / 1000)
        self.channel = self.open()


def report(line):
    os.write(sys.stdout.fileno(), f"{line}\n".encode())


def hold(connection, request):
    """Calls Hold once. Returns the response and the time until which the lock is valid."""

    def attempt(channel):
        sent = time.monotonic()
        response = RecipeServiceStub(channel).Hold(request, timeout=DEADLINE)
        return response, sent + response.valid_ms / 1000

    response, valid_until = connection.call(attempt)
    if response.state == recipe_pb2.HOLD_STATE_LOST:
        raise RuntimeError(f"the lock is lost: {response.reason}")
    request.token = response.token
    return response, valid_until


def renew(connection, request, valid_until):
    while True:
        response, extended = hold(connection, request)
        report("renewal" if time.monotonic() < valid_until else "lapse")
        valid_until = extended
        time.sleep(response.next_call_ms / 1000)


def write(connection, path, lock_session_id):
    while True:
        request = coordination_pb2.SetDataRequest(path=path, call={"request_id": os.urandom(16), "lock_session_id": lock_session_id})
        response = connection.call(lambda channel: CoordinationServiceStub(channel).SetData(request, timeout=DEADLINE))
        report(f"write {response.zxid}")
        time.sleep(0.1)


def watch(connection, path, started):
    request = coordination_pb2.WatchRequest(path=path, bookmark_interval_ms=500)
    while True:
        stream = CoordinationServiceStub(connection.channel).Watch(request)
        try:
            while True:
                watchdog = threading.Timer(DEADLINE, stream.cancel)
                watchdog.start()
                try:
                    response = next(stream)
                finally:
                    watchdog.cancel()
                for event in response.events:
                    report(f"event {event.zxid}")
                request.start_cursor = response.cursor
                started.set()
        except grpc.RpcError as error:
            connection.recover(error)


def read(channel, path):
    """Relies on the service config and the channel settings alone."""
    while True:
        CoordinationServiceStub(channel).Exists(coordination_pb2.ExistsRequest(path=path))
        report("read")
        time.sleep(0.1)


def exit_on_error(failure):
    traceback.print_exception(failure.exc_value)
    os._exit(1)


def main():
    proto, path = sys.argv[1:]
    threading.excepthook = exit_on_error

    def start(task, *args):
        threading.Thread(target=task, args=args, daemon=True).start()

    started = threading.Event()
    start(read, open_channel(proto), path)
    start(watch, Connection(proto), path, started)
    started.wait()
    holder = Connection(proto)
    request = recipe_pb2.HoldRequest(path=f"{path}-leader", id=secrets.token_hex(16))
    while True:
        response, valid_until = hold(holder, request)
        if response.state == recipe_pb2.HOLD_STATE_HELD:
            break
    start(renew, holder, request, valid_until)
    start(write, Connection(proto), path, response.session_id)
    sys.stdin.read()
    os._exit(0)


main()
