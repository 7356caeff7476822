"""A model of the cluster, with one znode whose value is the number of the request that wrote it last."""

from collections import deque
from dataclasses import dataclass, field

from grovekeeper._proto import coordination_pb2 as pb
from grovekeeper._session.position import cursor_of, position_of


@dataclass
class ServerSession:
    generation: int = 0
    """Fences the streams of earlier attaches."""
    sequence: int = 0
    zxids: dict[int, int] = field(default_factory=dict)
    """The stored answers, by sequence number."""
    is_logged_in: bool = False


@dataclass
class Stream:
    """A connection to a replica that can lag. The replica can still read frames after the client has left."""

    requests: deque[bytes] = field(default_factory=deque)
    responses: deque[pb.Item] = field(default_factory=deque)
    id: int = 0
    generation: int = 0
    zxid: int = 0
    is_watching: bool = False
    is_ended: bool = False


class Cluster:
    def __init__(self) -> None:
        self.log = [0]
        """The value that each zxid wrote, or 0."""
        self.sessions: dict[int, ServerSession] = {}

    def value_at(self, zxid: int) -> int:
        return next((self.log[at] for at in range(zxid, 0, -1) if self.log[at]), 0)

    def advance(self, stream: Stream, zxid: int | None = None) -> None:
        while stream.zxid < (len(self.log) - 1 if zxid is None else zxid):
            stream.zxid += 1
            if stream.is_watching:
                self._send_event(stream, stream.zxid)

    def read_frame(self, stream: Stream) -> None:
        frame = pb.SessionRequest.FromString(stream.requests.popleft())
        if stream.is_ended:
            return
        if frame.HasField("open"):
            stream.id = self._append(0)
            self.sessions[stream.id] = ServerSession()
        stream.id = stream.id or frame.attach.session_id
        session = self.sessions.get(stream.id)
        if session is not None and frame.HasField("start"):
            stream.generation = session.generation = session.generation + 1
            stream.zxid = self._append(0)
            started = pb.SessionStarted(
                session_id=stream.id, timeout_ms=4000, zxid=stream.zxid, last_sequence=session.sequence
            )
            stream.responses.append(pb.Item(started=started))
        if session is None or session.generation != stream.generation:
            code = pb.ERROR_CODE_SESSIONEXPIRED if session is None else pb.ERROR_CODE_SESSIONMOVED
            stream.responses.append(pb.Item(ended=pb.SessionEnded(code=code)))
            stream.is_ended = True
            return
        session.zxids = {key: zxid for key, zxid in session.zxids.items() if key > frame.acknowledged_sequence}
        for request in frame.requests:
            answer = self._execute(stream, session, request)
            answer.id = request.id
            stream.responses.append(pb.Item(answer=answer))
        if frame.HasField("ping"):
            stream.responses.append(pb.Item(pong=pb.Pong(id=frame.ping.id, zxid=stream.zxid)))

    def _append(self, value: int) -> int:
        self.log.append(value)
        return len(self.log) - 1

    def _send_event(self, stream: Stream, zxid: int) -> None:
        if self.log[zxid]:
            event = pb.WatchEvent(path="/a", zxid=zxid, data=b"%d" % self.log[zxid], cursor=cursor_of((zxid, 0)))
            stream.responses.append(pb.Item(event=event))

    def _execute(self, stream: Stream, session: ServerSession, request: pb.Request) -> pb.Answer:
        kind = request.WhichOneof("operation")
        session.is_logged_in |= kind == "add_auth"
        if not session.is_logged_in:
            return pb.Answer(code=pb.ERROR_CODE_NOAUTH)
        if kind == "set_data":
            if request.sequence > session.sequence + 1:
                return pb.Answer(code=pb.ERROR_CODE_GAP)
            if request.sequence == session.sequence + 1:
                session.sequence += 1
                session.zxids[session.sequence] = self._append(int(request.set_data.data or 0))
            self.advance(stream)
            return pb.Answer(zxid=session.zxids[request.sequence])
        self.advance(stream, None if request.consistency == pb.CONSISTENCY_LINEARIZABLE else request.min_zxid)
        if kind == "set_watches":
            cursor = request.set_watches.cursor
            for zxid in range(position_of(cursor)[0] if cursor else request.set_watches.relative_zxid, stream.zxid):
                self._send_event(stream, zxid + 1)
        stream.is_watching |= kind in ("set_watches", "add_watch")
        zxid = session.zxids.get(request.next_write_sequence, stream.zxid + 1) - 1
        value = self.value_at(zxid)
        found = pb.GetDataResponse(data=b"%d" % value, stat=pb.Stat(mzxid=self.log.index(value)))
        return pb.Answer(zxid=zxid, get_data=found)
