package grove

import (
	"context"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// startTask records that a callback runs under a lock. Close does not release any lock before endTask.
func (c *Client) startTask(l *Lock) { c.locked(func() { c.tasks[l] = struct{}{} }) }

// endTask waits for the release if that was left to the last task of a closed client, because the program may exit next.
func (c *Client) endTask(l *Lock) {
	var isLast bool
	c.locked(func() {
		delete(c.tasks, l)
		isLast = len(c.tasks) == 0
		c.progress.Broadcast()
	})
	if isLast && c.ctx.Err() != nil {
		<-c.recipes.released
	}
}

// awaitTasks waits until no callback runs under a lock that matches. It returns false after the limit.
func (c *Client) awaitTasks(limit time.Duration, matches func(*Lock) bool) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return c.await(ctx, func() bool {
		for l := range c.tasks {
			if matches(l) {
				return false
			}
		}
		return true
	})
}

func anyLock(*Lock) bool { return true }

// renewForTasks keeps the recipes' session alive after its stream has ended, until all callbacks have returned.
func (c *Client) renewForTasks(request *pb.KeepAliveRequest, timeout time.Duration) {
	renew := func(ctx context.Context, conn *connection, _ *pb.CallOptions) error {
		response, err := conn.tree.KeepAlive(ctx, request)
		if err == nil && fromMillis(response.ConfirmedMsAgo) > timeout/3 {
			return newError(ErrConnectionLoss, "", "the leader does not confirm the session through %s", conn.endpoint)
		}
		return err
	}
	for !c.awaitTasks(timeout/8, anyLock) {
		if codeOf(c.invoke(c.ctx, call{kind: cleanup, anonymous: true, isControl: true, silence: time.Second}, renew)) == ErrSessionExpired {
			return
		}
	}
}
