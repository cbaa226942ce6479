package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/duration"
	"lockchaos/workloads"
)

// This file puts the cells into small tables. All formats show these, so they agree.

// Grid answers one question, with one column for each lock.
type Grid struct {
	Question string `json:"question"`
	About    string `json:"about"`
	Lines    []Line `json:"lines"`
	// Footnotes is set by footnoted.
	Footnotes []string `json:"-"`
}

// Line is a line of a Grid. Note is a condition of all its entries.
type Line struct {
	Title   string  `json:"title"`
	About   string  `json:"about,omitempty"`
	Note    string  `json:"note,omitempty"`
	Entries []Entry `json:"cells"`
}

// Entry is one answer, in words or as one number.
type Entry struct {
	Text string `json:"text"`
	// Detail is a short addition for pages. Page is the timeline.
	Detail string `json:"detail,omitempty"`
	Page   string `json:"page,omitempty"`
	// Note has the conditions of the answer. Readers get it as a footnote, in place of the brackets in Text.
	Note string `json:"note,omitempty"`
	// Tone is the class of the entry on a page.
	Tone string `json:"-"`
}

// The tones.
const (
	bad    = "violated"
	good   = "safe"
	costly = "costly"
)

// shortGrids returns what the advice rests on.
func shortGrids(t *result.Table) []Grid {
	outages, data, cost := outageGrid(t), dataGrid(t), costGrid(t)
	outages.Lines = nil
	for _, r := range t.Rows {
		if r.ID == result.Dies || r.ID == result.Hangs {
			outages.Lines = append(outages.Lines, outageLine(t, r))
		}
	}
	data.Lines = data.Lines[:1]
	if g, found := advisedGuard(t); found {
		data.Lines = append(data.Lines, dataLine(t, g))
	}
	cost.Lines = []Line{machinesLine(t)}
	if t.World != scenario.Simulation {
		cost.Lines = append(cost.Lines, distantLine(t))
	}
	return footnoted(filled(holdersGrid(t), data, outages, cost))
}

func allGrids(t *result.Table) []Grid {
	return footnoted(filled(holdersGrid(t), dataGrid(t), outageGrid(t), costGrid(t), smallestGrid(t), waysGrid(t), tokenGrid(t), ratesGrid(t), fewestGrid(t), loopsGrid(t)))
}

// filled leaves out the tables without lines.
func filled(all ...Grid) []Grid { return where(all, func(g Grid) bool { return g.Lines != nil }) }

// isSearched is false for the tables of earlier releases, which picked one moment for each cell.
func isSearched(t *result.Table) bool {
	return slices.ContainsFunc(slices.Collect(t.Cells()), func(c *result.Cell) bool { return c.Search != result.Search{} })
}

func lockLine(t *result.Table, title string, entry func(*result.Lock) Entry) Line {
	line := Line{Title: title}
	for _, l := range t.Locks {
		line.Entries = append(line.Entries, entry(l))
	}
	return line
}

// rowLine returns the line of a row. entry gets only the cells to which the row applies.
func rowLine(r *result.Row, entry func(*result.Cell) Entry) Line {
	line := Line{Title: r.Title}
	for _, c := range r.Cells {
		if c.Skip == nil {
			line.Entries = append(line.Entries, entry(c))
		} else {
			line.Entries = append(line.Entries, skipped(c))
		}
	}
	return line
}

// stateWords has the text of each state of a cell, and what it means.
var stateWords = map[result.State]struct{ text, means, tone string }{
	result.Failed:     {"YES", "a client worked as the holder, or its write took effect, after another one had got the lock", bad},
	result.Held:       {"no", "it happened in no try, which does not prove that it cannot", good},
	result.NoGrant:    {"none gets it", "no client got the lock", costly},
	result.Prevented:  {"prevented", "a setting prevents the fault", good},
	result.NoLimit:    {"no limit", "with maxmemory 0, Redis evicts nothing, and grows until it is killed", ""},
	result.Impossible: {"n/a", "the lock has no such part", ""},
	result.Untried:    {"untried", "the fault can happen, but this test cannot cause it", ""},
	result.Undecided:  {"inconclusive", "the runs proved nothing", costly},
	result.Missing:    {"not run", "", ""},
}

func stateEntry(s result.State) Entry {
	return Entry{Text: stateWords[s].text, Tone: stateWords[s].tone}
}

func skipped(c *result.Cell) Entry {
	e := stateEntry(c.State())
	e.Note = assumedWords(c)
	if c.State() != result.Untried {
		e.Detail = c.Skip.Short
	}
	return e
}

// missing is the entry of a cell that lacks a result.
func missing(c *result.Cell) Entry {
	if c.Doubt() == "" {
		return stateEntry(result.Missing)
	}
	e := stateEntry(result.Undecided)
	e.Page = c.Page
	return e
}

func holdersGrid(t *result.Table) Grid {
	g := Grid{Question: "Can two clients have the lock?", About: "Each cell is a search: the fault strikes around each command of a holder with short and with long work, at each target, " +
		"for lengths around each timeout, and with a lease that is shorter and longer than a failover. Every holder checks its lease before it writes. The check passes if the library does not report a loss."}
	g.About += withoutSimulation(t, "only a few of these tries, on real servers. The table of tries counts them")
	for _, r := range t.Rows {
		line := rowLine(r, func(c *result.Cell) Entry { return holders(t, c) })
		line.About = r.How
		g.Lines = append(g.Lines, line)
	}
	return g
}

// withoutSimulation returns a sentence on what the locks without a simulation got, or "".
func withoutSimulation(t *result.Table, got string) string {
	locks := where(t.Locks, func(l *result.Lock) bool { return !l.Has(func(c *result.Cell) bool { return c.Search.Simulated > 0 }) })
	if locks == nil || !isSearched(t) {
		return ""
	}
	return fmt.Sprintf(" There is no simulation of %s. Such a lock gets %s.", labels(locks), got)
}

func holders(t *result.Table, c *result.Cell) Entry {
	e := stateEntry(c.State())
	e.Page = c.Page
	var notes []string
	switch {
	case c.Answer == result.Broken:
		e.Text, e.Detail = "other bug", c.Story
		notes = []string{"Another violation than two holders: " + c.Story + "."}
	case c.Failed():
		e.Text, notes = failureWords(t, c)
		e.Detail = c.Search.Way
	case c.Held() && c.HoldsIf != "":
		notes = []string{"Holds if " + c.HoldsIf + "."}
	}
	e.Note = strings.Join(sentences(append(notes, assumedWords(c))...), " ")
	return e
}

// failureWords returns the text of a failed cell, and each of its conditions.
func failureWords(t *result.Table, c *result.Cell) (text string, notes []string) {
	text, short := stateWords[result.Failed].text, ""
	if only := c.Search.Only; only != nil {
		short, notes = only.Short, []string{"Seen " + only.Words + "."}
	}
	switch ttl := t.Settings.TTL; {
	case !c.FailedAtOtherTimes():
	case c.Column.IsUsers():
		text, short = "not at "+ttl.String(), "YES at "+short
		notes = []string{fmt.Sprintf("Not seen with your TTL of %s, but YES %s.", ttl, c.Search.Only.Words)}
	default:
		notes = append(notes, fmt.Sprintf("Not seen with a TTL of %s.", ttl))
	}
	if c.Known != nil {
		short, notes = cmp.Or(short, "bug"), append(notes, fmt.Sprintf("A known bug of the client, %s: %s.", c.Known.Name, c.Known.Summary))
	}
	if !c.Answer.Failed() {
		short, notes = "sim", append(notes, "The simulation failed, but not the saved run.")
	}
	if short != "" {
		text += " (" + short + ")"
	}
	return text, notes
}

func assumedWords(c *result.Cell) string {
	if c.Assumed == nil {
		return ""
	}
	words := "Assumed, because you gave no value: " + strings.Join(c.Assumed, ", ") + "."
	if c.Row.ID == result.Evicts {
		words += " Managed services have a limit and evict, unlike a stock Redis."
	}
	return words
}

func outageGrid(t *result.Table) Grid {
	question, meaning := "How long is the outage?", "For that time, a new job would be over a second late, as the mean of the clients. A time"
	if t.CountsGaps() {
		question, meaning = "How long does nobody get it?", "A time is the longest gap between two grants. A gap"
	}
	g := Grid{Question: question, About: fmt.Sprintf("%d clients ask for the lock all the time, and the fault strikes while one has it. %s below %s is no outage.",
		t.Settings.Hosts, meaning, duration.Seconds(t.Settings.LeastOutage()))}
	for _, r := range t.Rows {
		measured := slices.ContainsFunc(r.Cells, func(c *result.Cell) bool { return c.Traffic != nil })
		hasOutage := slices.ContainsFunc(r.Cells, func(c *result.Cell) bool { return c.Outage(t.Settings).State > result.NoOutage })
		if (r.Timed || measured) && (hasOutage || r.ID != result.NoFault) {
			g.Lines = append(g.Lines, outageLine(t, r))
		}
	}
	return g
}

// splitVotes is the condition under which Redlock has no outage without one of its servers.
const splitVotes = "clients whose tries never coincide. Clients that ask at once can split the other servers of Redlock, such as 2:2, and then all must wait"

// dependsOnLoad reports whether busier clients could give a cell an outage.
func dependsOnLoad(t *result.Table, c *result.Cell) bool {
	losesServer := c.Row.ID == result.Dies || c.Row.ID == result.Hangs
	return losesServer && c.Column.IsRedlock() && c.Outage(t.Settings).State == result.NoOutage
}

func outageLine(t *result.Table, r *result.Row) Line {
	line := rowLine(r, func(c *result.Cell) Entry { return outage(t, c) })
	if slices.ContainsFunc(r.Cells, func(c *result.Cell) bool { return dependsOnLoad(t, c) }) {
		line.Note = fmt.Sprintf("With %d %s.", t.Settings.Hosts, splitVotes)
	}
	return line
}

const (
	busy      = "too busy"
	tillFixed = "till fixed"
)

func outage(t *result.Table, c *result.Cell) Entry {
	o := c.Outage(t.Settings)
	var e Entry
	switch o.State {
	case result.Unmeasured:
		return missing(c)
	case result.Disturbed:
		return Entry{Text: busy}
	case result.NoOutage:
		e = Entry{Text: "no outage", Tone: good}
	case result.Limited:
		e = Entry{Text: duration.Seconds(o.Length), Tone: costly}
	case result.PartlyDown:
		e = Entry{Text: fmt.Sprintf("%d of %d down", c.Traffic.WorkersDown, t.Settings.Hosts), Tone: bad}
	case result.Slow:
		e = Entry{Text: duration.Slowdown(c.Traffic.Slower), Tone: bad}
	case result.TillFixed:
		e = Entry{Text: tillFixed, Tone: bad}
	}
	e.Page = c.Traffic.Page
	if o.AfterRepair > 0 {
		e.Detail = "and " + duration.Seconds(o.AfterRepair) + " after the repair"
	}
	return e
}

func dataGrid(t *result.Table) Grid {
	g := Grid{Question: "What keeps the data right?", About: "Each guard is a check at the resource. It runs under the faults that broke the lock above, and \"right\" needs all of them. " +
		"WRONG means that at least one of these runs damaged the data."}
	for _, guard := range t.GuardsByStrength() {
		g.Lines = append(g.Lines, dataLine(t, guard))
	}
	return g
}

func dataLine(t *result.Table, g result.Guard) Line {
	line := lockLine(t, guardName(t, g), func(l *result.Lock) Entry { return data(t.Protection(l, g), g) })
	line.About = g.About
	return line
}

// guardName prefers the name that the workload has today, such as "a unique key for the order".
func guardName(t *result.Table, g result.Guard) string {
	w, _ := workloads.Find(t.Settings.Workload) // an unknown workload has no forms
	for _, f := range w.Forms {
		if f.Name == g.Name && f.Noun != "" {
			return f.Noun
		}
	}
	return g.Words
}

func data(p result.Protection, g result.Guard) Entry {
	e := Entry{Text: "right", Tone: good}
	switch p.State {
	case result.DataWrong:
		return Entry{Text: "WRONG", Page: p.Cell.Data[g.Name].Page, Tone: bad}
	case result.DataOpen:
		return missing(p.Cell)
	case result.DataUnproved:
		return stateEntry(result.Undecided)
	case result.NoToken:
		return Entry{Text: "no token"}
	case result.NotNeeded:
		return Entry{Text: "not needed"}
	case result.RightIfTried:
		e.Text, e.Note = "right (so far)", "In the runs that were made. Some faults were not tried with this guard."
	}
	switch {
	case p.Refusing != nil:
		e.Detail = fmt.Sprintf("refused a rightful holder in %d of %d runs", len(p.Refusing), len(p.Runs))
		e.Note = strings.TrimSpace(e.Note + " The guard also refused a rightful holder, whose token had not risen.")
		e.Page, e.Tone = p.Refusing[0].Page, costly
	case p.Runs != nil:
		e.Detail, e.Page = fmt.Sprintf("in %d of %[1]d runs", len(p.Runs)), p.Runs[0].Page
	}
	return e
}
