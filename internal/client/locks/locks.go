// Package locks has the built-in locks under test, such as Redlock, in one file or folder each. A lock does not know
// that it is being tested: it gets a normal client, as in production.
package locks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/history"
	"lockchaos/internal/text/nearest"
)

// Grant is the result of a successful acquire.
type Grant struct {
	Owner  string
	Token  int64           // fencing token; 0 if the system mints none
	Until  time.Time       // the end of the lease by the clock of the holder; zero if the library does not calculate it
	Lost   <-chan struct{} // closed when the library knows that the lock is lost; may be nil
	Nested Nester          // nil if the lock is not reentrant

	// Extend sets the lease to a full TTL from now, and returns its new end.
	Extend  func(context.Context) (time.Time, error)
	Release func(context.Context) error
}

// NewGrant returns a grant that is extended and released by the given functions.
func NewGrant(until time.Time, extend func(context.Context) (time.Time, error), release func(context.Context) error) *Grant {
	return &Grant{Until: until, Extend: extend, Release: release}
}

// Locker acquires one named lock.
type Locker interface {
	// Acquire makes one attempt, or as many as Options.Tries allows. The errors of a Locker and of its
	// grants wrap one of the Err values of this package. Definite reports whether an error means that
	// the command had no effect.
	Acquire(ctx context.Context) (*Grant, error)
}

// Sharer is a Locker with state that the other locks of its process must share.
type Sharer interface {
	Named(name string) Locker
}

// Config holds everything that a lock system needs.
type Config struct {
	Clients []*redis.Client      // one for each node; only one with Sentinels; none if the service is not Redis
	Cluster *redis.ClusterClient // set in a Redis Cluster; Clients then has its first masters
	Tokens  *redis.Client        // the service that mints tokens, or nil
	Settings
}

// Settings is the part of a Config that locks outside Redis also need.
type Settings struct {
	Nodes     []string             // the addresses of the nodes
	Password  string               // the password of the nodes
	Name      string               // the key of the lock
	Host      string               // the host that uses the lock
	Careful   bool                 // the host treats the lock as lost when it cannot know whether it still holds it
	Stepped   bool                 // the lock runs in a search
	WallError func() time.Duration // by how much the wall clock of a simulated host is ahead; may be nil
	TTL       time.Duration
	Options   Options
	RandomValues
}

// RandomValues provides the random values of a lock, so that a simulated run can be repeated. If a field is
// nil, the library draws the value itself.
type RandomValues struct {
	Value func() (string, error)        // returns an owner value
	Delay func(tries int) time.Duration // returns the pause before a retry within one acquire
}

// System describes a lock system.
type System struct {
	Name  string
	About string
	// Service is the kind of server that keeps the lock, as in cluster.NodeSpec. "" means Redis.
	// The nodes of any other service form one cluster, which stores the lock as a whole.
	Service string
	// Durable means that the service is not Redis, and that its locks survive a restart of its
	// nodes.
	Durable bool
	// Elects means that n1 leads the members at the start, and that faults can cut the links between them.
	Elects bool
	// Faults names the faults of disks and clocks that work on a service other than Redis.
	Faults []string
	// Nodes is the number of lock nodes.
	Nodes int
	// OnThree means that the system also works on another number of nodes, from three on.
	OnThree bool
	// Replicas and Sentinels come in addition to the one node, which is the first master. With
	// Sentinels, a lock gets one client, which follows the current master.
	Replicas, Sentinels int
	// OneAddress means that the client knows one address for the node and its replica, and no Sentinel.
	OneAddress bool
	// Sharded means that the Nodes are the masters of a Redis Cluster, each with one of the Replicas.
	Sharded bool
	// Mints reports whether every grant has a fencing token, whatever the options are.
	Mints bool
	// Careless means that the library does not check the time after it has taken the lock, so the
	// lease may already be over. Other systems then return ErrTooLate.
	Careless bool
	// Redsync means that the lock uses the Pool of redsync. Sweeps have a faster client for it.
	Redsync bool
	// Can holds the abilities that the host announces, see Asker and Nester.
	Can history.Abilities
	// Tokens are the valid values of the option token, the default first.
	Tokens []string
	// Options are the names of the system's own options. If the service is Redis, the options in
	// clientOptions are valid, too.
	Options []string
	// New is a Constructor, which Open calls. The interface keeps the types of go-redis out of System, because each
	// package that reaches redis.Client through a field or a signature compiles 3,000 of its method wrappers.
	New interface{ isConstructor() }
}

// Constructor returns a lock of one system.
type Constructor func(Config) (Locker, error)

func (Constructor) isConstructor() {}

// Open returns a lock of a system.
func Open(s System, c Config) (Locker, error) { return s.New.(Constructor)(c) }

// Quorum returns the number of nodes that must vote for a grant.
func (s System) Quorum() int {
	if s.Service != "" || s.Sharded {
		return 1
	}
	return s.Nodes/2 + 1
}

// With returns the system with the replicas that its options add.
func (s System) With(o Options) System {
	if o.Standby {
		s.Replicas = 1
	}
	return s
}

// External is the system name of the user's own host program.
const External = history.External

// added holds systems that are not built in.
var (
	added   []System
	addedMu sync.Mutex
)

// Add adds a system to Systems and Find, and returns its name. If another added system has the same
// name, the name gets a number.
func Add(s System) string {
	addedMu.Lock()
	defer addedMu.Unlock()
	for name, i := s.Name, 2; slices.ContainsFunc(added, func(o System) bool { return o.Name == s.Name }); i++ {
		s.Name = fmt.Sprintf("%s-%d", name, i)
	}
	added = append(added, s)
	return s.Name
}

// Systems returns all lock systems, in the order of the documentation.
func Systems() []System {
	return slices.Concat(OnRedis(), []System{managed()}, onCluster(), services())
}

// OnRedis returns the systems that keep their locks in Redis, but not in a Redis Cluster. They can also
// run in the simulation.
func OnRedis() []System {
	addedMu.Lock()
	defer addedMu.Unlock()
	return append([]System{
		single(), singleBareDel(), singleBareExpire(), singleSetThenExpire(), singleMintAfter(), singleMintBefore(),
		redsyncSingle(), redislockSingle(), redlock(), sentinel(),
	}, added...)
}

// found has the answers of Find, which each simulated run asks many times. A name never gets another system.
var found sync.Map

// Find returns the system of that name.
func Find(name string) (System, error) {
	if s, ok := found.Load(name); ok {
		return s.(System), nil
	}
	var names []string
	for _, s := range Systems() {
		if s.Name == name {
			found.Store(name, s)
			return s, nil
		}
		names = append(names, s.Name)
	}
	return System{}, fmt.Errorf("unknown lock system %q%s", name, nearest.Instead(name, append(names, External)))
}

// Kinds of errors of a lock.
var (
	ErrRefused     = errors.New("another host holds the lock")
	ErrLost        = errors.New("this grant no longer holds the lock")
	ErrUnavailable = errors.New("too few nodes answered")
	ErrTooLate     = errors.New("granted, but the lease was already over")
)

// Error is an error of a lock. Definite means that the operation certainly had no lasting effect.
type Error struct {
	Kind     error // one of the Err values
	Definite bool
	Cause    error
}

func (e *Error) Error() string {
	if e.Cause == nil {
		return e.Kind.Error()
	}
	return e.Kind.Error() + ": " + strings.ReplaceAll(e.Cause.Error(), "\n", "; ")
}

// Unavailable returns the error of a call with an unknown effect, and nil for nil.
func Unavailable(err error) error { return Classify(err, nil) }

// Classify converts an error of a library, and returns nil for nil. One of its definite answers gets the given kind.
func Classify(err, kind error, definite ...error) error {
	switch {
	case err == nil:
		return nil
	case slices.ContainsFunc(definite, func(answer error) bool { return errors.Is(err, answer) }):
		return &Error{Kind: kind, Definite: true, Cause: err}
	}
	return &Error{Kind: ErrUnavailable, Cause: err}
}

// Unwrap lets errors.Is find the kind and the cause.
func (e *Error) Unwrap() []error { return []error{e.Kind, e.Cause} }

// allowed lists the options that the system understands.
func (s System) allowed() []string {
	if s.Service != "" {
		return s.Options
	}
	return slices.Concat(s.Options, clientOptions)
}
