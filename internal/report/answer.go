package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/workloads/workload"
)

// Answer says what broke a lock system and what did not.
type Answer struct {
	System string
	// Guard is "none" if some runs had no guard, otherwise the first guard. Broken, Costs and Withstood
	// describe only the runs with this guard.
	Guard     string
	About     string      // the lock in a few words; "" if unknown
	Compared  string      // how the lock compares with a correct one; "" if that was not tested
	Worse     bool        // a correct lock never breaks in the way in which this lock broke
	Own       []string    // causes that broke this lock, but do not break a correct one
	NoFault   string      // scenario in which two hosts got the lock without any fault; "" if there is none
	Questions []*Question // the scenarios of the system
	// Broken lists the causes of violations by the damage that followed.
	Broken []Harm
	// Costs lists problems that did no damage, with their causes: work that was done twice or not at all.
	Costs []Harm
	// Withstood lists the faults after which every run was safe.
	Withstood []string
	// Helped lists the guards that made a broken scenario safe, and are not in Failed.
	Helped []string
	// Failed lists the guards with which a scenario was broken.
	Failed []string
	// Tried counts the broken scenarios and all scenarios, by guard.
	Tried map[string]*Share
	// Topology names the servers on which the lock of a user ran, such as "five nodes".
	Topology string
	// Basis is the checker.Verdict.Basis of its runs, with the abilities that none of them used.
	Basis string

	library string // with its version and form, if the lock is from the catalogue
	// Untested is set if the lock got no fault, but other locks did. Summaries leave it out.
	Untested bool

	safeRuns int  // the number of runs behind Withstood
	unlike   bool // the other locks got different tests
}

// Harm is one kind of damage with its causes.
type Harm struct {
	What   string
	Causes []string // faults, such as "a paused host"
	Cases  []string // situations without a fault, such as "w1 works past its TTL"
}

// Share counts the broken scenarios among all scenarios.
type Share struct{ Broken, Of int }

// Answers returns the answer for each lock system. Systems with more scenarios come first. If
// --lock replaces the locks of the scenarios, the canary is left out. It is a self-test that keeps
// its own lock.
func (d *Digest) Answers() []*Answer {
	var all []*Answer
	for rows := d.Rows; len(rows) > 0; {
		n := slices.IndexFunc(rows, func(r Row) bool { return r.System != rows[0].System })
		if n < 0 {
			n = len(rows)
		}
		if a := d.answer(rows[:n]); a.Compared != "" || !d.replaced() {
			all = append(all, a)
		}
		rows = rows[n:]
	}
	slices.SortStableFunc(all, func(a, b *Answer) int { return len(b.Questions) - len(a.Questions) })
	arrange(all)
	return all
}

// compare says how the lock of --lock compares with a correct one. It returns "" without --lock.
// Only a safety result counts as a difference: the machine may have caused any other difference.
// A known fault is as expected, but it is still a difference.
func (a *Answer) compare(rows []Row) string {
	runs, same, prevented, limited := 0, 0, 0, 0
	worse, findings := 0, []string(nil)
	for c, t := range runsOf(rows) {
		if t.Lock == "" || t.Replaced && t.AsExpected {
			continue
		}
		runs++
		if t.ExitCode() != results.ExitUnexpected && len(t.Known) == 0 {
			switch {
			case !t.AsExpected || t.Doubted():
			case t.prevented() != "":
				prevented++
			case showsLimit(t.Verdict):
				limited++
				a.Own = appendNew(a.Own, c.cause())
			case !t.unclear():
				same++
			}
			continue
		}
		worse++
		a.Worse = true
		if c.Column != controlColumn && (c.harm() != "" || len(t.Known) > 0) {
			a.Own = appendNew(a.Own, c.cause())
		}
		for _, d := range t.Differences {
			if id, _, ok := strings.Cut(d.Text, " was found"); ok && d.Kind == scenario.Safety {
				findings = appendNew(findings, id)
			}
		}
		for _, id := range t.Known {
			findings = appendNew(findings, id+" (known)")
		}
	}
	all := count(runs, "run") + a.on()
	switch {
	case runs == 0:
		return ""
	case worse > 0:
		s := strings.TrimSuffix(fmt.Sprintf("worse than a correct lock in %d of %s: %s", worse, count(runs, "run"), upTo(findings, 4)), ": ")
		if a.Topology != "" {
			s += "; it ran" + a.on()
		}
		return s
	case prevented+limited > 0:
		return noBug(all, prevented, limited, runs-same-prevented-limited)
	case same == 0:
		return "no run" + a.on() + " shows how it compares with a correct lock"
	case same < runs:
		return fmt.Sprintf("no difference from a correct lock in %d of %s, and the others are inconclusive", same, all)
	}
	return "no difference from a correct lock in " + all
}

// noBug describes runs without a bug, of which some differ from a plain lock by design.
func noBug(all string, prevented, limited, unclear int) string {
	parts := []string{"no bug found in " + all}
	if prevented > 0 {
		parts = append(parts, fmt.Sprintf("it prevented the loss of the lock in %d", prevented))
	}
	if limited > 0 {
		parts = append(parts, fmt.Sprintf("a limit of its design showed in %d", limited))
	}
	if unclear > 0 {
		parts = append(parts, fmt.Sprintf("%d inconclusive", unclear))
	}
	return strings.Join(parts, ", ")
}

// showsLimit reports whether a verdict has a finding that is a limit of the lock's design. v may be nil.
func showsLimit(v *checker.Verdict) bool {
	return v != nil && slices.ContainsFunc(v.Findings, func(f checker.Finding) bool { return f.ByDesign })
}

// byDesign reports whether the design of the lock made a run end otherwise than with a plain lock.
func byDesign(a *results.Assessment) bool {
	return showsLimit(a.Verdict) || a.Verdict != nil && a.Verdict.PreventedBy != ""
}

// systemAbout returns the first clause of the description of a lock system, or "" if there is none.
func systemAbout(system string) string {
	words := ""
	if system == locks.External {
		words = "your own lock"
	}
	if s, err := locks.Find(system); err == nil {
		words = s.About
	} else if h, ok := kits.Find(system); ok {
		words = h.About
	}
	if i := strings.IndexAny(words, ":;"); i >= 0 {
		words = words[:i]
	}
	return words
}

// answer returns the answer for the rows of one lock system.
func (d *Digest) answer(rows []Row) *Answer {
	a := &Answer{System: rows[0].System, Tried: map[string]*Share{}}
	for _, q := range d.Questions {
		if q.System == a.System {
			a.Questions, a.About = append(a.Questions, q), systemAbout(q.lock)
		}
	}
	lockAlone := max(0, slices.IndexFunc(rows, func(r Row) bool { return r.Guard == workload.None }))
	a.Guard = rows[lockAlone].Guard
	seen := map[string]bool{}
	for i, column := range d.Columns {
		if column == controlColumn {
			continue
		}
		c := rows[lockAlone].Cells[i]
		broken := c != nil && c.harm() != ""
		if c != nil && c.Shown.Trouble()+c.harm() != "" && !seen[c.cause()] {
			seen[c.cause()] = len(c.faults()) > 0
			if broken {
				a.Broken = addHarm(a.Broken, c.harm(), c)
			} else {
				a.Costs = addHarm(a.Costs, c.Shown.Trouble(), c)
			}
		}
		for j, r := range rows {
			g := r.Cells[i]
			if g == nil || g.Rate.Of == 0 {
				continue
			}
			if a.Tried[r.Guard] == nil {
				a.Tried[r.Guard] = &Share{}
			}
			a.Tried[r.Guard].Of++
			if g.harm() != "" {
				a.Tried[r.Guard].Broken++
				if j != lockAlone && !slices.Contains(a.Failed, r.Guard) {
					a.Failed = append(a.Failed, r.Guard)
				}
			}
			if broken && j != lockAlone && !slices.Contains(a.Helped, r.Guard) {
				a.Helped = append(a.Helped, r.Guard)
			}
		}
	}
	a.Helped = slices.DeleteFunc(a.Helped, func(guard string) bool { return slices.Contains(a.Failed, guard) })
	for _, c := range rows[lockAlone].Cells {
		if c != nil && c.Column != controlColumn && c.Mark == string(checker.Safe) && len(c.faults()) > 0 && !seen[c.cause()] {
			a.Withstood, a.safeRuns = appendNew(a.Withstood, c.cause()), a.safeRuns+c.Rate.Of
		}
	}
	for _, h := range append(a.Broken, a.Costs...) {
		sortCauses(h.Causes)
	}
	sortCauses(a.Withstood)
	a.noteReach(rows)
	if a.Compared = a.compare(rows); a.Compared == "" {
		a.About += a.on()
	}
	for _, r := range rows {
		for _, c := range r.Cells { // the controls and the baseline come first
			if c == nil || c.Column != controlColumn && c.Column != baseline {
				continue
			}
			for _, t := range c.Runs {
				switch {
				case !t.twoHolders():
				case c.Column == baseline:
					a.NoFault = baseline
				case a.NoFault == "":
					a.NoFault = strings.TrimPrefix(t.Scenario, t.System+"/") + " without its faults"
				}
			}
		}
	}
	return a
}

// twoHolders reports whether the lock admitted two hosts without a fault.
func (t *RunSummary) twoHolders() bool {
	known := slices.Contains(t.Known, checker.DoubleGrant)
	return (known || t.ExitCode() == results.ExitUnexpected) && !t.Disturbed() && t.Verdict != nil && len(t.Verdict.Faults) == 0 &&
		slices.ContainsFunc(t.Verdict.Findings, func(f checker.Finding) bool {
			return f.ID == checker.DoubleGrant && (known || f.LibraryFault())
		})
}

// noFault says that the lock fails even without a fault. It returns "" if no run showed this.
func (a *Answer) noFault() string {
	if a.NoFault == "" {
		return ""
	}
	return fmt.Sprintf("two workers get the lock%s even without a fault (%s)", a.on(), a.NoFault)
}

// sortCauses sorts causes in the order of the fault catalogue, which starts with the most common
// faults.
func sortCauses(causes []string) {
	rank := func(cause string) int {
		return slices.IndexFunc(faults.Kinds(), func(k faults.Kind) bool { return strings.HasPrefix(cause, k.Noun) })
	}
	slices.SortStableFunc(causes, func(a, b string) int { return cmp.Or(rank(a)-rank(b), strings.Compare(a, b)) })
}

// addHarm adds the cause of a cell to the causes of a kind of harm. It skips a combination of
// faults if one of these faults alone does the same harm.
func addHarm(all []Harm, what string, c *Cell) []Harm {
	i := slices.IndexFunc(all, func(h Harm) bool { return h.What == what })
	if i < 0 {
		i, all = len(all), append(all, Harm{What: what})
	}
	h := &all[i]
	switch known := func(noun string) bool { return slices.Contains(h.Causes, noun) }; {
	case len(c.faults()) == 0 && !slices.Contains(h.Cases, c.cause()):
		h.Cases = append(h.Cases, c.cause())
	case len(c.faults()) == 0:
	case !slices.ContainsFunc(c.faults(), known):
		h.Causes = append(h.Causes, c.cause())
	}
	return all
}

// words names the harm and at most the given number of causes.
func (h Harm) words(most int) string {
	var parts []string
	if len(h.Causes) > 0 {
		parts = append(parts, "after "+upTo(h.Causes, most))
	}
	if len(h.Cases) > 0 {
		parts = append(parts, "when "+upTo(h.Cases, max(1, most-len(h.Causes))))
	}
	return h.What + " " + strings.Join(parts, ", or ")
}

// harm names the damage in a cell, or returns "" if there is none.
func (c *Cell) harm() string {
	if c.Rate.N == 0 {
		if c.Shown.wedged() {
			return c.Shown.Trouble()
		}
		return ""
	}
	if i := c.Shown.Verdict.MainFinding(); i >= 0 {
		return c.Shown.Verdict.Findings[i].ID
	}
	return ""
}

// cause names the faults of a cell. Without a fault, it names the situation instead.
func (c *Cell) cause() string {
	switch nouns := c.faults(); {
	case len(nouns) == 0:
		about, _, _ := c.Shown.Options()
		if i := strings.IndexAny(about, ",;"); i >= 0 { // the first clause has the cause
			about = about[:i]
		}
		return cmp.Or(about, "running "+c.Column)
	case len(nouns) > 3:
		return "many faults at once"
	default:
		return strings.Join(nouns, " + ")
	}
}

func (c *Cell) faults() []string {
	var nouns []string
	if c.Shown.Verdict == nil {
		return nil
	}
	for _, f := range c.Shown.Verdict.Faults {
		noun := f.Name
		if k, ok := faults.Find(f.Name); ok {
			noun = k.Noun
		}
		if !slices.Contains(nouns, noun) {
			nouns = append(nouns, noun)
		}
	}
	return nouns
}

// unclear reports whether an expected result does not show that the lock is as good as a correct one.
// There are two reasons:
//
// - The lock may have prevented the situation that the scenario tests.
// - The run is violated, and the scenario accepts any outcome.
func (t *RunSummary) unclear() bool {
	v := t.Verdict
	return v != nil && (v.Prevented || v.Outcome == checker.Violated && t.Manifest != nil && cmp.Or(t.Manifest.Expect.Correct, &t.Manifest.Expect).Outcome == scenario.AnyOutcome)
}
