package session

import (
	"fmt"
	"math"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
)

const (
	maxInFlight      = 2000
	maxInFlightBytes = 8 << 20
	// frameBytes is the target size of a frame. A larger request has a frame of its own.
	frameBytes = 1 << 20
	// envelopeBytes is the space in a frame for the fields around one operation.
	envelopeBytes = 1024
	// readOnlyAfter is the number of failed connections after which AllowReadOnly accepts a replica without a leader.
	readOnlyAfter = 2
)

// placeholder replaces a write that was given up after it was sent. If the write was applied, the replica returns its
// stored answer. Otherwise the placeholder uses up the sequence number, and fails.
var placeholder = encode(&pb.Request{Operation: &pb.Request_SetData{SetData: &pb.SetDataRequest{}}})

// NextFrame returns the next encoded pb.SessionRequest, or nil. Call it until it returns nil.
func (s *Session) NextFrame(now time.Time) []byte {
	l := s.link
	switch {
	case l == nil || (l.isStartSent && !l.isStarted):
		return nil
	case !l.isStartSent:
		l.isStartSent = true
		return s.startFrame()
	}
	var frame []byte
	for list := s.nextList(now); list != nil; list = s.nextList(now) {
		r := (*list)[0]
		if r.isFinished {
			r.Operation = placeholder
		}
		limit := l.limits.FrameBytes - envelopeBytes
		if len(r.Operation) > limit {
			message := fmt.Sprintf("the request has %d bytes, but the limit is %d; send less data", len(r.Operation), limit)
			r.Finish(nil, &Failure{pb.ErrorCode_ERROR_CODE_DATATOOLARGE, message})
			continue
		}
		if len(frame) > 0 && len(frame)+len(r.Operation) > min(frameBytes, limit) {
			break
		}
		if frame == nil {
			frame = make([]byte, 0, min(len(*list)*(len(r.Operation)+16), 64<<10)+16)
		}
		frame = s.appendRequest(frame, shift(list))
	}
	if len(frame) == 0 && !s.monitor.isPingDue {
		return nil
	}
	if s.acknowledged > l.acknowledged {
		l.acknowledged = s.acknowledged
		frame = appendNumber(frame, 4, s.acknowledged)
	}
	if s.monitor.isPingDue {
		frame = append(frame, encode(&pb.SessionRequest{Ping: s.monitor.ping()})...)
	}
	return frame
}

func (s *Session) startFrame() []byte {
	frame := &pb.SessionRequest{EventCursors: true}
	readOnly := s.options.AllowReadOnly && s.failures >= readOnlyAfter
	if s.ID == 0 {
		s.isRetired = false
		timeoutMs := int32(min(s.options.Timeout.Milliseconds(), math.MaxInt32))
		frame.Start = &pb.SessionRequest_Open{Open: &pb.OpenSession{TimeoutMs: timeoutMs, AllowReadOnly: readOnly}}
	} else {
		frame.Start = &pb.SessionRequest_Attach{Attach: &pb.AttachSession{
			SessionId: s.ID, SessionSecret: s.Secret, LastZxidSeen: s.queue.Zxid, AllowReadOnly: readOnly,
		}}
	}
	return encode(frame)
}

// nextList returns the list whose first request may be sent now, or nil.
func (s *Session) nextList(now time.Time) *[]*Request {
	l := s.link
	if firstUsable(&l.control, now) != nil {
		return &l.control
	}
	if s.logins.pending > 0 || len(s.inFlight) >= min(maxInFlight, l.limits.Requests) || l.inFlightBytes >= maxInFlightBytes {
		return nil
	}
	list, r := &s.resend, firstUsable(&s.resend, now)
	if r == nil && (!s.isRetired || s.ID == 0) {
		list, r = &s.lane.waiting, s.lane.peek(s, now)
	}
	switch {
	case r == nil:
		return nil
	case l.isReadOnly:
		if r.IsWrite || r.NeedsLeader || s.isLinearizable(r) || max(r.MinZxid, s.queue.Zxid) > s.zxid {
			return nil
		}
	case r.IsWrite && r.sequence == 0 && !s.monitor.isConfirmed(now):
		// If the session has expired, sending the write would only make its outcome unknown.
		return nil
	}
	return list
}

func (s *Session) isLinearizable(r *Request) bool {
	return r.Linearizable || s.queue.syncsRequested > s.queue.syncsDone
}

// appendRequest puts a request in flight. The fields of pb.Request are written by hand, so that a resend copies bytes.
func (s *Session) appendRequest(frame []byte, r *Request) []byte {
	l := s.link
	l.lastID++
	r.id = l.lastID
	l.inFlightBytes += len(r.Operation)
	s.inFlight = append(s.inFlight, r)
	if !r.isControl {
		s.lane.active = s
	}
	var buffer [48]byte
	header := appendNumber(buffer[:0], 1, r.id)
	switch {
	case r.isControl:
	case r.IsWrite:
		if r.sequence == 0 {
			s.sequence++
			r.sequence = s.sequence
		}
		header = appendNumber(header, 2, r.sequence)
		if r.LockSessionID != 0 {
			header = appendNumber(header, 5, r.LockSessionID)
		}
	default:
		if s.isLinearizable(r) {
			r.syncs = s.queue.syncsRequested
			header = appendNumber(header, 3, int64(pb.Consistency_CONSISTENCY_LINEARIZABLE))
		}
		if r.nextWrite != 0 {
			// What the client has seen since that write is no lower bound for the read.
			header = appendNumber(appendNumber(header, 4, r.MinZxid), 6, r.nextWrite)
		} else if zxid := max(r.MinZxid, s.queue.Zxid); zxid > s.zxid {
			header = appendNumber(header, 4, zxid)
		}
	}
	frame = protowire.AppendTag(frame, 3, protowire.BytesType)
	frame = protowire.AppendVarint(frame, uint64(len(header)+len(r.Operation)))
	return append(append(frame, header...), r.Operation...)
}

func appendNumber(b []byte, field protowire.Number, value int64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), uint64(value))
}

// encode encodes a message whose strings are known to be valid UTF-8.
func encode(message proto.Message) []byte {
	encoded, err := proto.Marshal(message)
	if err != nil {
		panic(err)
	}
	return encoded
}
