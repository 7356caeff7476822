package grove_test

// The shared conformance suite tests slow links. These tests cover what it cannot impose on a driver.

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"grovekeeper.example/grove"
	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
)

// This test is not parallel, because it moves the clock of the whole process.
func TestLocksAndSessionsAreInvalidAfterASuspension(t *testing.T) {
	client := must(grove.Connect(t.Context(), grove.Config{Endpoints: replica.Endpoints}))
	defer client.Close()
	checked, awaited := must(client.Lock(t.Context(), "/suspension/a")), must(client.Lock(t.Context(), "/suspension/b"))
	session, done := must(client.NewSession(t.Context())), awaited.Context().Done()
	clock.Skip(time.Minute)
	if expect(t, checked.Err(), grove.ErrLockLost); session.Valid() {
		t.Fatal("the session is still valid")
	}
	if !strings.Contains(checked.Err().Error(), "stalled for 6") {
		t.Fatal(checked.Err())
	}
	select {
	case <-done:
	case <-time.After(3 * time.Second):
		t.Fatal("the holder's context was not canceled")
	}
}

func TestConnectsThroughAName(t *testing.T) {
	_, port, _ := net.SplitHostPort(replica.Endpoints[0])
	// This address accepts connections like a frozen replica. 127.0.0.3 refuses them.
	if frozen, err := net.Listen("tcp", "127.0.0.2:"+port); err == nil {
		defer frozen.Close()
	}
	for name, test := range map[string]struct {
		delay     time.Duration
		addresses []string
		connects  int
	}{
		"whose lookup outlasts a dial":   {5 * time.Second, []string{"127.0.0.1"}, 1},
		"whose other addresses are dead": {0, []string{"127.0.0.2", "127.0.0.3", "127.0.0.1"}, 4},
	} {
		t.Run(name, func(t *testing.T) {
			var lookups atomic.Int32
			grove.StubLookup(t, func(context.Context, string) ([]string, error) {
				lookups.Add(1)
				time.Sleep(test.delay)
				return test.addresses, nil
			})
			for range test.connects {
				client := must(grove.Connect(within(t, 9*time.Second), grove.Config{Endpoints: []string{"grove.test:" + port}}))
				if test.delay > 0 && lookups.Load() > 2 {
					t.Errorf("%d lookups were started", lookups.Load())
				}
				// The first lock replaces the session, which must not wait for another lookup.
				expect(t, must(client.Lock(within(t, 4*time.Second), "/name")).Unlock(), nil)
				client.Close()
			}
		})
	}
}

// freezable discards what is written to it while frozen is true.
type freezable struct {
	io.Writer
	frozen *atomic.Bool
}

func (f freezable) Write(data []byte) (int, error) {
	if f.frozen.Load() {
		return len(data), nil
	}
	return f.Writer.Write(data)
}

// startProxy returns an endpoint that leads to the shared replica, and only accepts connections while frozen is true.
func startProxy(t *testing.T, frozen *atomic.Bool) string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	t.Cleanup(func() { listener.Close() })
	forward := func(from, to net.Conn) {
		defer to.Close()
		io.Copy(freezable{to, frozen}, from)
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			server := must(net.Dial("tcp", replica.Endpoints[0]))
			go forward(client, server)
			go forward(server, client)
		}
	}()
	return listener.Addr().String()
}

// pausing is a replica that responds to a dial between two pauses, and then to nothing else.
type pausing struct {
	pb.UnimplementedCoordinationServiceServer
	sessions atomic.Int32
}

func (*pausing) GetServerInfo(context.Context, *pb.GetServerInfoRequest) (*pb.GetServerInfoResponse, error) {
	return &pb.GetServerInfoResponse{}, nil
}

func (*pausing) Sync(ctx context.Context, _ *pb.SyncRequest) (*pb.SyncResponse, error) {
	return nil, hang(ctx)
}

func (p *pausing) Session(stream grpc.BidiStreamingServer[pb.SessionRequest, pb.SessionResponse]) error {
	p.sessions.Add(1)
	return hang(stream.Context())
}

func TestAStalledSessionSkipsAReplicaThatDoesNotKeepUp(t *testing.T) {
	t.Parallel()
	listener, server, next := must(net.Listen("tcp", "127.0.0.1:0")), grpc.NewServer(), &pausing{}
	pb.RegisterCoordinationServiceServer(server, next)
	go server.Serve(listener)
	defer server.Stop()
	var frozen atomic.Bool
	endpoints := []string{startProxy(t, &frozen), listener.Addr().String(), replica.Endpoints[0], replica.Endpoints[0]}
	client := must(grove.Connect(t.Context(), grove.Config{Endpoints: endpoints}))
	defer client.Close()
	must(client.Create(t.Context(), "/before-stall", nil))
	frozen.Store(true)
	must(client.Create(t.Context(), "/after-stall", nil))
	if next.sessions.Load() > 0 {
		t.Fatal("the session moved to the pausing replica")
	}
}

func TestLockOutlivesSeveralFrozenReplicas(t *testing.T) {
	t.Parallel()
	var frozen atomic.Bool
	endpoints := []string{startProxy(t, &frozen), startProxy(t, &frozen), startProxy(t, &frozen), replica.Endpoints[0]}
	client := must(grove.Connect(t.Context(), grove.Config{Endpoints: endpoints}))
	defer client.Close()
	lock := must(client.Lock(t.Context(), "/frozen"))
	frozen.Store(true)
	time.Sleep(7 * time.Second)
	expect(t, lock.Unlock(), nil)
}

func TestLoginTimeoutIsNotAnAuthenticationFailure(t *testing.T) {
	endpoint := (&scripted{loginDelay: time.Minute}).start(t)
	_, err := grove.Connect(t.Context(), grove.Config{Endpoints: []string{endpoint}, Username: "bob", Password: "secret", RetryTimeout: time.Second})
	if expect(t, err, grove.ErrOperationTimeout); errors.Is(err, grove.ErrAuthFailed) {
		t.Fatalf("got %v", err)
	}
}

func TestSessionWaitsForASlowStartAtAResponsiveReplica(t *testing.T) {
	server := &scripted{startDelay: 3 * time.Second}
	server.connect(t, grove.Config{RetryTimeout: 10 * time.Second})
	if server.starts.Load() != 1 {
		t.Fatalf("the session was opened %d times", server.starts.Load())
	}
}

func TestWritesSucceedIfEveryResponseIsSlow(t *testing.T) {
	server := &scripted{startDelay: 1700 * time.Millisecond}
	client := server.onDelete(func(context.Context, *pb.Request, int32) []*pb.Item {
		time.Sleep(server.startDelay)
		return nil
	}).connect(t, grove.Config{})
	expect(t, client.Delete(within(t, 15*time.Second), "/a"), nil)
}
