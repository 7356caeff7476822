// A program written for the Go client of 0.6.0. It checks behaviour that the signatures do not show, such as
// retries. Never edit a check: it must keep compiling, and run unchanged.
//
// Usage: behaviour ENDPOINT. The checks run concurrently, each below a znode of its own.
package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"grovekeeper.example/grove"
)

// sessionTimeout is the shortest that a replica accepts by default. outage outlasts it, but not the retry timeout.
const sessionTimeout, outage = 4 * time.Second, 8 * time.Second

var checks = map[string]func(*stage){
	"reads_survive_resets":          readsSurviveResets,
	"write_after_a_lock_is_retried": writeIsRetried,
	"release_needs_no_permission":   releaseNeedsNoPermission,
	"oldest_instance_leads":         oldestInstanceLeads,
	"registration_data_is_restored": registrationDataIsRestored,
}

// stage has a client that connects through the proxy, and another that connects directly.
type stage struct {
	ctx           context.Context
	root          string
	proxy         *proxy
	client, other *grove.Client
}

func main() {
	var running sync.WaitGroup
	for name, check := range checks {
		running.Go(func() {
			defer func() {
				if failure := recover(); failure != nil {
					fmt.Println("failed", name, failure)
				}
			}()
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			s := &stage{ctx: ctx, proxy: startProxy(os.Args[1])}
			s.client, s.other = connect(ctx, s.proxy.Addr().String()), connect(ctx, os.Args[1])
			defer s.client.Close()
			defer s.other.Close()
			s.root = must(s.client.Create(ctx, "/"+name, nil, grove.Sequential())).Path
			check(s)
			fmt.Println("ok", name)
		})
	}
	running.Wait()
}

func connect(ctx context.Context, endpoint string) *grove.Client {
	return must(grove.Connect(ctx, grove.Config{Endpoints: []string{endpoint}, SessionTimeout: sessionTimeout, Logger: slog.New(slog.DiscardHandler)}))
}

func readsSurviveResets(s *stage) {
	config := must(s.client.Create(s.ctx, s.root+"/config", nil)).Path
	calls := []func() error{
		func() error { return failure(s.client.Get(s.ctx, config)) },
		func() error { return failure(s.client.Children(s.ctx, s.root)) },
		func() error { return failure(s.client.Put(s.ctx, s.root+"/heartbeat", nil)) },
		func() error { return failure(s.client.Pipeline().Set(s.ctx, config, nil).Wait()) },
		func() error { return failure(s.other.Set(s.ctx, config, nil)) },
	}
	var isDone atomic.Bool
	results := make(chan error, len(calls))
	for _, call := range calls {
		go func() {
			var err error
			for ; err == nil && !isDone.Load(); time.Sleep(time.Millisecond) {
				err = call()
			}
			results <- err
		}()
	}
	for range 8 {
		time.Sleep(500 * time.Millisecond)
		// Writes are applied while the answers to earlier reads are lost.
		s.proxy.dropsResponses.Store(true)
		time.Sleep(50 * time.Millisecond)
		s.proxy.reset()
	}
	isDone.Store(true)
	for range calls {
		is(<-results, nil)
	}
}

func writeIsRetried(s *stage) {
	is(must(s.client.Lock(s.ctx, s.root+"/lock")).Unlock(), nil)
	s.proxy.partition()
	time.AfterFunc(outage, s.proxy.reset)
	require(must(s.client.Put(s.ctx, s.root+"/value", nil)).Created, "the write was applied twice")
	is(must(s.other.Lock(s.ctx, s.root+"/lock", grove.MaxWait(outage))).Unlock(), nil)
}

func releaseNeedsNoPermission(s *stage) {
	acl := grove.WithACL(grove.ACL{Scheme: "world", ID: "anyone", Permissions: grove.PermCreate | grove.PermRead | grove.PermWrite})
	lock, service := must(s.client.Create(s.ctx, s.root+"/lock", nil, acl)).Path, must(s.client.Create(s.ctx, s.root+"/service", nil, acl)).Path
	kept, closed := must(s.client.Register(s.ctx, service, nil)), must(s.client.Register(s.ctx, service, nil))
	instance := kept.Node()
	is(must(s.client.Lock(s.ctx, lock)).Unlock(), nil)
	is(must(s.other.Lock(s.ctx, lock, grove.MaxWait(outage))).Unlock(), nil)
	is(closed.Close(), nil)
	names := must(s.client.Children(s.ctx, service))
	require(len(names) == 1 && service+"/"+names[0] == instance, "the instances are", names)
}

func oldestInstanceLeads(s *stage) {
	first := must(s.client.Register(s.ctx, s.root, []byte("first")))
	must(s.client.Register(s.ctx, s.root, []byte("second")))
	leader := must(s.other.Leader(s.ctx, s.root))
	require(leader != nil && string(leader.Data) == "first", "the leader is", leader)
	observer := must(s.other.ObserveLeader(s.ctx, s.root))
	is(first.Close(), nil)
	is(observer.Wait(s.ctx, func() bool { leader := observer.Leader(); return leader != nil && string(leader.Data) == "second" }), nil)
}

func registrationDataIsRestored(s *stage) {
	node := must(s.client.Register(s.ctx, s.root, []byte("address"))).Node()
	// The registration's first check of its znode must not be what finds the change.
	time.Sleep(500 * time.Millisecond)
	must(s.other.Set(s.ctx, node, []byte("overwritten")))
	for start := time.Now(); string(must(s.other.Get(s.ctx, node)).Data) != "address"; time.Sleep(50 * time.Millisecond) {
		require(time.Since(start) < outage, "the data was not restored")
	}
}

// proxy forwards TCP connections, and can discard their bytes.
type proxy struct {
	net.Listener
	dropsRequests, dropsResponses atomic.Bool
	mu                            sync.Mutex
	sockets                       []net.Conn
}

func startProxy(target string) *proxy {
	p := &proxy{Listener: must(net.Listen("tcp", "127.0.0.1:0"))}
	go func() {
		for {
			client, server := must(p.Accept()), must(net.Dial("tcp", target))
			p.mu.Lock()
			p.sockets = append(p.sockets, client, server)
			p.mu.Unlock()
			go forward(client, server, &p.dropsRequests)
			go forward(server, client, &p.dropsResponses)
		}
	}()
	return p
}

func forward(from, to net.Conn, drops *atomic.Bool) {
	defer to.Close()
	for buffer := make([]byte, 32<<10); ; {
		count, err := from.Read(buffer)
		if err != nil {
			return
		}
		if !drops.Load() {
			to.Write(buffer[:count])
		}
	}
}

func (p *proxy) partition() {
	p.dropsRequests.Store(true)
	p.dropsResponses.Store(true)
}

// reset closes all connections, and forwards the bytes of new ones.
func (p *proxy) reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, socket := range p.sockets {
		socket.Close()
	}
	p.sockets = nil
	p.dropsRequests.Store(false)
	p.dropsResponses.Store(false)
}

func must[T any](value T, err error) T {
	is(err, nil)
	return value
}

func failure[T any](_ T, err error) error { return err }

func is(err, expected error) {
	require(errors.Is(err, expected), "expected the error", expected, "but received", err)
}

func require(condition bool, message ...any) {
	if !condition {
		panic(strings.TrimSpace(fmt.Sprintln(message...)))
	}
}
