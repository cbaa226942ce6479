package table

import (
	"fmt"
	"slices"
	"strings"
)

// This file shortens tables for the terminal and for the first sheet of the page.

// digest is a table whose conditions are footnotes. Its Lines are those in which the columns differ.
type digest struct {
	Grid
	Shared    []sharedLines
	Footnotes []string
}

// sharedLines have the same answer in each column.
type sharedLines struct {
	Entry
	Titles []string
}

// footnoted replaces the note of each entry by a number.
func footnoted(g Grid) digest {
	d := digest{Grid: g}
	d.Lines = nil
	var notes []string
	for _, line := range g.Lines {
		line.Entries = slices.Clone(line.Entries)
		for i, e := range line.Entries {
			if e.Note == "" {
				continue
			}
			if !slices.Contains(notes, e.Note) {
				notes = append(notes, e.Note)
				d.Footnotes = append(d.Footnotes, fmt.Sprintf("[%d] %s", len(notes), e.Note))
			}
			answer, _, _ := strings.Cut(e.Text, " (")
			line.Entries[i].Text = fmt.Sprintf("%s [%d]", answer, 1+slices.Index(notes, e.Note))
		}
		d.Lines = append(d.Lines, line)
	}
	return d
}

// folded is like footnoted, but also joins the lines with one answer for all columns. A single column keeps a line
// for each answer but "no".
func folded(g Grid) digest {
	d := footnoted(g)
	lines := d.Lines
	d.Lines = nil
	for _, line := range lines {
		if line.Title == unreplicatedTitle { // the line above it, which names its subject, may be folded away
			line.Title = "a master dies, replicas lag"
		}
		first := line.Entries[0]
		differs := slices.ContainsFunc(line.Entries, func(e Entry) bool { return e.Text != first.Text })
		if differs || len(line.Entries) == 1 && first.Text != notSeen {
			d.Lines = append(d.Lines, line)
			continue
		}
		i := slices.IndexFunc(d.Shared, func(s sharedLines) bool { return s.Text == first.Text })
		if i < 0 {
			i = len(d.Shared)
			d.Shared = append(d.Shared, sharedLines{Entry: Entry{Text: first.Text, Tone: first.Tone}})
		}
		d.Shared[i].Titles = append(d.Shared[i].Titles, line.Title)
	}
	slices.SortStableFunc(d.Shared, func(a, b sharedLines) int { return strings.Compare(a.Text, b.Text) }) // YES first
	return d
}

// guardLines returns the table of guards in the words of the advice. A star refers to the sentence of refusals.
func (t *Table) guardLines() (all []Line) {
	for _, g := range t.guardsByStrength() {
		all = append(all, t.line("Data with "+t.nounOf(g), "", func(l *Lock) Entry {
			e := t.data(l, g)
			if _, refusing := t.guardedRuns(g, l); refusing != nil && strings.HasPrefix(e.Text, dataRight) {
				e.Text += " *"
			}
			return e
		}))
	}
	return all
}

// prices returns one line for the outage, and one for the cost.
func (t *Table) prices() (all []Line) {
	if dies := t.row("dies"); dies != nil {
		outage := t.rowLine(dies, "", t.outage)
		outage.Title = "Outage if a server dies"
		all = append(all, outage)
	}
	costs := t.costGrid().Lines
	cost := Line{Title: "Machines", Entries: costs[0].Entries}
	if i := slices.IndexFunc(costs, func(l Line) bool { return l.Title == distantAcquire }); i >= 0 {
		cost.Title = "Machines; acquire, 2 ms away"
		for column, e := range costs[i].Entries {
			cost.Entries[column].Text += "; " + strings.TrimPrefix(e.Text, "too ")
		}
	}
	return append(all, cost)
}

// legend explains those answers that the table of failures has.
func (t *Table) legend() (all []string) {
	lines := t.holdersGrid().Lines
	for _, word := range [][2]string{
		{notSeen, "not in any try"},
		{prevented, "by a setting"},
		{noLimit, "Redis evicts nothing, and grows until it is killed"},
		{impossible, "cannot happen"},
		{untried, "it can happen, but this test cannot cause it"},
	} {
		isWord := func(e Entry) bool { return e.Text == word[0] }
		if slices.ContainsFunc(lines, func(l Line) bool { return slices.ContainsFunc(l.Entries, isWord) }) {
			all = append(all, word[0]+": "+word[1])
		}
	}
	return append(all, sentences(t.Busy())...)
}
