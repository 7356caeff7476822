package grove

import (
	"context"
	"encoding/binary"
	"math"
	"time"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/lockrules"
	"grovekeeper.example/grove/internal/session"
)

// nearbyNodes is the number of lock nodes that a waiter reads first, starting with its own. A semaphore reads two more per
// further permit.
const nearbyNodes = 8

// waiter is one attempt to acquire a lock, with one lock node in one session.
type waiter struct {
	*ownedNode
	lockPath string
	recovery *recovery
	// busyAt is when MaxWait ends, or zero.
	busyAt time.Time
	// options are those of the lock.
	options *options
	// isPartial is true if the last position was decided without reading all earlier nodes.
	isPartial bool
	// nearby is the page of children that was read together with the create, until it is used.
	nearby *pb.GetChildrenResponse
}

// lock acquires a lock within ctx. The holder's context is derived from parent.
func (c *Client) lock(ctx, parent context.Context, path string, o *options, r *recovery) (*Lock, error) {
	if o.lockKind == lockrules.Semaphore && o.isKazoo {
		o.problem = "kazoo's Semaphore cannot share a path with Grove; use KazooNaming without Permits"
	}
	if err := o.validate(path); err != nil {
		return nil, err
	}
	var busyAt time.Time
	if o.maxWait != nil {
		// The margin lets a replica answer, so that only an outage ends with a timeout instead of ErrLockBusy.
		var cancel context.CancelFunc
		busyAt = time.Now().Add(max(*o.maxWait, 0))
		if c.awaitPipeline(ctx) && time.Now().After(busyAt) {
			busyAt = time.Now()
		}
		ctx, cancel = context.WithDeadline(ctx, busyAt.Add(defaultSilence))
		defer cancel()
	}
	for losses := 0; ; losses++ {
		// The first request has a time limit, like any other. Once the caller has been queued, it waits through outages.
		// kazoo needs a persistent path, because it does not expect the deletion of a container.
		creating := &options{parents: o.isKazoo, isBackground: losses > 0 || r.isEstablished, needsLeader: true, isRecipe: true}
		var first *Pending[*pb.GetChildrenResponse]
		name := protectedName(lockrules.Tag(o.kindOfLock(), o.permits, o.isKazoo))
		node, err := c.createChild(ctx, path, name, o.holderData, creating, func() { first = c.startListing(ctx, listing(path, nil, o), creating) })
		if err != nil {
			if err := r.outlast(ctx, err); err != nil {
				return nil, err
			}
			continue
		}
		w := &waiter{ownedNode: node, lockPath: path, recovery: r, busyAt: busyAt, options: o}
		w.nearby, _ = first.Wait()
		l, err := w.await(ctx, parent)
		if l != nil {
			return l, nil
		}
		hasSessionEnded := node.ctx.Err() != nil && !hasEnded(ctx)
		if node.remove(); codeOf(err) == ErrLockBusy {
			return nil, newError(ErrLockBusy, path, "others still hold the lock after %v", *o.maxWait)
		}
		if err != nil && !hasSessionEnded {
			// A refused waiter leaves the queue, because it could not notice its turn, and would block the others.
			if err := r.outlast(ctx, atPath(err, path)); err != nil {
				return nil, err
			}
		}
		// The caller has not used the lock yet, so it can safely join the queue again.
		sleep(ctx, backoff(losses))
	}
}

// listing returns the request for the newest children, from a page token if there is one.
func listing(path string, token []byte, o *options) *pb.GetChildrenRequest {
	request := &pb.GetChildrenRequest{Path: path, PageSize: nearbyNodes + 2*min(max(o.permits-1, 0), math.MaxInt16), PageToken: token}
	if o.lockKind == lockrules.Read {
		// A reader never waits for other readers, so the server can omit them.
		request.SkipTag = lockrules.Tag(lockrules.Read, 0, o.isKazoo)
	}
	return request
}

func (c *Client) startListing(ctx context.Context, request *pb.GetChildrenRequest, o *options) *Pending[*pb.GetChildrenResponse] {
	op := operation{path: request.Path, request: request, options: o, allowsMissing: true}
	return start(ctx, c.blocking(), op, (*pb.Answer).GetGetChildren)
}

// earlier returns the request for the waiter's own node and its predecessors.
func (w *waiter) earlier() *pb.GetChildrenRequest {
	return listing(w.lockPath, childrenUpTo(w.stat.Czxid), w.options)
}

// childrenUpTo returns a page token that skips the children created after a zxid. Every released replica accepts it.
func childrenUpTo(zxid int64) []byte {
	return append(binary.AppendUvarint([]byte{1}, uint64(zxid+1)), 0, 0, 0)
}

// await waits for the lock. It returns neither a lock nor an error if the lock node is gone.
func (w *waiter) await(ctx, parent context.Context) (*Lock, error) {
	for w.ctx.Err() == nil {
		position, children, err := w.position(ctx)
		if err != nil || position == nil {
			return nil, err
		}
		if position.Refusal == "" {
			position.Refusal, err = w.foreignSemaphoreRefusal(ctx, children)
		}
		switch {
		case err != nil:
		case position.Refusal != "":
			err = newError(ErrBadArguments, w.lockPath, "%s", position.Refusal)
		case position.Ahead == 0:
			var l *Lock
			if l, err = w.hold(ctx, parent, w.lockPath); l != nil {
				return l, nil
			}
		case !w.busyAt.IsZero() && !time.Now().Before(w.busyAt):
			err = newError(ErrLockBusy, w.lockPath, "")
		default:
			w.recovery.isEstablished = true
			err = w.awaitTurn(ctx, position)
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// position returns nil if the lock node is gone. The nearest predecessors decide if one of them blocks the node or if there
// are no others, so a waiter in a long queue does not read the whole queue.
func (w *waiter) position(ctx context.Context) (*lockrules.Position, []string, error) {
	page := w.nearby
	w.nearby = nil
	for isOwnPage := false; ; isOwnPage = true {
		if p, ok := lockrules.PositionOf(page.GetChildren(), w.name()); ok && (p.Ahead > 0 || len(page.NextPageToken) == 0) {
			w.isPartial = len(page.NextPageToken) > 0
			return &p, page.Children, nil
		}
		if isOwnPage {
			return w.positionAmongAll(ctx)
		}
		var err error
		if page, err = w.client.startListing(ctx, w.earlier(), recipeOptions).waitRetrying(); err != nil {
			return nil, nil, err
		}
	}
}

func (w *waiter) positionAmongAll(ctx context.Context) (*lockrules.Position, []string, error) {
	var children []string
	for page, err := range w.client.childPages(ctx, w.earlier(), recipeOptions) {
		if err != nil {
			return nil, nil, ignoring(err, ErrNoNode)
		}
		children = append(children, page.Children...)
	}
	w.isPartial = false
	if p, ok := lockrules.PositionOf(children, w.name()); ok {
		return &p, children, nil
	}
	return nil, nil, nil
}

// foreignSemaphoreRefusal considers only ephemeral znodes, because an application's own znodes can be named like permits.
func (w *waiter) foreignSemaphoreRefusal(ctx context.Context, children []string) (refusal string, err error) {
	var leases []string
	var mutex *Stat
	needsLeases, needsMutex := lockrules.ForeignSemaphoreClues(children)
	if needsLeases {
		leases, err = w.ephemeralChildren(ctx, childPrefix(w.lockPath)+lockrules.CuratorLeases)
	}
	if needsMutex && err == nil {
		mutex, err = w.client.Exists(ctx, w.lockPath+lockrules.KazooMutexSuffix, inRecipe)
	}
	hasKazooPermit := false
	if mutex != nil {
		children, err = w.ephemeralChildren(ctx, w.lockPath)
		_, hasKazooPermit = lockrules.ForeignSemaphoreClues(children)
	}
	// A lock needs no permission to read the other children of its path.
	return lockrules.ForeignSemaphoreRefusal(leases, hasKazooPermit), ignoring(err, ErrNoNode, ErrNoAuth)
}

// ephemeralChildren omits the children that the client may not read.
func (w *waiter) ephemeralChildren(ctx context.Context, path string) (names []string, err error) {
	for page, err := range w.client.childPages(ctx, &pb.GetChildrenRequest{Path: path, WithStat: true}, recipeOptions) {
		if err != nil {
			return nil, err
		}
		for _, child := range page.Entries {
			if child.Stat.GetKind() == pb.NodeKind_NODE_KIND_EPHEMERAL {
				names = append(names, child.Name)
			}
		}
	}
	return names, nil
}

// awaitTurn waits until the position may have changed, the session has ended, or MaxWait has passed.
func (w *waiter) awaitTurn(ctx context.Context, position *lockrules.Position) (err error) {
	waiting, cancel := bind(ctx, w.ctx)
	defer cancel()
	if !w.busyAt.IsZero() {
		waiting, cancel = context.WithDeadline(waiting, w.busyAt)
		defer cancel()
	}
	blockers := position.Rivals
	if position.Blocker != "" {
		blockers = []string{position.Blocker}
	}
	if position.Blocker == "" && !w.isPartial {
		err = w.awaitPermit(waiting)
	} else if err = w.awaitAnyDeletion(waiting, blockers); codeOf(err) == ErrNoAuth {
		// The deletion of an unreadable lock node has no event.
		sleep(waiting, recoveryInterval)
		return nil
	}
	if hasEnded(waiting) && !hasEnded(ctx) {
		return nil
	}
	return err
}

// awaitAnyDeletion returns once one of the named lock nodes is gone. The end of ctx ends the waits for the others.
func (w *waiter) awaitAnyDeletion(ctx context.Context, names []string) error {
	results := make(chan error, len(names))
	for _, name := range names {
		go func() { results <- w.client.recipes.awaitDeletion(ctx, childPrefix(w.lockPath)+name) }()
	}
	return <-results
}

// awaitPermit is for a waiter near the head of the queue. It counts the deletions of earlier nodes with one watch, so that
// the queue is read again only once a permit can be free.
func (w *waiter) awaitPermit(ctx context.Context) error {
	own, _ := lockrules.Parse(w.name())
	deleted, needed := 0, math.MaxInt
	t := w.client.recipes.newTrigger(w.lockPath, true, func(event *pb.WatchEvent) bool {
		if !isDeletion(event) || session.ParentOf(event.Path) != w.lockPath {
			return false
		}
		if node, ok := lockrules.Parse(nameOf(event.Path)); ok && lockrules.Compare(node, own) < 0 {
			deleted++
		}
		return deleted >= needed || event.Path == w.path
	})
	defer t.stop()
	position, _, err := w.positionAmongAll(ctx)
	if position == nil {
		return err
	}
	var isFree bool
	if w.client.locked(func() { needed, isFree = position.Ahead, deleted >= position.Ahead }); isFree {
		return nil
	}
	return t.wait(ctx)
}
