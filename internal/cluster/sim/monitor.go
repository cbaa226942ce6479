package sim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/draws"
	"lockchaos/internal/cluster/sim/node/resp"
	machine "lockchaos/internal/cluster/sim/sentinel"
	"lockchaos/internal/cluster/timers"
)

// monitor runs the state machine of one Sentinel on a server, and is its network. The cluster's mutex guards it.
type monitor struct {
	*machine.Sentinel
	g      *group
	s      *server
	links  map[string]*link // by peer
	timers *draws.Stream
	ticker *time.Timer
	nap    nap
}

func newMonitor(g *group, spec cluster.NodeSpec, times *draws.Stream) *monitor {
	m := &monitor{g: g, s: g.c.servers[spec.Name], timers: times, links: map[string]*link{}}
	for _, peer := range g.peers() {
		m.links[peer] = g.c.links[[2]string{spec.Name, peer}]
	}
	number := slices.Index(g.sentinels, spec.Name)
	m.Sentinel = machine.New(machine.Config{
		Group: timers.Of(spec, number), Name: spec.Name, Master: g.nodes[0],
		Servers: g.nodes, Others: slices.Delete(slices.Clone(g.sentinels), number, number+1),
	}, m)
	m.ticker = g.c.newTimer(times.Align(m.NextTick()), m.tick)
	return m
}

func (m *monitor) restart() {
	saved := m.Config
	saved.Master = m.Address()
	m.Sentinel = machine.New(saved, m)
	m.wake()
}

func (m *monitor) tick() {
	m.endNap()
	if m.s.runs() {
		m.Tick()
	}
	if m.g.c.spec.FastForward {
		m.ticker.Reset(m.timers.Align(m.rest() + m.NextTick()))
	} else {
		m.beginNap()
	}
}

// rest returns how much later the next tick of a fast-forward comes. The restart of a dead Sentinel wakes it.
func (m *monitor) rest() time.Duration {
	switch {
	case m.s.down:
		return time.Minute
	case m.s.paused:
		return 0
	}
	return m.Rest()
}

// wake ends a rest, because the Sentinel has something to do.
func (m *monitor) wake() {
	if m.g.c.spec.FastForward {
		m.Wake()
		m.ticker.Reset(m.timers.Align(m.NextTick()))
	}
}

func (m *monitor) Now() time.Time { return m.s.node.Now() }

func (m *monitor) Jitter(most time.Duration) time.Duration { return m.timers.Number(most) }

func (m *monitor) LinkTo(peer string) machine.Link { return peerLink{m.links[peer], m.s} }

// peerLink is a link of the Sentinel on the server from.
type peerLink struct {
	*link
	from *server
}

func (l peerLink) Refuses() bool { return l.server.down && !l.isCut() }

// AnswersAtOnce holds for most pings, and their time on the link decides nothing.
func (l peerLink) AnswersAtOnce() bool {
	isClear := l.server.runs() && l.server.latency == 0 && len(l.delays) == 0 && !l.isCut()
	l.used = l.used || isClear
	return isClear
}

func (l peerLink) Ping(done func()) {
	if !l.hasLostEnough() {
		l.c.send(l.from, l.server.name, done, "PING")
	}
}

func (l peerLink) Info() machine.Info { return l.server.replication.report() }

func (m *monitor) Ask(peer string, q machine.Question, done func(machine.Answer)) {
	asked, crashes := newMessage(m.links[peer], "SENTINEL", "is-master-down-by-addr", q.Master, strconv.Itoa(q.Epoch), q.Candidate), m.s.crashes
	asked.then = unlessLost(func() {
		m.s.deliver(crashes, func() { done(asked.reply.(machine.Answer)) })
	})
	asked.link.request(asked)
}

func (m *monitor) ReplicaOf(server, master string) {
	if master == "" {
		m.g.c.send(m.s, server, nil, "REPLICAOF", "NO", "ONE")
	} else {
		m.g.c.send(m.s, server, nil, "REPLICAOF", master, port)
	}
}

// Publish reaches another Sentinel directly, or through a channel of any server that both can reach.
func (m *monitor) Publish(h machine.Hello) {
	for _, name := range m.Others {
		l := m.links[name]
		other := l.server.monitor
		if !other.IsNews(h) {
			continue
		}
		relays := func(server string) bool {
			return m.links[server].server.runs() && !m.links[server].isCut() && !other.links[server].isCut()
		}
		if l.isCut() && !slices.ContainsFunc(m.Servers, relays) {
			continue
		}
		crashes := other.s.crashes
		m.g.c.after(l.travel(l.requests), func() {
			other.s.deliver(crashes, func() {
				other.Hear(h)
				other.wake()
			})
		})
	}
}

func (m *monitor) Switched(from, to string) {
	m.s.node.Run("PUBLISH", "+switch-master", strings.Join([]string{cluster.Service, from, port, to, port}, " "))
	if report := m.g.c.onSwitch; report != nil {
		report(m.Name, to)
	}
}

// listOthers is the reply to SENTINEL SENTINELS.
func (m *monitor) listOthers() (all []any) {
	for _, name := range m.Others {
		all = append(all, []any{"ip", name, "port", port})
	}
	return all
}

// answerCommand answers a SENTINEL command of an operator, a client or another Sentinel.
func (m *monitor) answerCommand(args []string) any {
	command := strings.ToLower(args[0])
	if command == "get-master-addr-by-name" {
		return []any{m.Address(), port}
	}
	m.endNap()
	switch {
	case command == "is-master-down-by-addr":
		return m.Answer(machine.Question{Master: args[1], Epoch: int(number(args[2])), Candidate: args[3]})
	case command == "master":
		return []any{"down-after-milliseconds", fmt.Sprint(m.DownAfter.Milliseconds())}
	case command == "set" && len(args) == 4 && args[2] == "down-after-milliseconds" && number(args[3]) > 0:
		m.DownAfter = time.Duration(number(args[3])) * time.Millisecond
	case command == "failover":
		if err := m.ForceFailover(); err != nil {
			return resp.Error(err.Error())
		}
		m.wake()
	default:
		return resp.Error(fmt.Sprintf("ERR Unknown subcommand '%s'", args[0]))
	}
	return resp.Status("OK")
}
