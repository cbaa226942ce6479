// Package oracle checks each property of a run with two independent oracles: a sweep over sorted
// intervals, and the linearizability checker Porcupine.
package oracle

import (
	"io"
	"iter"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle/internal/counter"
	"lockchaos/internal/history"
)

// The properties that both oracles judge.
const (
	PropertyMutex    = "mutual-exclusion" // the servers promise a lock to one host at a time
	PropertyBeliefs  = "beliefs"          // one host at a time relies on a lock
	PropertyTokens   = "tokens"           // tokens of one lock increase
	PropertyResource = "resource"         // the writes follow the rules of the workload, one after another
	PropertyWork     = "work"             // one host at a time uses the resource as a holder, see facts.Run.Working
)

// The answers of an oracle.
const (
	AnswerOK      = "ok"
	AnswerIllegal = "illegal"
	AnswerUnknown = "unknown"
)

// Limits bounds the work of Porcupine. A zero field means its default.
type Limits struct {
	// PorcupineLimit is the total time limit. Default: 10 seconds, and more for a long history.
	PorcupineLimit time.Duration
	// ChunkOps is the minimum number of operations in a chunk. Only the last chunk may be smaller.
	// Default: 500.
	ChunkOps int
	// MaxChunkOps is the maximum number of operations in a chunk that is fully checked.
	// Default: 5,000.
	MaxChunkOps int
	// MaxOpenOps is the maximum number of operations without a known end in a chunk that is fully
	// checked. Default: 20.
	MaxOpenOps int
}

// timeForEvent is about twenty times what Porcupine needs.
const timeForEvent = 50 * time.Microsecond

func (l Limits) forRun(r *facts.Run) Limits {
	full := l.withDefaults()
	if l.PorcupineLimit <= 0 {
		full.PorcupineLimit = max(full.PorcupineLimit, time.Duration(len(r.History.Events))*timeForEvent)
	}
	return full
}

func (l Limits) withDefaults() Limits {
	set := func(v *int, d int) {
		if *v <= 0 {
			*v = d
		}
	}
	set(&l.ChunkOps, 500)
	set(&l.MaxChunkOps, 5000)
	set(&l.MaxOpenOps, 20)
	if l.PorcupineLimit <= 0 {
		l.PorcupineLimit = 10 * time.Second
	}
	return l
}

// consultation checks one history with both oracles.
type consultation struct {
	r        *facts.Run
	o        Limits
	deadline time.Time
	counters map[string]counter.Counter // by lock; nil until the first use
}

// Consult checks each property with both oracles. It fails with a *DisagreementError if they
// contradict each other.
//
// For the resource of the workload counter, the sweep judges the ledger, and Porcupine the values that the workers
// saw. If the ledger does not match these values, the two answers may differ without an error.
func Consult(r *facts.Run, o Limits) ([]Report, error) {
	o = o.forRun(r)
	c := &consultation{r: r, o: o, deadline: time.Now().Add(o.PorcupineLimit)}
	var reports []Report
	properties := []string{PropertyMutex, PropertyBeliefs, PropertyTokens, PropertyResource}
	if !r.History.Header.Stepped { // a schedule tests the lock alone
		properties = append(properties, PropertyWork)
	}
	for _, property := range properties {
		rep, err := c.agree(property)
		if err != nil {
			return nil, err
		}
		reports = append(reports, rep)
	}
	return reports, nil
}

func (c *consultation) agree(property string) (Report, error) {
	rep := c.judge(property)
	differ := rep.Porcupine != AnswerUnknown && rep.Porcupine != rep.Sweep
	if differ && c.sameEvidence(property) {
		return rep, &DisagreementError{rep}
	}
	return rep, nil
}

// judge checks one property of every lock with both oracles.
func (c *consultation) judge(property string) Report {
	rep := Report{Property: property, Sweep: AnswerOK, Porcupine: AnswerOK}
	for _, l := range c.r.Locks {
		if property == PropertyResource && c.r.Permits() > 1 {
			continue // a semaphore does not keep writers apart
		}
		if !c.sweep(property, l) {
			rep.Sweep = AnswerIllegal
		}
		for ch := range c.chunks(property, l) {
			rep.Chunks++
			rep.Ops += len(ch.ops)
			if rep.Porcupine == AnswerIllegal {
				continue // one illegal chunk is enough, so only count the others
			}
			if a := c.check(ch); a != AnswerOK {
				rep.Porcupine = a
			}
		}
	}
	return rep
}

func (c *consultation) sweep(property string, l *facts.Lock) bool {
	switch property {
	case PropertyMutex:
		return c.r.Admits(l.Promises).Legal()
	case PropertyBeliefs:
		return c.r.Admits(l.Beliefs).Legal()
	case PropertyWork:
		return c.r.Admits(c.r.Working(l)).Legal()
	case PropertyTokens:
		return ordered(tokens(l))
	case PropertyResource:
		return l.Resource.Legal() && l.Resource.Slots.Legal() && l.Resource.KeepsJobs()
	}
	return true
}

func (c *consultation) chunks(property string, l *facts.Lock) iter.Seq[chunk] {
	switch property {
	case PropertyMutex:
		return holderChunks(c.r.Admits(l.Promises), c.o.ChunkOps)
	case PropertyBeliefs:
		return holderChunks(c.r.Admits(l.Beliefs), c.o.ChunkOps)
	case PropertyWork:
		return holderChunks(c.r.Admits(c.r.Working(l)), c.o.ChunkOps)
	case PropertyTokens:
		return stepChunks(tokens(l), c.o.ChunkOps, c.r.Last())
	case PropertyResource:
		if c.byWorkers(property) {
			return c.counterChunks(l)
		}
		return chunks(l.Resource, c.o.ChunkOps)
	}
	return func(func(chunk) bool) {}
}

// check checks one chunk with Porcupine, within the limits. If a chunk is too large, it
// checks only the first part, and only if an illegal part makes the whole chunk illegal.
func (c *consultation) check(ch chunk) string {
	partial := false
	if len(ch.ops) > c.o.MaxChunkOps || ch.openOps > c.o.MaxOpenOps {
		if !ch.partDecides {
			return AnswerUnknown
		}
		ch, partial = ch.with(ch.ops[:min(len(ch.ops), c.o.MaxChunkOps)&^1]), true
	}
	left := time.Until(c.deadline)
	if left <= 0 {
		return AnswerUnknown
	}
	switch porcupine.CheckOperationsTimeout(ch.model, ch.ops, left) {
	case porcupine.Illegal:
		return AnswerIllegal
	case porcupine.Ok:
		if !partial {
			return AnswerOK
		}
	}
	return AnswerUnknown
}

// aroundViolation is the size of the chunks of a picture. With more, the violation would lie beyond the first screen.
const aroundViolation = 2

// Visualise writes a page that shows the operations of h around the first violation of a property according
// to Porcupine. It returns false and writes nothing if there is no violation.
func Visualise(h *history.History, property string, o Limits, w io.Writer) (bool, error) {
	r, err := facts.New(h)
	if err != nil {
		return false, err
	}
	c := &consultation{r: r, o: o.forRun(r)}
	c.deadline = time.Now().Add(c.o.PorcupineLimit)
	if c.byWorkers(property) {
		return c.drawCounter(w)
	}
	if o.ChunkOps == 0 {
		c.o.ChunkOps = aroundViolation
	}
	for _, l := range r.Locks {
		var before chunk
		for ch := range c.chunks(property, l) {
			if c.check(ch) != AnswerIllegal {
				before = ch
				continue
			}
			ch = c.around(before, ch)
			return true, c.draw(property, ch, w)
		}
	}
	return false, nil
}

// around returns the operations to draw for an illegal chunk. before is the legal chunk before it, if there is one.
func (c *consultation) around(before, ch chunk) chunk {
	if !ch.partDecides { // the chunk has writes, and the violation may be the first of them
		if len(before.ops) > 0 {
			ch.model, ch.ops = before.model, slices.Concat(before.ops, ch.ops)
		}
		return ch
	}
	all := ch.ops[:min(len(ch.ops), c.o.MaxChunkOps&^1)]
	for n := 2; n < len(all); n *= 2 { // a holder has two operations
		if c.check(ch.with(all[:n])) == AnswerIllegal {
			all = all[:min(n+aroundViolation, len(all))]
			break
		}
	}
	return ch.with(all)
}

// Violation says in plain words what it means that the property is violated. It returns "" for an unknown property.
func (r Report) Violation() string {
	return map[string]string{
		PropertyMutex:    "the servers gave the lock to a worker while another still had it",
		PropertyBeliefs:  "two workers believed that they held the lock at once",
		PropertyWork:     "a worker still used the data when the next one had the lock",
		PropertyTokens:   "a fencing token did not increase",
		PropertyResource: "no sequential order of the writes explains the data",
	}[r.Property]
}

func (c *consultation) draw(property string, ch chunk, w io.Writer) error {
	m, rows := describe(ch.model, c.r), rowPerHost(ch.ops, c.r)
	_, info := porcupine.CheckOperationsVerbose(m, ch.ops, max(time.Until(c.deadline), time.Second))
	return frame{Heading: "Porcupine: " + Report{Property: property}.Violation(), Rows: rows}.Write(w, m, info)
}

// rowPerHost makes Porcupine draw the operations of each host in their own row. It returns the host of each row.
func rowPerHost(ops []porcupine.Operation, r *facts.Run) (rows []string) {
	for i := range ops {
		host := ""
		switch in := ops[i].Input.(type) {
		case *facts.Interval:
			host = r.Grants[in.Grant].Host
		case *step:
			host = in.op.Call.Host
		case *facts.Entry:
			host = in.Op.Call.Host
		}
		if !slices.Contains(rows, host) {
			rows = append(rows, host)
		}
		ops[i].ClientId = slices.Index(rows, host)
	}
	return rows
}

// Report holds the answers of both oracles for one property.
type Report struct {
	Property  string `json:"property"`  // mutual-exclusion, beliefs, tokens, resource, work
	Sweep     string `json:"sweep"`     // ok, illegal
	Porcupine string `json:"porcupine"` // ok, illegal, unknown
	Chunks    int    `json:"chunks"`
	Ops       int    `json:"ops"`
}

// DisagreementError means that the two oracles disagree about a history. That is a bug in the
// harness, never a verdict.
type DisagreementError struct {
	Report Report
}

func (e *DisagreementError) Error() string {
	return "the two checkers disagree on " + e.Report.Property + ": our checker says " + e.Report.Sweep +
		", Porcupine says " + e.Report.Porcupine + ". This is a bug in chaos: keep the history file, which reproduces it"
}
