package grove_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"grovekeeper.example/grove"
	pb "grovekeeper.example/grove/grovev1"
)

func describeQueue(ctx context.Context, path string) *pb.DescribeQueueResponse {
	conn := must(grpc.NewClient(replica.Endpoints[0], grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer conn.Close()
	return must(pb.NewRecipeServiceClient(conn).DescribeQueue(ctx, &pb.DescribeQueueRequest{Path: path}))
}

// expectAttempt completes the next item, which must have this attempt number.
func expectAttempt(ctx context.Context, t *testing.T, queue *grove.Queue, want int) {
	t.Helper()
	var got int
	expect(t, queue.Take(ctx, func(_ context.Context, item grove.Item) error { got = item.Attempt; return nil }), nil)
	if got != want {
		t.Fatalf("got attempt %d, want %d", got, want)
	}
}

func TestOnlyAFailureCountsAsAnAttempt(t *testing.T) {
	failure := errors.New("failure")
	for name, test := range map[string]struct {
		isCanceled       bool
		returned, result error
		nextAttempt      int
	}{
		"failure":                      {false, failure, failure, 2},
		"cancellation of another call": {false, context.Canceled, context.Canceled, 2},
		"wrapped hand-back":            {false, fmt.Errorf("busy: %w", grove.ErrHandBack), nil, 1},
		"failure after a cancellation": {true, failure, failure, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, queue := within(t, time.Minute), replica.Connect(t).Queue("/"+t.Name())
			expect(t, queue.Put(ctx, nil), nil)
			taking, cancel := context.WithCancel(ctx)
			defer cancel()
			expect(t, queue.Take(taking, func(context.Context, grove.Item) error {
				if test.isCanceled {
					cancel()
				}
				return test.returned
			}), test.result)
			expectAttempt(ctx, t, queue, test.nextAttempt)
		})
	}
}

func TestADeadLetterKeepsTheStartOfAnErrorThatIsNotUTF8(t *testing.T) {
	ctx, client, root := setUp(t)
	queue, failure := client.Queue(root), errors.New("\xff"+strings.Repeat("é", 1<<20))
	expect(t, queue.Put(ctx, nil), nil)
	expect(t, queue.Take(ctx, func(context.Context, grove.Item) error { return failure }, grove.MaxAttempts(1)), failure)
	if letters := describeQueue(ctx, root).DeadLetters; len(letters) != 1 || letters[0].Error != "\uFFFD"+strings.Repeat("é", 199) {
		t.Fatalf("got %v", letters)
	}
}

func TestCompletionAppliesItsOperationsOrFailsTheAttempt(t *testing.T) {
	ctx, outer, root := setUp(t)
	client := must(grove.Connect(ctx, grove.Config{Endpoints: replica.Endpoints, Chroot: root}))
	defer client.Close()
	queue, create := client.Queue("/jobs"), grove.OpCreate("/result", nil)
	complete := func(ops ...grove.Op) error {
		return queue.Take(ctx, func(_ context.Context, item grove.Item) error { item.OnCompletion(ops...); return nil }, grove.RetryDelay(0, 0))
	}
	expect(t, queue.Put(ctx, nil), nil)
	err := complete(create, grove.OpCheck("/missing"))
	if e, ok := errors.AsType[*grove.Error](err); !ok || e.Code != grove.ErrNoNode || e.Path != "/missing" || e.Part != 1 {
		t.Fatalf("got %#v", err)
	}
	expect(t, complete(create, grove.Op{}), grove.ErrBadArguments)
	expect(t, complete(grove.OpCreate("/result", nil, grove.Ephemeral(must(client.NewSession(ctx))))), grove.ErrBadArguments)

	lock := must(client.Lock(ctx, "/lock"))
	expect(t, outer.Delete(ctx, root+lock.Node()), nil)
	<-lock.Context().Done()
	expect(t, complete(create), grove.ErrLockExpired)
	expect(t, lock.Unlock(), grove.ErrLockLost)

	if failed := describeQueue(ctx, root+"/jobs").FailedItems; len(failed) != 1 || failed[0].Attempts != 4 {
		t.Fatalf("got %v", failed)
	}
	expect(t, complete(create), nil)
	if must(outer.Exists(ctx, root+"/result")) == nil || must(queue.Size(ctx)) != 0 {
		t.Fatal("the item was not completed with its operation")
	}
}

func TestAHandlerCanBeCalledWithALiteralItem(t *testing.T) {
	defer func() {
		if value := recover(); value != nil {
			t.Fatal(value)
		}
	}()
	grove.Item{Attempt: 1}.OnCompletion(grove.OpCreate("/result", nil))
}

func TestProcessingTimeoutPassesTheItemOnWhileItsHandlerRuns(t *testing.T) {
	ctx, client, root := setUp(t)
	queue := client.Queue(root)
	expect(t, queue.Put(ctx, nil), nil)
	expect(t, queue.Take(ctx, func(held context.Context, _ grove.Item) error {
		<-held.Done()
		if cause := context.Cause(held); !errors.Is(cause, grove.ErrLockLost) || !strings.Contains(cause.Error(), "processing timeout") {
			t.Errorf("got the cause %v", cause)
		}
		must(client.Set(ctx, root, nil))
		expectAttempt(ctx, t, queue, 2)
		return nil
	}, grove.ProcessingTimeout(100*time.Millisecond)), grove.ErrLockLost)
}

func TestCloseHandsBackTheItemOfAHungHandlerAndReleasesTheLocks(t *testing.T) {
	ctx, client, root := setUp(t)
	queue, other := client.Queue(root+"/jobs"), replica.Connect(t)
	lock := must(client.Lock(ctx, root+"/lock"))
	expect(t, queue.Put(ctx, nil), nil)
	expect(t, queue.Take(ctx, func(context.Context, grove.Item) error {
		expect(t, client.Close(), nil)
		if must(other.Exists(ctx, lock.Node())) != nil {
			t.Error("the session has not ended")
		}
		expectAttempt(ctx, t, other.Queue(root+"/jobs"), 1)
		return nil
	}), grove.ErrLockLost, grove.ErrClosed)
}

func TestCloseCountsNoAttemptForItemsThatAreBeingClaimed(t *testing.T) {
	ctx, client, root := setUpAlone(t)
	const items = 8
	for range items {
		expect(t, client.Queue(root).Put(ctx, nil), nil)
	}
	for range 5 {
		worker, started := replica.Connect(t), make(chan struct{}, items)
		result := inBackground(func() error {
			return worker.Queue(root).Work(ctx, func(held context.Context, _ grove.Item) error {
				started <- struct{}{}
				<-held.Done()
				return held.Err()
			}, grove.Concurrency(2*items), grove.OnError(func(err error) { t.Error(err) }))
		})
		<-started
		expect(t, worker.Close(), nil)
		expect(t, <-result, nil)
	}
	for range items {
		expectAttempt(ctx, t, client.Queue(root), 1)
	}
}

func TestWorkContinuesAfterAPanicAndAHandlersInvalidCall(t *testing.T) {
	ctx, client, root := setUp(t)
	queue := client.Queue(root)
	expect(t, queue.Put(ctx, nil), nil)
	working, stop := context.WithCancel(ctx)
	defer stop()
	var reported []error
	expect(t, queue.Work(working, func(held context.Context, item grove.Item) error {
		switch item.Attempt {
		case 1:
			panic("poison")
		case 2:
			return errorOf(client.Get(held, "relative"))
		}
		stop()
		return errorOf(client.Get(held, root))
	}, grove.OnError(func(err error) { reported = append(reported, err) })), nil)
	if len(reported) != 2 || !strings.Contains(reported[0].Error(), "poison") || !errors.Is(reported[1], grove.ErrBadArguments) ||
		must(queue.Size(ctx)) != 0 {
		t.Fatalf("got %v", reported)
	}
}

func TestAStopOfWorkReportsACompletionThatGetsNoResponse(t *testing.T) {
	ctx, client, root := setUp(t)
	expect(t, client.Queue(root).Put(ctx, nil), nil)
	var frozen atomic.Bool
	worker := must(grove.Connect(ctx, grove.Config{Endpoints: []string{startProxy(t, &frozen)}}))
	defer worker.Close()
	defer frozen.Store(false)
	working, stop := context.WithCancel(ctx)
	var reported error
	start := time.Now()
	expect(t, worker.Queue(root).Work(working, func(context.Context, grove.Item) error {
		frozen.Store(true)
		stop()
		return nil
	}, grove.StopTimeout(time.Second), grove.OnError(func(err error) { reported = err })), nil)
	if expect(t, reported, grove.ErrOutcomeUnknown); time.Since(start) > 8*time.Second {
		t.Fatalf("the stop took %v", time.Since(start))
	}
}

func TestWorkRejectsInvalidArguments(t *testing.T) {
	ctx, client, root := setUp(t)
	handler := func(context.Context, grove.Item) error { return nil }
	for _, option := range []grove.WorkOption{
		grove.Concurrency(0), grove.StopTimeout(-1), grove.MaxAttempts(-1), grove.ProcessingTimeout(-1), grove.ProcessingTimeout(1000 * time.Hour),
	} {
		expect(t, client.Queue(root).Work(ctx, handler, option), grove.ErrBadArguments)
	}
	// Only the replica detects this path.
	expect(t, client.Queue(root+"//jobs").Work(ctx, handler, grove.Concurrency(3)), grove.ErrBadArguments)
}
