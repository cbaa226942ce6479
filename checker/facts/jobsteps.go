package facts

import (
	"lockchaos/checker/chain"
	"lockchaos/internal/history"
)

// JobSteps returns the steps of a job that was repeated or lost, with the fault of the database that hit it.
func (r *Run) JobSteps(job *Job) chain.Chain {
	first, effect := job.Acknowledged(), history.ReplacesResource
	if len(job.Stored) > 0 {
		first, effect = job.Stored[0], history.LosesReply
	}
	all := r.attemptSteps(first)
	f := r.LastOf([]string{effect}, Pos(first.Call), r.ReturnPos(first), "")
	if f == nil { // a replica may have lagged long before its failover
		f = r.LastOf([]string{effect}, Pos(first.Call), r.Last(), "")
	}
	switch again := job.Acknowledged(); {
	case job.IsLost():
		lost := chain.Step{At: r.End().T, Position: r.Last(), What: chain.JobLost, Actor: first.Call.Host}
		if f != nil {
			lost.At = max(first.Ret.T, f.Lasted(r).To)
		}
		all = append(all, lost)
	case first.Ret != nil && again != first:
		if job.IsRepeated() {
			again = job.Stored[1]
		}
		if last := len(all) - 1; last >= 0 && all[last].What == chain.Writes { // the ledger may record it after its reply
			all[last].At, all[last].Position = min(all[last].At, first.Ret.T), Pos(first.Call)
		}
		all = append(all, r.CallStep(first.Ret))
		if again != nil {
			retry := r.attemptSteps(again)
			if last := len(retry) - 1; last >= 0 && retry[last].What == chain.Writes {
				retry[last].What = chain.Repeats
			}
			all = append(all, retry...)
		}
	}
	if f != nil && len(all) > 0 {
		steps := r.FaultSteps(f, all[len(all)-1].At)
		if effect == history.LosesReply { // it ends with that reply
			steps = steps.Only(chain.FaultBegins)
		}
		all = append(all, steps...)
	}
	return all.Sorted()
}

// attemptSteps returns the grant of a write, its read, and its effect.
func (r *Run) attemptSteps(write *Op) (all chain.Chain) {
	if g := r.ByGrant[write.Grant()]; g != nil {
		all = append(chain.Chain{r.GrantStep(g)}, r.ReadSteps(g, Pos(write.Call))...)
	}
	return append(all, r.EffectSteps(write)...)
}
