package table

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A way is one point in the search of a cell: the proportions, the holder, the moment and the target. The code
// that writes a scenario calls pick wherever it has a choice. The first option of each choice is the usual one.
type way struct {
	picks []int // the option at each choice; a missing one is 0
	// shift moves a timed moment. Only tests set it, to look between the moments of the search.
	shift time.Duration

	sizes []int    // the number of options at each choice so far
	words []string // the options that were taken, without the empty ones

	renews bool // the holder does long work
	moment int  // the option of pickMoment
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
		hasFailover := l.system.Replicas > 0
		if hasFailover {
			s.DownAfter = productionDownAfter
		}
		isNew := s != l.given && (hasFailover || ttl > l.given.TTL)
		other, err := newLock(l.text, s)
		if isNew && err == nil && s.check() == nil { // the work may be too long for a short lease
			other.Name = l.Name
			all = append(all, other)
		}
	}
	return all
}

// withTimes picks the proportions. For others than the user's, it also returns the condition of the answer.
func (w *way) withTimes(l *Lock) (*Lock, *Condition) {
	options := []string{""}
	for _, other := range l.variants[1:] {
		words := fmt.Sprintf("with a TTL of %s", other.settings.TTL)
		if other.Setup.DownAfter > 0 {
			words += fmt.Sprintf(" and down-after %s", other.Setup.DownAfter)
		}
		options = append(options, words)
	}
	i := w.pick(options...)
	if i == 0 {
		return l, nil
	}
	return l.variants[i], &Condition{l.variants[i].settings.TTL.String(), options[i]}
}

// Condition is what a failure needs besides the fault of its row.
type Condition struct {
	Short string `json:"short"`
	Words string `json:"words"`
}

var inARace = &Condition{"race", "if two clients ask at once, and one wins a bare majority"}
