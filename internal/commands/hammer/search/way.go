package search

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/deployment"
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

// alsoIf is like also, but only a possible way has the option. It makes its choice in any case, so that the picks of
// a way mean the same after a change of the settings.
func (w *way) alsoIf(isPossible bool, words string) bool {
	if isPossible {
		return w.also(words)
	}
	w.pick("")
	return false
}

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

// withTimes picks the proportions. For others than the user's, it also returns the condition of the answer.
func (w *way) withTimes(l *lock) (*lock, *tally.Condition) {
	options := []string{""}
	for _, other := range l.variants[1:] {
		words := fmt.Sprintf("with a TTL of %s", other.settings.TTL)
		switch downAfter := other.Setup.DownAfter; {
		case downAfter != l.Setup.DownAfter:
			words += fmt.Sprintf(" and down-after %s", downAfter)
		case downAfter > 0 && other.settings.TTL > downAfter+deployment.FailoverTime:
			words += ", which outlasts the failover"
		}
		options = append(options, words)
	}
	i := w.pick(options...)
	if i == 0 {
		return l, nil
	}
	return l.variants[i], &tally.Condition{Needs: []tally.Need{tally.OtherTimes}, Short: l.variants[i].settings.TTL.String(), Words: options[i]}
}
