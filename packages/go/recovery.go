package grove

import (
	"context"
	"time"
)

// recoveryInterval is the pause between attempts to recover from an error that an operator must correct.
const recoveryInterval = time.Second

// isRefusal reports whether an error can go away without the application's help, because an operator or the source of the
// credentials removes its cause.
func (c *Client) isRefusal(err error) bool {
	switch codeOf(err) {
	case ErrNoAuth, ErrQuotaExceeded, ErrNotReadOnly, ErrThrottled:
		return true
	case ErrAuthFailed:
		return c.hasRenewableCredentials()
	}
	return false
}

// recovery lets a waiting call outlast refusals. One goroutine uses it.
type recovery struct {
	client *Client
	path   string
	// isEstablished is false until the call has begun to wait. Until then, the caller gets every error.
	isEstablished bool
	// isRetry is true if the call waits through outages, and may follow the deletion of the chroot.
	isRetry bool
	// cause and refusedAt describe the last refusal. A cause is logged again only after a minute without it.
	cause     Code
	refusedAt time.Time
}

func (c *Client) newRecovery(path string) *recovery { return &recovery{client: c, path: path} }

// outlast returns nil, after a pause, if the call should try again after err. Otherwise it returns the call's error.
func (r *recovery) outlast(ctx context.Context, err error) error {
	c := r.client
	if !r.isEstablished || !c.isRefusal(err) {
		return err
	}
	if codeOf(err) != r.cause || time.Since(r.refusedAt) > time.Minute {
		c.config.Logger.Warn("grove: retrying after an error", "path", r.path, "error", err)
	}
	r.cause, r.refusedAt = codeOf(err), time.Now()
	ctx, cancel := c.callContext(ctx, background)
	defer cancel()
	if !sleep(ctx, recoveryInterval) {
		return timedOut(contextError(ctx, r.path), atPath(err, r.path))
	}
	return nil
}

// awaitDeletion waits in the main session until a znode has been deleted, or does not exist.
func (r *recovery) awaitDeletion(ctx context.Context, path string) error {
	for r.isEstablished = true; ; {
		err := r.client.awaitDeletion(ctx, path)
		if err == nil {
			return nil
		}
		if err := r.outlast(ctx, err); err != nil {
			return err
		}
	}
}
