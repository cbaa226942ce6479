package advise

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
	"lockchaos/workloads/workload"
)

// Answer is the advice for a case, with the runs that prove it.
type Answer struct {
	Case
	Command string // the command that repeats the runs
	Where   string // where the runs took place: "simulation" or "real servers"
	Lock    string // the lock that replaced the lock of the scenario, or ""
	Rows    []Row
	// Proven is set if the runs confirm the advice of the guide.
	Proven bool
	// Also lists other cases to which the user's answers lead.
	Also []Case
}

var worlds = map[string]string{scenario.Simulation: "simulation", scenario.Local: "real servers"}

// Row counts the damage with one form of protection.
type Row struct {
	Form       string
	Harmed, Of int         // runs with the damage, and all conclusive runs
	Left       int         // inconclusive runs, which are not in Of
	Cost       runner.Cost // zero in the simulation, where times are not real
	shown      *report.RunSummary
}

// Rivals is the number of hosts that compete for each job while the costs are measured. Jobs is the
// number of jobs.
const (
	Rivals = 8
	Jobs   = 100
)

// costTitle says how the costs were measured.
var costTitle = fmt.Sprintf("Cost of a job while %d workers compete for it and retry every %s", Rivals, scenario.DefaultRetry)

// cost describes the cost of a form of protection. It returns "" if the cost was not measured.
func (r Row) cost() string {
	if r.Cost.Requests == 0 {
		return ""
	}
	return fmt.Sprintf("%.1f ms (99 %%: %.1f ms) and %.1f requests to Redis by each worker", ms(r.Cost.Median), ms(r.Cost.P99), r.Cost.Requests)
}

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// NewAnswer counts the damage in the runs of case c.
func NewAnswer(c Case, runs *report.Digest) *Answer {
	a := &Answer{Case: c, Proven: true}
	for _, guard := range c.Guards() {
		r := Row{Form: c.Form}
		if guard == workload.None {
			r.Form = "the lock alone"
		}
		for _, t := range runs.Runs {
			if t.Guard == guard && !t.Control && !t.Replaced {
				a.Proven = r.count(t, c.Finding) && a.Proven
				a.Where = worlds[t.World]
			}
		}
		want := 0
		if guard == workload.None {
			want = r.Of
		}
		a.Proven = a.Proven && r.Of > 0 && r.Harmed == want
		a.Rows = append(a.Rows, r)
	}
	return a
}

// count adds a run. It returns false if the run contradicts its scenario.
func (r *Row) count(t *report.RunSummary, finding string) bool {
	if t.Disturbed() || !t.Trusted() || t.Mark != string(checker.Safe) && t.Mark != string(checker.Violated) {
		r.Left++
		return true
	}
	r.Of++
	harmed := slices.ContainsFunc(t.Verdict.Findings, func(f checker.Finding) bool { return f.ID == finding })
	if r.shown == nil || harmed && r.Harmed == 0 {
		r.shown = t
		t.Timeline() // read the history now, because it is removed soon
	}
	if harmed {
		r.Harmed++
	}
	return t.AsExpected
}

// frequency says how many runs had the damage.
func (r Row) frequency() string {
	s := fmt.Sprintf("%d of %d runs", r.Harmed, r.Of)
	if r.Left > 0 {
		s += fmt.Sprintf(" (%d more: inconclusive)", r.Left)
	}
	return s
}

// unproven is the warning above runs that contradict the guide.
const unproven = "NOT PROVEN: these runs do not show what the guide says. Do not rely on its advice."

// whichLock has the rule by which hammer chooses.
const whichLock = "If you use a lock, take the fewest machines whose minutes of outage a year fit your budget: chaos hammer counts them. A paused holder breaks Sentinel and Redlock too."

// Text writes the code with its limits, and about ten lines around it.
func (a *Answer) Text(w io.Writer) error {
	var b strings.Builder
	use := "Use"
	switch {
	case !a.Proven:
		fmt.Fprintln(&b, unproven)
	case len(a.Rows) == 1:
		fmt.Fprintf(&b, "Yes, a lock is enough to %s. ", a.Does)
	case a.EnoughIf != "":
		fmt.Fprintf(&b, "A lock alone is enough to %s only if %s. ", a.Does, a.EnoughIf)
		use = "Otherwise use"
	default:
		fmt.Fprintf(&b, "No, a lock alone is not enough to %s. ", a.Does)
	}
	fmt.Fprintf(&b, "%s %s:\n\n%s", use, a.Form, a.plainCode())
	fmt.Fprintf(&b, "Measured (%s), with a pause longer than the lease: %s.\n", a.setting(), a.result())
	if a.Rows[0].cost() != "" {
		var all []string
		for _, r := range a.Rows {
			all = append(all, r.Form+" "+r.cost())
		}
		fmt.Fprintf(&b, "%s: %s.\n", costTitle, strings.Join(all, "; "))
	}
	fmt.Fprintf(&b, "Repeat it: %s\n", a.Command)
	if a.EnoughIf != "" {
		fmt.Fprintf(&b, "  %s\n", a.assumption())
	}
	b.WriteString(bullets(a.Unmeasured))
	if a.Proven {
		fmt.Fprintln(&b, whichLock)
	}
	fmt.Fprintf(&b, "For the design document (--format markdown writes a page with pictures):\n  %s\n", strings.Join(a.Design[:], "\n  "))
	if len(a.Also) > 0 {
		var names []string
		for _, c := range a.Also {
			names = append(names, fmt.Sprintf("%s (%s)", c.Name, c.Does))
		}
		fmt.Fprintf(&b, "The same answers fit these cases: %s\n", strings.Join(names, ", "))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// setting says where the runs took place, and with which lock if the user chose one.
func (a *Answer) setting() string {
	if a.Lock == "" {
		return a.Where
	}
	return a.Where + ", lock " + a.Lock
}

// assumption explains the verdict that Command prints for a case with EnoughIf.
func (a *Answer) assumption() string {
	return fmt.Sprintf(`This command assumes that %s, so it reports "no damage, but %s".`, a.EnoughIf, a.Finding)
}

// result describes the damage with each form of protection in one sentence.
func (a *Answer) result() string {
	s := fmt.Sprintf("with %s, %s in %s", a.Rows[0].Form, a.Harm, a.Rows[0].frequency())
	for _, r := range a.Rows[1:] {
		s += fmt.Sprintf("; with %s, in %s", r.Form, r.frequency())
	}
	return s
}
