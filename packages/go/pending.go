package grove

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/clock"
	"grovekeeper.example/grove/internal/session"
)

// maxQueued is the number of unsent requests at which further calls wait.
const maxQueued = 10_000

// Pipeline has the methods of [Client] that are a single request. They return without waiting for the result, so that one
// goroutine can have thousands of requests in flight. A method waits only while 10,000 requests are still unsent.
//
// All requests of a client take effect in the order of their calls. A request that fails does not stop the later ones.
// A pipelined request is not repeated after [ErrThrottled], because it would then follow the later ones. A read never
// shows a later write, even after a failover.
type Pipeline struct {
	client *Client
	// isBlocking is true if the caller waits for each result, so that no request is ordered after a pending one.
	isBlocking bool
}

// Pipeline returns the methods that do not wait for their results.
func (c *Client) Pipeline() Pipeline { return Pipeline{client: c} }

func (c *Client) blocking() Pipeline { return Pipeline{client: c, isBlocking: true} }

// Pending is the future result of a call of a [Pipeline].
type Pending[T any] struct {
	exchange
	decode func(*pb.Answer) T
}

// Wait returns the result. The context of the call limits the wait.
func (p *Pending[T]) Wait() (result T, err error) {
	if failure := p.wait(); failure != nil {
		p.client.locked(func() {
			if p.isDropped && !p.client.isClosing {
				p.isDropped = false
				p.countDropped(-1)
			}
		})
		return result, failure
	}
	return p.deliver(), nil
}

// deliver returns the result once the watches and caches, which use the main session, have the changes that it shows.
func (p *Pending[T]) deliver() T {
	if p.options.session != nil {
		ctx, cancel := p.client.callContext(p.ctx, idempotent)
		defer cancel()
		p.client.catchUp(ctx, "/")
	}
	return p.decode(p.answer)
}

// waitRetrying is Wait for a blocking call. No other call is ordered after such a call, so it can be sent again.
func (p *Pending[T]) waitRetrying() (result T, err error) {
	for failures := 0; ; failures++ {
		failure := p.wait()
		if failure == nil {
			return p.deliver(), nil
		}
		if p.answer == nil || (failure.Code != ErrThrottled && failure.Code != ErrNotReadOnly) {
			return result, failure
		}
		ctx, cancel := p.client.callContext(p.ctx, background)
		left := time.Hour
		if !p.options.isBackground {
			p.client.locked(func() { left = clock.Until(p.sent.Due()) })
		}
		ctx, cancelDeadline := context.WithTimeout(ctx, left)
		if !sleep(ctx, max(backoff(failures), failure.RetryAfter)) {
			err = timedOut(contextError(ctx, p.path), failure)
		}
		cancelDeadline()
		if cancel(); err != nil {
			return result, err
		}
		p.sent = p.sent.Clone()
		p.submit()
	}
}

// operation describes a request.
type operation struct {
	path string
	// request is one of the operations of pb.Request.
	request proto.Message
	options *options
	isWrite bool
	// isPipelined is described in session.Request.
	isPipelined bool
	// allowsMissing makes NONODE a result instead of an error.
	allowsMissing bool
	// parts are the operations of a multi.
	parts []Op
}

// exchange is an operation in progress. The fields after done are set before it is closed.
type exchange struct {
	operation
	client *Client
	ctx    context.Context
	// sent is the latest attempt. The first one is stored inline, which saves an allocation.
	sent  *session.Request
	first session.Request
	// isDropped is true while the write counts in client.dropped. It requires client.mu.
	isDropped bool
	// condition applies to every attempt of a write.
	condition lockCondition

	done   chan struct{}
	answer *pb.Answer
	err    *Error
}

func start[T any](ctx context.Context, pipeline Pipeline, op operation, decode func(*pb.Answer) T) *Pending[T] {
	op.isPipelined = !pipeline.isBlocking
	p := &Pending[T]{exchange{operation: op, client: pipeline.client, ctx: ctx}, decode}
	if p.sent, p.err = &p.first, p.prepare(); p.err == nil {
		p.submit()
	}
	if p.done == nil {
		p.client.locked(p.noteDropped)
	}
	return p
}

func (e *exchange) prepare() *Error {
	c, o := e.client, e.options
	if o.problem != "" {
		return newError(ErrBadArguments, e.path, "%s", o.problem)
	}
	encoded, err := session.EncodeOperation(c.root.outgoing(e.request))
	if err != nil {
		return newError(ErrBadArguments, e.path, "cannot encode the request").causedBy(err)
	}
	stream := c.main
	if o.isRecipe {
		stream = c.recipes
	} else if o.session != nil {
		if stream = o.session.stream; stream.client != c {
			return newError(ErrBadArguments, e.path, "the session belongs to another client; open one with this client")
		}
	}
	e.request, e.first = nil, session.Request{
		Session: stream.core, Operation: encoded, IsWrite: e.isWrite, Linearizable: o.linearizable, NeedsLeader: o.needsLeader,
		MinZxid: o.minZxid, SessionID: o.sessionID, Context: e.ctx, Done: e.finish,
		IsPipelined: e.isPipelined,
	}
	if e.isWrite && !o.isRecipe && !o.isInternal {
		c.locked(func() { e.condition = c.held.condition(c.recipes.core.ID) })
		e.first.LockSessionID = e.condition.sessionID
	}
	return nil
}

func (e *exchange) submit() {
	c, called := e.client, clock.Now()
	var token string
	var failure *Error
	// A token source that has worked before can recover, and a lock should survive that.
	if !e.options.isBackground {
		token, failure = c.tokens.current(e.ctx)
	}
	if e.answer, e.err, e.done = nil, failure, nil; failure != nil {
		return
	}
	e.done = make(chan struct{})
	c.mu.Lock()
	defer c.mu.Unlock()
	for e.sent.Session.Unsent() >= maxQueued && !hasEnded(e.ctx) && c.ctx.Err() == nil {
		c.mu.Unlock()
		time.Sleep(time.Millisecond)
		c.mu.Lock()
	}
	if e.sent.Deadline.IsZero() && !e.options.isBackground {
		e.sent.Deadline, e.sent.Congestion = called.Add(c.config.RetryTimeout), c.queue.Congestion
	}
	if c.isClosing && e.isPipelined && e.isWrite {
		e.sent.Finish(nil, newError(ErrClosed, "", clientClosed))
		return
	}
	if !c.held.admits(e.condition) && c.ctx.Err() == nil {
		e.sent.Finish(&pb.Answer{Code: pb.ErrorCode(ErrLockExpired)}, nil)
		return
	}
	if token != "" {
		e.sent.Session.SetToken(token)
		// A holder may make no further request in the recipes' session.
		c.recipes.core.SetToken(token)
	}
	c.queue.Submit(e.sent)
}

// finish requires client.mu.
func (e *exchange) finish(answer *pb.Answer, err error) {
	e.client.root.incoming(answer)
	if e.answer = answer; err != nil {
		e.err = e.explain(err)
		e.noteDropped()
	} else if code := Code(answer.Code); code != 0 && (code != ErrNoNode || !e.allowsMissing) {
		e.err = e.refusal(answer)
	}
	close(e.done)
}

// noteDropped records a failure without an answer. It requires client.mu.
func (e *exchange) noteDropped() {
	if e.isDropped = e.isPipelined && e.isWrite; e.isDropped {
		e.countDropped(1)
	}
}

func (e *exchange) countDropped(count int) {
	e.client.dropped.add(e.sent, count)
	if own := e.options.session; own != nil && own.stream.client == e.client {
		own.dropped.add(e.sent, count)
	}
}

func (e *exchange) wait() *Error {
	if e.done == nil {
		return e.err
	}
	if e.ctx.Done() == nil {
		<-e.done
		return e.err
	}
	select {
	case <-e.done:
	case <-e.ctx.Done():
		e.client.locked(func() { e.sent.Finish(nil, session.ErrAbandoned) })
	}
	return e.err
}

// explain converts the error of a request that has no answer.
func (e *exchange) explain(err error) *Error {
	var failure *Error
	if errors.Is(err, session.ErrAbandoned) {
		last, _ := errors.AsType[*Error](e.sent.Session.LastError)
		failure = timedOut(contextError(e.ctx, e.path), last)
	} else if err == session.ErrOvertaken {
		failure = newError(ErrReadOvertaken, e.path, "%v", err)
	} else {
		failure = atPath(err, e.path)
	}
	if !e.sent.MayHaveApplied() {
		return failure
	}
	advice := "a later read by this client shows the final outcome"
	if e.client.ctx.Err() != nil {
		advice = "its outcome is final once the client's session is closed or has expired"
	}
	return newError(ErrOutcomeUnknown, e.path, "the write may have been applied; %s", advice).causedBy(failure)
}

// refusal converts an answer that has an error code.
func (e *exchange) refusal(answer *pb.Answer) *Error {
	code := Code(answer.Code)
	failure := &Error{
		Code: code, Path: e.path, Message: cmp.Or(answer.Message, explanations[code]), Zxid: answer.Zxid,
		RetryAfter: fromMillis(answer.RetryAfterMs),
		Part:       slices.IndexFunc(answer.GetMulti().GetResults(), func(part *pb.MultiPartResult) bool { return part.Code != 0 }),
	}
	if code == ErrLockExpired {
		// The replica's message names a field of the protocol.
		failure.Message = explanations[code]
	}
	if failure.Part >= 0 && failure.Part < len(e.parts) {
		failure.Path = e.parts[failure.Part].path
	}
	return e.client.root.explain(failure)
}

// read sends a request and waits for its answer.
func (c *Client) read(ctx context.Context, path string, o *options, request proto.Message) (*pb.Answer, error) {
	return start(ctx, c.blocking(), operation{path: path, options: o, request: request}, keepAnswer).waitRetrying()
}

func (c *Client) write(ctx context.Context, op operation) (*pb.Answer, error) {
	op.isWrite, op.options = true, &options{}
	return start(ctx, c.blocking(), op, keepAnswer).waitRetrying()
}

func keepAnswer(answer *pb.Answer) *pb.Answer { return answer }
