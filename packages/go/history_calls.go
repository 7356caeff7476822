package grove

import (
	"context"
	"io"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

const historyRetryPause = 250 * time.Millisecond

// historyPrecedence orders the errors after which another replica is tried. A busy replica is worth waiting for. One
// that is down is not, if another one has refused the call.
var historyPrecedence = []Code{
	ErrThrottled, ErrCompacted, ErrUnimplemented, ErrConnectionLoss, ErrOperationTimeout, ErrOutcomeUnknown, ErrNotReadOnly,
	ErrWrongCluster, ErrTLS,
}

// historyAttempt makes a whole call at one replica.
type historyAttempt func(context.Context, pb.HistoryServiceClient, *pb.CallOptions) error

// invoke tries every endpoint, because each replica has its own history. Config.RetryTimeout limits the retries, but not
// an attempt whose replica stays responsive.
func (h History) invoke(ctx context.Context, path string, send historyAttempt) error {
	c := h.client
	ctx, cancel := c.callContext(ctx, background)
	defer cancel()
	deadline := time.Now().Add(c.config.RetryTimeout)
	for {
		var best *Error
		for _, endpoint := range c.config.Endpoints {
			failure := h.try(ctx, endpoint, path, send)
			if failure == nil {
				return nil
			}
			if hasEnded(ctx) {
				return contextError(ctx, path)
			}
			rank := slices.Index(historyPrecedence, failure.Code)
			if rank < 0 {
				return failure
			}
			if best == nil || rank < slices.Index(historyPrecedence, best.Code) {
				best = failure
			}
		}
		if best.Code == ErrCompacted {
			best.Message = "every reachable replica was asked, and one reported: " + best.Message
		}
		pause := max(historyRetryPause, best.RetryAfter)
		if !best.Code.isTransient() || time.Until(deadline) < pause {
			return best
		}
		sleep(ctx, pause)
	}
}

// write is like invoke, for a call that changes the tree or the history and is safe to repeat. It fails with
// ErrOutcomeUnknown unless every attempt that was sent was refused before its first response.
func (h History) write(ctx context.Context, path string, hasResponded func() bool, send historyAttempt) error {
	if err := h.client.settle(ctx, idempotent, (*session.Request).PrecedesOtherCalls); err != nil {
		return atPath(err, path)
	}
	mayHaveApplied := false
	err := h.invoke(ctx, path, func(ctx context.Context, service pb.HistoryServiceClient, call *pb.CallOptions) error {
		err := send(ctx, service, call)
		if err != nil {
			code := decodeError(err, "", path).Code
			mayHaveApplied = mayHaveApplied || hasResponded() || code == ErrTLS || (code.isTransient() && code != ErrThrottled)
			// An incomplete restore was not interrupted, so its outcome is known.
			mayHaveApplied = mayHaveApplied && code != ErrIncomplete
		}
		return err
	})
	if err != nil && mayHaveApplied {
		return newError(ErrOutcomeUnknown, path, "the call was interrupted after it was sent, so it may have taken effect in part; repeat it").
			causedBy(err)
	}
	return err
}

func (h History) try(ctx context.Context, endpoint, path string, send historyAttempt) *Error {
	c := h.client
	login, failure := c.currentLogin(ctx)
	if failure != nil {
		return failure
	}
	dialCtx, cancelDial := context.WithTimeout(ctx, dialTimeout/2)
	conn, failure := c.pool.dialChecked(dialCtx, endpoint)
	cancelDial()
	if failure != nil {
		return failure
	}
	defer conn.release()
	ctx, cancel := context.WithCancel(c.withMetadata(ctx))
	defer cancel()
	go func() {
		defer cancel()
		// The probe can be stuck behind the responses, which the meter does not subtract here.
		for progress := conn.meter.gauge(); sleep(ctx, silenceTimeout) && (conn.isResponsive(ctx, 2*defaultSilence) || progress.advanced(progressBytes)); {
		}
	}()
	err := send(ctx, pb.NewHistoryServiceClient(conn.channel), &pb.CallOptions{Credentials: login.encode()})
	switch {
	case err == nil:
		return nil
	case hasEnded(ctx):
		return newError(ErrConnectionLoss, path, "%s did not respond", endpoint)
	}
	return c.root.decodeError(err, endpoint, path)
}

// receiveAll passes each response of a stream to consume.
func receiveAll[R any](root chroot, rpc grpc.ServerStreamingClient[R], consume func(*R) error) error {
	for {
		response, err := rpc.Recv()
		if err == io.EOF {
			return nil
		}
		if err == nil {
			root.incoming(any(response).(proto.Message))
			err = consume(response)
		}
		if err != nil {
			return err
		}
	}
}
