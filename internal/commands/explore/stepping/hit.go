package stepping

import (
	"slices"
	"time"

	"lockchaos/internal/history"
)

// Hit says where a deviation met the library.
type Hit struct {
	Kind Kind
	// During is the operation of the host, Renewal, or "" at rest.
	During history.Do
	// Repeated is set if the library sent the command again, without a new call of its program.
	Repeated bool
	// At is its time in the history.
	At time.Duration
	// Op is the operation of the host, or 0.
	Op int64
	// Arrives is set if a request arrives although its connection has broken.
	Arrives bool
	// Servers is the number of nodes that it has hit.
	Servers int
	// Skew is the size of a wrong clock.
	Skew time.Duration
}

// Renewal is the value of Hit.During for a background command of a client that has the lock.
const Renewal history.Do = "renewal"

type hit struct {
	Hit
	Deviation Deviation
}

// hitOf describes a deviation that happens now.
func (p *play) hitOf(d Deviation) hit {
	x := hit{Hit: Hit{Kind: d.Kind, Servers: d.Nodes.Len()}, Deviation: d}
	if p.log.begun() {
		_, x.At = p.log.Last()
	}
	switch h := p.host(d.Host); {
	case d.Kind == Arrival:
	case d.Try == background:
		if slices.ContainsFunc(h.threads(), func(t *actor) bool { return t.grant != 0 }) {
			x.During = Renewal
		}
	case h.op != nil:
		x.During, x.Op = h.op.Do, h.op.Op
	}
	if d.Kind.Skews() {
		x.Skew = d.Skew(p.subject.TTL)
	}
	return x
}

// noteRepeat sets Hit.Repeated if the library sends a command again after a deviation has hit it.
func (r *route) noteRepeat(c *connection, m *command) {
	for i := range r.hits {
		x := &r.hits[i]
		sameCommand := x.Deviation.At == m.shape() || x.Deviation.At == latePoll
		same := x.Op == m.op && sameCommand && x.Deviation.Nodes.has(c.node)
		x.Repeated = x.Repeated || same && m.op != 0 && !m.seen
	}
}

// allHits returns the deviations that count.
func (r *route) allHits() (all []Hit) {
	for i, x := range r.hits {
		x.Arrives = slices.ContainsFunc(r.hits, func(o hit) bool { return o.Kind == Arrival && o.Deviation.Of == i })
		if x.Kind != Arrival {
			all = append(all, x.Hit)
		}
	}
	return all
}

// lastHit returns the last deviation. The arrival of a request stands for the deviation that delayed it.
func (r *route) lastHit() Hit {
	if len(r.hits) == 0 {
		return Hit{}
	}
	last := r.hits[len(r.hits)-1]
	if last.Kind == Arrival && last.Deviation.Of < len(r.hits) {
		last = r.hits[last.Deviation.Of]
	}
	return last.Hit
}
