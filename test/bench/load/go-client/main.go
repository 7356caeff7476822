// Command go-client runs a closed loop with a Go client, and prints its calls per second and its CPU microseconds per call.
//
// Usage: go-client ENDPOINT read|write|lock|watch|idle-lock COUNT SECONDS PATH [goroutines|pipeline|go-zookeeper]
//
// COUNT is the number of calls in flight. With lock, a call acquires and releases PATH-lock. With watch and idle-lock, COUNT is
// the number of idle watches or held locks, and the output is the CPU usage in percent of a core and the number of threads.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"runtime/pprof"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/go-zookeeper/zk"

	"grovekeeper.example/grove"
)

const warmUp = 500 * time.Millisecond

var (
	ctx   = context.Background()
	data  = make([]byte, 100)
	calls atomic.Int64

	loops      sync.WaitGroup
	isStopping atomic.Bool
)

func main() {
	if len(os.Args) < 6 {
		log.Fatal("usage: go-client ENDPOINT read|write|lock|watch|idle-lock COUNT SECONDS PATH [goroutines|pipeline|go-zookeeper]")
	}
	endpoint, operation, path, library := os.Args[1], os.Args[2], os.Args[5], append(os.Args, "")[6]
	count, duration := must(strconv.Atoi(os.Args[3])), must(time.ParseDuration(os.Args[4]+"s"))
	if library == "go-zookeeper" {
		startZooKeeper(endpoint, operation, count, path)
	} else {
		startGrove(endpoint, operation, count, path, library == "pipeline")
	}
	time.Sleep(warmUp)
	callsBefore, cpuBefore, start := calls.Load(), cpuSeconds(), time.Now()
	time.Sleep(duration)
	done, cpu, seconds := float64(calls.Load()-callsBefore), cpuSeconds()-cpuBefore, time.Since(start).Seconds()
	if operation == "watch" || operation == "idle-lock" {
		fmt.Println(100*cpu/seconds, pprof.Lookup("threadcreate").Count())
	} else {
		fmt.Println(done/seconds, 1e6*cpu/done)
	}
	// A lock node that is left behind would block the next run until its session expires.
	if operation == "lock" {
		isStopping.Store(true)
		loops.Wait()
	}
}

func startZooKeeper(endpoint, operation string, count int, path string) {
	conn, _, err := zk.Connect([]string{endpoint}, 10*time.Second, zk.WithLogInfo(false))
	must(0, err)
	// go-zookeeper creates a missing lock path as a persistent znode.
	acl := zk.WorldACL(zk.PermAll)
	switch operation {
	case "idle-lock":
		for i := range count {
			must(0, zk.NewLock(conn, idleLockPath(path, i), acl).Lock())
		}
	case "lock":
		loop(count, func() {
			lock := zk.NewLock(conn, path+"-lock", acl)
			must(0, lock.Lock())
			must(0, lock.Unlock())
		})
	case "write":
		loop(count, func() { must(conn.Set(path, data, -1)) })
	default:
		loop(count, func() {
			_, stat, err := conn.Get(path)
			must(stat, err)
		})
	}
}

func startGrove(endpoint, operation string, count int, path string, isPipelined bool) {
	client := must(grove.Connect(ctx, grove.Config{Endpoints: []string{endpoint}}))
	switch {
	case operation == "watch":
		for i := range count {
			go must(client.Watch(ctx, fmt.Sprint(path, "/", i))).Next(ctx)
		}
	case operation == "idle-lock":
		for i := range count {
			must(client.Lock(ctx, idleLockPath(path, i)))
		}
	case operation == "lock":
		// A container would be deleted between two locks.
		if _, err := client.Create(ctx, path+"-lock", nil); !errors.Is(err, grove.ErrNodeExists) {
			must(0, err)
		}
		loop(count, func() { must(0, must(client.Lock(ctx, path+"-lock")).Unlock()) })
	case isPipelined && operation == "write":
		go pipeline(count, func() *grove.Pending[grove.Stat] { return client.Pipeline().Set(ctx, path, data) })
	case isPipelined:
		go pipeline(count, func() *grove.Pending[grove.Node] { return client.Pipeline().Get(ctx, path) })
	case operation == "write":
		loop(count, func() { must(client.Set(ctx, path, data)) })
	default:
		loop(count, func() { must(client.Get(ctx, path)) })
	}
}

// idleLockPath differs between runs, because the locks of an earlier run last until its session expires.
func idleLockPath(path string, index int) string {
	return fmt.Sprint(path, "-idle-", os.Getpid(), "/", index)
}

func loop(goroutines int, call func()) {
	for range goroutines {
		loops.Go(func() {
			for !isStopping.Load() {
				call()
				calls.Add(1)
			}
		})
	}
}

func pipeline[T any](count int, start func() *grove.Pending[T]) {
	inFlight := make([]*grove.Pending[T], count)
	for i := 0; ; i = (i + 1) % count {
		if inFlight[i] != nil {
			must(inFlight[i].Wait())
			calls.Add(1)
		}
		inFlight[i] = start()
	}
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
