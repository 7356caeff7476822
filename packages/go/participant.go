package grove

import (
	"context"
	"crypto/rand"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// recipeWait is how long a replica keeps a waiting call of RecipeService.
const recipeWait = 5 * time.Second

// participant is one ID in a queue or a double barrier. Its znodes belong to the recipes' session, so they need no renewal,
// but stay until the participant is removed.
type participant struct {
	*ownedNode
	id, recipePath string
	secret         []byte
	// ownership ends with the session.
	ownership context.Context
	// firstZxid precedes the first call, so that a copy of that call cannot create a znode long after the removal.
	firstZxid int64
	// isQueued is true once a replica has reported that the participant waits.
	isQueued bool
}

// grant is the response of TakeItem or EnterBarrier.
type grant interface {
	GetState() pb.HoldState
	GetZnode() string
	GetToken() int64
	GetZxid() int64
}

// recipeCall makes one attempt of a call, and returns the zxid of its response.
type recipeCall func(context.Context, pb.RecipeServiceClient, *pb.CallOptions) (int64, error)

// recipeSteps has the calls in which queues and double barriers differ.
type recipeSteps struct {
	enter func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, waitMs int32, call *pb.CallOptions) (grant, error)
	leave func(*participant) error
	// keepsPlace is true if a waiting participant stays during a refusal.
	keepsPlace bool
}

// participate waits for a grant, with a new ID whenever the previous one is lost. If it fails, no znode remains.
func (c *Client) participate(ctx context.Context, r *recovery, steps recipeSteps) (*participant, *Lock, error) {
	for losses := 0; ; losses++ {
		// The first request has a time limit, like any other. Afterwards, the caller waits through outages.
		kind := idempotent
		if losses > 0 {
			kind = background
		}
		p, err := c.newParticipant(ctx, r.path, kind)
		if err == nil {
			p.release = func() error { return steps.leave(p) }
			var l *Lock
			if l, err = p.await(ctx, kind, r, steps); l != nil {
				return p, l, nil
			}
			p.remove()
		}
		if err := r.outlast(ctx, ignoring(err, ErrSessionExpired)); err != nil {
			return nil, nil, err
		}
		sleep(ctx, backoff(losses))
	}
}

// newParticipant waits for the client's pipelined requests, and for the recipes' session.
func (c *Client) newParticipant(ctx context.Context, path string, kind callKind) (p *participant, err error) {
	if err := c.settle(ctx, background, (*session.Request).IsPendingPipelined); err != nil {
		return nil, atPath(err, path)
	}
	for recipes := c.recipes; err == nil; {
		c.locked(func() {
			if core := recipes.core; core.IsReady() && core.Owns(core.ID) {
				n := &ownedNode{client: c, path: path, stat: Stat{OwnerSessionID: core.ID}, removed: make(chan struct{})}
				n.ctx, n.cancel = context.WithCancel(recipes.ownership)
				recipes.nodes[n] = struct{}{}
				p = &participant{
					ownedNode: n, id: rand.Text(), recipePath: path, secret: core.Secret, ownership: recipes.ownership, firstZxid: c.queue.Zxid,
				}
			}
		})
		if p != nil {
			break
		}
		// Any request opens the session.
		_, err = c.read(ctx, path, &options{isRecipe: true, needsLeader: true, isBackground: kind == background}, &pb.WhoAmIRequest{})
	}
	return p, err
}

// await returns neither a lock nor an error if the ID is lost.
func (p *participant) await(ctx context.Context, kind callKind, r *recovery, steps recipeSteps) (l *Lock, err error) {
	var response grant
	for err == nil && response == nil {
		// The first call does not block, so that a mistake in the setup is reported, and a later refusal is outlasted.
		wait := time.Duration(0)
		if p.isQueued {
			wait, kind = recipeWait, background
		}
		var last grant
		err = p.call(ctx, kind, wait, func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (_ int64, err error) {
			call.ZxidBeforeFirstAttempt = p.firstZxid
			last, err = steps.enter(ctx, stub, p, int32(max(wait.Milliseconds(), 1)), call)
			return last.GetZxid(), err
		})
		switch {
		case err != nil && p.isQueued && steps.keepsPlace:
			err = r.outlast(ctx, err)
		case err != nil:
		case last.GetState() == pb.HoldState_HOLD_STATE_QUEUED:
			p.isQueued, r.isEstablished = true, true
		default:
			response = last
		}
	}
	if err != nil || response.GetState() != pb.HoldState_HOLD_STATE_HELD {
		return nil, err
	}
	p.path, p.stat.Czxid = p.client.root.relative(response.GetZnode()), response.GetToken()
	for l == nil && err == nil && p.ctx.Err() == nil {
		l, err = p.hold(ctx, ctx, p.recipePath)
	}
	return l, err
}

// call makes a call in the participant's session. It fails with ErrSessionExpired as soon as the client gives that up.
func (p *participant) call(ctx context.Context, kind callKind, wait time.Duration, send recipeCall) error {
	bound, cancel := bind(ctx, p.ownership)
	defer cancel()
	err := p.client.callRecipe(bound, call{kind: kind, path: p.recipePath, wait: wait},
		func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (int64, error) {
			call.SessionId, call.SessionSecret = p.stat.OwnerSessionID, p.secret
			return send(ctx, stub, call)
		})
	if err != nil && p.ownership.Err() != nil && !hasEnded(ctx) && p.client.ctx.Err() == nil {
		return newError(ErrSessionExpired, p.recipePath, "")
	}
	return err
}

// callRecipe calls RecipeService. The client's later reads see the state in which the replica has responded.
func (c *Client) callRecipe(ctx context.Context, call call, send recipeCall) error {
	return c.invoke(ctx, call, func(ctx context.Context, conn *connection, options *pb.CallOptions) error {
		zxid, err := send(ctx, pb.NewRecipeServiceClient(conn.channel), options)
		c.observe(zxid)
		return err
	})
}
