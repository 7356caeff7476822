// Package lock implements a distributed lock with only the generated gRPC stubs.
package lock

import (
	"context"
	"crypto/rand"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"grove/recipes/grove"
)

// With runs work under the lock, unless it returns an error. work should check held before each step and pass on the fencing token.
// kind 0 is an exclusive lock; data is visible to other clients.
func With(replicas []grove.RecipeServiceClient, path string, kind grove.HoldKind, data []byte, work func(held func() bool, token int64)) (err error) {
	place, done, start, until := &grove.HoldRequest{Path: path, Id: rand.Text(), Kind: kind, Data: data}, make(chan bool), time.Now(), new(atomic.Int64)
	held := func() bool { return int64(time.Since(start)) < until.Load() }
	for next, answer := 0, new(grove.HoldResponse); !place.Release || held() && answer.GetState() != grove.HoldState_HOLD_STATE_LOST; next++ {
		select {
		case place.Release = <-done:
		case <-time.After(time.Duration(min(next, 20)) * 10 * time.Millisecond):
		}
		sent := int64(time.Since(start))
		ctx, cancel := context.WithTimeout(context.Background(), 1500*time.Millisecond)
		answer, err = replicas[next%len(replicas)].Hold(ctx, place)
		cancel()
		if code := status.Code(err); place.Token == 0 && (code == codes.InvalidArgument || code == codes.PermissionDenied) {
			return err
		}
		until.Store(max(until.Load(), sent+int64(answer.GetValidMs())*1e6))
		if place.Token == 0 && held() {
			place.Token, next = answer.Token, 20 // renew it five times a second
			go func() { work(held, place.Token); done <- true }()
		} else if place.Token == 0 && answer.GetState() == grove.HoldState_HOLD_STATE_LOST {
			place.Id = rand.Text() // rejoin the queue
		}
	}
	return nil
}
