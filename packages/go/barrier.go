package grove

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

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
		_, err := b.client.Create(ctx, b.path, nil)
		if codeOf(err) != ErrNoNode {
			return ignoring(err, ErrNodeExists)
		}
		if err := b.client.createContainers(ctx, session.ParentOf(b.path), defaultOptions); err != nil {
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
	r := c.newRecovery(path)
	for o := firstRecipeOptions; ; o = recipeOptions {
		node, err := c.createChild(ctx, path, protectedName("member-"), nil, o, nil)
		if err != nil {
			if err := r.outlast(ctx, err); err != nil {
				return err
			}
			continue
		}
		membership, group, err := node.joinGroup(ctx, path, members, r)
		if membership == nil {
			isGone := codeOf(err) == ErrNoNode || (node.ctx.Err() != nil && !hasEnded(ctx))
			if node.remove(); isGone {
				continue
			}
			return atPath(err, path)
		}
		err = membership.run(fn)
		for _, name := range group {
			if err == nil && name != node.name() {
				err = r.awaitDeletion(ctx, childPrefix(path)+name)
			}
		}
		return err
	}
}

// joinGroup waits until the member's znode has the names of its group. The znode stays during a refusal, because the group
// may already have formed.
func (n *ownedNode) joinGroup(parent context.Context, path string, members int, r *recovery) (membership *Lock, group []string, err error) {
	ctx, cancel := bind(parent, n.ctx)
	defer cancel()
	t := n.client.recipes.newTrigger(n.path, false, anyEvent)
	defer t.stop()
	for membership == nil && err == nil {
		var own Node
		switch own, err = n.read(ctx); {
		case err != nil:
		case len(own.Data) == 0:
			var isComplete bool
			if isComplete, err = n.client.formGroup(ctx, path, members); err == nil && !isComplete {
				r.isEstablished = true
				err = t.wait(ctx)
			}
		case json.Unmarshal(own.Data, &group) != nil:
			err = newError(ErrBadArguments, path, "another program has overwritten the member's znode; use another path")
		default:
			membership, err = n.hold(ctx, parent, path)
		}
		err = r.outlast(ctx, err)
	}
	return membership, group, err
}

// formGroup writes the names of the oldest waiting members into their znodes, if enough are waiting. The multi fails if one
// has left or already belongs to a group, so a group starts with all its members or not at all.
func (c *Client) formGroup(ctx context.Context, path string, members int) (isComplete bool, err error) {
	var waiting []*pb.Child
	for page, err := range c.childPages(ctx, &pb.GetChildrenRequest{Path: path, WithStat: true}, recipeOptions) {
		if err != nil {
			return false, err
		}
		waiting = append(waiting, slices.DeleteFunc(page.Entries, func(child *pb.Child) bool {
			return child.Stat == nil || child.Stat.Version != 0 || !strings.Contains(child.Name, "-member-")
		})...)
	}
	if len(waiting) < members {
		return false, nil
	}
	slices.SortFunc(waiting, func(a, b *pb.Child) int { return cmp.Compare(a.Stat.Czxid, b.Stat.Czxid) })
	names, ops := make([]string, members), make([]Op, members)
	for i := range names {
		names[i] = waiting[i].Name
	}
	data, _ := json.Marshal(names)
	for i, name := range names {
		ops[i] = OpSet(childPrefix(path)+name, data, IfVersion(0), asInternal)
	}
	_, err = c.Multi(ctx, ops...)
	return true, ignoring(err, ErrNoNode, ErrBadVersion, ErrOutcomeUnknown, ErrOperationTimeout)
}
