package grove

import (
	"context"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// startTask keeps Close from ending the recipes' session, which releases all locks. The task of a lock is its callback. The
// task of a take lasts until its removal.
func (c *Client) startTask(p *participant) { c.locked(func() { c.tasks[p] = struct{}{} }) }

// endTask waits for the release if that was left to the last task of a closed client, because the program may exit next.
func (c *Client) endTask(p *participant) {
	var isLast bool
	c.locked(func() {
		delete(c.tasks, p)
		isLast = len(c.tasks) == 0
		c.progress.Broadcast()
	})
	if isLast && c.ctx.Err() != nil {
		<-c.recipes.released
	}
}

// awaitTasks waits until no task matches. It returns false after the limit.
func (c *Client) awaitTasks(limit time.Duration, matches func(*participant) bool) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return c.await(ctx, func() bool {
		for p := range c.tasks {
			if matches(p) {
				return false
			}
		}
		return true
	})
}

func anyTask(*participant) bool { return true }

// handBackItems releases the items whose handlers are still running, and waits until the cluster has recorded that.
func (c *Client) handBackItems() {
	c.locked(func() {
		for p := range c.tasks {
			if p.isTake {
				p.startRemoval()
			}
		}
	})
	c.awaitTasks(cleanupTimeout, func(p *participant) bool { return p.isTake })
}

// renewForTasks keeps the recipes' session alive after its stream has ended, until all tasks have ended.
func (c *Client) renewForTasks(request *pb.KeepAliveRequest, timeout time.Duration) {
	renew := func(ctx context.Context, conn *connection, _ *pb.CallOptions) error {
		response, err := conn.tree.KeepAlive(ctx, request)
		if err == nil && fromMillis(response.ConfirmedMsAgo) > timeout/3 {
			return newError(ErrConnectionLoss, "", "the leader does not confirm the session through %s", conn.endpoint)
		}
		return err
	}
	for !c.awaitTasks(timeout/8, anyTask) {
		if codeOf(c.invoke(c.ctx, call{kind: cleanup, anonymous: true, isControl: true, silence: time.Second}, renew)) == ErrSessionExpired {
			return
		}
	}
}
