package grove

import (
	"context"
	"slices"

	pb "grovekeeper.example/grove/grovev1"
)

const (
	// firstPageSize is the size of the first page of a refresh, which usually has all new children.
	firstPageSize = 16
	// maxBatch limits the reads that a queue has in flight.
	maxBatch = 256
)

// sortedChildren is a sorted copy of the entries among a znode's children. Children are listed newest first, so a refresh
// reads only those created since the previous one. It does not see deletions: the copy can contain entries that are gone,
// until they come first or outnumber the others. One goroutine at a time uses it.
type sortedChildren struct {
	client *Client
	path   string
	// entryOf returns nil for a child that is ignored.
	entryOf func(*pb.Child) *entry
	compare func(a, b *entry) int

	sorted []*entry
	byName map[string]*entry
	// The copy has every existing entry that was created up to listedZxid. If that is 0, the next refresh lists all children.
	listedZxid int64
	// mayHaveDeleted is false if the last refresh has listed all children.
	mayHaveDeleted bool
}

func (s *sortedChildren) pathOf(e *entry) string { return s.path + "/" + e.name }

func (s *sortedChildren) refresh(ctx context.Context) error {
	request := &pb.GetChildrenRequest{Path: s.path, WithStat: true, PageSize: firstPageSize}
	var added []*entry
	var since, listed int64
	for isFirst, hasMore := true, true; hasMore; isFirst = false {
		answer, err := s.client.read(ctx, s.path, recipeOptions, request)
		if codeOf(err) == ErrNoNode {
			added, since, listed = nil, 0, 0
			break
		}
		if err != nil {
			return err
		}
		page := answer.GetGetChildren()
		if isFirst {
			// Start again if that costs nothing, or if most of the copy is gone.
			if count := int(page.GetStat().GetNumChildren()); len(page.GetEntries()) < count && len(s.sorted) <= 2*count {
				since = s.listedZxid
			}
			listed = page.GetStat().GetPzxid()
		}
		request.PageToken, request.PageSize = page.GetNextPageToken(), min(16*request.PageSize, defaultPageSize)
		hasMore = len(request.PageToken) > 0
		for _, child := range page.GetEntries() {
			if child.Stat == nil {
				// An unreadable child is listed again, because it may become readable.
				listed = since
			} else if child.Stat.Czxid <= since {
				hasMore = false
				break
			}
			if e := s.entryOf(child); e != nil {
				added = append(added, e)
			}
		}
	}
	if since == 0 {
		s.sorted, s.byName = nil, map[string]*entry{}
	}
	s.insert(added)
	s.listedZxid, s.mayHaveDeleted = listed, since > 0
	return nil
}

func (s *sortedChildren) insert(entries []*entry) {
	isBulk := len(entries) > maxBatch
	for _, e := range entries {
		s.forget(e.name)
		at := len(s.sorted)
		if !isBulk {
			at, _ = slices.BinarySearchFunc(s.sorted, e, s.compare)
		}
		s.sorted, s.byName[e.name] = slices.Insert(s.sorted, at, e), e
	}
	if isBulk {
		slices.SortFunc(s.sorted, s.compare)
	}
}

func (s *sortedChildren) forget(name string) {
	if e := s.byName[name]; e != nil {
		delete(s.byName, name)
		at := slices.Index(s.sorted, e)
		s.sorted = slices.Delete(s.sorted, at, at+1)
	}
}

// firstExisting returns the first count entries that are accepted, and forgets the deleted ones that precede them.
func (s *sortedChildren) firstExisting(ctx context.Context, count int, accepts func(*entry) bool) ([]*entry, error) {
	for batch := 2 * count; ; batch = min(2*batch, maxBatch) {
		var first, existing []*entry
		for _, e := range s.sorted {
			if accepts(e) {
				if first = append(first, e); len(first) == batch {
					break
				}
			}
		}
		if !s.mayHaveDeleted {
			return first[:min(count, len(first))], nil
		}
		reads := make([]*Pending[*Stat], len(first))
		for i, e := range first {
			reads[i] = s.client.blocking().Exists(ctx, s.pathOf(e), inRecipe)
		}
		for i, e := range first {
			switch stat, err := reads[i].waitRetrying(); {
			case stat != nil || codeOf(err) == ErrNoAuth:
				existing = append(existing, e)
			case err != nil:
				return nil, err
			default:
				s.forget(e.name)
			}
		}
		if len(existing) >= count || len(first) < batch {
			return existing[:min(count, len(existing))], nil
		}
	}
}
