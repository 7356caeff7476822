package grove

import (
	"cmp"
	"context"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// lockRequest is the context key by which a request finds a lock of its own caller that it would wait for.
type lockRequest struct {
	client *Client
	path   string
	// sharedKind is the kind of the locks that can be held together with this one, or 0.
	sharedKind pb.HoldKind
}

func (r lockRequest) waitsFor(held lockRequest) bool {
	return r.client == held.client && r.path == held.path && (r.sharedKind == 0 || r.sharedKind != held.sharedKind)
}

// lock acquires a lock within ctx. The holder's context is derived from parent.
func (c *Client) lock(ctx, parent context.Context, path string, o *options, r *recovery) (*Lock, error) {
	if o.permits > 0 && o.isKazoo {
		o.problem = "kazoo's Semaphore cannot share a path with Grove; use KazooNaming without Permits"
	}
	if err := cmp.Or(o.validate(path), checkRecipePath(path)); err != nil {
		return nil, err
	}
	request := lockRequest{client: c, path: path}
	if o.lockKind == pb.HoldKind_HOLD_KIND_READ || o.permits > 1 {
		request.sharedKind = o.lockKind
	}
	isReentry := (o.maxWait == nil || *o.maxWait > 0) && ctx.Value(lockRequest{client: c, path: path}) != nil
	if isReentry && ctx.Value(request) != nil {
		return nil, reentryError(path)
	}
	// A second read lock would wait only for a writer, which waits for the first.
	isSecondReader := isReentry && o.lockKind == pb.HoldKind_HOLD_KIND_READ
	if isSecondReader {
		o.maxWait = new(time.Duration)
	}
	steps := c.holdRecipe(path, o)
	if steps.parent = parent; o.maxWait != nil {
		steps.busyAt = time.Now().Add(max(*o.maxWait, 0))
		if c.awaitPipeline(ctx) && time.Now().After(steps.busyAt) {
			steps.busyAt = time.Now()
		}
		// The margin lets a replica answer, so that only an outage ends with a timeout instead of ErrLockBusy.
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, steps.busyAt.Add(defaultSilence))
		defer cancel()
	}
	p, err := c.participate(ctx, r, steps)
	if codeOf(err) == ErrLockBusy && isSecondReader {
		return nil, reentryError(path)
	}
	if codeOf(err) == ErrLockBusy {
		return nil, newError(ErrLockBusy, path, "others still hold the lock after %v", *o.maxWait)
	}
	if err != nil {
		return nil, err
	}
	p.lock.request = request
	return p.lock, nil
}

func reentryError(path string) error {
	return newError(ErrBadArguments, path, "locks are not reentrant, and the context is that of a holder of this lock; release it first")
}

// holdRecipe returns the calls of a lock or a registration.
func (c *Client) holdRecipe(path string, o *options) recipe {
	path = c.root.absolute(path)
	return recipe{
		enter: func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, waitMs int32, call *pb.CallOptions) (grant, error) {
			request := &pb.HoldRequest{
				Path: path, Id: p.id, Token: p.token, WaitMs: waitMs, KeepsSessionAlive: true, Call: call,
				Kind: o.lockKind, Permits: o.permits, Election: o.isElection, KazooNaming: o.isKazoo,
			}
			if p.token == 0 {
				request.Data = o.holderData
			}
			response, err := stub.Hold(ctx, request)
			if response.GetState() == pb.HoldState_HOLD_STATE_HELD {
				p.mzxid, p.release = response.Token, nil
			}
			return response, err
		},
		leave: func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, call *pb.CallOptions) (int64, error) {
			_, err := stub.Hold(ctx, &pb.HoldRequest{Path: path, Id: p.id, Token: p.token, Release: true, Call: call})
			// The response has no zxid.
			c.requireSync()
			return 0, err
		},
	}
}
