package grove

import (
	"bytes"
	"context"
	"regexp"
	"strconv"

	pb "grovekeeper.example/grove/grovev1"
)

// Leader describes the leader of an election.
type Leader struct {
	// Data is what the leader passed to [Client.Lead] or [Client.Campaign].
	Data []byte
	// Token is the leader's fencing token.
	Token int64
}

// Campaign waits until the caller is the leader of the election at path. data describes the caller to observers. Resign
// with [Lock.Unlock].
func (c *Client) Campaign(ctx context.Context, path string, data []byte) (*Lock, error) {
	return c.CampaignWith(ctx, path, data)
}

// CampaignWith is [Client.Campaign] with options.
func (c *Client) CampaignWith(ctx context.Context, path string, data []byte, opts ...ElectionOption) (*Lock, error) {
	return c.lock(ctx, context.WithoutCancel(ctx), path, electionOptions(data, opts), c.newRecovery(path))
}

func electionOptions(data []byte, opts []ElectionOption) *options {
	o := collect(opts)
	o.isElection, o.holderData = true, data
	return o
}

// Lead campaigns, calls fn as the leader, resigns, and returns the result of fn. The context that fn receives is canceled
// when ctx ends or the leadership is lost. After a loss, Lead waits for fn to return, logs its result, and campaigns
// again, also through an outage or a refusal. The client never resigns before fn has returned.
func (c *Client) Lead(ctx context.Context, path string, data []byte, fn func(context.Context, *Lock) error) error {
	return c.LeadWith(ctx, path, data, fn)
}

// LeadWith is [Client.Lead] with options.
func (c *Client) LeadWith(ctx context.Context, path string, data []byte, fn func(context.Context, *Lock) error, opts ...ElectionOption) error {
	for r := c.newRecovery(path); ; {
		l, err := c.lock(ctx, ctx, path, electionOptions(data, opts), r)
		if codeOf(err) == ErrOperationTimeout && !hasEnded(ctx) {
			c.config.Logger.Warn("grove: still campaigning", "path", path, "error", err)
			continue
		}
		if err != nil {
			return err
		}
		l.isLeading.Store(true)
		if err = l.run(fn); codeOf(l.Err()) != ErrLockLost || c.ctx.Err() != nil {
			return err
		}
		c.config.Logger.Warn("grove: campaigning again after the leadership was lost", "path", path, "error", err)
		r.isEstablished, r.isRetry = true, true
	}
}

// Leader returns the current leader of the election at path, or nil if there is none. If the path has only registrations,
// the oldest instance counts as the leader.
func (c *Client) Leader(ctx context.Context, path string) (*Leader, error) {
	if err := c.Sync(ctx); err != nil {
		return nil, err
	}
	leader, _, err := c.readLeader(ctx, path, nil)
	return leader, err
}

// readLeader also returns the path of the leader's lock node, or an empty string if a new candidate would lead at once.
func (c *Client) readLeader(ctx context.Context, path string, option ReadOption) (*Leader, string, error) {
	for {
		children, err := c.Children(ctx, path, option)
		name, isInstance := firstLockNode(children)
		if name == "" {
			return nil, "", ignoring(err, ErrNoNode)
		}
		node, err := c.Get(ctx, childPrefix(path)+name, option)
		if isInstance {
			node.Path = ""
		}
		if err == nil {
			return &Leader{Data: node.Data, Token: node.Stat.Czxid}, node.Path, nil
		}
		if codeOf(err) != ErrNoNode {
			return nil, "", err
		}
	}
}

// lockNodePattern matches the tag and the sequence number that end the name of a lock node of Grove, Curator or kazoo.
var lockNodePattern = regexp.MustCompile(`(lock-|latch-|__lock__|__READ__|__rlock__|__WRIT__|instance-|permits-\d{1,10}-)(-\d{9,10}|\d{10})$`)

// firstLockNode returns the oldest lock node, or else the oldest instance, or else an empty string.
func firstLockNode(children []string) (first string, isInstance bool) {
	var firstSequence int32
	for _, name := range children {
		match := lockNodePattern.FindStringSubmatch(name)
		if match == nil {
			continue
		}
		sequence, _ := strconv.ParseInt(match[2], 10, 64)
		// The subtraction is correct even after the sequence numbers have wrapped around.
		isOlder, isOtherInstance := int32(sequence)-firstSequence < 0, match[1] == "instance-"
		if first == "" || (isInstance && !isOtherInstance) || (isInstance == isOtherInstance && isOlder) {
			first, firstSequence, isInstance = name, int32(sequence), isOtherInstance
		}
	}
	return first, isInstance
}

// LeaderObserver follows the leader of an election. It can skip a leader whose term is very short.
type LeaderObserver struct {
	*view
	leader *Leader
}

// ObserveLeader follows the election at path, without taking part, until the observer is closed.
func (c *Client) ObserveLeader(ctx context.Context, path string) (*LeaderObserver, error) {
	if err := checkRecipePath(path); err != nil {
		return nil, err
	}
	// Other candidates can come and go without a read. leaderNode requires c.mu, and is empty during a read.
	var leaderNode string
	t := c.main.newTrigger(path, true, func(event *pb.WatchEvent) bool { return leaderNode == "" || event.Path == leaderNode })
	read := func(ctx context.Context, option ReadOption) (*Leader, error) {
		c.locked(func() { leaderNode = "" })
		leader, node, err := c.readLeader(ctx, path, option)
		c.locked(func() { leaderNode = node })
		return leader, err
	}
	leader, err := read(ctx, nil)
	if err != nil {
		t.stop()
		return nil, err
	}
	o := &LeaderObserver{view: newView(c, path), leader: leader}
	go func() {
		defer t.stop()
		for t.wait(o.ctx) == nil {
			if leader, err := read(o.ctx, inBackground); err == nil {
				o.apply(leader)
			} else {
				o.report(err)
				sleep(o.ctx, recoveryInterval)
				signal(t.fired)
			}
		}
	}()
	return o, nil
}

// Leader returns the last known leader, or nil if there is none. The result must not be modified.
func (o *LeaderObserver) Leader() *Leader {
	o.mu.RLock()
	defer o.mu.RUnlock()
	return o.leader
}

func (o *LeaderObserver) apply(leader *Leader) {
	o.update(func() bool {
		old := o.leader
		o.leader = leader
		if old == nil || leader == nil {
			return old != leader
		}
		return old.Token != leader.Token || !bytes.Equal(old.Data, leader.Data)
	})
}
