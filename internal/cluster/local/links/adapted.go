package links

import (
	"math/rand/v2"
	"sync"

	toxiclient "github.com/Shopify/toxiproxy/v2/client"
	"github.com/Shopify/toxiproxy/v2/toxics"
	"github.com/rs/zerolog"
	"github.com/rs/zerolog/log"

	"lockchaos/internal/protocol/toxic"
)

// adapted is the prefix of the toxics that a link cannot use as they are.
const adapted = "link_"

func init() {
	toxics.Register(adapted+toxic.ResetPeer, new(resetPeer))
	toxics.Register(adapted+toxic.Timeout, new(timeout))
}

// inToxiproxy returns a toxic as the API gets it.
func inToxiproxy(t toxic.Toxic) toxiclient.Toxic {
	out := toxiclient.Toxic{Type: t.Type, Stream: t.Stream, Toxicity: float32(t.Toxicity), Attributes: toxiclient.Attributes{}}
	for key, value := range t.Attributes {
		out.Attributes[key] = value
	}
	switch t.Type {
	case toxic.ResetPeer:
		out.Type = adapted + t.Type
	case toxic.Timeout:
		out.Type, out.Toxicity, out.Attributes["toxicity"] = adapted+t.Type, 1, t.Toxicity
	case toxic.Bandwidth:
		silenceTraces()
	}
	return out
}

// silenceTraces stops the lines that bandwidth writes to standard error through the global logger.
var silenceTraces = sync.OnceFunc(func() { log.Logger = log.Level(max(log.Logger.GetLevel(), zerolog.DebugLevel)) })

// resetPeer only has another Go type. For the original type, Toxiproxy takes both ends for TCP
// connections, and panics. Here the sink sends the reset.
type resetPeer struct{ toxics.ResetToxic }

// timeout chooses its connections once. Toxiproxy chooses anew whenever the next toxic changes, so a
// connection could go on after it has lost bytes, which TCP never allows.
type timeout struct {
	toxics.TimeoutToxic
	Toxicity float64 `json:"toxicity"`
}

// NewState returns the toxic of one connection.
func (t *timeout) NewState() any {
	if rand.Float64() < t.Toxicity {
		return &t.TimeoutToxic
	}
	return new(toxics.NoopToxic)
}

func (t *timeout) Pipe(stub *toxics.ToxicStub) { stub.State.(toxics.Toxic).Pipe(stub) }
