package grove_test

import (
	"context"
	"errors"
	"log"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"grovekeeper.example/grove/grovetest"
)

var replica *grovetest.Replica

// TestMain starts the shared replica, and fails if the tests leave a goroutine of the client or of gRPC behind.
func TestMain(m *testing.M) {
	replica = must(grovetest.Launch(context.Background(), grovetest.Options{Settings: map[string]string{"session-timeout-min-ms": "500"}}))
	code := m.Run()
	replica.Stop()
	var stacks string
	clean := poll(func() bool {
		buffer := make([]byte, 1<<20)
		stacks = string(buffer[:runtime.Stack(buffer, true)])
		return !strings.Contains(stacks, "grovekeeper.example/grove.") && !strings.Contains(stacks, "google.golang.org/grpc")
	})
	if !clean {
		log.Fatalf("leaked goroutines:\n%s", stacks)
	}
	os.Exit(code)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }

func expect(t *testing.T, err error, targets ...error) {
	t.Helper()
	for _, target := range targets {
		if !errors.Is(err, target) {
			t.Fatalf("got %v, want %v", err, target)
		}
	}
}

func poll(condition func() bool) bool {
	for deadline := time.Now().Add(15 * time.Second); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

func eventually(t *testing.T, condition func() bool) {
	t.Helper()
	if !poll(condition) {
		t.Fatal("the condition did not become true")
	}
}

func within(t *testing.T, limit time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	return ctx
}
