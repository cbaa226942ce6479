package export

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/workloads/workload"
)

// This file knows what earlier releases have saved. No other code asks how old a file is.

// Up to 622013f7, versus worded its own tables, measured its own outages, and searched the fewest faults.
type (
	released struct {
		Tables []savedTable `json:"tables,omitempty"`
		// Caveats has notes on the whole file, and NoSteps says why its reader gets no steps for the remedies.
		Caveats []string `json:"-"`
		NoSteps string   `json:"-"`
	}
	releasedRow struct {
		Timed bool `json:"measures_outage,omitempty"`
	}
	releasedLock struct {
		Fewest   json.RawMessage `json:"fewest_deviations,omitempty"`
		Smallest json.RawMessage `json:"smallest_sets,omitempty"`
	}
	releasedCell struct {
		Traffic json.RawMessage `json:"traffic,omitempty"`
		Busy    bool            `json:"too_busy,omitempty"`
	}
	releasedScripted struct {
		Condition string            `json:"condition,omitempty"`
		Evidence  *evidence.Exhibit `json:"evidence,omitempty"`
	}
)

func (f *File) upgrade() {
	if f.Method < 2 {
		f.Caveats = append(f.Caveats, "An earlier release made this table, and missed some failures. Repeat it before you rely on a \"one holder\".")
	}
	if f.Edition < remedy.Edition {
		f.NoSteps = "An earlier release proposed changes, and some of them did harm. Repeat the command to get safe steps."
	}
	for i, g := range f.Guards { // up to 35e96a05, only its words marked the weak guard
		f.Guards[i].Weak = g.Weak || g.Words == "a fence on writes only" || g.Words == "the textbook fence on writes"
	}
	for _, l := range f.Locks {
		l.Cost.upgrade()
		for _, c := range l.Cases {
			upgradeDoubts(c)
			upgradeCondition(c.Ways.Only)
			if s := c.Skip; s != nil && s.Impossible && s.Obstacle == "" && strings.HasPrefix(s.Short, "no ") { // up to 0.11.0
				s.Obstacle = tally.MissingPart
			}
		}
	}
	if f.Counts == nil {
		f.countCells()
	}
}

// countCells takes the sum of the scripted trials in each cell for one trial. Releases up to 0.11.0 saved no more of them.
func (f *File) countCells() {
	s := f.Settings
	f.Counts = &tally.Result{
		Version: tally.Version, Method: tally.Method, Command: f.Command, HasPicture: f.HasPicture, Picture: evidence.Picture,
		Settings: tally.Settings{Workload: s.Workload, TTL: s.TTL, LaggingTTL: s.TTL, ReturningTTL: s.TTL},
	}
	for i, l := range f.Locks {
		counts := &tally.Row{Lock: l.Label(), Series: cmp.Or(l.Typed, l.Name), Guard: workload.None, Search: l.Search}
		counts.HasOwnTimeouts = s.IsTTLGiven || s.GivenDownAfter != 0 || l.Theirs != nil
		for _, r := range f.Rows {
			r.Cells[i].countIn(counts)
		}
		f.Counts.Rows = append(f.Counts.Rows, counts)
	}
	f.Counts.CountSearches()
}

// countIn takes two holders only from the trial that decided the cell. Behind one address, two rows shared their trials.
func (c *cell) countIn(counts *tally.Row) {
	h := c.Hammer
	if h == nil {
		return
	}
	t := h.asTrial(c.Fault.Name)
	if h.Cause != "" && h.Run == tally.RunOf(c.Page) {
		counts.Examples = append(counts.Examples, tally.Incident{Kind: t.Kind, Cause: h.Cause, Run: h.Run, Exhibit: *cmp.Or(h.Evidence, t.Exhibit)})
		t.Outcome, t.Condition, t.Exhibit = trial.Broke, h.Condition, nil
	} else if h.outcome() == "" {
		return
	}
	counts.Runs++
	counts.Trials = append(counts.Trials, t)
}

// outcome knows the word and the colour, which were all that releases up to 0.11.0 saved of it.
func (s *scripted) outcome() trial.Outcome {
	if s.Outcome != "" || s.Work == "" {
		return s.Outcome
	}
	byWord := map[string]trial.Outcome{string(trial.Down): trial.Down, string(trial.Stuck): trial.Stuck}
	return cmp.Or(byWord[s.Work], map[document.Tone]trial.Outcome{document.Good: trial.Held, "": trial.Back}[s.Tone])
}

// upgrade takes the loops for the only turn, if a release measured once.
func (c *Cost) upgrade() {
	if c.Turns == nil && c.Loops != nil {
		c.Turns = append(c.Turns, c.Loops)
	}
	if c.TokenTurns == nil && c.TokenLoops != nil {
		c.TokenTurns = append(c.TokenTurns, c.TokenLoops)
	}
}

// upgradeDoubts knows the words by which releases up to 0.11.0 marked a run that never began.
func upgradeDoubts(c *tally.WorstCase) {
	if c.Doubt != "" || c.NotRun {
		return
	}
	const notRun = "it was not run"
	c.NotRun = slices.Contains(c.Doubts, notRun)
	c.Doubt = lists.Find(c.Doubts, func(doubt string) bool { return doubt != notRun })
}

// upgradeCondition derives the need of a condition up to 35e96a05. Its Short was the need, or a TTL.
func upgradeCondition(c *tally.Condition) {
	if c == nil || c.Needs != nil {
		return
	}
	c.Needs = []tally.Need{tally.OtherTimes}
	if need := tally.Need(c.Short); need == tally.Race || need == tally.Overload {
		c.Needs = []tally.Need{need}
	}
}
