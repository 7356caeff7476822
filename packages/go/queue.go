package grove

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

// Queue is a priority queue with at-least-once delivery. Items are taken by priority, then oldest first. If a worker crashes,
// another one takes its item, so handlers must be idempotent. Grove's other clients and kazoo's LockingQueue can share it.
type Queue struct {
	client *Client
	// Items are in entries, or in delayed until they are due.
	path, entries, delayed string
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
