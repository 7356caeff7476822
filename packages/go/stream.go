package grove

import (
	"context"
	"io"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
)

const (
	// heartbeatInterval is the shortest interval that the server offers.
	heartbeatInterval = 500 * time.Millisecond
	silenceTimeout    = 3 * heartbeatInterval
)

// stream is a server stream that reconnects after a transient failure or a silence. It is used by one goroutine.
type stream[R any] struct {
	client *Client
	path   string
	// ctx limits the lifetime of the stream.
	ctx context.Context
	// request starts the RPC at the position after the last response.
	request func(context.Context, *connection, *pb.CallOptions) (grpc.ServerStreamingClient[R], error)

	conn   *connection
	rpc    grpc.ServerStreamingClient[R]
	cancel context.CancelFunc
}

// open starts the RPC and returns its first response. ctx limits only this call.
func (s *stream[R]) open(ctx context.Context, kind callKind) (first *R, err error) {
	c := s.client
	err = c.invoke(ctx, call{kind: kind, path: s.path}, func(ctx context.Context, conn *connection, call *pb.CallOptions) error {
		rpcCtx, cancel := context.WithCancel(c.withMetadata(s.ctx))
		stop := context.AfterFunc(ctx, cancel)
		rpc, err := s.request(rpcCtx, conn, call)
		if err == nil {
			first, err = s.receiveFrom(conn, rpc)
		}
		if !stop() {
			err = newError(ErrConnectionLoss, s.path, "%s did not respond", conn.endpoint)
		}
		if err != nil {
			cancel()
			return err
		}
		conn.retain()
		s.conn, s.rpc, s.cancel = conn, rpc, cancel
		return nil
	})
	return first, err
}

// next returns the next response. The silence timer runs only during this call, so a slow consumer causes no failover.
func (s *stream[R]) next() (*R, error) {
	conn := s.conn
	waiting, stop := context.WithCancel(s.ctx)
	go func(cancel context.CancelFunc) {
		if conn.meter.awaitSilence(waiting, silenceTimeout) {
			cancel()
		}
	}(s.cancel)
	response, err := s.receiveFrom(conn, s.rpc)
	stop()
	if err == nil {
		return response, nil
	}
	s.close()
	failure := s.client.root.decodeError(err, conn.endpoint, s.path)
	switch {
	case s.ctx.Err() != nil:
		return nil, contextError(s.ctx, s.path)
	case failure.Code == ErrThrottled:
		sleep(s.ctx, failure.RetryAfter)
	case failure.Code == ErrAuthFailed:
		// The login has expired or was revoked. If the next one is rejected, open returns that error.
	case failure.Code.isTransient() || failure.Code == ErrWrongCluster || failure.Code == ErrTLS:
		s.client.pool.retire(conn)
	default:
		return nil, failure
	}
	sleep(s.ctx, backoff(2))
	return s.open(s.ctx, background)
}

func (s *stream[R]) receiveFrom(conn *connection, rpc grpc.ServerStreamingClient[R]) (*R, error) {
	response, err := rpc.Recv()
	if err == io.EOF {
		return nil, newError(ErrConnectionLoss, s.path, "%s closed the stream", conn.endpoint)
	}
	if message, ok := any(response).(proto.Message); ok && err == nil {
		conn.meter.delivered(proto.Size(message))
		s.client.root.incoming(message)
	}
	// A replica that was still catching up had no cluster ID to compare when the stream started.
	if r, ok := any(response).(*pb.WatchResponse); ok && r.GetClusterId() != "" {
		if failure := s.client.pool.checkCluster(conn.endpoint, r.GetClusterId()); failure != nil {
			return nil, failure
		}
	}
	return response, err
}

func (s *stream[R]) close() {
	if s.conn != nil {
		s.cancel()
		s.conn.release()
		s.conn = nil
	}
}
