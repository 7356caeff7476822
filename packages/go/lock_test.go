package grove_test

import (
	"context"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"grovekeeper.example/grove"
	"grovekeeper.example/grove/grovetest"
)

func TestManyWaitersAllAcquireWhileAnotherLockStaysHeld(t *testing.T) {
	ctx, client, root := setUpAlone(t)
	other := must(client.Lock(ctx, root+"/other"))
	for name, test := range map[string]struct{ waiters, permits int32 }{"mutex": {100, 1}, "semaphore": {20, 3}} {
		var holders, acquired atomic.Int32
		var waiters sync.WaitGroup
		var option grove.LockOption
		if test.permits > 1 {
			option = grove.Permits(test.permits)
		}
		for range test.waiters {
			waiters.Go(func() {
				client.WithLock(ctx, root+"/"+name, func(ctx context.Context, lock *grove.Lock) error {
					defer holders.Add(-1)
					if holders.Add(1) <= test.permits && errorOf(client.Get(ctx, lock.Node())) == nil {
						acquired.Add(1)
					}
					return nil
				}, option)
			})
		}
		if waiters.Wait(); acquired.Load() != test.waiters {
			t.Fatalf("%s: %d of %d waiters acquired it in turn", name, acquired.Load(), test.waiters)
		}
	}
	expect(t, other.Unlock(), nil)
}

func TestNextHoldersCacheShowsThePreviousHoldersMulti(t *testing.T) {
	ctx, first, root := setUpAlone(t)
	second := replica.Connect(t)
	for i := range 200 {
		first.Pipeline().Create(ctx, fmt.Sprint(root, "/data/", i), nil, grove.Parents())
	}
	cache := must(second.Cache(ctx, root+"/data"))
	for round := range byte(5) {
		held, seen := must(first.Lock(ctx, root+"/lock")), make(chan grove.Node)
		go second.WithLock(ctx, root+"/lock", func(context.Context, *grove.Lock) error {
			node, _ := cache.Get(root + "/data/199")
			seen <- node
			return nil
		})
		eventually(t, func() bool { return len(must(first.Children(ctx, root+"/lock"))) == 2 })
		ops := make([]grove.Op, 200)
		for i := range ops {
			ops[i] = grove.OpSet(fmt.Sprint(root, "/data/", i), append([]byte{round}, make([]byte, 4000)...))
		}
		first.Pipeline().Multi(ctx, ops...)
		expect(t, held.Unlock(), nil)
		if node := <-seen; len(node.Data) == 0 || node.Data[0] != round {
			t.Fatalf("round %d: the cache shows version %d", round, node.Stat.Version)
		}
	}
}

func TestLockFollowsPipelinedWritesInASessionOfItsOwn(t *testing.T) {
	ctx, client, root := setUp(t)
	watcher := must(client.Watch(ctx, root, grove.OnlyTypes(grove.EventDataChanged)))
	var writes []*grove.Pending[grove.Stat]
	for range 200 {
		writes = append(writes, client.Pipeline().Set(ctx, root, nil))
	}
	lock := must(client.Lock(ctx, root))
	if last := must(writes[199].Wait()).Mzxid; lock.Token() < last {
		t.Fatalf("the lock node, %d, precedes the write %d", lock.Token(), last)
	}
	writes = append(writes, client.Pipeline().Set(ctx, root, nil))
	for _, write := range writes {
		if stat, event := must(write.Wait()), must(watcher.Next(ctx)); event.Zxid != stat.Mzxid {
			t.Fatalf("got %+v for %+v", event, stat)
		}
	}
	// A session's ID is the zxid of its creation.
	if owner := must(client.Get(ctx, lock.Node())).Stat.OwnerSessionID; owner < must(writes[0].Wait()).Mzxid-200 {
		t.Fatalf("the lock belongs to the first session, %d", owner)
	}
}

func TestLeaderIsTheOldestCandidateOfAnyLibrary(t *testing.T) {
	ctx, client, root := setUp(t)
	// The sequence numbers have wrapped around.
	names := []string{"z-latch-2147483646", "y__lock__2147483647", "x-lock--2147483648", "w-permits-2--2147483647", "v-instance-2147483640", "u-instance-2147483641"}
	for _, name := range append(names, "config") {
		must(client.Create(ctx, root+"/"+name, []byte(name)))
	}
	for _, name := range names {
		if leader := must(client.Leader(ctx, root)); string(leader.Data) != name {
			t.Fatalf("got %s, want %s", leader.Data, name)
		}
		expect(t, client.Delete(ctx, root+"/"+name), nil)
	}
	if leader := must(client.Leader(ctx, root)); leader != nil {
		t.Fatalf("got %s", leader.Data)
	}
}

func TestKazooNaming(t *testing.T) {
	ctx, client, root := setUp(t)
	for tag, lock := range map[string]*grove.Lock{
		"/a/_c_ __lock__":  must(client.Lock(ctx, root+"/a", grove.KazooNaming())),
		"/b/_c_ __rlock__": must(client.Lock(ctx, root+"/b", grove.KazooNaming(), grove.ForReading())),
		"/c/_c_ __lock__":  must(client.CampaignWith(ctx, root+"/c", nil, grove.KazooNaming())),
	} {
		prefix, suffix, _ := strings.Cut(tag, " ")
		if !strings.HasPrefix(lock.Node(), root+prefix) || !strings.HasSuffix(lock.Node(), suffix+"0000000000") ||
			must(client.Get(ctx, root+prefix[:2])).Stat.Kind != grove.KindPersistent {
			t.Errorf("got %s", lock.Node())
		}
	}
	expect(t, errorOf(client.Lock(ctx, root+"/a", grove.MaxWait(0))), grove.ErrLockBusy)
	expect(t, errorOf(client.Lock(ctx, root+"/d", grove.KazooNaming(), grove.Permits(2))), grove.ErrBadArguments)
}

func TestLockIsRefusedBesideAForeignSemaphore(t *testing.T) {
	ctx, client, root := setUp(t)
	ephemeral := grove.Ephemeral(must(client.NewSession(ctx)))
	must(client.Create(ctx, root+"/curator/leases/_c_x-lease-", nil, grove.Parents(), grove.Sequential(), ephemeral))
	must(client.Create(ctx, root+"/kazoo-__lock__", nil))
	must(client.Create(ctx, root+"/kazoo/0123456789ab4def8123456789abcdef", nil, grove.Parents(), ephemeral))
	for _, path := range []string{root + "/curator", root + "/kazoo"} {
		if expect(t, errorOf(client.Lock(ctx, path)), grove.ErrBadArguments); len(must(client.Children(ctx, path))) != 1 {
			t.Fatalf("a lock node is left in %s", path)
		}
	}
}

func TestLockIsGrantedBesideAPersistentZnodeNamedLikeAPermitOfKazoo(t *testing.T) {
	ctx, client, root := setUp(t)
	must(client.Create(ctx, root+"/lock-__lock__", nil))
	must(client.Create(ctx, root+"/lock/0123456789ab4def8123456789abcdef", nil, grove.Parents()))
	expect(t, errorOf(client.Lock(ctx, root+"/lock")), nil)
}

func anyone(permissions grove.Permissions) []grove.ACL {
	return []grove.ACL{{Scheme: "world", ID: "anyone", Permissions: permissions}}
}

func TestLockIsReleasedWithoutThePermissionToDelete(t *testing.T) {
	ctx, client, root := setUp(t)
	must(client.SetACL(ctx, root, anyone(grove.PermRead|grove.PermCreate)))
	other := must(client.Lock(ctx, root+"-other"))
	for range 2 {
		expect(t, must(client.Lock(ctx, root)).Unlock(), nil)
	}
	expect(t, other.Unlock(), nil)
}

func TestReplacedLockNodeIsALossAndIsNotDeleted(t *testing.T) {
	ctx, client, root := setUp(t)
	for name, waits := range map[string]bool{"/watched": true, "/released": false} {
		lock := must(client.Lock(ctx, root+name))
		// The release follows the pipelined replacement.
		client.Pipeline().Multi(ctx, grove.OpDelete(lock.Node()), grove.OpCreate(lock.Node(), nil))
		if waits {
			eventually(t, func() bool { return lock.Err() != nil })
		}
		expect(t, lock.Unlock(), grove.ErrLockLost)
		expect(t, errorOf(client.Get(ctx, lock.Node())), nil)
	}
	edited := must(client.Lock(ctx, root+"/edited"))
	must(client.Set(ctx, edited.Node(), []byte("note")))
	expect(t, edited.Unlock(), nil)
	expect(t, errorOf(client.Get(ctx, edited.Node())), grove.ErrNoNode)
}

func TestHolderLosesTheLockWithItsPermissions(t *testing.T) {
	t.Parallel()
	ctx, hash := within(t, time.Minute), sha1.Sum([]byte("super:secret"))
	own := grovetest.Start(t, grovetest.Options{Settings: map[string]string{"superuser-digest": "super:" + base64.StdEncoding.EncodeToString(hash[:])}})
	admin := must(grove.Connect(ctx, grove.Config{Endpoints: own.Endpoints, Credentials: []string{"digest:super:secret"}}))
	defer admin.Close()
	client := own.Connect(t)
	for _, revoke := range []func(path string) error{
		func(path string) error { return errorOf(admin.SetACL(ctx, path, anyone(grove.PermWrite))) },
		func(string) error {
			policy := `{"anonymous": true, "roles": [{"name": "admin", "members": ["oidc:operator"]}]}`
			return errorOf(admin.Create(ctx, "/zookeeper/access", []byte(policy), grove.WithACL(grove.ACL{Scheme: "role", ID: "admin", Permissions: grove.PermAll})))
		},
	} {
		path := must(client.Create(ctx, "/lock-", nil, grove.Sequential())).Path
		lock := must(client.Lock(ctx, path))
		// The holder's first reads must not be what finds the change.
		time.Sleep(300 * time.Millisecond)
		expect(t, errors.Join(lock.Err(), revoke(path)), nil)
		eventually(t, func() bool { return lock.Err() != nil })
		expect(t, lock.Unlock(), grove.ErrLockLost, grove.ErrNoAuth)
		eventually(t, func() bool { return len(must(admin.Children(ctx, path))) == 0 })
	}
}

func TestRecipesFailAtOnceIfThePolicyDeniesReading(t *testing.T) {
	t.Parallel()
	ctx, hash := within(t, 20*time.Second), sha1.Sum([]byte("super:secret"))
	own := grovetest.Start(t, grovetest.Options{Settings: map[string]string{"superuser-digest": "super:" + base64.StdEncoding.EncodeToString(hash[:])}})
	admin := must(grove.Connect(ctx, grove.Config{Endpoints: own.Endpoints, Credentials: []string{"digest:super:secret"}}))
	defer admin.Close()
	must(admin.Create(ctx, "/hidden", nil))
	policy := `{"anonymous": true, "roles": [{"name": "admin", "members": ["oidc:operator"]}],
		"rules": [{"path": "/hidden", "who": "world:anyone", "allow": ["write", "create", "delete"]}]}`
	must(admin.Create(ctx, "/zookeeper/access", []byte(policy), grove.WithACL(grove.ACL{Scheme: "role", ID: "admin", Permissions: grove.PermAll})))
	client := own.Connect(t)
	expect(t, errorOf(client.Lock(ctx, "/hidden")), grove.ErrNoAuth)
	expect(t, errorOf(client.Register(ctx, "/hidden", nil)), grove.ErrNoAuth)
	if names := must(admin.Children(ctx, "/hidden")); len(names) > 0 {
		t.Errorf("%d znodes remain", len(names))
	}
}

func TestMaxWaitDoesNotCountTheWaitForEarlierPipelinedWrites(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	client := grovetest.Start(t, grovetest.Options{Settings: map[string]string{"identity-requests-max-per-second": "100"}}).Connect(t)
	for range 500 {
		client.Pipeline().Create(ctx, "/item-", nil, grove.Sequential())
	}
	expect(t, errorOf(client.Lock(ctx, "/free", grove.MaxWait(0))), nil)
}

func TestDoubleBarrierWaitsForAllMembersToArriveAndToLeave(t *testing.T) {
	ctx, client, root := setUp(t)
	gate := client.Barrier(root + "/gates/a")
	expect(t, gate.Create(ctx), nil)
	expect(t, gate.Wait(within(t, 100*time.Millisecond)), context.DeadlineExceeded)
	var finished atomic.Int32
	results := make(chan error)
	join := func(work func(context.Context) error) {
		err := client.WithDoubleBarrier(ctx, root+"/group", 2, func(ctx context.Context, _ *grove.Lock) error {
			defer finished.Add(1)
			return work(ctx)
		})
		if count := finished.Load(); count != 2 {
			t.Errorf("a member left after %d had finished", count)
		}
		results <- err
	}
	go join(func(context.Context) error { return nil })
	eventually(t, func() bool { names, _ := client.Children(ctx, root+"/group"); return len(names) == 1 })
	go join(gate.Wait)
	eventually(t, func() bool { return finished.Load() == 1 })
	expect(t, errors.Join(gate.Remove(ctx), <-results, <-results), nil)
}

func TestWritesFailUntilALostLockIsReleased(t *testing.T) {
	ctx, client, root := setUp(t)
	lock, registration := must(client.Lock(ctx, root+"/lock")), must(client.Register(ctx, root+"/service", nil))
	expect(t, client.Delete(ctx, lock.Node()), nil)
	<-lock.Context().Done()
	// A newer lock does not make up for the lost one, and the recipes' own writes are unaffected.
	must(client.Lock(ctx, root+"/lock"))
	expect(t, registration.Update(ctx, []byte("new")), nil)
	expect(t, errorOf(client.Set(ctx, root, nil)), grove.ErrLockExpired, grove.ErrLockLost)
	expect(t, errorOf(client.Pipeline().Set(ctx, root, nil).Wait()), grove.ErrLockExpired)
	expect(t, errorOf(client.History().Restore(ctx, root, grove.AtZxid(client.Zxid()), grove.RestoreOptions{})), grove.ErrLockExpired)
	expect(t, lock.Unlock(), grove.ErrLockLost)
	if version := must(client.Set(ctx, root, nil)).Version; version != 1 {
		t.Fatalf("%d writes were applied", version)
	}
}

func TestCloseResignsOnlyAfterTheLeadersCallbackHasReturned(t *testing.T) {
	ctx, other, root := setUp(t)
	config := grove.Config{Endpoints: replica.Endpoints, SessionTimeout: 4 * time.Second, Logger: slog.New(slog.DiscardHandler)}
	client := must(grove.Connect(ctx, config))
	err := client.Lead(ctx, root, nil, func(held context.Context, _ *grove.Lock) error {
		closed := inBackground(client.Close)
		<-held.Done()
		expect(t, <-closed, nil)
		// Together with the wait in Close, this outlasts the session timeout.
		expect(t, errorOf(other.Lock(ctx, root, grove.MaxWait(3*time.Second))), grove.ErrLockBusy)
		return nil
	})
	expect(t, err, grove.ErrClosed)
	expect(t, errorOf(other.Lock(ctx, root, grove.MaxWait(0))), nil)
}

func TestLostLeadershipPassesOnOnlyAfterTheCallbackHasReturned(t *testing.T) {
	ctx, client, root := setUp(t)
	terms := 0
	expect(t, client.Lead(ctx, root, nil, func(held context.Context, lock *grove.Lock) error {
		if terms++; terms == 1 {
			must(client.SetACL(ctx, root, anyone(grove.PermAdmin)))
			<-held.Done()
			other := replica.Connect(t)
			must(other.SetACL(ctx, root, anyone(grove.PermAll)))
			expect(t, errorOf(other.Lock(ctx, root, grove.MaxWait(time.Second))), grove.ErrLockBusy)
		}
		return nil
	}), nil)
}
