package grove

import (
	"cmp"
	"slices"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// maxQueueMemories is the number of queues that a client remembers. The least recently used one is forgotten.
const maxQueueMemories = 100

// queueMemory is what a client remembers about a queue between takes, so that the cost of a take does not depend on the number
// of items. It is not part of the Queue, because applications often create one for each take.
type queueMemory struct {
	queuePath string
	// isOutdated reports whether the recipes' session was replaced. A cluster that was recovered between two sessions can have
	// old items again.
	isOutdated               func() bool
	readyItems, delayedItems sortedChildren
	// leaderClock is a sample of the leader's clock, and sampledAt the local time at which it was received, or zero.
	leaderClock, sampledAt time.Time
}

// borrowMemory gives the caller the queue's memory for itself, until it calls returnMemory. A concurrent caller gets an empty one.
func (q *Queue) borrowMemory() *queueMemory {
	c := q.client
	c.mu.Lock()
	defer c.mu.Unlock()
	if m := c.removeMemory(q.path); m != nil && !m.isOutdated() {
		return m
	}
	ownership := c.recipes.ownership
	ready := func(child *pb.Child) *entry { return parseEntry(child.Name) }
	return &queueMemory{
		queuePath:    q.path,
		isOutdated:   func() bool { return ownership.Err() != nil },
		readyItems:   sortedChildren{client: c, path: q.entries, entryOf: ready, compare: byPriority},
		delayedItems: sortedChildren{client: c, path: q.delayed, entryOf: delayedEntry, compare: byDueTime},
	}
}

func (c *Client) returnMemory(m *queueMemory) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeMemory(m.queuePath)
	if c.queueMemories = append(c.queueMemories, m); len(c.queueMemories) > maxQueueMemories {
		c.queueMemories = slices.Delete(c.queueMemories, 0, 1)
	}
}

// removeMemory returns nil if the queue has no memory. It requires c.mu.
func (c *Client) removeMemory(queuePath string) (m *queueMemory) {
	if at := slices.IndexFunc(c.queueMemories, func(m *queueMemory) bool { return m.queuePath == queuePath }); at >= 0 {
		m = c.queueMemories[at]
		c.queueMemories = slices.Delete(c.queueMemories, at, at+1)
	}
	return m
}

func delayedEntry(child *pb.Child) *entry {
	e := parseEntry(child.Name)
	if e == nil || child.Stat == nil {
		return nil
	}
	e.dueMs = child.Stat.CtimeMs + e.delayMs
	return e
}

func byDueTime(a, b *entry) int { return cmp.Or(cmp.Compare(a.dueMs, b.dueMs), byPriority(a, b)) }
