// Package notation parses short histories that are written by hand. Only tests import it.
package notation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/history"
	"lockchaos/workloads"
)

// Case is one history with its expected verdict. Times are in milliseconds:
//
//	== name
//	want violated: double-grant stale-write
//	ttl=300 guard=fence        fields of the header; the defaults are in parseCase
//	10-12 w1 acquire a ok token=33
//	                           call at 10, return at 12; a is an optional label
//	20-21 w1 write ok v=1      belongs to the last acquire of w1, or with grant=a to acquire a
//	20-21 w1 write ok job=1    a write of the job with this id
//	30- w1 release             no return
//	14 fault f1 pause-host start w1
//	14 fault f1 clock-jump start n1 by=200
//	14 fault f1 hold start w1>n1 hit=a
//	                           the fault hit operation a
//	14 fault f1 slow start w1>n1 does=delays-messages,adds-latency
//	                           the effects of a fault that only a search has
//	14 fault f1 crash-node start n1 silent
//	0 can {"permits":2}        what the hosts announce
//	40 lost w1 | 40 exit w1
//	90 ledger a ok 0->1        the ledger entry of operation a
//	90 ledger a refused 1->1   the same if the guard refused it
//	99 final 1
//	12 record n1 set w1 until=312 owner=x by=w1 sent=4 after=3 maybe=w2
//	                           a change that a server reports. Without such lines, the
//	                           changes follow from the answers to the hosts: see server
//	50 stall 290               the machine kept the harness waiting for 290 ms
//	50 stall 290 w1            the same for w1; for a node: 50 stall 290 node n1
//	60 master n2 s1            the Sentinel s1 reported that n2 is the master
//	60 shortage files          the machine had no free files
//	60 note server-down text   a note with its code, and any words
//	70 runaway a               operation a repeats a command without waiting for a reply
//	warmup                     one harmless round of w0 between 1 and 3 ms that writes 1
//	noend, cut                 the last line is missing, or is cut off
//	bare                       do not generate a missing ledger or final value
//
// Events are sorted by time. Events at the same time keep the order of their lines.
type Case struct {
	Name    string
	Outcome string
	Ids     []string // kinds of findings, each once, in order
	H       *history.History
}

const warmup = `1-1.1 w0 acquire ok owner=w0
1.2-1.3 w0 read ok v=0
1.4-1.5 w0 check ok
1.6-1.7 w0 write ok v=1
1.8-1.9 w0 release ok`

// warmupRecord holds the changes of the lock on three servers during warmup.
const warmupRecord = `1.05 record n1 set w0 until=51
1.05 record n2 set w0 until=51
1.05 record n3 set w0 until=51
1.85 record n1 delete w0
1.85 record n2 delete w0
1.85 record n3 delete w0
`

// Parse returns the cases in text.
func Parse(t *testing.T, text string) []Case {
	t.Helper()
	var cases []Case
	for block := range strings.SplitSeq(text, "== ") {
		if strings.TrimSpace(block) != "" && !strings.HasPrefix(block, "#") {
			cases = append(cases, parseCase(t, block))
		}
	}
	return cases
}

type notation struct {
	t      *testing.T
	h      *history.History
	ops    int64
	labels map[string]*history.Event // the call of each labelled operation
	rounds []round
	ledger []ledgerLine
	hits   []ledgerLine // faults that name an operation
}

// round is the call and the return of an operation. The method finish sets the grant number of both.
type round struct {
	call, ret *history.Event
	grant     string // label of the acquire; if empty, the last acquire of the host
}

type ledgerLine struct {
	e     *history.Event
	label string
}

func parseCase(t *testing.T, block string) Case {
	t.Helper()
	name, body, _ := strings.Cut(block, "\n")
	c := Case{Name: strings.TrimSpace(name)}
	n := &notation{t: t, labels: map[string]*history.Event{}, h: &history.History{Complete: true, Header: history.Header{
		Format: history.Format, Version: history.Version, Scenario: c.Name, World: "sim", System: "single",
		TTL: 300 * time.Millisecond, Quorum: 1, Workload: workloads.Default().Name, Guard: "none", Discipline: history.Trusting,
	}}}
	if strings.Contains(body, " record ") {
		told := warmupRecord
		if !strings.Contains(body, "quorum=") {
			told = regexp.MustCompile(`(?m)^.* n[23] .*\n`).ReplaceAllString(told, "")
		}
		body = strings.ReplaceAll(body, "warmup\n", warmup+"\n"+told)
	}
	body = strings.ReplaceAll(body, "warmup\n", warmup+"\n")
	var events []*history.Event
	for line := range strings.Lines(body) {
		line, _, _ = strings.Cut(line, "#")
		f := strings.Fields(line)
		switch {
		case len(f) == 0:
		case f[0] == "want":
			c.Outcome, c.Ids = strings.TrimSuffix(f[1], ":"), f[2:]
		case f[0] == "bare":
		case f[0] == "noend":
			n.h.Complete = false
		case f[0] == "cut":
			n.h.Complete, n.h.Truncated = false, true
		case strings.Contains(f[0], "="):
			n.header(f)
		default:
			events = append(events, n.line(f)...)
		}
	}
	n.finish(events)
	c.H = WithRecord(n.h, false)
	if !strings.Contains(body, "\nbare\n") {
		c.H = withLedger(c.H)
	}
	return c
}

func (n *notation) header(fields []string) {
	h := &n.h.Header
	for _, f := range fields {
		k, v, _ := strings.Cut(f, "=")
		switch k {
		case "ttl":
			h.TTL = n.ms(v)
		case "workload":
			h.Workload = v
		case "guard":
			h.Guard = v
		case "discipline":
			h.Discipline = v
		case "system":
			h.System = v
		case "world":
			h.World = v
		case "random":
			h.RandomFaults = true
		case "unseen":
			h.Unseen = true
		case "stepped":
			h.Stepped, h.Discipline = true, history.ChecksLease
		case "quorum":
			h.Quorum = n.int(v)
		case "faults":
			h.Faults = n.int(v)
		case "needs":
			h.Needs = n.phases(v)
		case "needseach":
			h.NeedsEach = n.phases(v)
		case "demand":
			h.Demand = n.phases(v)
		default:
			n.t.Fatalf("unknown header field %q", k)
		}
	}
}

// phases parses the attempts and grants of the three phases, as in 1/1,2/1,0/0.
func (n *notation) phases(s string) history.Phases {
	var p history.Phases
	if _, err := fmt.Sscanf(s, "%d/%d,%d/%d,%d/%d", &p.Before.Attempts, &p.Before.Grants, &p.During.Attempts,
		&p.During.Grants, &p.After.Attempts, &p.After.Grants); err != nil {
		n.t.Fatal(err)
	}
	return p
}

func (n *notation) line(f []string) []*history.Event {
	from, to, isOp := strings.Cut(f[0], "-")
	e := &history.Event{T: n.ms(from)}
	if isOp {
		return n.op(e, to, f[1:])
	}
	switch f[1] {
	case "fault":
		e.Kind, e.Fault = history.Fault, faultStep(f[2], f[3], f[4])
		for _, w := range f[5:] {
			switch key, value, _ := strings.Cut(w, "="); key {
			case "by":
				e.Fault.By = n.ms(value)
			case "hit":
				n.hits = append(n.hits, ledgerLine{e, value})
			case "how":
				e.Fault.How = value
				if value == "isolate" && e.Fault.Effects != nil {
					e.Fault.Effects = append(e.Fault.Effects, history.IsolatesMaster)
				}
			case "row":
				e.Fault.Row = value
			case "try":
				e.Fault.Try, _ = strconv.Atoi(value)
			case "watch":
				e.Fault.Watch = true
			case "silent":
				e.Fault.Silent = true
			case "does":
				e.Fault.Effects = strings.Split(value, ",")
			case "rate":
				rate, err := strconv.ParseFloat(value, 64)
				if err != nil {
					n.t.Fatal(err)
				}
				e.Fault.Rate = rate
			default:
				e.Fault.Targets = append(e.Fault.Targets, w)
			}
		}
	case "lost", "exit":
		e.Kind, e.Host = history.Kind(f[1]), f[2]
		if len(f) > 3 {
			e.Result = history.Result(f[3])
		}
	case "record":
		e.Kind, e.Node, e.Lock, e.Change = history.Record, f[2], "lock", &history.Change{How: f[3]}
		for _, w := range f[4:] {
			switch key, value, set := strings.Cut(w, "="); {
			case !set: // a word without = names the host and the owner
				e.Host, e.Owner = w, cmp.Or(e.Owner, w)
			case key == "until":
				e.Change.Until = n.ms(value)
			case key == "session":
				e.Change.Session = true
			case key == "owner":
				e.Owner = value
			case key == "by":
				e.Host = value
			case key == "maybe":
				e.Change.Maybe = strings.Split(value, ",")
			case key == "sent":
				e.Change.Sent = int64(n.int(value))
			case key == "after":
				e.Change.After = int64(n.int(value))
			default:
				n.t.Fatalf("cannot read %q", w)
			}
		}
	case "can":
		e.Kind = history.Announce
		if err := json.Unmarshal([]byte(f[2]), &e.Can); err != nil {
			n.t.Fatal(err)
		}
	case "stall":
		e.Kind, e.Value = history.Stall, int64(n.ms(f[2]))
		switch len(f) {
		case 4:
			e.Host = f[3]
		case 5:
			e.Node = f[4]
		}
	case "master":
		e.Kind, e.Node, e.Text = history.Master, f[2], f[3]
	case "shortage":
		e.Kind, e.Text = history.Shortage, "the machine was short of "+f[2]
	case "note":
		e.Kind, e.Code, e.Text = history.Note, f[2], strings.Join(f[3:], " ")
	case "runaway":
		e.Kind, e.Code, e.Text = history.Note, history.CodeRunaway, "sent SET 50 times without waiting for a reply"
		n.ledger = append(n.ledger, ledgerLine{e, f[2]})
	case "final":
		e.Kind, e.Value = history.Final, int64(n.int(f[2]))
	case "ledger":
		before, after, _ := strings.Cut(f[4], "->")
		e.Kind, e.Result = history.Ledger, history.Result(f[3])
		e.Before, e.Value = int64(n.int(before)), int64(n.int(after))
		n.ledger = append(n.ledger, ledgerLine{e, f[2]})
	default:
		n.t.Fatalf("cannot read %q", f)
	}
	return []*history.Event{e}
}

func (n *notation) op(e *history.Event, to string, f []string) []*history.Event {
	e.Kind, e.Host, e.Do, e.Lock = history.Call, f[0], history.Do(f[1]), "lock"
	ret := *e
	ret.Kind = history.Return
	grant := ""
	for _, x := range f[2:] {
		k, v, set := strings.Cut(x, "=")
		switch {
		case set && k == "v":
			ret.Value = int64(n.int(v))
			if e.Do == history.Write {
				e.Value = ret.Value
			}
		case set && k == "token":
			ret.Token = int64(n.int(v))
		case set && k == "job":
			e.Job, ret.Job = int64(n.int(v)), int64(n.int(v))
		case set && k == "owner":
			ret.Owner = v
		case set && k == "validity":
			ret.Validity = n.ms(v)
		case set && k == "code":
			ret.Code = v
		case x == "exact":
			ret.Exact = true
		case set && k == "error":
			ret.Text = strings.ReplaceAll(v, "+", " ")
		case set && k == "mode":
			e.Mode = v
		case set && k == "wait":
			e.Wait = n.ms(v)
		case set && k == "ttl":
			e.TTL = n.ms(v)
		case set && k == "lock":
			e.Lock, ret.Lock = v, v
		case set && k == "grant":
			grant = v
		case slices.Contains([]string{"ok", "refused", "lost", "failed", "unknown"}, x):
			ret.Result = history.Result(x)
		default:
			n.labels[x] = e
		}
	}
	if to == "" {
		n.rounds = append(n.rounds, round{e, nil, grant})
		return []*history.Event{e}
	}
	ret.T = n.ms(to)
	n.rounds = append(n.rounds, round{e, &ret, grant})
	return []*history.Event{e, &ret}
}

// finish sorts the events, and sets the numbers of events, operations and grants.
func (n *notation) finish(events []*history.Event) {
	slices.SortStableFunc(events, func(a, b *history.Event) int { return cmp.Compare(a.T, b.T) })
	if n.h.Complete {
		end := &history.Event{Kind: history.End}
		if len(events) > 0 {
			end.T = events[len(events)-1].T
		}
		events = append(events, end)
	}
	last := map[string]int64{}
	grants := map[*history.Event]int64{}
	for i, e := range events {
		e.Seq = int64(i) + 1
		if e.Kind != history.Call {
			continue
		}
		n.ops++
		e.Op = n.ops
		if e.Do == history.Acquire {
			last[e.Host] = e.Op
		}
		grants[e] = last[e.Host]
	}
	for _, r := range n.rounds {
		g := grants[r.call]
		if r.grant != "" {
			g = n.labels[r.grant].Op
		}
		if r.call.Do != history.Acquire {
			r.call.Grant = g
		}
		if r.ret != nil {
			r.ret.Op, r.ret.Grant = r.call.Op, g
		}
	}
	for _, l := range n.hits {
		l.e.Fault.Op = n.labels[l.label].Op
	}
	for _, l := range n.ledger {
		call := n.labels[l.label]
		if call == nil {
			n.t.Fatalf("no operation %q", l.label)
		}
		l.e.Op, l.e.Host = call.Op, call.Host
		if l.e.Kind == history.Ledger {
			l.e.Do, l.e.Grant = call.Do, call.Grant
		}
	}
	for _, e := range events {
		n.h.Events = append(n.h.Events, *e)
	}
}

func (n *notation) ms(s string) time.Duration {
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		n.t.Fatal(err)
	}
	return time.Duration(f * float64(time.Millisecond))
}

func (n *notation) int(s string) int {
	i, err := strconv.Atoi(s)
	if err != nil {
		n.t.Fatal(err)
	}
	return i
}

// faultStep is a step of a fault with the effects that its kind declares.
func faultStep(id, name, step string) *history.FaultStep {
	s := &history.FaultStep{ID: id, Name: name, Step: step, Proof: "as told"}
	if k, _ := faults.Find(name); step == history.FaultStart && !k.AtEnd || step == history.FaultProved && k.AtEnd {
		s.Effects = slices.Clone(k.Effects)
	}
	return s
}
