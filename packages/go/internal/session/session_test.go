package session_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// world runs two sessions of one client against the model. A session sends only after it was woken.
type world struct {
	*testing.T
	cluster
	random  *rand.Rand
	now     time.Time
	queue   session.Queue
	ends    [2]*end
	streams []*stream
	calls   []*call
	// events are the values that the watch has reported since watchedAfter.
	events       []int
	watchedAfter int64
	lastRead     int
}

type end struct {
	*session.Session
	stream  *stream
	isWoken bool
}

type call struct {
	number             int
	request            *session.Request
	isDone, isAnswered bool
	valueRead          int
}

func newWorld(t *testing.T, seed uint64) *world {
	w := &world{T: t, cluster: cluster{[]int{0}, map[int64]*serverSession{}}, random: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1, 0)}
	w.ends = [2]*end{w.newEnd(true), w.newEnd(false)}
	w.ends[0].Subscribe(&session.Subscription{
		Request:        &pb.AddWatchRequest{Path: "/", Mode: pb.WatchMode_WATCH_MODE_PERSISTENT_RECURSIVE},
		OnStart:        func(position session.Position) { w.watchedAfter = position.Zxid },
		OnEvent:        func(event *pb.WatchEvent) { w.events = append(w.events, decodeValue(event.Data)) },
		OnAccessChange: func() {},
		OnEnd:          func(err error) { t.Fatal(err) },
	})
	return w
}

func (w *world) newEnd(isRenewable bool) *end {
	e := &end{}
	e.Session = session.New(&w.queue, session.Options{Renewable: isRenewable, Wake: func() { e.isWoken = true }})
	e.SetCredentials([]*pb.Credential{{Scheme: "digest"}})
	return e
}

func (w *world) submit(e *end, isWrite bool, timeout time.Duration) {
	c := &call{number: len(w.calls) + 1}
	operation := &pb.Request{Operation: &pb.Request_GetData{GetData: &pb.GetDataRequest{}}}
	if isWrite {
		operation.Operation = &pb.Request_SetData{SetData: &pb.SetDataRequest{Data: encodeValue(c.number)}}
	}
	encoded, _ := proto.Marshal(operation)
	c.request = &session.Request{Session: e.Session, Operation: encoded, IsWrite: isWrite, IsPipelined: true, Deadline: w.now.Add(timeout)}
	c.request.Done = func(answer *pb.Answer, _ error) {
		if c.isDone || answer.GetCode() != 0 {
			w.Fatalf("request %d was completed twice, or with %v", c.number, answer)
		}
		if c.isDone, c.isAnswered = true, answer != nil; answer == nil {
			return
		}
		if shown := w.valueAt(answer.Zxid); e == w.ends[0] && shown > w.valueAt(w.watchedAfter) && !slices.Contains(w.events, shown) {
			w.Fatalf("request %d showed %d before its event", c.number, shown)
		}
		if c.valueRead = decodeValue(answer.GetGetData().GetData()); !isWrite {
			if c.valueRead < w.lastRead {
				w.Fatalf("request %d read %d after %d", c.number, c.valueRead, w.lastRead)
			}
			if c.valueRead > c.number {
				w.Fatalf("request %d read the later write %d", c.number, c.valueRead)
			}
			w.lastRead = c.valueRead
		}
	}
	w.calls = append(w.calls, c)
	w.queue.Submit(c.request)
}

func (w *world) disconnect(e *end, err error) {
	e.stream = nil
	e.Disconnect(err, w.now)
	if failure, ok := errors.AsType[*session.Failure](err); ok && failure.Code == pb.ErrorCode_ERROR_CODE_SESSIONEXPIRED && e.ID != 0 {
		if e.Expire(err, w.now); e == w.ends[1] {
			w.ends[1] = w.newEnd(false)
		}
	}
}

// step does one thing that is not a fault.
func (w *world) step() {
	e := w.ends[w.random.IntN(2)]
	switch choice := w.random.IntN(20); {
	case e.stream != nil && e.isWoken && e.IsReplaceable():
		delete(w.sessions, e.ID)
		w.disconnect(e, nil)
		e.Expire(nil, w.now)
	case e.stream == nil:
		e.stream, e.isWoken = &stream{}, true
		w.streams = append(w.streams, e.stream)
		e.Connect(session.Limits{Requests: 1 + w.random.IntN(20)}, w.now)
	case choice == 0:
		w.now = w.now.Add(session.TickInterval)
		for _, e := range w.ends {
			if err := e.Tick(w.now); err != nil {
				w.disconnect(e, err)
			}
		}
	case choice < 5 && e.isWoken:
		e.isWoken = false
		for encoded := e.NextFrame(w.now); encoded != nil; encoded = e.NextFrame(w.now) {
			frame := &pb.SessionRequest{}
			if err := proto.Unmarshal(encoded, frame); err != nil {
				w.Fatal(err)
			}
			e.stream.requests = append(e.stream.requests, frame)
		}
	case choice < 9 && len(e.stream.requests) > 0:
		w.readFrame(e.stream)
	case choice == 9 && e.stream.id != 0 && !e.stream.isEnded:
		w.advance(e.stream, int64(len(w.log)-1))
	case len(e.stream.responses) > 0:
		frame := e.stream.responses[0]
		e.stream.responses = e.stream.responses[1:]
		if err := e.Receive(frame, w.now); err != nil {
			w.disconnect(e, err)
		}
	}
}

func (w *world) fault() {
	e := w.ends[w.random.IntN(2)]
	switch choice := w.random.IntN(8); {
	case choice < 3 && e.stream != nil:
		w.disconnect(e, errors.New("cut"))
	case choice == 3:
		delete(w.sessions, e.ID)
	case choice == 5 && e == w.ends[0]:
		e.Retire()
	case choice == 4:
		w.now = w.now.Add(time.Duration(w.random.IntN(5000)) * time.Millisecond)
	case len(w.streams) > 0:
		// A replica that the client has left reads its frames late.
		for s := w.streams[w.random.IntN(len(w.streams))]; len(s.requests) > 0; {
			w.readFrame(s)
		}
	}
}

func (w *world) run() {
	for range 2000 {
		switch choice := w.random.IntN(100); {
		case choice < 2:
			w.fault()
		case choice < 10:
			timeout := []time.Duration{200 * time.Millisecond, time.Second, time.Hour}[w.random.IntN(3)]
			w.submit(w.ends[w.random.IntN(8)/7], w.random.IntN(2) == 0, timeout)
		default:
			w.step()
		}
	}
	w.submit(w.ends[0], false, time.Hour)
	for steps := 0; !w.calls[len(w.calls)-1].isDone; steps++ {
		if w.step(); steps > 20_000 {
			w.Fatal("the client is stuck")
		}
	}
	for _, s := range w.streams {
		for len(s.requests) > 0 {
			w.readFrame(s)
		}
	}
}

// check returns how many writes with an unknown outcome were applied, and how many were not.
func (w *world) check() (applied, lost int) {
	isZero := func(value int) bool { return value == 0 }
	writes := slices.DeleteFunc(slices.Clone(w.log), isZero)
	if !slices.IsSorted(writes) || len(slices.Compact(slices.Clone(writes))) != len(writes) {
		w.Fatalf("writes were reordered or doubled: %v", writes)
	}
	if want := slices.DeleteFunc(slices.Clone(w.log[w.watchedAfter+1:]), isZero); !slices.Equal(w.events, want) {
		w.Fatalf("got the events %v, want %v", w.events, want)
	}
	latest := 0
	for _, c := range w.calls {
		isApplied := slices.Contains(writes, c.number)
		switch {
		case !c.isDone:
			w.Fatalf("request %d has no result", c.number)
		case !c.request.IsWrite:
			if c.isAnswered && c.valueRead < latest {
				w.Fatalf("request %d read %d, but the earlier write %d was applied", c.number, c.valueRead, latest)
			}
		case c.isAnswered || !c.request.MayHaveApplied():
			if isApplied != c.isAnswered {
				w.Fatalf("write %d: applied is %v, but acknowledged is %v", c.number, isApplied, c.isAnswered)
			}
		case isApplied:
			applied++
		default:
			lost++
		}
		if isApplied {
			latest = c.number
		}
	}
	return applied, lost
}

func TestGuaranteesHoldUnderSeededFaults(t *testing.T) {
	var applied, lost int
	for seed := range uint64(300) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newWorld(t, seed)
			w.run()
			a, l := w.check()
			applied, lost = applied+a, lost+l
		})
	}
	if applied < 100 || lost < 100 {
		t.Fatalf("only %d applied and %d lost writes had an unknown outcome", applied, lost)
	}
}
