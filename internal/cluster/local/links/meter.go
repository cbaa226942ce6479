package links

import (
	"sync"
	"time"

	"lockchaos/internal/protocol/toxic"
)

// meter compares what goes into Toxiproxy with what comes out, in one direction of a connection.
type meter struct {
	report func(toxic.Passage)

	mu     sync.Mutex
	inside []meteredRead
	ended  time.Time // when the sender closed
	off    bool      // a rule has dropped bytes, so the two sides no longer match
}

type meteredRead struct {
	at                 time.Time
	size, left, pieces int
}

// in notes a read of n bytes. last means that the sender has closed.
func (m *meter) in(n int, last bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if n > 0 && !m.off {
		m.inside = append(m.inside, meteredRead{at: time.Now(), size: n, left: n})
	}
	if last {
		m.ended = time.Now()
	}
}

// out notes a write of n bytes.
func (m *meter) out(n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for n > 0 && len(m.inside) > 0 {
		r := &m.inside[0]
		part := min(n, r.left)
		if n, r.left, r.pieces = n-part, r.left-part, r.pieces+1; r.left == 0 {
			m.report(toxic.Passage{Fate: toxic.Delivered, Bytes: r.size, Pieces: r.pieces, Took: time.Since(r.at)})
			m.inside = m.inside[1:]
		}
	}
}

func (m *meter) stop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.inside, m.off = nil, true
}

// reportMissing reports the oldest bytes that have not come out.
func (m *meter) reportMissing() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.inside) > 0 {
		m.report(toxic.Passage{Fate: toxic.Missing, Bytes: m.inside[0].left, Took: time.Since(m.inside[0].at)})
	}
}

// closed notes the end of the output. broken means that a toxic has ended it, and not the sender.
func (m *meter) closed() (broken bool) {
	m.reportMissing()
	m.mu.Lock()
	defer m.mu.Unlock()
	p := toxic.Passage{Fate: toxic.Broken}
	if !m.ended.IsZero() {
		p = toxic.Passage{Fate: toxic.Ended, Took: time.Since(m.ended)}
	}
	for _, r := range m.inside {
		p.Bytes += r.left
	}
	m.report(p)
	return p.Fate == toxic.Broken
}
