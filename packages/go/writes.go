package grove

import (
	"context"
	"math/rand/v2"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Create creates a znode and returns it. The returned path includes the suffix of a [Sequential] znode. It fails with
// [ErrNodeExists] if the znode exists, and with [ErrNoNode] if its parent does not; see [Parents].
func (c *Client) Create(ctx context.Context, path string, data []byte, opts ...CreateOption) (Node, error) {
	return c.blocking().Create(ctx, path, data, opts...).waitRetrying()
}

// Create starts [Client.Create].
func (p Pipeline) Create(ctx context.Context, path string, data []byte, opts ...CreateOption) *Pending[Node] {
	o := readOnlyOptions(opts)
	request := createRequest(path, data, o)
	return start(ctx, p, operation{path: path, request: request, options: o, isWrite: true}, func(answer *pb.Answer) Node {
		return decodeNode(answer.GetCreate().GetPath(), data, answer.GetCreate().GetStat())
	})
}

func createRequest(path string, data []byte, o *options) *pb.CreateRequest {
	return &pb.CreateRequest{
		Path: path, Data: data, Kind: o.nodeKind, Sequential: o.sequential, TtlMs: o.ttl.Milliseconds(), Acl: o.acl, Parents: o.parents,
		ForRecipe: o.forRecipe,
	}
}

// Set replaces the data of an existing znode and returns its new Stat.
func (c *Client) Set(ctx context.Context, path string, data []byte, opts ...VersionOption) (Stat, error) {
	return c.blocking().Set(ctx, path, data, opts...).waitRetrying()
}

// Set starts [Client.Set].
func (p Pipeline) Set(ctx context.Context, path string, data []byte, opts ...VersionOption) *Pending[Stat] {
	o := readOnlyOptions(opts)
	request := &pb.SetDataRequest{Path: path, Data: data, Version: o.version}
	return start(ctx, p, operation{path: path, request: request, options: o, isWrite: true}, func(answer *pb.Answer) Stat {
		return decodeStat(answer.GetSetData().GetStat())
	})
}

// PutResult is the result of [Client.Put].
type PutResult struct {
	// Stat is the znode's metadata after the write.
	Stat Stat
	// Created is true if the znode did not exist.
	Created bool
}

// Put replaces the data of a znode, or creates a persistent znode, in one write.
func (c *Client) Put(ctx context.Context, path string, data []byte, opts ...PutOption) (PutResult, error) {
	return c.blocking().Put(ctx, path, data, opts...).waitRetrying()
}

// Put starts [Client.Put].
func (p Pipeline) Put(ctx context.Context, path string, data []byte, opts ...PutOption) *Pending[PutResult] {
	return p.put(ctx, path, data, readOnlyOptions(opts))
}

func (p Pipeline) put(ctx context.Context, path string, data []byte, o *options) *Pending[PutResult] {
	put := &pb.PutRequest{Path: path, Data: data, Acl: o.acl, Parents: o.parents, ExpectedMzxid: o.mzxid}
	op := operation{path: path, request: put, options: o, isWrite: true}
	return start(ctx, p, op, func(answer *pb.Answer) PutResult {
		return PutResult{Stat: decodeStat(answer.GetPut().GetStat()), Created: answer.GetPut().GetCreated()}
	})
}

// Update is a compare-and-set loop. It reads a znode, stores the result of fn if the znode has not changed meanwhile,
// and otherwise starts again, until ctx ends. fn can therefore run several times. Its argument is nil only if the znode
// does not exist, in which case Update creates it. If fn fails, Update writes nothing and returns that error.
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
		result, err := c.blocking().put(ctx, path, data, o).waitRetrying()
		if err == nil {
			return Node{Path: path, Data: data, Stat: result.Stat}, nil
		}
		if codeOf(err) != ErrBadVersion {
			return Node{}, err
		}
		// The limit quadruples, so that ten times as many contenders cost each of them fewer than two further attempts.
		sleep(ctx, rand.N(4*time.Millisecond<<min(2*conflicts, 8)))
	}
}

// Delete deletes a znode. It fails with [ErrNotEmpty] if the znode has children, unless it is [Recursive]. A recursive
// delete is atomic, and limited to 10,000 znodes. It fails with [ErrNotEmpty] if the subtree contains a live lock node; see
// [BreakLocks].
func (c *Client) Delete(ctx context.Context, path string, opts ...DeleteOption) error {
	_, err := c.blocking().Delete(ctx, path, opts...).waitRetrying()
	return err
}

// Delete starts [Client.Delete]. The result is the number of znodes deleted.
func (p Pipeline) Delete(ctx context.Context, path string, opts ...DeleteOption) *Pending[int] {
	o := readOnlyOptions(opts)
	request := deleteRequest(path, o)
	op := operation{path: path, request: request, options: o, isWrite: true}
	return start(ctx, p, op, func(answer *pb.Answer) int { return int(answer.GetDelete().GetDeleted()) })
}

func deleteRequest(path string, o *options) *pb.DeleteRequest {
	return &pb.DeleteRequest{Path: path, Version: o.version, Subtree: o.recursive, BreakLocks: o.breakLocks, ExpectedMzxid: o.mzxid}
}

// AdvanceSequence raises the number that the znode's next sequential child gets. It requires ADMIN.
func (c *Client) AdvanceSequence(ctx context.Context, path string, next int32) (Stat, error) {
	request := &pb.AdvanceSequenceRequest{Path: path, Next: next}
	answer, err := c.write(ctx, operation{path: path, request: request})
	return decodeStat(answer.GetAdvanceSequence().GetStat()), err
}
