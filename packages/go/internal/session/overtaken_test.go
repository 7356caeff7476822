package session_test

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// overtake resends a read of /a/b1 after a later write was applied at zxid 11. The read finds stat, or no znode if that is nil.
func overtake(t *testing.T, write proto.Message, stat *pb.Stat) (answer *pb.Answer, err error) {
	var queue session.Queue
	s, now := session.New(&queue, session.Options{Wake: func() {}}), time.Unix(1, 0)
	receive := func(item *pb.Item) {
		if err := s.Receive(&pb.SessionResponse{Items: []*pb.Item{item}}, now); err != nil {
			t.Fatal(err)
		}
		s.NextFrame(now)
	}
	connect := func(zxid, lastSequence int64) {
		s.Connect(session.Limits{}, now)
		s.NextFrame(now)
		receive(&pb.Item{Item: &pb.Item_Started{Started: &pb.SessionStarted{SessionId: 1, TimeoutMs: timeoutMs, Zxid: zxid, LastSequence: lastSequence}}})
	}
	read, _ := session.EncodeOperation(&pb.ExistsRequest{Path: "/a/b1"})
	encoded, _ := session.EncodeOperation(write)
	queue.Submit(&session.Request{Session: s, Operation: read, IsPipelined: true, Linearizable: true, Done: func(a *pb.Answer, e error) { answer, err = a, e }})
	queue.Submit(&session.Request{Session: s, Operation: encoded, IsWrite: true})
	connect(10, 0)
	s.Disconnect(errors.New("cut"), now)
	connect(12, 1)
	result := &pb.Answer{Id: 1, Zxid: 12, Code: pb.ErrorCode_ERROR_CODE_NONODE}
	if stat != nil {
		result.Code, result.Result = 0, &pb.Answer_Exists{Exists: &pb.ExistsResponse{Stat: stat}}
	}
	receive(&pb.Item{Item: &pb.Item_Answer{Answer: result}})
	return answer, err
}

func TestOvertakenReadFailsOnlyIfItCouldShowTheLaterWrite(t *testing.T) {
	deleting := func(paths ...string) *pb.MultiRequest {
		multi := &pb.MultiRequest{}
		for _, path := range paths {
			multi.Parts = append(multi.Parts, &pb.MultiPart{Operation: &pb.MultiPart_Delete{Delete: &pb.DeleteRequest{Path: path}}})
		}
		return multi
	}
	old := &pb.Stat{Mzxid: 10, Pzxid: 10, Aversion: 3}
	for name, test := range map[string]struct {
		write proto.Message
		stat  *pb.Stat
		fails bool
	}{
		"absent, same path":         {&pb.DeleteRequest{Path: "/a/b1"}, nil, true},
		"absent, ancestor":          {&pb.DeleteRequest{Path: "/a", Subtree: true}, nil, true},
		"absent, root":              {&pb.SetAclRequest{Path: "/"}, nil, true},
		"absent, descendant":        {&pb.DeleteRequest{Path: "/a/b1/c"}, nil, true},
		"absent, shorter sibling":   {&pb.CreateRequest{Path: "/a/b"}, nil, false},
		"absent, longer sibling":    {&pb.CreateRequest{Path: "/a/b12"}, nil, false},
		"absent, sequential prefix": {&pb.CreateRequest{Path: "/a/b", Sequential: true}, nil, true},
		"absent, other prefix":      {&pb.CreateRequest{Path: "/a/c", Sequential: true}, nil, false},
		"absent, related multi":     {deleting("/x", "/a/b1"), nil, true},
		"absent, unrelated multi":   {deleting("/x", "/y"), nil, false},
		"unchanged":                 {&pb.SetDataRequest{Path: "/a"}, old, false},
		"newer data":                {&pb.SetDataRequest{Path: "/x"}, &pb.Stat{Mzxid: 11}, true},
		"newer children":            {&pb.CreateRequest{Path: "/a/b1/c"}, &pb.Stat{Pzxid: 11}, true},
		"related ACL":               {&pb.SetAclRequest{Path: "/a/b1"}, old, true},
		"unrelated ACL":             {&pb.SetAclRequest{Path: "/x"}, old, false},
		"related sequence":          {&pb.AdvanceSequenceRequest{Path: "/a/b1"}, old, true},
		"access policy":             {&pb.SetDataRequest{Path: "/zookeeper/access"}, old, true},
	} {
		answer, err := overtake(t, test.write, test.stat)
		if (err == session.ErrOvertaken) != test.fails || (!test.fails && answer.GetZxid() != 12) {
			t.Errorf("%s: got %v, %v", name, answer, err)
		}
	}
}
