package grove

import (
	"context"
	"crypto/tls"
	"net"
	"net/url"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
)

// maxReceiveBytes fits a watch event with the new and the previous data at the largest configurable size.
const maxReceiveBytes = 130 << 20

// connection is a gRPC channel to one endpoint.
type connection struct {
	endpoint string
	channel  *grpc.ClientConn
	tree     pb.CoordinationServiceClient
	// info is the replica's description at the time of the dial.
	info *pb.GetServerInfoResponse
	// certificate is the client certificate, or nil.
	certificate []byte
	// users counts the calls in progress, plus one while this is the pool's current connection.
	users atomic.Int32
	// probing is true while pool.probe checks the replica.
	probing atomic.Bool
	// hasServed is true after a session that can write has been ready on this connection.
	hasServed atomic.Bool
	meter     meter
	// inUse ends when the pool retires the connection.
	inUse  context.Context
	endUse context.CancelFunc
}

// dial opens a new connection and waits for the replica's first response. The caller must release the connection.
func dial(ctx context.Context, endpoint string, tlsConfig *tls.Config, names *resolver) (*connection, *Error) {
	conn, failure := newConnection(endpoint, tlsConfig, names)
	if failure != nil {
		return nil, failure
	}
	var err error
	if conn.info, err = conn.tree.GetServerInfo(ctx, &pb.GetServerInfoRequest{}); err != nil {
		conn.release()
		return nil, decodeError(err, endpoint, "")
	}
	return conn, nil
}

// newConnection returns a connection without info, which its first call opens. The caller must release it.
func newConnection(endpoint string, tlsConfig *tls.Config, names *resolver) (*connection, *Error) {
	transport := insecure.NewCredentials()
	if tlsConfig != nil {
		transport = credentials.NewTLS(tlsConfig)
	}
	conn := &connection{endpoint: endpoint, certificate: certificateOf(tlsConfig)}
	channel, err := grpc.NewClient("passthrough:///"+url.PathEscape(endpoint),
		grpc.WithTransportCredentials(transport),
		grpc.WithNoProxy(),
		grpc.WithDisableServiceConfig(),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			socket, err := names.dial(ctx, endpoint)
			if err != nil {
				return nil, err
			}
			return meteredConn{socket, &conn.meter}, nil
		}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxReceiveBytes)),
		grpc.WithUnaryInterceptor(conn.intercept))
	if err != nil {
		return nil, newError(ErrBadArguments, "", "cannot use endpoint %s", endpoint).causedBy(err)
	}
	conn.channel, conn.tree = channel, pb.NewCoordinationServiceClient(channel)
	conn.inUse, conn.endUse = context.WithCancel(context.Background())
	conn.users.Store(1)
	return conn, nil
}

// intercept rejects a request that is too large for the replica before it is sent, and reports the response to the meter.
func (c *connection) intercept(ctx context.Context, method string, request, response any, channel *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if limit := c.info.GetMaxFrameBytes(); limit > 0 {
		options = append(options, grpc.MaxCallSendMsgSize(int(limit)))
	}
	err := invoke(ctx, method, request, response, channel, options...)
	if err == nil {
		// The headers and trailers have an overhead of their own.
		c.meter.delivered(proto.Size(response.(proto.Message)) + messageOverhead)
	}
	return err
}

// isResponsive reports whether the replica responds in time and is in contact with its leader.
func (c *connection) isResponsive(ctx context.Context, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_, err := c.tree.Sync(ctx, &pb.SyncRequest{Path: "/"})
	return err == nil || !decodeError(err, c.endpoint, "").Code.isTransient()
}

// retain adds a user. The caller must already be a user.
func (c *connection) retain() { c.users.Add(1) }

// release closes the connection after its last user.
func (c *connection) release() {
	if c.users.Add(-1) == 0 {
		c.channel.Close()
	}
}
