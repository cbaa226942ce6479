package checker

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

const (
	randomHistories = 30_000
	randomTTL       = 12 * time.Millisecond
)

// TestRandom judges many small random histories in four ways: with the sweep, with Porcupine
// on the whole history, with Porcupine on the smallest chunks, and with a simple slow oracle.
// All four and the findings must agree.
func TestRandom(t *testing.T) {
	histories := testtier.Size(testtier.Long, randomHistories/20, randomHistories)
	shards := max(runtime.GOMAXPROCS(0), 2)
	sums := make([]tally, shards)
	var wg sync.WaitGroup
	for s := range shards {
		wg.Go(func() {
			for i := s; i < histories && !t.Failed(); i += shards {
				h := randomHistory(rand.New(rand.NewPCG(1, uint64(i))))
				if err := sums[s].compare(h, 1+i%3); err != nil {
					t.Errorf("history %d: %v", i, err)
				}
			}
		})
	}
	wg.Wait()
	sum := tally{}
	for _, s := range sums {
		for p := range s {
			sum[p] += s[p]
		}
	}
	for p, name := range properties() {
		share := float64(sum[p]) / float64(histories)
		t.Logf("%s: %.0f %% illegal", name, 100*share)
		if share < 0.2 || share > 0.8 {
			t.Errorf("%s: %.2f of the histories are illegal: the test does not try both kinds", name, share)
		}
	}
}

func properties() []string {
	return []string{oracle.PropertyMutex, oracle.PropertyBeliefs, oracle.PropertyTokens, oracle.PropertyResource}
}

// tally counts the illegal histories for each property.
type tally [4]int

func (y *tally) compare(h *history.History, chunk int) error {
	r, err := facts.New(h)
	if err != nil {
		return err
	}
	if _, err := oracle.Consult(r, oracle.Limits{ChunkOps: chunk}); err != nil {
		return err
	}
	r.Rules.Name = "like the counter" // the slow oracle judges the ledger, as Porcupine does for other workloads
	v, err := JudgeRun(r, Options{})
	if err != nil {
		return err
	}
	chunked, err := oracle.Consult(r, oracle.Limits{ChunkOps: chunk})
	if err != nil {
		return err
	}
	for p, slow := range slowOracle(r) {
		a, b := v.Oracles[p], chunked[p]
		if a.Sweep != slow || a.Porcupine != slow || b.Porcupine != slow {
			return fmt.Errorf("%s: slow %s, sweep %s, Porcupine %s, in %d chunks %s", a.Property, slow, a.Sweep, a.Porcupine, b.Chunks, b.Porcupine)
		}
		if slow == oracle.AnswerIllegal {
			y[p]++
		}
	}
	return matches(v)
}

// matches returns an error if the findings do not match the answers of the oracles.
func matches(v *Verdict) error {
	kinds := kindsOf(v)
	has := func(id string) bool { return slices.Contains(kinds, id) }
	illegal := func(p int) bool { return v.Oracles[p].Sweep == oracle.AnswerIllegal }
	switch {
	case illegal(0) != has(DoubleGrant):
		return fmt.Errorf("mutual exclusion %v, findings %v", v.Oracles[0], kinds)
	case illegal(1) && !has(DoubleGrant) && !has(StaleHolder), !illegal(1) && has(StaleHolder):
		return fmt.Errorf("beliefs %v, findings %v", v.Oracles[1], kinds)
	case illegal(2) != has(TokenRegression):
		return fmt.Errorf("tokens %v, findings %v", v.Oracles[2], kinds)
	case illegal(3) && !has(LostUpdate):
		return fmt.Errorf("resource %v, findings %v", v.Oracles[3], kinds)
	}
	return nil
}

// slowOracle checks every position, every pair of grants and every order of the writes.
func slowOracle(r *facts.Run) [4]string {
	answer := [4]string{oracle.AnswerOK, oracle.AnswerOK, oracle.AnswerOK, oracle.AnswerOK}
	for _, l := range r.Locks {
		if twoAt(r, l, promisedAt) {
			answer[0] = oracle.AnswerIllegal
		}
		if twoAt(r, l, believed) {
			answer[1] = oracle.AnswerIllegal
		}
		for _, a := range l.Grants {
			for _, b := range l.Grants {
				if a != b && a.Token() != 0 && b.Token() != 0 &&
					(a.Token() == b.Token() || a.Ret().Seq < b.Call().Seq && a.Token() > b.Token()) {
					answer[2] = oracle.AnswerIllegal
				}
			}
		}
		if !inSomeOrder(l.Resource, 0, nil) {
			answer[3] = oracle.AnswerIllegal
		}
	}
	return answer
}

// twoAt reports whether two grants of a lock meet a condition at the same position in the history.
func twoAt(r *facts.Run, l *facts.Lock, has func(*facts.Run, *facts.Grant, []*history.Event, int64) bool) bool {
	about := make([][]*history.Event, len(l.Grants))
	for i, g := range l.Grants {
		about[i] = eventsOf(r, g)
	}
	for p := int64(1); p <= 2*int64(len(r.History.Events)); p++ {
		n := 0
		for i, g := range l.Grants {
			if has(r, g, about[i], p) {
				n++
			}
		}
		if n > 1 {
			return true
		}
	}
	return false
}

// eventsOf returns the events that affect whether g holds the lock.
func eventsOf(r *facts.Run, g *facts.Grant) []*history.Event {
	var about []*history.Event
	for i := range r.History.Events {
		e := &r.History.Events[i]
		killed := e.Kind == history.Fault && e.Fault.Targets[0] == g.Host // in these histories, each fault is a kill, followed by an exit
		recorded := e.Kind == history.Record && e.Host == g.Host && e.Owner == fmt.Sprintf("%s#%d", g.Host, g.ID())
		if e.Grant == g.ID() && e.Kind != history.Ledger || killed || recorded {
			about = append(about, e)
		}
	}
	return about
}

// stoppedUsing reports whether the host no longer used the lock at p: it had released the lock, knew
// of its loss, or was dead.
func stoppedUsing(about []*history.Event, p int64) bool {
	return slices.ContainsFunc(about, func(e *history.Event) bool {
		ends := e.Kind == history.Fault || e.Kind == history.Lost || e.Kind == history.Call && e.Do == history.Release ||
			e.Kind == history.Return && e.Result == history.Gone
		return ends && 2*e.Seq <= p
	})
}

// instantOf returns the time of the event at p, or of the next one after it.
func instantOf(r *facts.Run, p int64) time.Duration { return r.History.Events[(p-1)/2].T }

// promisedAt reports whether the server had given g a lease that was still running at p.
func promisedAt(r *facts.Run, g *facts.Grant, about []*history.Event, p int64) bool {
	last := time.Duration(0)
	for _, e := range about {
		if e.Kind == history.Record && 2*e.Seq <= p {
			last = e.Change.Until
		}
	}
	return !stoppedUsing(about, p) && g.Returned() <= p && instantOf(r, p) < last
}

// lossAfterLastUse returns the events as if the host had learned of its loss only at the end of its
// last use of the resource. It changes nothing if the host did not use the resource after the loss.
func lossAfterLastUse(about []*history.Event) []*history.Event {
	told := func(e *history.Event) bool {
		return e.Kind == history.Lost || e.Kind == history.Return && e.Result == history.Gone
	}
	first := slices.IndexFunc(about, told)
	var use *history.Event
	for i, e := range about {
		if first >= 0 && i > first && e.Kind == history.Call && (e.Do == history.Read || e.Do == history.Write) {
			use = e
		}
	}
	if use == nil {
		return about
	}
	all := slices.DeleteFunc(slices.Clone(about), told)
	for _, e := range about {
		if e.Kind == history.Return && e.Op == use.Op {
			all = append(all, &history.Event{Kind: history.Lost, Seq: e.Seq})
		}
	}
	return all
}

// leaseOver reports whether the lease that the client of g had reported was over at p. It is false if
// the host used the resource after the end of the lease, or never learned of its loss.
func leaseOver(r *facts.Run, g *facts.Grant, about []*history.Event, p int64) bool {
	var until, used time.Duration
	told := false
	for _, e := range about {
		switch {
		case e.Do == history.Read || e.Do == history.Write:
			if used = e.T; told {
				return false
			}
		case e.Kind == history.Lost || e.Kind == history.Return && e.Result == history.Gone:
			told = true
		case !told && stoppedUsing([]*history.Event{e}, 2*e.Seq):
			return false
		case e.Kind == history.Return && e.Result == history.OK && e.Do != history.Release:
			if until = 0; e.Validity > 0 {
				until = r.ByOp[e.Op].Call.T + e.Validity
			}
		}
	}
	if !told || until == 0 || used > until || instantOf(r, p) < until {
		return false
	}
	for ; p <= 2*int64(len(r.History.Events)); p++ {
		if promisedAt(r, g, about, p) {
			return false
		}
	}
	return true
}

// believed reports whether the host of g relied on the lock at p.
func believed(r *facts.Run, g *facts.Grant, about []*history.Event, p int64) bool {
	if stoppedUsing(lossAfterLastUse(about), p) || leaseOver(r, g, about, p) {
		return false
	}
	for _, e := range about {
		if e.Kind == history.Return && 2*e.Seq <= p && e.Result == history.OK && (e.Do == history.Acquire || e.Do == history.Extend) {
			o := r.ByOp[e.Op]
			if lasts := r.ReliesFor(o); lasts == facts.Forever || instantOf(r, p) < o.Call.T+lasts {
				return true
			}
		}
	}
	return false
}

// inSomeOrder tries all orders in which the accepted writes can have happened.
func inSomeOrder(x *facts.Resource, value int64, done []*facts.Entry) bool {
	if len(done) == len(x.Accepted) {
		return true
	}
	for _, e := range x.Accepted {
		if slices.Contains(done, e) || !x.Keeps(value, e) {
			continue
		}
		waits := slices.ContainsFunc(x.Accepted, func(o *facts.Entry) bool {
			return o != e && !slices.Contains(done, o) && o.Op.Ret != nil && o.Op.Result() != history.Unknown && o.Op.Ret.Seq < e.Op.Call.Seq
		})
		if !waits && inSomeOrder(x, e.Event.Value, append(slices.Clone(done), e)) {
			return true
		}
	}
	return false
}
