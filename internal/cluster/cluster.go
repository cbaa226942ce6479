// Package cluster is the interface to all that a run starts: lock servers (nodes), workers (hosts), and the links
// between them. Faults can act on each of these.
//
// The folder local implements it with child processes and Toxiproxy, remote with other machines, and sim
// with a simulation.
package cluster

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
)

// Resource is the name of the node that stores the protected resource. It has links like every
// other node, and holds no lock.
const Resource = history.Resource

// Tokens is the name of the node that mints fencing tokens, if a separate service does that. It
// holds no lock.
const Tokens = "tokens"

// Service is the name under which Sentinels know the master.
const Service = "locks"

// Spec describes a cluster to start. Each host gets a link to each node. If there are Sentinels,
// the nodes are also linked to each other, except for the resource.
type Spec struct {
	// Name labels the run in logs and temporary names.
	Name string
	// Seed is the seed of the random numbers in a simulated cluster. Real clusters ignore it.
	Seed int64
	// Thin lets a simulated cluster use a faster client than go-redis. The history stays the same.
	Thin bool
	// FastForward lets a simulation leave out ticks, heartbeats and probes that change nothing. The history differs by chance.
	FastForward bool
	// NotesWrites lets a simulation note the server of each write after a failover, whatever its key.
	NotesWrites bool

	Nodes []NodeSpec
	Hosts []HostSpec
	// Logs is the directory for the logs of servers and hosts.
	Logs string
	// KeyPrefix is the prefix of every key of the run. It is empty if nobody else uses the servers.
	KeyPrefix string
	// Lock is the name of the recorded lock in the history. Its key is KeyPrefix followed by this
	// name.
	Lock string
	// LockKey is a template for the key that external hosts use. In it, {lock} stands for the key
	// of Lock. If LockKey is empty, external hosts use the key of Lock.
	LockKey string
	// TTL is the length of a lease.
	TTL time.Duration
	// Password is the password of every server of the run. It has only letters and digits. If it is
	// empty, a real cluster generates one. A simulated cluster needs none.
	Password string
}

// Persistence of a node.
const (
	PersistNone      = "none"      // nothing on disk: a restart loses all keys
	PersistSnapshots = "snapshots" // the default of Redis: a restart loses the writes since the last snapshot
	PersistEverySec  = "everysec"  // append-only file, fsync once a second
	PersistAlways    = "always"    // append-only file, fsync before each reply
)

// The values of maxmemory-policy with which the memory of a node can be filled.
const (
	EvictAny      = "allkeys-lru"
	EvictVolatile = "volatile-lru" // only keys with a TTL
	EvictNone     = "noeviction"
)

// Role of a node.
const (
	RolePrimary  = ""         // a Redis that accepts writes: a single lock node, or the first master
	RoleReplica  = "replica"  // a Redis that follows the first master until a failover
	RoleSentinel = "sentinel" // monitors the master, and promotes a replica if the master fails
)

// Kinds of server that can be the resource. Each other lock service names its own kind.
const (
	KindRedis    = ""
	KindPostgres = "postgres"
)

// NodeSpec is one node.
type NodeSpec struct {
	Name string
	// Kind is the kind of server. Most fields below are only for Redis.
	Kind        string
	Role        string
	Persistence string // "" means PersistNone
	// Clock is set if faults will change the node's clock.
	Clock bool
	// OwnServer is set if the run must start the server itself, because faults change more than the
	// run's keys.
	OwnServer bool
	// MinReplicas is the number of replicas that must have answered within MaxLag. A
	// master with fewer such replicas refuses writes (min-replicas-to-write).
	MinReplicas int
	// MaxLag is min-replicas-max-lag, in seconds. 0 means 1.
	MaxLag int `json:",omitempty"`
	// Eviction is the policy while a fault fills the memory. "" means EvictAny.
	Eviction string `json:",omitempty"`
	// Prefer makes Sentinels promote this replica before the others, even if it has missed more
	// writes (replica-priority).
	Prefer bool
	// Databases is the number of databases. 0 means 1.
	Databases int
	// DownAfter is how long the master must be silent before a Sentinel or a standby replaces it. 0 means
	// DefaultDownAfter. For etcd it is the election timeout, and 0 means 200 ms.
	DownAfter time.Duration
	// StockTimers leaves a Sentinel group the timers of Redis. Otherwise they are so short that it recovers within
	// seconds. A DownAfter of 0 then means the default of Redis, too.
	StockTimers bool `json:",omitempty"`
	// FailoverTimeout replaces that timer of a Sentinel, unless it is 0.
	FailoverTimeout time.Duration `json:",omitempty"`
	// Linked gives a member of etcd a link to each other member.
	Linked bool
	// KeepAlive makes a cut silent for the kernel of the node, too, so that its TCP keepalives fail.
	KeepAlive bool
	// OneAddress puts a primary and its only replica behind one Address. Both then have a memory limit.
	OneAddress bool `json:",omitempty"`
	// NoWait takes the command WAIT away.
	NoWait bool `json:",omitempty"`
	// Standby gives the PostgreSQL of the resource a replica: Asynchronous, Synchronous, or "" for none.
	Standby string `json:",omitempty"`
}

// The values of NodeSpec.Standby.
const (
	Asynchronous = "asynchronous"
	Synchronous  = "synchronous"
)

// DefaultDownAfter is the default of NodeSpec.DownAfter, and its lowest value.
const DefaultDownAfter = time.Second

// LongestElection is the highest NodeSpec.DownAfter that etcd accepts.
const LongestElection = 50 * time.Second

// Self is the first word of a command that starts this program.
const Self = "chaos"

// HostSpec is one host.
type HostSpec struct {
	Name string
	// Command starts the user's own host. It is empty for the built-in host. The first word may be
	// Self.
	Command []string
	// Dir is the working directory of Command.
	Dir string
	// Env has further variables for Command, as NAME=VALUE.
	Env []string
	// Clock is set if faults will change the host's clock.
	Clock bool
	// Sentinel is the one with which the host begins, or "". See SentinelsOf.
	Sentinel string `json:",omitempty"`
}

// SentinelsOf returns the Sentinels whose addresses a host gets, in their order. Our own host gets only its first one,
// because go-redis asks all at once, and then learns the others. Some other clients know only those that they get.
func (s Spec) SentinelsOf(host string) (names []string) {
	for _, n := range s.Nodes {
		if n.Role == RoleSentinel {
			names = append(names, n.Name)
		}
	}
	for _, h := range s.Hosts {
		switch first := slices.Index(names, h.Sentinel); {
		case h.Name != host || first < 0:
		case len(h.Command) == 0:
			return names[first : first+1]
		default:
			return slices.Concat(names[first:], names[:first])
		}
	}
	return names
}

// Cluster is a running cluster. Close stops everything that the cluster started.
type Cluster interface {
	// StartHost starts a host and sends it init, with the addresses of its links. The host also
	// sends events that are not replies. The cluster calls events() for each of them, in order.
	StartHost(ctx context.Context, name string, init host.Init, events func(host.Event)) (host.Host, error)
	// Link returns the link from a host to a node. If there are Sentinels, it also returns the
	// links between nodes: from a replica to its master, and from a Sentinel to each node that it
	// watches.
	Link(host, node string) Link
	// Record writes every change of the lock Spec.Lock at a data node into rec. The recording
	// begins with the current state of each node, and ends with Close.
	Record(ctx context.Context, rec *history.Recorder) error
	// Drain waits until the changes of all answered commands are recorded.
	Drain()
	Close() error
}

// Prefixed is a cluster whose keys have a prefix, because its servers may have other users.
type Prefixed interface {
	KeyPrefix() string
}

// Key returns the full name of a key in a cluster. If the cluster is Prefixed, this name starts
// with the prefix.
func Key(c any, name string) string {
	if p, ok := c.(Prefixed); ok {
		return p.KeyPrefix() + name
	}
	return name
}

// KeyPattern returns the SCAN pattern of all keys with a prefix.
func KeyPattern(prefix string) string {
	return strings.NewReplacer(`*`, `\*`, `?`, `\?`, `[`, `\[`, `]`, `\]`, `\`, `\\`).Replace(prefix) + "*"
}

// The methods of the control interfaces return the observed effect as the proof of a fault, such as
// "process state T". If a method observed no effect, it returns an error.

// HostControl stops and kills hosts, and sets their clocks.
type HostControl interface {
	PauseHost(ctx context.Context, name string) (proof string, err error)
	ResumeHost(ctx context.Context, name string) (proof string, err error)
	KillHost(ctx context.Context, name string) (proof string, err error)
	// JumpHostClock adds a duration to the wall clock of a host with HostSpec.Clock. The monotonic clock stays.
	JumpHostClock(ctx context.Context, host string, by time.Duration) (proof string, err error)
	// SetHostClockRate changes the speed of both clocks. With 0, they stand still.
	SetHostClockRate(ctx context.Context, host string, rate float64) (proof string, err error)
}

// NodeControl stops, kills and starts nodes. A node keeps its address and its files.
type NodeControl interface {
	PauseNode(ctx context.Context, name string) (proof string, err error)
	ResumeNode(ctx context.Context, name string) (proof string, err error)
	// CrashNode kills a node with SIGKILL.
	CrashNode(ctx context.Context, name string) (proof string, err error)
	// StartNode starts a crashed node again and waits until it answers.
	StartNode(ctx context.Context, name string) (proof string, err error)
}

// StandbyControl fails over a node with NodeSpec.Standby.
type StandbyControl interface {
	// CutStandby stops the replication, once the replica has all earlier commits.
	CutStandby(ctx context.Context, node string) (proof string, err error)
	// PromoteStandby gives the address of a crashed node to its replica, and waits until that accepts writes.
	PromoteStandby(ctx context.Context, node string) (proof string, err error)
}

// ClockControl sets the clocks of nodes with NodeSpec.Clock. A node keeps its clock when it is
// started again.
type ClockControl interface {
	// JumpClock adds a duration to a clock in one step. A negative duration sets the clock back.
	JumpClock(ctx context.Context, node string, by time.Duration) (proof string, err error)
	// SetClockRate changes the speed of a clock without a jump. Rate 1 is the right speed, 2 is
	// twice as fast. It returns when it has measured the new rate.
	SetClockRate(ctx context.Context, node string, rate float64) (proof string, err error)
}

// Failovers follows the master, and returns errors if there is none. The Commander supports SENTINEL FAILOVER
// at a Sentinel, and INFO replication at a data node. The reply to INFO has role,
// master_link_status, slave_repl_offset and master_repl_offset.
type Failovers interface {
	// Master returns the master's name, according to most of the Sentinels that answer.
	Master(ctx context.Context) (node string, err error)
	// AwaitFailover waits for a master other than old: the Sentinels must name it, and the node
	// itself must report that it is the master. The proof contains the run ids of both nodes and
	// the switch-master event.
	AwaitFailover(ctx context.Context, old string) (proof string, err error)
	// OnSwitch registers a function. The cluster calls it each time a Sentinel reports a new
	// master.
	OnSwitch(heard func(sentinel, master string))
}

// Commander sends commands directly to nodes, not over links, as an operator would.
type Commander interface {
	// Command returns the node's reply: nil, a string, an int64, or a list of these. If the node
	// replies with an error, Command returns it as err.
	Command(ctx context.Context, node string, args ...any) (any, error)
}

// Pacer is a simulated cluster. There, events at the same instant of virtual time have no defined
// order. Pace therefore delays its caller to an instant that nobody else uses. The caller is a
// host, or the fault schedule if host is empty. If several goroutines of a host call Pace at the
// same instant, they continue in the order of the numbers that they pass as part. These numbers
// must differ.
type Pacer interface {
	Pace(host string, part int64)
}

// Direction of bytes on a link, seen from the host.
type Direction string

const (
	Requests Direction = "requests"
	Replies  Direction = "replies"
	Both     Direction = "both"
)

// Rule holds or drops data on a link.
type Rule struct {
	// Drop discards the data. Otherwise the link holds it, and delivers it in order when the rule
	// is lifted.
	Drop      bool
	Direction Direction
	// Commands limits a rule for requests to commands with these names ("SET", "EVALSHA", …). Later
	// data on the same connection waits, too, because TCP keeps the order. An EVAL also matches if
	// its script calls only one command, and that command is listed. If Commands is empty, the rule
	// applies to all data.
	Commands []string
	// Once limits a rule with Commands to the first command that matches.
	Once bool
	// Silent makes a rule act on packets, as a real network does. It needs the direction Both and no Commands.
	// While the rule applies:
	//   - A dial gets no answer. It succeeds with its first retransmission after Lift, unless it has timed out.
	//     A link between two nodes may accept the connection instead, which then follows the rule.
	//   - No data, acknowledgement, keepalive, close or reset crosses, in either direction.
	//
	// Without Drop, the rule is a cut. After Lift, each connection goes on with all its data, in order. The data of
	// the near end arrives with its next retransmission, even if that end has closed the connection meanwhile.
	//
	// With Drop, the machine at one end has died. Each connection that was open during the rule is lost with its
	// data. After Lift, it stays quiet until it sends a packet, and this packet gets a reset.
	Silent bool `json:",omitempty"`
}

var scriptCall = regexp.MustCompile(`(?i)redis\.p?call\(\s*["'](\w+)`)

// OnlyCall returns the command that a script calls, in upper case. If the script has no call or
// several, OnlyCall returns "".
func OnlyCall(script []byte) string {
	if all := scriptCall.FindAllSubmatch(script, 2); len(all) == 1 {
		return strings.ToUpper(string(all[0][1]))
	}
	return ""
}

// Link connects one host with one node.
type Link interface {
	// Apply adds a rule under an id, and Lift removes it. After a hold, the link delivers the
	// held data. After a drop, it closes the connections that lost data. A second Lift does
	// nothing.
	Apply(ctx context.Context, id string, r Rule) error
	Lift(ctx context.Context, id string) error
	// Delay adds latency ± jitter to each direction. Undelay removes it.
	Delay(ctx context.Context, id string, latency, jitter time.Duration) error
	Undelay(ctx context.Context, id string) error
	// Reset ends all open connections with a TCP reset, and returns their number.
	Reset(ctx context.Context) (int, error)
	// Probe sends a PING, or the equivalent for the node's server, over a new connection. It
	// returns the round-trip time.
	Probe(ctx context.Context) (time.Duration, error)
	Counts() Counts
}

// Knocker is a Link that can prove the silence of a Rule.
type Knocker interface {
	// Knock dials, and sends nothing. It reports whether the dial was accepted or refused before ctx ended.
	// It returns errors.ErrUnsupported if this system cannot keep a dial from being answered.
	Knock(ctx context.Context) (answered bool, err error)
}

// Counts are the totals of a link since its start, without probes.
type Counts struct {
	RequestBytes, ReplyBytes int64 // delivered bytes
	HeldBytes, DroppedBytes  int64 // bytes that were ever held or dropped
	HeldReplyBytes           int64 // the part of HeldBytes that the node has sent
	HeldCommands             int64 // requests that a rule matched and held, without logins
	Connections              int64 // opened connections
}

// EvictionOf returns the policy of a node whose memory is full.
func (s Spec) EvictionOf(node string) string {
	for _, n := range s.Nodes {
		if n.Name == node && n.Eviction != "" {
			return n.Eviction
		}
	}
	return EvictAny
}
