package report

import (
	"encoding/json"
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
					about, _, _ := t.Options()
					q = &Question{Name: t.Scenario + strings.TrimPrefix(c.System, t.System), About: about, system: t.System, workload: t.options().Workload.Kind}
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
	if q.Control == nil || t.Mark != string(checker.Safe) {
		q.Control = t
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
