package grove

import (
	"context"
	"errors"
	"time"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// startRemoval deletes the znode in the background, after the client's earlier requests. It does not use client.mu.
func (p *participant) startRemoval() {
	p.removal.Do(func() {
		p.cancel()
		go p.delete()
	})
}

// remove is startRemoval and awaitRemoval.
func (p *participant) remove() error {
	p.startRemoval()
	return p.awaitRemoval()
}

// awaitRemoval returns the result of the deletion, or nil if that takes too long.
func (p *participant) awaitRemoval() error {
	limit := time.NewTimer(cleanupTimeout)
	defer limit.Stop()
	select {
	case <-p.removed:
		return p.removalErr
	case <-limit.C:
		// The caller's next lock request must still follow the deletion.
		overdue := &p.client.recipes.overdueRemovals
		overdue.Add(1)
		go func() { <-p.removed; overdue.Add(-1) }()
	case <-p.client.recipes.released:
	}
	return nil
}

// delete retries for as long as the session lasts, because a leftover lock node would block all later waiters.
func (p *participant) delete() {
	c, recipes := p.client, p.client.recipes
	isFinal := func(err error) bool {
		return ignoring(err, ErrNoNode, ErrBadArguments) == nil || errors.Is(err, ErrSessionExpired) || c.ctx.Err() != nil
	}
	err := p.tryDelete()
	if err != nil && p.isTake && c.ctx.Err() != nil {
		err = p.call(c.ctx, cleanup, 0, p.release)
	}
	p.removalErr = err
	c.locked(func() {
		if delete(recipes.participants, p); p.isTake {
			delete(c.tasks, p)
			c.progress.Broadcast()
		}
	})
	if err == nil {
		c.catchUp(c.ctx, p.recipePath)
	}
	if close(p.removed); isFinal(err) {
		return
	}
	c.config.Logger.Warn("grove: retrying the deletion of an ephemeral znode", "path", p.recipePath, "error", err)
	for !isFinal(err) && sleep(c.ctx, recoveryInterval) {
		err = p.tryDelete()
	}
}

// followEarlierRequests waits until none of the client's earlier requests can take effect under the next holder. It returns
// nil as soon as the znode's session has ended.
func (p *participant) followEarlierRequests(kind callKind) error {
	return p.client.settle(context.Background(), kind, func(r *session.Request) bool {
		return r.PrecedesOtherCalls() && p.client.recipes.core.Owns(p.sessionID)
	})
}

// tryDelete fails with ErrNoNode if the znode is gone, also if another one has taken its name. It needs no permission.
func (p *participant) tryDelete() error {
	c, o := p.client, &options{isBackground: true, isRecipe: true, linearizable: true, sessionID: p.sessionID}
	if p.release == nil && p.isDeleted.Load() {
		return nil
	}
	if err := p.followEarlierRequests(background); err != nil {
		return err
	}
	var isOwned bool
	if c.locked(func() { isOwned = c.recipes.core.Owns(o.sessionID) }); !isOwned {
		return newError(ErrSessionExpired, p.znode, "")
	}
	if p.release != nil {
		return p.call(c.ctx, background, 0, p.release)
	}
	send := func(request proto.Message, isWrite bool) (*pb.Answer, error) {
		return start(context.Background(), c.blocking(), operation{path: p.znode, request: request, options: o, isWrite: isWrite}, keepAnswer).waitRetrying()
	}
	// The condition saves the read, unless the data has changed or may not be read.
	_, err := send(&pb.DeleteRequest{Path: p.znode, ExpectedMzxid: &p.mzxid, AsOwner: true}, true)
	if code := codeOf(err); code != ErrBadVersion && code != ErrNoAuth {
		return err
	}
	if answer, err := send(&pb.ExistsRequest{Path: p.znode}, false); err == nil && answer.GetExists().GetStat().GetCzxid() != p.token {
		return newError(ErrNoNode, p.znode, "")
	}
	_, err = send(&pb.DeleteRequest{Path: p.znode, AsOwner: true}, true)
	return err
}
