package table

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/cluster"
	"lockchaos/internal/column"
)

// Lock is one column of the table, with the results that are not cells.
type Lock struct {
	column.Column
	// Caveats has notes on the library for the reader, such as its scaled timeouts. They come from checker.Verdict.
	Caveats []string `json:"caveats,omitempty"`

	Cost   Cost    `json:"cost"`
	Fewest *Fewest `json:"fewest_deviations,omitempty"`
	// Smallest has the smallest sets of faults that break the lock.
	Smallest *Smallest `json:"smallest_sets,omitempty"`

	given    Settings // before the column has replaced some
	settings Settings
	variants []*Lock // see proportions
}

// DefaultLocks returns the three ways to lock with Redis, each without and with its safeguards.
func DefaultLocks() []string {
	var all []string
	for _, name := range []string{"single", "sentinel", "redlock"} {
		all = append(all, name, name+":"+column.Hardened)
	}
	return all
}

func newLocks(texts []string, s Settings) ([]*Lock, error) {
	columns, err := column.Parse(texts, s.ofColumns())
	if err != nil {
		return nil, err
	}
	var all []*Lock
	for _, c := range columns {
		l := lockOf(c, s)
		l.variants = l.proportions()
		all = append(all, l)
	}
	return all, nil
}

// newLock returns one column without its variants.
func newLock(text string, s Settings) (*Lock, error) {
	columns, err := column.Parse([]string{text}, s.ofColumns())
	if err != nil {
		return nil, err
	}
	return lockOf(columns[0], s), nil
}

func lockOf(c *column.Column, s Settings) *Lock {
	l := &Lock{Column: *c, given: s, settings: s}
	l.followSetup()
	return l
}

// followSetup gives the scenarios of the column the times and the persistence of its servers.
func (l *Lock) followSetup() {
	if l.Setup.Persistence != "" {
		l.settings.Persistence = l.Setup.Persistence
	}
	l.settings.DownAfter = max(l.Setup.DownAfter, cluster.DefaultDownAfter)
	if l.System.Service != "" && l.System.Nodes > 1 {
		l.settings.DownAfter = max(lostRequest, 2*l.Setup.DownAfter) // an election begins after up to two timeouts
	}
}

// lastingLabel is column.Column.LastingLabel among the columns of the table.
func (t *Table) lastingLabel(l *Lock) string {
	var all []*column.Column
	for _, other := range t.Locks {
		all = append(all, &other.Column)
	}
	return l.LastingLabel(all)
}

// longestRealDownAfter keeps a comparison on real servers within minutes. Most runs of a column wait for its failover.
const longestRealDownAfter = 5 * time.Second

// TooSlow says why the simulation should replace real servers. It returns "" if it need not, or lacks one of the locks.
func (t *Table) TooSlow() string {
	i := slices.IndexFunc(t.Locks, func(l *Lock) bool { return l.Theirs != nil && l.Setup.DownAfter > longestRealDownAfter })
	if i < 0 || slices.ContainsFunc(t.Locks, func(l *Lock) bool { return !t.isSimulated(l) }) {
		return ""
	}
	return fmt.Sprintf("All runs are simulated, because each real failover would wait for a down-after of %s. For real servers, add --on local.", t.Locks[i].Setup.DownAfter)
}
