package facts

import (
	"cmp"
	"slices"

	"lockchaos/internal/history"
)

// Job is one increment that a worker repeats until the resource acknowledges it.
type Job struct {
	ID     int64
	Writes []*Op // in the order of their calls
	// Stored has those of Writes that the ledger has accepted.
	Stored []*Op
}

// Acknowledged returns the write whose reply said that the job was done, or nil.
func (j *Job) Acknowledged() *Op {
	if last := j.Writes[len(j.Writes)-1]; last.Result() == history.OK || last.Ret != nil && last.Ret.Code == history.CodeDuplicate {
		return last
	}
	return nil
}

// IsRepeated reports whether the job took effect more than once.
func (j *Job) IsRepeated() bool { return len(j.Stored) > 1 }

// IsLost reports whether the job was acknowledged, and is gone.
func (j *Job) IsLost() bool { return len(j.Stored) == 0 && j.Acknowledged() != nil }

// WasRetried reports whether the worker finished the job again, although its first effect was stored.
func (j *Job) WasRetried() bool {
	last := j.Acknowledged()
	return last != nil && slices.ContainsFunc(j.Stored, func(w *Op) bool { return w != last })
}

// collectJobs needs a complete ledger.
func (x *Resource) collectJobs() {
	byID := map[int64]*Job{}
	for _, w := range x.Writes {
		id := w.Call.Job
		if id == 0 {
			continue
		}
		if byID[id] == nil {
			byID[id] = &Job{ID: id}
			x.Jobs = append(x.Jobs, byID[id])
		}
		byID[id].Writes = append(byID[id].Writes, w)
	}
	for _, e := range x.Accepted {
		if j := byID[e.Op.Call.Job]; j != nil {
			j.Stored = append(j.Stored, e.Op)
			slices.SortFunc(j.Stored, func(a, b *Op) int { return cmp.Compare(a.ID, b.ID) }) // a delayed write may follow its retry
		}
	}
}

// KeepsJobs reports whether each job took effect at most once, and each acknowledged one exactly once.
func (x *Resource) KeepsJobs() bool {
	return !slices.ContainsFunc(x.Jobs, func(j *Job) bool { return j.IsRepeated() || j.IsLost() })
}

// HitsDatabase reports whether the fault hits a write to the resource, and leaves the lock alone.
func (f *Fault) HitsDatabase() bool { return f.Does(history.LosesReply) }

// WasResourceReplaced reports whether a replica took over the resource. The ledger may then lack writes that the
// workers have read.
func (r *Run) WasResourceReplaced() bool {
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool { return f.Does(history.ReplacesResource) && f.Proved != nil })
}
