package counter

import (
	"fmt"
	"slices"

	"github.com/anishathalye/porcupine"

	"lockchaos/internal/history"
)

// Job has the operations on one job: each write that may have stored it, and a last read of how often it is stored.
type Job []porcupine.Operation

// delivery is the input of a write, and audit that of the last read.
type (
	delivery struct{ worker string }
	audit    struct{}
)

// The outputs of a delivery.
const (
	acknowledged = "acknowledged"
	duplicate    = "stored already"
	unanswered   = "no reply"
)

// JobModel is the state machine of a job that takes effect once, however often it is delivered. Its state is how
// often the job is stored. A write without a reply stays open beyond the last read, so it may also have had no effect.
var JobModel = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		switch {
		case input == audit{}:
			return state == output, state
		case output == acknowledged:
			return state == 0, 1
		case output == duplicate:
			return state == 1, 1
		}
		return true, 1
	},
	DescribeOperation: func(input, output any) string {
		if in, isWrite := input.(delivery); isWrite {
			return fmt.Sprintf("%s writes the job: %s", in.worker, output)
		}
		return fmt.Sprintf("copies at the end: %d", output)
	},
	DescribeState: func(state any) string { return fmt.Sprintf("copies of the job: %d", state) },
}

// Jobs returns the jobs of a history, in order. The last read of each needs a history that has the final value.
func Jobs(h *history.History) (all []Job) {
	var ids []int64
	var end int64
	calls, writes, stored := map[int64]*history.Event{}, map[int64]Job{}, map[int64]int{}
	for i := range h.Events {
		switch e := &h.Events[i]; {
		case e.Kind == history.Final:
			end = e.Seq
		case e.Kind == history.Ledger && e.Result == history.OK && calls[e.Op] != nil:
			stored[calls[e.Op].Job]++
		case e.Job == 0:
		case e.Kind == history.Call:
			calls[e.Op] = e
			if _, isKnown := writes[e.Job]; !isKnown {
				ids, writes[e.Job] = append(ids, e.Job), nil
			}
		case calls[e.Op] != nil:
			writes[e.Job] = append(writes[e.Job], written(calls[e.Op], e, h)...)
		}
	}
	if end == 0 {
		return nil
	}
	for _, id := range ids {
		all = append(all, append(writes[id], porcupine.Operation{ClientId: 1, Input: audit{}, Output: stored[id], Call: end - 1, Return: end}))
	}
	return all
}

// written returns the operation of a write, or none if the reply says that it had no effect.
func written(call, reply *history.Event, h *history.History) Job {
	op := porcupine.Operation{Input: delivery{call.Host}, Call: call.Seq, Return: reply.Seq, Metadata: span(call, reply)}
	switch {
	case reply.Result == history.OK:
		op.Output = acknowledged
	case reply.Code == history.CodeDuplicate:
		op.Output = duplicate
	case reply.Result == history.Unknown:
		op.ClientId, op.Output, op.Return = 2, unanswered, h.Events[len(h.Events)-1].Seq+1
	default:
		return nil
	}
	return Job{op}
}

// Rows names the rows of the job's picture.
func (j Job) Rows() []string {
	rows := []string{"answered", "database"}
	if slices.ContainsFunc(j, func(op porcupine.Operation) bool { return op.Output == unanswered }) {
		return append(rows, "still open")
	}
	return rows
}
