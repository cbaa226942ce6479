package links

import (
	"context"
	"fmt"
	"slices"

	"lockchaos/internal/protocol/toxic"
)

var _ toxic.Link = (*Link)(nil)

// activeToxic is a toxic of a link.
type activeToxic struct {
	toxic.Toxic
	id    string
	proof string // guarded by Link.mu
}

// AddToxic adds a toxic to open and future connections. A stream can have only one toxic that closes
// connections. It stands first, because the gate is the only toxic that survives the end of the next.
func (l *Link) AddToxic(ctx context.Context, id string, t toxic.Toxic) error {
	if key, message := t.Check(); key != "" {
		return fmt.Errorf("%s: toxic %q: %s: %s", l.title, id, key, message)
	}
	l.mu.Lock()
	if i := slices.IndexFunc(l.toxics, func(a *activeToxic) bool {
		return a.id == id || a.Stream == t.Stream && a.Closes() && t.Closes()
	}); i >= 0 {
		defer l.mu.Unlock()
		return fmt.Errorf("%s: toxic %q conflicts with the active toxic %q (%s): end that first", l.title, id, l.toxics[i].id, l.toxics[i].Type)
	}
	at := len(l.toxics)
	if t.Closes() {
		at = 0
	}
	l.toxics = slices.Insert(l.toxics, at, &activeToxic{Toxic: t, id: id})
	l.mu.Unlock()
	return l.callToxiproxy(ctx, "add toxic "+id, l.applyToxics)
}

// RemoveToxic ends a toxic. Bytes that wait in it are delivered at once.
func (l *Link) RemoveToxic(ctx context.Context, id string) error {
	l.mu.Lock()
	l.toxics = slices.DeleteFunc(l.toxics, func(a *activeToxic) bool { return a.id == id })
	l.mu.Unlock()
	return l.callToxiproxy(ctx, "end toxic "+id, l.applyToxics)
}

// ToxicProof describes the first effect of a toxic, on a connection of the host or of a probe.
func (l *Link) ToxicProof(id string) string {
	for _, c := range l.open() {
		for _, f := range c.flows {
			f.meter.reportMissing()
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range l.toxics {
		if a.id == id {
			return a.proof
		}
	}
	return ""
}

// saw shows a passage to the toxics of its direction.
func (l *Link) saw(d direction, p toxic.Passage) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range l.toxics {
		if a.proof == "" && a.Stream == streams[d] {
			a.proof = a.Proof(p)
		}
	}
}

// resets reports whether a direction has the toxic reset_peer.
func (l *Link) resets(d direction) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.toxics, func(a *activeToxic) bool { return a.Type == toxic.ResetPeer && a.Stream == streams[d] })
}

// applyToxics gives Toxiproxy the link's toxics and delays. Only callToxiproxy may call it.
func (l *Link) applyToxics() (err error) {
	l.mu.Lock()
	wanted := slices.Concat(l.toxics, l.latencies)
	l.mu.Unlock()
	if len(wanted) == 0 && !l.hasToxics.Load() {
		return nil
	}
	l.hasToxics.Store(true) // no byte may bypass Toxiproxy from now on
	if l.handle == nil {
		if l.handle, err = l.api.open(l.proxy); err != nil {
			return err
		}
	}
	for d := range directions {
		own := slices.DeleteFunc(slices.Clone(wanted), func(a *activeToxic) bool { return a.Stream != streams[d] })
		if err := l.install(d, own); err != nil {
			return err
		}
	}
	l.hasToxics.Store(len(wanted) > 0)
	return nil
}

// install changes the chain of a direction, but only at its end. If a toxic in the middle is removed
// while a connection ends, Toxiproxy mixes up its lists, and panics later.
func (l *Link) install(d direction, wanted []*activeToxic) error {
	chain, keep := &l.installed[d], 0
	for keep < min(len(*chain), len(wanted)) && (*chain)[keep] == wanted[keep] {
		keep++
	}
	name := func(i int) string { return fmt.Sprintf("%s_%d", streams[d], i) }
	for last := len(*chain) - 1; last >= keep; last-- {
		if err := l.handle.RemoveToxic(name(last)); err != nil {
			return err
		}
		*chain = (*chain)[:last]
	}
	for _, a := range wanted[keep:] {
		t := inToxiproxy(a.Toxic)
		if _, err := l.handle.AddToxic(name(len(*chain)), t.Type, t.Stream, t.Toxicity, t.Attributes); err != nil {
			return err
		}
		*chain = append(*chain, a)
	}
	return nil
}
