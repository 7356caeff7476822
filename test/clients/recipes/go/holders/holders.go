// Package holders lists the holders of a path, such as service instances or the leader.
package holders

import (
	"context"
	"iter"
	"time"

	"grove/recipes/grove"
)

// Of yields the full list immediately, on each change, and every few seconds. limit caps its
// length; 0 means no limit.
func Of(replicas []grove.RecipeServiceClient, path string, limit int32) iter.Seq[[]*grove.Holder] {
	return func(yield func([]*grove.Holder) bool) {
		for next := 0; ; next++ {
			// The timeout triggers a failover if the replica hangs. The next stream starts with the current
			// list.
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			stream, err := replicas[next%len(replicas)].FollowHolders(ctx, &grove.FollowHoldersRequest{Path: path, Limit: limit})
			for err == nil {
				var list *grove.FollowHoldersResponse
				if list, err = stream.Recv(); err == nil && !yield(list.Holders) {
					cancel()
					return
				}
			}
			cancel()
			time.Sleep(50 * time.Millisecond)
		}
	}
}
