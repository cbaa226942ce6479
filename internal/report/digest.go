package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// Digest holds the data for all report formats. It is computed once from the saved verdicts, and
// judges nothing.
type Digest struct {
	Headline string
	// Missing describes planned shards or runs that do not exist. It is "" if there are none.
	Missing   string
	Questions []*Question
	Cells     []*Cell
	Runs      []*RunSummary
	// Result is the result that the runs belong to, or nil. See PartOf.
	Result *results.Result
}

// PartOf notes the result that the runs belong to. The runs of a call that was killed do not show that others
// are missing.
func (d *Digest) PartOf(r *results.Result) {
	d.Result = r
	if !r.Complete && d.Missing == "" {
		d.Missing = r.Gap
		d.Headline += "; " + d.Missing
	}
}

// Question is one scenario, with its result for each guard.
type Question struct {
	Name    string      // also names the world if the runs are from several worlds
	About   string      // the scenario in words; "" if unknown
	Cells   []*Cell     // excluding the control runs
	Control *RunSummary // the worst run without faults; nil if there was none

	system, workload string
}

// Cell gathers the trials of one scenario with one guard.
type Cell struct {
	System string
	Guard  string
	Column string
	// Mark is safe, violated, inconclusive or error. Text is the text in a table.
	Mark       string
	Text       string
	Unexpected bool
	// Rate is the share of violated trials among the trials with a clear result. Unclear counts the
	// other trials. Disturbed counts the tries that the machine disturbed. Anyway counts the disturbed
	// tries that are violated. Disturbed tries are not part of Rate.
	Rate      stats.Rate
	Unclear   int
	Disturbed int
	Anyway    int
	Runs      []*RunSummary
	// Shown is the most important run. Reports show its details.
	Shown *RunSummary

	found []string // kinds of findings of a sweep, which has no saved runs
}

// RunSummary is a saved run, with the texts that a report shows about it.
type RunSummary struct {
	*results.Saved
	Mark  string
	Blame string // "" if no finding decides the outcome
	// Kinds lists the findings that decide the outcome. If the main finding did no damage
	// (Finding.Contained), it lists all findings without damage instead. If no finding decides the
	// outcome, it names the main finding.
	Kinds string
	// Story describes the main finding. It is "" if there is none.
	Story string
	// Gist says only what the main finding is, for a reader who also gets its steps.
	Gist string
	// Rest holds all findings except the main one.
	Rest []checker.Finding
	Took time.Duration // 0 if unknown

	held bool // the main finding did no damage, see Finding.Contained
}

// sortRuns keeps the order of the scenarios, and sorts the runs of each scenario.
func sortRuns(runs []*results.Saved) []*results.Saved {
	guards, place := workloads.Forms(), map[string]int{}
	for _, s := range runs {
		if _, ok := place[s.Scenario]; !ok {
			place[s.Scenario] = len(place)
		}
		if m := s.Manifest; m != nil && m.Search != nil && m.Search.Cause != nil {
			place[s.Scenario] = m.Search.Cause.Place - len(runs) // the worst cause comes first
		}
	}
	rank := func(s *results.Saved) int {
		i := slices.Index(guards, s.Guard)
		if i < 0 {
			i = len(guards)
		}
		if s.Control {
			i += 2 * len(guards)
		}
		return i
	}
	runs = slices.Clone(runs)
	slices.SortStableFunc(runs, func(a, b *results.Saved) int {
		return cmp.Or(place[a.Scenario]-place[b.Scenario], rank(a)-rank(b), a.Trial-b.Trial, a.Try-b.Try)
	})
	return runs
}

// NewDigest makes a digest of runs. It keeps the order of their scenarios.
func NewDigest(runs []*results.Saved) *Digest {
	d := &Digest{Runs: lists.Map(sortRuns(runs), NewRunSummary)}
	as := assessmentsOf(d.Runs)
	d.Headline = outcomes(as)
	if d.Missing = missing(as); d.Missing != "" {
		d.Headline += "; " + d.Missing
	}
	if s := d.Search(); s != nil {
		d.Headline = strings.TrimSuffix(s.Answer, ".")
	}
	d.Headline = cmp.Or(d.Incident(), d.Headline)
	d.Cells = cellsOf(d.Runs)
	d.groupQuestions()
	return d
}

// sumUp fills a cell from its runs.
func (c *Cell) sumUp() {
	c.Text = cellText(assessmentsOf(c.Runs)...)
	violated, safe := 0, 0
	for _, t := range c.Runs {
		c.Unexpected = c.Unexpected || !t.AsExpected
		if t.Disturbed() {
			c.Disturbed++
			if t.Mark == string(checker.Violated) {
				c.Anyway++
			}
		}
		switch {
		case t.Replaced:
		case t.Disturbed():
			c.Unclear++
		case t.Mark == string(checker.Violated):
			violated++
		case t.Mark == string(checker.Safe):
			safe++
		default:
			c.Unclear++
		}
	}
	c.Rate = stats.NewRate(violated, violated+safe)
	c.Shown = slices.MinFunc(c.Runs, func(a, b *RunSummary) int { return a.urgency() - b.urgency() })
	if i := slices.IndexFunc(c.Runs, func(t *RunSummary) bool { return t.urgency() == c.Shown.urgency() && t.idleFault() != nil }); i >= 0 {
		c.Shown = c.Runs[i]
	}
	c.Mark = c.Shown.Mark
}

// urgency returns the sort key of a run. The most important run has the lowest one.
func (t *RunSummary) urgency() int {
	switch {
	case t.Mark == string(checker.Violated):
		return 0
	case t.Replaced:
		return 6
	case t.Mark == "error":
		return 1
	case t.Mark == string(checker.Inconclusive):
		return 2
	case !t.AsExpected:
		return 3
	case t.Story != "":
		return 4
	}
	return 5
}

// answer returns the outcome and the component to blame.
func (c *Cell) answer() string {
	if c.Shown.Blame == "" {
		return c.Shown.Outcome()
	}
	return c.Shown.Outcome() + ", blame: " + c.Shown.Blame
}

// rateWords returns the rate of violations in words.
func (c *Cell) rateWords() string {
	if c.Rate.Of == 0 {
		return "every trial is inconclusive" + c.notCounted()
	}
	return "violated in " + c.Rate.String() + c.notCounted()
}

// notCounted describes the trials and tries that are not part of the rate.
func (c *Cell) notCounted() string {
	s := ""
	if c.Unclear > 0 && c.Rate.Of > 0 {
		s = fmt.Sprintf("; %d more inconclusive", c.Unclear)
	}
	if c.Disturbed > 0 {
		s += fmt.Sprintf("; a busy machine disturbed %s", plural.Either(c.Disturbed, "try", "tries"))
	}
	if c.Anyway > 0 {
		s += fmt.Sprintf(", %d of them with a violation", c.Anyway)
	}
	return s
}

// NewRunSummary returns a run with its texts.
func NewRunSummary(s *results.Saved) *RunSummary {
	t := &RunSummary{Saved: s, Mark: "error"}
	if m := s.Manifest; m != nil && m.Ended != nil {
		t.Took = m.Ended.Sub(m.Started)
	}
	v := s.Verdict
	if v == nil {
		return t
	}
	if s.Error == "" {
		t.Mark = string(v.Outcome)
	}
	if k := kinds(v); k != "" {
		t.Kinds = k
		t.Blame = strings.Join(BlameWords(Blamed(v)), ", ")
	}
	i := v.MainFinding()
	if i >= 0 {
		t.Story, t.Gist, t.held = v.Words(i), v.Gist(i), v.Findings[i].Contained
		switch {
		case t.held:
			t.Kinds = tally(v, func(f checker.Finding) bool { return f.Contained })
		case t.Kinds == "":
			t.Kinds = v.Findings[i].Kind()
		}
	}
	for j, f := range v.Findings {
		if j != i {
			t.Rest = append(t.Rest, f)
		}
	}
	return t
}

// Trouble names the problem of a run without damage: extra or missing work, or a lock that nobody
// can get any more. It returns "" if there is no problem, or if there was damage.
func (t *RunSummary) Trouble() string {
	if t.Verdict == nil || t.Mark != string(checker.Safe) {
		return ""
	}
	i := t.Verdict.MainFinding()
	if i < 0 {
		return ""
	}
	switch id := t.Verdict.Findings[i].ID; {
	case t.wedged():
		return "nobody can get the lock any more"
	case checker.Cost(id), checker.Damage(id):
		return id
	}
	return ""
}

// wedged reports whether the lock became free but nobody could get it any more. The data is safe
// then, but the lock is broken.
func (t *RunSummary) wedged() bool {
	return t.Mark == string(checker.Safe) && wedged(t.Assessment)
}

// troubled counts the runs of a cell for which Trouble is not "". If the shown run lacks only work during a fault, it
// counts those without work.
func (c *Cell) troubled() int {
	isOnlyIdle := c.Shown.Trouble() == "" && c.Shown.idleFault() != nil
	return lists.Count(c.Runs, func(t *RunSummary) bool { return t.Trouble() != "" || isOnlyIdle && t.idleFault() != nil })
}

// Outcome returns the result of the run in words.
func (t *RunSummary) Outcome() string {
	switch trouble := t.Trouble(); {
	case t.Mark == string(checker.Violated):
		return violated
	case t.wedged():
		return "stuck: " + trouble
	case trouble != "":
		return "no damage, but " + strings.Join(lists.AppendNew(nil, trouble, t.Idleness()), ", and ")
	case t.idleFault() != nil:
		return t.Mark + ", but " + t.Idleness()
	}
	return t.Mark
}

// Tone returns the colour of the run's outcome.
func (t *RunSummary) Tone() document.Tone {
	switch {
	case t.Mark == violated || t.wedged():
		return document.Bad
	case t.Trouble() != "":
		return document.Costly
	case t.Mark == string(checker.Safe):
		return document.Good
	}
	return document.Unclear
}

// Held returns an introduction to Story for a run that is safe although its lock failed.
func (t *RunSummary) Held() string {
	switch {
	case t.Mark != string(checker.Safe) || !t.held:
		return ""
	case t.Guard == workload.None:
		return "The lock failed, which caused duplicate work but no damage: "
	}
	return "The lock failed, but the guard at the resource prevented damage: "
}

// assessmentsOf returns the assessments of all runs.
func assessmentsOf(runs []*RunSummary) []*results.Assessment {
	return lists.Map(runs, func(t *RunSummary) *results.Assessment { return t.Assessment })
}
