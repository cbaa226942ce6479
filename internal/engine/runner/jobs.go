package runner

import (
	"lockchaos/internal/history"
	"lockchaos/workloads/workload"
)

// redelivery makes a worker repeat a job until the resource has acknowledged it, as a queue would. Each write of the
// counter is one job. A nil redelivery does nothing.
type redelivery struct {
	job int64 // the id of the job that is not acknowledged yet, or 0
	// isOwed is set while the worker must try again, because it does not know the outcome of its last write.
	isOwed bool
}

// jobOf returns the id of the job that an operation belongs to, or 0 if it has none.
func (r *redelivery) jobOf(call history.Event) int64 {
	if r == nil || call.Do != history.Write {
		return 0
	}
	if r.job == 0 {
		r.job = call.Op
	}
	return r.job
}

func (r *redelivery) answered(do history.Do, a workload.Answer) {
	switch {
	case r == nil:
	case do == history.Write && (a.Result == history.OK || a.Duplicate):
		*r = redelivery{}
	case do == history.Write && a.Result == history.Unknown:
		r.isOwed = true
	case a.Result == history.Refused: // a stuck fence would otherwise keep the run from ending
		r.isOwed = false
	}
}

// prolong adds rounds to those of more while a job is owed.
func (r *redelivery) prolong(more func(done int) bool) func(done int) bool {
	if r == nil {
		return more
	}
	return func(done int) bool { return more(done) || r.isOwed }
}
