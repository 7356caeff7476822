// A program written for the Go client of 0.6.0. Never edit it: it must keep compiling, and run unchanged.
//
// Usage: queues ENDPOINT. The replica must be empty.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"time"

	"grovekeeper.example/grove"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client := must(grove.Connect(ctx, grove.Config{Endpoints: os.Args[1:], ClientName: "report worker", SessionTimeout: 20 * time.Second}))
	chroot(ctx, client)
	fmt.Println("ok chroot")
	queue(ctx, client.Queue("/queue"))
	fmt.Println("ok queue")
	barriers(ctx, client)
	fmt.Println("ok barriers")
	kazooNaming(ctx, client)
	fmt.Println("ok kazoo_naming")
	states(client)
	fmt.Println("ok states")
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

func chroot(ctx context.Context, client *grove.Client) {
	byField := must(grove.Connect(ctx, grove.Config{Endpoints: os.Args[1:], Chroot: "/tenant"}))
	bySuffix := must(grove.Connect(ctx, grove.Config{Endpoints: []string{os.Args[1] + "/tenant"}}))
	equal(must(byField.Create(ctx, "/config", []byte("one"), grove.Parents())).Path, "/config")
	equal(string(must(bySuffix.Get(ctx, "/config")).Data), "one")
	equal(string(must(client.Get(ctx, "/tenant/config")).Data), "one")
	is(errors.Join(byField.Close(), bySuffix.Close()), nil)
}

func queue(ctx context.Context, queue *grove.Queue) {
	is(queue.Put(ctx, []byte("not due"), grove.Delay(time.Hour)), nil)
	is(queue.Put(ctx, []byte("second")), nil)
	is(queue.Put(ctx, []byte("first"), grove.Priority(1)), nil)
	equal(must(queue.Size(ctx)), 3)
	var attempts []string
	take := func(result error) error {
		return queue.Take(ctx, func(_ context.Context, item grove.Item) error {
			equal(item.Token > 0, true)
			attempts = append(attempts, fmt.Sprint(string(item.Data), " ", item.Attempt))
			return result
		}, grove.RetryDelay(time.Millisecond, time.Second))
	}
	for _, result := range []error{nil, errors.New("the work failed"), nil} {
		is(take(result), result)
	}
	equal(attempts, []string{"first 1", "second 1", "second 2"})
	equal(must(queue.Size(ctx)), 1)
}

func barriers(ctx context.Context, client *grove.Client) {
	barrier := client.Barrier("/barrier")
	is(barrier.Create(ctx), nil)
	equal(must(client.Exists(ctx, "/barrier")) != nil, true)
	results := make(chan error)
	go func() { results <- barrier.Wait(ctx) }()
	is(barrier.Remove(ctx), nil)
	is(<-results, nil)

	for range 2 {
		go func() {
			results <- client.WithDoubleBarrier(ctx, "/rounds", 2, func(_ context.Context, member *grove.Lock) error { return member.Err() })
		}()
	}
	is(errors.Join(<-results, <-results), nil)
}

func kazooNaming(ctx context.Context, client *grove.Client) {
	check := func(_ context.Context, lock *grove.Lock) error {
		equal(strings.Contains(lock.Node(), "__lock__"), true)
		return nil
	}
	is(check(ctx, must(client.Lock(ctx, "/lock", grove.KazooNaming()))), nil)
	is(failure(client.Lock(ctx, "/lock", grove.MaxWait(0))), grove.ErrLockBusy)
	is(client.LeadWith(ctx, "/election", []byte("host-a"), check, grove.KazooNaming()), nil)
	is(check(ctx, must(client.CampaignWith(ctx, "/election", []byte("host-b"), grove.KazooNaming()))), nil)
}

func states(client *grove.Client) {
	equal(client.State(), grove.StateConnected)
	changes := make(chan grove.State, 10)
	client.OnState(func(_, _ grove.State) { panic("the listener was removed") })()
	client.OnState(func(state, _ grove.State) { changes <- state })
	is(client.Close(), nil)
	for state := range changes {
		if state == grove.StateClosed {
			break
		}
	}
	equal(client.State(), grove.StateClosed)
	is(&grove.Error{Code: grove.ErrReadOvertaken}, grove.ErrConnectionLoss)
}
