package table

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/column"
)

// A way is one point in the search of a cell: the proportions, the holder, the moment and the target. The code
// that writes a scenario calls pick wherever it has a choice. The first option of each choice is the usual one.
type way struct {
	picks []int // the option at each choice; a missing one is 0
	// narrow leaves out the choices of widen.
	narrow bool

	sizes []int    // the number of options at each choice so far
	words []string // the options that were taken, without the empty ones

	renews bool // the holder does long work
	moment int  // the option of pickMoment
	wide   bool // the way has taken an option of widen
	// inFailover is set if the last choice is a time that ends in the middle of a failover. Real servers may need another such time.
	inFailover bool
}

// pick returns the index of an option. Each option has the words that describe it, or "".
func (w *way) pick(options ...string) int {
	i := 0
	if at := len(w.sizes); at < len(w.picks) {
		i = w.picks[at] % len(options)
	}
	w.sizes = append(w.sizes, len(options))
	if options[i] != "" {
		w.words = append(w.words, options[i])
	}
	return i
}

// widen is a pick with many options. It returns -1 for none of them. The search tries them last, and only at the
// moments at which a fault most often meets a command.
func (w *way) widen(options []string) int {
	meetsCommand := w.moment == justBeforeAcquire && !w.renews || w.moment == justBeforeNext && w.renews
	meetsHold := w.moment == usualMoment && !w.renews
	if w.narrow || !meetsCommand && !meetsHold {
		options = nil
	}
	i := w.pick(append([]string{""}, options...)...) - 1
	w.wide = w.wide || i >= 0
	return i
}

// also reports whether the way has something that the usual way lacks.
func (w *way) also(words string) bool { return w.pick("", words) == 1 }

// changes counts the choices at which a written way differs from the usual one.
func (w *way) changes() (n int) {
	for at, size := range w.sizes {
		if at < len(w.picks) && w.picks[at]%size > 0 {
			n++
		}
	}
	return n
}

// next returns the way after one that was written, or nil. The last choice changes first.
func (w *way) next() *way {
	picks := append(slices.Clone(w.picks), make([]int, len(w.sizes))...)
	for at := len(w.sizes) - 1; at >= 0; at-- {
		if picks[at]+1 < w.sizes[at] {
			return &way{picks: append(picks[:at], picks[at]+1)}
		}
	}
	return nil
}

func (w *way) String() string { return strings.Join(w.words, "; ") }

// The proportions of production: a lease that is much longer than a failover, and one that is shorter.
const (
	longTTL             = 30 * time.Second
	shortTTL            = 2 * time.Second
	productionDownAfter = 5 * time.Second
)

// proportions returns a column with the user's times, and then with other ones.
func (l *Lock) proportions() []*Lock {
	all := []*Lock{l}
	for _, ttl := range []time.Duration{longTTL, shortTTL} {
		s := l.given
		s.TTL = ttl
		hasFailover := l.System.Replicas > 0
		switch {
		case ttl == longTTL && l.System.Sentinels > 0 && !l.External():
			s.TTL = max(l.given.TTL, l.outlastingTTL())
		case ttl == longTTL && hasFailover && (l.Theirs != nil || l.Setup.DownAfter > productionDownAfter):
			s.TTL = max(ttl, l.outlastingTTL())
		case hasFailover && l.Theirs != nil && l.given.TTL < l.Setup.DownAfter: // the user's lease is short already
			continue
		case hasFailover:
			s.DownAfter = productionDownAfter
		}
		isNew := s != l.given && (hasFailover || ttl > l.given.TTL)
		other, err := newLock(l.forOtherTimes(), s)
		if isNew && err == nil && s.check() == nil { // the work may be too long for a short lease
			other.Name = l.Name
			all = append(all, other)
		}
	}
	return all
}

// forOtherTimes returns the text of a column for another TTL. A user whose restart waits long enough would adjust it.
func (l *Lock) forOtherTimes() string {
	if l.Theirs == nil || l.Setup.RestartDelay < l.SafeDelay() {
		return l.Text
	}
	return l.TextWith("restart_delay=" + column.AutoDelay)
}

// outlastingTTL returns a lease under which a holder still works after a failover, and after a delayed restart.
func (l *Lock) outlastingTTL() time.Duration {
	longest := max(l.Setup.DownAfter+column.FailoverTime, l.Setup.RestartDelay)
	return (longest*4/3 + time.Second - 1).Truncate(time.Second)
}

// withTimes picks the proportions. For others than the user's, it also returns the condition of the answer.
func (w *way) withTimes(l *Lock) (*Lock, *Condition) {
	options := []string{""}
	for _, other := range l.variants[1:] {
		words := fmt.Sprintf("with a TTL of %s", other.settings.TTL)
		switch downAfter := other.Setup.DownAfter; {
		case downAfter != l.Setup.DownAfter:
			words += fmt.Sprintf(" and down-after %s", downAfter)
		case downAfter > 0 && other.settings.TTL > downAfter+column.FailoverTime:
			words += ", which outlasts the failover"
		}
		options = append(options, words)
	}
	i := w.pick(options...)
	if i == 0 {
		return l, nil
	}
	return l.variants[i], &Condition{l.variants[i].settings.TTL.String(), options[i]}
}

// Condition says where a failure was seen, if no way with only the fault of its row has shown it.
type Condition struct {
	Short string `json:"short"`
	Words string `json:"words"`
}

var inARace = &Condition{"race", "if two clients ask at once, and the winner gets just enough servers"}
