// Command go-client runs a closed loop with a Go client, and prints its calls per second and its CPU microseconds per call.
//
// Usage: go-client ENDPOINT read|write|watch COUNT SECONDS PATH [goroutines|pipeline|go-zookeeper]
//
// COUNT is the number of calls in flight. With watch, it is the number of idle watches, and the output is the CPU usage in
// percent of a core and the number of threads.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"runtime/pprof"
	"strconv"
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
)

func main() {
	if len(os.Args) < 6 {
		log.Fatal("usage: go-client ENDPOINT read|write|watch COUNT SECONDS PATH [goroutines|pipeline|go-zookeeper]")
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
	if operation == "watch" {
		fmt.Println(100*cpu/seconds, pprof.Lookup("threadcreate").Count())
	} else {
		fmt.Println(done/seconds, 1e6*cpu/done)
	}
}

func startZooKeeper(endpoint, operation string, count int, path string) {
	conn, _, err := zk.Connect([]string{endpoint}, 10*time.Second, zk.WithLogInfo(false))
	must(0, err)
	loop(count, func() {
		if operation == "write" {
			must(conn.Set(path, data, -1))
		} else {
			_, stat, err := conn.Get(path)
			must(stat, err)
		}
	})
}

func startGrove(endpoint, operation string, count int, path string, isPipelined bool) {
	client := must(grove.Connect(ctx, grove.Config{Endpoints: []string{endpoint}}))
	switch {
	case operation == "watch":
		for i := range count {
			go must(client.Watch(ctx, fmt.Sprint(path, "/", i))).Next(ctx)
		}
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

func loop(goroutines int, call func()) {
	for range goroutines {
		go func() {
			for {
				call()
				calls.Add(1)
			}
		}()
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
