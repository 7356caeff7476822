"""The session logic against a model of the cluster, with seeded faults."""

import math
import random

import pytest

from grovekeeper import ConnectionLossError, GroveError, SessionExpiredError
from grovekeeper._proto import coordination_pb2 as pb
from grovekeeper._session.monitor import TICK_INTERVAL, Monitor
from grovekeeper._session.position import Position
from grovekeeper._session.queue import Queue, Request
from grovekeeper._session.session import Session
from grovekeeper._session.watches import Subscription

from model import Cluster, Stream


class End:
    """A session with its connection. It sends only after it was woken."""

    def __init__(self, queue: Queue, renewable: bool) -> None:
        self.session = Session(queue, 4, [("digest", "a:b")], renewable, self._wake)
        self.stream: Stream | None = None
        self.is_woken = False

    def _wake(self) -> None:
        self.is_woken = True


class World(Cluster):
    """Two sessions of one client, of which the first has a watch."""

    def __init__(self, seed: int) -> None:
        super().__init__()
        self.random = random.Random(seed)
        self.now = 0.0
        self.queue = Queue()
        self.ends = [End(self.queue, True), End(self.queue, False)]
        self.streams: list[Stream] = []
        self.calls: list[Request] = []
        self.events: list[int] = []
        self.watched_after = self.last_read = 0
        watch = pb.AddWatchRequest(path="/", mode=pb.WATCH_MODE_PERSISTENT_RECURSIVE)
        self.ends[0].session.watches.subscribe(Subscription(watch, self))

    def on_start(self, position: Position) -> None:
        self.watched_after = position[0]

    def on_event(self, event: pb.WatchEvent) -> None:
        self.events.append(int(event.data))

    def on_access_change(self) -> None:
        pass

    def on_end(self, error: GroveError) -> None:
        raise AssertionError(error)

    def submit(self, end: End, is_write: bool, timeout: float = math.inf) -> Request:
        write = pb.Request(set_data=pb.SetDataRequest(data=b"%d" % (len(self.calls) + 1)))
        operation = write if is_write else pb.Request(get_data=pb.GetDataRequest())
        request = Request(end.session, operation.SerializeToString(), is_write, self.now + timeout)

        def on_finish() -> None:
            if (answer := request.answer) is not None:
                shown = self.value_at(answer.zxid)
                assert not answer.code
                assert end is not self.ends[0] or shown <= self.value_at(self.watched_after) or shown in self.events
                if not is_write:
                    assert shown >= self.last_read
                    self.last_read = shown

        request.on_finish, request.is_ordered = on_finish, True
        self.calls.append(request)
        self.queue.submit(request)
        end.session.wake()
        return request

    def disconnect(self, end: End, error: GroveError) -> None:
        end.stream = None
        end.session.disconnect(error, self.now)
        if isinstance(error, SessionExpiredError) and end.session.id:
            end.session.expire(error, self.now)
            if end is self.ends[1]:
                self.ends[1] = End(self.queue, False)

    def step(self) -> None:
        """Does one thing that is not a fault."""
        end, choice = self.random.choice(self.ends), self.random.randrange(20)
        try:
            if (stream := end.stream) is None:
                end.stream, end.is_woken = Stream(), True
                self.streams.append(end.stream)
                end.session.connect(0, self.random.randint(1, 20), self.now)
            elif choice == 0:
                self.now += TICK_INTERVAL
                for end in self.ends:
                    end.session.tick(self.now)
            elif choice < 5 and end.is_woken:
                end.is_woken = False
                stream.requests.extend(iter(lambda: end.session.next_frame(self.now), b""))
            elif choice < 9 and stream.requests:
                self.read_frame(stream)
            elif choice == 9 and stream.id and not stream.is_ended:
                self.advance(stream)
            elif stream.responses:
                end.session.receive(pb.SessionResponse(items=[stream.responses.popleft()]), self.now)
        except GroveError as error:
            self.disconnect(end, error)

    def fault(self) -> None:
        end, choice = self.random.choice(self.ends), self.random.randrange(8)
        if choice < 3 and end.stream is not None:
            self.disconnect(end, ConnectionLossError())
        elif choice == 3:
            self.sessions.pop(end.session.id, None)
        elif choice == 4:
            self.now += self.random.uniform(0, 5)
        elif self.streams:
            self.read_late(self.random.choice(self.streams))

    def read_late(self, stream: Stream) -> None:
        while stream.requests:
            self.read_frame(stream)

    def run_until(self, request: Request) -> None:
        for _ in range(20_000):
            if request.finished:
                return
            self.step()
        raise AssertionError("the client is stuck")


def run(seed: int) -> list[bool]:
    """Returns, for each write with an unknown outcome, whether it was applied."""
    world = World(seed)
    for _ in range(2000):
        if (choice := world.random.randrange(100)) < 2:
            world.fault()
        elif choice < 10:
            end = world.ends[world.random.randrange(8) // 7]
            world.submit(end, world.random.random() < 0.5, world.random.choice([0.2, 1, math.inf]))
        else:
            world.step()
    world.run_until(world.submit(world.ends[0], False))
    for stream in world.streams:
        world.read_late(stream)

    writes = [value for value in world.log if value]
    assert writes == sorted(set(writes)), f"seed {seed}"
    assert world.events == [value for value in world.log[world.watched_after + 1 :] if value], f"seed {seed}"
    unknown, latest = [], 0
    for number, call in enumerate(world.calls, 1):
        is_applied = number in writes
        assert call.finished, f"seed {seed}"
        if not call.is_write:
            assert call.answer is None or int(call.answer.get_data.data) == latest, f"seed {seed}"
        elif call.answer is None and call.sequence:
            unknown.append(is_applied)
        else:
            assert is_applied == (call.answer is not None), f"seed {seed}"
        latest = number if is_applied else latest
    return unknown


def test_guarantees_hold_under_seeded_faults() -> None:
    unknown = [is_applied for seed in range(100) for is_applied in run(seed)]
    assert min(unknown.count(True), unknown.count(False)) >= 30


def test_the_silence_limit_allows_for_the_last_response_time_but_does_not_grow() -> None:
    monitor = Monitor()

    def silence_until_leaving(latency: float) -> float:
        monitor.connect(0)
        monitor.start(pb.SessionStarted(timeout_ms=10_000), latency)
        monitor.last_frame = latency
        for ticks in range(1, 100):
            try:
                monitor.tick(0, True, latency + ticks * TICK_INTERVAL)
            except GroveError:
                break
        return ticks * TICK_INTERVAL

    silences = [silence_until_leaving(latency) for latency in (0, 0, 0, 1.7, 0)]
    assert silences == pytest.approx([1.4, 1.4, 1.4, 2.1, 1.4], abs=0.15)


@pytest.mark.parametrize(("behind_ms", "limit"), [([0], 1.0), ([300], 0.7), ([1400], 0.5), ([1400, 0], 1.0)])
def test_the_lag_in_the_last_pong_shortens_the_silence_limit(behind_ms: list[int], limit: float) -> None:
    monitor, now = Monitor(), 0.0
    monitor.connect(now)
    monitor.start(pb.SessionStarted(timeout_ms=10_000), now)

    def next_ping() -> pb.Ping:
        nonlocal now
        while not monitor.is_ping_due:
            monitor.tick(0, True, now := now + TICK_INTERVAL)
        return monitor.ping()

    for each in behind_ms:
        monitor.pong(pb.Pong(id=next_ping().id, behind_ms=each), now)
        monitor.last_frame = now
    next_ping()
    for elapsed in (limit / 3, limit * 2 / 3, limit - 0.01):
        monitor.tick(0, True, now + elapsed)
    with pytest.raises(GroveError, match="did not respond"):
        monitor.tick(0, True, now + limit + 0.01)
