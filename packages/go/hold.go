package grove

import (
	"context"
	"crypto/rand"
	"time"

	"google.golang.org/grpc/status"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
	"grovekeeper.example/grove/internal/session"
)

const (
	// queueWait is how long one Hold request blocks on the server while the caller is queued.
	queueWait = time.Second
	// These limit how long a replica may be silent, beyond the time that a request may block. No caller waits for a
	// renewal, so it has the longest limit, which an overloaded cluster is most likely to meet.
	releaseSilence = time.Second
	acquireSilence = 1500 * time.Millisecond
	renewalSilence = 2 * time.Second
)

// hold is the client's side of one lock node. It is used by one goroutine at a time.
type hold struct {
	client   *Client
	path     string
	id       string
	kind     pb.HoldKind
	permits  int32
	election bool
	data     []byte

	// mayExist is true from the first request until the server reports that the lock node is gone.
	mayExist bool
	token    int64
	znode    string
	// validity is the length of the last grant, and validUntil its end according to clock.Now.
	validity   time.Duration
	validUntil time.Time
	// tickets counts the client's requests that preceded the release of a held lock.
	tickets int64
	// onLateGrant receives the end of a grant that arrives after its attempt was abandoned. It can be nil, and is called
	// in another goroutine.
	onLateGrant func(validUntil time.Time)
}

func newHold(c *Client, path string, o *options) *hold {
	return &hold{client: c, path: path, id: rand.Text(), kind: o.holdKind, permits: o.permits, election: o.isElection, data: o.holderData}
}

func (h *hold) request(call *pb.CallOptions) *pb.HoldRequest {
	return &pb.HoldRequest{
		Path: h.path, Id: h.id, Kind: h.kind, Permits: h.permits, Election: h.election, Data: h.data, Token: h.token,
		TimeoutMs: millis(h.client.config.SessionTimeout), Call: call,
	}
}

// send creates or renews the lock node, and waits on the server for at most wait.
func (h *hold) send(ctx context.Context, kind callKind, wait time.Duration) (response *pb.HoldResponse, err error) {
	var sent time.Time
	limits := call{kind: kind, path: h.path, isControl: true, wait: wait, silence: acquireSilence, isUpload: len(h.data) >= session.UploadBytes}
	if h.validity > 0 {
		limits.wait, limits.silence = 0, min(renewalSilence, h.validity*3/10)
	}
	if kind == cleanup {
		limits.silence = min(limits.silence, releaseSilence)
	}
	if clock.Until(h.validUntil) > 0 {
		limits.due = h.validUntil
	}
	err = h.client.invoke(ctx, limits, func(attempt context.Context, conn *connection, call *pb.CallOptions) (err error) {
		request := h.request(call)
		request.WaitMs = max(millis(wait), 1)
		h.mayExist, sent = true, clock.Now()
		if h.onLateGrant != nil && kind == background {
			response, err = h.linger(ctx, attempt, conn, request, sent)
		} else {
			response, err = conn.recipes.Hold(attempt, request)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if response.State == pb.HoldState_HOLD_STATE_LOST {
		h.mayExist = false
		return response, nil
	}
	h.token, h.znode = response.Token, response.Znode
	h.client.observe(h.token)
	if response.ValidMs > 0 {
		h.validity = fromMillis(response.ValidMs)
		h.validUntil = sent.Add(h.validity)
	}
	return response, nil
}

// linger sends a renewal that continues after its attempt has ended, because a retry is no faster in a slow cluster.
func (h *hold) linger(ctx, attempt context.Context, conn *connection, request *pb.HoldRequest, sent time.Time) (*pb.HoldResponse, error) {
	type result struct {
		response *pb.HoldResponse
		err      error
	}
	results, onLateGrant := make(chan result), h.onLateGrant
	ctx, cancel := context.WithTimeout(h.client.withClusterID(ctx), h.validity)
	conn.retain()
	go func() {
		defer conn.release()
		defer cancel()
		response, err := conn.recipes.Hold(ctx, request)
		select {
		case results <- result{response, err}:
		case <-attempt.Done():
			if response.GetState() == pb.HoldState_HOLD_STATE_HELD {
				onLateGrant(sent.Add(fromMillis(response.ValidMs)))
			}
		}
	}()
	select {
	case r := <-results:
		return r.response, r.err
	case <-attempt.Done():
		return nil, status.FromContextError(attempt.Err()).Err()
	}
}

// renewalInterval leaves time for several failovers within one grant.
func (h *hold) renewalInterval() time.Duration { return min(time.Second, h.validity/5) }

// acquire waits until the lock is held. After an error, the caller must call release.
func (h *hold) acquire(ctx context.Context, maxWait *time.Duration) error {
	start := time.Now()
	if maxWait != nil {
		// The margin lets a replica answer, so that only an outage ends with a timeout instead of ErrLockBusy.
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, start.Add(max(*maxWait, 0)).Add(defaultSilence))
		defer cancel()
	}
	// The first request has a time limit, like any other. Once the caller is queued, it waits through outages.
	kind := idempotent
	for losses := 0; ; kind = background {
		wait := queueWait
		if maxWait != nil {
			wait = min(wait, max(*maxWait-time.Since(start), 0))
		}
		response, err := h.send(ctx, kind, wait)
		if err != nil {
			return err
		}
		switch response.State {
		case pb.HoldState_HOLD_STATE_HELD:
			// A grant that arrives late, for example after a process pause, is renewed before it is used.
			if clock.Until(h.validUntil) > h.validity/3 {
				return nil
			}
		case pb.HoldState_HOLD_STATE_LOST:
			// The caller has not used the lock yet, so it can safely join the queue again.
			h.renewID()
			sleep(ctx, backoff(losses))
			losses++
		default:
			if maxWait != nil && time.Since(start) >= *maxWait {
				return newError(ErrLockBusy, h.path, "others still hold the lock after %v", *maxWait)
			}
		}
	}
}

// renewID prepares a new lock node after the previous one was lost.
func (h *hold) renewID() { h.id, h.token, h.validity = rand.Text(), 0, 0 }

// outlastWrites renews the lock node until the holder's writes are settled, so that none takes effect under the next holder.
func (h *hold) outlastWrites() {
	c := h.client
	for h.mayExist {
		ctx, cancel := context.WithTimeout(c.ctx, h.renewalInterval())
		isSettled := c.settleWrites(ctx, h.tickets)
		if cancel(); isSettled {
			return
		}
		ctx, cancel = context.WithTimeout(c.ctx, clock.Until(h.validUntil))
		_, err := h.send(ctx, background, 0)
		if cancel(); err != nil {
			return
		}
	}
}

// release deletes the lock node. The server also invalidates the ID, so a request still in transit creates no node.
func (h *hold) release() {
	if !h.mayExist {
		return
	}
	c := h.client
	err := c.invoke(c.ctx, call{kind: cleanup, afterTickets: h.tickets, path: h.path, isControl: true, silence: releaseSilence}, func(ctx context.Context, conn *connection, call *pb.CallOptions) error {
		request := h.request(call)
		request.Release, request.Data = true, nil
		_, err := conn.recipes.Hold(ctx, request)
		return err
	})
	if err != nil && (h.token != 0 || codeOf(err).isTransient()) {
		c.config.Logger.Warn("grove: could not release a lock node, which will expire instead", "path", h.path, "error", err)
	}
	if err == nil {
		// The response has no zxid, so only a linearizable read is certain to see the deletion.
		c.requireSync()
	}
}
