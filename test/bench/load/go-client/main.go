// Command go-client runs a closed loop with Grove's Go package, and prints the number of calls per second.
//
// Usage: go-client ENDPOINT read|write CONCURRENCY SECONDS PATH
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"grovekeeper.example/grove"
)

const warmUp = 300 * time.Millisecond

func main() {
	if len(os.Args) != 6 {
		log.Fatal("usage: go-client ENDPOINT read|write CONCURRENCY SECONDS PATH")
	}
	concurrency, err := strconv.Atoi(os.Args[3])
	check(err)
	duration, err := time.ParseDuration(os.Args[4] + "s")
	check(err)
	ctx := context.Background()
	client, err := grove.Connect(ctx, grove.Config{Endpoints: []string{os.Args[1]}})
	check(err)
	var calls atomic.Int64
	for range concurrency {
		go loop(ctx, client, os.Args[2] == "write", os.Args[5], &calls)
	}
	time.Sleep(warmUp)
	before, start := calls.Load(), time.Now()
	time.Sleep(duration)
	fmt.Println(float64(calls.Load()-before) / time.Since(start).Seconds())
}

func loop(ctx context.Context, client *grove.Client, writes bool, path string, calls *atomic.Int64) {
	data := make([]byte, 100)
	for {
		var err error
		if writes {
			_, err = client.Set(ctx, path, data)
		} else {
			_, err = client.Get(ctx, path)
		}
		check(err)
		calls.Add(1)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
