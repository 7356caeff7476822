package grove

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// maxClockSkew is how far a record may lie in the future. Beyond that, its leader's clock was wrong, and its backoff is ignored.
const maxClockSkew = time.Minute

var entryPattern = regexp.MustCompile(`^entry-(\d{3})-(?:(\d+)ms-)?(-\d{9,10}|\d{10})$`)

// entry is the parsed name of an item's znode.
type entry struct {
	name, priority string
	delayMs        int64
	sequence       int32
	// dueMs is when a delayed item is due, on the leader's clock.
	dueMs int64
}

// parseEntry returns nil if the name is not that of an entry.
func parseEntry(name string) *entry {
	match := entryPattern.FindStringSubmatch(name)
	if match == nil {
		return nil
	}
	delayMs, _ := strconv.ParseInt(match[2], 10, 48)
	sequence, _ := strconv.ParseInt(match[3], 10, 64)
	return &entry{name: name, priority: match[1], delayMs: delayMs, sequence: int32(sequence)}
}

// byPriority orders entries by priority and then by age. Sequence numbers can wrap around.
func byPriority(a, b *entry) int {
	return cmp.Or(cmp.Compare(a.priority, b.priority), int(a.sequence-b.sequence))
}

// attemptRecord is the JSON in attempts/NAME. It is written with each claim, and again if the handler fails.
type attemptRecord struct {
	// Count is the number of attempts that have started.
	Count int `json:"count"`
	// DelayMs is the backoff, counted from the record's modification.
	DelayMs int64 `json:"delayMs"`
	// YieldTo is the entry that must be taken before this one is retried: the first untried one at the time of the claim.
	YieldTo *string `json:"yieldTo"`
	stat    Stat
}

// retryDelay returns the backoff after the failure of the second or a later attempt.
func retryDelay(attempt int, first, limit time.Duration) time.Duration {
	if delay := math.Ldexp(float64(first), attempt-2); delay < float64(limit) {
		return time.Duration(delay)
	}
	return limit
}

// remainingBackoff is not positive if the backoff has ended.
func (r *attemptRecord) remainingBackoff(leaderTime time.Time) time.Duration {
	if r.stat.Modified.Sub(leaderTime) > maxClockSkew {
		return 0
	}
	return time.UnixMilli(r.stat.Modified.UnixMilli() + r.DelayMs).Sub(leaderTime)
}

// claimOrder reorders the available entries so that failing ones do not starve the others. Retries go least recently
// attempted first, and each lets one untried entry go ahead.
func claimOrder(available []string, records map[string]*attemptRecord) (order []string) {
	retries := slices.DeleteFunc(slices.Clone(available), func(name string) bool { return records[name] == nil })
	slices.SortFunc(retries, func(a, b string) int { return cmp.Compare(records[a].stat.Mzxid, records[b].stat.Mzxid) })
	untried := map[string]bool{}
	for _, name := range available {
		untried[name] = records[name] == nil
	}
	for _, name := range available {
		if records[name] != nil {
			name, retries = retries[0], retries[1:]
			if first := records[name].YieldTo; first != nil && untried[*first] {
				order, untried[*first] = append(order, *first), false
			}
		} else if !untried[name] {
			continue
		}
		order, untried[name] = append(order, name), false
	}
	return order
}
