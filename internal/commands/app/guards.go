package app

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Guard is a kind of write that a kind of lock protects.
type Guard struct {
	Lock  string `json:"lock"` // the pattern of the lock
	Text  string `json:"text"`
	Value int    `json:"value"` // index in Write.Values of the value that is also in the key of the lock; -1 if there is none
	Under int    `json:"under"` // number of these writes that were sent while the lock was held
	Of    int    `json:"of"`    // number of all these writes between the first and the last hold of a lock

	always bool // the write never came without this lock, not even to prepare a test
}

// minShare is the minimum share of writes that must happen under a lock to call them protected. A
// write of another thread falls into a hold only by chance.
const minShare = 0.7

// tally counts one kind of write under one kind of lock.
type tally struct {
	under, outside  int
	accepted, early int
	sole            bool        // some write had no other kind of lock
	hints           map[int]int // for each index of a value, how often the key contained it
}

// findGuards finds the writes that the holders of each kind of lock send.
func (k *Knowledge) findGuards(trials []*Trial) {
	tallies := k.tallyWrites(trials)
	most := map[string]int{}
	for l, c := range tallies {
		most[l.text] = max(most[l.text], c.under)
	}
	for l, c := range tallies {
		g := Guard{Lock: l.kind.Pattern, Text: l.text, Value: -1, Under: c.under, Of: c.under + c.outside, always: c.under == k.texts[l.text]}
		byChance := !c.sole && float64(g.Under) < minShare*float64(most[l.text]) // another thread held this lock
		if byChance || float64(g.Under) < minShare*float64(g.Of) {
			continue
		}
		for i, n := range c.hints {
			if float64(n) >= minShare*float64(c.under) {
				g.Value = max(g.Value, i)
			}
		}
		k.Guards[g.Text], l.kind.Guards = append(k.Guards[g.Text], g), append(l.kind.Guards, g)
		l.kind.Use.Writes += c.accepted
		l.kind.Use.Early += c.early
	}
	for _, kind := range k.Locks {
		slices.SortFunc(kind.Guards, func(a, b Guard) int {
			return cmp.Or(cmp.Compare(b.Under, a.Under), cmp.Compare(a.Text, b.Text))
		})
	}
}

// link pairs a kind of lock with the text of a write.
type link struct {
	kind *Kind
	text string
}

func (k *Knowledge) tallyWrites(trials []*Trial) map[link]*tally {
	tallies := map[link]*tally{}
	of := func(kind *Kind, w *Write) *tally {
		l := link{kind, w.Text}
		if tallies[l] == nil {
			tallies[l] = &tally{hints: map[int]int{}}
		}
		return tallies[l]
	}
	for _, t := range trials {
		k.replay(t, func(w *Write, holders map[*Kind]*Hold, inUse map[*Kind]time.Time) {
			k.texts[w.Text]++
			for kind, h := range holders {
				if w.script != "" && w.script == h.lateForm && w.Accepted.IsZero() { // the release itself, which came too late
					continue
				}
				c := of(kind, w)
				c.add(w, h)
				c.sole = c.sole || len(holders) == 1
			}
			for kind := range inUse {
				if len(holders) == 0 {
					of(kind, w).outside++
				}
			}
		})
	}
	return tallies
}

func (c *tally) add(w *Write, h *Hold) {
	c.under++
	for _, i := range w.hints(h.Key) {
		c.hints[i]++
	}
	if !w.Accepted.IsZero() {
		c.accepted++
		if !h.To.IsZero() && w.Accepted.After(h.To) {
			c.early++
		}
	}
}

// replay calls visit for each write of a run. holders has a hold of its sender for each kind of lock.
// inUse has the kinds with a key that is between its first and its last hold.
func (k *Knowledge) replay(t *Trial, visit func(w *Write, holders map[*Kind]*Hold, inUse map[*Kind]time.Time)) {
	kinds, last := map[string]*Kind{}, map[string]time.Time{}
	var coming, open []*Hold
	for _, h := range t.Holds {
		if k.takesLock(h.Key, h.form) {
			coming, kinds[h.Key], last[h.Key] = append(coming, h), k.kindOf(h.Key), h.To
		}
	}
	slices.SortFunc(coming, func(a, b *Hold) int { return a.From.Compare(b.From) })
	holders, inUse := map[*Kind]*Hold{}, map[*Kind]time.Time{}
	for _, w := range t.Writes {
		if k.servesLock(w.script) || kinds[w.key] != nil || w.notRun {
			continue
		}
		for ; len(coming) > 0 && !coming[0].From.After(w.Sent); coming = coming[1:] {
			h := coming[0]
			open, inUse[kinds[h.Key]] = append(open, h), latest(inUse[kinds[h.Key]], last[h.Key])
		}
		open = slices.DeleteFunc(open, func(h *Hold) bool { return !h.inside(w.Sent) && !w.Sent.Before(h.triedAfterLoss) })
		maps.DeleteFunc(inUse, func(_ *Kind, until time.Time) bool { return until.Before(w.Sent) })
		clear(holders)
		for _, h := range t.holders(w, open) {
			// In doubt, the longest hold counts, so that no release is called early by mistake.
			if old := holders[kinds[h.Key]]; old == nil || !old.To.IsZero() && h.inside(old.To) {
				holders[kinds[h.Key]] = h
			}
		}
		visit(w, holders, inUse)
	}
}

// mayGuard reports whether a lock may protect a write. A write that no quiet run sent may have a
// random name in its text.
func (k *Knowledge) mayGuard(key, text string) bool {
	pattern := k.pattern(key)
	return k.texts[text] == 0 || slices.ContainsFunc(k.Guards[text], func(g Guard) bool { return g.Lock == pattern })
}
