package session_test

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

func TestResentReadNamesTheNextWriteAndFailsIfTheReplicaCannotAnswerIt(t *testing.T) {
	var queue session.Queue
	s, now := session.New(&queue, session.Options{Wake: func() {}}), time.Unix(1, 0)
	receive := func(item *pb.Item) {
		if err := s.Receive(&pb.SessionResponse{Items: []*pb.Item{item}}, now); err != nil {
			t.Fatal(err)
		}
	}
	connect := func(lastSequence int64) *pb.Request {
		s.Connect(session.Limits{}, now)
		s.NextFrame(now)
		receive(&pb.Item{Item: &pb.Item_Started{Started: &pb.SessionStarted{SessionId: 1, TimeoutMs: timeoutMs, Zxid: 10, LastSequence: lastSequence}}})
		var frame pb.SessionRequest
		if err := proto.Unmarshal(s.NextFrame(now), &frame); err != nil {
			t.Fatal(err)
		}
		return frame.Requests[0]
	}
	var failure error
	read, _ := session.EncodeOperation(&pb.ExistsRequest{Path: "/a"})
	write, _ := session.EncodeOperation(&pb.DeleteRequest{Path: "/a"})
	queue.Submit(&session.Request{Session: s, Operation: read, IsPipelined: true, Done: func(_ *pb.Answer, err error) { failure = err }})
	queue.Submit(&session.Request{Session: s, Operation: write, IsWrite: true})
	first := connect(0)
	s.Disconnect(errors.New("cut"), now)
	resent := connect(1)
	receive(&pb.Item{Item: &pb.Item_Answer{Answer: &pb.Answer{Id: resent.Id, Code: pb.ErrorCode_ERROR_CODE_READOVERTAKEN}}})
	if first.NextWriteSequence != 0 || resent.NextWriteSequence != 1 || !errors.Is(failure, session.ErrOvertaken) {
		t.Fatal(first, resent, failure)
	}
}
