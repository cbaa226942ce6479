package sim

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/cluster/sim/node/resp"
)

// This file has the Sentinels of the first model, which only saved runs use. Their replay needs each step as it is.

// sentinel is one Sentinel. It sends a PING to all other nodes of the group, and reports the master
// to clients.
type sentinel struct {
	s         *server
	master    string
	term      int                  // the term of the current master. Each failover begins a new term
	seen      map[string]time.Time // for each other node, when the last answered PING was sent
	lastPings time.Time
	downAfter time.Duration
	patience  time.Duration // what SENTINEL SET has added to downAfter. It counts only for the master
}

// failover is the state machine that decides for all Sentinels together who is the master.
//
//	watching ── a majority misses the master, or an operator wants another ──► promoting
//	    ▲                                                                          │
//	    └── the replica has become a master: the Sentinels notify the clients ◄────┘
//
// One Sentinel leads, and sends the commands to the nodes. It must reach a majority of the
// Sentinels.
type failover struct {
	master       string // the last master that the Sentinels agreed on
	term         int
	promoted     string               // the replica that is to become the master; "" while watching
	requested    bool                 // an operator wants a failover
	wrongMasters map[string]time.Time // nodes that act as a second master, and since when
}

// Times of a failover. It takes about as long as on real servers.
const (
	pingPeriod  = 200 * time.Millisecond  // how often Sentinels send a PING to all nodes
	downAfter   = 1500 * time.Millisecond // a node without an answer for this long is down
	demoteAfter = 2 * time.Second         // a second master becomes a replica after this time
)

// reaches reports whether another node has answered lately.
func (p *sentinel) reaches(name string) bool { return time.Since(p.seen[name]) < p.downAfter }

// ping sends a PING to all other nodes. After a stop or a crash, the Sentinel first assumes that
// all of them are up.
func (g *group) ping(p *sentinel) {
	now := time.Now()
	stale := now.Sub(p.lastPings) > 2*pingPeriod
	p.lastPings = now
	for _, name := range g.peers() {
		if name == p.s.name {
			continue
		}
		if stale {
			p.seen[name] = now
		}
		g.c.send(p.s, name, func() {
			if now.After(p.seen[name]) {
				p.seen[name] = now
			}
			if other := g.c.servers[name].sentinel; other != nil {
				g.announce(p, other.master, other.term)
			}
		}, "PING")
	}
}

// announce reports the master of a term to a Sentinel. If the Sentinel did not know this term yet,
// it notifies its clients.
func (g *group) announce(p *sentinel, master string, term int) {
	if term <= p.term {
		return
	}
	p.s.publishSwitch(p.master, master)
	p.master, p.term = master, term
}

// running returns the Sentinels that are not stopped or down.
func (g *group) running() []*sentinel {
	var all []*sentinel
	for _, name := range g.sentinels {
		if s := g.c.servers[name]; s.runs() {
			all = append(all, s.sentinel)
		}
	}
	return all
}

func (g *group) majority(n int) bool { return 2*n > len(g.sentinels) }

// quorum returns the leading Sentinel, followed by all Sentinels that the leader can reach. If no
// leader can reach a majority, quorum returns nil.
func (g *group) quorum() []*sentinel {
	for _, leader := range g.running() {
		all := []*sentinel{leader}
		for _, p := range g.running() {
			if leader.reaches(p.s.name) {
				all = append(all, p)
			}
		}
		if leader.term == g.term && g.majority(len(all)) {
			return all
		}
	}
	return nil
}

// watch does one step of the state machine.
func (g *group) watch() {
	for _, p := range g.running() {
		g.ping(p)
	}
	quorum := g.quorum()
	if quorum == nil {
		return
	}
	leader := quorum[0]
	if g.promoted == "" && (g.requested || g.masterDown(quorum)) {
		g.promoted, g.requested = g.bestReplica(leader), false
	}
	switch {
	case g.promoted == "":
		g.reconfigure(leader)
	case !leader.reaches(g.promoted): // the next step chooses another replica
		g.promoted = ""
	case g.node(g.promoted).master != "":
		g.c.send(leader.s, g.promoted, nil, "REPLICAOF", "NO", "ONE")
	default:
		g.master, g.promoted = g.promoted, ""
		g.term++
		for _, p := range quorum {
			g.announce(p, g.master, g.term)
		}
		g.reconfigure(leader)
	}
}

// masterDown reports whether a majority considers the master down. A master that has become a
// replica counts as down.
func (g *group) masterDown(quorum []*sentinel) bool {
	n := 0
	for _, p := range quorum {
		if time.Since(p.seen[g.master]) >= p.downAfter+p.patience || g.node(g.master).master != "" {
			n++
		}
	}
	return g.majority(n)
}

// bestReplica returns the replica to promote: the preferred one, or else the one that has received
// the most data. It returns "" if there is none.
func (g *group) bestReplica(leader *sentinel) string {
	best, most := "", int64(-1)
	for _, name := range g.nodes {
		r := g.node(name)
		if name == g.master || r.master == "" || !leader.reaches(name) {
			continue
		}
		if name == g.prefer {
			return name
		}
		if r.offset > most {
			best, most = name, r.offset
		}
	}
	return best
}

// reconfigure makes all nodes follow the master. If a replica follows another node, reconfigure
// corrects this immediately. A second master becomes a replica after demoteAfter.
func (g *group) reconfigure(leader *sentinel) {
	for _, name := range g.nodes {
		r := g.node(name)
		since, known := g.wrongMasters[name]
		switch {
		case name == g.master || r.master == g.master || !leader.reaches(name):
			delete(g.wrongMasters, name)
		case r.master == "" && !known:
			g.wrongMasters[name] = time.Now()
		case r.master != "" || time.Since(since) > demoteAfter:
			g.c.send(leader.s, name, nil, "REPLICAOF", g.master, port)
		}
	}
}

// answerCommand answers a SENTINEL command of an operator or a client.
func (g *group) answerCommand(p *sentinel, args []string) any {
	switch command := args[0]; {
	case strings.EqualFold(command, "master"):
		return []any{"down-after-milliseconds", fmt.Sprint((p.downAfter + p.patience).Milliseconds())}
	case strings.EqualFold(command, "set") && len(args) == 4 && args[2] == "down-after-milliseconds":
		ms, err := strconv.Atoi(args[3])
		if err != nil {
			return resp.Error("ERR Invalid argument")
		}
		p.patience = time.Duration(ms)*time.Millisecond - p.downAfter
		return resp.Status("OK")
	case strings.EqualFold(command, "get-master-addr-by-name"):
		return []any{p.master, port}
	case !strings.EqualFold(command, "failover"):
		return resp.Error(fmt.Sprintf("ERR Unknown subcommand '%s'", command))
	case g.requested || g.promoted != "":
		return resp.Error("INPROG Failover already in progress")
	case g.bestReplica(p) == "":
		return resp.Error("NOGOODSLAVE No suitable replica to promote")
	}
	g.requested = true
	return resp.Status("OK")
}
