package grove

import (
	"bytes"
	"context"
	"strings"
	"time"

	"google.golang.org/grpc"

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
	return c.lock(ctx, context.WithoutCancel(ctx), path, &options{holderData: bytes.Clone(data), isElection: true})
}

// Lead campaigns, calls fn as the leader, resigns, and returns the result of fn. The context that fn receives is canceled
// when ctx ends or the leadership is lost. After a loss, Lead waits for fn to return, logs its result, and campaigns
// again, also through an outage.
func (c *Client) Lead(ctx context.Context, path string, data []byte, fn func(context.Context, *Lock) error) error {
	for {
		l, err := c.lock(ctx, ctx, path, &options{holderData: data, isElection: true})
		if codeOf(err) == ErrOperationTimeout && !hasEnded(ctx) {
			c.config.Logger.Warn("grove: still campaigning", "path", path, "error", err)
			continue
		}
		if err != nil {
			return err
		}
		if err = l.run(fn); codeOf(l.Err()) != ErrLockLost || c.ctx.Err() != nil {
			return err
		}
		c.config.Logger.Warn("grove: campaigning again after the leadership was lost", "path", path, "error", err)
	}
}

// Leader returns the current leader of the election at path, or nil if there is none.
func (c *Client) Leader(ctx context.Context, path string) (*Leader, error) {
	if err := c.Sync(ctx); err != nil {
		return nil, err
	}
	observer, err := c.ObserveLeader(ctx, path)
	if err != nil {
		return nil, err
	}
	defer observer.Close()
	return observer.Leader(), nil
}

// LeaderObserver follows the leader of an election. It can skip a leader whose term is very short.
type LeaderObserver struct {
	*view
	leader *Leader
}

// ObserveLeader follows the election at path, without taking part, until the observer is closed.
func (c *Client) ObserveLeader(ctx context.Context, path string) (*LeaderObserver, error) {
	o := &LeaderObserver{view: newView(c, path)}
	s := &stream[pb.FollowHoldersResponse]{client: c, path: path, ctx: o.ctx, request: o.request, silence: holdersSilence, isControl: true}
	response, err := s.open(ctx, idempotent)
	if err != nil {
		o.cancel(err)
		return nil, err
	}
	o.apply(response)
	go func() {
		defer s.close()
		for o.ctx.Err() == nil {
			if err == nil {
				response, err = s.next()
			} else {
				o.report(err, func() { o.leader = nil })
				sleep(o.ctx, recoveryInterval)
				response, err = s.open(o.ctx, background)
			}
			if err == nil {
				o.apply(response)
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

func (o *LeaderObserver) request(ctx context.Context, conn *connection, call *pb.CallOptions) (grpc.ServerStreamingClient[pb.FollowHoldersResponse], error) {
	return conn.recipes.FollowHolders(ctx, &pb.FollowHoldersRequest{Path: o.path, Limit: 1, HeartbeatIntervalMs: millis(heartbeatInterval), Call: call})
}

// holdersSilence allows for Grove 0.1, which ignores the requested interval and repeats the list every 5 s.
func holdersSilence(conn *connection) time.Duration {
	if strings.HasPrefix(conn.info.Version, "0.1.") {
		return 15 * time.Second
	}
	return silenceTimeout
}

func (o *LeaderObserver) apply(response *pb.FollowHoldersResponse) {
	o.client.observe(response.Zxid)
	var leader *Leader
	if holders := response.Holders; len(holders) > 0 && holders[0].Holds {
		leader = &Leader{Data: holders[0].Data, Token: holders[0].Token}
	}
	o.update(func() bool {
		old := o.leader
		o.leader = leader
		if old == nil || leader == nil {
			return old != leader
		}
		return old.Token != leader.Token || !bytes.Equal(old.Data, leader.Data)
	})
}
