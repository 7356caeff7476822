// Package lockrules has the names of lock nodes and the order in which they get the lock. All clients follow these rules,
// and are tested against packages/recipes/src/lock-rules/cases.json.
package lockrules

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
)

// Kind is the kind of a lock node.
type Kind string

// The kinds. An Instance is a service registration, which neither waits nor blocks. An Election node is parsed as Exclusive.
const (
	Exclusive Kind = "exclusive"
	Election  Kind = "election"
	Read      Kind = "read"
	Write     Kind = "write"
	Semaphore Kind = "semaphore"
	Instance  Kind = "instance"
)

// CuratorLeases is the child of a lock path under which Curator's semaphores create their permits.
const CuratorLeases = "leases"

// KazooMutexSuffix follows the path of kazoo's Semaphore in the name of its internal lock, which kazoo never deletes.
const KazooMutexSuffix = "-__lock__"

const (
	latchTag = "latch-"
	// sequencePattern matches an int32, which wraps around, in at least ten characters.
	sequencePattern = `(-\d{9,10}|\d{10})$`
)

var (
	curatorTags = map[Kind]string{Exclusive: "lock-", Election: "latch--lock-", Read: "__READ__", Write: "__WRIT__", Instance: "instance-"}
	kazooTags   = map[Kind]string{Exclusive: "__lock__", Election: "__lock__", Read: "__rlock__", Write: "__lock__"}
	kinds       = map[string]Kind{
		"lock-": Exclusive, latchTag: Exclusive, "__lock__": Exclusive, "__READ__": Read, "__rlock__": Read, "__WRIT__": Write, "instance-": Instance,
	}
	// conflicts lists the kinds that each kind waits for. Semaphore nodes also limit each other through their permits.
	conflicts = map[Kind][]Kind{
		Exclusive: {Exclusive, Read, Write, Semaphore},
		Write:     {Exclusive, Read, Write, Semaphore},
		Read:      {Exclusive, Write, Semaphore},
		Semaphore: {Exclusive, Read, Write},
	}

	nodePattern   = regexp.MustCompile(`(lock-|latch-|__lock__|__READ__|__rlock__|__WRIT__|instance-|permits-(\d{1,10})-)` + sequencePattern)
	curatorPermit = regexp.MustCompile(`lease-` + sequencePattern)
	kazooPermit   = regexp.MustCompile(`^[0-9a-f]{12}4[0-9a-f]{3}[89ab][0-9a-f]{15}$`)
)

// maxSuffix is the length of the longest match of nodePattern.
const maxSuffix = len("permits-2147483647--2147483648")

// Tag returns the part of a node's name that precedes its sequence number.
func Tag(kind Kind, permits int32, isKazoo bool) string {
	switch {
	case kind == Semaphore:
		return fmt.Sprintf("permits-%d-", permits)
	case isKazoo:
		return kazooTags[kind]
	}
	return curatorTags[kind]
}

// Node is an ephemeral sequential child of a lock path, created by Grove, Curator or kazoo.
type Node struct {
	Name string
	Kind Kind
	// Permits is 1 unless the kind is Semaphore.
	Permits  int64
	Sequence int32
	isLatch  bool
}

// Parse returns the lock node with a name, and whether the name is that of a lock node.
func Parse(name string) (Node, bool) {
	match := nodePattern.FindStringSubmatch(name[max(len(name)-maxSuffix, 0):])
	if match == nil {
		return Node{}, false
	}
	sequence, _ := strconv.ParseInt(match[3], 10, 64)
	node := Node{Name: name, Kind: kinds[match[1]], Permits: 1, Sequence: int32(sequence), isLatch: match[1] == latchTag}
	if match[2] != "" {
		node.Kind = Semaphore
		node.Permits, _ = strconv.ParseInt(match[2], 10, 64)
	}
	return node, true
}

// Compare orders nodes by arrival, also after the sequence numbers have wrapped around.
func Compare(a, b Node) int { return int(a.Sequence - b.Sequence) }

// Queue returns the lock nodes among the children of a lock path, in arrival order.
func Queue(children []string) (queue []Node) {
	for _, name := range children {
		if node, ok := Parse(name); ok {
			queue = append(queue, node)
		}
	}
	slices.SortFunc(queue, Compare)
	return queue
}

// Position is the state of one lock node. It depends only on earlier nodes, so a holder keeps the lock until it is deleted.
type Position struct {
	// Ahead is the number of nodes that must be deleted before this one holds the lock.
	Ahead int
	// Blocker is the nearest node that must be deleted. It is empty if there is none, or if any of several would do.
	Blocker string
	// Rivals are the nearest earlier nodes of a semaphore, one per permit. No permit is free while all of them exist.
	Rivals []string
	// Refusal is the reason why the node must leave the queue, or empty.
	Refusal string
}

// PositionOf returns the position of a lock node, and whether it is among the children.
func PositionOf(children []string, name string) (p Position, ok bool) {
	queue := Queue(children)
	index := slices.IndexFunc(queue, func(node Node) bool { return node.Name == name })
	if index < 0 || queue[index].Kind == Instance {
		return p, index >= 0
	}
	own := queue[index]
	if own.Kind == Semaphore && own.Permits == 1 {
		own.Kind = Exclusive
	}
	if needsLeases, needsMutex := ForeignSemaphoreClues(children); queue[index].Kind == Semaphore && (needsLeases || needsMutex) {
		p.Refusal = "the path is in use by a semaphore of Curator or kazoo, which does not count Grove's permits; use another path"
	}
	var numbers []int64
	for _, earlier := range queue[:index] {
		if slices.Contains(conflicts[own.Kind], earlier.Kind) {
			p.Ahead, p.Blocker = p.Ahead+1, earlier.Name
		} else if earlier.Kind == Semaphore {
			p.Rivals, numbers = append(p.Rivals, earlier.Name), append(numbers, min(earlier.Permits, own.Permits))
		}
		// The latches behind the leading one may in turn wait for this node.
		if earlier.isLatch {
			p.Refusal = "the path is in use by Curator's LeaderLatch; use another path, or Curator's LeaderSelector, which can share a path with Grove"
		}
	}
	// The nodes with the smallest numbers must leave, until the others and this node exceed none of theirs.
	slices.Sort(numbers)
	for ; len(numbers) > 0 && numbers[0] <= int64(len(numbers)); numbers = numbers[1:] {
		p.Ahead++
	}
	p.Rivals = p.Rivals[max(int64(len(p.Rivals))-own.Permits, 0):]
	return p, true
}

// ForeignSemaphoreClues reports whether a lock must read the children of CuratorLeases, and look for kazoo's mutex, to tell
// another library's semaphore from an application's own znodes.
func ForeignSemaphoreClues(children []string) (needsLeases, needsMutex bool) {
	return slices.Contains(children, CuratorLeases), slices.ContainsFunc(children, kazooPermit.MatchString)
}

// ForeignSemaphoreRefusal returns the reason why no lock may be granted, or an empty string.
func ForeignSemaphoreRefusal(leases []string, hasKazooMutex bool) string {
	switch {
	case slices.ContainsFunc(leases, curatorPermit.MatchString):
		return "the path is in use by Curator's InterProcessSemaphoreMutex or InterProcessSemaphoreV2, which ignore Grove's locks; " +
			"use another path, or Curator's InterProcessMutex"
	case hasKazooMutex:
		return "the path is in use by kazoo's Semaphore, which ignores Grove's locks; use another path, or kazoo's Lock"
	}
	return ""
}
