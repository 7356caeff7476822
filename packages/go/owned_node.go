package grove

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"uuid"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// ownedNode is an ephemeral znode that a recipe has created in the recipes' session.
type ownedNode struct {
	client *Client
	path   string
	stat   Stat
	// isHidden is true if the access policy has hidden the Stat.
	isHidden bool
	// release is nil, or replaces the deletion with a call of RecipeService.
	release func() error
	// ctx ends with the session, or when the removal starts.
	ctx    context.Context
	cancel context.CancelFunc
	// onLoss is nil or is called, with client.mu held, if the session is suspended or has ended.
	onLoss func(reason error)
	// isDeleted is true if the znode is known to be gone. Its name may then belong to another session.
	isDeleted atomic.Bool

	removal sync.Once
	// removed is closed after the first attempt to delete the znode, whose result is removalErr.
	removed    chan struct{}
	removalErr error
}

func (n *ownedNode) name() string { return nameOf(n.path) }

func nameOf(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }

// checkRecipePath rejects the paths whose children would have valid paths, or cannot be watched.
func checkRecipePath(path string) error {
	if !strings.HasPrefix(path, "/") || (path != "/" && strings.HasSuffix(path, "/")) {
		return newError(ErrBadArguments, path, "the path must start with / and not end with /, for example /locks/report")
	}
	return checkUTF8(path)
}

// protectedName returns a name in the style of Curator's protected znodes.
func protectedName(tag string) string {
	return "_c_" + uuid.NewV4().String() + "-" + tag
}

// createChild creates an ephemeral sequential child of path. Missing parents become containers, unless o.parents is set.
// afterSend is nil, or is called after each attempt is submitted, so that a read can share its round trip.
func (c *Client) createChild(ctx context.Context, path, name string, data []byte, o *options, afterSend func()) (*ownedNode, error) {
	if err := checkRecipePath(path); err != nil {
		return nil, err
	}
	for {
		request := &pb.CreateRequest{Path: childPrefix(path) + name, Data: data, Kind: pb.NodeKind_NODE_KIND_EPHEMERAL, Sequential: true, Parents: o.parents, ForRecipe: true}
		n, err := c.createOwned(ctx, operation{path: path, request: request, options: o}, afterSend)
		if codeOf(err) == ErrNoNode {
			err = c.createContainers(ctx, path, o)
		}
		if err = ignoring(err, ErrSessionExpired); n != nil || err != nil {
			return n, err
		}
	}
}

// createContainers creates a path and its missing ancestors. An empty container can be deleted at any time, so the caller
// must be prepared to try again.
func (c *Client) createContainers(ctx context.Context, path string, o *options) error {
	create := func(each string, kind pb.NodeKind) error {
		request := &pb.CreateRequest{Path: each, Kind: kind, Parents: true, ForRecipe: true}
		_, err := start(ctx, c.blocking(), operation{path: path, request: request, options: o, isWrite: true}, keepAnswer).waitRetrying()
		return ignoring(withoutOutcome(err), ErrNodeExists, ErrSessionExpired)
	}
	if c.root != "" || path == "/" {
		// A missing chroot must stay. The caller may lack the permission to create it, and it then usually exists.
		if err := create("/", pb.NodeKind_NODE_KIND_PERSISTENT); path == "/" || ignoring(err, ErrNoAuth) != nil {
			return err
		}
	}
	return create(path, pb.NodeKind_NODE_KIND_CONTAINER)
}

// withoutOutcome returns the reason of an unknown outcome, for a write whose outcome does not concern the caller.
func withoutOutcome(err error) error {
	if codeOf(err) == ErrOutcomeUnknown {
		return errors.Unwrap(err)
	}
	return err
}

// createOwned sends an ephemeral create after the client's pipelined requests. If it fails, no znode remains.
func (c *Client) createOwned(ctx context.Context, op operation, afterSend func()) (*ownedNode, error) {
	if err := c.settle(ctx, background, (*session.Request).IsPendingPipelined); err != nil {
		return nil, atPath(err, op.path)
	}
	n, recipes := &ownedNode{client: c, removed: make(chan struct{})}, c.recipes
	c.locked(func() { recipes.nodes[n] = struct{}{} })
	op.isWrite, op.onLateAnswer = true, func(answer *pb.Answer) {
		n.adopt(answer)
		n.startRemoval()
	}
	pending := start(ctx, c.blocking(), op, keepAnswer)
	if afterSend != nil {
		afterSend()
	}
	answer, err := pending.waitRetrying()
	switch {
	case err == nil:
		if c.locked(func() { n.adopt(answer) }); !n.isHidden {
			return n, nil
		}
		n.remove()
		err = newError(ErrNoAuth, op.path, "the access policy does not let this client read the path, which recipes require")
	case codeOf(err) == ErrOutcomeUnknown:
		n.awaitRemoval()
	default:
		c.locked(func() { delete(recipes.nodes, n) })
	}
	return nil, withoutOutcome(err)
}

// adopt applies the answer to the create, which can be nil or a failure. It requires client.mu.
func (n *ownedNode) adopt(answer *pb.Answer) {
	created, recipes := answer.GetCreate(), n.client.recipes
	n.path, n.stat = created.GetPath(), decodeStat(created.GetStat())
	if n.isHidden = created != nil && n.stat.OwnerSessionID == 0; n.isHidden {
		// The znode must still be deleted.
		n.stat.OwnerSessionID = recipes.core.ID
	}
	if n.ctx, n.cancel = context.WithCancel(recipes.ownership); !recipes.core.Owns(n.stat.OwnerSessionID) {
		n.cancel()
	}
}

// startRemoval deletes the znode in the background, after the client's earlier requests. It does not use client.mu.
func (n *ownedNode) startRemoval() {
	n.removal.Do(func() {
		n.cancel()
		go n.delete()
	})
}

// remove is startRemoval and awaitRemoval.
func (n *ownedNode) remove() error {
	n.startRemoval()
	return n.awaitRemoval()
}

// awaitRemoval returns the result of the deletion, or nil if that takes too long.
func (n *ownedNode) awaitRemoval() error {
	limit := time.NewTimer(cleanupTimeout)
	defer limit.Stop()
	select {
	case <-n.removed:
		return n.removalErr
	case <-limit.C:
	case <-n.client.recipes.released:
	}
	return nil
}

// delete retries for as long as the session lasts, because a leftover lock node would block all later waiters.
func (n *ownedNode) delete() {
	c, recipes := n.client, n.client.recipes
	isFinal := func(err error) bool {
		return err == nil || errors.Is(err, ErrNoNode) || errors.Is(err, ErrSessionExpired) || c.ctx.Err() != nil
	}
	err := n.tryDelete()
	n.removalErr = err
	c.locked(func() { delete(recipes.nodes, n) })
	if err == nil {
		c.catchUp(c.ctx, n.path)
	}
	if close(n.removed); isFinal(err) {
		return
	}
	c.config.Logger.Warn("grove: retrying the deletion of an ephemeral znode", "path", n.path, "error", err)
	for !isFinal(err) && sleep(c.ctx, recoveryInterval) {
		err = n.tryDelete()
	}
}

// followEarlierRequests waits until none of the client's earlier requests can take effect under the next holder. It returns
// nil as soon as the znode's session has ended.
func (n *ownedNode) followEarlierRequests(kind callKind) error {
	return n.client.settle(context.Background(), kind, func(r *session.Request) bool {
		return r.PrecedesOtherCalls() && n.client.recipes.core.Owns(n.stat.OwnerSessionID)
	})
}

// tryDelete fails with ErrNoNode if the znode is gone, also if another one has taken its name. It needs no permission.
func (n *ownedNode) tryDelete() error {
	c, o := n.client, &options{isBackground: true, isRecipe: true, linearizable: true, sessionID: n.stat.OwnerSessionID}
	if n.release == nil && n.isDeleted.Load() {
		return nil
	}
	if err := n.followEarlierRequests(background); err != nil {
		return err
	}
	var isOwned bool
	if c.locked(func() { isOwned = c.recipes.core.Owns(o.sessionID) }); !isOwned {
		return newError(ErrSessionExpired, n.path, "")
	}
	if n.release != nil {
		return n.release()
	}
	send := func(request proto.Message, isWrite bool) (*pb.Answer, error) {
		return start(context.Background(), c.blocking(), operation{path: n.path, request: request, options: o, isWrite: isWrite}, keepAnswer).waitRetrying()
	}
	// The condition saves the read, unless the data has changed or may not be read.
	_, err := send(&pb.DeleteRequest{Path: n.path, ExpectedMzxid: &n.stat.Mzxid, AsOwner: true}, true)
	if code := codeOf(err); code != ErrBadVersion && code != ErrNoAuth {
		return err
	}
	if answer, err := send(&pb.ExistsRequest{Path: n.path}, false); err == nil && answer.GetExists().GetStat().GetCzxid() != n.stat.Czxid {
		return newError(ErrNoNode, n.path, "")
	}
	_, err = send(&pb.DeleteRequest{Path: n.path, AsOwner: true}, true)
	return err
}

// read fails with ErrNoNode if the znode is gone, also if another one has taken its name.
func (n *ownedNode) read(ctx context.Context) (Node, error) {
	node, err := n.client.Get(ctx, n.path, inRecipe)
	if err == nil && node.Stat.Czxid != n.stat.Czxid {
		return Node{}, newError(ErrNoNode, n.path, "")
	}
	return node, err
}
