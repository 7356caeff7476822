package grove

import (
	"context"
	"crypto/rand"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

const (
	// firstWait is how long a participant's first call blocks. It is short, because the caller outlasts outages and refusals
	// only after a replica has reported that it waits.
	firstWait = 100 * time.Millisecond
	// longWait is how long the later calls block.
	longWait = 50 * time.Second
)

// participant is one ID in a lock, a service, a queue or a double barrier. Its znodes belong to the recipes' session, so they
// need no renewal, but stay until the participant is removed.
type participant struct {
	client         *Client
	id, recipePath string
	// sessionID and secret are those of the session, and ownership ends with it.
	sessionID int64
	secret    []byte
	ownership context.Context
	// firstZxid precedes the first call, so that a copy of that call cannot create a znode long after the removal.
	firstZxid int64
	// ctx ends with the session, or when the removal starts.
	ctx    context.Context
	cancel context.CancelFunc

	// token is the czxid of the znode, or 0 until a replica has reported it. znode is its path, after the grant.
	token int64
	znode string
	// release gives the ID up with a call of RecipeService. If it is nil, the removal deletes the znode instead, which is
	// cheaper and reveals a loss. mzxid is then the expected mzxid.
	release recipeCall
	mzxid   int64
	// isTake is as in recipe.
	isTake bool
	// lock is nil until the grant, and for a registration. Setting it requires client.mu.
	lock *Lock
	// isDeleted is true if the znode is known to be gone. Its name may then belong to another session.
	isDeleted atomic.Bool

	removal sync.Once
	// removed is closed after the first attempt to delete the znode, whose result is removalErr.
	removed    chan struct{}
	removalErr error
}

// grant is the response of Hold, TakeItem or EnterBarrier.
type grant interface {
	GetState() pb.HoldState
	GetZnode() string
	GetToken() int64
	GetZxid() int64
}

// recipeCall makes one attempt of a call, and returns the zxid of its response.
type recipeCall func(context.Context, pb.RecipeServiceClient, *pb.CallOptions) (int64, error)

// recipe has the calls and rules in which the recipes differ.
type recipe struct {
	enter func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, waitMs int32, call *pb.CallOptions) (grant, error)
	leave func(ctx context.Context, stub pb.RecipeServiceClient, p *participant, call *pb.CallOptions) (int64, error)
	// parent is the parent of the holder's context. It is nil for a registration, which gets no Lock.
	parent context.Context
	// busyAt is when the wait ends with ErrLockBusy, or zero.
	busyAt time.Time
	// keepsPlace is true if a waiting participant stays during a refusal. Otherwise it leaves, because it could not notice its
	// turn, and would block the others.
	keepsPlace bool
	// isTake is true for a worker of a queue. The client's writes do not depend on its Lock. It leaves explicitly even if the
	// client is closed, because the cluster counts the end of its session as a failed attempt.
	isTake bool
}

// checkRecipePath rejects the paths whose children would have valid paths, or cannot be watched.
func checkRecipePath(path string) error {
	if !strings.HasPrefix(path, "/") || (path != "/" && strings.HasSuffix(path, "/")) {
		return newError(ErrBadArguments, path, "the path must start with / and not end with /, for example /locks/report")
	}
	return checkUTF8(path)
}

// participate waits for a grant, with a new ID whenever the previous one is lost. If it fails, no znode remains.
func (c *Client) participate(ctx context.Context, r *recovery, steps recipe) (*participant, error) {
	for losses := 0; ; losses++ {
		p, err := c.newParticipant(ctx, r.path, r.isRetry)
		if err == nil {
			p.release = func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (int64, error) {
				return steps.leave(ctx, stub, p, call)
			}
			if p.isTake = steps.isTake; p.isTake {
				c.startTask(p)
			}
			var isGranted bool
			if isGranted, err = p.await(ctx, r, steps); isGranted {
				return p, nil
			}
			p.remove()
		}
		if r.isRetry && !hasEnded(ctx) {
			// The first call of an ID always has a time limit, because the cluster refuses an old firstZxid.
			err = ignoring(err, ErrOperationTimeout)
		}
		if err := r.outlast(ctx, ignoring(err, ErrSessionExpired)); err != nil {
			return nil, err
		}
		r.isRetry = true
		sleep(ctx, backoff(losses))
	}
}

// newParticipant waits for the client's pipelined requests, and for the recipes' session. Only a retry waits through outages.
func (c *Client) newParticipant(ctx context.Context, path string, isRetry bool) (p *participant, err error) {
	if err := c.settle(ctx, background, (*session.Request).IsPendingPipelined); err != nil {
		return nil, atPath(err, path)
	}
	// If the token has changed or its source fails, the read below logs in or reports that.
	token, _ := c.tokens.current(ctx)
	recipes := c.recipes
	for hasPrepared := false; ; hasPrepared = true {
		c.locked(func() {
			core := recipes.core
			if hasPrepared {
				recipes.preparedID = core.ID
			} else if isRetry || recipes.preparedID != core.ID || token != core.Token() || recipes.overdueRemovals.Load() > 0 {
				return
			}
			if core.IsReady() && core.Owns(core.ID) {
				p = &participant{
					client: c, id: rand.Text(), recipePath: path, firstZxid: c.queue.Zxid, removed: make(chan struct{}),
					sessionID: core.ID, secret: core.Secret, ownership: recipes.ownership,
				}
				p.ctx, p.cancel = context.WithCancel(p.ownership)
				recipes.participants[p] = struct{}{}
			}
		})
		if p != nil {
			return p, nil
		}
		// This also opens the session, and follows the deletions on its stream.
		if err := c.createChroot(ctx, path, &options{isRecipe: true, needsLeader: true, isBackground: isRetry}); err != nil {
			return nil, err
		}
	}
}

// await returns false without an error if the ID is lost.
func (p *participant) await(ctx context.Context, r *recovery, steps recipe) (isGranted bool, err error) {
	var response grant
	for isQueued := false; ; {
		kind, wait := idempotent, firstWait
		if isQueued {
			kind, wait = background, longWait
		}
		err = p.call(ctx, kind, wait, func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (_ int64, err error) {
			if call.ZxidBeforeFirstAttempt = p.firstZxid; !steps.busyAt.IsZero() {
				wait = min(wait, time.Until(steps.busyAt))
			}
			response, err = steps.enter(ctx, stub, p, int32(max(ceilMillis(wait), 1)), call)
			return response.GetZxid(), err
		})
		if err != nil && isQueued && steps.keepsPlace {
			if err = r.outlast(ctx, err); err == nil {
				continue
			}
		}
		if err != nil || response.GetState() == pb.HoldState_HOLD_STATE_LOST {
			return false, err
		}
		if p.token = response.GetToken(); response.GetState() == pb.HoldState_HOLD_STATE_HELD {
			break
		}
		if !steps.busyAt.IsZero() && !time.Now().Before(steps.busyAt) {
			return false, newError(ErrLockBusy, p.recipePath, "")
		}
		isQueued, r.isEstablished, r.isRetry = true, true, true
	}
	if p.znode = p.client.root.relative(response.GetZnode()); steps.parent == nil {
		return true, nil
	}
	for p.lock == nil && err == nil && p.ctx.Err() == nil {
		err = p.hold(ctx, steps.parent)
	}
	return p.lock != nil, err
}

// call makes a call in the participant's session. It fails with ErrSessionExpired as soon as the client gives that up.
func (p *participant) call(ctx context.Context, kind callKind, wait time.Duration, send recipeCall) error {
	bound, cancel := bind(ctx, p.ownership)
	defer cancel()
	stream := p.client.recipes
	if kind == cleanup {
		// The call outlives the session's stream.
		stream = nil
	}
	err := p.client.callRecipe(bound, call{kind: kind, path: p.recipePath, wait: wait, anonymous: true, session: stream},
		func(ctx context.Context, stub pb.RecipeServiceClient, call *pb.CallOptions) (int64, error) {
			call.SessionId, call.SessionSecret = p.sessionID, p.secret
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

// read fails with ErrNoNode if the znode is gone, also if another one has taken its name.
func (p *participant) read(ctx context.Context) (Node, error) {
	node, err := p.client.Get(ctx, p.znode, inRecipe)
	if err == nil && node.Stat.Czxid != p.token {
		return Node{}, newError(ErrNoNode, p.znode, "")
	}
	return node, err
}
