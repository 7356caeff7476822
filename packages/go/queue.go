package grove

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"
)

// Queue is a priority queue with at-least-once delivery. Items are taken by priority, then oldest first. If a worker crashes,
// another one takes its item, so handlers must be idempotent. Grove's other clients and kazoo's LockingQueue can share it.
type Queue struct {
	client *Client
	// Items are in entries, or in delayed until they are due. taken has the claims, attempts the attempt records, and line
	// the lock of the one worker that searches.
	path, entries, delayed, taken, attempts, line string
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
	return &Queue{client: c, path: path, entries: p + "entries", delayed: p + "delayed", taken: p + "taken", attempts: p + "attempts", line: p + "line"}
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
	_, err := q.client.Create(ctx, path, data, Sequential(), Parents())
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
	claim, err := q.next(ctx)
	if err != nil {
		return err
	}
	isCompleted := false
	err = claim.run(func(held context.Context, _ *Lock) error {
		defer func() {
			if !isCompleted {
				claim.backOff(o)
			}
		}()
		err := fn(held, Item{Data: claim.data, Attempt: claim.record.Count, Token: claim.Token()})
		// The completion looks like a loss, which must not fail the writes of other goroutines.
		if q.client.held.remove(claim.Lock); err == nil && claim.Err() == nil {
			err = claim.complete()
			isCompleted = err == nil
		}
		return err
	})
	if isCompleted {
		// The completion deletes the claim's znode, which looks like a loss.
		return nil
	}
	return err
}

// claim is a worker's hold on an entry: an ephemeral znode in taken, and normally an attempt record.
type claim struct {
	*Lock
	data   []byte
	record attemptRecord
	// recordPath is empty if the worker may not write attempt records.
	recordPath string
}

// complete removes the entry. It uses the session of the claim, so it fails if the claim was lost.
func (c *claim) complete() error {
	n := c.node
	inSession := setter(func(o *options) { o.sessionID, o.isRecipe = n.stat.OwnerSessionID, true })
	ops := []Op{OpDelete(n.path, inSession), OpDelete(c.path)}
	if c.recordPath != "" {
		ops = append(ops, OpDelete(c.recordPath))
	}
	if err := n.followEarlierRequests(idempotent); err != nil {
		return atPath(err, c.path)
	}
	_, err := n.client.Multi(context.Background(), ops...)
	if c.recordPath != "" && (codeOf(err) == ErrNoNode || codeOf(err) == ErrNoAuth) {
		_, err = n.client.Multi(context.Background(), ops[:2]...)
	}
	switch codeOf(err) {
	case 0:
		n.isDeleted.Store(true)
	case ErrNoNode, ErrSessionExpired:
		return newError(ErrLockLost, c.path, "the claim or the item is gone").causedBy(err)
	}
	return err
}

// backOff records the delay after a failed attempt, unless a later attempt has changed the record.
func (c *claim) backOff(o *options) {
	if c.recordPath == "" || c.record.Count < 2 {
		return
	}
	record := c.record
	record.DelayMs = ceilMillis(retryDelay(record.Count, o.delay, o.maxDelay))
	data, _ := json.Marshal(record)
	ctx, cancel := context.WithTimeout(context.Background(), cleanupTimeout)
	defer cancel()
	c.node.client.Set(ctx, c.recordPath, data, IfVersion(record.stat.Version), asInternal)
}
