package answer

import (
	"cmp"
	"fmt"
	"slices"

	table "lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/workloads"
)

// This file has the lines of the table on the guards.

// further has the lines that follow those of the faults.
type further struct{ *export.File }

func (t further) line(label string, of func(*export.Lock) table.Entry) table.Line {
	return table.Line{Depth: 1, Label: label, Cells: lists.Map(t.Locks, of)}
}

func noted(e table.Entry, note string) table.Entry {
	e.Notes = append(e.Notes, note)
	return e
}

// byStrength puts the weak guard after the lock alone. In the JSON it is the last, so that the others keep their positions.
func byStrength(all []tally.Guard) []tally.Guard {
	if n := len(all) - 1; n > 0 && all[n].Weak {
		return slices.Concat(all[:1], all[n:], all[1:n])
	}
	return all
}

// guards counts the damage in the runs that broke each lock, repeated with each guard.
func (t further) guards() []table.Line {
	all := []table.Line{{Label: "Wrong writes in these cases"}}
	if t.Settings.Workload == workloads.Default().Name {
		all[0].Label = "Updates lost in these cases"
	}
	for _, g := range byStrength(t.Guards) {
		noun := cmp.Or(tally.GuardOf(t.Settings.Workload, g.Name).ShortNoun, guardName(t.File, g))
		all = append(all, t.line("with "+noun, func(l *export.Lock) table.Entry { return t.damage(l, g) }))
	}
	return all
}

func (t further) damage(l *export.Lock, g tally.Guard) table.Entry {
	p, cell := l.Protection(g), table.Entry{Text: "0", Tone: document.Good}
	switch p.State {
	case tally.DataOpen, tally.DataUnproved:
		return table.Untested
	case tally.NoToken:
		return noted(table.NotApplicable, "This lock gives no fencing token.")
	case tally.NotNeeded:
		return table.NotApplicable
	case tally.DataWrong:
		runs := lists.Where(l.Cases, func(c *tally.WorstCase) bool { _, ran := c.Data[g.Name]; return c.Failed() && ran })
		sum := lists.Sum(runs, func(c *tally.WorstCase) int { return c.Data[g.Name].Damage })
		return table.Entry{Text: fmt.Sprintf("%d in %s", sum, plural.Count(len(runs), "run")), Tone: document.Bad}
	case tally.RightIfTried:
		cell = noted(cell, "Some faults were not tested with this guard.")
	}
	if p.Refusing != nil {
		cell.Tone = document.Costly
		cell = noted(cell, "The fence also rejected a legitimate holder, because that holder's fencing token was no higher than an earlier one.")
	}
	return cell
}

// guardName prefers the name that the workload has today, such as "a unique key for the order".
func guardName(t *export.File, g tally.Guard) string {
	return cmp.Or(tally.GuardOf(t.Settings.Workload, g.Name).Noun, g.Words)
}
