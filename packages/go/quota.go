package grove

import (
	"context"

	pb "grovekeeper.example/grove/grovev1"
)

// Quota limits the size of a subtree, including its root. A limit of 0 means unlimited.
type Quota struct {
	// CountHard and BytesHard make a write that would exceed them fail with [ErrQuotaExceeded].
	CountHard, BytesHard int64
	// CountSoft and BytesSoft only cause a warning on the server.
	CountSoft, BytesSoft int64
}

// QuotaUsage is a quota and its current usage.
type QuotaUsage struct {
	Quota
	// Path is the root of the subtree.
	Path string
	// Count and Bytes are the current number of znodes and their total data size.
	Count, Bytes int64
}

// SetQuota replaces all limits of a subtree.
func (c *Client) SetQuota(ctx context.Context, path string, quota Quota) error {
	limits := &pb.Quota{CountHard: quota.CountHard, BytesHard: quota.BytesHard, CountSoft: quota.CountSoft, BytesSoft: quota.BytesSoft}
	request := &pb.SetQuotaRequest{Path: path, Quota: limits}
	_, err := c.write(ctx, operation{path: path, request: request})
	return err
}

// RemoveQuota removes the limits of a subtree.
func (c *Client) RemoveQuota(ctx context.Context, path string) error {
	request := &pb.RemoveQuotaRequest{Path: path}
	_, err := c.write(ctx, operation{path: path, request: request})
	return err
}

// ListQuotas returns the quotas on a path, its ancestors and its descendants, sorted by path.
func (c *Client) ListQuotas(ctx context.Context, path string, opts ...ReadOption) ([]QuotaUsage, error) {
	answer, err := c.read(ctx, path, collect(opts), &pb.ListQuotasRequest{Path: path})
	var quotas []QuotaUsage
	for _, use := range answer.GetListQuotas().GetQuotas() {
		q := use.Quota
		limits := Quota{max(q.GetCountHard(), 0), max(q.GetBytesHard(), 0), max(q.GetCountSoft(), 0), max(q.GetBytesSoft(), 0)}
		quotas = append(quotas, QuotaUsage{Quota: limits, Path: use.Path, Count: use.Count, Bytes: use.Bytes})
	}
	return quotas, err
}
