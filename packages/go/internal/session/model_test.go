package session_test

// A model of the cluster, with one znode whose value is the number of the request that wrote it last.

import (
	"strconv"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

const timeoutMs = 4000

type cluster struct {
	// log has the value that each zxid wrote, or 0. Its index is the zxid.
	log      []int
	sessions map[int64]*serverSession
}

type serverSession struct {
	// generation fences the streams of earlier attaches.
	generation, sequence int64
	answers              map[int64]*pb.Answer
	isLoggedIn           bool
}

// stream is a connection to a replica that can lag. The replica can still read frames after the client has left.
type stream struct {
	requests             []*pb.SessionRequest
	responses            []*pb.SessionResponse
	id, generation, zxid int64
	isWatching, isEnded  bool
}

func (c *cluster) append(value int) int64 {
	c.log = append(c.log, value)
	return int64(len(c.log) - 1)
}

func (c *cluster) valueAt(zxid int64) int { return c.log[c.mzxidAt(zxid)] }

func (c *cluster) mzxidAt(zxid int64) int64 {
	for ; zxid > 0 && c.log[zxid] == 0; zxid-- {
	}
	return zxid
}

func (s *stream) send(item *pb.Item) {
	s.responses = append(s.responses, &pb.SessionResponse{Items: []*pb.Item{item}})
}

func (s *stream) end(code pb.ErrorCode) {
	s.send(&pb.Item{Item: &pb.Item_Ended{Ended: &pb.SessionEnded{Code: code}}})
	s.isEnded = true
}

func (c *cluster) advance(s *stream, zxid int64) {
	for s.zxid < zxid {
		if s.zxid++; s.isWatching {
			c.sendEvent(s, s.zxid)
		}
	}
}

func (c *cluster) sendEvent(s *stream, zxid int64) {
	if c.log[zxid] != 0 {
		event := &pb.WatchEvent{Path: "/a", Zxid: zxid, Data: encodeValue(c.log[zxid]), Cursor: session.Position{Zxid: zxid}.Cursor()}
		s.send(&pb.Item{Item: &pb.Item_Event{Event: event}})
	}
}

// readFrame handles the stream's oldest unread frame.
func (c *cluster) readFrame(s *stream) {
	frame := s.requests[0]
	if s.requests = s.requests[1:]; s.isEnded {
		return
	}
	if frame.GetOpen() != nil {
		s.id = c.append(0)
		c.sessions[s.id] = &serverSession{answers: map[int64]*pb.Answer{}}
	} else if attach := frame.GetAttach(); attach != nil {
		s.id = attach.SessionId
	}
	own := c.sessions[s.id]
	switch {
	case own == nil:
		s.end(pb.ErrorCode_ERROR_CODE_SESSIONEXPIRED)
		return
	case frame.Start != nil:
		own.generation++
		s.generation, s.zxid = own.generation, c.append(0)
		s.send(&pb.Item{Item: &pb.Item_Started{Started: &pb.SessionStarted{SessionId: s.id, TimeoutMs: timeoutMs, Zxid: s.zxid, LastSequence: own.sequence}}})
	case s.generation != own.generation:
		s.end(pb.ErrorCode_ERROR_CODE_SESSIONMOVED)
		return
	}
	for sequence := range own.answers {
		if sequence <= frame.AcknowledgedSequence {
			delete(own.answers, sequence)
		}
	}
	for _, request := range frame.Requests {
		answer := c.execute(s, own, request)
		s.send(&pb.Item{Item: &pb.Item_Answer{Answer: &pb.Answer{Id: request.Id, Zxid: answer.Zxid, Code: answer.Code, Result: answer.Result}}})
	}
	if frame.Ping != nil {
		s.send(&pb.Item{Item: &pb.Item_Pong{Pong: &pb.Pong{Id: frame.Ping.Id, Zxid: s.zxid}}})
	}
}

func (c *cluster) execute(s *stream, own *serverSession, request *pb.Request) *pb.Answer {
	if request.GetAddAuth() != nil {
		own.isLoggedIn = true
	} else if !own.isLoggedIn {
		return &pb.Answer{Code: pb.ErrorCode_ERROR_CODE_NOAUTH}
	}
	if write := request.GetSetData(); write != nil {
		switch {
		case request.Sequence > own.sequence+1:
			return &pb.Answer{Code: pb.ErrorCode_ERROR_CODE_GAP}
		case request.Sequence == own.sequence+1:
			own.sequence++
			own.answers[own.sequence] = &pb.Answer{Zxid: c.append(decodeValue(write.Data))}
		}
		c.advance(s, int64(len(c.log)-1))
		return own.answers[request.Sequence]
	}
	if c.advance(s, request.MinZxid); request.Consistency == pb.Consistency_CONSISTENCY_LINEARIZABLE {
		c.advance(s, int64(len(c.log)-1))
	}
	if restore := request.GetSetWatches(); restore != nil {
		from := session.After(restore.RelativeZxid)
		if position, ok := session.PositionOf(restore.Cursor); ok {
			from = position
		}
		for zxid := from.Zxid + 1; zxid <= s.zxid; zxid++ {
			c.sendEvent(s, zxid)
		}
	}
	s.isWatching = s.isWatching || request.GetSetWatches() != nil || request.GetAddWatch() != nil
	zxid := s.zxid
	if write := own.answers[request.NextWriteSequence]; write != nil {
		zxid = write.Zxid - 1
	}
	mzxid := c.mzxidAt(zxid)
	read := &pb.GetDataResponse{Data: encodeValue(c.log[mzxid]), Stat: &pb.Stat{Mzxid: mzxid}}
	return &pb.Answer{Zxid: zxid, Result: &pb.Answer_GetData{GetData: read}}
}

func encodeValue(value int) []byte { return strconv.AppendInt(nil, int64(value), 10) }

func decodeValue(data []byte) int {
	value, _ := strconv.Atoi(string(data))
	return value
}
