// Package toxic describes the toxics of Toxiproxy: their attributes, and how their effects show in
// the traffic of a link.
package toxic

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"lockchaos/internal/text/nearest"
)

// The types of toxic.
const (
	Latency   = "latency"
	Bandwidth = "bandwidth"
	Slicer    = "slicer"
	SlowClose = "slow_close"
	Timeout   = "timeout"
	LimitData = "limit_data"
	ResetPeer = "reset_peer"
)

// The streams of a link.
const (
	Upstream   = "upstream"   // requests
	Downstream = "downstream" // replies
)

// Toxic is a toxic in the words of Toxiproxy.
type Toxic struct {
	Type, Stream string
	Toxicity     float64 // the share of connections that it acts on
	Attributes   map[string]int64
}

// Link is a link that can have toxics.
type Link interface {
	AddToxic(ctx context.Context, id string, t Toxic) error
	// ToxicProof describes the first effect of a toxic. It is "" while the traffic has shown none.
	ToxicProof(id string) string
	// RemoveToxic does nothing if the link has no toxic with this id.
	RemoveToxic(ctx context.Context, id string) error
}

// limits are the valid values of an attribute. Toxiproxy checks none, and crashes or spins with some.
type limits struct {
	least, most int64
	unit        string
	below       string // an attribute that must be greater
}

// longest is the longest time, in milliseconds, that a fault can prove within its time limit.
const longest = 5000

var attributes = map[string]map[string]limits{
	Latency:   {"latency": {1, longest, "ms", ""}, "jitter": {0, longest, "ms", ""}},
	Bandwidth: {"rate": {1, 1 << 30, "KB/s", ""}},
	Slicer: {
		"average_size": {1, 1 << 30, "bytes", ""}, "size_variation": {0, 1 << 30, "bytes", "average_size"},
		"delay": {0, 1000 * longest, "µs", ""},
	},
	SlowClose: {"delay": {1, longest, "ms", ""}},
	Timeout:   {"timeout": {0, 1 << 30, "ms", ""}},
	LimitData: {"bytes": {0, 1 << 40, "bytes", ""}},
	ResetPeer: {"timeout": {0, longest, "ms", ""}},
}

// Check returns the first key with a wrong value, and a message. Both are "" for a valid toxic.
func (t Toxic) Check() (key, message string) {
	known := attributes[t.Type]
	switch {
	case known == nil:
		return "type", fmt.Sprintf("%q%s", t.Type, nearest.Instead(t.Type, slices.Sorted(maps.Keys(attributes))))
	case t.Stream != Upstream && t.Stream != Downstream:
		return "stream", fmt.Sprintf("%q%s", t.Stream, nearest.Instead(t.Stream, []string{Upstream, Downstream}))
	case !(t.Toxicity > 0 && t.Toxicity <= 1):
		return "toxicity", fmt.Sprintf("%g, expected above 0 and at most 1", t.Toxicity)
	}
	names := slices.Sorted(maps.Keys(known))
	for _, name := range slices.Sorted(maps.Keys(t.Attributes)) {
		if !slices.Contains(names, name) {
			return "attributes." + name, fmt.Sprintf("%s has no attribute %q%s", t.Type, name, nearest.Instead(name, names))
		}
	}
	for _, name := range names {
		l := known[name]
		switch value, given := t.Attributes[name]; {
		case !given && l.least > 0:
			return "attributes", fmt.Sprintf("%s needs the attribute %s, in %s", t.Type, name, l.unit)
		case value < l.least || value > l.most:
			return "attributes." + name, fmt.Sprintf("%d, expected %d to %d %s", value, l.least, l.most, l.unit)
		case l.below != "" && value >= t.Attributes[l.below]:
			return "attributes." + name, fmt.Sprintf("%d, expected less than %s", value, l.below)
		}
	}
	return "", ""
}

// Closes reports whether the toxic ends connections by itself. The other toxics only take time.
func (t Toxic) Closes() bool { return t.Type == Timeout || t.Type == LimitData || t.Type == ResetPeer }

// Fate is what has happened to something that entered the toxics of a stream.
type Fate uint8

// The fates.
const (
	Delivered Fate = iota // the bytes of one read have come out
	Missing               // the bytes of one read have not come out so far
	Ended                 // the sender's close has come out
	Broken                // a close has come out that the sender did not put in
)

// Passage is one observation of a stream.
type Passage struct {
	Fate          Fate
	Bytes, Pieces int
	Took          time.Duration
}

const (
	// Silence is how long bytes must be missing to count as swallowed.
	Silence = 30 * time.Millisecond
	// noticeable is the shortest delay that can be told from the usual time of a link.
	noticeable = time.Millisecond
)

// Proof describes the effect of the toxic that a passage shows, or returns "".
func (t Toxic) Proof(p Passage) string {
	ms := func(name string) time.Duration { return time.Duration(t.Attributes[name]) * time.Millisecond }
	took := p.Took.Round(10 * time.Microsecond)
	switch {
	case t.Type == Latency && p.Fate == Delivered && p.Took >= max(ms("latency")-ms("jitter"), noticeable):
		return fmt.Sprintf("%d bytes took %s", p.Bytes, took)
	case t.Type == Bandwidth && p.Fate == Delivered:
		if least := time.Duration(p.Bytes) * time.Millisecond / time.Duration(t.Attributes["rate"]); least >= noticeable && p.Took >= least {
			return fmt.Sprintf("%d bytes took %s", p.Bytes, took)
		}
	case t.Type == Slicer && p.Fate == Delivered && p.Pieces > 1:
		return fmt.Sprintf("%d bytes arrived in %d pieces", p.Bytes, p.Pieces)
	case t.Type == SlowClose && p.Fate == Ended && p.Took >= ms("delay"):
		return fmt.Sprintf("a close took %s", took)
	case t.Type == Timeout && p.Fate == Missing && p.Took >= Silence:
		return fmt.Sprintf("%d bytes had not arrived after %s", p.Bytes, took)
	case t.Type == ResetPeer && p.Fate == Broken:
		return fmt.Sprintf("a connection was reset, and %d bytes were lost", p.Bytes)
	case t.Closes() && p.Fate == Broken:
		return fmt.Sprintf("a connection was closed, and %d bytes were lost", p.Bytes)
	}
	return ""
}
