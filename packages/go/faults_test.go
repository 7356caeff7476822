package grove_test

// These tests use a scripted server for responses that a real replica does not produce on demand.

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"grovekeeper.example/grove"
	pb "grovekeeper.example/grove/grovev1"
)

type scripted struct {
	pb.UnimplementedCoordinationServiceServer
	history   pb.HistoryServiceServer
	retention time.Duration
	// loginDelay makes the server slow but responsive. Otherwise it never answers a probe.
	loginDelay time.Duration
	// hungConnections is how many connections are accepted but never served, as by a load balancer with a hung backend.
	hungConnections int32
	onDelete        func(context.Context, *pb.DeleteRequest) error
	onWatch         func(*pb.WatchRequest, grpc.ServerStreamingServer[pb.WatchResponse]) error

	connections, deletes, watches, listings, logins atomic.Int32
}

const scriptedClusterID = "00000000-0000-4000-8000-000000000001"

func (s *scripted) GetServerInfo(context.Context, *pb.GetServerInfoRequest) (*pb.GetServerInfoResponse, error) {
	return &pb.GetServerInfoResponse{FeatureLevel: 3, ClusterId: scriptedClusterID, RequestIdKeptMs: s.retention.Milliseconds()}, nil
}

func (s *scripted) WhoAmI(context.Context, *pb.WhoAmIRequest) (*pb.WhoAmIResponse, error) {
	s.logins.Add(1)
	time.Sleep(s.loginDelay)
	return &pb.WhoAmIResponse{Zxid: 7}, nil
}

func (s *scripted) Sync(ctx context.Context, _ *pb.SyncRequest) (*pb.SyncResponse, error) {
	if s.loginDelay > 0 {
		return &pb.SyncResponse{}, nil
	}
	return nil, hang(ctx, nil)
}

func (s *scripted) Delete(ctx context.Context, r *pb.DeleteRequest) (*pb.DeleteResponse, error) {
	s.deletes.Add(1)
	return &pb.DeleteResponse{}, s.onDelete(ctx, r)
}

func (s *scripted) GetSubtree(_ context.Context, r *pb.GetSubtreeRequest) (*pb.GetSubtreeResponse, error) {
	n := s.listings.Add(1)
	return &pb.GetSubtreeResponse{Nodes: []*pb.SubtreeNode{{Path: r.Path, Data: fmt.Append(nil, n), Stat: &pb.Stat{Mzxid: int64(n)}}}}, nil
}

func (s *scripted) Watch(r *pb.WatchRequest, stream grpc.ServerStreamingServer[pb.WatchResponse]) error {
	s.watches.Add(1)
	stream.Send(&pb.WatchResponse{Cursor: r.StartCursor})
	if err := s.onWatch(r, stream); err != nil {
		return err
	}
	for stream.Send(&pb.WatchResponse{}) == nil {
		time.Sleep(50 * time.Millisecond)
	}
	return nil
}

type scriptedListener struct {
	net.Listener
	t      *testing.T
	server *scripted
}

func (l scriptedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil || l.server.connections.Add(1) > l.server.hungConnections {
			return conn, err
		}
		context.AfterFunc(l.t.Context(), func() { conn.Close() })
	}
}

func (s *scripted) connect(t *testing.T, config grove.Config) *grove.Client {
	t.Parallel()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	pb.RegisterCoordinationServiceServer(server, s)
	if s.history != nil {
		pb.RegisterHistoryServiceServer(server, s.history)
	}
	go server.Serve(scriptedListener{listener, t, s})
	t.Cleanup(server.Stop)
	config.Endpoints = []string{listener.Addr().String()}
	client := must(grove.Connect(t.Context(), config))
	t.Cleanup(func() { client.Close() })
	return client
}

func failure(reason string, retryAfter time.Duration) error {
	info := &errdetails.ErrorInfo{Domain: "grove", Reason: reason}
	return must(status.New(codes.Unknown, reason).WithDetails(info, &errdetails.RetryInfo{RetryDelay: durationpb.New(retryAfter)})).Err()
}

func hang(ctx context.Context, _ *pb.DeleteRequest) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestOneEndpointIsDialedAgainWhileItsBackendHangs(t *testing.T) {
	server := &scripted{hungConnections: 2}
	server.onDelete = func(ctx context.Context, r *pb.DeleteRequest) error {
		if server.deletes.Load() == 1 {
			return hang(ctx, r)
		}
		return nil
	}
	client := server.connect(t, grove.Config{})
	before := server.connections.Load()
	if expect(t, client.Delete(t.Context(), "/a"), nil); server.connections.Load() == before {
		t.Fatal("the retry used the hung connection")
	}
}

func TestSlowPasswordCheckIsNotRepeated(t *testing.T) {
	server := &scripted{loginDelay: 2500 * time.Millisecond}
	if server.connect(t, grove.Config{Username: "bob", Password: "secret"}); server.logins.Load() != 1 {
		t.Fatalf("the password was sent %d times", server.logins.Load())
	}
}

func TestShortDeadlinesStillLeaveAHungReplica(t *testing.T) {
	server := &scripted{onDelete: hang}
	client := server.connect(t, grove.Config{})
	before := server.connections.Load()
	eventually(t, func() bool {
		client.Delete(within(t, 100*time.Millisecond), "/a")
		return server.connections.Load() > before
	})
}

func TestRetriesKeepTheRequestIDAndHonorRetryInfo(t *testing.T) {
	ids := make(chan string, 2)
	server := &scripted{}
	server.onDelete = func(ctx context.Context, r *pb.DeleteRequest) error {
		md, _ := metadata.FromIncomingContext(ctx)
		if r.Call.MinZxid != 7 || fmt.Sprint(md["grove-cluster-id"]) != "["+scriptedClusterID+"]" || md["authorization"] != nil {
			t.Errorf("got %v with %v", r, md)
		}
		if ids <- string(r.Call.RequestId); len(ids) == 1 {
			return failure("THROTTLEDOP", 300*time.Millisecond)
		}
		return nil
	}
	client := server.connect(t, grove.Config{})
	start := time.Now()
	expect(t, client.Delete(metadata.AppendToOutgoingContext(t.Context(), "authorization", "for another service"), "/a"), nil)
	if first := <-ids; len(first) != 16 || first != <-ids || time.Since(start) < 300*time.Millisecond {
		t.Fatalf("retried after %v with ID %x", time.Since(start), first)
	}
}

func TestWriteOutcomes(t *testing.T) {
	for name, test := range map[string]struct {
		// reasons are the errors of successive attempts. The last one repeats.
		reasons []string
		want    error
		unknown bool
	}{
		"not retried beyond the retention": {[]string{"CONNECTIONLOSS"}, context.DeadlineExceeded, true},
		"only throttled":                   {[]string{"THROTTLEDOP"}, grove.ErrThrottled, false},
		"rejected credentials":             {[]string{"AUTHFAILED", "NONODE"}, grove.ErrAuthFailed, false},
		"rejected after a lost response":   {[]string{"OUTCOMEUNKNOWN", "AUTHFAILED"}, grove.ErrAuthFailed, true},
		"answered after a lost response":   {[]string{"OUTCOMEUNKNOWN", "NONODE"}, grove.ErrNoNode, false},
	} {
		t.Run(name, func(t *testing.T) {
			server := &scripted{retention: 2 * time.Second}
			server.onDelete = func(context.Context, *pb.DeleteRequest) error {
				return failure(test.reasons[min(int(server.deletes.Load()), len(test.reasons))-1], 0)
			}
			client := server.connect(t, grove.Config{RetryTimeout: time.Hour})
			err := client.Delete(t.Context(), "/a")
			if expect(t, err, test.want); errors.Is(err, grove.ErrOutcomeUnknown) != test.unknown {
				t.Fatalf("got %v", err)
			}
		})
	}
}

func TestOldServerNeverReceivesAConditionThatItIgnores(t *testing.T) {
	server := &scripted{onDelete: hang}
	client := server.connect(t, grove.Config{})
	expect(t, client.Delete(t.Context(), "/a", grove.IfMzxid(1)), grove.ErrUnimplemented)
	if server.deletes.Load() != 0 {
		t.Fatal("the delete was sent")
	}
}

func TestSlowConsumerCausesBackpressureAndNoFailover(t *testing.T) {
	var sent atomic.Int32
	server := &scripted{onWatch: func(_ *pb.WatchRequest, stream grpc.ServerStreamingServer[pb.WatchResponse]) error {
		for data := make([]byte, 1<<20); stream.Send(&pb.WatchResponse{Events: []*pb.WatchEvent{{Data: data}}}) == nil; {
			sent.Add(1)
		}
		return nil
	}}
	client := server.connect(t, grove.Config{})
	watcher := must(client.Watch(t.Context(), "/a"))
	time.Sleep(2 * time.Second) // longer than the silence that causes a failover
	buffered := sent.Load()
	for range 3 {
		must(watcher.Next(t.Context()))
	}
	if buffered > 32 || server.watches.Load() != 1 {
		t.Fatalf("%d MiB buffered, %d streams", buffered, server.watches.Load())
	}
}

func TestWatchResumesWithANewTokenAfterExpiry(t *testing.T) {
	var token atomic.Value
	token.Store("old")
	server := &scripted{onWatch: func(r *pb.WatchRequest, stream grpc.ServerStreamingServer[pb.WatchResponse]) error {
		used := r.Call.Credentials[0].Credential
		stream.Send(&pb.WatchResponse{Events: []*pb.WatchEvent{{Path: string(used) + string(r.StartCursor)}}, Cursor: []byte("+cursor")})
		if token.Swap("new") == "old" {
			return failure("AUTHFAILED", 0)
		}
		return nil
	}}
	client := server.connect(t, grove.Config{TokenFunc: func(context.Context) (string, error) { return token.Load().(string), nil }})
	watcher := must(client.Watch(t.Context(), "/a"))
	if got := must(watcher.Next(t.Context())).Path + " " + must(watcher.Next(t.Context())).Path; got != "old new+cursor" {
		t.Fatalf("got %q", got)
	}
}

func TestCacheReloadsInsteadOfStoringAbsentData(t *testing.T) {
	server := &scripted{}
	server.onWatch = func(_ *pb.WatchRequest, stream grpc.ServerStreamingServer[pb.WatchResponse]) error {
		switch server.watches.Load() {
		case 1:
			event := &pb.WatchEvent{Type: pb.EventType_EVENT_TYPE_NODE_DATA_CHANGED, Path: "/a", Zxid: 2, DataAbsent: true}
			return stream.Send(&pb.WatchResponse{Events: []*pb.WatchEvent{event}})
		case 2:
			return failure("COMPACTED", 0)
		}
		return nil
	}
	client := server.connect(t, grove.Config{})
	seen := make(chan string, 10)
	must(client.Cache(t.Context(), "/a", grove.OnChange(func(change grove.Change) { seen <- string(change.Data) })))
	if got := <-seen + "," + <-seen + "," + <-seen; got != "1,2,3" {
		t.Fatalf("got %q", got)
	}
}

func TestTLSFailureIsNotRetried(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	go server.Serve(listener)
	defer server.Stop()
	_, err := grove.Connect(t.Context(), grove.Config{Endpoints: []string{listener.Addr().String()}, TLS: &tls.Config{}})
	if expect(t, err, grove.ErrTLS); errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("got %v", err)
	}
}
