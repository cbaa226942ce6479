package remote

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cluster"
)

// wireVersion is the version of this protocol. The client and the agent must have the same version.
const wireVersion = "3"

// The paths of an agent. They do not change with wireVersion.
const (
	pathHealth  = "/v1/health"
	pathWaited  = "/v1/waited"
	pathPrepare = "/v1/prepare" // creates the PostgreSQL template in advance
	pathSession = "/v1/session" // upgraded connection: the agent is held as long as it is open
	pathTunnel  = "/v1/tunnel"  // upgraded connection to the node's server
	pathNode    = "/v1/node"    // PUT starts the node, DELETE ends it
	pathLog     = "/v1/node/log"
	pathControl = "/v1/node/" // followed by the name of a control
	pathLink    = "/v1/link/" // followed by a peer, / and the name of a control
)

// Headers of requests besides Authorization.
const (
	headerVersion = "Lockchaos-Version"
	headerSession = "Lockchaos-Session"
	headerRun     = "Lockchaos-Run" // sent with pathSession: the name of the run, for messages
	upgradeTo     = "lockchaos"
)

// The controls of a node.
const (
	doPause        = "pause"
	doResume       = "resume"
	doCrash        = "crash"
	doStart        = "start"
	doJump         = "jump-clock"
	doRate         = "set-clock-rate"
	doSync         = "sync"
	doCut          = "cut-power"
	doEmpty        = "empty"
	doEvict        = "evict"
	doFree         = "free-memory"
	doSlow         = "slow"
	doRestoreSpeed = "hurry"
)

// The controls of a link to a peer.
const (
	doApply   = "apply"
	doLift    = "lift"
	doDelay   = "delay"
	doUndelay = "undelay"
	doReset   = "reset"
	doProbe   = "probe"
	doCounts  = "counts"
)

// Health is what an agent reports about itself.
type Health struct {
	Version  string `json:"version"` // the agent's wireVersion
	Commit   string `json:"commit,omitempty"`
	Redis    string `json:"redis,omitempty"` // output of redis-server --version; empty if it is not installed
	Postgres string `json:"postgres,omitempty"`
	Clocks   string `json:"clocks"`         // how the agent sets clocks
	Held     string `json:"held,omitempty"` // the run that holds the agent; empty if there is none
}

// String describes the agent in one line.
func (h Health) String() string {
	state := "free"
	if h.Held != "" {
		state = "in use by " + h.Held
	}
	has := slices.DeleteFunc([]string{h.Redis, h.Postgres, "clocks set by " + h.Clocks}, func(s string) bool { return s == "" })
	return state + "; " + strings.Join(has, "; ")
}

// job describes the node that an agent should run.
type job struct {
	Spec cluster.Spec `json:"spec"` // the spec of the whole cluster, without hosts
	Self string       `json:"self"`
	// Announced and Peers are set if nodes talk to each other. Announced maps each of these nodes
	// to its loopback address (see the function announced). Peers maps the other nodes to the
	// addresses of their agents.
	Announced map[string]netip.AddrPort `json:"announced,omitempty"`
	Peers     map[string]string         `json:"peers,omitempty"`
}

// check checks the fields that the start of a node does not check.
func (j job) check() error {
	if !slices.ContainsFunc(j.Spec.Nodes, func(n cluster.NodeSpec) bool { return n.Name == j.Self }) {
		return fmt.Errorf("self is %q, which is not a node of the spec", j.Self)
	}
	for node, at := range j.Announced { // the agent listens on these addresses
		if !at.Addr().Is4() || !at.Addr().IsLoopback() {
			return fmt.Errorf("node %q announces %q, expected a loopback address", node, at)
		}
	}
	return nil
}

// controlArgs holds the arguments of a control. Each control uses some of them.
type controlArgs struct {
	By     time.Duration `json:"by,omitempty"`
	Rate   float64       `json:"rate,omitempty"`
	ID     string        `json:"id,omitempty"`
	Rule   *cluster.Rule `json:"rule,omitempty"`
	Jitter time.Duration `json:"jitter,omitempty"`
}

// answer is the reply to a request.
type answer struct {
	Proof  string          `json:"proof,omitempty"`
	RunID  string          `json:"run_id,omitempty"` // the run id of the node's server after the call
	Took   time.Duration   `json:"took,omitempty"`
	Count  int             `json:"count,omitempty"`
	Counts *cluster.Counts `json:"counts,omitempty"`

	Error string `json:"error,omitempty"`
	Idle  bool   `json:"idle,omitempty"` // the error wraps cluster.ErrIdle
}

// ErrToken means that the agent answered, but does not accept the token.
var ErrToken = errors.New("the token is missing or wrong")

var errStranger = fmt.Errorf("%w: an agent without a token admits only its own user; give both sides a token with --token-file", ErrToken)

// err returns the error of an answer, or nil.
func (a answer) err() error {
	switch {
	case a.Error == "":
		return nil
	case a.Idle:
		return idleError(a.Error)
	case a.Error == ErrToken.Error():
		return ErrToken
	case a.Error == errStranger.Error():
		return errStranger
	}
	return errors.New(a.Error)
}

// idleError wraps cluster.ErrIdle, and has the message of the agent.
type idleError string

func (e idleError) Error() string { return string(e) }
func (e idleError) Unwrap() error { return cluster.ErrIdle }
