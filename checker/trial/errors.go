package trial

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lazy"
)

// This file finds the errors that explain why workers could not work.

// CommonError is the commonest error of one kind of call. A refusal is no error.
type CommonError struct {
	Call string `json:"call"`
	Text string `json:"text"`
	// N counts the calls with that error, of all Of calls that ended in the same time.
	N  int `json:"n"`
	Of int `json:"of"`
}

// numbers matches what differs between two errors of one sort, such as a port, a slot or an owner value.
var numbers = lazy.Compile(`[0-9a-f-]*[0-9][0-9a-f-]*`)

// CommonErrors returns an error for each kind of lock call that began in a period, and had one.
func CommonErrors(r *facts.Run, in facts.Period) (all []CommonError) {
	ended, failed := map[history.Do]int{}, map[history.Do]map[string]*CommonError{}
	for _, o := range r.Ops[sort.Search(len(r.Ops), func(i int) bool { return r.Ops[i].Call.T >= in.From }):] {
		do := o.Call.Do
		if o.Call.T > in.To {
			break
		}
		if o.Ret == nil || do == history.Read || do == history.Write {
			continue
		}
		if ended[do]++; !o.HasError() || o.Ret.Text == "" || o.Ret.Code == history.CodeTooLate || o.Ret.Code == history.CodeUnsupported {
			continue
		}
		if failed[do] == nil {
			failed[do] = map[string]*CommonError{}
		}
		alike := numbers.ReplaceAllString(o.Ret.Text, "0")
		if failed[do][alike] == nil {
			failed[do][alike] = &CommonError{Call: string(do), Text: o.ErrorText()}
		}
		failed[do][alike].N++
	}
	for _, do := range slices.Sorted(maps.Keys(failed)) {
		most := slices.MaxFunc(slices.Collect(maps.Values(failed[do])), func(a, b *CommonError) int { return cmp.Or(a.N-b.N, cmp.Compare(b.Text, a.Text)) })
		most.Of = ended[do]
		all = append(all, *most)
	}
	return all
}

// addErrors completes each trial that was down, stuck or untested, and the progress of a run without a regular end.
func (j *Judge) addErrors(p *Progress, trials []Trial) {
	for i, f := range j.faults {
		if t := trials[i].Scripted; t != nil && f.start() != nil && (t.Work == Down || t.Work == Stuck || t.Outcome == Untested) {
			t.Errors = CommonErrors(j.r, period{From: f.start().T, To: j.endOf(f)})
		}
	}
	switch {
	case p.Stuck != nil:
		p.Errors = CommonErrors(j.r, period{From: p.Stuck.Since - j.ttl(), To: p.Stuck.Until})
	case p.Gap != nil:
		p.Errors = CommonErrors(j.r, period{To: j.end()})
	}
}

// moved is the class of the error with which a master of a Redis Cluster turns away a key of another.
const moved = "MOVED"

// Redirections counts the replies MOVED that the workers got before a run was given up. A client may hide them behind a refusal.
func Redirections(r *facts.Run) (n int) {
	for _, f := range r.Faults {
		if traffic := f.Steps[0].Fault.Traffic; f.ID == history.Deadline && traffic != nil {
			for _, l := range traffic.Links {
				n += l.Errors[moved].N
			}
		}
	}
	return n
}
