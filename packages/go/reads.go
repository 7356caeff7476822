package grove

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"

	pb "grovekeeper.example/grove/grovev1"
)

const defaultPageSize = 10_000

// Get returns a znode. It fails with [ErrNoNode] if the znode does not exist.
func (c *Client) Get(ctx context.Context, path string, opts ...ReadOption) (Node, error) {
	return c.blocking().Get(ctx, path, opts...).waitRetrying()
}

// Get starts [Client.Get].
func (p Pipeline) Get(ctx context.Context, path string, opts ...ReadOption) *Pending[Node] {
	request := &pb.GetDataRequest{Path: path}
	return start(ctx, p, operation{path: path, request: request, options: readOnlyOptions(opts)}, func(answer *pb.Answer) Node {
		return decodeNode(path, answer.GetGetData().GetData(), answer.GetGetData().GetStat())
	})
}

// Exists returns the Stat of a znode, or nil if the znode does not exist.
func (c *Client) Exists(ctx context.Context, path string, opts ...ReadOption) (*Stat, error) {
	return c.blocking().Exists(ctx, path, opts...).waitRetrying()
}

// Exists starts [Client.Exists].
func (p Pipeline) Exists(ctx context.Context, path string, opts ...ReadOption) *Pending[*Stat] {
	request := &pb.ExistsRequest{Path: path}
	return start(ctx, p, operation{path: path, request: request, options: readOnlyOptions(opts), allowsMissing: true}, func(answer *pb.Answer) *Stat {
		if answer.Code != 0 {
			return nil
		}
		return new(decodeStat(answer.GetExists().GetStat()))
	})
}

// Children returns the sorted names of a znode's children. It reads them in pages, so a child that is created or deleted
// during the call may or may not be listed.
func (c *Client) Children(ctx context.Context, path string, opts ...ReadOption) ([]string, error) {
	names := []string{}
	for page, err := range c.childPages(ctx, &pb.GetChildrenRequest{Path: path}, readOnlyOptions(opts)) {
		if err != nil {
			return nil, err
		}
		names = append(names, page.Children...)
	}
	slices.Sort(names)
	return names, nil
}

// ChildNodes iterates over a znode's children with their data, unsorted. It holds one page in memory at a time. An error
// ends the iteration.
func (c *Client) ChildNodes(ctx context.Context, path string, opts ...ReadOption) iter.Seq2[Node, error] {
	return func(yield func(Node, error) bool) {
		for page, err := range c.childPages(ctx, &pb.GetChildrenRequest{Path: path, WithData: true, WithStat: true}, readOnlyOptions(opts)) {
			if err != nil {
				yield(Node{}, err)
				return
			}
			for _, child := range page.Entries {
				if !yield(decodeNode(childPrefix(path)+child.Name, child.Data, child.Stat), nil) {
					return
				}
			}
		}
	}
}

func childPrefix(path string) string { return strings.TrimSuffix(path, "/") + "/" }

// childPages reads the pages of a listing. It modifies request, so the result can be iterated only once.
func (c *Client) childPages(ctx context.Context, request *pb.GetChildrenRequest, o *options) iter.Seq2[*pb.GetChildrenResponse, error] {
	return func(yield func(*pb.GetChildrenResponse, error) bool) {
		request.PageSize = cmp.Or(o.pageSize, defaultPageSize)
		for {
			answer, err := c.read(ctx, request.Path, o, request)
			page := answer.GetGetChildren()
			if request.PageToken = page.GetNextPageToken(); !yield(page, err) || len(request.PageToken) == 0 {
				return
			}
		}
	}
}

// CountDescendants returns the number of znodes below a znode.
func (c *Client) CountDescendants(ctx context.Context, path string, opts ...ReadOption) (int64, error) {
	request := &pb.GetAllChildrenNumberRequest{Path: path}
	answer, err := c.read(ctx, path, readOnlyOptions(opts), request)
	return answer.GetGetAllChildrenNumber().GetCount(), err
}

// Subtree is the result of [Client.GetSubtree].
type Subtree struct {
	// Nodes contains the root and its descendants, each parent before its children. It is empty if the root does not
	// exist.
	Nodes []Node
	// Cursor is the position from which a recursive watch reports every change that Nodes may lack. The watch can also
	// report changes that Nodes already shows.
	Cursor Cursor
}

// GetSubtree returns a znode and its descendants. A large subtree is read in pages, so the result is not an atomic
// snapshot. To keep a subtree up to date, use [Client.Cache].
func (c *Client) GetSubtree(ctx context.Context, path string, opts ...ReadOption) (Subtree, error) {
	return c.listSubtree(ctx, &pb.GetSubtreeRequest{Path: path}, readOnlyOptions(opts))
}

// listSubtree reads all pages. It modifies request.
func (c *Client) listSubtree(ctx context.Context, request *pb.GetSubtreeRequest, o *options) (Subtree, error) {
	var subtree Subtree
	request.PageSize = o.pageSize
	for {
		answer, err := c.read(ctx, request.Path, o, request)
		if err != nil {
			return Subtree{}, err
		}
		page := answer.GetGetSubtree()
		subtree.Cursor = page.GetCursor()
		for _, node := range page.GetNodes() {
			subtree.Nodes = append(subtree.Nodes, decodeNode(node.Path, node.Data, node.Stat))
		}
		if request.PageToken = page.GetNextPageToken(); len(request.PageToken) == 0 {
			return subtree, nil
		}
	}
}

// Sync makes later reads of this client see every write that completed before the call.
func (c *Client) Sync(ctx context.Context) error {
	_, err := c.read(ctx, "", &options{needsLeader: true}, &pb.SyncRequest{Path: "/"})
	return err
}
