package grove

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Queue is a priority queue with at-least-once delivery. Items are taken by priority, then oldest first. If a worker crashes,
// another one takes its item, so handlers must be idempotent. Grove's other clients and kazoo's LockingQueue can share it.
type Queue struct {
	client *Client
	// Items are in entries, or in delayed until they are due.
	path, entries, delayed string
}

// Item is a queue item that a worker has claimed.
type Item struct {
	// Data is what was passed to [Queue.Put].
	Data []byte
	// Attempt starts at 1. It includes attempts whose worker crashed, but not attempts by kazoo.
	Attempt int
	// Token is a fencing token, which is greater for each later claim of the item.
	Token int64
}

// Queue returns the queue at path, which is created on first use.
func (c *Client) Queue(path string) *Queue {
	p := childPrefix(path)
	return &Queue{client: c, path: path, entries: p + "entries", delayed: p + "delayed"}
}

func (q *Queue) validate(o *options) error {
	return cmp.Or(checkRecipePath(q.path), o.validate(q.path))
}

// Put adds an item.
func (q *Queue) Put(ctx context.Context, data []byte, opts ...ItemOption) error {
	o := collect(append([]ItemOption{Priority(100)}, opts...))
	if err := q.validate(o); err != nil {
		return err
	}
	path := fmt.Sprintf("%s/entry-%03d-", q.entries, o.priority)
	if o.delay > 0 {
		path = fmt.Sprintf("%s/entry-%03d-%dms-", q.delayed, o.priority, ceilMillis(o.delay))
	}
	_, err := q.client.Create(ctx, path, data, Sequential(), Parents(), forRecipe)
	return err
}

func ceilMillis(d time.Duration) int64 { return (d - 1).Milliseconds() + min(int64(d), 1) }

// Size returns the number of items, including claimed and delayed ones.
func (q *Queue) Size(ctx context.Context) (size int, err error) {
	if err := q.validate(defaultOptions); err != nil {
		return 0, err
	}
	results, err := q.client.MultiRead(ctx, []Op{OpStat(q.entries), OpStat(q.delayed)})
	for _, result := range results {
		size, err = size+result.Stat.NumChildren, cmp.Or(err, ignoring(result.Err, ErrNoNode))
	}
	return size, err
}

// Take waits for an item, calls fn, and removes the item after fn has returned nil. If fn fails, Take returns its error, and
// the item becomes available again after a backoff. The context that fn receives is canceled when ctx ends or the claim is
// lost. If the claim was lost before the item was removed, the result matches [ErrLockLost].
func (q *Queue) Take(ctx context.Context, fn func(context.Context, Item) error, opts ...TakeOption) error {
	o := collect(append([]TakeOption{RetryDelay(100*time.Millisecond, time.Minute)}, opts...))
	if err := q.validate(o); err != nil {
		return err
	}
	c, path := q.client, q.client.root.absolute(q.path)
	var item *pb.TakeItemResponse
	// started is the token once fn has been called, so that only then an attempt is counted.
	var started atomic.Int64
	var isCompleted atomic.Bool
	worker, err := c.participate(ctx, c.newRecovery(q.path), recipe{
		parent: ctx,
		enter: func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, waitMs int32, call *pb.CallOptions) (_ grant, err error) {
			item, err = stub.TakeItem(ctx, &pb.TakeItemRequest{Path: path, Id: p.id, WaitMs: waitMs, Call: call})
			return item, err
		},
		leave: func(p *participant) error {
			if isCompleted.Load() {
				return nil
			}
			return p.call(c.ctx, background, 0, func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (int64, error) {
				response, err := stub.ReleaseItem(ctx, &pb.ReleaseItemRequest{
					Path: path, Id: p.id, Token: started.Load(), Call: call,
					RetryDelayMs: new(ceilMillis(o.delay)), MaxRetryDelayMs: new(ceilMillis(o.maxDelay)),
				})
				return response.GetZxid(), err
			})
		},
	})
	if err != nil {
		return err
	}
	started.Store(item.Token)
	err = worker.lock.run(func(held context.Context, claim *Lock) error {
		err := fn(held, Item{Data: item.Data, Attempt: int(item.Attempt), Token: item.Token})
		// The completion looks like a loss, which must not fail the writes of other goroutines.
		if c.held.remove(claim); err == nil && claim.Err() == nil {
			err = q.complete(worker, item)
			isCompleted.Store(err == nil)
		}
		return err
	})
	if isCompleted.Load() {
		// The completion deletes the claim's znode, which looks like a loss.
		return nil
	}
	return err
}

// complete removes the item, after the client's earlier writes.
func (q *Queue) complete(worker *participant, item *pb.TakeItemResponse) error {
	if err := worker.followEarlierRequests(idempotent); err != nil {
		return atPath(err, q.path)
	}
	request := &pb.CompleteItemRequest{Path: q.client.root.absolute(q.path), Id: worker.id, Token: item.Token, Item: item.Item}
	err := worker.call(q.client.ctx, idempotent, 0, func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (int64, error) {
		request.Call = call
		response, err := stub.CompleteItem(ctx, request)
		return response.GetZxid(), err
	})
	switch codeOf(err) {
	case ErrLockExpired, ErrSessionExpired:
		return newError(ErrLockLost, q.path, "the claim or the item is gone").causedBy(err)
	case ErrOperationTimeout, ErrClosed:
		return newError(ErrOutcomeUnknown, q.path, "the item may have been removed; otherwise it is delivered again").causedBy(err)
	}
	return err
}
