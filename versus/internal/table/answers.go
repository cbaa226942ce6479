package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/scenario"
)

// This file puts the cells into small tables. All formats show these, so they agree.

// Grid answers one question, with one column for each lock.
type Grid struct {
	Question string `json:"question"`
	About    string `json:"about"`
	Lines    []Line `json:"lines"`
}

// Line is a line of a Grid.
type Line struct {
	Title   string  `json:"title"`
	About   string  `json:"about,omitempty"`
	Entries []Entry `json:"cells"`
}

// Entry is one answer, in words or as one number.
type Entry struct {
	Text string `json:"text"`
	// Detail is a short addition for pages. Story says what happened, and Page is the timeline.
	Detail string `json:"detail,omitempty"`
	Story  string `json:"-"`
	Page   string `json:"page,omitempty"`
	// Note is the condition of the answer. Readers get it as a footnote, in place of the brackets in Text.
	Note string `json:"note,omitempty"`
	// Tone is the class of the entry on a page.
	Tone string `json:"-"`
}

const (
	bad    = "violated"
	good   = "safe"
	costly = "costly"
)

const (
	notSeen    = "no"
	prevented  = "prevented"
	noLimit    = "no limit"
	impossible = "n/a"
	untried    = "untried"
	undecided  = "undecided"
)

// answers returns the main tables.
func (t *Table) answers() []Grid {
	return slices.Insert(t.firstGrids(), 1, t.laterGrids()...)
}

// The JSON has laterGrids after firstGrids, so that each table keeps its position there.
func (t *Table) firstGrids() []Grid {
	return []Grid{t.holdersGrid(), t.outageGrid(), t.dataGrid(), t.costGrid()}
}

func (t *Table) laterGrids() []Grid {
	if !t.searched() {
		return nil
	}
	return []Grid{t.smallestGrid()}
}

// searched is false for the tables of earlier releases, which picked one moment for each cell.
func (t *Table) searched() bool {
	return slices.ContainsFunc(slices.Collect(t.cells()), func(c *Cell) bool { return c.Search != Search{} })
}

// Details returns the further tables that have results.
func (t *Table) Details() []Grid {
	all := []Grid{t.waysGrid(), t.tokenGrid(), t.ratesGrid(), t.fewestGrid(), t.loopsGrid()}
	return slices.DeleteFunc(all, func(g Grid) bool { return g.Lines == nil })
}

func (t *Table) line(title, about string, entry func(*Lock) Entry) Line {
	line := Line{Title: title, About: about}
	for _, l := range t.Locks {
		line.Entries = append(line.Entries, entry(l))
	}
	return line
}

// rowLine returns the line of a row. entry gets only the cells to which the row applies.
func (t *Table) rowLine(r *Row, about string, entry func(*Cell) Entry) Line {
	return t.line(r.Title, about, func(l *Lock) Entry {
		switch c := t.cell(r, l); {
		case c.Skip == nil:
			return entry(c)
		case c.Skip.Short == unlimited:
			return Entry{Text: noLimit, Detail: c.Skip.Short, Story: c.Skip.Why}
		case c.Skip.bySetting():
			return Entry{Text: prevented, Detail: c.Skip.Short, Story: c.Skip.Why, Tone: good}
		case c.Skip.Impossible:
			return Entry{Text: impossible, Detail: c.Skip.Short, Story: c.Skip.Why}
		default:
			return Entry{Text: untried, Story: c.Skip.Why}
		}
	})
}

// bySetting reports whether a setting prevents the fault. Other impossible faults need a part that the lock lacks,
// and each release has saved their reason as "no PART".
func (s *Skip) bySetting() bool { return s.Impossible && !strings.HasPrefix(s.Short, "no ") }

// missing is the entry of a cell that lacks a result.
func (c *Cell) missing() Entry {
	if !c.doubted() {
		return Entry{Text: "not run"}
	}
	return Entry{Text: undecided, Page: c.Page, Tone: costly}
}

// doubted reports whether a run of the cell ended, and proves nothing.
func (c *Cell) doubted() bool {
	return slices.ContainsFunc(c.Doubts, func(d string) bool { return d != notRun })
}

func (t *Table) holdersGrid() Grid {
	g := Grid{Question: "Can two clients have the lock?", About: "Each cell is a search: the fault strikes around each command of a holder with short and with long work, at each target, for lengths around each timeout, and with a lease that is shorter and longer than a failover. Every holder checks its lease before it writes. The check passes if the library does not report a loss. " +
		"YES means that a client still worked as the holder, or that its write took effect, after another client had got the lock."}
	g.About += t.withoutSimulation("only a few of these tries, on real servers. The table of tries counts them")
	for _, r := range t.Rows {
		g.Lines = append(g.Lines, t.rowLine(r, r.How, holders))
	}
	return g
}

// withoutSimulation returns a sentence on what the locks without a simulation got, or "".
func (t *Table) withoutSimulation(got string) string {
	var labels []string
	for _, l := range t.Locks {
		if t.searched() && t.count(l, func(c *Cell) bool { return c.Search.Simulated > 0 }) == 0 {
			labels = append(labels, l.Label())
		}
	}
	if labels == nil {
		return ""
	}
	return fmt.Sprintf(" There is no simulation of %s. Such a lock gets %s.", list(labels, "or"), got)
}

const (
	onlySimulated = "YES (sim)"
	byKnownBug    = "YES (bug)"
)

func (c *Cell) knownWords() string {
	return fmt.Sprintf("a known bug of the client, %s: %s", c.Known.Name, c.Known.Summary)
}

func (t *Table) waysGrid() Grid {
	g := Grid{Question: "How many tries were made?", About: "A try is one choice of holder, moment, target and times. Only decided tries count, and a search ends at its first failure."}
	if !t.searched() {
		return g
	}
	for _, r := range t.Rows {
		g.Lines = append(g.Lines, t.rowLine(r, "", func(c *Cell) Entry {
			if t.World == scenario.Simulation {
				return Entry{Text: fmt.Sprintf("%d simulated", c.Search.Simulated)}
			}
			return Entry{Text: fmt.Sprintf("%d real", c.Search.Real), Detail: fmt.Sprintf("%d simulated", c.Search.Simulated)}
		}))
	}
	return g
}

// seen says where the failure was seen. The search does not show that it needs this condition.
func (c *Condition) seen() string { return "seen " + c.Words }

func holders(c *Cell) Entry {
	e := Entry{Text: notSeen, Story: c.Story, Page: c.Page, Tone: good}
	switch {
	case c.Answer == Broken:
		e.Text, e.Detail, e.Tone = "other bug", c.Story, bad
	case c.Answer.failed() && c.Search.Only != nil:
		e.Text, e.Detail, e.Tone = "YES ("+c.Search.Only.Short+")", c.Search.Way, bad
		e.Note = c.Search.Only.seen()
	case c.Known != nil:
		e.Text, e.Detail, e.Tone = byKnownBug, c.Search.Way, bad
		e.Note = c.knownWords()
	case c.Answer.failed():
		e.Text, e.Detail, e.Tone = "YES", c.Search.Way, bad
	case c.failed():
		e = Entry{Text: onlySimulated, Detail: c.Search.Way, Note: "seen in the simulation, not in the saved run", Page: c.Page, Tone: bad}
		if c.Search.Only != nil {
			e.Note = "seen in the simulation " + c.Search.Only.Words
		}
	case c.Answer == NeverGranted:
		e.Text, e.Tone = "none gets it", costly
	case c.Answer != OneHolder:
		return c.missing()
	}
	return e
}

func (t *Table) outageGrid() Grid {
	g := Grid{Question: "How long does nobody get it?", About: fmt.Sprintf("The clients ask for the lock all the time, and the fault strikes while one has it. "+
		"A time is the longest gap between two grants. \"Till fixed\" means that nobody gets the lock until the fault is repaired. A gap below %s is no outage.", seconds(t.Settings.outage()))}
	for _, r := range t.Rows {
		measured := slices.ContainsFunc(r.Cells, func(c *Cell) bool { return c.Traffic != nil })
		isControl := r.ID == "no-fault" && !slices.ContainsFunc(r.Cells, t.hasOutage)
		if (r.Timed || measured) && !isControl {
			g.Lines = append(g.Lines, t.rowLine(r, "", t.outage))
		}
	}
	return g
}

func (t *Table) hasOutage(c *Cell) bool {
	return c.Traffic != nil && c.Traffic.shown(t.Settings) >= t.Settings.outage()
}

const (
	noOutage  = "no outage"
	tillFixed = "till fixed"
	busy      = "too busy"
)

func (t *Table) outage(c *Cell) Entry {
	x := c.Traffic
	switch {
	case c.Busy || x != nil && x.Stretch > 1:
		return Entry{Text: busy}
	case x == nil:
		return c.missing()
	}
	e := Entry{Text: seconds(x.shown(t.Settings)), Page: x.Page, Tone: costly}
	switch {
	case x.Whole:
		e.Text, e.Tone = tillFixed, bad
	case !t.hasOutage(c):
		e.Text, e.Tone = noOutage, good
	}
	if (x.Whole || x.onlyAfter(t.Settings)) && x.After >= t.Settings.outage() {
		e.Detail = "and " + seconds(x.After) + " after the repair"
	}
	return e
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

func (t *Table) dataGrid() Grid {
	g := Grid{Question: "What keeps the data right?", About: "Each guard is a check at the resource. It runs under the faults that broke the lock above, and \"right\" needs all of them. " +
		"WRONG means that at least one of these runs damaged the data. \"Right so far\" means that some faults were not tried on the lock."}
	for _, guard := range t.guardsByStrength() {
		g.Lines = append(g.Lines, t.line(guard.Words, guard.About, func(l *Lock) Entry { return t.data(l, guard) }))
	}
	return g
}

const (
	dataWrong    = "WRONG"
	dataRight    = "right"
	rightIfTried = "right so far" // some faults were not tried on the lock
	noToken      = "no token"
)

// data says whether a guard kept the data right under all faults that were tried on a lock.
func (t *Table) data(l *Lock, g Guard) Entry {
	alone := g.Name == t.Guards[0].Name
	var gap *Cell
	needed, tested := false, false
	for _, r := range t.Rows {
		c := t.cell(r, l)
		d, ran := c.Data[g.Name]
		switch {
		case d.Damage > 0:
			return Entry{Text: dataWrong, Story: "for example when " + r.Title, Page: d.Page, Tone: bad}
		case c.Answer == Unclear, c.Answer.failed() && !ran:
			gap = cmp.Or(gap, c)
		}
		needed, tested = needed || c.failed(), tested || ran && !d.Idle
	}
	ran := slices.ContainsFunc(t.Rows, func(r *Row) bool {
		_, ok := t.cell(r, l).Data[t.Guards[0].Name]
		return ok
	})
	switch {
	case g.Tokens && !l.Fenced && ran:
		return Entry{Text: noToken}
	case gap != nil:
		return gap.missing()
	case alone && t.count(l, (*Cell).failed) > 0:
		return Entry{Text: undecided, Story: "the lock failed, but these runs showed no damage", Tone: costly}
	case !alone && !needed:
		return Entry{Text: "not needed"}
	case !alone && !tested:
		return Entry{Text: undecided, Story: "no run with this guard broke the lock", Tone: costly}
	}
	return t.rightData(l, g)
}

// rightData shows a run in which the guard had work. It prefers one in which the guard refused a rightful holder.
func (t *Table) rightData(l *Lock, g Guard) Entry {
	e := Entry{Text: dataRight, Tone: good}
	switch runs, refusing := t.guardedRuns(g, l); {
	case refusing != nil:
		e.Detail = fmt.Sprintf("refused a rightful holder in %d of %d runs", len(refusing), len(runs))
		e.Page, e.Tone = refusing[0].Page, costly
	case runs != nil:
		e.Detail, e.Page = fmt.Sprintf("in %d of %[1]d runs", len(runs)), runs[0].Page
	}
	untested := func(c *Cell) bool { return c.open() || c.failed() && !c.Answer.failed() }
	if t.count(l, untested) > 0 {
		e.Text = rightIfTried
	}
	return e
}

// guardedRuns returns the runs with a guard in which a lock failed, and those of them that refused a rightful holder.
func (t *Table) guardedRuns(g Guard, columns ...*Lock) (runs, refusing []Data) {
	for _, r := range t.plainestFirst() {
		for _, l := range columns {
			c := t.cell(r, l)
			if d, ran := c.Data[g.Name]; ran && !d.Idle && c.failed() {
				runs = append(runs, d)
			}
		}
	}
	return runs, where(runs, func(d Data) bool { return d.RefusedHolder })
}

func (t *Table) tokenGrid() Grid {
	g := Grid{Question: "Did the tokens always rise?", About: "A server that loses its counter gives out old tokens again, also after a delayed restart. " +
		"A fence then refuses rightful holders until the counter has caught up."}
	if !slices.ContainsFunc(t.Locks, func(l *Lock) bool { return l.Fenced }) {
		return g
	}
	g.Lines = []Line{t.line("in the runs above", "", func(l *Lock) Entry {
		fell := t.nouns(func(r *Row) bool { return t.cell(r, l).TokensFell })
		switch {
		case !l.Fenced:
			return Entry{Text: noToken}
		case fell != nil:
			return Entry{Text: "NO", Detail: "they fell after " + list(fell, "or"), Tone: bad}
		case t.count(l, (*Cell).open) > 0:
			return Entry{Text: "yes, where tried", Tone: good}
		}
		return Entry{Text: "yes", Tone: good}
	})}
	return g
}
