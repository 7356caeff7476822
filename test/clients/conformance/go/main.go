// Command conformance is the Go driver of the client conformance tests. ../README.md specifies its protocol.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"os/signal"
	"sync"
	"time"

	"grovekeeper.example/grove"
)

var (
	outputMu sync.Mutex
	// handles maps a request ID to the object that the request created.
	handles sync.Map
	// cancels maps the ID of a request in progress to its context.CancelFunc.
	cancels sync.Map
)

func main() {
	if len(os.Args) == 4 && os.Args[1] == "hold" {
		if err := hold(os.Args[2], os.Args[3]); !errors.Is(err, context.Canceled) {
			log.Fatal(err)
		}
		emit(object{"event": "interrupted"})
		os.Exit(130)
	}
	for input := json.NewDecoder(os.Stdin); ; {
		var r request
		if err := input.Decode(&r); err == io.EOF {
			break
		} else if err != nil {
			log.Fatal(err)
		}
		ctx, cancel := context.WithCancel(context.Background())
		cancels.Store(r.ID, cancel)
		go func() {
			defer cancels.Delete(r.ID)
			defer cancel()
			respond(ctx, &r)
		}()
	}
	for _, handle := range handles.Range {
		if c, ok := handle.(*client); ok {
			c.Close()
		}
	}
}

func respond(ctx context.Context, r *request) {
	if ms := max(r.TimeoutMs, r.ConnectTimeoutMs); ms > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(ms)*time.Millisecond)
		defer cancel()
	}
	switch result, err := dispatch(ctx, r); {
	case err != nil:
		emit(object{"id": r.ID, "error": encodeError(err)})
	case result == nil:
		emit(object{"id": r.ID, "result": object{}})
	default:
		emit(object{"id": r.ID, "result": result})
	}
}

func dispatch(ctx context.Context, r *request) (object, error) {
	switch {
	case r.Op == "connect":
		return connect(ctx, r)
	case r.Op == "cancel":
		if cancel, ok := cancels.Load(r.Request); ok {
			cancel.(context.CancelFunc)()
		}
		return nil, nil
	case r.Handle != nil:
		handle, _ := handles.Load(*r.Handle)
		return useHandle(handle, r)
	}
	c, _ := handles.Load(r.Client)
	return c.(*client).call(ctx, r)
}

func hold(options, path string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	var r request
	if err := json.Unmarshal([]byte(options), &r); err != nil {
		return err
	}
	c, err := open(ctx, &r)
	if err != nil {
		return err
	}
	defer c.Close()
	return c.WithLock(ctx, path, func(ctx context.Context, _ *grove.Lock) error {
		emit(object{"event": "held"})
		<-ctx.Done()
		return ctx.Err()
	})
}

func emit(message object) {
	outputMu.Lock()
	defer outputMu.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(message); err != nil {
		log.Fatal(err)
	}
}
