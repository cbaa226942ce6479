package report

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/workloads/workload"
)

// guardLabel returns the name of a guard for a reader. It replaces the name "none", which means that
// only the lock protects the resource.
func guardLabel(guard string) string {
	if guard == workload.None {
		return "lock alone"
	}
	return guard
}

// Label names the guard of a cell. It adds the share of violated trials if there are several, and
// marks an unexpected result with "!" and an untrusted one with "?".
func (c *Cell) Label() string {
	s := guardLabel(c.Guard)
	if c.Rate.Of > 1 {
		s += fmt.Sprintf(" %d/%d", c.Rate.N, c.Rate.Of)
	}
	if c.Mark != string(checker.Safe) && c.Mark != string(checker.Violated) {
		s += ": " + c.Mark
	}
	if c.Unexpected {
		s += " !"
	}
	if slices.ContainsFunc(c.Runs, func(t *RunSummary) bool { return t.Doubted() }) {
		s += " ?"
	}
	return s
}

// Group gathers the cells whose runs have the same main cause.
type Group struct {
	Kind string
	// Broken is the number of violated cells.
	Broken int
	Cells  []*Cell // the most important first
}

// Share says how many results of the group are broken.
func (g *Group) Share() string {
	switch {
	case g.Broken == 0 && (g.Kind == unexplained || g.Kind == noFinding):
		return count(len(g.Cells), "result")
	case g.Broken == 0:
		return count(len(g.Cells), "result") + ", data not damaged"
	}
	return fmt.Sprintf("broke %d of %s", g.Broken, count(len(g.Cells), "result"))
}

// Unexpected reports whether the results of the group are not as expected.
func (g *Group) Unexpected() bool { return g.Kind == unexplained }

// The names of the groups for unexpected cells, and for cells without a finding.
const (
	unexplained = "not as expected"
	noFinding   = "inconclusive or failed"
)

// Groups returns the notable cells, grouped by their main cause. Unexpected results come first, then
// results without a finding, then the causes that broke the most cells.
func (d *Digest) Groups() []*Group {
	var all []*Group
	for _, r := range d.Rows {
		for _, c := range r.Cells {
			if c == nil || c.Shown.urgency() >= 5 && !c.Unexpected {
				continue
			}
			kind := c.kind()
			i := slices.IndexFunc(all, func(g *Group) bool { return g.Kind == kind })
			if i < 0 {
				i, all = len(all), append(all, &Group{Kind: kind})
			}
			all[i].Cells = append(all[i].Cells, c)
			if c.Mark == string(checker.Violated) {
				all[i].Broken++
			}
		}
	}
	rank := func(g *Group) int {
		switch g.Kind {
		case unexplained:
			return -2_000_000
		case noFinding:
			return -1_000_000
		}
		return -g.Broken
	}
	slices.SortStableFunc(all, func(a, b *Group) int { return rank(a) - rank(b) })
	for _, g := range all {
		slices.SortStableFunc(g.Cells, func(a, b *Cell) int { return a.Shown.urgency() - b.Shown.urgency() })
	}
	return all
}

func (c *Cell) kind() string {
	v := c.Shown.Verdict
	switch {
	case c.Unexpected:
		return unexplained
	case v == nil || c.Shown.Story == "":
		return noFinding
	}
	f := v.Findings[v.MainFinding()]
	if f.Follows > 0 {
		f = v.Findings[f.Follows-1]
	}
	return f.Kind()
}

// groupQuestions fills d.Questions: it groups the cells by scenario.
func (d *Digest) groupQuestions() {
	by := map[string]*Question{}
	for i := range d.Rows {
		for _, c := range d.Rows[i].Cells {
			if c == nil {
				continue
			}
			for _, t := range c.Runs { // one control cell may have runs of several scenarios
				key := t.World + " " + t.Scenario
				q := by[key]
				if q == nil {
					q = newQuestion(t)
					q.System = c.System // includes the world if the runs are from several worlds
					by[key] = q
					d.Questions = append(d.Questions, q)
				}
				switch {
				case c.Column == controlColumn:
					q.control(t)
				case !slices.Contains(q.Cells, c):
					q.Cells = append(q.Cells, c)
				}
			}
		}
	}
	slices.SortStableFunc(d.Questions, func(a, b *Question) int { return a.urgency() - b.urgency() })
}

// urgency returns the sort key of a question. The most important question has the lowest one.
func (q *Question) urgency() int {
	least := 6 // higher than the urgency of any run
	for _, c := range q.Cells {
		switch u := c.Shown.urgency(); {
		case c.Unexpected:
			return -1
		case u < 5:
			least = min(least, u)
		}
	}
	return least
}

// control adds the result of a run without faults. The question keeps the worst of these results.
func (q *Question) control(t *RunSummary) {
	if t.Replaced {
		return
	}
	if q.Control == "" || t.Mark != string(checker.Safe) {
		q.Control = t.Mark
	}
}

// options holds the options from the manifest that a report needs.
type options struct {
	About string `json:"about"`
	Lock  struct {
		TTL string `json:"ttl"`
	} `json:"lock"`
	Workload struct {
		Discipline string `json:"discipline"`
	} `json:"workload"`
}

// Options returns the options of the scenario that a report needs. A missing option is "".
func (t *RunSummary) Options() (about, ttl, discipline string) {
	var o options
	if t.Manifest == nil || json.Unmarshal(t.Manifest.Options, &o) != nil {
		return "", "", ""
	}
	return o.About, o.Lock.TTL, o.Workload.Discipline
}

func newQuestion(t *RunSummary) *Question {
	about, _, _ := t.Options()
	q := &Question{Scenario: t.Scenario, System: t.System, About: about}
	if t.Lock == "" || t.Lock == t.System { // otherwise it is the user's own program, whose name says nothing
		q.lock = t.System
	}
	return q
}

// WorldWords describes where a run took place.
func WorldWords(t *RunSummary) string {
	switch t.World {
	case "sim":
		return "in the simulation (sim): real lock libraries with simulated Redis servers and virtual time"
	case "local", "remote":
		s := "on real servers on one machine (local)"
		if t.World == "remote" {
			s = "on real servers on other machines (remote)"
		}
		if servers := serversOf(t); len(servers) > 0 {
			s += ": " + strings.Join(servers, ", ")
		}
		return s
	}
	return "on " + t.World
}
