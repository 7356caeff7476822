package grove

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
)

const (
	// clockValidity is how long a sample of the leader's clock is used, because clocks drift and the leader can change.
	clockValidity = time.Minute
	// maxCandidates is the number of untried entries that one pass considers. It needs two: one to claim, and one that goes
	// before a retry.
	maxCandidates = 4
	// maxMoves is the number of due items that are read at once.
	maxMoves = 16
)

// next waits until it has claimed an item. Only the first waiting worker searches, so a new item does not wake all workers.
func (q *Queue) next(ctx context.Context) (*claim, error) {
	c := q.client
	for r := c.newRecovery(q.path); ; {
		turn, err := c.lock(ctx, context.WithoutCancel(ctx), q.line, &options{isInternal: true}, r)
		if err != nil {
			return nil, err
		}
		found, err := q.search(ctx, r)
		// A refused worker leaves the line, so that it does not block the others.
		if turn.Unlock(); err == nil {
			return found, nil
		}
		if err := r.outlast(ctx, err); err != nil {
			return nil, err
		}
	}
}

// search makes one pass after each change to the queue, until it has claimed an item.
func (q *Queue) search(ctx context.Context, r *recovery) (_ *claim, err error) {
	c := q.client
	t := c.recipes.newTrigger(q.path, true, func(event *pb.WatchEvent) bool { return !strings.HasPrefix(event.Path, q.line+"/") })
	defer t.stop()
	for {
		s := queueSearch{Queue: q, queueMemory: q.borrowMemory(), ctx: ctx, pause: clockValidity}
		var found *claim
		if err = s.moveDue(); err == nil {
			found, err = s.claimNext()
		}
		if c.returnMemory(s.queueMemory); s.isOutdated() {
			s.pause = 0
		}
		// A worker waits through outages.
		if code := codeOf(err); (code.isTransient() || code == ErrSessionExpired) && !hasEnded(ctx) {
			s.pause, err = backoff(4), nil
		}
		if found != nil || err != nil {
			return found, withoutOutcome(err)
		}
		r.isEstablished = true
		timer := time.AfterFunc(s.pause, func() { signal(t.fired) })
		err = t.wait(ctx)
		if timer.Stop(); err != nil {
			return nil, err
		}
	}
}

// queueSearch is one pass over a queue.
type queueSearch struct {
	*Queue
	*queueMemory
	ctx context.Context
	// pause is the time until the next delay or backoff ends.
	pause time.Duration
}

// leaderTime returns a lower bound on the leader's clock, extrapolated from the creation time of a temporary znode.
func (s *queueSearch) leaderTime() (time.Time, error) {
	if s.sampledAt.IsZero() || clock.Now().Sub(s.sampledAt) > clockValidity {
		node, err := s.client.createChild(s.ctx, s.line, "clock-", nil, recipeOptions, nil)
		if err != nil {
			return time.Time{}, err
		}
		s.leaderClock, s.sampledAt = node.stat.Created, clock.Now()
		node.startRemoval()
	}
	return s.leaderClock.Add(clock.Now().Sub(s.sampledAt)), nil
}

// moveDue moves the delayed items that are due into entries.
func (s *queueSearch) moveDue() error {
	if err := s.delayedItems.refresh(s.ctx); err != nil || len(s.delayedItems.sorted) == 0 {
		return err
	}
	now, err := s.leaderTime()
	for err == nil && len(s.delayedItems.sorted) > 0 {
		var due []*entry
		var reads []*Pending[Node]
		for _, e := range s.delayedItems.sorted[:min(maxMoves, len(s.delayedItems.sorted))] {
			if e.dueMs <= now.UnixMilli() {
				due, reads = append(due, e), append(reads, s.client.blocking().Get(s.ctx, s.delayedItems.pathOf(e), inRecipe))
			}
		}
		if len(due) == 0 {
			s.pause = min(s.pause, time.UnixMilli(s.delayedItems.sorted[0].dueMs).Sub(now))
			break
		}
		for i := 0; i < len(due) && err == nil; i++ {
			err = s.move(due[i], reads[i], now)
		}
	}
	return err
}

// move skips an item that is unreadable, was moved by another worker, or was replaced by one that is not due.
func (s *queueSearch) move(e *entry, read *Pending[Node], now time.Time) error {
	node, err := read.waitRetrying()
	if codeOf(err) == ErrNoAuth {
		s.delayedItems.listedZxid, err = 0, nil
	} else if err == nil && node.Stat.Created.UnixMilli()+e.delayMs <= now.UnixMilli() {
		_, err = s.client.Multi(s.ctx, OpDelete(node.Path, asInternal), OpCreate(s.entries+"/entry-"+e.priority+"-", node.Data, Sequential(), Parents()))
	}
	if err = ignoring(err, ErrNoNode); err == nil {
		s.delayedItems.forget(e.name)
	}
	return err
}

// records returns nil if the worker may not read all attempt records.
func (s *queueSearch) records() (map[string]*attemptRecord, error) {
	records := map[string]*attemptRecord{}
	for node, err := range s.client.ChildNodes(s.ctx, s.attempts, inRecipe) {
		if codeOf(err) == ErrNoNode {
			break
		}
		if err != nil || node.Unreadable {
			return nil, ignoring(err, ErrNoAuth)
		}
		// Invalid fields keep their defaults, so that a corrupted record does not block the queue.
		record := &attemptRecord{stat: node.Stat}
		json.Unmarshal(node.Data, record)
		records[nameOf(node.Path)] = record
	}
	return records, nil
}

// available returns the first untried entries, and the retries whose backoff has ended, in queue order. None is claimed.
func (s *queueSearch) available(records map[string]*attemptRecord) (available []string, err error) {
	if err := s.readyItems.refresh(s.ctx); err != nil {
		return nil, err
	}
	taken, err := s.client.Children(s.ctx, s.taken, inRecipe)
	if err := ignoring(err, ErrNoNode); err != nil {
		return nil, err
	}
	isTaken := func(name string) bool { _, ok := slices.BinarySearch(taken, name); return ok }
	candidates, err := s.readyItems.firstExisting(s.ctx, maxCandidates, func(e *entry) bool { return records[e.name] == nil && !isTaken(e.name) })
	if err != nil {
		return nil, err
	}
	if len(candidates) == maxCandidates {
		// If other workers claim all candidates first, there may be more entries.
		s.pause = 0
	}
	for name := range records {
		switch e := s.readyItems.byName[name]; {
		case isTaken(name):
		case e != nil:
			candidates = append(candidates, e)
		default:
			// kazoo leaves the record of an entry that it has consumed.
			s.client.Multi(s.ctx, OpCheckAbsent(s.entries+"/"+name), OpDelete(s.attempts+"/"+name, asInternal))
		}
	}
	slices.SortFunc(candidates, byPriority)
	for _, e := range candidates {
		if record := records[e.name]; record != nil && record.DelayMs > 0 {
			now, err := s.leaderTime()
			if err != nil {
				return nil, err
			}
			if left := record.remainingBackoff(now); left > 0 {
				s.pause = min(s.pause, left)
				continue
			}
		}
		available = append(available, e.name)
	}
	return available, nil
}

func (s *queueSearch) claimNext() (*claim, error) {
	records, err := s.records()
	if err != nil {
		return nil, err
	}
	available, err := s.available(records)
	untried := slices.DeleteFunc(slices.Clone(available), func(name string) bool { return records[name] != nil })
	for _, name := range claimOrder(available, records) {
		c := &claim{record: attemptRecord{Count: 1}}
		if untried = slices.DeleteFunc(untried, func(other string) bool { return other == name }); len(untried) > 0 {
			c.record.YieldTo = new(untried[0])
		}
		if records != nil {
			c.recordPath = s.attempts + "/" + name
		}
		if err := s.claim(c, name, records[name]); err != nil {
			return nil, err
		}
		if c.Lock != nil {
			return c, nil
		}
	}
	return nil, err
}

// claim sets c.Lock, unless another worker has claimed or completed the entry since it was listed.
func (s *queueSearch) claim(c *claim, name string, previous *attemptRecord) error {
	entry, err := s.client.Get(s.ctx, s.entries+"/"+name, inRecipe)
	if codeOf(err) == ErrNoNode {
		s.readyItems.forget(name)
		return nil
	}
	if err != nil {
		return err
	}
	if previous != nil {
		// An older record belongs to an earlier entry with this name, from before entries was recreated.
		if c.record.stat.Version = previous.stat.Version + 1; previous.stat.Mzxid > entry.Stat.Czxid {
			c.record.Count += max(previous.Count, 0)
		}
	}
	// The record is written with the claim, so that the attempt counts even if the worker crashes.
	data, _ := json.Marshal(c.record)
	ephemeral := &pb.CreateRequest{Path: s.taken + "/" + name, Kind: pb.NodeKind_NODE_KIND_EPHEMERAL, Parents: true}
	multi := &pb.MultiRequest{Parts: []*pb.MultiPart{{Operation: &pb.MultiPart_Create{Create: ephemeral}}, OpCheck(entry.Path).part}}
	switch {
	case c.recordPath == "":
	case previous == nil:
		multi.Parts = append(multi.Parts, OpCreate(c.recordPath, data, Parents()).part)
	default:
		multi.Parts = append(multi.Parts, OpSet(c.recordPath, data, IfVersion(previous.stat.Version)).part)
	}
	node, err := s.client.createOwned(s.ctx, operation{path: entry.Path, request: multi, options: recipeOptions}, nil)
	if c.recordPath != "" && (codeOf(err) == ErrNoAuth || codeOf(err) == ErrQuotaExceeded) {
		c.recordPath = ""
		return s.claim(c, name, nil)
	}
	if err != nil {
		return ignoring(err, ErrNodeExists, ErrNoNode, ErrBadVersion)
	}
	for c.data = entry.Data; c.Lock == nil && err == nil && node.ctx.Err() == nil; {
		c.Lock, err = node.hold(s.ctx, s.ctx, entry.Path)
	}
	if c.Lock == nil {
		node.remove()
	}
	return err
}
