package grove_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"grovekeeper.example/grove"
	pb "grovekeeper.example/grove/grovev1"
)

// scriptedLocks grants each lock at once, unless onHold returns a response or an error.
type scriptedLocks struct {
	pb.UnimplementedRecipeServiceServer
	onHold func(context.Context, *pb.HoldRequest) (*pb.HoldResponse, error)
}

func (s *scriptedLocks) Hold(ctx context.Context, request *pb.HoldRequest) (*pb.HoldResponse, error) {
	if s.onHold != nil {
		if response, err := s.onHold(ctx, request); response != nil || err != nil {
			return response, err
		}
	}
	return &pb.HoldResponse{State: pb.HoldState_HOLD_STATE_HELD, Znode: request.Path + "/lock-0000000000"}, nil
}

func TestUnansweredLockRequestDoesNotDelayOtherCalls(t *testing.T) {
	server, arrived := &scripted{}, make(chan struct{}, 10)
	server.locks.onHold = func(ctx context.Context, _ *pb.HoldRequest) (*pb.HoldResponse, error) {
		arrived <- struct{}{}
		return nil, hang(ctx)
	}
	client := server.connect(t, grove.Config{})
	go client.Lock(t.Context(), "/lock")
	<-arrived
	expect(t, client.Delete(within(t, 10*time.Second), "/a"), nil)
}

func TestWaiterFollowsItsSessionAndReleasesItsID(t *testing.T) {
	server, requests := &scripted{}, make(chan *pb.HoldRequest, 10)
	server.onDelete(func(_ context.Context, _ *pb.Request, count int32) []*pb.Item {
		if count == 1 {
			return []*pb.Item{ended(grove.ErrConnectionLoss)}
		}
		return nil
	})
	server.locks.onHold = func(ctx context.Context, request *pb.HoldRequest) (*pb.HoldResponse, error) {
		if len(request.Call.Credentials) > 0 {
			t.Error("the call has repeated the session's login")
		}
		if request.Path != "/busy" {
			return nil, nil
		}
		if requests <- request; request.Token != 0 && !request.Release {
			return nil, hang(ctx)
		}
		return &pb.HoldResponse{State: pb.HoldState_HOLD_STATE_QUEUED, Token: 5}, nil
	}
	client := server.connect(t, grove.Config{Username: "bob", Password: "secret"})
	ctx, cancel := context.WithCancel(t.Context())
	other := must(client.Lock(ctx, "/other"))
	result := inBackground(func() error { return errorOf(client.Lock(ctx, "/busy", grove.HolderData([]byte("me")))) })
	calls := []*pb.HoldRequest{<-requests, <-requests}
	// The deletion ends the stream of the session.
	expect(t, other.Unlock(), nil)
	calls = append(calls, <-requests)
	cancel()
	expect(t, <-result, context.Canceled)
	var got []string
	for _, call := range append(calls, <-requests) {
		got = append(got, fmt.Sprintf("%v %d %d %q %v", call.Id == calls[0].Id, call.Token, call.WaitMs, call.Data, call.Release))
	}
	if want := []string{`true 0 100 "me" false`, `true 5 50000 "" false`, `true 5 50000 "" false`, `true 5 0 "" true`}; !slices.Equal(got, want) {
		t.Fatalf("got %q", got)
	}
}

func TestLockRequestFollowsAnOverdueRelease(t *testing.T) {
	var isAnswered atomic.Bool
	server := (&scripted{}).onDelete(func(context.Context, *pb.Request, int32) []*pb.Item {
		if !isAnswered.Load() {
			// The session is connected meanwhile, so only the order keeps a lock request back.
			time.Sleep(500 * time.Millisecond)
			return []*pb.Item{ended(grove.ErrConnectionLoss)}
		}
		return nil
	})
	client, ctx := server.connect(t, grove.Config{}), within(t, time.Minute)
	expect(t, must(client.Lock(ctx, "/lock")).Unlock(), nil)
	expect(t, errorOf(client.Lock(within(t, 2*time.Second), "/lock")), context.DeadlineExceeded)
	isAnswered.Store(true)
	expect(t, errorOf(client.Lock(ctx, "/lock")), nil)
}

func TestReleaseWaitsForAnAbandonedWriteThatDoesNotCostTheLock(t *testing.T) {
	var isAnswered atomic.Bool
	server := &scripted{onRequest: func(_ context.Context, request *pb.Request) []*pb.Item {
		if request.GetSetData() != nil && !isAnswered.Load() {
			return []*pb.Item{}
		}
		return nil
	}}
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
	client := (&scripted{onRequest: func(_ context.Context, request *pb.Request) []*pb.Item {
		if request.GetSetData() == nil {
			return nil
		}
		sessions <- request.LockSessionId
		return []*pb.Item{(<-replies)(request)}
	}}).connect(t, grove.Config{})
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
