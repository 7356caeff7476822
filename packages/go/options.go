package grove

import (
	"math"
	"slices"
	"time"

	pb "grovekeeper.example/grove/grovev1"
)

// Each operation has its own option type, so that an option that does not apply is a compile error.
type (
	// CreateOption configures [Client.Create].
	CreateOption interface {
		option
		create()
	}
	// PutOption configures [Client.Put].
	PutOption interface {
		option
		put()
	}
	// DeleteOption configures [Client.Delete].
	DeleteOption interface {
		option
		delete()
	}
	// ReadOption configures a read.
	ReadOption interface {
		option
		read()
	}
	// WatchOption configures [Client.Watch].
	WatchOption interface {
		option
		watch()
	}
	// CacheOption configures [Client.Cache].
	CacheOption interface {
		option
		cache()
	}
	// LockOption configures [Client.Lock].
	LockOption interface {
		option
		lock()
	}
	// ElectionOption configures [Client.CampaignWith] and [Client.LeadWith], and also [Client.Lock].
	ElectionOption interface {
		LockOption
		election()
	}
	// ItemOption configures [Queue.Put].
	ItemOption interface {
		option
		item()
	}
	// WorkOption configures [Queue.Work].
	WorkOption interface {
		option
		work()
	}
	// TakeOption configures [Queue.Take], and also [Queue.Work].
	TakeOption interface {
		WorkOption
		take()
	}
	// NewNodeOption configures a znode that [Client.Create], [Client.Put] or [Client.Update] creates.
	NewNodeOption interface {
		CreateOption
		PutOption
	}
	// VersionOption makes a write conditional on a version.
	VersionOption interface {
		DeleteOption
		version()
	}
	// MzxidOption makes [Client.Put] or [Client.Delete] conditional on an mzxid.
	MzxidOption interface {
		PutOption
		DeleteOption
	}
	// RecursiveOption extends [Client.Delete] or [Client.Watch] to a subtree.
	RecursiveOption interface {
		DeleteOption
		WatchOption
	}
)

type option interface{ apply(*options) }

// setter implements every option type. The result type of each constructor restricts where the option can be used.
type setter func(*options)

func (s setter) apply(o *options) { s(o) }
func (setter) create()            {}
func (setter) put()               {}
func (setter) delete()            {}
func (setter) read()              {}
func (setter) watch()             {}
func (setter) cache()             {}
func (setter) lock()              {}
func (setter) election()          {}
func (setter) item()              {}
func (setter) work()              {}
func (setter) take()              {}
func (setter) version()           {}

type options struct {
	// problem describes an invalid option.
	problem string

	nodeKind            pb.NodeKind
	session             *Session
	ttl                 time.Duration
	acl                 []*pb.Acl
	sequential, parents bool
	version             *int32
	mzxid               *int64
	recursive           bool
	breakLocks          bool

	linearizable bool
	// needsLeader keeps a read from being served by a replica that has no leader.
	needsLeader bool
	minZxid     int64
	pageSize    int32

	withData, withPreviousData bool
	cursor                     Cursor
	types                      []pb.EventType
	onChange                   func(Change)

	// isBackground lifts the retry timeout, for the requests of a recipe that waits through outages.
	isBackground bool
	// isRecipe selects the recipes' session.
	isRecipe bool
	// forRecipe marks a znode that a recipe creates, which inherits its ACL.
	forRecipe bool
	// isInternal marks a write of a recipe, which does not depend on the application's locks.
	isInternal bool
	// sessionID makes a request fail if that session has ended.
	sessionID int64

	lockKind   pb.HoldKind
	isElection bool
	isKazoo    bool
	permits    int32
	holderData []byte
	maxWait    *time.Duration

	priority        int
	delay, maxDelay time.Duration

	maxAttempts, concurrency       int
	processingTimeout, stopTimeout time.Duration
	onError                        func(error)
}

// collect applies a list of options. A nil option has no effect, so that a caller can set an option conditionally.
func collect[O option](list []O) *options {
	o := &options{}
	for _, each := range list {
		if option(each) != nil {
			each.apply(o)
		}
	}
	return o
}

var (
	defaultOptions              = &options{}
	forRecipe      CreateOption = setter(func(o *options) { o.forRecipe = true })
	// inBackground is the option for the reads of an observer, and inRecipe for those of a recipe that owns a znode.
	inBackground ReadOption = setter(func(o *options) { o.isBackground = true })
	inRecipe     ReadOption = setter(func(o *options) { o.isBackground, o.needsLeader, o.isRecipe = true, true, true })
	// asInternal is the option for a recipe's writes in the main session.
	asInternal = setter(func(o *options) { o.isInternal = true })
)

// readOnlyOptions is like collect, for a caller that does not modify the result. Most calls have no options, and allocate none.
func readOnlyOptions[O option](list []O) *options {
	if len(list) == 0 {
		return defaultOptions
	}
	return collect(list)
}

func (o *options) validate(path string) error {
	if o.problem != "" {
		return newError(ErrBadArguments, path, "%s", o.problem)
	}
	return nil
}

func (o *options) require(isValid bool, problem string) {
	if !isValid {
		o.problem = problem
	}
}

// checked returns an option that makes its call fail with the problem unless its arguments are valid.
func checked(isValid bool, problem string, set setter) setter {
	return func(o *options) { set(o); o.require(isValid, problem) }
}

func (o *options) setNodeKind(kind pb.NodeKind) {
	o.require(o.nodeKind == 0, "use only one of Ephemeral, Container and TTL")
	o.nodeKind = kind
}

func (o *options) setLockKind(kind pb.HoldKind) {
	o.require(o.lockKind == 0, "use only one of ForReading, ForWriting and Permits")
	o.lockKind = kind
}

// Ephemeral creates a znode that is deleted when the session ends.
func Ephemeral(session *Session) CreateOption {
	return setter(func(o *options) {
		o.setNodeKind(pb.NodeKind_NODE_KIND_EPHEMERAL)
		o.session = session
		o.require(session != nil, "Ephemeral requires a session from NewSession")
	})
}

// Container creates a znode that is deleted some time after its last child.
func Container() CreateOption {
	return setter(func(o *options) { o.setNodeKind(pb.NodeKind_NODE_KIND_CONTAINER) })
}

// TTL creates a znode that is deleted if it has no children and has not been modified for ttl.
func TTL(ttl time.Duration) CreateOption {
	return setter(func(o *options) { o.setNodeKind(pb.NodeKind_NODE_KIND_TTL); o.ttl = ttl })
}

// Sequential appends an increasing ten-digit number to the name.
func Sequential() CreateOption { return setter(func(o *options) { o.sequential = true }) }

// Parents also creates missing parents, as empty persistent znodes.
func Parents() NewNodeOption { return setter(func(o *options) { o.parents = true }) }

// WithACL sets the ACL of a new znode. Without this option, everyone has all permissions. A put fails with
// [ErrInvalidACL] if the znode exists with another ACL.
func WithACL(acl ...ACL) NewNodeOption {
	return checked(len(acl) > 0, "WithACL requires at least one entry", func(o *options) { o.acl = encodeACL(acl) })
}

// IfVersion makes the operation fail with [ErrBadVersion] unless the znode has this version. Without a condition, a
// write applies to any version. As in ZooKeeper, -1 also matches any version.
func IfVersion(version int32) VersionOption { return setter(func(o *options) { o.version = &version }) }

// IfMzxid makes the write fail with [ErrBadVersion] unless the znode has this [Stat.Mzxid]. Unlike [IfVersion], it also
// detects a znode that was deleted and created again.
func IfMzxid(mzxid int64) MzxidOption { return setter(func(o *options) { o.mzxid = &mzxid }) }

// IfAbsent makes [Client.Put] fail with [ErrBadVersion] if the znode exists.
func IfAbsent() PutOption { return IfMzxid(-1) }

// Recursive includes all descendants.
func Recursive() RecursiveOption { return setter(func(o *options) { o.recursive = true }) }

// BreakLocks lets a [Recursive] delete remove live lock nodes, which can leave their locks with two holders.
func BreakLocks() DeleteOption { return setter(func(o *options) { o.breakLocks = true }) }

// Linearizable makes a read see every write that completed before it began, at the cost of a round trip to the leader.
func Linearizable() ReadOption { return setter(func(o *options) { o.linearizable = true }) }

// MinZxid makes a read see at least the write with this zxid.
func MinZxid(zxid int64) ReadOption { return setter(func(o *options) { o.minZxid = zxid }) }

// PageSize limits how many znodes one request of a paged read returns. It does not limit the result.
func PageSize(znodes int32) ReadOption { return setter(func(o *options) { o.pageSize = znodes }) }

// WithData includes the new data and [Stat] in events.
func WithData() WatchOption { return setter(func(o *options) { o.withData = true }) }

// WithPreviousData includes the previous data in events.
func WithPreviousData() WatchOption { return setter(func(o *options) { o.withPreviousData = true }) }

// FromCursor reports the changes after a cursor. An empty cursor starts at the current state.
func FromCursor(cursor Cursor) WatchOption {
	return setter(func(o *options) { o.cursor = slices.Clone(cursor) })
}

// OnlyTypes reports only these types of events.
func OnlyTypes(types ...EventType) WatchOption {
	return setter(func(o *options) {
		for _, t := range types {
			o.types = append(o.types, pb.EventType(t))
		}
	})
}

// OnChange calls fn for each znode of the initial load, before [Client.Cache] returns, and then for each change. The
// calls are sequential. The cache can already show later changes. If fn falls thousands of changes behind, it receives
// only the last change of each znode.
func OnChange(fn func(Change)) CacheOption { return setter(func(o *options) { o.onChange = fn }) }

// ForReading acquires the shared side of a read-write lock.
func ForReading() LockOption {
	return setter(func(o *options) { o.setLockKind(pb.HoldKind_HOLD_KIND_READ) })
}

// ForWriting acquires the exclusive side of a read-write lock.
func ForWriting() LockOption {
	return setter(func(o *options) { o.setLockKind(pb.HoldKind_HOLD_KIND_WRITE) })
}

// Permits acquires one permit of a semaphore that admits this many holders. If callers pass different numbers, the smallest
// one applies.
func Permits(permits int32) LockOption {
	return setter(func(o *options) {
		o.setLockKind(pb.HoldKind_HOLD_KIND_SEMAPHORE)
		o.permits = permits
		o.require(permits >= 1, "Permits must be at least 1")
	})
}

// KazooNaming names the lock node so that kazoo waits for it, whereas Curator does by default. Grove's own locks wait for
// each other with either naming. Missing parents become persistent znodes. It cannot be combined with [Permits].
func KazooNaming() ElectionOption { return setter(func(o *options) { o.isKazoo = true }) }

// HolderData stores data that describes the caller, such as its host name, in the lock node.
func HolderData(data []byte) LockOption {
	return setter(func(o *options) { o.holderData = slices.Clone(data) })
}

// MaxWait fails with [ErrLockBusy] if others still hold the lock after d. MaxWait(0) only takes a lock that is free.
// If the cluster does not respond, the call fails with [ErrOperationTimeout] up to 5 s after d, which includes the
// attempt to leave the queue. The call also waits for the client's earlier pipelined requests, as long as they make progress.
func MaxWait(d time.Duration) LockOption { return setter(func(o *options) { o.maxWait = &d }) }

// Priority sets the priority of an item, from 0 to 999. Lower values are taken first. Default: 100.
func Priority(priority int) ItemOption {
	return checked(priority >= 0 && priority <= 999, "Priority must be from 0 to 999", func(o *options) { o.priority = priority })
}

// Delay makes an item available only after d, by the leader's clock.
func Delay(d time.Duration) ItemOption { return setter(func(o *options) { o.delay = d }) }

// RetryDelay sets the backoff after an item's second failure, which doubles up to limit. The first retry has no backoff.
// Default: 100 ms and 1 minute.
func RetryDelay(first, limit time.Duration) TakeOption {
	return checked(min(first, limit) >= 0, "RetryDelay must not be negative", func(o *options) { o.delay, o.maxDelay = first, limit })
}

// MaxAttempts moves an item to the queue's dead letters, with its last error, once it has failed n times. An attempt whose
// worker has crashed counts, but a hand-back does not. Default: 0, which retries without a limit.
func MaxAttempts(n int) TakeOption {
	return checked(n >= 0 && n <= math.MaxInt32, "MaxAttempts must be from 0 to 2147483647", func(o *options) { o.maxAttempts = n })
}

// ProcessingTimeout fails an attempt whose handler is still running after d. The handler's context is then canceled with
// a cause that matches [ErrLockLost], and the item is retried even if the handler never returns. Default: 0, for no limit.
func ProcessingTimeout(d time.Duration) TakeOption {
	return checked(d >= 0 && ceilMillis(d) <= math.MaxInt32, "ProcessingTimeout must be from 0 to 24 days", func(o *options) { o.processingTimeout = d })
}

// Concurrency sets how many items [Queue.Work] handles at a time. Default: 1.
func Concurrency(n int) WorkOption {
	return checked(n >= 1, "Concurrency must be at least 1", func(o *options) { o.concurrency = n })
}

// StopTimeout sets how long running handlers can continue after the context of [Queue.Work] has ended. Default: 10 s.
func StopTimeout(d time.Duration) WorkOption {
	return checked(d >= 0, "StopTimeout must not be negative", func(o *options) { o.stopTimeout = d })
}

// OnError calls fn with the error of each failed attempt or take of [Queue.Work]. The calls can be concurrent. Without this
// option, errors go to [Config.Logger].
func OnError(fn func(error)) WorkOption { return setter(func(o *options) { o.onError = fn }) }
