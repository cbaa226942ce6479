package app

import (
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/text/lazy"
)

// sighting is what one run of an experiment shows about one kind of lock. It is a plain value.
type sighting struct {
	Fault                                       Fault
	Lock                                        string
	Failed, TimedOut                            bool
	Failure                                     string
	Concealed                                   bool // see Knowledge.conceal
	Hits, Together, Alone, Impatient, Destroyed int  // see Answer
	Late                                        []lateWrite
	Untried                                     string // a protected write that never came late
	Unseen                                      []string

	// These come from the quiet runs.
	Holds, Refused, Guards int
	Lease                  time.Duration
	Expires                bool
	UnknownCommand         string
}

// lateWrite is a write that has waited while a rival worked.
type lateWrite struct {
	Text, Ignored     string // see Write
	Fate              verdict.Fate
	Blocked, OnlyAdds bool
}

func (r *Result) see(kind *Kind) sighting {
	s := sighting{
		Fault: r.Fault, Lock: kind.Pattern, Failed: r.Failed, TimedOut: r.stopped > 0, Concealed: r.known.conceal,
		Hits: r.Hits[kind.Pattern], Together: r.countOverlaps(kind.Pattern), Impatient: r.Impatient[kind.Pattern], Destroyed: r.Destroyed[kind.Pattern],
		Untried: r.neverDelayed(kind), Unseen: r.Unseen,
		Holds: len(kind.Holds), Refused: kind.Refused, Guards: len(kind.Guards), Lease: kind.Use.Lease, Expires: kind.expires(), UnknownCommand: kind.unknown,
	}
	if r.Failed {
		s.Failure = r.Failure()
	}
	holds := map[string][]*Hold{} // by key of the lock
	for _, h := range r.Holds {
		holds[h.Key] = append(holds[h.Key], h)
	}
	for _, w := range r.Writes {
		keys := r.locksOf(w, kind)
		if len(keys) == 0 || w.notRun {
			continue
		}
		if !w.Accepted.IsZero() && !slices.ContainsFunc(keys, func(key string) bool { return held(holds[key], w) }) {
			s.Alone++
		}
		if w.Stale || w.Blocked {
			s.Late = append(s.Late, lateWrite{w.Text, w.Ignored, w.value().Fate, w.Blocked, w.onlyAdds()})
		}
	}
	return s
}

// increment matches an UPDATE that sets one column to a column plus or minus a value.
var increment = lazy.Compile(`(?i)^UPDATE [^=]+ SET ([\w."]+) ?= ?\(?([a-z"][\w."]*) ?[+-] ?[^\s,]+ WHERE `)

// onlyAdds reports whether the kind of a write cannot undo the write of a rival. Such a write may still
// be damage, so this only words a hint.
func (w *Write) onlyAdds() bool {
	if w.key != "" {
		verb, _, _ := strings.Cut(w.Text, " ")
		return slices.Contains([]string{"INCR", "INCRBY", "INCRBYFLOAT", "HINCRBY", "HINCRBYFLOAT", "DECR", "DECRBY", "LPUSH", "RPUSH", "SADD", "XADD"}, verb)
	}
	if m := increment.FindStringSubmatch(w.Text); m != nil {
		return state.Name(m[1]) == state.Name(m[2])
	}
	text := strings.ToUpper(w.Text)
	return strings.HasPrefix(text, "INSERT ") && !strings.Contains(text, " DO UPDATE ")
}

// locksOf returns the locks of one kind that should protect a write.
func (r *Result) locksOf(w *Write, kind *Kind) []string {
	return slices.DeleteFunc(slices.Clone(w.locks), func(key string) bool { return r.known.pattern(key) != kind.Pattern })
}

// held reports whether somebody held the lock when the application sent w. It ignores a hold that
// its owner does not know of.
func held(holds []*Hold, w *Write) bool {
	return slices.ContainsFunc(holds, func(h *Hold) bool { return !h.ghost && h.inside(w.Came) })
}

// neverDelayed returns the text of a protected write that never waited for a rival, or "".
func (r *Result) neverDelayed(kind *Kind) string {
	for _, g := range kind.Guards {
		if r.delayed[g.Text] == 0 && slices.ContainsFunc(r.Writes, func(w *Write) bool { return w.Text == g.Text }) {
			return g.Text
		}
	}
	return ""
}

// countOverlaps counts the holds on one kind of lock that began while somebody else had the same
// lock. It also counts all later holds on a lock that the experiment took away from an owner.
func (r *Result) countOverlaps(pattern string) int {
	last := map[string][]*Hold{}
	n := 0
	for _, h := range slices.SortedFunc(slices.Values(r.Holds), func(a, b *Hold) int { return a.From.Compare(b.From) }) {
		if r.known.pattern(h.Key) != pattern {
			continue
		}
		inside := slices.DeleteFunc(last[h.Key], func(o *Hold) bool { return o.End != Taken && !o.inside(h.From) })
		if len(inside) > 0 {
			n++
		}
		last[h.Key] = append(inside, h)
	}
	return n
}
