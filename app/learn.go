package app

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Knowledge is what the quiet runs showed about the locks of an application.
type Knowledge struct {
	Locks  map[string]*Kind // by pattern, such as lock:card:*
	Guards map[string][]Guard

	runs           int // number of quiet runs
	acquires       map[string]int
	changeReplies  map[string]bool
	releaseScripts map[string]bool
	// passedWithout says for each lock whether the tests passed without the lock, although a rival
	// wrote or tried to write at the same time. It is nil before the first run without locks.
	passedWithout map[string]bool
	fenced        map[string]bool // locks that are not needed, because the resource refused each stale write
}

// Kind is a kind of lock: all locks whose keys differ only in numbers and ids.
type Kind struct {
	Pattern string
	Holds   []*Hold
	Refused int // number of attempts while somebody else had the lock
	// Contended means that two connections wanted the same lock at nearly the same time.
	Contended bool
	Guards    []Guard
	Use       Use
	read      int  // how often another connection read the value of the key
	sameValue bool // an owner tried to get the lock with the value that the key already had
}

// Guard is a kind of write that a kind of lock protects.
type Guard struct {
	Lock  string `json:"lock"` // the pattern of the lock
	Text  string `json:"text"`
	Value int    `json:"value"` // index in Write.Values of the value that is also in the key of the lock; -1 if there is none
	Under int    `json:"under"` // number of these writes that were sent while the lock was held
	Of    int    `json:"of"`    // number of all these writes

	distinct int // number of different values
	matches  int // largest number of locks whose keys contain the same value
}

// minShare is the minimum share of writes that must happen under a lock to call them protected.
const minShare = 0.9

// expires reports whether the locks have a TTL.
func (k *Kind) expires() bool {
	return slices.ContainsFunc(k.Holds, func(h *Hold) bool { return h.Lease > 0 })
}

// patience returns how long to wait for a write of a rival. It includes the longest hold, because the
// rival may write only at the end of its hold.
func (k *Kind) patience() time.Duration {
	longest := time.Duration(0)
	for _, h := range k.Holds {
		if !h.To.IsZero() {
			longest = max(longest, h.To.Sub(h.From))
		}
	}
	return longestWait + longest
}

// learn finds the locks of an application, and the writes that they protect.
func learn(trials []*Trial) *Knowledge {
	k := &Knowledge{runs: len(trials), Locks: map[string]*Kind{}, Guards: map[string][]Guard{}, acquires: map[string]int{}, changeReplies: map[string]bool{}, releaseScripts: map[string]bool{}}
	kinds := map[string]*Kind{}
	notLock := map[string]bool{}
	for _, t := range trials {
		maps.Copy(k.acquires, t.acquires)
		maps.Copy(k.changeReplies, t.changeReplies)
		maps.Copy(k.releaseScripts, t.releaseScripts)
		for key, l := range t.locks {
			pattern := keyPattern(key)
			if kinds[pattern] == nil {
				kinds[pattern] = &Kind{Pattern: pattern}
			}
			kinds[pattern].Refused += len(l.refused)
			kinds[pattern].read += l.read
			kinds[pattern].sameValue = kinds[pattern].sameValue || l.sameValue
			notLock[pattern] = notLock[pattern] || l.shared
		}
		before := map[*Kind]int{}
		for _, h := range t.Holds {
			kind := kinds[keyPattern(h.Key)]
			if _, ok := before[kind]; !ok {
				before[kind] = len(kind.Holds)
			}
			kind.Holds = append(kind.Holds, h)
		}
		for kind, n := range before {
			kind.Contended = kind.Contended || kind.Refused > 0 || contended(kind.Holds[n:])
		}
	}
	for pattern, kind := range kinds {
		// Two kinds of keys look like locks, but are not:
		//   - marks for finished work, which nobody deletes
		//   - cached values, which are JSON or are read by other connections
		ends := func(h *Hold) bool {
			return h.End == Released || h.Late || h.End == Deleted && kind.Refused >= kind.read && !strings.HasPrefix(h.Owner, "{") && !strings.HasPrefix(h.Owner, "[")
		}
		if !notLock[pattern] && slices.ContainsFunc(kind.Holds, ends) {
			k.Locks[pattern] = kind
		}
	}
	uses := make([]usages, len(trials))
	for i, t := range trials {
		uses[i] = k.uses(t)
	}
	k.findGuards(trials, uses)
	for _, kind := range k.Locks {
		kind.Use = k.use(kind, trials, uses)
	}
	return k
}

// contended reports whether a connection got a lock shortly after another connection had released
// it. Then a rival will probably want the lock while an experiment delays a write of its holder.
func contended(holds []*Hold) bool {
	last := map[string]*Hold{}
	for _, h := range slices.SortedFunc(slices.Values(holds), func(a, b *Hold) int { return a.From.Compare(b.From) }) {
		old := last[h.Key]
		if old != nil && old.client != h.client && !old.To.IsZero() && h.From.Sub(old.To) < longestWait {
			return true
		}
		last[h.Key] = h
	}
	return false
}

// noteNoLockRun records whether the tests passed in a run without any lock.
func (k *Knowledge) noteNoLockRun(failed bool, answers []Answer) {
	if k.passedWithout == nil {
		k.passedWithout, k.fenced = map[string]bool{}, map[string]bool{}
	}
	for _, a := range answers {
		k.fenced[a.Lock] = a.Verdict == Fenced
		k.passedWithout[a.Lock] = !failed && a.Accepted+a.Refused+a.Blocked > 0
	}
}

// only returns the knowledge about one kind of lock. An experiment with it does not disturb other
// locks.
func (k *Knowledge) only(pattern string) *Knowledge {
	one := *k
	one.Locks = map[string]*Kind{pattern: k.Locks[pattern]}
	one.Guards = map[string][]Guard{}
	for _, g := range k.Locks[pattern].Guards {
		one.Guards[g.Text] = []Guard{g}
	}
	return &one
}

// hasUnguarded reports whether some lock protects no write that we have seen.
func (k *Knowledge) hasUnguarded() bool {
	for _, kind := range k.Locks {
		if len(kind.Guards) == 0 {
			return true
		}
	}
	return false
}

// link is a lock and a write that it may protect.
type link struct {
	lock, text string
	value      int
}

// findGuards finds the writes that happen only under a lock. The key of the lock may contain a
// value of the write.
func (k *Knowledge) findGuards(trials []*Trial, uses []usages) {
	type count struct {
		under, of int
		matches   int // largest number of locks whose keys contain the same value
		values    map[string]bool
	}
	links := map[link]*count{}
	sent := map[link]int{} // number of writes while any lock of the kind was held; link.value is not set
	for n, t := range trials {
		for _, w := range t.Writes {
			if w.key != "" && k.Locks[keyPattern(w.key)] != nil {
				continue
			}
			found := map[link]bool{} // whether the lock was held
			for i := -1; i < len(w.Values); i++ {
				fit := uses[n].candidates(w, i)
				for _, u := range fit {
					if w.Sent.Before(u.from()) || w.Sent.After(u.to()) {
						continue
					}
					l := link{u.kind, w.Text, i}
					found[l] = found[l] || u.at(w.Sent) != nil
					c := links[l]
					if c == nil {
						c = &count{values: map[string]bool{}}
						links[l] = c
					}
					if i >= 0 {
						c.values[w.Values[i]] = true
						c.matches = max(c.matches, len(fit))
					}
				}
			}
			for l, held := range found {
				links[l].of++
				if held {
					links[l].under++
				}
			}
			for _, kind := range uses[n].held(w.Sent) {
				sent[link{lock: kind, text: w.Text}]++
			}
		}
	}
	best := map[link]Guard{}
	for l, c := range links {
		kind := link{lock: l.lock, text: l.text}
		// Ignore a link that is probably a coincidence: the write often happens without this lock, or
		// mostly under other locks of the same kind.
		if float64(c.under) < minShare*float64(c.of) || 2*c.under < sent[kind] {
			continue
		}
		g := Guard{Lock: l.lock, Text: l.text, Value: l.value, Under: c.under, Of: c.of, distinct: len(c.values), matches: c.matches}
		if old, ok := best[kind]; !ok || cmp.Or(cmp.Compare(g.distinct, old.distinct), cmp.Compare(g.Under, old.Under), cmp.Compare(g.Value, old.Value)) > 0 {
			best[kind] = g
		}
	}
	// A word such as "stamps" may be in the keys of many locks. A value that is in only one key is
	// better evidence.
	fewest := map[string]int{}
	for _, g := range best {
		if old := fewest[g.Text]; g.matches > 0 && (old == 0 || g.matches < old) {
			fewest[g.Text] = g.matches
		}
	}
	for _, g := range best {
		if g.matches > fewest[g.Text] {
			continue
		}
		k.Guards[g.Text] = append(k.Guards[g.Text], g)
		k.Locks[g.Lock].Guards = append(k.Locks[g.Lock].Guards, g)
	}
	for _, kind := range k.Locks {
		slices.SortFunc(kind.Guards, func(a, b Guard) int {
			return cmp.Or(cmp.Compare(b.Under, a.Under), cmp.Compare(a.Text, b.Text))
		})
	}
}

// usage lists the holds of one lock in a run.
type usage struct {
	kind  string
	holds []*Hold // sorted by time
}

func (u *usage) from() time.Time { return u.holds[0].From }

func (u *usage) to() time.Time {
	if last := u.holds[len(u.holds)-1]; !last.To.IsZero() {
		return last.To
	}
	return time.Now()
}

// at returns the hold at a time, or nil.
func (u *usage) at(t time.Time) *Hold {
	i, found := slices.BinarySearchFunc(u.holds, t, func(h *Hold, t time.Time) int { return h.From.Compare(t) })
	if !found {
		i--
	}
	if i >= 0 && u.holds[i].inside(t) {
		return u.holds[i]
	}
	return nil
}

// usages is an index of the holds of one run. It finds the locks that may protect a write.
type usages struct {
	names   wordIndex
	byName  map[string]*usage
	moments map[string]*moments // by kind of lock
}

// moments has the times at which holds began and ended, both sorted.
type moments struct{ began, ended []time.Time }

func (k *Knowledge) uses(t *Trial) usages {
	us := usages{names: wordIndex{}, byName: map[string]*usage{}, moments: map[string]*moments{}}
	for _, h := range slices.SortedFunc(slices.Values(t.Holds), func(a, b *Hold) int { return a.From.Compare(b.From) }) {
		kind := keyPattern(h.Key)
		if k.Locks[kind] == nil {
			continue
		}
		u := us.byName[h.Key]
		if u == nil {
			u = &usage{kind: kind}
			us.byName[h.Key] = u
			us.names.add(h.Key)
		}
		u.holds = append(u.holds, h)
		m := us.moments[kind]
		if m == nil {
			m = &moments{}
			us.moments[kind] = m
		}
		m.began = append(m.began, h.From)
		if !h.To.IsZero() {
			m.ended = append(m.ended, h.To)
		}
	}
	for _, m := range us.moments {
		slices.SortFunc(m.ended, time.Time.Compare)
	}
	return us
}

// candidates returns the locks that may protect a write.
func (us usages) candidates(w *Write, value int) []*usage {
	var list []*usage
	for _, name := range us.names.candidates(w, value) {
		list = append(list, us.byName[name])
	}
	return list
}

// held returns the kinds of lock that somebody held at a time.
func (us usages) held(t time.Time) []string {
	var kinds []string
	for kind, moments := range us.moments {
		before := func(list []time.Time) int {
			i, found := slices.BinarySearchFunc(list, t, time.Time.Compare)
			if found {
				i++
			}
			return i
		}
		if before(moments.began) > before(moments.ended) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}
