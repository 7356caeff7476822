package grove_test

// These tests cover the recoveries that the conformance table, which all clients share, does not.

import (
	"context"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"grovekeeper.example/grove"
	"grovekeeper.example/grove/grovetest"
	pb "grovekeeper.example/grove/grovev1"
)

// account is a server with the user bob. A delete ends the login of its session.
type account struct {
	scripted
	password   atomic.Value
	rejections atomic.Int32
}

func newAccount() *account {
	a := &account{}
	a.password.Store("old")
	a.onRequest = func(_ context.Context, r *pb.Request) []*pb.Item {
		switch {
		case r.GetDelete() != nil:
			return []*pb.Item{ended(grove.ErrAuthFailed)}
		case r.GetAddAuth() != nil && !a.accepts(r.GetAddAuth().Credential):
			return []*pb.Item{answered(r, grove.ErrAuthFailed)}
		}
		return nil
	}
	a.onWatch = func(r *pb.WatchRequest, stream grpc.ServerStreamingServer[pb.WatchResponse]) error {
		if !a.accepts(r.Call.Credentials[0]) {
			return failure("AUTHFAILED", 0)
		}
		stream.Send(&pb.WatchResponse{Events: []*pb.WatchEvent{{Zxid: int64(r.StartCursor[1]) + 1}}, Cursor: []byte{1, 9, 0}})
		return hang(stream.Context())
	}
	return a
}

func (a *account) accepts(credential *pb.Credential) bool {
	isValid := string(credential.Credential) == fmt.Sprint("bob:", a.password.Load())
	if !isValid {
		a.rejections.Add(1)
	}
	return isValid
}

// open connects with a fixed password, or with the one in source.
func (a *account) open(t *testing.T, source *atomic.Value) *grove.Client {
	config := grove.Config{Username: "bob", Password: "old", Logger: slog.New(slog.DiscardHandler)}
	if source != nil {
		source.Store("old")
		config.Password, config.PasswordFunc = "", func(context.Context) (string, error) { return source.Load().(string), nil }
	}
	return a.connect(t, config)
}

// logOut makes the server require a password, and ends the login.
func (a *account) logOut(t *testing.T, client *grove.Client, password string) {
	a.password.Store(password)
	expect(t, client.Delete(t.Context(), "/logout"), grove.ErrOutcomeUnknown, grove.ErrAuthFailed)
}

// inBackground returns the channel that receives the result of a call.
func inBackground(call func() error) chan error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	return result
}

// startWaiting returns once a barrier has begun to wait.
func startWaiting(ctx context.Context, client *grove.Client) chan error {
	result := inBackground(func() error { return client.Barrier("/barrier").Wait(ctx) })
	time.Sleep(500 * time.Millisecond)
	return result
}

func TestEndedLoginIsRepeatedWithFixedCredentials(t *testing.T) {
	server := newAccount()
	client, ctx := server.open(t, nil), within(t, 20*time.Second)
	cache, waiting := must(client.Cache(ctx, "/a")), startWaiting(ctx, client)
	server.logOut(t, client, "old")
	must(client.WhoAmI(ctx))
	if expect(t, cache.Err(), nil); len(waiting) > 0 || client.State() != grove.StateConnected {
		t.Fatalf("%d calls have ended in the state %s", len(waiting), client.State())
	}
}

func TestRejectedFixedCredentialsEndWaitsAndCachesButNotTheClient(t *testing.T) {
	server := newAccount()
	client, ctx := server.open(t, nil), within(t, 30*time.Second)
	cache, watcher, waiting := must(client.Cache(ctx, "/a")), must(client.Watch(ctx, "/a")), startWaiting(ctx, client)
	server.logOut(t, client, "new")
	for _, err := range []error{<-waiting, errorOf(watcher.Next(ctx)), errorOf(watcher.Next(ctx)), cache.Wait(ctx, func() bool { return false })} {
		expect(t, err, grove.ErrAuthFailed)
	}
	server.password.Store("old")
	// The client is idle meanwhile.
	eventually(t, func() bool { return client.State() == grove.StateConnected })
	if expect(t, cache.Err(), grove.ErrAuthFailed); len(cache.Nodes()) != 1 || must(watcher.Next(ctx)).Zxid != 8 {
		t.Fatalf("the cache has %v, or the watcher has lost its position", cache.Nodes())
	}
}

func TestStateIsAuthFailedWhileOnlyTheSessionOfTheLocksIsRefused(t *testing.T) {
	server, source := newAccount(), &atomic.Value{}
	client, ctx := server.open(t, source), within(t, 30*time.Second)
	lock := must(client.Lock(ctx, "/lock"))
	server.password.Store("new")
	// The release ends the login, whatever it returns.
	_ = lock.Unlock()
	eventually(t, func() bool { return server.rejections.Load() >= 2 })
	if must(client.WhoAmI(ctx)); client.State() != grove.StateAuthFailed {
		t.Fatalf("the state is %s", client.State())
	}
	source.Store("new")
	eventually(t, func() bool { return client.State() == grove.StateConnected })
}

func TestObjectsShareTheRetriesOfARejectedPassword(t *testing.T) {
	server, password := newAccount(), &atomic.Value{}
	client, ctx := server.open(t, password), within(t, 30*time.Second)
	var results []chan error
	for range 10 {
		cache, watcher := must(client.Cache(ctx, "/a")), must(client.Watch(ctx, "/a"))
		first := cache.Nodes()[0].Stat.Mzxid
		results = append(results, inBackground(func() error { return errorOf(watcher.Next(ctx)) }), inBackground(func() error {
			return cache.Wait(ctx, func() bool { return cache.Nodes()[0].Stat.Mzxid > first })
		}))
	}
	start := time.Now()
	server.logOut(t, client, "new")
	for time.Since(start) < 4*time.Second {
		expect(t, errorOf(client.WhoAmI(ctx)), grove.ErrAuthFailed)
	}
	if count := server.rejections.Load(); count > 1+int32(time.Since(start)/time.Second) {
		t.Fatalf("%d logins were rejected in %v", count, time.Since(start))
	}
	password.Store("new")
	must(client.WhoAmI(ctx))
	for _, result := range results {
		expect(t, <-result, nil)
	}
}

func TestContextsAndCloseEndARecovery(t *testing.T) {
	server := newAccount()
	client, ctx := server.open(t, &atomic.Value{}), within(t, 30*time.Second)
	limited, cancel := context.WithCancel(ctx)
	cache, watcher := must(client.Cache(ctx, "/a")), must(client.Watch(ctx, "/a"))
	canceled, waiting := startWaiting(limited, client), startWaiting(ctx, client)
	watching := inBackground(func() error { return errorOf(watcher.Next(ctx)) })
	server.logOut(t, client, "new")
	eventually(t, func() bool { return server.rejections.Load() >= 3 && errors.Is(cache.Err(), grove.ErrAuthFailed) })
	cancel()
	expect(t, <-canceled, context.Canceled)
	client.Close()
	for _, err := range []error{<-waiting, <-watching, cache.Err()} {
		expect(t, err, grove.ErrClosed)
	}
}

func TestWatcherAndDoubleBarrierResumeAfterRevokedAccess(t *testing.T) {
	t.Parallel()
	ctx, hash := within(t, time.Minute), sha1.Sum([]byte("super:secret"))
	own := grovetest.Start(t, grovetest.Options{Settings: map[string]string{"superuser-digest": "super:" + base64.StdEncoding.EncodeToString(hash[:])}})
	admin := must(grove.Connect(ctx, grove.Config{Endpoints: own.Endpoints, Credentials: []string{"digest:super:secret"}}))
	defer admin.Close()
	policy := func(rules string) []byte {
		return []byte(`{"anonymous": true, "roles": [{"name": "admin", "members": ["oidc:operator"]}], "rules": [` + rules + `]}`)
	}
	granted := policy(`{"path": "/", "who": "world:anyone", "allow": ["read", "write", "create", "delete"]}`)
	must(admin.Create(ctx, "/zookeeper/access", granted, grove.WithACL(grove.ACL{Scheme: "role", ID: "admin", Permissions: grove.PermAll})))
	client := must(grove.Connect(ctx, grove.Config{Endpoints: own.Endpoints, Logger: slog.New(slog.DiscardHandler)}))
	defer client.Close()
	join := func() error {
		return client.WithDoubleBarrier(ctx, "/group", 2, func(context.Context, *grove.Lock) error { return nil })
	}
	watcher, closed, first := must(client.Watch(ctx, "/a")), must(client.Watch(ctx, "/a")), inBackground(join)
	time.Sleep(500 * time.Millisecond)

	// The znode is created before the client can notice the revocation.
	admin.Pipeline().Set(ctx, "/zookeeper/access", policy(""))
	must(admin.Create(ctx, "/a", nil))
	for _, err := range []error{errorOf(watcher.Next(ctx)), errorOf(watcher.Next(ctx)), errorOf(closed.Next(ctx)), join()} {
		expect(t, err, grove.ErrNoAuth)
	}
	closed.Close()
	must(admin.Set(ctx, "/zookeeper/access", granted))
	expect(t, errorOf(closed.Next(ctx)), grove.ErrClosed)
	if event := must(watcher.Next(ctx)); event.Type != grove.EventCreated {
		t.Fatalf("got %+v", event)
	}
	expect(t, errors.Join(join(), <-first), nil)
}
