package links

import (
	"sync"

	"github.com/Shopify/toxiproxy/v2/stream"
	"github.com/Shopify/toxiproxy/v2/toxics"
)

// gateType is the name of the gate among Toxiproxy's toxics.
const gateType = "gate"

// gateLinks maps the key of each link to its *Link. Toxiproxy creates toxics from JSON attributes.
// So a gate can get only the key of its link, and looks up the link here.
var gateLinks sync.Map

func init() { toxics.Register(gateType, new(gate)) }

// gate is a toxic that is always installed, in both directions of each link. It applies the link's
// rules: pass, hold, drop.
//
//	client ─► source ─► noop ─► gate ─► [toxics] ──► sink ─► server
//	              │              │                    ▲
//	              │            rules of the link      │
//	              └── without a rule or a delay ──────┘
//
// Toxiproxy interrupts a toxic before it adds or removes the next toxic. So the gate must never
// wait without also waiting for the interrupt. Undelivered bytes stay in the flow until Pipe runs
// again.
type gate struct {
	Link      string    `json:"link"`
	Direction direction `json:"direction"`
}

var (
	_ toxics.Toxic         = (*gate)(nil)
	_ toxics.StatefulToxic = (*gate)(nil)
)

// NewState is called by Toxiproxy when a connection starts, during StartLink.
func (g *gate) NewState() any {
	l, ok := gateLinks.Load(g.Link)
	if !ok {
		return (*flow)(nil) // the link is closing
	}
	return l.(*Link).newFlow(g.Direction)
}

// Pipe runs until the interrupt or the end of the connection.
func (g *gate) Pipe(stub *toxics.ToxicStub) {
	f, _ := stub.State.(*flow)
	if f == nil {
		new(toxics.NoopToxic).Pipe(stub)
		return
	}
	for again := true; again; {
		rs := f.link.rules.Load()
		if rs.quiet[f.dir] && f.empty() {
			again = f.pass(stub, rs)
		} else {
			again = f.regulate(stub, rs)
		}
	}
}

// pass handles one chunk while there is no rule and no kept byte. It is fast, because it needs
// neither an allocation nor a lock.
func (f *flow) pass(stub *toxics.ToxicStub, rs *ruleSet) (again bool) {
	select {
	case <-stub.Interrupt:
		return false
	case <-rs.changed:
		return true
	case c := <-stub.Input:
		if c == nil {
			stub.Close()
			return false
		}
		// Read the rules again: select may have taken the chunk although the rules have changed. A
		// rule must apply to everything that is sent after its Apply has returned.
		if now := f.link.rules.Load(); now != rs {
			f.Admit(c, now)
			return true
		}
		f.skip(c.Data)
		return f.handOn(stub, c)
	}
}

func (f *flow) handOn(stub *toxics.ToxicStub, c *stream.StreamChunk) (again bool) {
	select {
	case stub.Output <- c:
		return true
	case <-f.closed:
		return true
	case <-stub.Interrupt:
		f.enqueue(piece{chunk: c, passed: true})
		return false
	}
}

// regulate waits for one event and handles it. It is used while there are rules or kept bytes.
func (f *flow) regulate(stub *toxics.ToxicStub, rs *ruleSet) (again bool) {
	head := f.settle(rs)
	if f.eof && f.empty() {
		stub.Close()
		return false
	}
	// A nil channel is never ready.
	var out chan<- *stream.StreamChunk
	var closed <-chan struct{}
	if head != nil {
		out, closed = stub.Output, f.closed
	}
	in := stub.Input
	if f.eof || f.bytes > maxKept {
		in = nil
	}
	select {
	case <-stub.Interrupt:
		return false
	case <-rs.changed:
	case out <- head:
		f.shift()
	case <-closed:
		f.shift()
	case c := <-in:
		if c == nil {
			f.eof = true
			break
		}
		f.Admit(c, f.link.rules.Load())
	}
	return true
}
