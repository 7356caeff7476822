package grove_test

// These tests use a real replica. They cover what the conformance scenarios, which all clients share, cannot express.

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"grovekeeper.example/grove"
	"grovekeeper.example/grove/grovetest"
)

// setUp returns a client and a subtree for one test.
func setUp(t *testing.T) (context.Context, *grove.Client, string) {
	t.Parallel()
	return setUpAlone(t)
}

// setUpAlone is setUp for a test whose load would delay the others.
func setUpAlone(t *testing.T) (context.Context, *grove.Client, string) {
	ctx := within(t, time.Minute)
	client := must(grove.Connect(ctx, grove.Config{Endpoints: replica.Endpoints, Logger: slog.New(slog.DiscardHandler)}))
	t.Cleanup(func() { client.Close() })
	return ctx, client, must(client.Create(ctx, "/"+t.Name(), nil, grove.Sequential())).Path
}

func TestConditionsAndErrorDetails(t *testing.T) {
	ctx, client, root := setUp(t)
	path := root + "/a"
	first := must(client.Put(ctx, path, nil, grove.IfAbsent()))
	expect(t, errorOf(client.Put(ctx, path, nil, grove.IfAbsent())), grove.ErrBadVersion)
	must(client.Set(ctx, path, nil))
	expect(t, errorOf(client.Set(ctx, path, nil, grove.IfVersion(0))), grove.ErrBadVersion)
	expect(t, client.Delete(ctx, path, grove.IfMzxid(first.Stat.Mzxid)), grove.ErrBadVersion)
	_, err := client.Multi(ctx, grove.OpCheck(root), grove.OpDelete(path, grove.IfMzxid(first.Stat.Mzxid)))
	if e, _ := errors.AsType[*grove.Error](err); e == nil || e.Code != grove.ErrBadVersion || e.Part != 1 || e.Path != path {
		t.Fatalf("got %#v", err)
	}
	results := must(client.MultiRead(ctx, []grove.Op{grove.OpChildren(root), grove.OpGet(root + "/b"), grove.OpStat(path)}))
	expect(t, results[1].Err, grove.ErrNoNode)
	if !slices.Equal(results[0].Children, []string{"a"}) || results[2].Stat.Version != 1 {
		t.Fatalf("got %+v", results)
	}
	expect(t, client.Delete(ctx, path, grove.IfMzxid(results[2].Stat.Mzxid)), nil)
}

func TestInvalidRequestsFailWithoutRetries(t *testing.T) {
	ctx, client, root := setUp(t)
	for code, errs := range map[grove.Code][]error{
		grove.ErrBadArguments: {
			errorOf(client.Create(ctx, root+"/a", nil, grove.Ephemeral(nil))),
			errorOf(client.Create(ctx, root+"/a", nil, grove.Container(), grove.TTL(time.Hour))),
			errorOf(client.Create(ctx, root+"/a", nil, grove.WithACL())),
			errorOf(client.Create(ctx, root+"/\xff", nil)),
			errorOf(client.Watch(ctx, root+"/\xff")),
			errorOf(client.Watch(ctx, root, grove.FromCursor([]byte("x")))),
			errorOf(client.Cache(ctx, "relative")),
			errorOf(client.Multi(ctx, grove.Op{})),
			errorOf(client.MultiRead(ctx, []grove.Op{grove.OpDelete(root)})),
			errorOf(client.Lock(ctx, root, grove.Permits(0))),
		},
		grove.ErrDataTooLarge: {
			errorOf(client.Set(ctx, root, make([]byte, 2<<20))),
			errorOf(client.Set(ctx, root, make([]byte, 20<<20))),
		},
	} {
		for i, err := range errs {
			if e, _ := errors.AsType[*grove.Error](err); e == nil || e.Code != code {
				t.Errorf("case %d: got %v, want %v", i, err, code)
			}
		}
	}
}

func TestUpdateDistinguishesMissingFromEmpty(t *testing.T) {
	ctx, client, root := setUp(t)
	for _, wantMissing := range []bool{true, false} {
		must(client.Update(ctx, root+"/a/b", func(current []byte) ([]byte, error) {
			if (current == nil) != wantMissing {
				t.Errorf("got %#v", current)
			}
			return nil, nil
		}, grove.Parents()))
	}
	refusal := errors.New("refused")
	expect(t, errorOf(client.Update(ctx, root, func([]byte) ([]byte, error) { return nil, refusal })), refusal)
}

func TestChildNodesReadsAllPages(t *testing.T) {
	ctx, client, root := setUp(t)
	for i := range 5 {
		must(client.Create(ctx, fmt.Sprint(root, "/", i), []byte(fmt.Sprint(root, "/", i))))
	}
	count := 0
	for node, err := range client.ChildNodes(ctx, root, grove.PageSize(2)) {
		if count++; err != nil || string(node.Data) != node.Path {
			t.Fatalf("got %+v, %v", node, err)
		}
	}
	if count != 5 {
		t.Fatalf("got %d children", count)
	}
}

func TestSessionOutlivesItsContextUntilClosed(t *testing.T) {
	ctx, client, root := setUp(t)
	opening, cancel := context.WithCancel(ctx)
	session := must(client.NewSession(opening))
	cancel()
	must(client.Multi(ctx, grove.OpCreate(root+"/a", nil, grove.Ephemeral(session))))
	if !session.Valid() || len(must(session.Ephemerals(ctx, root))) != 1 {
		t.Fatal("the session is not usable")
	}
	session.Close()
	expect(t, session.Err(), grove.ErrClosed)
	if session.Valid() || must(client.Exists(ctx, root+"/a")) != nil {
		t.Fatal("the session is still open")
	}
}

func TestWatcherSurvivesTheEndOfANextContext(t *testing.T) {
	ctx, client, root := setUp(t)
	watcher := must(client.Watch(ctx, root, grove.WithData(), grove.WithPreviousData(), grove.OnlyTypes(grove.EventDataChanged)))
	expect(t, errorOf(watcher.Next(within(t, time.Millisecond))), context.DeadlineExceeded)
	must(client.Create(ctx, root+"/a", nil))
	must(client.Set(ctx, root, []byte("1")))
	must(client.Set(ctx, root, []byte("2")))
	must(watcher.Next(ctx))
	resumed := must(client.Watch(ctx, root, grove.FromCursor(watcher.Cursor())))
	if event := must(watcher.Next(ctx)); string(event.PreviousData) != "1" || must(resumed.Next(ctx)).Zxid != event.Zxid {
		t.Fatalf("got %+v", event)
	}
	client.Close()
	expect(t, errorOf(watcher.Next(ctx)), grove.ErrClosed)
}

func TestPipelineKeepsTheOrderOfItsCallsAndContinuesAfterAFailure(t *testing.T) {
	ctx, client, root := setUpAlone(t)
	session, pipeline := must(client.NewSession(ctx)), client.Pipeline()
	child, refused := pipeline.Create(ctx, root+"/e", nil, grove.Ephemeral(session)), pipeline.Delete(ctx, root)
	var reads []*grove.Pending[grove.Node]
	for i := range 12_000 {
		pipeline.Set(ctx, root, fmt.Append(nil, i))
		reads = append(reads, pipeline.Get(ctx, root))
	}
	expect(t, errorOf(refused.Wait()), grove.ErrNotEmpty)
	for i, read := range reads {
		if node := must(read.Wait()); string(node.Data) != fmt.Sprint(i) || must(child.Wait()).Stat.OwnerSessionID != session.ID() {
			t.Fatalf("read %d got %+v", i, node)
		}
	}
}

func TestSlowWatcherHasABoundedBufferAndRejoinsTheSession(t *testing.T) {
	ctx, client, root := setUpAlone(t)
	watcher := must(client.Watch(ctx, root, grove.WithData()))
	var zxids []int64
	for range 40 {
		zxids = append(zxids, must(client.Set(ctx, root, make([]byte, 300_000))).Mzxid)
	}
	if watcher.Buffered() > 15 {
		t.Fatalf("%d events are buffered", watcher.Buffered())
	}
	for _, zxid := range zxids {
		if event := must(watcher.Next(ctx)); event.Zxid != zxid {
			t.Fatalf("got zxid %d, want %d", event.Zxid, zxid)
		}
	}
	inOrder := 0
	eventually(t, func() bool {
		zxid := must(client.Set(ctx, root, nil)).Mzxid
		inOrder = (inOrder + 1) * watcher.Buffered()
		if event := must(watcher.Next(ctx)); event.Zxid != zxid {
			t.Fatalf("got zxid %d, want %d", event.Zxid, zxid)
		}
		return inOrder >= 20
	})
}

func TestCacheAppliesEveryPartOfAMulti(t *testing.T) {
	ctx, client, root := setUp(t)
	cache := must(client.Cache(ctx, root))
	path := root + "/a"
	must(client.Multi(ctx, grove.OpCreate(path, []byte("1")), grove.OpDelete(path), grove.OpCreate(path, nil), grove.OpSet(path, []byte("2"))))
	expect(t, cache.Wait(ctx, func() bool { node, _ := cache.Get(path); return string(node.Data) == "2" }), nil)
	cache.Close()
	expect(t, cache.Wait(ctx, func() bool { return false }), grove.ErrClosed)
}

// The replica sends the events of these multis in several frames: for the size of a frame, and for the work of one tick.
func TestCacheShowsAMultiThatSpansFramesAtOnce(t *testing.T) {
	ctx, writer, root := setUpAlone(t)
	for parts, size := range map[int]int{8: 200_000, 4500: 1} {
		path, ops := must(writer.Create(ctx, fmt.Sprint(root, "/", parts), nil)).Path, make([]grove.Op, parts)
		for i := range ops {
			ops[i] = grove.OpCreate(fmt.Sprint(path, "/", i), make([]byte, size))
		}
		cache := must(replica.Connect(t).Cache(ctx, path))
		write := writer.Pipeline().Multi(ctx, ops...)
		expect(t, cache.Wait(ctx, func() bool {
			count := len(cache.Children(path))
			if count != 0 && count != parts {
				t.Fatalf("the cache shows %d of %d parts", count, parts)
			}
			return count == parts
		}), nil)
		must(write.Wait())
		cache.Close()
	}
}

func TestCacheOmitsTheDescendantsOfAnUnreadableNode(t *testing.T) {
	ctx, client, root := setUp(t)
	must(client.Create(ctx, root+"/hidden", nil, grove.WithACL(grove.ACL{Scheme: "world", ID: "anyone", Permissions: grove.PermCreate})))
	cache := must(client.Cache(ctx, root))
	must(client.Multi(ctx, grove.OpCreate(root+"/hidden/a", nil), grove.OpCreate(root+"/shown", nil)))
	expect(t, cache.Wait(ctx, func() bool { return len(cache.Children(root)) == 1 }), nil)
	if nodes := cache.Nodes(); len(nodes) != 2 {
		t.Fatalf("got %v", nodes)
	}
}

func TestCacheKeepsWhatBecomesUnreadable(t *testing.T) {
	ctx, client, root := setUp(t)
	part, leaf := root+"/a", must(client.Create(ctx, root+"/a/b", nil, grove.Parents())).Path
	deletions := make(chan string, 10)
	cache := must(client.Cache(ctx, root, grove.OnChange(func(change grove.Change) {
		if change.Deleted {
			deletions <- change.Path
		}
	})))
	for _, path := range []string{root, part} {
		must(client.SetACL(ctx, path, anyone(grove.PermAll&^grove.PermRead)))
		eventually(t, func() bool { return errors.Is(cache.Err(), grove.ErrNoAuth) })
		if must(client.Set(ctx, path, []byte("new"))); len(cache.Nodes()) != 3 {
			t.Fatalf("got %v", cache.Nodes())
		}
		must(client.SetACL(ctx, path, anyone(grove.PermAll)))
		eventually(t, func() bool { node, _ := cache.Get(path); return cache.Err() == nil && string(node.Data) == "new" })
	}
	must(client.SetACL(ctx, leaf, anyone(grove.PermAdmin)))
	eventually(t, func() bool { return cache.Err() != nil })
	if len(deletions) > 0 {
		t.Fatalf("%s was reported as deleted", <-deletions)
	}
	expect(t, client.Delete(ctx, leaf), nil)
	eventually(t, func() bool { return cache.Err() == nil && len(cache.Nodes()) == 2 && len(deletions) == 1 })
}

func TestDiscoveryAndObserverKeepTheirStateWhileAccessIsDenied(t *testing.T) {
	ctx, client, root := setUp(t)
	must(client.Register(ctx, root, nil))
	discovery, observer := must(client.Discover(ctx, root)), must(client.ObserveLeader(ctx, root))
	for _, isDenied := range []bool{true, false} {
		must(client.SetACL(ctx, root, anyone(map[bool]grove.Permissions{true: grove.PermAdmin, false: grove.PermAll}[isDenied])))
		eventually(t, func() bool { return (discovery.Err() != nil) == isDenied && (observer.Err() != nil) == isDenied })
		if len(discovery.Instances()) != 1 || observer.Leader() == nil {
			t.Fatalf("got %v and %v", discovery.Instances(), observer.Leader())
		}
	}
}

func TestWithLockReportsALossThatTheCallbackMissed(t *testing.T) {
	ctx, client, root := setUp(t)
	err := client.WithLock(ctx, root, func(ctx context.Context, lock *grove.Lock) error { return client.Delete(ctx, lock.Node()) })
	expect(t, err, grove.ErrLockLost)
}

func TestLossCancelsTheHolderWithItsCause(t *testing.T) {
	ctx, client, root := setUp(t)
	err := client.WithLock(ctx, root, func(held context.Context, lock *grove.Lock) error {
		derived, cancel := context.WithCancel(held)
		defer cancel()
		expect(t, client.Delete(ctx, lock.Node()), nil)
		<-derived.Done()
		expect(t, context.Cause(derived), grove.ErrLockLost)
		return errorOf(client.Set(held, root, nil))
	})
	if expect(t, err, grove.ErrLockLost); errors.Is(err, context.Canceled) {
		t.Fatalf("%v could be mistaken for Ctrl-C", err)
	}
}

func TestAbandonedLocksLeaveNoNode(t *testing.T) {
	ctx, client, root := setUp(t)
	// Some of these deadlines pass during the first request.
	for i := range 30 {
		client.WithLock(within(t, time.Duration(i)*200*time.Microsecond), root, func(context.Context, *grove.Lock) error { return nil })
	}
	func() {
		defer func() { recover() }()
		client.WithLock(ctx, root, func(context.Context, *grove.Lock) error { panic("failure") })
	}()
	holder := must(client.Lock(ctx, root, grove.MaxWait(0)))
	expect(t, errorOf(client.Lock(ctx, root, grove.MaxWait(0))), grove.ErrLockBusy)
	expect(t, holder.Unlock(), nil)
	expect(t, holder.Unlock(), nil)
	if left := must(client.Children(ctx, root)); len(left) > 0 {
		t.Fatalf("left behind: %v", left)
	}
}

func TestCloseInsideTheCallbackEndsTheLock(t *testing.T) {
	ctx, client, root := setUp(t)
	err := client.WithLock(ctx, root, func(context.Context, *grove.Lock) error { return client.Close() })
	expect(t, err, grove.ErrLockLost, grove.ErrClosed)
	if left := must(replica.Connect(t).Children(ctx, root)); len(left) > 0 {
		t.Fatalf("left behind: %v", left)
	}
}

func TestLeadCampaignsAgainAfterALoss(t *testing.T) {
	ctx, client, root := setUp(t)
	observer := must(client.ObserveLeader(ctx, root))
	var tokens []int64
	err := client.Lead(ctx, root, []byte("me"), func(_ context.Context, lock *grove.Lock) error {
		expect(t, observer.Wait(ctx, func() bool { leader := observer.Leader(); return leader != nil && leader.Token == lock.Token() }), nil)
		if tokens = append(tokens, lock.Token()); len(tokens) == 1 {
			return client.Delete(ctx, lock.Node())
		}
		return nil
	})
	if err != nil || len(tokens) != 2 || tokens[1] <= tokens[0] || must(client.Leader(ctx, root)) != nil {
		t.Fatalf("got %v, %v", tokens, err)
	}
}

func TestRegistrationReturnsWithItsLatestData(t *testing.T) {
	ctx, client, root := setUp(t)
	discovery := must(client.Discover(ctx, root))
	registration := must(client.Register(ctx, root, []byte("old")))
	// A full quota refuses a registration only if it has more than 1 KiB of data.
	latest := strings.Repeat("new", 1000)
	expect(t, registration.Update(ctx, []byte(latest)), nil)
	first := registration.Node()
	must(client.Create(ctx, root+"/static/nested", nil, grove.Parents()))
	expect(t, client.SetQuota(ctx, root, grove.Quota{CountHard: 3}), nil)
	expect(t, client.Delete(ctx, first), nil)
	eventually(t, func() bool { return errors.Is(registration.Err(), grove.ErrQuotaExceeded) })
	expect(t, client.RemoveQuota(ctx, root), nil)
	expect(t, discovery.Wait(ctx, func() bool {
		instances := discovery.Instances()
		return len(instances) == 2 && instances[0].Path != first && string(instances[1].Data) == latest
	}), nil)
	registration.Close()
	expect(t, discovery.Wait(ctx, func() bool { return len(discovery.Instances()) == 1 }), nil)
	clear(discovery.Instances())
	if instance, ok := discovery.Random(); !ok || instance.Path != root+"/static" {
		t.Fatalf("got %v and %v", instance, ok)
	}
	if _, ok := must(client.Discover(ctx, root+"/none")).Random(); ok {
		t.Fatal("a service without instances returned one")
	}
}

func TestPipelineRespectsASmallFrameLimit(t *testing.T) {
	settings := map[string]string{"data-max-bytes": "4096", "frame-max-bytes": "131072"}
	client, ctx := grovetest.Start(t, grovetest.Options{Settings: settings}).Connect(t), within(t, 20*time.Second)
	must(client.Put(ctx, "/a", nil))
	var last *grove.Pending[grove.Stat]
	for range 500 {
		last = client.Pipeline().Set(ctx, "/a", make([]byte, 4096))
	}
	if stat := must(last.Wait()); stat.Version != 500 {
		t.Fatalf("got version %d", stat.Version)
	}
}

func TestCloseWaitsForPipelinedWrites(t *testing.T) {
	ctx, client, root := setUpAlone(t)
	for range 3000 {
		client.Pipeline().Set(ctx, root, nil)
	}
	expect(t, client.Close(), nil)
	if version := must(replica.Connect(t).Get(ctx, root)).Stat.Version; version != 3000 {
		t.Fatalf("%d writes were applied", version)
	}
}

func TestChrootTranslatesEveryPath(t *testing.T) {
	ctx, outer, root := setUp(t)
	must(outer.Create(ctx, root+"/apple", nil))
	expect(t, outer.SetQuota(ctx, root, grove.Quota{CountHard: 100}), nil)
	client := must(grove.Connect(ctx, grove.Config{Endpoints: replica.Endpoints, Chroot: root + "/app"}))
	defer client.Close()
	expect(t, errorOf(client.Create(ctx, "/a", nil)), grove.ErrNoNode)
	expect(t, errorOf(client.Get(ctx, "le")), grove.ErrBadArguments)
	expect(t, errorOf(client.History().Purge(ctx)), grove.ErrBadArguments)
	watcher, cache := must(client.Watch(ctx, "/", grove.Recursive())), must(client.Cache(ctx, "/"))
	resumed := must(client.Watch(ctx, "/", grove.Recursive(), grove.FromCursor(watcher.Cursor())))
	lock, session := must(client.Lock(ctx, "/lock")), must(client.NewSession(ctx))
	op := grove.OpCreate("/", nil, grove.Sequential(), grove.Ephemeral(session))
	_, err := client.History().Get(ctx, "/missing", grove.AtZxid(client.Zxid()))
	failure, _ := errors.AsType[*grove.Error](err)
	got := slices.Concat([]string{
		must(watcher.Next(ctx)).Path, must(resumed.Next(ctx)).Path, cache.Children("/")[0].Path, lock.Node()[:9], failure.Path,
		must(client.Multi(ctx, op))[0].Path, must(client.Multi(ctx, op))[0].Path, must(client.GetSubtree(ctx, "/lock")).Nodes[0].Path,
		must(client.History().Changes(ctx, "/lock", grove.ChangesOptions{})).Changes[0].After.Path,
		fmt.Sprint(len(must(client.ListQuotas(ctx, "/")))),
	}, slices.Sorted(slices.Values(must(session.Ephemerals(ctx, "")))))
	want := []string{"/", "/", "/lock", "/lock/_c_", "/missing", "/0000000001", "/0000000002", "/lock", "/lock", "0", "/0000000001", "/0000000002"}
	if !slices.Equal(got, want) || len(must(outer.Children(ctx, root))) != 2 {
		t.Fatalf("got %q", got)
	}
}

func TestQueueOrdersDelaysAndRetriesItems(t *testing.T) {
	ctx, client, root := setUp(t)
	queue, failure := client.Queue(root), errors.New("failure")
	expect(t, errors.Join(queue.Put(ctx, []byte("a")), queue.Put(ctx, []byte("b")), queue.Put(ctx, []byte("bad"), grove.Priority(1))), nil)
	var got []string
	take := func() error {
		return queue.Take(ctx, func(_ context.Context, item grove.Item) error {
			if got = append(got, fmt.Sprint(string(item.Data), item.Attempt)); string(item.Data) == "bad" && item.Attempt < 3 {
				return failure
			}
			return nil
		}, grove.RetryDelay(300*time.Millisecond, time.Minute))
	}
	start := time.Now()
	for _, want := range []error{failure, nil, failure, nil, nil} {
		expect(t, take(), want)
	}
	backoff, start := time.Since(start), time.Now()
	expect(t, queue.Put(ctx, []byte("late"), grove.Delay(300*time.Millisecond)), nil)
	size := must(queue.Size(ctx))
	expect(t, take(), nil)
	if fmt.Sprint(got) != "[bad1 a1 bad2 b1 bad3 late1]" || size != 1 || min(backoff, time.Since(start)) < 290*time.Millisecond ||
		must(client.CountDescendants(ctx, root+"/attempts"))+int64(must(queue.Size(ctx))) != 0 {
		t.Fatalf("got %v after %v and %v", got, backoff, time.Since(start))
	}
}

func TestCacheShowsAnOwnEphemeralZnodeAtOnce(t *testing.T) {
	ctx, client, root := setUp(t)
	cache, ephemeral := must(client.Cache(ctx, root)), grove.Ephemeral(must(client.NewSession(ctx)))
	for range 200 {
		node := must(client.Create(ctx, root+"/e-", nil, ephemeral, grove.Sequential()))
		if _, ok := cache.Get(node.Path); !ok {
			t.Fatalf("the cache lacks %s", node.Path)
		}
	}
}
