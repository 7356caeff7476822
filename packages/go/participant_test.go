package grove_test

import (
	"context"
	"errors"
	"testing"

	"grovekeeper.example/grove"
)

func TestAnItemReturnsToTheQueueUnlessItIsCompleted(t *testing.T) {
	ctx, client, root := setUp(t)
	queue := client.Queue(root)
	expect(t, queue.Put(ctx, nil), nil)
	func() {
		defer func() { recover() }()
		queue.Take(ctx, func(context.Context, grove.Item) error { panic("failure") })
	}()
	expect(t, queue.Take(ctx, func(held context.Context, _ grove.Item) error {
		expect(t, client.Delete(ctx, root+"/taken/"+must(client.Children(ctx, root+"/taken"))[0]), nil)
		return nil
	}), grove.ErrLockLost)
	eventually(t, func() bool { return len(must(client.Children(ctx, root+"/line"))) == 0 })
	expect(t, queue.Take(ctx, func(_ context.Context, item grove.Item) error {
		if item.Attempt != 3 {
			t.Errorf("got attempt %d", item.Attempt)
		}
		return nil
	}), nil)
}

func TestAWaitingWorkerReplacesItsDeletedZnodeAndLeavesNoneBehind(t *testing.T) {
	ctx, client, root := setUp(t)
	waiting, cancel := context.WithCancel(ctx)
	result := inBackground(func() error {
		return client.Queue(root).Take(waiting, func(context.Context, grove.Item) error { return errors.New("the queue is empty") })
	})
	var names []string
	isWaiting := func() bool { names, _ = client.Children(ctx, root+"/line"); return len(names) == 1 }
	eventually(t, isWaiting)
	expect(t, client.Delete(ctx, root+"/line/"+names[0]), nil)
	eventually(t, isWaiting)
	cancel()
	if expect(t, <-result, context.Canceled); isWaiting() {
		t.Fatalf("left %v", names)
	}
}
