package search

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// The name and version of the format of search.json.
const (
	format  = "lockchaos-search"
	version = 1
)

// options is Manifest.Options of a saved schedule.
type options struct {
	Subject  stepping.Subject  `json:"subject"`
	Schedule stepping.Schedule `json:"schedule"`
	Phase    time.Duration     `json:"phase,omitempty"`
	Warm     bool              `json:"warm,omitempty"`
}

func (r *Report) key(c Case) results.Key {
	return results.Key{Scenario: r.Subject.Name + "/" + c.name(), Guard: "none", Trial: 1}
}

// Save writes the report into a new batch below root, with an ordinary run for each case that decides the
// answer. repeat returns the command that repeats the run in a directory.
func (r *Report) Save(root string, repeat func(dir string) string) (batch string, runs []*results.Assessment, err error) {
	batch, err = results.NewBatch(root, r.Started)
	if err != nil {
		return "", nil, err
	}
	runs, err = r.SaveIn(batch, repeat)
	return batch, runs, err
}

// SaveIn is like Save for a batch that exists.
func (r *Report) SaveIn(batch string, repeat func(dir string) string) (runs []*results.Assessment, err error) {
	switch r.ExitCode() {
	case results.ExitUnexpected:
		r.Cases = slices.DeleteFunc(r.Cases, func(c Case) bool { return c.Finding == "" })
	case results.ExitExpected:
		r.Cases = slices.DeleteFunc(r.Cases, func(c Case) bool { return c.Unclear })
	}
	others := slices.DeleteFunc(slices.Clone(r.Cases), func(c Case) bool { return c.Finding != "" })
	r.Cases = slices.Concat(r.Faults(), r.suspicions(), others)
	r.Grouped = r.Bugs()
	r.markPartialTimes()
	for i, c := range r.Cases {
		a, err := r.saveRun(batch, c, i, repeat)
		if err != nil {
			return nil, err
		}
		runs = append(runs, a)
	}
	if r.ExitCode() == results.ExitInconclusive {
		results.Incomplete(runs, r.Answer())
	} else if gap := cmp.Or(r.Stopped, r.cutShort()); gap != "" {
		results.Incomplete(runs, gap)
	}
	sum := results.Summarise("", r.Subject.World, nil, runs)
	sum.Shard, sum.ExitCode = r.Shard, r.ExitCode()
	r.Format, r.Version = format, version
	return runs, errors.Join(results.SaveTrust(runs), results.Save(batch, results.SearchFile, r), results.Save(batch, results.SummaryFile, sum))
}

func (r *Report) saveRun(batch string, c Case, place int, repeat func(string) string) (*results.Assessment, error) {
	key := r.key(c)
	dir, err := results.Create(batch, key)
	if err != nil {
		return nil, err
	}
	m := results.Manifest{
		Version: results.ManifestVersion, Run: filepath.Join(filepath.Base(batch), key.Path()), Key: key, World: r.Subject.World,
		Started: r.Started, Ended: &r.Started, Repeat: repeat(dir), System: r.Subject.System, Lock: r.Subject.Name, Machine: r.Machine,
		Expect: scenario.Expect{Outcome: scenario.AnyOutcome, OtherLock: true},
		Search: &results.Search{
			Answer: r.Answer(), Notes: r.Notes(), Levels: r.Levels, Callers: r.Callers.Level, Deviations: c.Depth(), Finding: c.Finding,
			Cause: r.describe(c, place), Title: r.Title(), Bugs: r.Grouped, Election: r.Election,
		},
	}
	if c.Accepted || r.isSuspicion(c) {
		m.Expect = scenario.Expect{Outcome: scenario.AnyOutcome, May: checker.IDs()}
	}
	if len(r.Subject.Command) > 0 {
		m.SetFolder(dir)
	}
	subject := r.Subject
	subject.TTL = cmp.Or(c.Lease, subject.TTL)
	if c.RealTime {
		subject.Clock = ""
	}
	m.Options, err = json.Marshal(options{subject, c.Schedule, c.Phase, c.Warm})
	err = errors.Join(err, results.Save(dir, results.ManifestFile, m), results.SaveBytes(dir, results.HistoryFile, c.History))
	if err := cmp.Or(err, history.Pack(filepath.Join(dir, results.HistoryFile))); err != nil {
		return nil, err
	}
	return results.Judge(dir)
}

// describe returns the cause of a case for its manifest, or nil.
func (r *Report) describe(c Case, place int) *results.Cause {
	if c.Finding == "" || r.isSuspicion(c) {
		return nil
	}
	return &results.Cause{
		Name: cmp.Or(c.Cause, c.name()), Bug: c.Bug, Step: c.Step, HarmEvent: c.HarmEvent, Harm: string(c.Harm), Count: c.Count, Place: place, At: c.At,
		Accepted: c.Accepted, Known: c.Known, Only: onlyFor(c.Schedule), Calls: c.Calls,
	}
}

// ScheduleOf returns the lock of a saved run, and the job that repeats it. The error is a *results.FileError.
func ScheduleOf(run *results.Saved) (stepping.Subject, Job, error) {
	var o options
	err := json.Unmarshal(run.Manifest.Options, &o)
	err = cmp.Or(err, check(o.Subject))
	if err != nil {
		err = &results.FileError{Path: filepath.Join(run.Dir, results.ManifestFile), Err: fmt.Errorf("options: %w", err)}
	}
	return o.Subject, Job{Job: stepping.Job{Schedule: o.Schedule, Trace: true, Phase: o.Phase}, Warm: o.Warm}, err
}
