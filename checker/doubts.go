package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/internal/history"
	"lockchaos/internal/text/plural"
)

// doubtKind says what a doubt implies, besides an inconclusive run. A doubt can have several kinds.
type doubtKind uint8

const (
	unmet         doubtKind = 1 << iota // the run did not do what its scenario needs
	missed                              // a trigger never fired, or nobody got the lock during a fault
	disturbed                           // the machine disturbed the run
	uncertain                           // the history itself is in doubt, and so is every finding
	unlessWedged                        // a wedge explains the doubt
	unlessCrashed                       // a crash explains the doubt
	unlessShared                        // it no longer matters if two hosts had the lock
	onlyDoubt     doubtKind = 0
)

// doubt adds a reason why the run is inconclusive. e is the deciding event, or nil.
//
// inconclusive: The run has too little evidence to be called safe. For example, `chaos` could not prove that a
// fault took effect, or it could not observe a server. Another reason is that the workers used the lock too rarely
// around a fault. If the same run also has a violation, its verdict is violated.
func (d *detector) doubt(kind doubtKind, e *history.Event, format string, args ...any) {
	x := clue{ID: NoConclusion, doubt: kind, Events: seqs(e), At: d.r.End().T}
	if e != nil {
		x.At = e.T
	}
	d.add(x, func(*judge) string { return fmt.Sprintf(format, args...) })
}

func (d *detector) doubtOracles() {
	for _, rep := range d.reports {
		if rep.Porcupine == oracle.AnswerUnknown {
			d.doubt(onlyDoubt, nil, "Porcupine reached its limits on %s, so only our own checker has judged it", rep.Property)
		}
		if rep.Porcupine == oracle.AnswerIllegal && rep.Sweep == oracle.AnswerOK {
			d.doubt(onlyDoubt, nil, "the values that the workers read and wrote are not linearizable, but the resource's log of writes does not show why")
		}
	}
}

// doubtEvidence looks for contradictions, and for data that is missing although every complete
// history has it.
func (d *detector) doubtEvidence() {
	if d.r.Form.Name == "" {
		d.doubt(onlyDoubt, nil, "the workload %s has no guard %q", d.r.Rules.Name, d.r.History.Header.Guard)
	}
	for _, o := range d.r.Ops {
		switch g := d.r.ByGrant[o.Grant()]; {
		case g != nil && g.Host != o.Call.Host:
			d.doubt(uncertain, o.Call, "operation %d of %s belongs to a grant of %s", o.ID, o.Call.Host, g.Host)
			return
		case g == nil && o.Call.Grant != 0:
			d.doubt(uncertain, o.Call, "operation %d of %s belongs to grant %d, which nobody got", o.ID, o.Call.Host, o.Call.Grant)
			return
		}
	}
	for _, l := range d.r.Locks {
		x := l.Resource
		if !d.r.History.Complete || len(x.Writes) == 0 || d.r.Permits() > 1 {
			continue
		}
		if len(d.r.Ledger) == 0 {
			d.doubt(onlyDoubt, nil, "the history has %s, but no log of the resource's writes", count(len(x.Writes), "write"))
		}
		if x.Final == nil {
			d.doubt(onlyDoubt, nil, "the history has no final value of the resource")
		} else if len(d.r.Ledger) > 0 && x.Final.Value > x.Expected && !d.r.WasResourceReplaced() {
			d.doubt(uncertain, x.Final, "the resource ended at %d, but its writes add up to %d", x.Rules.Shown(x.Final.Value), x.Rules.Shown(x.Expected))
		}
	}
}

func (d *detector) doubtRecord() {
	switch h := d.r.History; {
	case h.Truncated:
		d.doubt(onlyDoubt, nil, "the history is truncated in its last line")
	case !h.Complete:
		d.doubt(onlyDoubt, nil, "the history has no end: the run was interrupted")
	}
}

// doubtMachine checks whether the machine disturbed the run. It must not look at the result of the
// run. Otherwise runs with some results would be excluded more often, which distorts all rates.
func (d *detector) doubtMachine() {
	if late, isDisturbed := d.r.Disturbance(); isDisturbed {
		d.doubt(disturbed, nil, "the machine was too busy to test a lease of %s: within %s %s", ms(d.r.History.Header.TTL), ms(late.Window), onDelay(late))
	}
	for i := range d.r.History.Events {
		if e := &d.r.History.Events[i]; e.Kind == history.Shortage {
			d.doubt(disturbed|uncertain, e, "%s", e.Text)
			return
		}
	}
	if e := unexplainedFailover(d.r); e != nil {
		by := "Sentinels"
		if e.Text == history.ByCluster {
			by = e.Text
		} else if e.Text == e.Node {
			by = "failover manager"
		}
		d.doubt(disturbed|uncertain, e, "the %s made %s the master at %s, and no fault explains that", by, e.Node, ms(e.T))
	}
}

// commonError describes the most frequent error of the acquires. It returns "" if there is none.
func commonError(ops []*facts.Op) string {
	texts, most := map[string]int{}, ""
	for _, o := range ops {
		if o.Call.Do == history.Acquire && o.Ret != nil && o.Ret.Text != "" {
			texts[o.Ret.Text]++
			if n := texts[o.Ret.Text]; n > texts[most] || n == texts[most] && o.Ret.Text < most {
				most = o.Ret.Text
			}
		}
	}
	if most == "" {
		return ""
	}
	return fmt.Sprintf(": the error %q occurred %s", most, times(texts[most]))
}

func (d *detector) doubtActivity() {
	if len(d.r.Grants) == 0 {
		d.doubt(onlyDoubt, nil, "no acquire was granted%s", commonError(d.r.Ops))
	}
	any := false
	for _, l := range d.r.Locks {
		any = any || len(d.r.Effects(l)) > 0 && hasWrite(d.r.Effects(l))
	}
	if !any && !d.r.History.Header.Stepped { // a schedule tests the lock alone
		kind := onlyDoubt
		if d.waitingHolder() != nil {
			kind = unmet
		}
		d.doubt(kind, nil, "no write was accepted or refused")
	}
	if refused := d.refusedAll(); refused > 0 {
		d.doubt(onlyDoubt, nil, "the guard %s refused %s and accepted none: does the lock return fencing tokens?", d.r.History.Header.Guard, count(refused, "write"))
	}
	p, n, last := d.r.Phases(), d.r.History.Header.Needs, "after"
	if _, _, faulty := d.r.Period(); !faulty {
		last = "before"
	}
	for _, x := range []struct {
		name, were string
		got, want  history.Ops
	}{{"before", "answered", p.Before, n.Before}, {"during", "under way", p.During, n.During}, {"after", "answered", p.After, n.After}} {
		if x.got.Attempts < x.want.Attempts {
			d.doubt(unmet, nil, "too few acquires in phase %s: %d were %s, the scenario needs %d", x.name, x.got.Attempts, x.were, x.want.Attempts)
		}
		kind := unmet
		switch x.name {
		case "during":
			kind |= missed
		case last:
			kind |= unlessWedged
		}
		if x.got.Grants < x.want.Grants {
			d.doubt(kind, nil, "too few grants in phase %s: %d, the scenario needs %d", x.name, x.got.Grants, x.want.Grants)
		}
	}
}

// refusedAll returns the number of refused writes if no write was accepted, otherwise 0.
func (d *detector) refusedAll() (refused int) {
	for _, l := range d.r.Locks {
		for _, e := range d.r.Effects(l) {
			switch {
			case e.Do != history.Write:
			case e.OK:
				return 0
			default:
				refused++
			}
		}
	}
	return refused
}

// waitingHolder returns the grant that kept the lock until the run was given up, while its host
// waited for a trigger of the scenario. No other host could then get the lock. It returns nil if
// there is none.
func (d *detector) waitingHolder() *facts.Grant {
	end := givenUp(d.r)
	for _, g := range d.r.Grants {
		if g.PromisedAt(end) && !slices.ContainsFunc(d.r.Ops, func(o *facts.Op) bool {
			return o.Grant() == g.ID() && o.Result() == history.Unknown // the host may have waited for its client, not for a trigger
		}) {
			return g
		}
	}
	return nil
}

// givenUp returns the position at which the run was given up: at its deadline, or because nobody got
// the lock any more. Otherwise it returns the end of the run. After this position, the hosts are
// closed and their sessions end.
func givenUp(r *facts.Run) int64 {
	for _, f := range r.Faults {
		if f.ID == history.Deadline {
			return facts.Pos(f.Steps[0])
		}
	}
	return r.Last()
}

// hasWrite reports whether the resource answered a write, or the guard refused a read.
func hasWrite(effects []facts.Effect) bool {
	return slices.ContainsFunc(effects, func(e facts.Effect) bool { return e.Do == history.Write || !e.OK })
}

func (d *detector) doubtFaults() {
	proved := 0
	for _, f := range d.r.Faults {
		if f.Proved != nil {
			proved++
		}
		for _, e := range f.Bad {
			d.doubtStep(f, e)
		}
	}
	if want := d.r.History.Header.Faults; proved < want {
		d.doubt(unmet, nil, "%d of %d faults are proved to have taken effect", proved, want)
	}
}

// doubtStep doubts the run because of a bad step e of a fault, of the order, or of the deadline.
func (d *detector) doubtStep(f *facts.Fault, e *history.Event) {
	kind, words := onlyDoubt, cmp.Or(e.Fault.Proof, e.Text, "nothing more is known")
	if e.Fault.Step == history.FaultMissed {
		kind = unmet | missed
	}
	switch {
	case f.ID == history.Deadline:
		g := d.waitingHolder()
		if g == nil {
			d.doubt(kind|unlessWedged, e, "%s", words)
			return
		}
		d.add(clue{ID: NoConclusion, doubt: kind | unmet | unlessWedged, Events: seqs(e, g.Ret()), At: e.T}, func(j *judge) string {
			return fmt.Sprintf("%s kept %s from %s until the run was given up", g.Host, j.name(g.Lock), ms(g.Got()))
		})
	case f.Name == history.Order:
		d.doubt(kind, e, "the order %s", words)
	default:
		d.doubt(kind, e, "fault %s (%s): %s: %s", f.ID, f.Name, badStep(e.Fault.Step), words)
	}
}

func badStep(step string) string {
	switch step {
	case history.FaultUnproved:
		return "chaos could not prove that it took effect"
	case history.FaultMissed:
		return "its trigger never fired"
	}
	return "it failed"
}

// doubtUnobserved looks for grants that no server confirms, because the servers were not observed
// at that time. Only the hosts report such grants.
func (d *detector) doubtUnobserved() {
	var first *facts.Grant
	n := 0
	for _, g := range d.r.Grants {
		if g.Claimed && !d.r.Fleeting(g) {
			n, first = n+1, cmp.Or(first, g)
		}
	}
	switch {
	case n == 0, d.r.ByClaims():
	case !d.r.Kept(first.Lock) && d.r.Can.Key != "":
		d.doubt(unlessShared, first.Ret(), "no server ever had a lock with the expected key, although %s granted: your adapter sets the option key to %q. Correct that, or set several_keys if no single key names the holder%s", plural.Either(n, "acquire was", "acquires were"), d.r.Can.Key, otherKeys(d.r))
	case !d.r.Kept(first.Lock):
		d.doubt(unlessShared, first.Ret(), "no server ever had a lock with the key %q, although %s granted%s: set the option key in your adapter, as in key=\"app:{lock}\", or set several_keys if no single key names the holder", first.Lock, plural.Either(n, "acquire was", "acquires were"), otherKeys(d.r))
	default:
		d.doubt(onlyDoubt, first.Ret(), "the servers were not observed when %s given: the first to %s at %s", plural.Either(n, "grant was", "grants were"), first.Host, ms(first.Got()))
	}
}

// otherKeys names the keys that the hosts did write, as the end of a sentence. It is "" if none is known.
func otherKeys(r *facts.Run) string {
	var keys []string
	for i := range r.History.Events {
		e := &r.History.Events[i]
		if e.Kind == history.Note && e.Code == history.CodeOtherKey && !slices.Contains(keys, strconv.Quote(e.Text)) {
			keys = append(keys, strconv.Quote(e.Text))
		}
	}
	if keys == nil {
		return ""
	}
	return ". The workers wrote " + strings.Join(keys, ", ")
}

// doubtExits looks for hosts that ended by themselves. Exits that the scenario allows have the
// result OK.
func (d *detector) doubtExits() {
	for _, x := range d.r.Exits {
		if x.Result != history.OK && d.r.Killer(x) == nil {
			d.doubt(unlessCrashed, x, "%s ended at %s and no fault explains it", x.Host, ms(x.T))
		}
	}
}
