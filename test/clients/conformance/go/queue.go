package main

import (
	"bytes"
	"context"
	"errors"
	"time"

	"grovekeeper.example/grove"
)

func processingTimeout(r *request) grove.TakeOption {
	return grove.ProcessingTimeout(time.Duration(r.ProcessingTimeoutMs) * time.Millisecond)
}

func (c *client) take(ctx context.Context, r *request) (object, error) {
	return enter(ctx, r, func(ctx context.Context, b *block) error {
		return c.Queue(r.Path).Take(ctx, func(held context.Context, item grove.Item) error {
			b.item = item
			return b.stay(held, object{"data": encodeData(item.Data), "attempt": item.Attempt})
		}, grove.MaxAttempts(r.MaxAttempts), processingTimeout(r))
	})
}

func (c *client) work(r *request) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	c.stopWork = func() error { cancel(); return <-ended }
	go func() {
		err := c.Queue(r.Path).Work(ctx, c.runJob, grove.MaxAttempts(r.MaxAttempts), processingTimeout(r),
			grove.Concurrency(r.Concurrency), grove.StopTimeout(time.Duration(r.StopTimeoutMs)*time.Millisecond),
			grove.OnError(func(error) { emit(object{"handle": c.id, "event": "workError"}) }))
		emit(object{"handle": c.id, "event": "workEnded"})
		ended <- err
	}()
}

func (c *client) runJob(ctx context.Context, item grove.Item) error {
	emit(object{"handle": c.id, "event": "job", "data": encodeData(item.Data), "attempt": item.Attempt})
	switch is := func(prefix string) bool { return bytes.HasPrefix(item.Data, []byte(prefix)) }; {
	case is("fail"):
		return errors.New("poison")
	case is("hang") && item.Attempt == 1:
		time.Sleep(time.Minute)
	case is("wait"):
		<-ctx.Done()
		return ctx.Err()
	case is("slow"):
		time.Sleep(time.Second)
	}
	return nil
}
