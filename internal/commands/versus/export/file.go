// Package export is the format of versus.json. It has the counts of a search by rows and cells, for programs.
package export

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
)

// Suite is the name under which the runs are saved, and the name of the pages.
const Suite = "versus"

// Method rises with each release whose search finds failures that the last one missed. 11c2542e had 4.
const Method = 5

// File is a whole comparison.
type File struct {
	Version  int             `json:"version"`
	Command  string          `json:"command"`
	World    string          `json:"world"`
	Started  time.Time       `json:"started"`
	Machine  results.Machine `json:"machine"`
	Settings search.Settings `json:"settings"`
	// Guards begins with the lock alone.
	Guards []tally.Guard `json:"guards"`
	Locks  []*Lock       `json:"locks"`
	Rows   []*row        `json:"rows"`
	// Counts has one row for each of Locks.
	Counts *tally.Result `json:"trials,omitempty"`
	// WhySimulated is set if the simulation has replaced real servers.
	WhySimulated string `json:"why_simulated,omitempty"`
	// WhyNoOutages is set if the settings allowed no scripted trial.
	WhyNoOutages string `json:"why_no_outages,omitempty"`
	// Unfinished says why the test ended early.
	Unfinished string `json:"unfinished,omitempty"`
	// Trimmed is set if only the runs that show a failure are saved.
	Trimmed bool `json:"trimmed,omitempty"`
	// HasPicture is set if the folder has the page of Porcupine.
	HasPicture bool `json:"has_picture,omitempty"`
	// Method is that of the program that made the file. Only compare reads it.
	Method int `json:"method,omitempty"`
	// Edition is that of the steps in the remedies, see remedy.Edition.
	Edition int `json:"steps_edition,omitempty"`
	// Conclusion has the advice, for programs. Notes and Interventions need more of the locks than the file has.
	Conclusion    []string `json:"conclusion"`
	Notes         []string `json:"notes"`
	Interventions []string `json:"interventions,omitempty"`
	released
}

// Lock is one column.
type Lock struct {
	*tally.Search
	// MendedOutage sums up MendedDeath.
	MendedOutage *cell `json:"outage_with_remedies,omitempty"`
	Cost         Cost  `json:"cost"`
	releasedLock
}

// row is one fault. How describes it.
type row struct {
	ID    string  `json:"id"`
	Title string  `json:"title"`
	How   string  `json:"how"`
	Cells []*cell `json:"cells"`
	releasedRow
}

// cell is the result of one lock under one fault. Hammer is nil if it had no scripted trial.
type cell struct {
	Name string `json:"lock"`
	tally.WorstCase
	Hammer *scripted `json:"hammer,omitempty"`
	releasedCell
}

// scripted sums up the scripted trials of a cell.
type scripted struct {
	// Work is the word for the work alone, such as "ok" or "down", and Tone its colour. It is "" if no trial shows the work.
	Work   string        `json:"work,omitempty"`
	Tone   document.Tone `json:"tone,omitempty"`
	Outage time.Duration `json:"outage"`
	// Outcome is the same as Work, for a program.
	Outcome trial.Outcome `json:"outcome,omitempty"`
	// Cause is set if a trial had two holders. Lease is set if that needed a longer one than the user's.
	Cause string        `json:"cause,omitempty"`
	Lease time.Duration `json:"lease,omitempty"`
	// Run is the folder of the trial that decides the cell.
	Run string `json:"run,omitempty"`
	releasedScripted
}

// New returns the file of a plan before its runs.
func New(p *search.Plan) *File {
	f := &File{Version: 1, Method: Method, Edition: remedy.Edition, World: p.World, Started: time.Now(), Settings: p.Settings, Guards: p.Guards}
	f.WhySimulated = p.WhySimulated
	f.Locks = lists.Map(p.Locks, func(l *tally.Search) *Lock { return &Lock{Search: l} })
	return f
}

// Fill writes the rows from the counts of the test.
func (f *File) Fill(counts *tally.Result) {
	f.Counts, f.HasPicture, f.Unfinished, f.Rows = counts, counts.HasPicture, counts.Unfinished, nil
	for _, c := range f.Locks[0].Cases {
		f.Rows = append(f.Rows, &row{ID: c.Fault.Stored(), Title: c.Fault.Title, How: c.Fault.About})
	}
	for i, l := range counts.Locks() {
		s := l.Search()
		for j, c := range s.Cases {
			trials := l.Scripted(c.Fault)
			sum := sumOf(l, trials)
			if x := l.Example(c.Fault.Name); trials.Worst() == trial.Broke && x != nil {
				sum.Cause, sum.Run, sum.Lease = x.Cause, x.Run, counts.Settings.LongerLease(c.Fault)
			}
			f.Rows[j].Cells = append(f.Rows[j].Cells, &cell{Name: s.Name, WorstCase: *c, Hammer: sum})
		}
		if s.MendedDeath != nil {
			f.Locks[i].MendedOutage = &cell{Name: s.Name, WorstCase: tally.WorstCase{Answer: checker.Unclear}, Hammer: sumOf(l, s.MendedDeath)}
		}
	}
}

func sumOf(l *tally.Lock, trials tally.Cell) *scripted {
	if len(trials) == 0 {
		return nil
	}
	work, word, run := answer.Work(l, trials)
	sum := &scripted{Outage: trials.WithWork(trials.WorstWork()).Longest(), Run: run}
	if work != trial.Untested {
		sum.Work, sum.Tone, sum.Outcome = word.Text, word.Tone, work
	}
	return sum
}

// Decode reads the versus.json of any release, and gives it today's form.
func Decode(text []byte) (*File, error) {
	f := new(File)
	if err := json.Unmarshal(text, f); err != nil {
		return nil, err
	}
	if err := f.link(); err != nil {
		return nil, err
	}
	f.upgrade()
	return f, nil
}

// link gives each lock its cases.
func (f *File) link() error {
	isEmpty := func(l *Lock) bool { return l == nil || l.Search == nil }
	if len(f.Locks) == 0 || len(f.Guards) == 0 || slices.ContainsFunc(f.Locks, isEmpty) || slices.Contains(f.Rows, nil) {
		return errors.New("expected a comparison with locks, guards and rows")
	}
	if f.Counts != nil && (len(f.Counts.Rows) != len(f.Locks) || len(f.Counts.Locks()) != len(f.Locks)) {
		return fmt.Errorf("expected the trials of %d locks", len(f.Locks))
	}
	for i, l := range f.Locks {
		if slices.IndexFunc(f.Locks, func(other *Lock) bool { return other.Label() == l.Label() }) < i {
			return fmt.Errorf("the lock %q is listed twice", l.Label())
		}
		l.TTL, l.Moments = f.Settings.TTL, f.Settings.Seeds
		if f.Counts != nil {
			f.Counts.Rows[i].Search = l.Search
		}
		if c := l.MendedOutage; c != nil && c.Hammer != nil && c.Hammer.outcome() != "" {
			l.MendedDeath = tally.Cell{c.Hammer.asTrial("")}
		}
	}
	for _, r := range f.Rows {
		if len(r.Cells) != len(f.Locks) || slices.Contains(r.Cells, nil) {
			return fmt.Errorf("the row %q needs one cell for each of %d locks", r.ID, len(f.Locks))
		}
		fault := cmp.Or(catalogue.FindStored(r.ID), &catalogue.Fault{Name: r.ID, Title: r.Title, Noun: r.Title, About: r.How})
		for i, c := range r.Cells {
			c.Fault, c.Lock = fault, f.Locks[i].Search
			c.Lock.Cases = append(c.Lock.Cases, &c.WorstCase)
		}
	}
	return nil
}

// asTrial takes a sum for one trial.
func (s *scripted) asTrial(kind string) tally.Trials {
	t := tally.Trial{Kind: kind, Outcome: cmp.Or(s.outcome(), trial.Held), Work: cmp.Or(s.outcome(), trial.Untested)}
	return tally.Trials{Trial: t, N: 1, Longest: s.Outage, Run: s.Run, Exhibit: new(evidence.Exhibit)}
}
