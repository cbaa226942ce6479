package tally

import (
	"cmp"
	"slices"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/evidence"
)

// This file keeps the counts of deleted runs apart, so that a row can be counted again from the runs that it has kept.

// Drop notes that a run, which the row has added, is not kept.
func (row *Row) Drop(run *Counts) {
	bare := *run
	bare.Examples, bare.Plot = nil, evidence.Plot{}
	bare.Bugs, bare.Doubts, bare.Noted = nil, nil, nil
	bare.Trials = slices.Clone(run.Trials)
	for i := range bare.Trials {
		bare.Trials[i].Run, bare.Trials[i].Exhibit = "", nil
	}
	bare.Jobs = nil
	for kind, x := range run.Jobs {
		x.Run, x.Exhibit = "", nil
		bare.addJobs(kind, x)
	}
	for _, p := range []**Problem{&bare.Wrong, &bare.Stuck, &bare.Gap, &bare.Error} {
		if *p != nil {
			*p = &Problem{Words: (*p).Words}
		}
	}
	row.Dropped = cmp.Or(row.Dropped, new(Counts))
	row.Dropped.Add(&bare)
}

// Recount replaces the counts of a row by those of its kept runs, in their order, and those of the dropped ones. If these
// are not all of its runs, it replaces only the bugs of the kept runs, whose folders it is given. It returns the number of
// runs that were not counted again.
func (row *Row) Recount(kept []*Counts, folders []string) (retained int) {
	var sum Counts
	for _, run := range kept {
		sum.Add(run)
	}
	retained = max(0, row.Runs-sum.Runs)
	if row.Dropped != nil {
		sum.Add(row.Dropped)
		sum.Plot, sum.FirstPlot = row.Plot, row.FirstPlot
	}
	if sum.Runs < row.Runs {
		ofOthers := func(bugs []Bug) []Bug {
			return slices.DeleteFunc(slices.Clone(bugs), func(b Bug) bool { return slices.Contains(folders, b.Run) })
		}
		sum.Add(&Counts{Bugs: ofOthers(row.Bugs), Doubts: ofOthers(row.Doubts), Noted: ofOthers(row.Noted)})
		row.Bugs, row.Doubts, row.Noted = sum.Bugs, sum.Doubts, sum.Noted
		return retained
	}
	sum.Error = cmp.Or(sum.Error, row.Error)
	row.Counts = sum
	return retained
}

// Recounted tells the result that its rows have new counts. isWhole is set if all of them are new.
func (r *Result) Recounted(isWhole bool) error {
	r.unread = nil
	if isWhole {
		r.Caveats, r.NoAdvice = r.caveatsOfYear(), ""
	}
	if r.Year == nil || !r.Year.HasCurves() {
		return nil
	}
	return r.Decide()
}

// LockOf returns the lock of the table that a column of the estimate belongs to, or nil. The columns with a lock's fixes
// and other sizes follow its own.
func (r *Result) LockOf(col annual.Column) (l *Lock) {
	for _, other := range r.Year.Columns {
		if l = cmp.Or(r.Lock(other.Name), l); other.Name == col.Name {
			return l
		}
	}
	return nil
}

// StuckTrials returns the trials after which the lock itself, and not a fence, kept the work stuck.
func (l *Lock) StuckTrials() Cell {
	return l.Trials().WithWork(trial.Stuck).Where(func(t Trial) bool { return !t.StuckFence })
}

// Decide tells the annual estimate what the table has found, and lets it choose a lock. If the best one has an untested
// cell, it chooses none, because that lock may be better than the next, or broken.
func (r *Result) Decide() error {
	if err := r.decide(r.IsInconclusive()); err != nil {
		return err
	}
	isUntested := func(name string) bool {
		l := r.LockOf(r.Year.Find(name))
		return name != "" && l != nil && len(r.Untested(l)) > 0
	}
	if isUntested(r.Year.Take) || isUntested(r.Year.WithoutAGuard()) {
		return r.decide(true)
	}
	return nil
}

func (r *Result) decide(isInconclusive bool) error {
	for i := range r.Year.Columns {
		col := &r.Year.Columns[i]
		l := r.LockOf(*col)
		if l == nil {
			continue
		}
		// The single run of the estimate may miss what a busy key has shown.
		isStuck := len(l.StuckTrials()) > 0
		judge := *r
		if col.IsManaged && col.Cure != nil { // its own runs show whether the settings bring the workers back
			judge.Accept, isStuck = append(slices.Clip(r.Accept), NeverBack), false
		}
		col.IsSuspect, col.Broken = isInconclusive || !judge.IsSound(l) || isStuck && r.Year.Keys == 1, 0
		for _, k := range r.Kinds() {
			col.Broken += min(1, l.Incidents(k.Name)+l.Cell(k).LockLost().N())
		}
	}
	return r.Year.Decide()
}
