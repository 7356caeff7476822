package grove

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc/metadata"

	pb "grovekeeper.example/grove/grovev1"
)

const (
	// defaultSilence is how long a replica may leave both a call and a probe unanswered.
	defaultSilence = 2 * time.Second
	// maxAttempt is how long a call stays at a replica that answers only the probes.
	maxAttempt = 16 * time.Second
	// cleanupTimeout limits the wait for the deletion of a lock node, and for the close of a session.
	cleanupTimeout = 3 * time.Second
)

// callKind selects how long a request is retried.
type callKind int

const (
	// idempotent requests are retried for Config.RetryTimeout.
	idempotent callKind = iota
	// background requests keep something alive, and are retried until their context ends.
	background
	// cleanup requests outlive their context and the client. They stop early if no replica accepts connections.
	cleanup
)

type call struct {
	kind callKind
	path string
	// silence replaces defaultSilence unless it is 0.
	silence time.Duration
	// wait is how long the request asks the replica to block.
	wait time.Duration
	// isControl selects the control connection.
	isControl bool
	// anonymous is true if the request carries no credentials.
	anonymous bool
	// session is nil, or the session whose connection the call uses and follows. The call has its identities too.
	session *sessionStream
}

// attempt sends a request once. options contains the credentials and the client's latest zxid.
type attempt func(ctx context.Context, conn *connection, options *pb.CallOptions) error

// invoke makes a unary call that is safe to repeat. It runs send until it succeeds or fails permanently, failing over
// after each transient error.
func (c *Client) invoke(ctx context.Context, call call, send attempt) error {
	ctx, cancel := c.callContext(ctx, call.kind)
	defer cancel()
	r := retrier{client: c, call: call, pool: c.pool}
	if call.isControl {
		r.pool = c.control
	}
	var last *Error
	for failures := 0; !hasEnded(ctx); failures++ {
		failure, canRetry := r.try(ctx, send, failures)
		if failure == nil {
			return nil
		}
		if !canRetry {
			return failure
		}
		if last == nil || !hasEnded(ctx) {
			last = failure
		}
		pause := backoff(failures)
		// The delay that one replica requests does not apply to the others, unless the cluster is overloaded.
		if failure.Code == ErrThrottled || failures >= len(c.config.Endpoints) {
			pause = max(pause, failure.RetryAfter)
		}
		sleep(ctx, pause)
	}
	return timedOut(contextError(ctx, call.path), last)
}

// timedOut adds the last failure, which can be nil, to an error if it is a timeout.
func timedOut(failure, last *Error) *Error {
	if failure.Code == ErrOperationTimeout && last != nil {
		failure.Err, failure.RetryAfter = timeoutError{last}, last.RetryAfter
	}
	return failure
}

// timeoutError is a timeout that also matches the last failure before it.
type timeoutError struct{ last *Error }

func (e timeoutError) Is(target error) bool {
	// A timeout alone must not claim that a write may have been applied.
	return target == context.DeadlineExceeded || (target == e.last.Code && target != ErrOutcomeUnknown)
}

func (e timeoutError) Error() string {
	return "deadline exceeded; last error: " + e.last.Code.Error() + ": " + e.last.Message
}

// callContext adds the time limit for a kind of call, and ends the context when the client is closed.
func (c *Client) callContext(ctx context.Context, kind callKind) (context.Context, context.CancelFunc) {
	if kind == cleanup {
		return context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	}
	ctx, cancel := bind(ctx, c.ctx)
	if kind == background {
		return ctx, cancel
	}
	ctx, cancelTimeout := context.WithTimeout(ctx, c.config.RetryTimeout)
	return ctx, func() { cancelTimeout(); cancel() }
}

// errRetryTimeout is the cause with which a transferContext times out.
var errRetryTimeout = errors.New("the retry timeout has passed")

// transferContext is like the callContext of an idempotent call, but does not count the time that a slow link takes.
func (c *Client) transferContext(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, unbind := bind(ctx, c.ctx)
	ctx, cancel := context.WithCancelCause(ctx)
	congestion := func() (total time.Duration) {
		c.locked(func() { total = c.queue.Congestion })
		return total
	}
	go func(counted time.Duration) {
		for left := c.config.RetryTimeout; left > 0 && sleep(ctx, left); counted += left {
			left = congestion() - counted
		}
		cancel(errRetryTimeout)
	}(congestion())
	return ctx, func() { cancel(nil); unbind() }
}

// retrier is the state that the attempts of one call share.
type retrier struct {
	client *Client
	call   call
	pool   *pool
	// renewals counts the credentials that the cluster has rejected.
	renewals int
}

func (r *retrier) try(ctx context.Context, send attempt, failures int) (failure *Error, canRetry bool) {
	c := r.client
	var login login
	if !r.call.anonymous {
		if failures == 0 {
			if rejection := c.logins.await(ctx); rejection != nil {
				return atPath(rejection, r.call.path), false
			}
		}
		if login, failure = c.currentLogin(ctx); failure != nil {
			// A source of credentials that has worked before can recover, and a watch should survive that.
			return failure, r.call.kind == background || hasEnded(ctx)
		}
	}
	conn, inUse, failure := r.acquire(ctx)
	if failure != nil {
		return failure, failure.Code.isTransient() && failure.Err != errMisconfigured && r.call.kind != cleanup
	}
	defer conn.release()
	attemptCtx, cancel := r.attemptContext(c.withMetadata(ctx), inUse, conn)
	defer cancel()
	err := send(attemptCtx, conn, &pb.CallOptions{Credentials: login.encode(), MinZxid: c.Zxid()})
	if err == nil {
		if !r.call.anonymous {
			c.logins.record(nil)
		}
		return nil, false
	}
	failure = c.root.decodeError(err, conn.endpoint, r.call.path)
	c.observe(failure.Zxid)
	switch {
	case r.call.session != nil && (failure.Code.isTransient() || failure.Code == ErrAuthFailed):
		// The session decides whether to leave the replica, and renews its login.
		if hasEnded(ctx) && failure.Code != ErrThrottled {
			return contextError(ctx, r.call.path), false
		}
	case failure.Code == ErrAuthFailed && r.pool.retireIfRenewed(conn):
	case failure.Code == ErrThrottled:
		// The shortage may be specific to this replica, but reconnecting every time would add to the load.
		if failures%4 == 3 {
			r.pool.retire(conn)
		}
	case failure.Code == ErrWrongCluster || failure.Code == ErrTLS:
		// The address now leads elsewhere. The next search decides whether any endpoint is still usable.
		r.pool.retire(conn)
	case failure.Code.isTransient():
		if !hasEnded(ctx) {
			r.pool.retire(conn)
		} else if ctx.Err() != context.Canceled {
			// Without this check, a caller whose deadlines are shorter than an attempt would never leave a hung replica.
			r.pool.probe(conn)
		}
	case failure.Code == ErrAuthFailed && !r.call.anonymous:
		if r.renewals++; r.renewals > maxRenewals || !c.hasOtherLogin(ctx, login) {
			c.recordRejection(failure)
			return failure, false
		}
	default:
		return failure, false
	}
	return failure, true
}

// acquire returns a connection, which the caller must release, and a context that ends when the attempt must leave it.
func (r *retrier) acquire(ctx context.Context) (*connection, context.Context, *Error) {
	if r.call.session != nil {
		return r.call.session.acquire(ctx)
	}
	conn, failure := r.pool.acquire(ctx)
	if failure == nil && r.call.wait > 0 {
		return conn, conn.inUse, nil
	}
	return conn, context.Background(), failure
}

// attemptContext ends an attempt if its replica is unresponsive. A failover would only repeat slow work, such as a
// password check or a commit, so the attempt continues while its response arrives or the replica answers probes.
func (r *retrier) attemptContext(ctx, inUse context.Context, conn *connection) (context.Context, context.CancelFunc) {
	silence, limit := cmp.Or(r.call.silence, defaultSilence), maxAttempt
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	ctx, cancel := bind(ctx, inUse)
	probing, stopProbing := context.WithTimeout(ctx, r.call.wait+max(limit, silence))
	timer := time.AfterFunc(r.call.wait+silence/3, func() {
		defer cancel()
		// Large messages on the data connection also delay the control connection, if they fill a queue in the network.
		own, data := conn.meter.gauge(), r.client.pool.gauge()
		isResponsive := func() bool {
			// The pings of a session replace the probes, of which thousands of waiters would overload a slow replica.
			return probing.Err() == nil && (r.call.session != nil || conn.isResponsive(probing, silence*2/3))
		}
		for isResponsive() || own.advanced(progressBytes) || (probing.Err() == nil && data.advanced(progressBytes)) {
			if !sleep(ctx, silence/3) {
				return
			}
		}
	})
	return ctx, func() { timer.Stop(); stopProbing(); cancel() }
}

// withMetadata replaces the outgoing metadata. Metadata that the caller meant for another service, such as its
// authorization, must not reach Grove.
func (c *Client) withMetadata(ctx context.Context) context.Context {
	md := metadata.MD{"grove-client-name": {c.nameHeader}}
	if id := c.pool.expectedCluster(); id != "" {
		md.Set("grove-cluster-id", id)
	}
	return metadata.NewOutgoingContext(ctx, md)
}

// backoff returns the pause after a number of earlier failures, with jitter.
func backoff(failures int) time.Duration {
	limit := min(10*time.Millisecond<<min(failures, 6), 500*time.Millisecond)
	return limit/2 + rand.N(limit/2)
}
