package answer

import (
	"encoding/json"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/program"
)

// answered returns a table with some rows, and an answer in each cell. Each guard but the lock alone keeps the data right.
func answered(t *testing.T, s search.Settings, rows string, fails func(*tally.WorstCase) bool, locks ...string) *export.File {
	t.Helper()
	e := experiment.For(experiment.Versus)
	e.World, e.Locks.Value, e.Workers.Value, e.Seeds.Value = experiment.Given(scenario.Local), locks, s.Hosts, s.Seeds
	e.Workload.Value, e.Work.Value, e.Persistence.Value = s.Workload, s.Work.String(), s.Persistence
	e.TTL.Value, e.DownAfter.Value, e.DownAfter.Given = s.TTL, s.DownAfter, s.GivenDownAfter != 0
	ids := strings.Fields(rows)
	e.Faults.Value = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return id == search.NoFault })
	p, err := search.New(e)
	if err != nil {
		t.Fatal(err)
	}
	isOther := func(c *tally.WorstCase) bool { return !slices.Contains(ids, c.Fault.Stored()) }
	p.Cells = slices.DeleteFunc(p.Cells, func(c *search.Cell) bool { return isOther(c.WorstCase) })
	for _, l := range p.Locks {
		l.Cases = slices.DeleteFunc(l.Cases, isOther)
	}
	table := export.New(p)
	for _, c := range cases(table) {
		c.Answer, c.Data = checker.OneHolder, map[string]tally.Data{table.Guards[0].Name: {}}
		c.Ways.Simulated = 1
		if !fails(c) {
			continue
		}
		c.Answer = checker.TwoHolders
		for _, g := range table.Guards {
			c.Data[g.Name] = tally.Data{}
		}
		c.Data[table.Guards[0].Name] = tally.Data{Damage: 1}
	}
	Conclude(table)
	return table
}

// count gives the locks their scripted trials, counts their cases, and writes the rows.
func count(a *export.File, scripted ...tally.Counts) {
	counts := &tally.Result{Version: tally.Version, Method: tally.Method, Settings: tally.Settings{Workload: a.Settings.Workload}}
	for i, l := range a.Locks {
		counts.Rows = append(counts.Rows, &tally.Row{Lock: l.Label(), Search: l.Search})
		if i < len(scripted) {
			counts.Rows[i].Counts = scripted[i]
		}
	}
	counts.CountSearches()
	counts.CountScripted()
	a.Fill(counts)
}

// oneTrial returns a scripted trial. With a cause, it had two holders.
func oneTrial(k *catalogue.Fault, work trial.Outcome, cause string) tally.Counts {
	c := tally.Counts{Runs: 1, Trials: []tally.Trials{{Trial: tally.Trial{Kind: k.Name, Outcome: work, Work: work}, N: 1, Run: "t1"}}}
	if cause != "" {
		c.Trials[0].Outcome, c.Examples = trial.Broke, []tally.Incident{{Kind: k.Name, Cause: cause, Run: "t1"}}
	}
	return c
}

// at returns the case of a row and a lock.
func at(a *export.File, id string, lock int) *tally.WorstCase {
	all := a.Locks[lock].Cases
	return all[slices.IndexFunc(all, func(c *tally.WorstCase) bool { return c.Fault.Stored() == id })]
}

func isPaused(c *tally.WorstCase) bool { return c.Fault == catalogue.Pause }

func reloaded(t *testing.T, a *export.File) *export.File {
	t.Helper()
	if a.Counts == nil {
		count(a)
		a.Counts = nil // as up to 0.11.0
	}
	text, err := json.Marshal(a)
	if err != nil {
		t.Fatal(err)
	}
	saved, err := export.Decode(text)
	if err != nil {
		t.Fatal(err)
	}
	return saved
}

func terminal(t *testing.T, a *export.File, verbose bool) string {
	t.Helper()
	return strings.ReplaceAll(written(t, a, map[bool]string{false: "terminal", true: "verbose"}[verbose]), program.Name(), "chaos")
}

// allFormats returns each format as plain words on one line.
func allFormats(t *testing.T, a *export.File) map[string]string {
	t.Helper()
	all := map[string]string{
		"terminal": terminal(t, a, false), "verbose": terminal(t, a, true),
		"markdown": strings.ReplaceAll(written(t, a, "markdown"), `\`, ""), "comment": strings.ReplaceAll(written(t, a, "comment"), `\`, ""),
		"page": html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(written(t, a, "html"), " ")),
	}
	for format, text := range all {
		all[format] = strings.Join(strings.Fields(text), " ")
	}
	return all
}

func written(t *testing.T, a *export.File, format string) string {
	t.Helper()
	var b strings.Builder
	if a.Counts == nil {
		count(a)
	}
	if err := Write(&b, a, format, "", 0); err != nil {
		t.Fatal(err)
	}
	return b.String()
}
