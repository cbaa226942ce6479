package node

import (
	"crypto/sha1" // only for ids, not for security
	"encoding/hex"
	"fmt"
	"sync"
	"time"

	"lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/cluster/sim/node/script"
)

// Kinds of persistence. The values are those of package cluster.
const (
	PersistNone      = "none"      // nothing is saved: a restart loses all keys
	PersistSnapshots = "snapshots" // a restart loses the writes since the last snapshot
	PersistEverySec  = "everysec"  // an append-only file, synced at each whole second of the node's clock
	PersistAlways    = "always"    // an append-only file, synced before each reply
)

// Options of a node. The zero value is a node without persistence.
type Options struct {
	// Name and Seed decide the run ids, and nothing else.
	Name string
	Seed uint64
	// Persistence is one of the Persist values; empty means PersistNone.
	Persistence string
	// OnWrite gets the effect of each write, in the form in which Redis replicates it. TTLs are
	// absolute, options are resolved, and an expired key is a DEL. The writes of a script come one
	// by one. All effects of a command come in order, before its Run returns. The node is locked
	// during the call, so OnWrite must neither block nor call the node.
	OnWrite func(args []string)

	_ struct{}
}

// Node is one simulated Redis node. Its methods are safe for concurrent use,
// one command at a time. It has neither goroutines nor timers.
type Node struct {
	mu      sync.Mutex
	options Options
	clock   clock
	up      bool
	starts  int
	runID   string

	now     int64     // ms on the node's clock, fixed during one command
	real    time.Time // time.Now() when the field now was set
	keys    map[string]*entry
	scripts map[string]*script.Script // by SHA1
	undo    undo
	rdb     rdb
	role    role

	session   *Session   // the session of the current command
	listeners []*Session // open sessions that have used WATCH or SUBSCRIBE
}

// New makes a node and starts it.
func New(o Options) *Node {
	switch o.Persistence {
	case "":
		o.Persistence = PersistNone
	case PersistNone, PersistSnapshots, PersistEverySec, PersistAlways:
	default:
		panic(fmt.Sprintf("node %q: unknown persistence %q, expected %s, %s, %s or %s",
			o.Name, o.Persistence, PersistNone, PersistSnapshots, PersistEverySec, PersistAlways))
	}
	n := &Node{options: o, clock: newClock(), keys: map[string]*entry{}}
	n.start()
	return n
}

// Run executes one command in a session of its own.
func (n *Node) Run(argv ...string) any { return n.Connect(func(any) {}).Run(argv...) }

func (n *Node) dispatch(argv []string) any {
	c, err := n.resolve(argv)
	if err != "" {
		return err
	}
	return c.run(n, argv)
}

// resolve looks up a command of a client, and checks that the node can run it.
func (n *Node) resolve(argv []string) (*command, resp.Error) {
	if len(argv) == 0 {
		return nil, "ERR empty command"
	}
	c := lookupCommand(argv[0])
	if c == nil {
		n.session.unknown = "the command " + argv[0]
		return nil, errUnknownCommand(argv)
	}
	if len(c.sub) > 0 {
		sub := c.subcommand(argv)
		if sub == nil {
			n.session.unknown = "the command " + argv[0] + " " + argv[1]
			return nil, errUnknownSubcommand(c, argv)
		}
		c = sub
	}
	if !c.acceptsArgs(len(argv)) {
		return nil, errArity(c.name)
	}
	return c, n.refusal(c)
}

// tick sets the time for one command. During a script, the time does not change.
func (n *Node) tick() {
	before := n.now
	n.real = time.Now()
	n.now = n.clock.at(n.real).UnixMilli()
	if n.rdb.changes > 0 {
		n.saveIfDue(before)
	}
}

// Persistence returns the kind of persistence: one of the Persist values.
func (n *Node) Persistence() string { return n.options.Persistence }

// RunID returns the id of the node's current run. If the node is down, it returns the id of the
// last run.
func (n *Node) RunID() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.runID
}

// Crash ends the node like SIGKILL. With an append-only file no key is lost, because the page cache
// survives. Without such a file, only the last snapshot is left, if there is one. The script cache is
// always lost. On a node that is down, Crash does nothing.
func (n *Node) Crash() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.crash()
}

func (n *Node) crash() {
	if !n.up {
		return
	}
	n.up, n.role.replica = false, false // REPLICAOF is not saved, so the node starts again as a master
	n.scripts = nil
	switch n.options.Persistence {
	case PersistNone:
		n.keys = map[string]*entry{}
	case PersistSnapshots:
		n.tick()
		n.keys, n.rdb.changes = cloneKeys(n.rdb.keys), 0
	}
}

// PowerLoss is a Crash that also loses the page cache. If the append-only file is synced every
// second, the writes since the last whole second are lost. PowerLoss also has this effect on a node
// that has already crashed. It returns the number of keys that changed, or 0 with snapshots.
func (n *Node) PowerLoss() (lost int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.options.Persistence == PersistNone {
		lost = len(n.keys)
	}
	n.crash()
	if n.options.Persistence == PersistEverySec {
		lost = n.undo.apply(n.keys, n.clock.at(time.Now()))
	}
	return lost
}

// LoseDisk is a Crash that also loses the append-only file and the snapshot.
func (n *Node) LoseDisk() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.crash()
	n.keys = map[string]*entry{}
	n.undo, n.rdb = undo{}, rdb{}
}

// Start starts a node that is down, under a new run id. On a node that is up
// it does nothing.
func (n *Node) Start() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.up {
		n.start()
	}
}

func (n *Node) start() {
	n.up = true
	n.starts++
	n.rdb.savedAt = n.clock.at(time.Now()).UnixMilli()
	sum := sha1.Sum(fmt.Appendf(nil, "%d/%s/%d", n.options.Seed, n.options.Name, n.starts))
	n.runID = hex.EncodeToString(sum[:])
}

// effect reports a write to the replicas. Callers check n.replicates first, so
// that a node without replicas builds no arguments.
func (n *Node) effect(args ...string) { n.options.OnWrite(args) }

func (n *Node) replicates() bool { return n.options.OnWrite != nil }

// verbatim reports a write that is replicated unchanged.
func (n *Node) verbatim(argv []string) {
	if n.replicates() {
		n.effect(append([]string(nil), argv...)...)
	}
}
