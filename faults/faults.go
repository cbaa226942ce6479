// Package faults injects faults into a cluster, at a time or at an event, and proves that each one
// took effect. Each kind of fault has its own file.
//
// A fault runs in the goroutine that reaches its trigger. The next step of this goroutine waits
// until the fault is proved. So a scenario with fixed triggers has the same result each time, even
// on real servers.
package faults

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
)

// Spec describes one fault of a scenario: its kind, its targets, its start and its end.
type Spec struct {
	// The [kind of fault](faults.md), such as pause-host.
	Kind string `yaml:"fault"`
	// The workers that the fault affects. pause-host and kill-host need this list. The network faults (partition,
	// hold, delay and reset) affect all workers if the list is missing. clock-jump and clock-rate take either this
	// list or `nodes`. If a failover isolates the old master (`how: isolate`), only these workers can still reach it.
	// After a managed failover, these workers open new connections. With a trigger such as "before holder writes",
	// write `holder` to affect the worker that reaches that step.
	Hosts []string `yaml:"hosts,omitempty"`
	// The nodes that the fault affects. Faults of servers, such as pause-node, need this list. The network faults
	// affect all nodes of the lock if the list is missing. A failover always affects the master. In place of a name
	// such as n1, you can write a [role](scenarios.md#roles): minority, majority, replicas, all, holder (a node
	// that stores the lock), machine (that node and its Sentinel), leader or follower.
	Nodes []string `yaml:"nodes,omitempty"`
	// The direction of a link fault: requests, replies or both (the default).
	Direction string `yaml:"direction,omitempty"`
	// With the fault hold: the commands that are held back. Other requests pass, unless they follow a
	// held command on the same connection. A script that consists of one command counts as this
	// command. This key needs direction: requests.
	Commands []string `yaml:"commands,omitempty"`
	// With the key commands: only the first such command on each link is held back.
	Once bool `yaml:"once,omitempty"`
	// With the fault delay: the time added to each direction of a link. With the fault slow: the time
	// added to each command.
	Latency locks.Duration `yaml:"latency,omitempty"`
	// With the fault delay: the largest random deviation from the key latency, up or down.
	Jitter locks.Duration `yaml:"jitter,omitempty"`
	// How far clock-jump sets a clock forward. A value below 0 sets it back.
	By locks.Duration `yaml:"by,omitempty"`
	// How fast clock-rate makes a clock run: 1 is the normal speed, 2 is twice as fast.
	Rate float64 `yaml:"rate,omitempty"`
	// With pause-host: the worker's clock stops too, as in a suspended VM. Its check of the lease then passes.
	Suspend bool `yaml:"suspend,omitempty"`
	// The way to cause a failover: kill, command, drain, handover or isolate, and behind one address dropped, demoted,
	// silent or two-primaries. With the fault partition, split puts the listed workers
	// and nodes on one side of the partition, and all others on the other side.
	How string `yaml:"how,omitempty"`
	// How long restart-node keeps a server down.
	Down locks.Duration `yaml:"down,omitempty"`
	// With restart-node: a Redis or a member of etcd comes back without its disk.
	Empty bool `yaml:"empty,omitempty"`
	// Makes the fault [drop packets](faults.md#silence), so that clients time out instead of getting an error at once.
	// For crash-node, restart-node, power-loss, partition, and a failover with `how: kill` or `isolate`.
	Silent bool `yaml:"silent,omitempty"`
	// With db-failover: the database acknowledges a commit only when its replica has it.
	Synchronous bool `yaml:"synchronous,omitempty"`
	// With the fault toxic: latency, bandwidth, slicer, slow_close, timeout, limit_data or reset_peer.
	Type string `yaml:"type,omitempty"`
	// With the fault toxic: upstream for requests, or downstream for replies (the default).
	Stream string `yaml:"stream,omitempty"`
	// With the fault toxic: the share of connections that it acts on (1).
	Toxicity *float64 `yaml:"toxicity,omitempty"`
	// With the fault toxic: its attributes, with the names and units of Toxiproxy.
	Attributes map[string]int64 `yaml:"attributes,omitempty"`

	// Allows the fault to have no effect. For example, a fault that holds back messages has no effect if nobody sends
	// one. By default, such a run is inconclusive.
	Optional bool `yaml:"optional,omitempty"`

	// members are all hosts and nodes of the run. Fill sets them.
	members members
	// owner records the effects of this fault. The schedule sets it.
	owner *effectOwner

	// When the fault starts.
	From Trigger `yaml:"from"`
	// Starts the fault this long after its trigger, while the holder keeps working. `from` must be a step of the
	// holder, as in "after holder read".
	After locks.Duration `yaml:"after,omitempty"`
	// How long the holder keeps working after the trigger. It works at least until the fault has started. `from` must
	// begin with "after holder", or be a moment before an acquire or a release. Then the next holder works that long.
	// After a release or at a time, it does so too, counted from its acquire.
	Work locks.Duration `yaml:"work,omitempty"`
	// When the fault ends.
	Until Trigger `yaml:"until,omitempty"`
	// How long the fault lasts. If `until` is set too, the fault ends at whichever comes first.
	For locks.Duration `yaml:"for,omitempty"`
	// If `until` has not happened after this time, the fault ends and the run is inconclusive. Default: 10s.
	Most locks.Duration `yaml:"most,omitempty"`
	// For Sentinel: the fault ends only when all replicas follow one master again. A crashed master also stays down
	// until the Sentinels have replaced it. `faults.most` limits each of these waits.
	Settle bool `yaml:"settle,omitempty"`
	// Ends the fault this long after another worker than its holder has got the lock and written. `for` is then the
	// longest time of the fault.
	Linger locks.Duration `yaml:"linger,omitempty"`
	// Marks a fault whose outage `chaos hammer` measures. `linger` then begins only when each worker has written.
	Watch bool `yaml:"watch,omitempty"`
	// Makes the fault wait for a holder that has the lock on all nodes. It lets at most 20 other holders pass. `from`
	// must name a step of the holder.
	OnAll bool `yaml:"on_all,omitempty"`
	// With pause-host and a time in `from`: the fault starts just before the worker's next write. If none comes within
	// this time, it starts anyway.
	AwaitWrite locks.Duration `yaml:"await_write,omitempty"`
	// With Sentinels, for pause-node, crash-node, a split or a failover with `how: command`: the start of the fault is over as soon as a
	// replica is promoted. The old master and the clients do not know of that yet.
	AwaitPromotion bool `yaml:"await_promotion,omitempty"`
	// With kill-host: a new process takes the place of the worker, and knows what the old one has written.
	Replace bool `yaml:"replace,omitempty"`

	// `chaos hammer` writes this key. It names the row of the table in which the fault counts, such as crash.
	Row string `yaml:"row,omitempty"`
	// `chaos hammer` writes this key. It marks the parts of a trial that hit the holder or its server. The parts before
	// them prepare that.
	Strikes bool `yaml:"strikes,omitempty"`
	// `chaos hammer` writes this key. Faults with the same number are the parts of one trial.
	Try int `yaml:"try,omitempty"`
}

// DefaultMost is the longest duration of a fault if the scenario sets none.
const DefaultMost = 10 * time.Second

// members are the hosts and the lock nodes of a run. peers are the nodes that have links to the others.
type members struct{ hosts, nodes, peers []string }

// Controls are the actions that a fault can use on hosts, nodes and links.
type Controls interface {
	cluster.HostControl
	cluster.NodeControl
	cluster.ClockControl
	cluster.Commander
	cluster.Conditions
	cluster.Failovers
	Link(host, node string) cluster.Link
}

// Fault is one fault, ready to be started once.
type Fault interface {
	// Start starts the fault and returns a proof that it took effect. If the proof is only possible at
	// the end, Start returns "", and the fault must be a Prover.
	Start(ctx context.Context) (proof string, err error)
}

// Healer is a Fault with an end. Heal may be called more than once, and returns a proof that the
// fault is over.
type Healer interface {
	Heal(ctx context.Context) (proof string, err error)
}

// Prover is a Fault whose effect can only be proved at its end. Prove is called just before Heal.
// It returns an error if it saw no effect.
type Prover interface {
	Prove(ctx context.Context) (proof string, err error)
}

// Targeter is a Fault that chooses its targets by itself. Targets returns nil until the fault has
// started.
type Targeter interface {
	Targets() []string
}

// Kind describes a kind of fault: its name, and which keys of a Spec it accepts.
//
// The comment of each Kind is its section in docs/faults.md, with an example and the proof of its effect.
type Kind struct {
	Name  string
	Noun  string // the fault as part of a sentence, such as "a paused host" in "broken by a paused host"
	About string
	// Effects lists the effects of the fault, for example history.StopsHost. If AtEnd is set, they
	// begin when the fault is proved.
	Effects []string
	AtEnd   bool
	Hosts   bool // acts on hosts
	Nodes   bool // acts on nodes; if Hosts is set too, it acts on the links between them
	Heals   bool // has an end: needs until or for
	Clock   bool // sets the clocks of its nodes
	Data    bool // only for nodes that keep keys, not for Sentinels
	// NoHostsByDefault means that without a list of hosts, the fault uses no hosts. Link faults use
	// all.
	NoHostsByDefault bool
	// UndoneBySentinels means that Sentinels would undo the fault, because they decide which nodes are
	// replicas.
	UndoneBySentinels bool
	// Failovers means that the fault needs replicas that can become the master.
	Failovers bool
	Database  bool // hits a write to the resource, and ends by itself
	Sharded   bool // needs a Redis Cluster
	Real      bool // the simulation does not have the fault
	// Changes names the part of a server that the fault changes, for example its "process". Such a
	// fault needs a server that the run has started. It is empty for host faults, link faults and
	// clock-jump, which work on any server.
	Changes string
	// holds are the properties of the targets that the fault reserves until its end. needs are the
	// properties that no other fault may hold when this one starts.
	holds, needs []property
	// endQueries means that ending the fault needs an answer from the server. The end then waits for
	// other faults that keep the server from answering.
	endQueries bool
	// Keys lists the keys that this kind accepts, besides those that every kind accepts.
	Keys []string

	make  func(Controls, Spec, string) Fault
	check func(Spec) error     // checks the values of these keys; may be nil
	draw  func(*drawer, *Spec) // draws random values for these keys; nil if there are none
}

// Check validates the keys that only some kinds accept.
func (k Kind) Check(s Spec) error {
	if all := k.Mistakes(s); len(all) > 0 {
		return all[0]
	}
	return nil
}

// Mistakes returns an error for each key that the kind does not accept, and for the first wrong value of its own keys.
func (k Kind) Mistakes(s Spec) (all []*KeyError) {
	for _, key := range s.keys() {
		if !slices.Contains(k.Keys, key) {
			all = append(all, &KeyError{key, fmt.Sprintf("%s does not accept the key %s", k.Name, key)})
		}
	}
	if k.check == nil {
		return all
	}
	if bad, ok := errors.AsType[*KeyError](k.check(s)); ok {
		all = append(all, bad)
	}
	return all
}

// KeyError says which key of a Spec is wrong or missing.
type KeyError struct{ Key, Message string }

func (e *KeyError) Error() string { return e.Message }

// keys returns the keys that are set and that only some kinds accept.
func (s Spec) keys() []string {
	if s.Direction == string(cluster.Both) { // every kind accepts the default
		s.Direction = ""
	}
	var special, given []string
	for _, k := range Kinds() {
		special = append(special, k.Keys...)
	}
	spec := reflect.ValueOf(s)
	for i := range spec.NumField() {
		key, _, _ := strings.Cut(spec.Type().Field(i).Tag.Get("yaml"), ",")
		v := spec.Field(i)
		if empty := v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0; !empty && slices.Contains(special, key) {
			given = append(given, key)
		}
	}
	return given
}

// Link reports whether the fault acts on links.
func (k Kind) Link() bool { return k.Hosts && k.Nodes }

// AnyServer reports whether a fault of nodes or links works on every kind of server. The other faults
// use the commands or the files of Redis.
func (k Kind) AnyServer() bool { return k.Link() || k.Changes == "process" }

// Kinds returns all kinds of fault, in the order of the documentation.
func Kinds() []Kind {
	return []Kind{
		pauseHost, killHost, pauseNode, crashNode, restartNode, partition, hold, delay, reset,
		clockJump, clockRate,
		powerLoss, evict, flush, flushScripts, readOnly, slow,
		failover, cutReplication, moveSlot,
		toxicKind,
		dbLostReply, dbRestart, dbFailover,
	}
}

// Find returns the kind of that name.
func Find(name string) (Kind, bool) {
	for _, k := range Kinds() {
		if k.Name == name {
			return k, true
		}
	}
	return Kind{}, false
}

// each calls do for every name, even after an error, and joins the proofs. It returns the first
// error. A missing proof is an error.
func each(names []string, do func(string) (string, error)) (string, error) {
	var proofs []string
	var first error
	for _, name := range names {
		p, err := do(name)
		if err == nil && p == "" {
			err = errNothing
		}
		if err != nil && first == nil {
			first = fmt.Errorf("%s: %w", name, err)
		}
		if err == nil {
			proofs = append(proofs, name+": "+p)
		}
	}
	return strings.Join(proofs, "; "), first
}

// Errors that an optional fault may return: it had no effect, or another fault blocked the link.
var (
	errIdle       = cluster.ErrIdle
	errUnanswered = errors.New("no answer to a PING")
)

// errNothing is the error for a missing proof.
var errNothing = errors.New("nothing was observed")

// action starts or ends a fault on one host or node, and returns a proof.
type action func(ctx context.Context, target string) (proof string, err error)

// instant is a Fault that acts on one target after the other, and has no end.
type instant struct {
	targets []string
	start   action
}

func (f instant) Start(ctx context.Context) (string, error) {
	return each(f.targets, func(target string) (string, error) { return f.start(ctx, target) })
}

// lasting is like instant, for a Healer.
type lasting struct {
	instant
	heal action
}

func (f lasting) Heal(ctx context.Context) (string, error) {
	return each(f.targets, func(target string) (string, error) { return f.heal(ctx, target) })
}
