// A program written for the Go client of 0.6.0. Never edit it: it must keep compiling, and run unchanged.
//
// Usage: client ENDPOINT. The replica must be empty.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"time"

	"grovekeeper.example/grove"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client := must(grove.Connect(ctx, grove.Config{Endpoints: os.Args[1:], SessionTimeout: 20 * time.Second}))
	tree(ctx, client)
	fmt.Println("ok tree")
	sessionsAndWatches(ctx, client)
	fmt.Println("ok sessions_and_watches")
	recipes(ctx, client)
	fmt.Println("ok recipes")
	history(ctx, client)
	fmt.Println("ok history")
	is(client.Close(), nil)
	is(failure(client.Get(ctx, "/")), grove.ErrClosed)
	fmt.Println("ok close")
}

func must[T any](value T, err error) T {
	is(err, nil)
	return value
}

func failure[T any](_ T, err error) error { return err }

func is(err, expected error) {
	if !errors.Is(err, expected) {
		panic(fmt.Sprintf("expected the error %v, received %v", expected, err))
	}
}

func equal[T any](actual, expected T) {
	if !reflect.DeepEqual(actual, expected) {
		panic(fmt.Sprintf("expected %v, received %v", expected, actual))
	}
}

func tree(ctx context.Context, client *grove.Client) {
	equal(must(client.ServerInfo(ctx)).GetClusterId(), client.ClusterID())
	equal(must(client.Create(ctx, "/app/db", []byte("one"), grove.Parents())).Path, "/app/db")
	equal(must(client.Set(ctx, "/app/db", []byte("two"), grove.IfVersion(0))).Version, 1)
	is(failure(client.Set(ctx, "/app/db", nil, grove.IfVersion(0))), grove.ErrBadVersion)
	equal(string(must(client.Get(ctx, "/app/db", grove.Linearizable())).Data), "two")
	var details *grove.Error
	equal(errors.As(failure(client.Get(ctx, "/none")), &details), true)
	equal(fmt.Sprint(details.Code, " ", details.Path), "NONODE /none")

	put := must(client.Put(ctx, "/app/name", []byte("a"), grove.IfAbsent()))
	equal(put.Created, true)
	equal(string(must(client.Update(ctx, "/app/name", func(old []byte) ([]byte, error) { return append(old, 'b'), nil })).Data), "ab")
	is(client.Delete(ctx, "/app/name", grove.IfMzxid(put.Stat.Mzxid)), grove.ErrBadVersion)
	must(client.AdvanceSequence(ctx, "/app", 700))
	must(client.Multi(ctx, grove.OpCheck("/app/db", grove.IfVersion(1)), grove.OpCheckAbsent("/none"), grove.OpCreate("/app/n-", nil, grove.Sequential())))
	equal(slices.Sorted(slices.Values(must(client.Children(ctx, "/app")))), []string{"db", "n-0000000700", "name"})
	size := 0
	for node, err := range client.ChildNodes(ctx, "/app", grove.PageSize(2)) {
		size += len(must(node, err).Data)
	}
	equal(size, 5)
	equal(len(must(client.GetSubtree(ctx, "/app")).Nodes), 4)
	equal(must(client.CountDescendants(ctx, "/app")), 3)
	is(must(client.MultiRead(ctx, []grove.Op{grove.OpGet("/app/db"), grove.OpGet("/none")}))[1].Err, grove.ErrNoNode)

	is(client.SetQuota(ctx, "/app", grove.Quota{CountHard: 4}), nil)
	is(failure(client.Create(ctx, "/app/fifth", nil)), grove.ErrQuotaExceeded)
	equal(must(client.ListQuotas(ctx, "/"))[0].Path, "/app")
	is(client.RemoveQuota(ctx, "/app"), nil)
	readOnly := []grove.ACL{{Scheme: "world", ID: "anyone", Permissions: grove.PermRead}}
	must(client.SetACL(ctx, "/app/db", readOnly))
	acl, _, err := client.GetACL(ctx, "/app/db")
	equal(must(acl, err), readOnly)
	is(failure(client.Set(ctx, "/app/db", nil)), grove.ErrNoAuth)
	equal(slices.Contains(must(client.WhoAmI(ctx)), grove.Identity{Scheme: "ip", ID: "127.0.0.1"}), true)
	is(client.Delete(ctx, "/app", grove.Recursive()), nil)
	is(client.Sync(ctx), nil)
	equal(must(client.Exists(ctx, "/app", grove.MinZxid(client.Zxid()))), nil)
}

func sessionsAndWatches(ctx context.Context, client *grove.Client) {
	watcher := must(client.Watch(ctx, "/worker", grove.WithData()))
	cache := must(client.Cache(ctx, "/worker"))
	session := must(client.NewSession(ctx))
	must(client.Create(ctx, "/worker", []byte("host-a"), grove.Ephemeral(session)))
	equal(session.Valid(), true)
	equal(must(session.Ephemerals(ctx, "/")), []string{"/worker"})
	is(cache.Wait(ctx, func() bool { node, _ := cache.Get("/worker"); return string(node.Data) == "host-a" }), nil)
	is(session.Close(), nil)
	<-session.Done()
	created := must(watcher.Next(ctx))
	equal(created.Type, grove.EventCreated)
	equal(string(created.Data), "host-a")
	equal(must(must(client.Watch(ctx, "/worker", grove.FromCursor(created.Cursor))).Next(ctx)).Type, grove.EventDeleted)
}

func recipes(ctx context.Context, client *grove.Client) {
	first := must(client.Lock(ctx, "/lock", grove.HolderData([]byte("first"))))
	is(failure(client.Lock(ctx, "/lock", grove.MaxWait(0))), grove.ErrLockBusy)
	is(first.Unlock(), nil)
	is(client.WithLock(ctx, "/lock", func(held context.Context, lock *grove.Lock) error {
		equal(lock.Token() > first.Token(), true)
		is(client.Delete(ctx, lock.Node()), nil)
		<-held.Done()
		return nil
	}), grove.ErrLockLost)
	for range 2 {
		must(client.Lock(ctx, "/shared", grove.ForReading()))
		must(client.Lock(ctx, "/permits", grove.Permits(2)))
	}
	is(failure(client.Lock(ctx, "/shared", grove.ForWriting(), grove.MaxWait(0))), grove.ErrLockBusy)
	is(failure(client.Lock(ctx, "/permits", grove.Permits(2), grove.MaxWait(0))), grove.ErrLockBusy)

	is(client.Lead(ctx, "/election", []byte("host-a"), func(ctx context.Context, lock *grove.Lock) error {
		equal(must(client.Leader(ctx, "/election")).Token, lock.Token())
		return nil
	}), nil)
	must(client.Campaign(ctx, "/election", []byte("host-b")))
	equal(string(must(client.ObserveLeader(ctx, "/election")).Leader().Data), "host-b")

	registration := must(client.Register(ctx, "/services", []byte("a:80")))
	service := must(client.Discover(ctx, "/services"))
	is(registration.Update(ctx, []byte("a:81")), nil)
	is(service.Wait(ctx, func() bool {
		return slices.ContainsFunc(service.Instances(), func(node grove.Node) bool { return string(node.Data) == "a:81" })
	}), nil)
	instance, found := service.Random()
	equal(found && string(instance.Data) == "a:81", true)
}

func history(ctx context.Context, client *grove.Client) {
	must(client.Put(ctx, "/past/a", []byte("one"), grove.Parents()))
	before := grove.AtZxid(client.Zxid())
	is(client.Delete(ctx, "/past", grove.Recursive()), nil)
	past := client.History()
	changes := must(past.Changes(ctx, "/past/a", grove.ChangesOptions{Since: before})).Changes
	equal(len(changes), 1)
	equal(changes[0].Type, grove.ChangeDeleted)
	equal(string(must(past.Get(ctx, "/past/a", before)).Data), "one")
	equal(must(past.Children(ctx, "/past", before))[0].Path, "/past/a")
	equal(len(must(past.Subtree(ctx, "/past", before))), 2)
	equal(len(must(past.Diff(ctx, "/past", before, grove.AtZxid(client.Zxid())))), 2)
	equal(len(must(past.Restore(ctx, "/past", before, grove.RestoreOptions{})).Unrestored()), 0)
	equal(string(must(client.Get(ctx, "/past/a")).Data), "one")
	equal(len(must(past.Info(ctx)).Ranges) > 0, true)
	must(past.Purge(ctx))
	is(failure(past.Get(ctx, "/past/a", before)), grove.ErrCompacted)
}
