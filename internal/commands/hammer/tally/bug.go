package tally

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/chain"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/engine/accept"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/results"
)

// This file applies the list of known bugs and --accept to the bugs of a verdict.

// Bug is a checker.Bug of one run. A proved one fails the test, unless it is accepted.
type Bug struct {
	// Name is a finding, with its cause if it has one, as in double-grant-overwrite.
	Name  string `json:"name"`
	Words string `json:"words"`
	Run   string `json:"run"`
	// From and To enclose its findings.
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	// Known names the bug in the list of known bugs. IsStock is set if the library has it with its default settings.
	Known   string `json:"known,omitempty"`
	IsStock bool   `json:"is_stock,omitempty"`
	// Remedy is that of the known bug of a library, for its version.
	Remedy string `json:"remedy,omitempty"`
	// Runs counts the runs that had it. Results up to 0.11.0 lack it. Like Exhibit, it is set only in Counts.Bugs.
	Runs    int               `json:"runs,omitempty"`
	Exhibit *evidence.Exhibit `json:"exhibit,omitempty"`
}

// KnownBug returns the entry of the list of known bugs, with its fix, or nil.
func (m Bug) KnownBug() *results.KnownBug {
	switch {
	case m.Known == "":
		return nil
	case m.IsOfBuiltIn():
		return knownbug.OfBuiltIn()
	}
	return &results.KnownBug{Name: m.Known, Remedy: m.Remedy}
}

// IsOfBuiltIn reports whether the bug is the known one of redsync in a built-in lock.
func (m Bug) IsOfBuiltIn() bool { return m.Known == lateRelease }

// lateRelease is the value of Known for the one known bug of the built-in locks.
const lateRelease = "late-release"

// Title names the bug for a reader. It leads with the known bug, if there is one.
func (m Bug) Title() string { return m.KnownBug().Title(m.Name) }

// Accepts reports whether the user has accepted a bug, by its name or by its finding. A known bug of a library with
// its default settings needs no such entry.
func (r *Result) Accepts(m Bug) bool {
	return m.IsStock || slices.ContainsFunc(r.Accept, func(name string) bool { return accept.Includes(name, m.Name) })
}

func (c *counter) countBugs() {
	n := c.counts
	for _, b := range c.Verdict.Bugs {
		m := Bug{Name: b.Name, Words: withFaults(b), Run: c.Dir, From: b.From, To: b.To}
		c.lookUp(&m, b)
		switch b.Certainty {
		case checker.Proved:
			m.Exhibit = c.Evidence.OfBug(b)
			addByName(&n.Bugs, m)
		case checker.Doubtful:
			addByName(&n.Doubts, m)
		default:
			addByName(&n.Noted, m)
		}
	}
	for i := range n.Bugs {
		n.Bugs[i].Runs = 1
	}
}

// withFaults returns the words of a bug, and then the start of each fault that led to it.
func withFaults(b checker.Bug) string {
	return strings.TrimSuffix(strings.TrimSpace(b.Words+". "+b.Steps.Only(chain.FaultBegins).Words()), ".")
}

// lookUp names the known bug of a built-in lock. For a library at its defaults, it does so only if a fault has aimed at
// the moment that shows the bug, or if an acquire that timed out has left the key.
func (c *counter) lookUp(m *Bug, b checker.Bug) {
	l := c.Scenario.Lock
	known := knownbug.Find(knownbug.Sighting{Lock: l, Finding: b.Name})
	if len(l.Command) == 0 {
		if known != nil && known.Name == knownbug.LateRelease {
			m.Known, m.IsStock = lateRelease, !l.FailFast && !l.ContextTimeout && l.ReadTimeout == 0 // it waits for each reply
		}
		return
	}
	for name := range l.Settings {
		if !strings.HasPrefix(name, "own_") { // these keep the defaults
			return
		}
	}
	if isAimed := len(c.Verdict.Trials) > 0 && c.kindOf(c.Verdict.Trials[0].Number).Leads; !isAimed {
		known = nil
	}
	if known == nil && b.FollowsTimeout {
		known = knownbug.Find(knownbug.Sighting{Lock: l, Step: "acquire-outlives-error"})
	}
	if known != nil {
		m.Known, m.IsStock, m.Remedy = known.Name, true, known.Remedy
	}
}

func addByName(all *[]Bug, m Bug) (isNew bool) {
	switch i := slices.IndexFunc(*all, func(old Bug) bool { return old.Name == m.Name }); {
	case i < 0:
		*all = append(*all, m)
	case (*all)[i].IsStock && !m.IsStock: // a known bug hides no other of its name
		(*all)[i] = m
	case (*all)[i].IsStock == m.IsStock:
		(*all)[i].Runs += m.Runs
		return false
	default:
		return false
	}
	return true
}

// OpenDoubts returns the doubts about a lock that no run has confirmed, and that the user has not accepted.
func (r *Result) OpenDoubts(l *Lock) (open []Bug) {
	known := l.Bugs()
	for _, row := range l.Rows {
		for _, m := range row.Doubts {
			if !r.Accepts(m) && addByName(&known, m) {
				open = append(open, m)
			}
		}
	}
	return open
}

// Noted returns the findings about the client that are neither a bug nor an open doubt.
func (r *Result) Noted(l *Lock) (rest []Bug) {
	known := append(l.Bugs(), r.OpenDoubts(l)...)
	for _, row := range l.Rows {
		for _, m := range row.Noted {
			if addByName(&known, m) {
				rest = append(rest, m)
			}
		}
	}
	return rest
}

// DoubtAbout words a doubt.
func DoubtAbout(l *Lock, m Bug) string {
	return fmt.Sprintf("%s may have the bug %s, but this machine was too busy to tell. Repeat the test on a less busy machine", l.Name, m.Title())
}
