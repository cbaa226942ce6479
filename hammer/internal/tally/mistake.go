package tally

import (
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
)

// Mistake fails a call, unless the user accepts it. It is a finding that the checker blames on the client, or two
// valid leases without a fault.
type Mistake struct {
	// Name is a finding, with its cause if it has one, as in double-grant-overwrite.
	Name  string `json:"name"`
	Words string `json:"words"`
	Run   string `json:"run"`
	// From and To enclose its findings.
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// MistakeNames returns each name that a mistake can have.
func MistakeNames() []string {
	names := checker.IDs()
	for _, cause := range checker.Causes() {
		names = append(names, nameOf(checker.Finding{ID: checker.DoubleGrant, Cause: cause}))
	}
	return names
}

func nameOf(f checker.Finding) string { return strings.ReplaceAll(f.Kind(), "/", "-") }

// Accepts reports whether the user has accepted a mistake, by its name or by its finding.
func (r *Result) Accepts(m Mistake) bool {
	return slices.ContainsFunc(r.Accept, func(name string) bool {
		return name == m.Name || name == checker.DoubleGrant && strings.HasPrefix(m.Name, name)
	})
}

// isMistake leaves out the consequences of another mistake, so that one name accepts them all. A stuck lock has an
// exit code of its own, and so has one that never worked.
func (c *counter) isMistake(f checker.Finding) bool {
	isSummary := f.More > 0
	followsMistake := f.Follows > 0 && c.Verdict.Findings[f.Follows-1].LibraryFault()
	hasOwnCode := f.ID == checker.Wedge || len(c.lock.Grants) == 0
	return f.LibraryFault() && !isSummary && !followsMistake && !hasOwnCode
}

func (c *counter) mistakeOf(f checker.Finding) Mistake {
	return Mistake{Name: nameOf(f), Words: f.Words, Run: c.Dir, From: f.At, To: f.At + f.Lasted}
}

// addTwoLeases adds two valid leases without a fault as a mistake, unless one of the client explains them. The checker
// may blame a server, or excuse all findings of a run.
func (c *counter) addTwoLeases(n *Counts, x *clash) {
	explains := func(m Mistake) bool {
		return strings.HasPrefix(m.Name, checker.DoubleGrant) || m.Name == checker.ForeignRelease
	}
	if !slices.ContainsFunc(n.Mistakes, explains) {
		n.addMistake(Mistake{Name: checker.DoubleGrant, Words: c.twoHolders(x), Run: c.Dir, From: x.from, To: x.to})
	}
}

// addMistake reports whether the name of the mistake is new.
func (c *Counts) addMistake(m Mistake) bool {
	if slices.ContainsFunc(c.Mistakes, func(old Mistake) bool { return old.Name == m.Name }) {
		return false
	}
	c.Mistakes = append(c.Mistakes, m)
	return true
}
