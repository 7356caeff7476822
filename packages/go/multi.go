package grove

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	pb "grovekeeper.example/grove/grovev1"
)

// Op is one operation of a [Client.Multi] or [Client.MultiRead]. Create it with a function such as [OpCreate].
type Op struct {
	path    string
	part    *pb.MultiPart
	options *options
}

// Result is the result of an [Op]. Fields that the operation does not produce are zero.
type Result struct {
	// Node is the affected znode. After a create, its path includes the suffix of a sequential znode.
	Node
	// Children contains the unsorted names that [OpChildren] read.
	Children []string
	// Err is the error of this read in a [Client.MultiRead].
	Err error
}

// OpCreate creates a znode, like [Client.Create].
func OpCreate(path string, data []byte, opts ...CreateOption) Op {
	o := collect(opts)
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_Create{Create: createRequest(path, data, o)}}, o}
}

// OpSet replaces a znode's data, like [Client.Set].
func OpSet(path string, data []byte, opts ...VersionOption) Op {
	o := collect(opts)
	request := &pb.SetDataRequest{Path: path, Data: data, Version: o.version}
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_SetData{SetData: request}}, o}
}

// OpDelete deletes a znode, like [Client.Delete].
func OpDelete(path string, opts ...DeleteOption) Op {
	o := collect(opts)
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_Delete{Delete: deleteRequest(path, o)}}, o}
}

// OpCheck requires that a znode exists and, with [IfVersion], has that version.
func OpCheck(path string, opts ...VersionOption) Op {
	o := collect(opts)
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_Check{Check: &pb.CheckRequest{Path: path, Version: o.version}}}, o}
}

// OpCheckAbsent requires that a znode does not exist.
func OpCheckAbsent(path string) Op {
	request := &pb.CheckNotExistsRequest{Path: path}
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_CheckNotExists{CheckNotExists: request}}, &options{}}
}

// OpGet reads a znode's data and Stat.
func OpGet(path string) Op {
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_GetData{GetData: &pb.GetDataRequest{Path: path}}}, &options{}}
}

// OpChildren reads the names of a znode's children, without pagination.
func OpChildren(path string) Op {
	request := &pb.GetChildrenRequest{Path: path}
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_GetChildren{GetChildren: request}}, &options{}}
}

// OpStat reads a znode's Stat. It fails with [ErrNoNode] if the znode does not exist.
func OpStat(path string) Op {
	return Op{path, &pb.MultiPart{Operation: &pb.MultiPart_Exists{Exists: &pb.ExistsRequest{Path: path}}}, &options{}}
}

// Multi applies all operations in order, or none, and returns one result for each. If an operation fails, [Error.Part]
// is its index.
func (c *Client) Multi(ctx context.Context, ops ...Op) ([]Result, error) {
	return c.blocking().Multi(ctx, ops...).waitRetrying()
}

// combine returns the multi that consists of ops. If one is invalid, its options have the problem.
func combine(ops []Op) operation {
	multi := &pb.MultiRequest{Parts: make([]*pb.MultiPart, len(ops))}
	o := &options{}
	combined := operation{request: multi, options: o, isWrite: true, parts: slices.Clone(ops)}
	for i, op := range ops {
		if op.part == nil {
			o.problem = fmt.Sprintf("operation %d is empty; use a function such as OpCreate", i)
			break
		}
		own := op.options.session
		if o.problem = op.options.problem; own != nil && o.session != nil && o.session != own {
			o.problem = "all ephemeral znodes of a multi must belong to one session"
		}
		if o.problem != "" {
			combined.path = op.path
			break
		}
		multi.Parts[i], o.session = op.part, cmp.Or(own, o.session)
	}
	return combined
}

// Multi starts [Client.Multi].
func (p Pipeline) Multi(ctx context.Context, ops ...Op) *Pending[[]Result] {
	combined := combine(ops)
	return start(ctx, p, combined, func(answer *pb.Answer) []Result {
		results := make([]Result, len(ops))
		for i, part := range answer.GetMulti().GetResults() {
			results[i] = decodeRead(combined.parts[i].path, part)
			if created := part.GetCreate(); created != nil {
				results[i].Path, results[i].Stat = created.Path, decodeStat(created.Stat)
			} else if set := part.GetSetData(); set != nil {
				results[i].Stat = decodeStat(set.Stat)
			}
		}
		return results
	})
}

// MultiRead runs [OpGet], [OpChildren] and [OpStat] operations against one state of the tree. Each read succeeds or
// fails independently, so check [Result.Err].
func (c *Client) MultiRead(ctx context.Context, ops []Op, opts ...ReadOption) ([]Result, error) {
	parts := make([]*pb.MultiReadPart, len(ops))
	for i, op := range ops {
		switch operation := op.part.GetOperation().(type) {
		case *pb.MultiPart_GetData:
			parts[i] = &pb.MultiReadPart{Operation: &pb.MultiReadPart_GetData{GetData: operation.GetData}}
		case *pb.MultiPart_GetChildren:
			parts[i] = &pb.MultiReadPart{Operation: &pb.MultiReadPart_GetChildren{GetChildren: operation.GetChildren}}
		case *pb.MultiPart_Exists:
			parts[i] = &pb.MultiReadPart{Operation: &pb.MultiReadPart_Exists{Exists: operation.Exists}}
		default:
			return nil, newError(ErrBadArguments, op.path, "operation %d is not a read; use OpGet, OpChildren or OpStat", i)
		}
	}
	answer, err := c.read(ctx, "", collect(opts), &pb.MultiReadRequest{Parts: parts})
	if err != nil {
		return nil, err
	}
	results := make([]Result, len(ops))
	for i, part := range answer.GetMultiRead().GetResults() {
		if results[i] = decodeRead(ops[i].path, part); part.Code != 0 {
			results[i].Err = c.root.explain(&Error{Code: Code(part.Code), Path: ops[i].path, Zxid: answer.Zxid, Part: i})
		}
	}
	return results, nil
}

type readResult interface {
	GetGetData() *pb.GetDataResponse
	GetGetChildren() *pb.GetChildrenResponse
	GetExists() *pb.ExistsResponse
}

func decodeRead(path string, part readResult) Result {
	if r := part.GetGetData(); r != nil {
		return Result{Node: decodeNode(path, r.Data, r.Stat)}
	}
	if r := part.GetGetChildren(); r != nil {
		return Result{Path: path, Stat: decodeStat(r.Stat), Children: r.Children}
	}
	return Result{Path: path, Stat: decodeStat(part.GetExists().GetStat())}
}
