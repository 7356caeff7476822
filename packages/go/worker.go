package grove

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"time"
)

// maxTakePause is the longest pause of a worker after failed takes.
const maxTakePause = 30 * time.Second

// Work handles items like [Queue.Take], up to [Concurrency] at a time, until ctx ends or the client is closed. It then
// returns nil. Its only error is [ErrBadArguments].
//
// The errors and panics of fn go to [OnError], and Work continues with the next item. After an item is lost, for example at
// its [ProcessingTimeout], Work continues without waiting for fn. The error of a take, such as [ErrNoAuth], goes to OnError
// too, and is followed by a pause of 1 s that doubles up to 30 s.
//
// After ctx has ended, Work takes no further item, and running handlers have [StopTimeout] to finish. Work then cancels their
// contexts, hands their items back, and returns without waiting for them.
func (q *Queue) Work(ctx context.Context, fn func(context.Context, Item) error, opts ...WorkOption) error {
	o := collect(append([]WorkOption{defaultRetryDelay, Concurrency(1), StopTimeout(10 * time.Second)}, opts...))
	if err := q.validate(o); err != nil {
		return err
	}
	if o.onError == nil {
		o.onError = func(err error) {
			q.client.config.Logger.Warn("grove: a queue worker continues after an error", "path", q.path, "error", err)
		}
	}
	handlers, cancelHandlers := context.WithCancel(context.WithoutCancel(ctx))
	defer cancelHandlers()
	ctx, stop := bind(ctx, q.client.ctx)
	defer stop()
	context.AfterFunc(ctx, func() { sleep(handlers, o.stopTimeout); cancelHandlers() })
	var slots sync.WaitGroup
	failures := make([]error, o.concurrency)
	for i := range failures {
		slots.Go(func() { failures[i] = q.runSlot(ctx, handlers, fn, o); stop() })
	}
	slots.Wait()
	return cmp.Or(failures...)
}

// runSlot handles one item after another until ctx ends. The contexts of the handlers are derived from handlers.
func (q *Queue) runSlot(ctx, handlers context.Context, fn func(context.Context, Item) error, o *options) error {
	for pause := time.Duration(0); sleep(ctx, pause); {
		isTaken := false
		err := q.take(ctx, handlers, handlers, func(held context.Context, item Item) error {
			if isTaken, pause = true, 0; hasEnded(ctx) || q.client.hasBegunClosing() {
				return ErrHandBack
			}
			return runDetached(held, handlers, fn, item)
		}, o)
		switch {
		case isTaken && codeOf(err) == ErrOutcomeUnknown:
			// A finished item may be delivered again, which is reported even during a stop.
		case q.client.hasBegunClosing() || handlers.Err() != nil || (!isTaken && hasEnded(ctx)):
			return nil
		case !isTaken && codeOf(err) == ErrBadArguments:
			return err
		case !isTaken:
			pause = min(max(2*pause, time.Second), maxTakePause)
		}
		if err != nil {
			o.onError(err)
		}
	}
	return nil
}

// runDetached calls fn in a goroutine. It stops waiting once the item has been released, or handlers has ended.
func runDetached(held, handlers context.Context, fn func(context.Context, Item) error, item Item) error {
	result := make(chan error, 1)
	go func() {
		defer func() {
			if value := recover(); value != nil {
				result <- fmt.Errorf("%w: %v\n%s", errPanicked, value, debug.Stack())
			}
		}()
		result <- fn(held, item)
	}()
	select {
	case err := <-result:
		return err
	case <-item.claim.worker.removed:
	case <-handlers.Done():
	}
	return context.Canceled
}
