// Package settings follows live configuration stored in the children of a znode.
package settings

import (
	"context"
	"iter"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"grove/recipes/grove"
)

// Of yields names and data immediately, on each change, and every few seconds, never going back in
// time. While path does not exist, the last state remains valid. It stops on a permanent error,
// such as a missing permission.
func Of(replicas []grove.CoordinationServiceClient, path string) iter.Seq2[map[string]string, error] {
	return func(yield func(map[string]string, error) bool) {
		seen := &grove.CallOptions{}
		for next := 0; ; next++ {
			err := follow(replicas[next%len(replicas)], path, seen, yield)
			if code := status.Code(err); err == nil || code == codes.InvalidArgument || code == codes.PermissionDenied {
				if err != nil {
					yield(nil, err)
				}
				return
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
}

// follow returns nil if the consumer stops iterating.
func follow(replica grove.CoordinationServiceClient, path string, seen *grove.CallOptions, yield func(map[string]string, error) bool) error {
	// The timeout fails over from a hung replica. The next stream starts with the current state.
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	stream, err := replica.Watch(ctx, &grove.WatchRequest{Path: path, Recursive: true, Call: seen})
	if err != nil {
		return err
	}
	for {
		news, err := stream.Recv()
		if err != nil {
			return err
		}
		seen.MinZxid = max(seen.MinZxid, news.Zxid)
		answer, err := replica.GetChildren(ctx, &grove.GetChildrenRequest{Path: path, WithData: true, Call: seen})
		if err != nil {
			return err
		}
		seen.MinZxid = answer.Zxid
		now := map[string]string{}
		for _, each := range answer.Entries {
			now[each.Name] = string(each.Data)
		}
		if !yield(now, nil) {
			return nil
		}
	}
}
