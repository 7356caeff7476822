package grove

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// ErrHandBack is what a handler returns to put its item back into the queue without using up an attempt. The item is available
// again at once. [Queue.Take] and [Queue.Work] do not report it as an error.
var ErrHandBack = errors.New("grove: hand the item back")

var (
	errProcessingTimeout = errors.New("the processing timeout has passed")
	errPanicked          = errors.New("the handler panicked")
	defaultRetryDelay    = RetryDelay(100*time.Millisecond, time.Minute)
)

// Item is a queue item that a worker has claimed.
type Item struct {
	// Data is what was passed to [Queue.Put].
	Data []byte
	// Attempt starts at 1. It includes attempts whose worker crashed, but neither hand-backs nor attempts by kazoo.
	Attempt int
	// Token is a fencing token, which is greater for each later claim of the item.
	Token int64
	// claim is nil in an Item that an application has built, for example to test its handler.
	claim *claim
}

// OnCompletion adds operations to the write that removes the item, so that they take effect exactly once. Call it before the
// handler returns. If an operation fails, nothing is written, the attempt fails, and the error is as for [Client.Multi]. The
// operations cannot create ephemeral znodes.
func (i Item) OnCompletion(ops ...Op) {
	if i.claim != nil {
		i.claim.mu.Lock()
		defer i.claim.mu.Unlock()
		i.claim.ops = append(i.claim.ops, ops...)
	}
}

// claim is the state of one take.
type claim struct {
	worker *participant
	// outcome points to nil for a completed item, to ErrHandBack, or to the error of a failed attempt.
	outcome atomic.Pointer[error]
	// mu guards ops.
	mu  sync.Mutex
	ops []Op
}

// decide records the outcome unless there is one already, and returns the recorded one.
func (cl *claim) decide(outcome error) error {
	cl.outcome.CompareAndSwap(nil, &outcome)
	return *cl.outcome.Load()
}

// Take waits for an item and calls fn. The item then ends in one of three ways:
//
//   - If fn returns nil, the item is completed: it is removed, together with the operations of [Item.OnCompletion].
//   - If fn returns an error or panics, the attempt has failed, and Take returns that error or panics too. The item is retried
//     after [RetryDelay], or becomes a dead letter after [MaxAttempts].
//   - If fn returns [ErrHandBack], the item is handed back, which counts as no attempt. The same happens to an item that is
//     not completed after ctx has ended or [Client.Close] was called.
//
// The context that fn receives is canceled when ctx ends or the item is lost, for example after [ProcessingTimeout]. If the
// item was lost before its completion, the result matches [ErrLockLost]. Unlike a lost lock, a lost item does not make the
// client's writes fail, so pass the writes that depend on the item to [Item.OnCompletion].
func (q *Queue) Take(ctx context.Context, fn func(context.Context, Item) error, opts ...TakeOption) error {
	return q.take(ctx, ctx, q.client.ctx, fn, collect(append([]TakeOption{defaultRetryDelay}, opts...)))
}

// take waits for an item within ctx. The handler's context is derived from parent, and the completion is awaited
// until completing ends.
func (q *Queue) take(ctx, parent, completing context.Context, fn func(context.Context, Item) error, o *options) (err error) {
	if err := q.validate(o); err != nil {
		return err
	}
	c, cl, path := q.client, &claim{}, q.client.root.absolute(q.path)
	// outcomeOf does not blame the item for an error that follows a cancellation or the start of Close.
	outcomeOf := func(err error) error {
		if err != nil && (hasEnded(parent) || c.hasBegunClosing()) {
			return ErrHandBack
		}
		return err
	}
	var item *pb.TakeItemResponse
	cl.worker, err = c.participate(ctx, c.newRecovery(q.path), recipe{
		parent: parent, isTake: true,
		enter: func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, waitMs int32, call *pb.CallOptions) (_ grant, err error) {
			item, err = stub.TakeItem(ctx, &pb.TakeItemRequest{
				Path: path, Id: p.id, WaitMs: waitMs, Call: call,
				MaxAttempts: int32(o.maxAttempts), ProcessingTimeoutMs: int32(ceilMillis(o.processingTimeout)),
			})
			return item, err
		},
		leave: func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, call *pb.CallOptions) (int64, error) {
			request := &pb.ReleaseItemRequest{
				Path: path, Id: p.id, Call: call, RetryDelayMs: new(ceilMillis(o.delay)), MaxRetryDelayMs: new(ceilMillis(o.maxDelay)),
			}
			// An ID that was never granted is released without a token. If the handler is still running, the item was lost.
			if p.lock != nil {
				if outcome := cl.decide(outcomeOf(p.lock.Err())); outcome == nil {
					return 0, nil
				} else if !errors.Is(outcome, ErrHandBack) {
					request.Token, request.Error = p.token, strings.ToValidUTF8(fmt.Sprintf("%.200s", outcome.Error()), "\uFFFD")
				}
			}
			response, err := stub.ReleaseItem(ctx, request)
			return response.GetZxid(), err
		},
	})
	if err != nil {
		return err
	}
	lock := cl.worker.lock
	if o.processingTimeout > 0 {
		defer time.AfterFunc(o.processingTimeout, func() {
			cl.decide(errProcessingTimeout)
			lock.lose(errProcessingTimeout)
		}).Stop()
	}
	err = errPanicked
	defer func() {
		cl.decide(outcomeOf(err))
		if err == nil {
			// The completion deletes the claim's znode, which looks like a loss.
			lock.Unlock()
		} else if errors.Is(err, ErrHandBack) {
			err = lock.finish(nil)
		} else {
			err = lock.finish(err)
		}
	}()
	if err := fn(lock.Context(), Item{Data: item.Data, Attempt: int(item.Attempt), Token: item.Token, claim: cl}); err != nil {
		return err
	}
	return q.complete(completing, cl, item)
}

// complete removes the item and applies the handler's operations, after the client's earlier writes.
func (q *Queue) complete(ctx context.Context, cl *claim, item *pb.TakeItemResponse) error {
	c, worker := q.client, cl.worker
	cl.mu.Lock()
	multi := combine(cl.ops)
	cl.mu.Unlock()
	multi.options.require(multi.options.session == nil, "OnCompletion cannot create an ephemeral znode; use Client.Create")
	if err := cmp.Or(worker.lock.Err(), multi.options.validate(cmp.Or(multi.path, q.path))); err != nil {
		return err
	}
	if err := worker.followEarlierRequests(idempotent); err != nil {
		return atPath(err, q.path)
	}
	// Like other writes, the operations depend on the client's locks. Those share the session of the claim.
	if len(multi.parts) > 0 && c.held.condition(worker.sessionID).isLost {
		return newError(ErrLockExpired, q.path, "%s", explanations[ErrLockExpired])
	}
	request := &pb.CompleteItemRequest{
		Path: c.root.absolute(q.path), Id: worker.id, Token: item.Token, Item: item.Item,
		Parts: c.root.outgoing(multi.request).(*pb.MultiRequest).Parts,
	}
	ctx, cancel := bind(ctx, c.ctx)
	defer cancel()
	err := worker.call(ctx, idempotent, 0, func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (int64, error) {
		request.Call = call
		response, err := stub.CompleteItem(ctx, request)
		return response.GetZxid(), err
	})
	switch code := codeOf(err); {
	case code == ErrLockExpired || code == ErrSessionExpired:
		return newError(ErrLockLost, q.path, "the claim or the item is gone").causedBy(err)
	case code == ErrOperationTimeout || code == ErrClosed || err != nil && hasEnded(ctx):
		return newError(ErrOutcomeUnknown, q.path, "the item may have been removed; otherwise it is delivered again").causedBy(err)
	}
	return err
}
