// Package tally counts what happened in the runs of a hammer. It reads only histories and verdicts. The size of
// its result does not grow with the number of runs.
package tally

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/oracle"
	"lockchaos/results"
	"lockchaos/versus/internal/plan"
	"lockchaos/workloads"
)

// The files in the folder of a hammer.
const (
	File    = "hammer.json"
	Page    = "hammer.html"
	Plots   = "hammer.svg"
	Picture = "porcupine-first.html"
)

// Version is the version of the format of File.
const Version = 1

// Result is a whole call. Its JSON form is File.
type Result struct {
	Version  int             `json:"version"`
	Command  string          `json:"command"`
	World    string          `json:"world"`
	Started  time.Time       `json:"started"`
	Machine  results.Machine `json:"machine"`
	Settings Settings        `json:"settings"`
	Rounds   int             `json:"rounds"`
	// Skipped has the kinds of fault that no lock got, although the call asked for them.
	Skipped []Skip `json:"skipped,omitempty"`
	// SkippedLocks has the locks that the servers of the call could not run.
	SkippedLocks []string `json:"skipped_locks,omitempty"`
	// RedisSettings says which settings of a user's Redis the runs had.
	RedisSettings []string `json:"redis_settings,omitempty"`
	// Unfinished says why the call ended early.
	Unfinished string `json:"unfinished,omitempty"`
	// HasPicture is set if the folder has the file Picture.
	HasPicture bool   `json:"has_picture,omitempty"`
	Rows       []*Row `json:"rows"`
}

// Settings are the user's numbers.
type Settings struct {
	Workers   int           `json:"workers"`
	Workload  string        `json:"workload"`
	TTL       time.Duration `json:"ttl"`
	LeastWork time.Duration `json:"least_work"`
	MostWork  time.Duration `json:"most_work"`
	For       time.Duration `json:"for"`
	Every     time.Duration `json:"every,omitempty"`
	Seed      int64         `json:"seed"`
}

// IsCounter reports whether the workers add 1 to a counter.
func (s Settings) IsCounter() bool { return s.Workload == workloads.Default().Name }

// Skip says why a kind of fault was left out.
type Skip struct {
	Kind string `json:"kind"`
	Why  string `json:"why"`
}

// Row has the counts of one lock with one guard.
type Row struct {
	// Lock names the lock in a sentence. Series is the same name without the version of a library.
	Lock   string `json:"lock"`
	Series string `json:"series"`
	Guard  string `json:"guard"`
	// Label names the guard in the table, such as "fenced".
	Label string `json:"label"`
	// Guarded is set if the guard promises right data, whatever the lock does.
	Guarded bool `json:"guarded,omitempty"`
	// AddedToken is set if the guard checks a token that is ours, not the library's.
	AddedToken bool `json:"added_token,omitempty"`
	Counts
}

// Counts are the facts of one run, or the sum of several.
type Counts struct {
	Runs int `json:"runs"`
	// Disturbed counts the runs in which a busy machine made processes wait.
	Disturbed int `json:"disturbed,omitempty"`
	// Added counts the writes that the resource accepted. Value is its value at the end, and Lost is what this lacks.
	Added int64 `json:"added"`
	Value int64 `json:"value"`
	Lost  int64 `json:"lost"`
	// Damage counts the findings about wrong data, such as a write that undid others.
	Damage int `json:"damage"`
	// Refused counts the reads and writes that the guard refused, and Rightful those of a worker that had the lock.
	Refused  int `json:"refused"`
	Rightful int `json:"rightful,omitempty"`
	// FallenTokens counts the grants whose token was not above an earlier one.
	FallenTokens int    `json:"fallen_tokens,omitempty"`
	Outage       Outage `json:"outage"`
	// Holders and Data are Porcupine's worst answers: whether one worker at a time worked as a holder, and whether the
	// writes are linearizable. Each is ok, illegal or unknown.
	Holders string `json:"holders"`
	Data    string `json:"data"`
	// TwoHolders counts the incidents in which two workers worked as holders at once.
	TwoHolders int `json:"two_holders"`
	// Faults counts the faults with a proven effect, and Incidents their incidents. The keys are kinds of fault.
	Faults    map[string]int  `json:"faults"`
	Incidents map[string]Harm `json:"incidents"`
	// Examples has the first incidents of each kind, in order.
	Examples []Incident `json:"examples,omitempty"`
	// Each of these is the first of its sort. A gap keeps a run from proving what it should.
	Wrong *Problem `json:"wrong,omitempty"`
	Stuck *Problem `json:"stuck,omitempty"`
	Gap   *Problem `json:"gap,omitempty"`
	Error *Problem `json:"error,omitempty"`

	Plot Plot `json:"plot"`
	// FirstPlot has the first run, if Plot has too many faults to show them.
	FirstPlot *Plot `json:"first_plot,omitempty"`
	first     *Plot
}

// NoFault is the kind of an incident while no fault was active.
const NoFault = "none"

// Harm sums up incidents. Lost counts lost updates, or for other workloads the writes that broke a rule.
type Harm struct {
	N    int   `json:"n"`
	Lost int64 `json:"lost"`
}

// Outage is the longest time in which nobody got the lock, with the kind of its fault.
type Outage struct {
	Length time.Duration `json:"length"`
	Kind   string        `json:"kind,omitempty"`
}

// Problem is a fact of one run. Run is its folder within that of the call.
type Problem struct {
	Words string `json:"words"`
	Run   string `json:"run,omitempty"`
}

// maxExamples is the most incidents of one kind that a row keeps, besides its first loss of that kind.
const maxExamples = 2

// Add adds the counts of a further run. It reports whether they refer to this run, which must then be kept.
func (c *Counts) Add(run *Counts) (keep bool) {
	if c.Runs == 0 {
		c.Faults, c.Incidents = map[string]int{}, map[string]Harm{}
	}
	isFirst := c.Runs == 0 && run.Runs > 0
	keep = isFirst || slices.ContainsFunc(run.Examples, c.isNews)
	for _, x := range run.Examples {
		if keep && (c.examplesOf(x.Kind) < maxExamples || c.isNews(x)) {
			c.Examples = append(c.Examples, x)
		}
	}
	for _, p := range []struct {
		first **Problem
		now   *Problem
	}{{&c.Wrong, run.Wrong}, {&c.Stuck, run.Stuck}, {&c.Gap, run.Gap}, {&c.Error, run.Error}} {
		if *p.first == nil && p.now != nil {
			*p.first, keep = p.now, true
		}
	}
	c.addPlot(run)
	c.addNumbers(run)
	return keep
}

func (c *Counts) examplesOf(kind string) (n int) {
	for _, x := range c.Examples {
		if x.Kind == kind {
			n++
		}
	}
	return n
}

// isNews reports whether an incident is the first of its kind, or the first of its kind with a loss.
func (c *Counts) isNews(x Incident) bool {
	return !slices.ContainsFunc(c.Examples, func(old Incident) bool { return old.Kind == x.Kind && (old.Lost > 0 || x.Lost <= 0) })
}

func (c *Counts) addNumbers(run *Counts) {
	c.Runs += run.Runs
	c.Disturbed += run.Disturbed
	c.Added += run.Added
	c.Value += run.Value
	c.Lost += run.Lost
	c.Damage += run.Damage
	c.TwoHolders += run.TwoHolders
	c.Refused += run.Refused
	c.Rightful += run.Rightful
	c.FallenTokens += run.FallenTokens
	c.Holders, c.Data = worse(c.Holders, run.Holders), worse(c.Data, run.Data)
	if run.Outage.Length > c.Outage.Length {
		c.Outage = run.Outage
	}
	for kind, n := range run.Faults {
		c.Faults[kind] += n
	}
	for kind, h := range run.Incidents {
		c.Incidents[kind] = Harm{c.Incidents[kind].N + h.N, c.Incidents[kind].Lost + h.Lost}
	}
}

func worse(a, b string) string {
	order := []string{"", oracle.AnswerOK, oracle.AnswerUnknown, oracle.AnswerIllegal}
	return order[max(slices.Index(order, a), slices.Index(order, b))]
}

// FirstIncident returns the incident that an answer tells, and its row. Wrong data behind a guard comes first,
// then other losses. Both are nil if there was no incident.
func (r *Result) FirstIncident() (*Row, *Incident) {
	for _, fits := range []func(*Row, Incident) bool{
		func(row *Row, x Incident) bool { return x.Lost > 0 && row.Guarded },
		func(_ *Row, x Incident) bool { return x.Lost > 0 },
		func(*Row, Incident) bool { return true },
	} {
		for _, row := range r.Rows {
			if i := slices.IndexFunc(row.Examples, func(x Incident) bool { return fits(row, x) }); i >= 0 {
				return row, &row.Examples[i]
			}
		}
	}
	return nil, nil
}

// UnmarshalJSON reads a saved result, which can then be written in each format.
func (r *Result) UnmarshalJSON(text []byte) error {
	type fields Result
	if err := json.Unmarshal(text, (*fields)(r)); err != nil {
		return err
	}
	if r.Version != Version {
		return fmt.Errorf("version %d, this program reads version %d", r.Version, Version)
	}
	if len(r.Rows) == 0 || slices.Contains(r.Rows, nil) {
		return errors.New("expected a hammer with rows")
	}
	return nil
}

// Noun returns the word for one fault of a kind. A later release may have saved a kind that this one lacks.
func Noun(kind string) string {
	if k := plan.Find(kind); k != nil {
		return k.Noun
	}
	return kind
}
