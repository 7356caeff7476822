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
	r, err := read(ctx, c, path, collect(opts), func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.GetDataResponse, error) {
		return conn.tree.GetData(ctx, &pb.GetDataRequest{Path: path, Call: call})
	})
	if err != nil {
		return Node{}, err
	}
	return decodeNode(path, r.Data, r.Stat), nil
}

// Exists returns the Stat of a znode, or nil if the znode does not exist.
func (c *Client) Exists(ctx context.Context, path string, opts ...ReadOption) (*Stat, error) {
	r, err := read(ctx, c, path, collect(opts), func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.ExistsResponse, error) {
		return conn.tree.Exists(ctx, &pb.ExistsRequest{Path: path, Call: call})
	})
	if codeOf(err) == ErrNoNode {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return new(decodeStat(r.Stat)), nil
}

// Children returns the sorted names of a znode's children. It reads them in pages, so a child that is created or deleted
// during the call may or may not be listed.
func (c *Client) Children(ctx context.Context, path string, opts ...ReadOption) ([]string, error) {
	names := []string{}
	for page, err := range c.childPages(ctx, path, false, collect(opts)) {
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
		for page, err := range c.childPages(ctx, path, true, collect(opts)) {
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

func (c *Client) childPages(ctx context.Context, path string, withData bool, o *options) iter.Seq2[*pb.GetChildrenResponse, error] {
	return func(yield func(*pb.GetChildrenResponse, error) bool) {
		var token []byte
		for {
			page, err := read(ctx, c, path, o, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.GetChildrenResponse, error) {
				return conn.tree.GetChildren(ctx, &pb.GetChildrenRequest{
					Path: path, PageSize: cmp.Or(o.pageSize, defaultPageSize), PageToken: token,
					WithData: withData, WithStat: withData, Call: call,
				})
			})
			if token = page.GetNextPageToken(); !yield(page, err) || len(token) == 0 {
				return
			}
		}
	}
}

// CountDescendants returns the number of znodes below a znode.
func (c *Client) CountDescendants(ctx context.Context, path string, opts ...ReadOption) (int64, error) {
	r, err := read(ctx, c, path, collect(opts), func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.GetAllChildrenNumberResponse, error) {
		return conn.tree.GetAllChildrenNumber(ctx, &pb.GetAllChildrenNumberRequest{Path: path, Call: call})
	})
	return r.GetCount(), err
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
	subtree, _, err := c.listSubtree(ctx, &pb.GetSubtreeRequest{Path: path}, collect(opts))
	return subtree, err
}

// listSubtree reads all pages, and also returns the zxid of the last one. It modifies request.
func (c *Client) listSubtree(ctx context.Context, request *pb.GetSubtreeRequest, o *options) (Subtree, int64, error) {
	var subtree Subtree
	request.PageSize = o.pageSize
	for {
		page, err := read(ctx, c, request.Path, o, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.GetSubtreeResponse, error) {
			request.Call = call
			return conn.tree.GetSubtree(ctx, request)
		})
		if err != nil {
			return Subtree{}, 0, err
		}
		subtree.Cursor = page.Cursor
		for _, node := range page.Nodes {
			subtree.Nodes = append(subtree.Nodes, decodeNode(node.Path, node.Data, node.Stat))
		}
		if request.PageToken = page.NextPageToken; len(request.PageToken) == 0 {
			return subtree, page.Zxid, nil
		}
	}
}

// Sync makes later reads of this client see every write that completed before the call.
func (c *Client) Sync(ctx context.Context) error {
	_, err := read(ctx, c, "", &options{}, func(ctx context.Context, conn *connection, call *pb.CallOptions) (*pb.SyncResponse, error) {
		return conn.tree.Sync(ctx, &pb.SyncRequest{Path: "/", Call: call})
	})
	return err
}
