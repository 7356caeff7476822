package grove

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
)

// clockValidity is how long a sample of the leader's clock is used, because clocks drift and the leader can change.
const clockValidity = time.Minute

type clockSample struct{ leader, local time.Time }

// next waits until it has claimed an item. Only the first waiting worker searches, so a new item does not wake all workers.
func (q *Queue) next(ctx context.Context) (*claim, error) {
	c := q.client
	for r := c.newRecovery(q.path); ; {
		turn, err := c.lock(ctx, context.WithoutCancel(ctx), q.line, &options{}, r)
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
		s := queueSearch{Queue: q, ctx: ctx, pause: clockValidity}
		var found *claim
		if err = s.moveDue(); err == nil {
			found, err = s.claimNext()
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
	ctx context.Context
	// pause is the time until the next delay or backoff ends.
	pause time.Duration
}

// children returns the children of a directory by name. It is empty if the directory does not exist.
func (s *queueSearch) children(path string) (map[string]Node, error) {
	nodes := map[string]Node{}
	for node, err := range s.client.ChildNodes(s.ctx, path, inRecipe) {
		if err != nil {
			return nodes, ignoring(err, ErrNoNode)
		}
		nodes[nameOf(node.Path)] = node
	}
	return nodes, nil
}

func (s *queueSearch) names(path string) ([]string, error) {
	names, err := s.client.Children(s.ctx, path, inRecipe)
	return names, ignoring(err, ErrNoNode)
}

// leaderTime returns a lower bound on the leader's clock, extrapolated from the creation time of a temporary znode.
func (s *queueSearch) leaderTime() (time.Time, error) {
	sample := s.clock.Load()
	if sample == nil || clock.Now().Sub(sample.local) > clockValidity {
		node, err := s.client.createChild(s.ctx, s.line, "clock-", nil, recipeOptions, nil)
		if err != nil {
			return time.Time{}, err
		}
		sample = &clockSample{node.stat.Created, clock.Now()}
		s.clock.Store(sample)
		node.startRemoval()
	}
	return sample.leader.Add(clock.Now().Sub(sample.local)), nil
}

// moveDue moves the delayed items that are due into entries.
func (s *queueSearch) moveDue() error {
	nodes, err := s.children(s.delayed)
	if err != nil || len(nodes) == 0 {
		return err
	}
	now, err := s.leaderTime()
	for _, e := range sortedEntries(slices.Collect(maps.Keys(nodes))) {
		switch node := nodes[e.name]; {
		case err != nil || node.Unreadable:
		case node.Stat.Created.UnixMilli()+e.delayMs > now.UnixMilli():
			s.pause = min(s.pause, time.UnixMilli(node.Stat.Created.UnixMilli()+e.delayMs).Sub(now))
		default:
			_, err = s.client.Multi(s.ctx, OpDelete(node.Path), OpCreate(s.entries+"/entry-"+e.priority+"-", node.Data, Sequential(), Parents()))
			err = ignoring(err, ErrNoNode)
		}
	}
	return err
}

// records returns nil if the worker may not read all attempt records.
func (s *queueSearch) records() (map[string]*attemptRecord, error) {
	nodes, err := s.children(s.attempts)
	if err != nil {
		return nil, ignoring(err, ErrNoAuth)
	}
	records := map[string]*attemptRecord{}
	for name, node := range nodes {
		if node.Unreadable {
			return nil, nil
		}
		// Invalid fields keep their defaults, so that a corrupted record does not block the queue.
		records[name] = &attemptRecord{stat: node.Stat}
		json.Unmarshal(node.Data, records[name])
	}
	return records, nil
}

// available returns the entries that are neither claimed nor in a backoff, in queue order.
func (s *queueSearch) available(records map[string]*attemptRecord) (available []string, err error) {
	names, err := s.names(s.entries)
	if err != nil {
		return nil, err
	}
	taken, err := s.names(s.taken)
	if err != nil {
		return nil, err
	}
	has := func(sorted []string, name string) bool { _, ok := slices.BinarySearch(sorted, name); return ok }
	for name := range records {
		// kazoo leaves the record of an entry that it has consumed.
		if !has(names, name) && !has(taken, name) {
			s.client.Multi(s.ctx, OpCheckAbsent(s.entries+"/"+name), OpDelete(s.attempts+"/"+name))
		}
	}
	for _, e := range sortedEntries(names) {
		if has(taken, e.name) {
			continue
		}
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
	if err != nil {
		return ignoring(err, ErrNoNode)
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
