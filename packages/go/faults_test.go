package grove_test

// These tests use a scripted server for responses that a real replica does not produce on demand.

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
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
	history pb.HistoryServiceServer
	locks   scriptedLocks
	// loginDelay is how long a login takes. The server answers pings meanwhile.
	loginDelay time.Duration
	// startDelay is how long a session takes to start.
	startDelay time.Duration
	// hungConnections is how many connections are accepted but never served, as by a load balancer with a hung backend.
	hungConnections int32
	// onRequest returns the items that answer a request, or nil for the default answer. An empty list makes the stream hang.
	onRequest func(context.Context, *pb.Request) []*pb.Item
	onWatch   func(*pb.WatchRequest, grpc.ServerStreamingServer[pb.WatchResponse]) error

	// levels are the feature levels that GetServerInfo reports in turn. The last one is repeated. Default: 8.
	levels []int32

	connections, deletes, infos, listings, logins, starts atomic.Int32
}

const scriptedClusterID = "00000000-0000-4000-8000-000000000001"

func (s *scripted) GetServerInfo(context.Context, *pb.GetServerInfoRequest) (*pb.GetServerInfoResponse, error) {
	level := int32(9)
	if len(s.levels) > 0 {
		level = s.levels[min(int(s.infos.Add(1)), len(s.levels))-1]
	}
	return &pb.GetServerInfoResponse{FeatureLevel: level, ClusterId: scriptedClusterID}, nil
}

func (s *scripted) WhoAmI(context.Context, *pb.WhoAmIRequest) (*pb.WhoAmIResponse, error) {
	return &pb.WhoAmIResponse{}, nil
}

func (s *scripted) Sync(context.Context, *pb.SyncRequest) (*pb.SyncResponse, error) {
	return &pb.SyncResponse{}, nil
}

func (s *scripted) CloseSession(context.Context, *pb.CloseSessionRequest) (*pb.CloseSessionResponse, error) {
	return &pb.CloseSessionResponse{}, nil
}

func (s *scripted) Watch(r *pb.WatchRequest, stream grpc.ServerStreamingServer[pb.WatchResponse]) error {
	return s.onWatch(r, stream)
}

func (s *scripted) Session(stream grpc.BidiStreamingServer[pb.SessionRequest, pb.SessionResponse]) error {
	var mu sync.Mutex
	send := func(items ...*pb.Item) {
		mu.Lock()
		defer mu.Unlock()
		stream.Send(&pb.SessionResponse{Items: items})
	}
	for {
		frame, err := stream.Recv()
		if err != nil {
			return nil
		}
		if frame.Start != nil {
			s.starts.Add(1)
			time.Sleep(s.startDelay)
			send(&pb.Item{Item: &pb.Item_Started{Started: &pb.SessionStarted{SessionId: 1, TimeoutMs: 30_000, Zxid: 7}}})
		}
		for _, request := range frame.Requests {
			items := s.execute(stream.Context(), request)
			switch {
			case len(items) == 0:
				return hang(stream.Context())
			case request.GetAddAuth() != nil:
				time.AfterFunc(s.loginDelay, func() { send(items...) })
			default:
				send(items...)
			}
		}
		if frame.Ping != nil {
			send(&pb.Item{Item: &pb.Item_Pong{Pong: &pb.Pong{Id: frame.Ping.Id, Zxid: 7}}})
		}
	}
}

func (s *scripted) execute(ctx context.Context, request *pb.Request) []*pb.Item {
	answer := &pb.Answer{Id: request.Id, Zxid: 7}
	switch {
	case request.GetAddAuth() != nil:
		s.logins.Add(1)
	case request.GetCreate() != nil:
		answer.Result = &pb.Answer_Create{Create: &pb.CreateResponse{Path: request.GetCreate().Path, Stat: &pb.Stat{OwnerSessionId: 1}}}
	case request.GetDelete() != nil:
		s.deletes.Add(1)
	case request.GetGetSubtree() != nil:
		n := s.listings.Add(1)
		node := &pb.SubtreeNode{Path: "/a", Data: fmt.Append(nil, n), Stat: &pb.Stat{Mzxid: int64(n)}}
		answer.Result = &pb.Answer_GetSubtree{GetSubtree: &pb.GetSubtreeResponse{Nodes: []*pb.SubtreeNode{node}}}
	}
	if s.onRequest != nil {
		if items := s.onRequest(ctx, request); items != nil {
			return items
		}
	}
	return []*pb.Item{{Item: &pb.Item_Answer{Answer: answer}}}
}

// onDelete scripts the responses to deletes, which are counted from 1.
func (s *scripted) onDelete(respond func(context.Context, *pb.Request, int32) []*pb.Item) *scripted {
	s.onRequest = func(ctx context.Context, request *pb.Request) []*pb.Item {
		if request.GetDelete() == nil {
			return nil
		}
		return respond(ctx, request, s.deletes.Load())
	}
	return s
}

func answered(request *pb.Request, code grove.Code) *pb.Item {
	return &pb.Item{Item: &pb.Item_Answer{Answer: &pb.Answer{Id: request.Id, Zxid: 7, Code: pb.ErrorCode(code), RetryAfterMs: 300}}}
}

func ended(code grove.Code) *pb.Item {
	return &pb.Item{Item: &pb.Item_Ended{Ended: &pb.SessionEnded{Code: pb.ErrorCode(code)}}}
}

func changed(zxid int64, cursor []byte) *pb.Item {
	return &pb.Item{Item: &pb.Item_Event{Event: &pb.WatchEvent{Type: pb.EventType(grove.EventDataChanged), Path: "/a", Zxid: zxid, Cursor: cursor}}}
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

// start returns the endpoint of the server.
func (s *scripted) start(t *testing.T) string {
	t.Parallel()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	pb.RegisterCoordinationServiceServer(server, s)
	pb.RegisterRecipeServiceServer(server, &s.locks)
	if s.history != nil {
		pb.RegisterHistoryServiceServer(server, s.history)
	}
	go server.Serve(scriptedListener{listener, t, s})
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

func (s *scripted) connect(t *testing.T, config grove.Config) *grove.Client {
	config.Endpoints = []string{s.start(t)}
	client := must(grove.Connect(t.Context(), config))
	t.Cleanup(func() { client.Close() })
	return client
}

func failure(reason string, retryAfter time.Duration) error {
	info := &errdetails.ErrorInfo{Domain: "grove", Reason: reason}
	return must(status.New(codes.Unknown, reason).WithDetails(info, &errdetails.RetryInfo{RetryDelay: durationpb.New(retryAfter)})).Err()
}

func hang(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestClusterBelowFeatureLevel9IsRefused(t *testing.T) {
	_, err := grove.Connect(t.Context(), grove.Config{Endpoints: []string{(&scripted{levels: []int32{8}}).start(t)}})
	if expect(t, err, grove.ErrUnimplemented); !strings.Contains(err.Error(), "upgrade the replicas, and run `grove member raise`") {
		t.Fatal(err)
	}
}

func TestStartingReplicaIsNotMistakenForAnOldCluster(t *testing.T) {
	client := (&scripted{levels: []int32{0, 9}}).connect(t, grove.Config{})
	expect(t, client.Delete(t.Context(), "/a"), nil)
}

func TestOneEndpointIsDialedAgainWhileItsBackendHangs(t *testing.T) {
	server := (&scripted{hungConnections: 2}).onDelete(func(_ context.Context, _ *pb.Request, count int32) []*pb.Item {
		if count == 1 {
			return []*pb.Item{}
		}
		return nil
	})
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
	server := (&scripted{}).onDelete(func(context.Context, *pb.Request, int32) []*pb.Item { return []*pb.Item{} })
	client := server.connect(t, grove.Config{})
	before := server.connections.Load()
	eventually(t, func() bool {
		client.Delete(within(t, 100*time.Millisecond), "/a")
		return server.connections.Load() > before
	})
}

func TestOnlyABlockingCallIsRepeatedAfterThrottling(t *testing.T) {
	server := (&scripted{}).onDelete(func(ctx context.Context, r *pb.Request, count int32) []*pb.Item {
		md, _ := metadata.FromIncomingContext(ctx)
		if r.Sequence != int64(count) || fmt.Sprint(md["grove-cluster-id"]) != "["+scriptedClusterID+"]" || md["authorization"] != nil {
			t.Errorf("got %v with %v", r, md)
		}
		if count <= 2 {
			return []*pb.Item{answered(r, grove.ErrThrottled)}
		}
		return nil
	})
	client := server.connect(t, grove.Config{})
	expect(t, errorOf(client.Pipeline().Delete(t.Context(), "/a").Wait()), grove.ErrThrottled)
	start := time.Now()
	expect(t, client.Delete(metadata.AppendToOutgoingContext(t.Context(), "authorization", "for another service"), "/a"), nil)
	if time.Since(start) < 300*time.Millisecond {
		t.Fatalf("repeated after %v", time.Since(start))
	}
}

func TestWriteOutcomes(t *testing.T) {
	for name, test := range map[string]struct {
		// endings are the reasons why the first streams end. Later attempts get the answer.
		endings      []grove.Code
		answer, want error
		unknown      bool
	}{
		"only throttled":                 {nil, grove.ErrThrottled, grove.ErrThrottled, false},
		"answered after a lost response": {[]grove.Code{grove.ErrConnectionLoss}, grove.ErrNoNode, grove.ErrNoNode, false},
		"credentials rejected meanwhile": {[]grove.Code{grove.ErrAuthFailed}, grove.ErrNoNode, grove.ErrAuthFailed, true},
		"session expired meanwhile":      {[]grove.Code{grove.ErrSessionExpired}, grove.ErrNoNode, grove.ErrSessionExpired, true},
	} {
		t.Run(name, func(t *testing.T) {
			client := (&scripted{}).onDelete(func(_ context.Context, r *pb.Request, count int32) []*pb.Item {
				if int(count) <= len(test.endings) {
					return []*pb.Item{ended(test.endings[count-1])}
				}
				return []*pb.Item{answered(r, test.answer.(grove.Code))}
			}).connect(t, grove.Config{RetryTimeout: 2 * time.Second})
			err := client.Delete(t.Context(), "/a")
			if expect(t, err, test.want); errors.Is(err, grove.ErrOutcomeUnknown) != test.unknown {
				t.Fatalf("got %v", err)
			}
			must(client.WhoAmI(t.Context()))
		})
	}
}

func TestWatchResumesWithANewTokenAfterExpiry(t *testing.T) {
	var token atomic.Value
	token.Store("old")
	server := &scripted{onRequest: func(ctx context.Context, r *pb.Request) []*pb.Item {
		md, _ := metadata.FromIncomingContext(ctx)
		switch {
		case r.GetAddWatch() != nil && token.Swap("new") == "old":
			return []*pb.Item{answered(r, 0), changed(8, []byte{1, 8, 0}), ended(grove.ErrAuthFailed)}
		case fmt.Sprint(r.GetSetWatches().GetCursor(), md["authorization"]) == "[1 8 0] [Bearer new]":
			return []*pb.Item{changed(9, []byte{1, 9, 0}), answered(r, 0)}
		}
		return nil
	}}
	client := server.connect(t, grove.Config{TokenFunc: func(context.Context) (string, error) { return token.Load().(string), nil }})
	watcher, ctx := must(client.Watch(t.Context(), "/a")), within(t, 15*time.Second)
	if first, second := must(watcher.Next(ctx)), must(watcher.Next(ctx)); first.Zxid != 8 || second.Zxid != 9 {
		t.Fatalf("got %+v and %+v", first, second)
	}
}

func TestHungTokenFuncEndsWithTheRetryTimeout(t *testing.T) {
	t.Parallel()
	source := func(ctx context.Context) (string, error) { return "", hang(ctx) }
	_, err := grove.Connect(t.Context(), grove.Config{Endpoints: replica.Endpoints, TokenFunc: source, RetryTimeout: 3 * time.Second})
	expect(t, err, grove.ErrAuthFailed, context.DeadlineExceeded)
}

func TestCacheReloadsInsteadOfStoringAbsentData(t *testing.T) {
	server := (&scripted{}).onDelete(func(_ context.Context, r *pb.Request, _ int32) []*pb.Item {
		return []*pb.Item{changed(8, nil), answered(r, 0)}
	})
	client := server.connect(t, grove.Config{})
	seen := make(chan string, 10)
	must(client.Cache(t.Context(), "/a", grove.OnChange(func(change grove.Change) { seen <- string(change.Data) })))
	expect(t, client.Delete(t.Context(), "/b"), nil)
	if got := <-seen + "," + <-seen; got != "1,2" {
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

func TestCloseReportsIncompletePipelinedWrites(t *testing.T) {
	server := (&scripted{}).onDelete(func(context.Context, *pb.Request, int32) []*pb.Item { return []*pb.Item{} })
	client := server.connect(t, grove.Config{Logger: slog.New(slog.DiscardHandler)})
	ctx, cancel := context.WithCancel(t.Context())
	client.Pipeline().Delete(ctx, "/sent")
	eventually(t, func() bool { return server.deletes.Load() > 0 })
	cancel()
	client.Pipeline().Delete(ctx, "/unsent")
	client.Pipeline().Delete(ctx, "/unsent")
	client.Pipeline().Delete(ctx, "/reported").Wait()
	start, err := time.Now(), client.Close()
	if expect(t, err, grove.ErrOutcomeUnknown); !strings.Contains(err.Error(), "1 with an unknown outcome, and 2 never") || time.Since(start) > 10*time.Second {
		t.Fatalf("got %v after %v", err, time.Since(start))
	}
}

func TestCloseWaitsThroughAnOutage(t *testing.T) {
	var isUp atomic.Bool
	client := (&scripted{}).onDelete(func(context.Context, *pb.Request, int32) []*pb.Item {
		if isUp.Load() {
			return nil
		}
		return []*pb.Item{ended(grove.ErrConnectionLoss)}
	}).connect(t, grove.Config{})
	write := client.Pipeline().Delete(t.Context(), "/a")
	time.AfterFunc(5*time.Second, func() { isUp.Store(true) })
	expect(t, errors.Join(client.Close(), errorOf(write.Wait())), nil)
}

func TestSessionCloseReportsIncompletePipelinedWrites(t *testing.T) {
	server := (&scripted{}).onDelete(func(context.Context, *pb.Request, int32) []*pb.Item { return []*pb.Item{} })
	client := server.connect(t, grove.Config{RetryTimeout: 3 * time.Second, Logger: slog.New(slog.DiscardHandler)})
	session := must(client.NewSession(t.Context()))
	client.Pipeline().Delete(t.Context(), "/a")
	client.Pipeline().Create(t.Context(), "/b", nil, grove.Ephemeral(session))
	expect(t, session.Close(), grove.ErrOutcomeUnknown)
}

func TestStateListenersFollowTheSessionOfTheRecipes(t *testing.T) {
	server := (&scripted{}).onDelete(func(context.Context, *pb.Request, int32) []*pb.Item {
		return []*pb.Item{ended(grove.ErrSessionExpired)}
	})
	c, states := server.connect(t, grove.Config{Logger: slog.New(slog.DiscardHandler)}), make(chan string, 10)
	c.OnState(func(grove.State, grove.State) { panic("failure") })
	c.OnState(func(state, previous grove.State) { states <- string(previous + ">" + state) })
	c.OnState(func(grove.State, grove.State) { t.Error("a removed listener was called") })()
	registration := must(c.Register(t.Context(), "/service", nil))
	if server.starts.Load() != 2 {
		t.Fatalf("%d sessions were started", server.starts.Load())
	}
	// Each delete ends its session. The end of the main session costs no lock, and is not reported.
	c.Delete(t.Context(), "/a")
	must(c.WhoAmI(t.Context()))
	registration.Close()
	got := <-states + " " + <-states
	c.Close()
	if got += " " + <-states; got != "CONNECTED>EXPIRED EXPIRED>CONNECTED CONNECTED>CLOSED" || c.State() != grove.StateClosed {
		t.Fatal(got)
	}
}
