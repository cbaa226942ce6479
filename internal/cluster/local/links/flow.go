package links

import (
	"strings"
	"sync/atomic"
	"time"

	"github.com/Shopify/toxiproxy/v2/stream"

	"lockchaos/internal/cluster"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/protocol/toxic"
)

// maxKept limits the undelivered bytes of one direction of a connection. Above it, the gate stops
// reading, and TCP makes the sender wait.
const maxKept = 16 << 20

// piece is a part of the data that a rule passes, holds or drops as a whole.
type piece struct {
	chunk    *stream.StreamChunk
	starts   bool   // the piece is the start of a request
	name     string // the name of the request, in upper case
	onlyCall string // the command of a script with a single call, or ""
	passed   bool   // the piece arrived while there was no rule, so it must pass
}

// flow is the gate's state for one direction of a connection. Only the goroutine in Pipe uses the
// non-atomic fields, with one exception: while bytes bypass Toxiproxy, the source uses the parser.
type flow struct {
	link *Link
	conn *conn
	dir  direction

	meter meter
	// closed is closed when nothing more comes out. A toxic that has closed the connection no longer
	// reads, so the gate then discards its bytes.
	closed chan struct{}

	parser resp.Stream // requests only
	words  [][]byte
	// head is an incomplete request. No rule applies to it yet, and a server could not run it.
	head []byte

	queue   []piece
	bytes   int // bytes in the queue
	counted int // pieces at the front of the queue that are counted as held
	eof     bool
	// lost is set when bytes were dropped. Nothing that comes after them may pass.
	lost atomic.Bool
	// inToxiproxy counts the bytes that Toxiproxy has read, but neither delivered nor dropped.
	inToxiproxy atomic.Int64
}

func (c *conn) newFlow(d direction) *flow {
	return &flow{link: c.link, conn: c, dir: d, closed: make(chan struct{}), meter: meter{report: func(p toxic.Passage) { c.link.saw(d, p) }}}
}

func (f *flow) empty() bool { return len(f.queue) == 0 && len(f.head) == 0 }

// Admit queues or drops a chunk. If there are rules for commands, it first splits the chunk into
// requests.
func (f *flow) Admit(c *stream.StreamChunk, rs *ruleSet) {
	switch {
	case rs.quiet[f.dir]:
		f.skip(c.Data)
		f.flushHead()
		f.enqueue(piece{chunk: c, passed: true})
	case rs.cut[f.dir]:
		f.skip(c.Data)
		f.lose(len(f.head) + len(c.Data))
		f.head = nil
	case f.dir == replies || !f.conn.commands:
		f.judgeNew(piece{chunk: c}, rs)
	default:
		f.cutRequests(c, rs)
	}
}

// skip follows bytes that no rule for commands applies to, so that a later rule finds the start of
// the next request.
func (f *flow) skip(b []byte) {
	if f.dir == requests && f.conn.commands {
		f.parser.Each(b, f.parse)
	}
}

func (f *flow) parse(b []byte) (n int, err error) {
	f.words, n, err = resp.Command(b, f.words[:0])
	return n, err
}

// cutRequests applies the rules to each request that a chunk completes.
func (f *flow) cutRequests(c *stream.StreamChunk, rs *ruleSet) {
	gone := f.parser.Rest() - len(f.head) // bytes of the current request that came before the rules
	data := append(f.head, c.Data...)
	next := func(size int) (p piece) {
		p.chunk, data = &stream.StreamChunk{Data: data[:size], Timestamp: c.Timestamp}, data[size:]
		return p
	}
	f.parser.Each(c.Data, func(b []byte) (int, error) {
		n, err := f.parse(b)
		if n == 0 {
			return 0, err
		}
		p := next(n - gone)
		if p.starts = gone == 0 && len(f.words) > 0; p.starts {
			if p.name = strings.ToUpper(string(f.words[0])); p.name == "EVAL" {
				p.onlyCall = cluster.OnlyCall(p.chunk.Data)
			}
		}
		gone = 0
		f.judgeNew(p, rs)
		return n, nil
	})
	if len(data) > 0 && (gone > 0 || f.parser.Lost()) {
		f.judgeNew(next(len(data)), rs)
	}
	f.head = data
}

// flushHead queues the head without waiting for the end of its request.
func (f *flow) flushHead() {
	if len(f.head) == 0 {
		return
	}
	c := &stream.StreamChunk{Data: f.head, Timestamp: time.Now()}
	f.enqueue(piece{chunk: c, starts: true, passed: true})
	f.head = nil
}

func (f *flow) judgeNew(p piece, rs *ruleSet) {
	if f.lost.Load() || rs.judge(f.dir, &p) == dropped {
		f.lose(len(p.chunk.Data))
		return
	}
	f.enqueue(p)
}

func (f *flow) enqueue(p piece) {
	if f.lost.Load() {
		f.lose(len(p.chunk.Data))
		return
	}
	f.queue = append(f.queue, p)
	f.bytes += len(p.chunk.Data)
}

func (f *flow) shift() {
	f.bytes -= len(f.queue[0].chunk.Data)
	f.queue[0] = piece{}
	f.queue = f.queue[1:]
	f.counted = max(0, f.counted-1)
	if len(f.queue) == 0 {
		f.queue = nil
	}
}

// settle applies the rules to the queue, without waiting. It returns the chunk that may be
// delivered next, or nil.
func (f *flow) settle(rs *ruleSet) *stream.StreamChunk {
	if f.conn.dead.Load() {
		f.queue, f.head, f.bytes, f.counted = nil, nil, 0, 0
		return nil
	}
	if f.eof || rs.quiet[f.dir] {
		f.flushHead()
	}
	if len(f.queue) == 0 {
		return nil
	}
	switch p := &f.queue[0]; rs.judge(f.dir, p) {
	case held:
		f.countHeld(rs)
		return nil
	case dropped:
		f.lose(f.bytes)
		f.queue, f.bytes, f.counted = nil, 0, 0
		return nil
	default:
		if f.counted > 0 { // the piece was held, so its latency begins only now
			p.chunk.Timestamp = time.Now()
		}
		return p.chunk
	}
}

// countHeld counts the held bytes. If the first piece is held, all pieces behind it wait.
func (f *flow) countHeld(rs *ruleSet) {
	for ; f.counted < len(f.queue); f.counted++ {
		p := &f.queue[f.counted]
		if f.conn.probe {
			continue
		}
		f.link.counts.held[f.dir].Add(int64(len(p.chunk.Data)))
		if p.starts && p.name != "AUTH" && rs.judge(f.dir, p) == held {
			f.link.counts.commands.Add(1)
		}
	}
}

// lose counts dropped bytes. The stream is broken from here on.
func (f *flow) lose(n int) {
	f.lost.Store(true)
	f.meter.stop()
	f.conn.lost(f.dir, n)
	f.inToxiproxy.Add(-int64(n))
}
