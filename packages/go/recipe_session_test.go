package grove_test

import (
	"context"
	"path"
	"sync/atomic"
	"testing"
	"time"

	"grovekeeper.example/grove"
	pb "grovekeeper.example/grove/grovev1"
)

// grantingLocks returns a server that grants each lock at once. respond is like scripted.onRequest.
func grantingLocks(respond func(*pb.Request) []*pb.Item) *scripted {
	var node atomic.Value
	return &scripted{onRequest: func(_ context.Context, request *pb.Request) []*pb.Item {
		if items := respond(request); items != nil {
			return items
		}
		item := answered(request, 0)
		switch {
		case request.GetCreate() != nil:
			created := &pb.CreateResponse{Path: request.GetCreate().Path + "0000000000", Stat: &pb.Stat{OwnerSessionId: 1}}
			node.Store(path.Base(created.Path))
			item.GetAnswer().Result = &pb.Answer_Create{Create: created}
		case request.GetGetChildren() != nil:
			item.GetAnswer().Result = &pb.Answer_GetChildren{GetChildren: &pb.GetChildrenResponse{Children: []string{node.Load().(string)}}}
		}
		return []*pb.Item{item}
	}}
}

func TestUnansweredLockRequestDoesNotDelayOtherCalls(t *testing.T) {
	var creates atomic.Int32
	client := grantingLocks(func(request *pb.Request) []*pb.Item {
		if request.GetCreate() == nil {
			return nil
		}
		creates.Add(1)
		return []*pb.Item{}
	}).connect(t, grove.Config{})
	go client.Lock(t.Context(), "/lock")
	eventually(t, func() bool { return creates.Load() > 0 })
	expect(t, client.Delete(within(t, 10*time.Second), "/a"), nil)
}

func TestReleaseWaitsForAnAbandonedWriteThatDoesNotCostTheLock(t *testing.T) {
	var isAnswered atomic.Bool
	server := grantingLocks(func(request *pb.Request) []*pb.Item {
		if request.GetSetData() != nil && !isAnswered.Load() {
			return []*pb.Item{}
		}
		return nil
	})
	client := server.connect(t, grove.Config{})
	lock := must(client.Lock(t.Context(), "/lock"))
	expect(t, errorOf(client.Set(within(t, time.Second), "/a", nil)), grove.ErrOutcomeUnknown)
	if expect(t, lock.Unlock(), nil); server.deletes.Load() > 0 {
		t.Fatal("the release has overtaken the write")
	}
	isAnswered.Store(true)
	eventually(t, func() bool { return server.deletes.Load() > 0 })
}

func TestEveryAttemptOfAHoldersWriteNamesTheSessionOfTheLock(t *testing.T) {
	sessions, replies := make(chan int64, 10), make(chan func(*pb.Request) *pb.Item, 10)
	client := grantingLocks(func(request *pb.Request) []*pb.Item {
		if request.GetSetData() == nil {
			return nil
		}
		sessions <- request.LockSessionId
		return []*pb.Item{(<-replies)(request)}
	}).connect(t, grove.Config{})
	replies <- func(*pb.Request) *pb.Item { return ended(grove.ErrConnectionLoss) }
	for _, code := range []grove.Code{grove.ErrThrottled, grove.ErrLockExpired, 0, 0, 0} {
		replies <- func(request *pb.Request) *pb.Item { return answered(request, code) }
	}
	ctx := within(t, time.Minute)
	lock := must(client.Lock(ctx, "/lock"))
	expect(t, errorOf(client.Set(ctx, "/a", nil)), grove.ErrLockExpired)
	must(client.Pipeline().Set(ctx, "/a", nil).Wait())
	expect(t, lock.Unlock(), nil)
	must(client.Set(ctx, "/a", nil))
	must(client.Register(ctx, "/service", nil))
	must(client.Set(ctx, "/a", nil))
	for attempt, want := range []int64{1, 1, 1, 1, 0, 0} {
		if got := <-sessions; got != want {
			t.Fatalf("attempt %d names the session %d", attempt, got)
		}
	}
}
