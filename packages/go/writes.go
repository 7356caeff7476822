package grove

import (
	"context"

	pb "grovekeeper.example/grove/grovev1"
)

// mzxidFeatureLevel is the first feature level at which every replica honors DeleteRequest.expected_mzxid.
const mzxidFeatureLevel = 4

// Create creates a znode and returns it. The returned path includes the suffix of a [Sequential] znode. It fails with
// [ErrNodeExists] if the znode exists, and with [ErrNoNode] if its parent does not; see [Parents].
func (c *Client) Create(ctx context.Context, path string, data []byte, opts ...CreateOption) (Node, error) {
	o := collect(opts)
	if err := o.validate(path); err != nil {
		return Node{}, err
	}
	r, err := write(ctx, c, path, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.CreateResponse, error) {
		return conn.tree.Create(ctx, createRequest(path, data, o, o.session.attach(call)))
	})
	if err != nil {
		return Node{}, err
	}
	return decodeNode(r.Path, data, r.Stat), nil
}

func createRequest(path string, data []byte, o *options, call *pb.CallOptions) *pb.CreateRequest {
	return &pb.CreateRequest{
		Path: path, Data: data, Kind: o.nodeKind, Sequential: o.sequential, TtlMs: o.ttl.Milliseconds(),
		Acl: o.acl, Parents: o.parents, Call: call,
	}
}

// Set replaces the data of an existing znode and returns its new Stat.
func (c *Client) Set(ctx context.Context, path string, data []byte, opts ...VersionOption) (Stat, error) {
	version := collect(opts).version
	r, err := write(ctx, c, path, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.SetDataResponse, error) {
		return conn.tree.SetData(ctx, &pb.SetDataRequest{Path: path, Data: data, Version: version, Call: call})
	})
	return decodeStat(r.GetStat()), err
}

// PutResult is the result of [Client.Put].
type PutResult struct {
	// Stat is the znode's metadata after the write.
	Stat Stat
	// Created is true if the znode did not exist.
	Created bool
}

// Put replaces the data of a znode, or creates a persistent znode, in one write. It requires feature level 4.
func (c *Client) Put(ctx context.Context, path string, data []byte, opts ...PutOption) (PutResult, error) {
	return c.put(ctx, path, data, collect(opts))
}

func (c *Client) put(ctx context.Context, path string, data []byte, o *options) (PutResult, error) {
	if err := o.validate(path); err != nil {
		return PutResult{}, err
	}
	r, err := write(ctx, c, path, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.PutResponse, error) {
		return conn.tree.Put(ctx, &pb.PutRequest{Path: path, Data: data, Acl: o.acl, Parents: o.parents, ExpectedMzxid: o.mzxid, Call: call})
	})
	return PutResult{Stat: decodeStat(r.GetStat()), Created: r.GetCreated()}, err
}

// Update is a compare-and-set loop. It reads a znode, stores the result of fn if the znode has not changed meanwhile,
// and otherwise starts again, until ctx ends. fn can therefore run several times. Its argument is nil only if the znode
// does not exist, in which case Update creates it. If fn fails, Update writes nothing and returns that error. It
// requires feature level 4.
func (c *Client) Update(ctx context.Context, path string, fn func(current []byte) ([]byte, error), opts ...NewNodeOption) (Node, error) {
	o := collect(opts)
	for conflicts := 0; ; conflicts++ {
		current, err := c.Get(ctx, path, Linearizable())
		switch {
		case err == nil:
			IfMzxid(current.Stat.Mzxid).apply(o)
		case codeOf(err) == ErrNoNode:
			IfAbsent().apply(o)
		default:
			return Node{}, err
		}
		data, err := fn(current.Data)
		if err != nil {
			return Node{}, err
		}
		result, err := c.put(ctx, path, data, o)
		if err == nil {
			return Node{Path: path, Data: data, Stat: result.Stat}, nil
		}
		if codeOf(err) != ErrBadVersion {
			return Node{}, err
		}
		sleep(ctx, backoff(conflicts)/4)
	}
}

// Delete deletes a znode. It fails with [ErrNotEmpty] if the znode has children, unless it is [Recursive]. A recursive
// delete is atomic, and limited to 10,000 znodes.
func (c *Client) Delete(ctx context.Context, path string, opts ...DeleteOption) error {
	o := collect(opts)
	_, err := write(ctx, c, path, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.DeleteResponse, error) {
		if o.mzxid != nil {
			if err := conn.requireMzxidSupport(ctx, path); err != nil {
				return nil, err
			}
		}
		return conn.tree.Delete(ctx, deleteRequest(path, o, call))
	})
	return err
}

func deleteRequest(path string, o *options, call *pb.CallOptions) *pb.DeleteRequest {
	return &pb.DeleteRequest{Path: path, Version: o.version, Subtree: o.recursive, ExpectedMzxid: o.mzxid, Call: call}
}

// requireMzxidSupport prevents a conditional delete from reaching a replica that would ignore the condition.
func (c *connection) requireMzxidSupport(ctx context.Context, path string) error {
	if c.info.FeatureLevel >= mzxidFeatureLevel {
		return nil
	}
	info, err := c.tree.GetServerInfo(ctx, &pb.GetServerInfoRequest{})
	if err != nil || info.FeatureLevel >= mzxidFeatureLevel {
		return err
	}
	return newError(ErrUnimplemented, path, "IfMzxid requires feature level %d, but the cluster is at level %d; raise the level or use IfVersion",
		mzxidFeatureLevel, info.FeatureLevel)
}

// AdvanceSequence raises the number that the znode's next sequential child gets. It requires ADMIN and feature level 4.
func (c *Client) AdvanceSequence(ctx context.Context, path string, next int32) (Stat, error) {
	r, err := write(ctx, c, path, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.AdvanceSequenceResponse, error) {
		return conn.tree.AdvanceSequence(ctx, &pb.AdvanceSequenceRequest{Path: path, Next: next, Call: call})
	})
	return decodeStat(r.GetStat()), err
}
