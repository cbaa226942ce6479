package advise

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
	"lockchaos/internal/report/document"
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
const unproven = "NOT PROVEN: these runs do not confirm the advice of this command, so do not rely on it."

// whichLock has the rule by which hammer chooses.
const whichLock = "If you use a lock, choose the smallest set-up whose annual downtime fits your budget: chaos hammer estimates that downtime. A paused holder violates mutual exclusion with Sentinel and Redlock too."

// Document has the decision, the code with its limits, and the runs that prove it.
func (a *Answer) Document() document.Document {
	costs := document.List{Title: costTitle + ":", Style: document.Aside}
	for _, r := range a.Rows {
		if r.cost() != "" {
			costs.Items = append(costs.Items, document.Item{Text: r.Form + ": " + r.cost()})
		}
	}
	var remarks, also []string
	if a.EnoughIf != "" {
		remarks = append(remarks, fmt.Sprintf(`This command assumes that %s, so it reports "no damage, but %s".`, a.EnoughIf, a.Finding))
	}
	remarks = append(append(remarks, a.Unmeasured...), "chaos pauses the holder on purpose, so the runs show only that the damage is possible. To estimate how often it happens, see `./chaos odds --help`.")
	if a.Where == worlds[scenario.Simulation] {
		remarks = append(remarks, "The lock library is real, and the servers are simulated. `--on local` uses real servers.")
	}
	blocks := append(append([]document.Block{a.decision()}, a.listings()...),
		document.Paragraph{Text: fmt.Sprintf("Measured (%s), with a pause longer than the lease: %s.", a.setting(), a.result())},
		costs, document.Code{Label: "Repeat it", Text: a.Command}, bullets("", remarks),
		document.Paragraph{Text: "For the design document: " + strings.Join(a.Design[:], " ")})
	if a.Proven {
		blocks = append(blocks, document.Paragraph{Text: whichLock})
	}
	for _, c := range a.Also {
		also = append(also, fmt.Sprintf("%s (%s)", c.Name, c.Does))
	}
	return document.Document{Title: "How do we " + a.Does + "?", Blocks: append(blocks, bullets("The same answers fit these cases:", also))}
}

// decision says whether a lock is enough, and leads to the code.
func (a *Answer) decision() document.Paragraph {
	text := fmt.Sprintf("No, a lock alone is not enough to %s. Use", a.Does)
	switch {
	case !a.Proven:
		return document.Paragraph{Text: unproven + " It suggests " + a.Form + ":", Tone: document.Bad}
	case len(a.Rows) == 1:
		text = fmt.Sprintf("Yes, a lock is enough to %s. Use", a.Does)
	case a.EnoughIf != "":
		text = fmt.Sprintf("A lock alone is enough to %s only if %s. Otherwise use", a.Does, a.EnoughIf)
	}
	return document.Paragraph{Text: text + " " + a.Form + ":", Style: document.Key}
}

// setting says where the runs took place, and with which lock if the user chose one.
func (a *Answer) setting() string {
	if a.Lock == "" {
		return a.Where
	}
	return a.Where + ", lock " + a.Lock
}

// result describes the damage with each form of protection in one sentence.
func (a *Answer) result() string {
	s := fmt.Sprintf("with %s, %s in %s", a.Rows[0].Form, a.Harm, a.Rows[0].frequency())
	for _, r := range a.Rows[1:] {
		s += fmt.Sprintf("; with %s, in %s", r.Form, r.frequency())
	}
	return s
}
