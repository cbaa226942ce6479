package oracle

import (
	"io"
	"iter"

	"github.com/anishathalye/porcupine"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle/internal/counter"
)

// byWorkers reports whether Porcupine judges a property by the values that the workers saw. The sweep always
// judges the resource by its ledger.
func (c *consultation) byWorkers(property string) bool {
	return property == PropertyResource && c.r.Rules.Name == counter.Workload
}

func (c *consultation) counter(l *facts.Lock) counter.Counter {
	if c.counters == nil {
		c.counters = counter.Read(c.r.History)
	}
	return c.counters[l.Name]
}

func (c *consultation) counterChunks(l *facts.Lock) iter.Seq[chunk] {
	return func(yield func(chunk) bool) {
		for part := range c.counter(l).Chunks(c.o.ChunkOps) {
			if !yield(chunkOf(part)) {
				return
			}
		}
		if len(l.Resource.Jobs) == 0 {
			return
		}
		for _, job := range counter.Jobs(c.r.History) {
			if !yield(chunk{model: counter.JobModel, ops: job}) {
				return
			}
		}
	}
}

func chunkOf(part counter.Chunk) chunk {
	model, ops := part.Problem()
	return chunk{model: model, ops: ops}
}

// drawCounter is Visualise for the counter.
func (c *consultation) drawCounter(w io.Writer) (bool, error) {
	for _, job := range counter.Jobs(c.r.History) {
		if answer, info := porcupine.CheckOperationsVerbose(counter.JobModel, job, c.o.PorcupineLimit); answer == porcupine.Illegal {
			return true, frame{Heading: "Porcupine: this job did not take effect exactly once", Rows: job.Rows()}.Write(w, counter.JobModel, info)
		}
	}
	for _, l := range c.r.Locks {
		for part := range c.counter(l).Chunks(c.o.ChunkOps) {
			if c.check(chunkOf(part)) == AnswerIllegal {
				m, info, workers := part.Picture(c.r.History)
				return true, frame{Heading: "Porcupine: no order of these increments keeps the counter right", Rows: workers}.Write(w, m, info)
			}
		}
	}
	return false, nil
}

// sameEvidence reports whether both oracles have judged the same facts. Only then must their answers be equal.
func (c *consultation) sameEvidence(property string) bool {
	if !c.byWorkers(property) {
		return true
	}
	for _, l := range c.r.Locks {
		if !ledgerMatches(l.Resource.Accepted, c.counter(l)) {
			return false
		}
	}
	return true
}

// ledgerMatches reports whether the ledger has each increment once and nothing else, in an order that the workers
// can have seen. A ledger that is missing or cut off does not match, nor does that of a server that lost data.
//
// If a matching ledger is legal, its order is a linearization. If it is illegal, its first wrong write repeats an
// earlier value, and no order allows that.
func ledgerMatches(ledger []*facts.Entry, increments counter.Counter) bool {
	unmatched := make(map[int64]*counter.Increment, len(increments))
	for _, in := range increments {
		unmatched[in.Write.Op] = in
	}
	var value, highest, latestCall int64
	for _, e := range ledger {
		in := unmatched[e.Op.ID]
		if in == nil {
			return false
		}
		delete(unmatched, e.Op.ID)
		sameValues := e.Event.Value == in.Wrote && in.Wrote == in.Read+1
		onlyWorkersWrote := e.Event.Before == value && in.Read <= highest
		inTime := latestCall < in.Last.Seq
		if !sameValues || !onlyWorkersWrote || !inTime {
			return false
		}
		value = in.Wrote
		highest = max(highest, value)
		latestCall = max(latestCall, in.First.Seq)
	}
	return len(unmatched) == 0
}
