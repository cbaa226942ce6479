package checker

import (
	"fmt"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// repeated-job: A job took effect twice. Its first write was committed, but the worker got an error instead of the
// reply, and did the job again. Only an idempotency key prevents that: the second attempt has a new lock, a new token
// and a new version.
func (d *detector) repeatedJobs(l *facts.Lock) {
	for _, job := range l.Resource.Jobs {
		if !job.IsRepeated() {
			continue
		}
		first, again := job.Stored[0], job.Stored[1]
		f := clue{ID: RepeatedJob, Grants: []int64{first.Grant(), again.Grant()}, Events: seqs(first.Call, first.Ret, again.Call), At: again.Call.T}
		if d.r.Form.Idempotent {
			f.why = guarded
		}
		d.add(f, func(j *judge) string {
			return fmt.Sprintf("%s did one job twice. The database committed its write of %d at %s, but the reply was lost%s, so it wrote %d at %s",
				first.Call.Host, l.Resource.ByOp[first].Event.Value, j.at(first.Call), j.through(first.Call, history.LosesReply), l.Resource.ByOp[again].Event.Value, j.at(again.Call))
		})
	}
}

// lost-job: The database acknowledged a job, and no longer has it. An asynchronous replica that lacked the commit has
// replaced the database. No guard prevents that, because the guard's data is lost too.
func (d *detector) lostJobs(l *facts.Lock) {
	for _, job := range l.Resource.Jobs {
		if !job.IsLost() {
			continue
		}
		w := job.Acknowledged()
		d.add(clue{ID: LostJob, Grants: []int64{w.Grant()}, Events: seqs(w.Call, w.Ret), At: w.Ret.T}, func(j *judge) string {
			return fmt.Sprintf("a finished job of %s is gone. The database acknowledged its write of %d at %s, and lost it%s",
				w.Call.Host, w.Ret.Value, j.at(w.Ret), j.through(w.Call, history.ReplacesResource))
		})
	}
}

// through names the fault with an effect that was active during a call, as the end of a clause. It may return "".
func (j *judge) through(call *history.Event, effect string) string {
	if f := j.r.LastOf([]string{effect}, facts.Pos(call), facts.Pos(call), ""); f != nil {
		return fmt.Sprintf(" in %s (%s)", f.ID, f.Name)
	}
	return ""
}
