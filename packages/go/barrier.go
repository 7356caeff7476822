package grove

import (
	"context"
	"crypto/rand"
	"math"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// groupWait is the longest time for which LeaveBarrier blocks.
const groupWait = 5 * time.Second

// Barrier blocks all waiters for as long as its znode exists.
type Barrier struct {
	client *Client
	path   string
}

// Barrier returns the barrier at path.
func (c *Client) Barrier(path string) Barrier { return Barrier{c, path} }

// Create raises the barrier, unless it is raised already. Its znode is persistent, and outlives the client.
func (b Barrier) Create(ctx context.Context) error {
	for {
		_, err := b.client.Create(ctx, b.path, nil, forRecipe)
		if codeOf(err) != ErrNoNode {
			return ignoring(err, ErrNodeExists)
		}
		// An empty container can be deleted at any time, so the create may fail again.
		parent := &pb.CreateRequest{Path: session.ParentOf(b.path), Kind: pb.NodeKind_NODE_KIND_CONTAINER}
		if err = b.client.createChroot(ctx, b.path, defaultOptions); err == nil {
			err = b.client.createPath(ctx, b.path, defaultOptions, parent)
		}
		if err != nil {
			return err
		}
	}
}

// Remove removes the barrier, if it exists, which releases all waiters.
func (b Barrier) Remove(ctx context.Context) error {
	return ignoring(b.client.Delete(ctx, b.path), ErrNoNode)
}

// Wait returns once the barrier does not exist.
func (b Barrier) Wait(ctx context.Context) error {
	// The barrier may just have been created through another replica.
	if stat, err := b.client.Exists(ctx, b.path, Linearizable()); stat == nil {
		return err
	}
	return b.client.newRecovery(b.path).awaitDeletion(ctx, b.path)
}

// WithDoubleBarrier calls fn once a group of `members` participants has arrived at path, and returns once all of them have
// finished. A participant that crashes counts as finished. If fn fails, the call returns without waiting for the others.
// The Lock is the caller's membership, whose loss is reported as by [Client.WithLock].
func (c *Client) WithDoubleBarrier(ctx context.Context, path string, members int, fn func(context.Context, *Lock) error) error {
	if members < 1 {
		return newError(ErrBadArguments, path, "members is %d; use a positive number", members)
	}
	if err := checkRecipePath(path); err != nil {
		return err
	}
	r, absolute := c.newRecovery(path), c.root.absolute(path)
	var entered *pb.EnterBarrierResponse
	member, err := c.participate(ctx, r, recipe{
		parent: ctx,
		// The group may already have formed.
		keepsPlace: true,
		enter: func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, waitMs int32, call *pb.CallOptions) (_ grant, err error) {
			request := &pb.EnterBarrierRequest{Path: absolute, Id: p.id, Members: int32(min(members, math.MaxInt32)), WaitMs: waitMs, Call: call}
			if entered, err = stub.EnterBarrier(ctx, request); entered.GetGroup() != 0 {
				p.mzxid, p.release = entered.Group, nil
			}
			return entered, err
		},
		leave: func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, call *pb.CallOptions) (int64, error) {
			response, err := stub.LeaveBarrier(ctx, &pb.LeaveBarrierRequest{Path: absolute, Id: p.id, Call: call})
			return response.GetZxid(), err
		},
	})
	if err == nil {
		err = member.lock.run(fn)
	}
	if err != nil {
		return err
	}
	return r.awaitGroup(ctx, entered.Group)
}

// awaitGroup waits until all members of a group have left. It uses an ID without a znode, so it needs no session, and cannot
// make the caller leave before its writes are complete.
func (r *recovery) awaitGroup(ctx context.Context, group int64) error {
	c := r.client
	request := &pb.LeaveBarrierRequest{Path: c.root.absolute(r.path), Id: rand.Text(), Group: group, WaitMs: int32(groupWait.Milliseconds())}
	for r.isEstablished = true; ; {
		var response *pb.LeaveBarrierResponse
		err := c.callRecipe(ctx, call{kind: background, path: r.path, wait: groupWait},
			func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (_ int64, err error) {
				request.Call = call
				response, err = stub.LeaveBarrier(ctx, request)
				return response.GetZxid(), err
			})
		if err == nil && response.Remaining == 0 {
			return c.catchUp(ctx, r.path)
		}
		if err := r.outlast(ctx, err); err != nil {
			return err
		}
	}
}
